import type { AffectedResource } from "../../../../../contract/model/health";
import type { MessageParam } from "../../../../../contract/i18n/message";
import type { RedisInfo } from "../../../../remote/probe/parse/redis-info";
import type { DetectedProblem, SuspectedProblem } from "../../../api/rules";
import { isLoopback } from "../../../shared/network/loopback";
import {
  findBusyReply,
  getCounterIncrease,
  getServerInfo,
  isServerStateUnknown,
  getReplicationInfo,
  type RedisEngine,
  type RedisServer,
  type RdbSaveSettings,
} from "../model/server";
import { findRemoteAccessObstacle } from "../recovery/takeover/access";

const nearlyFullRatio = 0.95;
const fragmentationWatchRatio = 1.5;
const minFragmentationCheckBytes = 1 << 30;
const slowForkMicroseconds = 1_000_000;
/** Longer than any failover's pause: at most 10 seconds in Redis Cluster, and 25 in a planned Sentinel failover. */
const longWritePauseMs = 30_000;

type Replica = Extract<RedisInfo["replication"], { readonly role: "replica" }>;

/** Returns message parameters for how long a replica's link has been down. A link that was never up has no duration. */
export function buildLinkDownMessageParams(
  engine: string,
  { linkDownSeconds }: Replica,
): Readonly<Record<string, MessageParam>> {
  // Redis counts whole seconds.
  if (linkDownSeconds === 0) return { since: `${engine}/link-down.just-now` };
  return linkDownSeconds === null
    ? { since: `${engine}/link-down.never-up` }
    : { since: `${engine}/link-down.since`, sinceMs: linkDownSeconds * 1000 };
}

/**
 * Returns the message parameters that state how long ago a replica last received data from its master. Redis does not
 * report that time while the link is down.
 */
export function buildLastContactMessageParams(
  engine: string,
  replica: Replica,
): Readonly<Record<string, MessageParam>> {
  if (!replica.isLinkUp) return { heard: `${engine}/heard.link-down` };
  return replica.lastContactSeconds === null
    ? { heard: `${engine}/heard.untold` }
    : { heard: `${engine}/heard.ago`, silentMs: replica.lastContactSeconds * 1000 };
}

export type ServerDetection<D = DetectedProblem> = Omit<D, "subject" | "evidence"> &
  Partial<Pick<DetectedProblem, "evidence">>;

export function toAffectedMember({ member }: { readonly member: string }): AffectedResource {
  return { kind: "member", member };
}

export function detectStopped({ member, memberState }: RedisServer): ServerDetection | null {
  return memberState.kind === "stopped" ? { facts: { member } } : null;
}

export function detectHung({ member, memberState }: RedisServer): ServerDetection | null {
  return memberState.kind === "hung" ? { facts: { member, pid: memberState.pid } } : null;
}

/**
 * Detects a server that is blocked by a script. After `busy-reply-threshold` (five seconds by default), such a server
 * replies BUSY to every client.
 */
export function detectBusyScript(server: RedisServer): ServerDetection | null {
  return findBusyReply(server) === null ? null : { facts: { member: server.member } };
}

/**
 * Detects a server that rejects new connections with a "max number of clients" error. Existing connections keep
 * working.
 */
export function detectMaxClientsReached({ member, memberState }: RedisServer): ServerDetection | null {
  if (memberState.kind !== "refusing" || memberState.reason.code !== "wire/too-many-clients") return null;
  return { facts: { member } };
}

export function detectUnreadable(server: RedisServer): ServerDetection<SuspectedProblem> | null {
  const { member, memberState } = server;
  const isReportedElsewhere = detectBusyScript(server) !== null || detectMaxClientsReached(server) !== null;
  if (!isServerStateUnknown(server) || !("reason" in memberState) || isReportedElsewhere) return null;
  return { facts: { member }, unconfirmedReason: memberState.reason };
}

export function detectLoading(server: RedisServer): ServerDetection | null {
  return getServerInfo(server)?.persistence?.isLoading === true ? { facts: { member: server.member } } : null;
}

