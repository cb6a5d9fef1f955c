import { createMessage } from "../../../../contract/i18n/message";
import { hasOwnNetwork } from "../../shared/control/container";
import { isLoopback } from "../../shared/network/loopback";
import { parseServiceControl } from "../../shared/control/service-control";
import { isSameHostName } from "./leadership";
import type { TaskManager, TaskManagerRegistration } from "./types";

/** A TaskManager before it is matched with the leader's list. */
export type TaskManagerProcess = Omit<TaskManager, "memberState" | "registrations"> & {
  readonly addresses: readonly string[];
};

/** Matches TaskManager processes with the leader's list, which is null if it could not be read. */
export function matchTaskManagers(
  processes: readonly TaskManagerProcess[],
  registered: readonly TaskManagerRegistration[] | null,
  leaderNode: string | null,
): readonly TaskManager[] {
  const isExact = ({ memberConfig: { settings } }: TaskManagerProcess): boolean =>
    settings.resourceId !== "" || settings.port > 0;
  const findEntries = (process: TaskManagerProcess): readonly TaskManagerRegistration[] =>
    (registered ?? []).filter((entry) => mayBeEntryOf(process, entry, leaderNode));
  const claimed = new Set(processes.filter(isExact).flatMap(findEntries));
  const matched = processes.map((process) => ({
    process,
    registrations: findEntries(process).filter((entry) => isExact(process) || !claimed.has(entry)),
  }));
  const processCounts = new Map<TaskManagerRegistration, number>();
  for (const { process, registrations } of matched)
    if (process.liveness.kind === "value" && process.liveness.value.kind === "running")
      for (const entry of registrations) processCounts.set(entry, (processCounts.get(entry) ?? 0) + 1);
  return matched.map(({ process, registrations }) => {
    const sharers = Math.max(0, ...registrations.map((entry) => processCounts.get(entry) ?? 0));
    const kind =
      registered === null || sharers > registrations.length
        ? "running"
        : registrations.length > 0
          ? "registered"
          : "unregistered";
    return { ...process, registrations, memberState: classifyProcess(process) ?? { kind } };
  });
}

/** Returns null for a process that runs normally. A TaskManager has no port that Evenkeel could query. */
function classifyProcess({
  member,
  liveness,
}: Pick<TaskManager, "member" | "liveness">): TaskManager["memberState"] | null {
  if (liveness.kind !== "value") return { kind: "unseen", reason: liveness.reason };
  if (liveness.value.kind === "not-running") return { kind: "stopped" };
  const { pid, isStopped } = liveness.value;
  return isStopped ? { kind: "hung", pid, reason: createMessage("flink/suspended", { member, pid }) } : null;
}

function mayBeEntryOf(
  process: TaskManagerProcess,
  { id, address }: TaskManagerRegistration,
  leaderNode: string | null,
): boolean {
  const { resourceId, port, name, control } = process.memberConfig.settings;
  if (resourceId !== "") return id === resourceId;
  if (port > 0 && port !== address.port) return false;
  if (isLoopback(address.host)) return process.node === leaderNode;
  const names = hasOwnNetwork(parseServiceControl(control)) ? [name] : [name, process.node];
  return process.addresses.includes(address.host) || names.some((one) => isSameHostName(one, address.host));
}
