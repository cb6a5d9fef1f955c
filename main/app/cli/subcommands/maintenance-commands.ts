import { formatSharedReason } from "../../../../contract/logic/shared-text";
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { RequestInput } from "../../../../contract/ipc/channels";
import { createMessage } from "../../../../contract/i18n/message";
import {
  recurrenceSchema,
  maxRecurringDays,
  weekdays,
  type Recurrence,
  type WindowChange,
} from "../../../../contract/model/windows";
import {
  failCommand,
  rejectInvalidValue,
  resolveClusterId,
  sendCoreRequest,
  fetchFreshAssessment,
  UsageError,
  type CommandContext,
} from "../context";
import type { CliCommandUsingBackend, ParsedCliOptions } from "../definition";
import { parseDurationMs } from "../duration";
import { parseTimeZone } from "./report-command";

const maxMaintenanceDays = 30;

/** Polls the clusters, or those of one host, for other installations' windows. Names the clusters that did not answer. */
async function readSharedWindows(context: CommandContext, node?: string): Promise<void> {
  const listClusters = async () =>
    (await sendCoreRequest(context, "fleet:read", undefined)).filter(
      ({ nodes }) => node === undefined || nodes.includes(node),
    );
  // A server polls anyway.
  const due = context.isAttached === true ? [] : await listClusters();
  await Promise.all(due.map(({ clusterId }) => context.core.handle("cluster:refresh", { clusterId })));
  const unread = (await listClusters()).filter(({ reachableNodeCount }) => !reachableNodeCount).map(({ name }) => name);
  if (unread.length === 0) return;
  const code = node === undefined ? "team/windows-unread" : "team/end-not-shared";
  context.deps.err(context.translate(createMessage(code, { clusters: formatNameList(unread) })));
}

async function beginMaintenance(context: CommandContext, request: RequestInput<"maintenance:begin">): Promise<void> {
  const { deps, translate } = context;
  // Poll the host's clusters first, to record the roles that should be restored after the maintenance.
  const fleet = await sendCoreRequest(context, "fleet:read", undefined);
  const affectedClusters = fleet.filter(({ nodes }) => nodes.includes(request.node));
  await Promise.all(affectedClusters.map(({ clusterId }) => fetchFreshAssessment(context, clusterId)));
  const windows = await sendCoreRequest(context, "maintenance:begin", request);
  if (windows.some(({ isLocalOnly }) => isLocalOnly)) return deps.err(translate(createMessage("team/not-stored")));
  const reason = formatSharedReason(request.reason);
  if (reason !== request.reason.replaceAll("\r\n", "\n"))
    deps.err(translate(createMessage("team/reason-changed", { reason })));
}

export const maintenanceCommand: CliCommandUsingBackend = {
  name: "maintenance",
  arguments: "[host]",
  options: ["for", "reason", "end", "cluster", "repeat", "at", "time-zone"],
  examples: [
    'maintenance db-1 --for 30m --reason "kernel update"',
    "maintenance db-1 --end",
    "maintenance --cluster orders --repeat sun --at 02:00 --for 2h --reason patching",
    "maintenance",
  ],
  access: "read",
  run: async (context, [name], options) => {
    const { cluster: clusters = [] } = options;
    if (name === undefined && clusters.length === 0) {
      if (
        options.end ||
        options.reason ||
        (options.for ?? options.repeat ?? options.at ?? options["time-zone"]) !== undefined
      )
        throw new UsageError([createMessage("cli/missing-argument", { name: "HOST" })]);
      await readSharedWindows(context);
    } else {
      if (name !== undefined && clusters.length > 0)
        throw new UsageError([createMessage("cli/maintenance.one-target")]);
      const change = parseChange(options);
      if (name === undefined) await changeClusters(context, clusters, change);
      else await changeNamed(context, name, change);
    }
    await printMaintenance(context);
    return 0;
  },
};

