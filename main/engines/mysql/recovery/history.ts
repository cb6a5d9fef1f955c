import type { EngineMemory } from "../../api/parts/reading";
import { doesErrorProvePortOpen } from "../../shared/process/member-process";
import {
  countMissingTransactions,
  filterGtidsByServer,
  intersectGtids,
  subtractGtids,
  toGtidPosition,
  uniteGtids,
  type Gtids,
} from "../model/gtid";
import { startsReadOnly } from "../reading/option-files";
import type { DataFiles } from "../reading/recovery-probes";
import { acceptsWrites } from "../reading/server-state";
import {
  findChannelSource,
  findSolePrimary,
  listDirectReplicas,
  getGtidOrigin,
  isRunning,
  listReplicas,
  type MysqlServer,
  type MysqlSnapshot,
  type RunningServer,
  listClusterChannels,
  assignsGtids,
} from "../snapshot";
import { listBinlogFilters } from "./safety/filters";
import { toEngineMemory, type RememberedPrimary } from "./memory";
import { listActiveMasters, listReadOnlyPair } from "../model/pair";
import { type Leadership, updateLastLeader } from "../../shared/safety/last-leader";
import type { MemberData } from "../../api/safety";
import { createMessage } from "../../../../contract/i18n/message";

export function findDataFiles({ dataFiles, stoppedDataFiles }: MysqlServer): DataFiles | null {
  if (dataFiles.kind === "value") return dataFiles.value;
  return stoppedDataFiles.kind === "value" ? stoppedDataFiles.value : null;
}

export function describeDataDirectory(server: MysqlServer): MemberData {
  const files = findDataFiles(server);
  if (files !== null) return files.absence ?? { kind: "present" };
  return { kind: "unread", reason: createMessage("mysql/files-not-read", { member: server.member }) };
}

export function isFenced(server: MysqlServer): boolean {
  return findDataFiles(server)?.isFenced === true;
}

/**
 * Returns true for a fenced server that is stopped, or that its service manager keeps trying to start. Each attempt shows
 * as a process whose port is closed.
 */
export function isKeptDown(server: MysqlServer): boolean {
  const { memberState } = server;
  const isFailingToStart = memberState.kind === "refusing" && !doesErrorProvePortOpen(memberState.reason);
  return isFenced(server) && (memberState.kind === "stopped" || isFailingToStart);
}

export function joinNames(servers: readonly MysqlServer[]): string {
  return servers.map(({ member }) => member).join(", ");
}

/**
 * Returns the transactions that a server is known to hold, relay log included. For a server that does not respond,
 * these come from its binary log and from the last poll that could read it, so it may hold more. Null if none is known.
 */
export function findKnownGtids(server: MysqlServer): Gtids | null {
  if (isRunning(server)) return getHeldGtids(server);
  const known = [server.storedLogs.kind === "value" ? server.storedLogs.value.gtids : null, findSeenGtids(server)];
  return known.every((one) => one == null) ? null : uniteGtids(...known.map((one) => one ?? ""));
}

/** Returns what the server had committed when Evenkeel last read it. */
export function findSeenGtids({ lastState, remembered }: MysqlServer): Gtids | null {
  return lastState?.gtids.history ?? remembered?.gtids ?? null;
}

export function listConnectedReplicas(snapshot: MysqlSnapshot, source: MysqlServer): readonly RunningServer[] {
  return listDirectReplicas(snapshot, source).filter(
    (replica) =>
      replica.memberState.kind === "replica" &&
      listClusterChannels(replica).some(({ receiver }) => receiver === "running"),
  );
}

export function rememberPrimary(snapshot: MysqlSnapshot): EngineMemory {
  const ring = snapshot.servers.filter(({ isInRing }) => isInRing).map(({ member }) => member);
  const active = listActiveMasters(snapshot).map(({ member }) => member);
  return toEngineMemory(describeLastPrimary(snapshot), ring, active);
}

