import type { FindingCode, Level, Subject } from "../../../../contract/model/health";
import type { Fact } from "../../../../contract/i18n/message";
import type { RedisInfo } from "../../../probe/parse/redis-info";
import type { Detection, Doubt, HealthRule } from "../../engine";
import { evidenceOf, gained, infoOf, isUndetermined, replicationOf, type RedisServer } from "./server";

const memoryWatchRatio = 0.8;
const memoryDegradedRatio = 0.95;
const fragmentationWatch = 1.5;
const fragmentationFromBytes = 1 << 30;
const clientsWatchRatio = 0.8;
const clientsDegradedRatio = 0.95;
const slowForkMicroseconds = 1_000_000;

type Replica = Extract<RedisInfo["replication"], { readonly role: "replica" }>;

/** Returns message parameters for how long a replica's link has been down. A link that was never up has no duration. */
export function linkDownFacts(engine: string, { linkDownSeconds }: Replica): Readonly<Record<string, Fact>> {
  return linkDownSeconds === null
    ? { since: `${engine}/link-down.never-up` }
    : { since: `${engine}/link-down.since`, sinceMs: linkDownSeconds * 1000 };
}

/**
 * Returns message parameters for when a replica last received data from its master. Redis does not report this while
 * the link is down.
 */
export function lastHeardFacts(engine: string, replica: Replica): Readonly<Record<string, Fact>> {
  if (!replica.isLinkUp) return { heard: `${engine}/heard.link-down` };
  return replica.lastHeardSeconds === null
    ? { heard: `${engine}/heard.untold` }
    : { heard: `${engine}/heard.ago`, silentMs: replica.lastHeardSeconds * 1000 };
}

type Seen<D = Detection> = Omit<D, "subject" | "evidence">;

/**
 * Creates the health rules that apply to any Redis server or sentinel. Finding codes and messages use the given
 * engine's prefix.
 */
export function serverRules<S>(
  engine: string,
  serversOf: (snapshot: S) => readonly RedisServer[],
): readonly HealthRule<S>[] {
  const about =
    <D>(see: (server: RedisServer) => Seen<D> | null) =>
    (snapshot: S) =>
      serversOf(snapshot).flatMap((server) => {
        const seen = see(server);
        return seen === null ? [] : [{ subject: memberSubject(server), evidence: evidenceOf(server), ...seen }];
      });

  const each = (
    name: string,
    level: Exclude<Level, "ok" | "unknown">,
    see: (server: RedisServer) => Seen | null,
    explains: readonly string[] = [],
  ): HealthRule<S> => ({
    code: codeOf(engine, name),
    level,
    explains: explains.map((explained) => codeOf(engine, explained)),
    find: about(see),
  });

  return [
    each("NodeStopped", "degraded", stopped),
    each("NodeHung", "degraded", hung),
    each("ScriptRuns", "degraded", scriptRuns),
    each("ConnectionsUsedUp", "critical", connectionsUsedUp),
    { code: codeOf(engine, "NodeNotRead"), level: "unknown", find: about<Doubt>(notRead) },
    each("NodeLoading", "degraded", loading),
    each("ReplicaCopying", "watch", replicaCopying),
    each("PersistenceFails", "critical", (server) => persistenceFails(engine, server)),
    each("WritesRefused", "critical", writesRefused),
    each("MemoryNearLimit", "watch", memoryNearLimit),
    each("KeysEvicted", "watch", keysEvicted),
    each("MemoryFragmented", "watch", memoryFragmented),
    each("ClientsNearLimit", "watch", clientsNearLimit),
    each("ConnectionsRejected", "degraded", connectionsRejected),
    each("Restarted", "watch", restarted),
    each("FullCopies", "watch", fullCopies),
    each("ForkSlow", "watch", forkSlow),
  ];
}

export function codeOf(engine: string, name: string): FindingCode {
  return `${engine}/${name}`;
}

export function memberSubject({ member }: { readonly member: string }): Subject {
  return { kind: "member", member };
}

function stopped({ member, standing }: RedisServer): Seen | null {
  return standing.kind === "stopped" ? { facts: { member } } : null;
}

function hung({ member, standing }: RedisServer): Seen | null {
  return standing.kind === "hung" ? { facts: { member, pid: standing.pid } } : null;
}

/**
 * Once a script has run for `busy-reply-threshold` (five seconds by default), the server replies BUSY to every client.
 */
function scriptRuns({ member, standing }: RedisServer): Seen | null {
  const isBusy = standing.kind === "refusing" && String(standing.reason.facts.problem).startsWith("BUSY");
  return isBusy ? { facts: { member } } : null;
}

/**
 * Detects a server that rejects new connections with a "max number of clients" error. Existing connections keep
 * working.
 */
function connectionsUsedUp({ member, standing, before }: RedisServer): Seen | null {
  if (standing.kind !== "refusing" || standing.reason.code !== "wire/too-many-clients") return null;
  const isMaster = before === null || before.info.replication?.role === "master";
  return { facts: { member }, level: isMaster ? "critical" : "degraded" };
}

function notRead(server: RedisServer): Seen<Doubt> | null {
  const { member, standing } = server;
  const isTold = scriptRuns(server) !== null || connectionsUsedUp(server) !== null;
  if (!isUndetermined(server) || !("reason" in standing) || isTold) return null;
  return { facts: { member }, cannotTell: standing.reason };
}

function loading(server: RedisServer): Seen | null {
  return infoOf(server)?.persistence?.isLoading === true ? { facts: { member: server.member } } : null;
}

