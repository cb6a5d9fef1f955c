// Finds why an application stays in the state ACCEPTED.
import type { Cause } from "../../../../../contract/model/diagnosis";
import { readOptionalField } from "../../../../remote/probe/parse/optional";
import type { Probe } from "../../../../remote/probe/probe";
import type { CheckResult, Inquiry } from "../../../api/investigation";
import { createCause, hasCause } from "../../../shared/investigate/causes";
import { checkJobLog, isPlainId } from "../../../shared/investigate/check-job-log";
import type { LogCheck } from "../../../shared/investigate/check-logs";
import { buildGetCall } from "../../../shared/rest/details";
import type { PendingApplication, ResourceManagerStatus } from "../../reading/resource-manager";
import { buildYarnHttpLogin } from "../../settings";
import {
  findActiveResourceManager,
  getActiveResourceManagerStatus,
  isNodeManagerServing,
  type ResourceManager,
  type YarnSnapshot,
} from "../../snapshot";
import { parseYarnRestResponse } from "../../reading/web-service";
import { listWorkDirectories } from "./files";

type YarnInquiry = Inquiry<YarnSnapshot>;

interface MasterRequest {
  /** The memory that the ApplicationMaster asks for; null if it is not reported. */
  readonly memoryMb: number | null;
  /** Its container and that container's NodeManager, once it has one. */
  readonly container: { readonly id: string; readonly nodeManager: string } | null;
}

const mebibyte = 1 << 20;

/**
 * ```
 * {"app":{"id":"application_1797526494482_0002", … ,"resourceRequests":[{"capability":{"memory":4096,"vCores":1}, …}],
 * "amContainerLogs":"http://y2:8042/node/containerlogs/container_1797526494482_0002_01_000001/ann"}}
 * ```
 */
export function parseMasterRequest(text: string): MasterRequest {
  const application = parseYarnRestResponse("the application", text).object("app");
  const logs = application.textOrNull("amContainerLogs") ?? "";
  const [, nodeManager = "", id] = /^\w+:\/\/([^/]+)\/node\/containerlogs\/([^/]+)/.exec(logs) ?? [];
  return {
    memoryMb:
      readOptionalField(() => application.objects("resourceRequests")[0]?.object("capability").count("memory")) ?? null,
    container: id === undefined ? null : { id, nodeManager },
  };
}

function createRequestProbe({ memberConfig }: ResourceManager, id: string): Probe<MasterRequest> {
  return {
    ask: buildGetCall(buildYarnHttpLogin(memberConfig), `/ws/v1/cluster/apps/${id}`),
    parse: parseMasterRequest,
  };
}

/** Investigates the application that has waited longest, which the finding names. */
export async function checkWaitingApplication(inquiry: YarnInquiry): Promise<CheckResult> {
  const { snapshot, read } = inquiry;
  const [active, view] = [findActiveResourceManager(snapshot), getActiveResourceManagerStatus(snapshot)];
  const waiting = active?.waiting.kind === "value" ? active.waiting.value : [];
  const [first] = waiting.toSorted((one, other) => other.waitMs - one.waitMs);
  if (active === null || view === null || first === undefined || !isPlainId(first.id)) return {};
  const limit = findQueueLimit(first, active);
  if (limit !== null) return { causes: [limit] };

  const request = await read(active.node, createRequestProbe(active, first.id));
  if (request.kind !== "value") return { unread: [request.reason] };
  const { container, memoryMb } = request.value;
  if (container !== null) return checkMasterContainer(inquiry, first, container, active);
  const shortage = findShortage(snapshot, view, first, memoryMb);
  return shortage === null ? {} : { causes: [shortage] };
}

function findQueueLimit({ name, queue, said }: PendingApplication, { node }: ResourceManager): Cause | null {
  if (!/AM resource limit|maxAMShare/i.test(said)) return null;
  const setting = /maxAMShare/i.test(said) ? "maxAMShare" : "yarn.scheduler.capacity.maximum-am-resource-percent";
  const limit = /User's AM resource/i.test(said) ? "user" : "queue";
  const commands = [{ node, text: "yarn rmadmin -refreshQueues" }];
  return createCause("yarn/cause.master-limit", { name, queue, setting, limit }, { commands });
}

function findShortage(
  snapshot: YarnSnapshot,
  view: ResourceManagerStatus,
  { name }: PendingApplication,
  memoryMb: number | null,
): Cause | null {
  const serving = view.nodeManagers.filter((one) => isNodeManagerServing(snapshot, one));
  if (serving.length === 0) return null;
  const largestMb = Math.max(...serving.map(({ usedMb, availableMb }) => usedMb + availableMb));
  const freeMb = Math.max(...serving.map(({ availableMb }) => availableMb));
  if (memoryMb !== null && memoryMb > largestMb)
    return createCause("yarn/cause.too-large", {
      name,
      neededBytes: memoryMb * mebibyte,
      largestBytes: largestMb * mebibyte,
    });
  if (freeMb >= (memoryMb ?? 1)) return null;

  const running = findActiveResourceManager(snapshot)?.running;
  const [holder] = (running?.kind === "value" ? running.value : []).toSorted(
    (one, other) => (other.usedMb ?? 0) - (one.usedMb ?? 0),
  );
  return createCause("yarn/cause.memory-taken", {
    name,
    freeBytes: freeMb * mebibyte,
    repairBy: holder === undefined ? "yarn/cause.end-any" : "yarn/cause.end-largest",
    holder: holder === undefined ? "" : `${holder.name} (${holder.id})`,
  });
}

/** The ApplicationMaster has been started, and has not registered. */
async function checkMasterContainer(
  inquiry: YarnInquiry,
  { id, name }: PendingApplication,
  container: NonNullable<MasterRequest["container"]>,
  { member: master }: ResourceManager,
): Promise<CheckResult> {
  const nodeManager = inquiry.snapshot.byListedName.get(container.nodeManager) ?? null;
  const server = inquiry.servers.find(({ member }) => member === nodeManager?.member);
  const [root] = listWorkDirectories(nodeManager).logs;
  const facts = { name, container: container.id, host: container.nodeManager, master };
  const unregistered = createCause("yarn/cause.master-silent", { ...facts, id });
  if (server === undefined || root === undefined) return { causes: [unregistered] };

  const check: LogCheck<YarnSnapshot> = {
    signs: [
      { code: "yarn/cause.master-without-address", pattern: /Retrying connect to server: 0\.0\.0\.0\/0\.0\.0\.0:8030/ },
    ],
  };
  // MapReduce logs to syslog, Spark to stderr and Flink to jobmanager.log.
  const results = await Promise.all(
    ["syslog", "stderr", "*.log"].map((file) =>
      checkJobLog(inquiry, server, { root, ids: [id, container.id], file }, check),
    ),
  );
  const quotes = results.flatMap(({ lastErrors = [] }) => lastErrors);
  return results.find(hasCause) ?? { causes: [{ ...unregistered, quotes }] };
}