function describeLeadership(snapshot: MysqlSnapshot, before: MysqlServer | undefined): Leadership {
  const primary = findSolePrimary(snapshot);
  const isVouchedFor = (server: RunningServer): boolean => {
    const { state } = server.memberState;
    const holdsAll = assignsGtids(state) && findExtraGtids(before?.remembered?.gtids ?? "", state.gtids.history) === "";
    return holdsAll || listConnectedReplicas(snapshot, server).length > 0;
  };
  const isDemoted = before?.memberState.kind === "replica" && !listReadOnlyPair(snapshot).some((one) => one === before);
  return {
    last: before?.remembered ? { record: before.remembered, isDemoted, isAbsent: !isRunning(before) } : null,
    leader: primary && { member: primary.member, isVouchedFor: isVouchedFor(primary) },
    replicas: listReplicas(snapshot).map(({ member }) => member),
  };
}

/** Adds to the shared record what a failover can no longer read once the primary's host is off. */
function describeLastPrimary(snapshot: MysqlSnapshot): RememberedPrimary | null {
  const [before, primary] = [snapshot.servers.find(({ wasLastLeader }) => wasLastLeader), findSolePrimary(snapshot)];
  const record = updateLastLeader(describeLeadership(snapshot, before));
  if (record === null) return null;
  if (record.member !== primary?.member) return before?.remembered ? { ...before.remembered, ...record } : null;
  const { gtids, semiSyncSource, eventScheduler } = primary.memberState.state;
  return {
    ...record,
    gtids: gtids.history,
    semiSyncSource,
    isSchedulerOn: eventScheduler === "ON",
    binlogFilters: listBinlogFilters(primary),
    isInRing: primary.isInRing,
    replacedMaster:
      before?.remembered?.isInRing === true && !isRunning(before) && !primary.isInRing
        ? before.member
        : primary.remembered?.replacedMaster,
  };
}

export function getHeldGtids({ memberState: { state } }: RunningServer): Gtids {
  return uniteGtids(state.gtids.history, ...state.channels.map(({ retrieved }) => retrieved));
}

/**
 * Returns the transactions of `gtids` that `held` lacks. A MariaDB server that began as a backup has no record of the
 * servers that led before then, so an old entry from a server that `held` does not know proves nothing.
 */
export function findExtraGtids(gtids: Gtids, held: Gtids): Gtids {
  const extra = subtractGtids(gtids, held);
  if (extra === "" || extra.includes(":")) return extra;
  const getOrigin = (entry: string): string => entry.replace(/-\d+$/, "");
  const [latest, origins] = [toGtidPosition(gtids).split(","), held.split(",").map(getOrigin)];
  return extra
    .split(",")
    .filter((entry) => latest.includes(entry) || origins.includes(getOrigin(entry)))
    .join(",");
}

/** Counts the transactions of `gtids` that `held` lacks. */
export function countExtraTransactions(gtids: Gtids, held: Gtids): number {
  const extra = findExtraGtids(gtids, held);
  if (extra === "") return 0;
  if (extra.includes(":")) return Number(countMissingTransactions("", extra));
  // Two MariaDB servers that have diverged use the same sequence numbers, so the count starts at the last one they share.
  const shared = intersectGtids(gtids, held);
  const isRelated = filterGtidsByServer(held, (server) => extra.includes(`-${server}-`)) !== "";
  return Number(countMissingTransactions(isRelated ? shared : held, extra) || 1n);
}

/** Returns the transactions that were written on a replica itself and that no other server is known to hold. */
export function findOwnGtids({ servers }: MysqlSnapshot, replica: RunningServer): Gtids {
  const others = servers.flatMap((other) => (other.member === replica.member ? [] : (findKnownGtids(other) ?? [])));
  if (others.length === 0) return "";
  const { state } = replica.memberState;
  const extra = findExtraGtids(state.gtids.history, uniteGtids(...others));
  return filterGtidsByServer(extra, (origin) => origin === getGtidOrigin(state));
}

/** Returns what a replica has received from its sources, without what was written on it. */
export function getReplicatedGtids(snapshot: MysqlSnapshot, replica: RunningServer): Gtids {
  return subtractGtids(selectClusterGtids(snapshot, replica, getHeldGtids(replica)), findOwnGtids(snapshot, replica));
}