function parseChange(options: ParsedCliOptions): WindowChange {
  const { reason = "", repeat } = options;
  if (options.end && repeat !== undefined) throw new UsageError([createMessage("cli/maintenance.end-or-repeat")]);
  if (options.end) return { kind: "end" };
  if (repeat === "off") return { kind: "stop-recurring" };
  const recurrence = parseRecurrence(options);
  const forMs =
    recurrence === null
      ? parseDurationMs("--for", options.for ?? "1h", maxMaintenanceDays, "cli/expected.duration")
      : parseDurationMs("--for", options.for ?? "1h", maxRecurringDays, "cli/expected.recurring-duration");
  if (reason === "") throw new UsageError([createMessage("cli/missing-option", { name: "--reason" })]);
  return { kind: "add", forMs, recurrence, reason };
}

function parseRecurrence(options: ParsedCliOptions): Recurrence | null {
  const { repeat, at } = options;
  if ((repeat ?? at ?? options["time-zone"]) === undefined) return null;
  if (repeat === undefined) throw new UsageError([createMessage("cli/missing-option", { name: "--repeat" })]);
  if (at === undefined) throw new UsageError([createMessage("cli/missing-option", { name: "--at" })]);
  const names = new Set<string>(repeat === "daily" ? weekdays : repeat.toLowerCase().split(","));
  const days = weekdays.filter((day) => names.has(day));
  if (days.length !== names.size) return rejectInvalidValue("--repeat", repeat, "cli/expected.weekdays");
  const time = recurrenceSchema.shape.at.safeParse(at.replace(/^\d:/, "0$&")).data;
  if (time === undefined) return rejectInvalidValue("--at", at, "cli/expected.time-of-day");
  return { days, at: time, timeZone: parseTimeZone(options) };
}

async function changeClusters(context: CommandContext, names: readonly string[], change: WindowChange): Promise<void> {
  const clusterIds: string[] = [];
  for (const name of names) clusterIds.push(await resolveClusterId(context, name));
  for (const clusterId of clusterIds)
    await sendCoreRequest(context, "windows:schedule", { clusterId, node: null, change });
}

/** The name is a host's, or else a cluster's. */
async function changeNamed(context: CommandContext, node: string, change: WindowChange): Promise<void> {
  const fleet = await sendCoreRequest(context, "fleet:read", undefined);
  let clusters = fleet.filter(({ nodes }) => nodes.includes(node));
  if (clusters.length === 0 && fleet.some(({ name }) => name === node)) return changeClusters(context, [node], change);
  if (change.kind === "add" && change.recurrence === null)
    return beginMaintenance(context, { node, forMs: change.forMs, reason: change.reason });
  if (change.kind === "end") {
    await sendCoreRequest(context, "maintenance:end", { node });
    await readSharedWindows(context, node);
    const open = (await sendCoreRequest(context, "windows:list", undefined)).filter(
      (one) => one.node === node && one.untilMs !== null,
    );
    clusters = clusters.filter(({ name }) => open.some(({ cluster }) => cluster === name));
  } else if (clusters.length === 0) return failCommand(context, createMessage("request/node-unknown", { node }));
  for (const { clusterId } of clusters) await sendCoreRequest(context, "windows:schedule", { clusterId, node, change });
}

async function printMaintenance(context: CommandContext): Promise<void> {
  const ofHosts = await sendCoreRequest(context, "maintenance:list", undefined);
  const windows = await sendCoreRequest(context, "windows:list", undefined);
  context.data({
    maintenance: ofHosts.map(({ node, untilMs, reason, operator }) => ({ host: node, untilMs, reason, operator })),
    windows: windows.map(({ node, sinceMs: _sinceMs, ...rest }) => ({ host: node, ...rest })),
  });
  const named = windows.map((one) => ({ ...one, node: one.node ?? one.cluster }));
  const open = [...ofHosts, ...named].flatMap(({ node, untilMs, reason }) =>
    untilMs === null ? [] : createMessage("assess/InMaintenance", { node, untilMs, reason }),
  );
  const recurring = named.flatMap(({ node, recurrence, forMs, reason }) => {
    if (recurrence === null) return [];
    const days = recurrence.days.length === weekdays.length ? "daily" : recurrence.days.join();
    return createMessage("cli/maintenance.recurs", { ...recurrence, days, node, forMs, reason });
  });
  // A host's window is saved with each of its clusters.
  for (const line of new Set([...open, ...recurring].map(context.translate))) context.deps.out(line);
}