/** Detects a replica that is performing a full resync. Redis reports its link as down until the resync finishes. */
export function detectFullSyncInProgress(server: RedisServer): ServerDetection | null {
  const replication = getReplicationInfo(server);
  return replication?.role === "replica" && isFullSyncInProgress(replication)
    ? { facts: { member: server.member } }
    : null;
}

export function isFullSyncInProgress({ isLinkUp, isSyncing }: Replica): boolean {
  return !isLinkUp && isSyncing;
}

/** If the settings could not be read, Redis's defaults apply. */
function getSaveSettings({ saving }: RedisServer): RdbSaveSettings {
  return saving?.kind === "value" ? saving.value : { isOff: false, stopsWrites: true };
}

/** Returns true if the server, as a master, would reply MISCONF to every write. */
export function doesPersistenceStopWrites(server: RedisServer): boolean {
  const persistence = getServerInfo(server)?.persistence ?? null;
  return (
    persistence !== null &&
    (!persistence.appendWorked || (!persistence.lastSaveWorked && getSaveSettings(server).stopsWrites))
  );
}

/**
 * Detects a failed RDB save, AOF write or AOF rewrite. The failure is critical if it makes the master reject writes
 * (MISCONF). It is minor if persistence is disabled, because such a server saves an RDB file only to sync a replica.
 */
export function detectPersistenceFailure(engine: string, server: RedisServer): ServerDetection | null {
  const persistence = getServerInfo(server)?.persistence ?? null;
  if (persistence === null) return null;
  const failing = [
    ...(persistence.lastSaveWorked ? [] : ["RDB"]),
    ...(persistence.appendWorked ? [] : ["AOF"]),
    ...(persistence.rewriteWorked ? [] : ["AOF rewrite"]),
  ];
  if (failing.length === 0) return null;
  const isRefusing = getReplicationInfo(server)?.role !== "replica" && doesPersistenceStopWrites(server);
  const isPersistenceEnabled =
    !getSaveSettings(server).isOff || !persistence.appendWorked || !persistence.rewriteWorked;
  return {
    facts: {
      member: server.member,
      what: failing.join(", "),
      changes: persistence.changesSinceSave,
      next: `${engine}/persistence.${isRefusing ? "refuses" : "goes-on"}`,
    },
    level: isRefusing ? "critical" : isPersistenceEnabled ? "degraded" : "watch",
  };
}

/**
 * Detects a master that rejects writes (NOREPLICAS) because it has fewer healthy replicas than `min-replicas-to-write`.
 * INFO reports the number of healthy replicas only while that setting is on. If INFO has the number, the setting is
 * therefore taken to be at least 1, whatever value was last read.
 */
export function detectTooFewReplicas(server: RedisServer): ServerDetection | null {
  const replication = getReplicationInfo(server);
  if (replication?.role !== "master" || replication.goodReplicaCount === null) return null;
  const { replicasNeeded } = server;
  const needed = Math.max(1, replicasNeeded?.kind === "value" ? replicasNeeded.value : 1);
  const good = replication.goodReplicaCount;
  return good < needed ? { facts: { member: server.member, good, needed } } : null;
}

/** Evenkeel connects from the server's own host. A replica elsewhere shows that other hosts were admitted before. */
export function detectRemoteClientsRefused(server: RedisServer): ServerDetection | null {
  const replication = getReplicationInfo(server);
  // A server that is bound to loopback may be behind a tunnel.
  if (replication?.role !== "master" || findRemoteAccessObstacle(server) !== "protected-mode") return null;
  return replication.replicas.some(({ host }) => !isLoopback(host)) ? { facts: { member: server.member } } : null;
}

export function detectLongWritePause({ member, info, writePause }: RedisServer): ServerDetection | null {
  return writePause.kind === "paused" && writePause.pausedMs >= longWritePauseMs
    ? { facts: { member, pausedMs: writePause.pausedMs }, evidence: [info.evidence.id, writePause.evidence] }
    : null;
}

export function detectUnreadBlockedClients({
  member,
  info,
  writePause,
}: RedisServer): ServerDetection<SuspectedProblem> | null {
  return writePause.kind === "unread"
    ? { facts: { member }, unconfirmedReason: writePause.reason, evidence: [info.evidence.id, writePause.evidence] }
    : null;
}