/** A replica reports its link as down until the full sync has finished. */
function replicaCopying(server: RedisServer): Seen | null {
  const replication = replicationOf(server);
  return replication?.role === "replica" && isCopying(replication) ? { facts: { member: server.member } } : null;
}

export function isCopying({ isLinkUp, isSyncing }: Replica): boolean {
  return !isLinkUp && isSyncing;
}

/**
 * After a persistence error, a master rejects writes (MISCONF) if `stop-writes-on-bgsave-error` is enabled and save
 * points are set. A cache without persistence can also report such an error, from a fork for a replica's sync.
 */
export function persistenceFails(engine: string, server: RedisServer): Seen | null {
  const told = infoOf(server)?.persistence ?? null;
  if (told === null) return null;
  const failing = [
    ...(told.lastSaveWorked ? [] : ["RDB"]),
    ...(told.appendWorked ? [] : ["AOF"]),
    ...(told.rewriteWorked ? [] : ["AOF rewrite"]),
  ];
  if (failing.length === 0) return null;
  // A failed AOF rewrite does not block writes, and a replica always applies what its master sends.
  const saving = server.saving?.kind === "value" ? server.saving.value : { isOff: false, stopsWrites: true };
  const isRefusing =
    replicationOf(server)?.role !== "replica" && (!told.appendWorked || (!told.lastSaveWorked && saving.stopsWrites));
  const isWanted = !saving.isOff || !told.appendWorked || !told.rewriteWorked;
  return {
    facts: {
      member: server.member,
      what: failing.join(", "),
      changes: told.changesSinceSave,
      next: `${engine}/persistence.${isRefusing ? "refuses" : "goes-on"}`,
    },
    level: isRefusing ? "critical" : isWanted ? "degraded" : "watch",
  };
}

/**
 * A master rejects writes (NOREPLICAS) if fewer than `min-replicas-to-write` replicas have acknowledged within
 * `min-replicas-max-lag`. INFO reports the count only if both are set, so a count of 0 is always too few. If the
 * required number is unreadable or was read before it was set, any count above 0 is accepted.
 */
export function writesRefused(server: RedisServer): Seen | null {
  const replication = replicationOf(server);
  if (replication?.role !== "master" || replication.goodReplicaCount === null) return null;
  const { replicasNeeded } = server;
  const needed = Math.max(1, replicasNeeded?.kind === "value" ? replicasNeeded.value : 1);
  const good = replication.goodReplicaCount;
  return good < needed ? { facts: { member: server.member, good, needed } } : null;
}

function memoryNearLimit(server: RedisServer): Seen | null {
  const info = infoOf(server);
  const memory = info?.memory ?? null;
  if (info === null || memory === null || memory.mostBytes === 0) return null;
  const ratio = memory.usedBytes / memory.mostBytes;
  // Full memory is normal for a cache that evicts keys. A separate rule reports the evictions.
  const evictsNothing =
    memory.policy === "noeviction" || (memory.policy.startsWith("volatile-") && info.expiringKeyCount === 0);
  if (ratio < memoryWatchRatio || !evictsNothing) return null;
  const facts = { member: server.member, usedBytes: memory.usedBytes, mostBytes: memory.mostBytes, ratio };
  // A replica applies its master's writes regardless of its own memory limit.
  const isRefusing = ratio >= 1 && info.replication?.role === "master";
  return { facts, level: isRefusing ? "critical" : ratio >= memoryDegradedRatio ? "degraded" : "watch" };
}

function keysEvicted(server: RedisServer): Seen | null {
  const count = gained(server, (info) => info.statistics.evictedKeys) ?? 0;
  const policy = infoOf(server)?.memory?.policy ?? "";
  return count > 0 ? { facts: { member: server.member, count, policy } } : null;
}

function memoryFragmented(server: RedisServer): Seen | null {
  const memory = infoOf(server)?.memory ?? null;
  if (memory?.fragmentation == null || memory.usedBytes < fragmentationFromBytes) return null;
  const ratio = memory.fragmentation;
  if (ratio >= 1 && ratio <= fragmentationWatch) return null;
  return { facts: { member: server.member, factor: ratio }, level: ratio < 1 ? "degraded" : "watch" };
}

function clientsNearLimit(server: RedisServer): Seen | null {
  const clients = infoOf(server)?.clients ?? null;
  if (clients?.most == null) return null;
  const connected = clients.connected + clients.busConnections;
  const ratio = connected / clients.most;
  if (ratio < clientsWatchRatio) return null;
  const facts = { member: server.member, connected, most: clients.most };
  return { facts, level: ratio >= clientsDegradedRatio ? "degraded" : "watch" };
}

function connectionsRejected(server: RedisServer): Seen | null {
  const count = gained(server, (info) => info.statistics.rejectedConnections) ?? 0;
  return count > 0 ? { facts: { member: server.member, count } } : null;
}

/** Detects a run ID that changed since the previous poll. The finding recurs if the server is in a restart loop. */
function restarted(server: RedisServer): Seen | null {
  const now = infoOf(server);
  if (now === null || server.before === null || server.before.info.runId === now.runId) return null;
  return { facts: { member: server.member, upMs: now.uptimeSeconds * 1000 } };
}

function fullCopies(server: RedisServer): Seen | null {
  const count = gained(server, (info) => info.statistics.fullSyncs) ?? 0;
  return count > 0 ? { facts: { member: server.member, count } } : null;
}

function forkSlow(server: RedisServer): Seen | null {
  const microseconds = infoOf(server)?.statistics.lastForkMicroseconds ?? 0;
  return microseconds > slowForkMicroseconds
    ? { facts: { member: server.member, forkMs: Math.round(microseconds / 1000) } }
    : null;
}
