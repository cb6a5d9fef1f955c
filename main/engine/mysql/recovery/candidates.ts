import { createMessage, type Message } from "../../../../contract/i18n/message";
import { rankPromotionCandidates } from "../../shared/safety/candidate-ranking";
import { isLoopback } from "../../shared/network/loopback";
import { compareVersionToBound } from "../../shared/versions";
import { abbreviateGtids, hasReachedGtids, uniteGtids } from "../gtid";
import {
  assignsGtids,
  getReceivedGtids,
  listReplicas,
  listRunningServers,
  type MysqlSnapshot,
  type RunningServer,
} from "../snapshot";
import { getUnavailableGtids } from "./conditions";
import { countExtraTransactions, findOwnGtids, getHeldGtids, getReplicatedGtids } from "./history";

/** Returns the reason that a server's source cannot be changed safely, or null. */
export function checkUsesGtids({ member, memberState: { state } }: RunningServer): Message | null {
  if (state.channels.length > 1) return createMessage("mysql/has-several-sources", { member });
  // An interrupted failover can leave MariaDB's applier on a position in the relay log.
  const usesFiles = state.channels.some(
    ({ positioning, receiver, retrieved }) =>
      positioning === "file" && !(state.flavor === "mariadb" && receiver === "stopped" && retrieved !== ""),
  );
  return assignsGtids(state) && !usesFiles ? null : createMessage(`mysql/needs-gtids.${state.flavor}`, { member });
}

export function listGtidBlockers(snapshot: MysqlSnapshot): readonly Message[] {
  const servers = listRunningServers(snapshot);
  if (new Set(servers.map(({ memberState }) => memberState.state.flavor)).size > 1)
    return [createMessage("mysql/flavors-differ")];
  return servers.flatMap((server) => checkUsesGtids(server) ?? []);
}

export function isDelayed({ memberState }: RunningServer): boolean {
  return memberState.state.channels.some(({ delaySeconds }) => delaySeconds > 0);
}

/** Lists the reasons that a replica must not become the primary, whatever it has received. */
export function listPromotionBlockers({ servers }: MysqlSnapshot, replica: RunningServer): readonly Message[] {
  const { member, memberState, memberConfig, binaryLog } = replica;
  const { flavor, channels, hasBinaryLog, logsReplicaUpdates, isOffline } = memberState.state;
  // A filter on the binary log that every server has leaves out nothing that the others hold.
  const isLoggedElsewhere = (filter: string): boolean =>
    servers.some((other) => other.binaryLog.kind === "value" && !other.binaryLog.value.filters.includes(filter));
  const filters = [
    ...channels.flatMap((channel) => channel.filters),
    ...(binaryLog.kind === "value" ? binaryLog.value.filters.filter(isLoggedElsewhere) : []),
  ].join(", ");
  const restriction = memberState.state.innodbRestriction;
  const [error] = channels.flatMap(({ applierError }) => applierError ?? []);
  const { peerHost: host } = memberConfig.settings;
  const isLocalOnly = isLoopback(host) && servers.some(({ node }) => node !== replica.node);
  return [
    isDelayed(replica) && createMessage("mysql/candidate.delayed", { member }),
    filters !== "" && createMessage("mysql/candidate.filtered", { member, filters }),
    !hasBinaryLog && createMessage("mysql/candidate.no-binary-log", { member }),
    hasBinaryLog &&
      flavor === "mysql" &&
      !logsReplicaUpdates &&
      createMessage("mysql/candidate.no-replica-updates", { member }),
    isOffline && createMessage("mysql/refuses-clients", { member }),
    restriction !== null && createMessage("mysql/innodb-restricted", { member, setting: restriction.setting }),
    error !== undefined &&
      createMessage("mysql/thread-failed", { member, number: String(error.code), problem: error.text }),
    isLocalOnly && createMessage("mysql/candidate.local-only", { member, host }),
  ].filter((one) => one !== false);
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

export function describeOwnTransactions(snapshot: MysqlSnapshot, replica: RunningServer): Message | null {
  const gtids = abbreviateGtids(findOwnGtids(snapshot, replica));
  return gtids === "" ? null : createMessage("mysql/candidate.errant", { member: replica.member, gtids });
}

/** Counts the transactions that `other` has received from a primary and `candidate` has not. */
export function countLead(snapshot: MysqlSnapshot, other: RunningServer, candidate: RunningServer): number {
  return countExtraTransactions(getReplicatedGtids(snapshot, other), getHeldGtids(candidate));
}

export function isFit(snapshot: MysqlSnapshot, replica: RunningServer): boolean {
  return listPromotionBlockers(snapshot, replica).length === 0 && findOwnGtids(snapshot, replica) === "";
}

/** Sorts the replicas by whether they can be promoted, then by their data, then by how well the others can follow. */
export function rankCandidates(snapshot: MysqlSnapshot): readonly RunningServer[] {
  const replicas = listReplicas(snapshot);
  const everything = uniteGtids(...replicas.map((replica) => getReplicatedGtids(snapshot, replica)));
  const countMissing = (replica: RunningServer): number => countExtraTransactions(everything, getHeldGtids(replica));
  return rankPromotionCandidates(replicas, {
    isPromotable: (replica) => isFit(snapshot, replica),
    compareData: (one, other) => countMissing(other) - countMissing(one),
    listPenalties: (replica) => [
      Number(!replica.memberState.state.logsReplicaUpdates),
      replicas.filter((other) => other !== replica && !canFeed(replica, other)).length,
      listOlderServers(snapshot, replica).length,
      Number(replica.memberState.state.channels.some(({ applier }) => applier !== "running")),
    ],
  });
}
