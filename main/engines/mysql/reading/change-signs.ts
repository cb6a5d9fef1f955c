// The signs by which a routine poll knows that a server's readings may be kept.
import type { ProbeReuse, Probes, Reading, Readings, ValueReading } from "../../../remote/probe/probe";
import type { ProcessRunningState } from "../../shared/process/process-liveness";
import type { ServerStatus } from "./activity";
import type { ReplicationChannel } from "./channels";
import type { GtidState, ServerVariables } from "./server-state";
import { getSessions, getValue, getVariables } from "./sql-probe";

const reuseMs = 30_000;

export const reuseProcess: ProbeReuse<ProcessRunningState> = {
  forMs: reuseMs,
  isUnchanged: (earlier, others) =>
    earlier.value.kind === "running" && !earlier.value.isStopped && hasRunSince(earlier, others),
};

/** Galera and Group Replication change variables on their own, so their members are always asked. */
export const reuseVariables: ProbeReuse<ServerVariables> = {
  forMs: reuseMs,
  isUnchanged: (earlier, others, othersBefore) => {
    const { galera, group, isReadOnly, isSuperReadOnly, isOffline } = earlier.value;
    const switches = getValue<GtidState>(others, "gtids")?.writeSwitches;
    if (galera !== null || group !== null || switches === undefined) return false;
    return (
      switches.isReadOnly === isReadOnly &&
      switches.isSuperReadOnly === isSuperReadOnly &&
      switches.isOffline === isOffline &&
      describeSemiSync(others) === describeSemiSync(othersBefore) &&
      hasRunSince(earlier, others)
    );
  },
};

/** The end of a binary log is needed to measure the lag of its readers, and a replica usually has none. */
export const reuseBinaryLog: ProbeReuse<unknown> = {
  forMs: reuseMs,
  isUnchanged: (earlier, others) => isReplicaWithoutReaders(others) && hasRunSince(earlier, others),
};

function isReplicaWithoutReaders(readings: Readings<Probes>): boolean {
  const channels = getValue<readonly ReplicationChannel[]>(readings, "channels") ?? [];
  return (
    channels.length > 0 &&
    getVariables(readings)?.isReadOnly === true &&
    getSessions(readings)?.binlogReaderHosts.length === 0
  );
}

function describeSemiSync(readings: Readings<Probes>): string {
  const status = getValue<ServerStatus>(readings, "status");
  return `${status?.semiSyncSource?.isActive} ${status?.isSemiSyncReplica}`;
}

function hasRunSince({ evidence }: ValueReading<unknown>, others: Readings<Probes>): boolean {
  const status = others["status"] as Reading<ServerStatus> | undefined;
  if (status?.kind !== "value") return false;
  // Uptime counts whole seconds, and may be up to one too high.
  const startedAtMs = status.evidence.takenAt - (status.value.uptimeSeconds - 1) * 1_000;
  return startedAtMs < evidence.takenAt - evidence.tookMs;
}
