import { createMessage, type Message } from "../../../../contract/i18n/message";
import { compareVersionToBound } from "../../shared/versions";
import { hasReachedGtids } from "../model/gtid";
import {
  getReceivedGtids,
  listReplicas,
  type MysqlSnapshot,
  type RunningServer,
  listClusterChannels,
  listPrimaries,
} from "../snapshot";
import { describeBackupLock } from "../model/locks";
import { getUnavailableGtids } from "./conditions";
import { countExtraTransactions, getHeldGtids, getReplicatedGtids } from "./history";
import { compareReceivedPositions, hasUnappliedEvents, usesFilePositions } from "../model/positions";

/** Returns the reason that a server's source cannot be changed by GTID, or null. */
export function checkUsesGtids(server: RunningServer): Message | null {
  const {
    member,
    memberState: { state },
  } = server;
  const channels = listClusterChannels(server);
  if (channels.length > 1) return createMessage("mysql/has-several-sources", { member });
  return usesFilePositions(server) ? createMessage(`mysql/needs-gtids.${state.flavor}`, { member }) : null;
}

/** Returns true if the replica applies all that it has received without help, and soon. */
export function willApplyRelayLog(replica: RunningServer): boolean {
  return listClusterChannels(replica).every(
    (channel) => (channel.applier === "running" && channel.delaySeconds === 0) || !hasUnappliedEvents(channel),
  );
}

/** A replica that logs statements cannot log the rows that it receives, and its applier stops. */
export function listStatementLoggers({ servers }: MysqlSnapshot, candidate: RunningServer): MysqlSnapshot["servers"] {
  if (candidate.memberState.state.binlogFormat === "STATEMENT") return [];
  return servers.filter(
    ({ lastState }) =>
      lastState?.binlogFormat === "STATEMENT" && lastState.hasBinaryLog && lastState.logsReplicaUpdates,
  );
}

export function isDelayed({ memberState }: RunningServer): boolean {
  return memberState.state.channels.some(({ delaySeconds }) => delaySeconds > 0);
}

/** Replication from a newer release series to an older one is not supported, although it often works. */
export function listOlderServers({ servers }: MysqlSnapshot, candidate: RunningServer): MysqlSnapshot["servers"] {
  const series = candidate.memberState.state.version.replace(/\.\d+$/, "");
  return servers.filter(
    ({ lastState }) => lastState !== null && compareVersionToBound(lastState.version, series) === -1,
  );
}

/** Returns false if the replica needs transactions that the candidate holds but cannot send. */
export function canFeed(candidate: RunningServer, replica: RunningServer): boolean {
  const { state } = replica.memberState;
  const willApply = !isDelayed(replica) && state.channels.every(({ applier }) => applier === "running");
  const own = candidate.memberState.state;
  const unavailable = own.logsReplicaUpdates ? getUnavailableGtids(candidate) : getReceivedGtids(own);
  return hasReachedGtids(willApply ? getReceivedGtids(state) : state.gtids.executed, unavailable);
}

/** Counts the transactions that `other` has received from a primary and `candidate` has not. */
export function countLead(snapshot: MysqlSnapshot, other: RunningServer, candidate: RunningServer): number {
  return countExtraTransactions(getReplicatedGtids(snapshot, other), getHeldGtids(candidate));
}

export function isAheadOf(snapshot: MysqlSnapshot, other: RunningServer, candidate: RunningServer): boolean {
  return (compareReceivedPositions(snapshot, other, candidate) ?? countLead(snapshot, other, candidate)) > 0;
}

/** Rates each replica by its data, and then by how well the others can follow it. */
export function listCandidatePenalties(snapshot: MysqlSnapshot, replica: RunningServer): readonly number[] {
  const others = listReplicas(snapshot).filter((other) => other !== replica);
  // While a primary writes, the replicas differ only by when they were read.
  const ahead = listPrimaries(snapshot).length > 0 ? [] : others.filter((other) => isAheadOf(snapshot, other, replica));
  return [
    ahead.length,
    Math.max(0, ...ahead.map((other) => countLead(snapshot, other, replica))),
    Number(describeBackupLock(replica) !== null),
    Number(!replica.isInRing),
    Number(usesFilePositions(replica)),
    Number(!replica.memberState.state.logsReplicaUpdates),
    others.filter((other) => !canFeed(replica, other)).length,
    listOlderServers(snapshot, replica).length,
    listStatementLoggers(snapshot, replica).length,
    Number(replica.memberState.state.channels.some(({ applier }) => applier !== "running")),
  ];
}