/** Leaves out the transactions that a multi-source replica has from other clusters. */
export function selectClusterGtids({ servers }: MysqlSnapshot, replica: RunningServer, gtids: Gtids): Gtids {
  if (replica.foreignChannelNames.length === 0) return gtids;
  const known = uniteGtids(
    ...servers.flatMap((one) => (one.foreignChannelNames.length > 0 ? [] : (findKnownGtids(one) ?? []))),
  );
  const origins = [
    getGtidOrigin(replica.memberState.state),
    ...listClusterChannels(replica).map((one) => one.sourceUuid ?? one.sourceServerId),
  ];
  return filterGtidsByServer(
    gtids,
    (origin) => origins.includes(origin) || filterGtidsByServer(known, (one) => one === origin) !== "",
  );
}

/**
 * Leaves out the primary's own transactions while they still flow to the server, which may have been read a moment later.
 * If the primary had lost them, it would have refused the server's receiver.
 */
export function omitFlowingGtids(
  snapshot: MysqlSnapshot,
  server: RunningServer,
  primary: RunningServer,
  gtids: Gtids,
): Gtids {
  const { state } = primary.memberState;
  if (!acceptsWrites(state) || !receivesFrom(snapshot, server, primary)) return gtids;
  return filterGtidsByServer(gtids, (origin) => origin !== getGtidOrigin(state));
}

/** Returns true if running receivers lead from `origin` to `replica`, directly or through other servers. */
function receivesFrom({ servers }: MysqlSnapshot, replica: RunningServer, origin: RunningServer): boolean {
  const upstream = new Set([replica]);
  for (const server of upstream) {
    const connected = listClusterChannels(server).filter(({ receiver }) => receiver === "running");
    for (const source of connected.map((channel) => findChannelSource(servers, server, channel)))
      if (source !== null && isRunning(source)) upstream.add(source);
  }
  return upstream.has(origin);
}

/** Returns whether a server has a source, or null if it does not respond and nothing shows that. */
export function hasSource(server: MysqlServer): boolean | null {
  if (isRunning(server)) return server.memberState.kind === "replica";
  // A primary can have a source too, such as its own standby.
  if (server.wasLastLeader) return false;
  const { storedLogs, lastState } = server;
  const files = findDataFiles(server);
  if (files?.hasSourceFile === true) return true;
  if (storedLogs.kind === "value") return storedLogs.value.hasRelayedEvents;
  if (lastState !== null) return lastState.channels.length > 0;
  return findSavedReadOnly(server) === true ? true : null;
}

/** Returns whether a server would start read-only, or null if its option files cannot be read. */
export function findSavedReadOnly({ bootOptions }: MysqlServer): boolean | null {
  return bootOptions.kind === "value" ? startsReadOnly(bootOptions.value) : null;
}

/**
 * Lists the servers that may have been the primary last, in a cluster that has none. A fenced server has been replaced,
 * unless the failover that fenced it was interrupted.
 */
export function listFormerPrimaries(snapshot: MysqlSnapshot): readonly MysqlServer[] {
  const possible = snapshot.servers.filter((server) => hasSource(server) !== true);
  const sources = listReplicas(snapshot).flatMap((replica) =>
    replica.memberState.state.channels.map((channel) => findChannelSource(snapshot.servers, replica, channel)),
  );
  const choices = [
    possible.filter((server) => !isFenced(server) || server.wasLastLeader),
    possible,
    snapshot.servers.filter((server) => !isRunning(server) && sources.includes(server)),
  ];
  return choices.find((servers) => servers.length > 0) ?? [];
}

/**
 * Finds the most recent primary, or returns null if it cannot be determined. A replica's configured source is not
 * evidence, because the replica may have missed a failover.
 */
export function findLastPrimary(snapshot: MysqlSnapshot): MysqlServer | null {
  const former = listFormerPrimaries(snapshot);
  const known = former.map(findKnownGtids);
  const newest = former.filter((_, at) =>
    known.every((other) => other === null || known[at] === null || findExtraGtids(other, known[at] ?? "") === ""),
  );
  const replicated = uniteGtids(...listReplicas(snapshot).map((replica) => getReplicatedGtids(snapshot, replica)));
  const complete = (newest.length > 0 ? newest : former).filter(
    (server) => findExtraGtids(replicated, findKnownGtids(server) ?? replicated) === "",
  );
  const remembered = (complete.length > 0 ? complete : former).filter(({ wasLastLeader }) => wasLastLeader);
  return [newest, complete, remembered].find((servers) => servers.length === 1)?.[0] ?? null;
}
