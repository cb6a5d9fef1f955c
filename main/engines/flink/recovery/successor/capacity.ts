// Whether the new job fits. Each check refuses the plan while the old job still runs.
import { createMessage } from "../../../../../contract/i18n/message";
import { buildResourceManagerLogin } from "../../../shared/yarn-applications/applications";
import type { RememberedJob } from "../../model/memory";
import { listRegistrations } from "../../snapshot";
import {
  awaitReading,
  chooseWorkingMember,
  createRestProbe,
  refuse,
  requireEndpoint,
  requireValue,
  type PlanContext,
} from "../lookups";
import { countNeededSlots } from "../slots";
import type { SubmitRequest } from "../submit-options";

export function requireCapacity(
  context: PlanContext,
  { job, formerParallelism, parallelism }: Pick<SubmitRequest, "job" | "formerParallelism" | "parallelism">,
  heldSlots: number,
): void {
  if (parallelism === null) return;
  const [{ snapshot }, { name, vertices }] = [context, job];
  const scaled = vertices.filter((one) => one.parallelism === formerParallelism);
  // A vertex that cannot run in parallel has a maximum of 1, and does not follow the default.
  const max = Math.min(
    ...scaled.flatMap(({ maxParallelism }) => (maxParallelism !== null && maxParallelism > 1 ? [maxParallelism] : [])),
  );
  if (parallelism > max) refuse(createMessage("flink/above-max-parallelism", { name, parallelism, max }));
  const isScaledUp = heldSlots > 0 && parallelism > (formerParallelism ?? parallelism);
  // An application cluster has no slots before its job starts. On YARN, a job that does not grow reuses what it frees.
  if (snapshot.endpoint === null || (snapshot.yarn !== null && !isScaledUp)) return;
  const rescaled = vertices.map((one) =>
    scaled.includes(one) && one.maxParallelism !== 1 ? { ...one, parallelism } : one,
  );
  // Slots beyond the known groups belong to groups that Flink does not name, which are assumed to scale too.
  const unnamedSlots =
    (Math.max(0, heldSlots - countNeededSlots(vertices)) * parallelism) / (formerParallelism ?? parallelism);
  const needed = Math.max(parallelism, countNeededSlots(rescaled)) + Math.ceil(unnamedSlots);
  const available = (snapshot.slots ?? refuse(createMessage("flink/slots-unread"))).free + heldSlots;
  if (snapshot.yarn === null && needed > available)
    refuse(createMessage("flink/too-few-slots", { name, needed, available }));
  // A new application's command may give its TaskManagers another size.
  const isResized = /taskmanager\.(?:memory|numberOfTaskSlots)|\s-y(?:tm|s)\s/.test(
    String(context.options["submitCommand"]),
  );
  if (!isScaledUp || (isResized && snapshot.deployment.mode === "application")) return;
  const addedCount = needed > available ? requireYarnMemory(context, name, needed - available) : 0;
  requireNetworkMemory(context, { ...job, vertices: rescaled }, addedCount);
}

/** Returns the number of TaskManagers that YARN has to add. */
function requireYarnMemory(context: PlanContext, name: string, missingSlots: number): number {
  const unread = createMessage("flink/slots-unread");
  const { slots, processBytes } = listRegistrations(context.snapshot)?.find((one) => one.slots > 0) ?? refuse(unread);
  const { member, node, memberConfig } = chooseWorkingMember(context.snapshot);
  const probe = createRestProbe(
    { member, node, login: buildResourceManagerLogin(memberConfig) },
    "/ws/v1/cluster/metrics",
    (body) => body.object("clusterMetrics").number("availableMB") * 2 ** 20,
  );
  const count = Math.ceil(missingSlots / slots);
  const [bytes, freeBytes] = [count * (processBytes ?? refuse(unread)), requireValue(context, node, probe, unread)];
  return bytes > freeBytes ? refuse(createMessage("flink/yarn-too-small", { name, count, bytes, freeBytes })) : count;
}

const defaultBufferBytes = 32 << 10;

/**
 * Where every subtask sends to every other, a sender needs one buffer more than it has receivers. Receivers need buffers
 * too, but how many depends on their placement, so this is a lower bound.
 */
function requireNetworkMemory(context: PlanContext, { id, name, vertices }: RememberedJob, addedCount: number): void {
  const { snapshot } = context;
  if (snapshot.configuration?.options.has("taskmanager.memory.segment-size") !== false) return;
  const getWidth = (vertex: string): number => vertices.find((one) => one.id === vertex)?.parallelism ?? 0;
  const endpoint = requireEndpoint(snapshot);
  const probe = createRestProbe(endpoint, `/jobs/${id}/plan`, (body) =>
    body
      .object("plan")
      .objects("nodes")
      .flatMap((node) =>
        node
          .objects("inputs")
          .filter((input) => /^(?:HASH|REBALANCE|BROADCAST|SHUFFLE)/.test(input.textOrNull("ship_strategy") ?? ""))
          .map((input) => getWidth(input.text("id")) * (getWidth(node.text("id")) + 1) * defaultBufferBytes),
      ),
  );
  const edges = awaitReading(context, endpoint.node, probe);
  const sizes = (listRegistrations(snapshot) ?? []).map(({ networkBytes }) => networkBytes ?? Infinity);
  if (edges.kind !== "value" || sizes.length === 0) return;
  const bytes = edges.value.reduce((sum, one) => sum + one, 0);
  const totalBytes = sizes.reduce((sum, one) => sum + one) * (1 + addedCount / sizes.length);
  if (bytes > totalBytes) refuse(createMessage("flink/too-few-buffers", { name, bytes, totalBytes }));
}