export function detectMemoryNearLimit(engine: RedisEngine, server: RedisServer): ServerDetection | null {
  const info = getServerInfo(server);
  const memory = info?.memory ?? null;
  if (info === null || memory === null || memory.mostBytes === 0) return null;
  const ratio = memory.usedBytes / memory.mostBytes;
  // Report high memory usage only if the server cannot evict keys. Full memory is normal for a cache, and a separate
  // rule reports evictions.
  const evictsNothing =
    memory.policy === "noeviction" || (memory.policy.startsWith("volatile-") && info.expiringKeyCount === 0);
  if (!evictsNothing) return null;
  const params = { member: server.member, usedBytes: memory.usedBytes, mostBytes: memory.mostBytes, ratio };
  // Only a master rejects writes at its memory limit. A replica applies its master's writes regardless.
  // A command's own buffers count against the limit, so a full master can reject writes while INFO shows it just below.
  const hasRejected = (getCounterIncrease(server, ({ statistics }) => statistics.outOfMemoryErrors) ?? 0) > 0;
  const isRefusing = (ratio >= 1 || (ratio >= nearlyFullRatio && hasRejected)) && info.replication?.role === "master";
  const measured = { maxmemory: ratio };
  if (!isRefusing) return { facts: params, measured };
  return { facts: { ...params, headline: `${engine}/MemoryNearLimit.refusing` }, measured, level: "critical" };
}

export function detectEvictions(server: RedisServer): ServerDetection | null {
  const count = getCounterIncrease(server, (info) => info.statistics.evictedKeys) ?? 0;
  const policy = getServerInfo(server)?.memory?.policy ?? "";
  return count > 0 ? { facts: { member: server.member, count, policy } } : null;
}

export function detectFragmentation(engine: RedisEngine, server: RedisServer): ServerDetection | null {
  const memory = getServerInfo(server)?.memory ?? null;
  if (memory?.fragmentation == null || memory.usedBytes < minFragmentationCheckBytes) return null;
  const ratio = memory.fragmentation;
  if (ratio >= 1 && ratio <= fragmentationWatchRatio) return null;
  const facts = { member: server.member, factor: ratio };
  if (ratio > 1) return { facts, level: "watch" };
  return { facts: { ...facts, remedy: `${engine}/remedy.swapped` }, level: "degraded" };
}

export function detectClientsNearLimit(server: RedisServer): ServerDetection | null {
  const clients = getServerInfo(server)?.clients ?? null;
  if (clients?.most == null) return null;
  const connected = clients.connected + clients.busConnections;
  const ratio = connected / clients.most;
  const params = { member: server.member, connected, most: clients.most };
  return { facts: params, measured: { connections: ratio } };
}

export function detectRejectedConnections(server: RedisServer): ServerDetection | null {
  const count = getCounterIncrease(server, (info) => info.statistics.rejectedConnections) ?? 0;
  return count > 0 ? { facts: { member: server.member, count } } : null;
}

/**
 * Detects that the server has restarted since the previous poll, which shows as a changed run ID. A server in a restart
 * loop is therefore reported repeatedly.
 */
export function detectRestart(server: RedisServer): ServerDetection | null {
  const now = getServerInfo(server);
  if (now === null || server.before === null || server.before.info.runId === now.runId) return null;
  return { facts: { member: server.member, upMs: now.uptimeSeconds * 1000 } };
}

export function detectFullResyncs(server: RedisServer): ServerDetection | null {
  const count = getCounterIncrease(server, (info) => info.statistics.fullSyncs) ?? 0;
  return count > 0 ? { facts: { member: server.member, count } } : null;
}

export function detectSlowFork(server: RedisServer): ServerDetection | null {
  const microseconds = getServerInfo(server)?.statistics.lastForkMicroseconds ?? 0;
  return microseconds > slowForkMicroseconds
    ? { facts: { member: server.member, forkMs: Math.round(microseconds / 1000) } }
    : null;
}
