import type { ConsistencyDetailsTable } from "../../../../../contract/model/consistency";
import type { ObservedMetric } from "../../../../../contract/model/metric";
import { createMessage } from "../../../../../contract/i18n/message";
import type { RedisInfo } from "../../../../remote/probe/parse/redis-info";
import { buildDetailTable } from "../../../shared/views/detail-table";
import { extractMetric, createMissingMetric, notApplicable, type Selected } from "../../../shared/views/metric-values";
import { anomalyThresholds } from "../../../shared/health/anomaly-thresholds";
import { createSource, type Metric, type MetricReader, type MetricTable } from "../../../shared/views/metric-table";
import {
  getCounterIncrease,
  getServerInfo,
  getReplicationInfo,
  type RedisEngine,
  type RedisServer,
} from "../model/server";
import { buildRoleMetric } from "../../../shared/views/role-metric";
import { countOwnCommands, measureOwnCommandRate } from "../clients/canary/own-commands";

export const keyMetrics = ["figure.commandRate", "figure.lagBytes", "figure.usedMemory", "figure.clients"];

export const fromInfo = createSource(({ info }: RedisServer) => info);

/** The memory, cache and clients of a data server. */
export const workloadMetrics = {
  usedMemory: {
    unit: "bytes",
    traits: ["column", "memory", "in-bytes"],
    read: fromInfo(({ memory }) => memory?.usedBytes),
  },
  memoryLimit: {
    unit: "bytes",
    traits: ["memory-limit"],
    read: fromInfo(({ memory }) => (memory?.mostBytes === 0 ? notApplicable("probe/no-limit") : memory?.mostBytes)),
  },
  fragmentation: { unit: "count", traits: ["featured"], read: fromInfo(({ memory }) => memory?.fragmentation) },
  keys: { unit: "count", traits: ["featured"], read: fromInfo(({ keyCount }) => keyCount) },
  commandRate: {
    unit: "per-second",
    charted: true,
    traits: ["throughput", "workload"],
    read: fromInfo(selectCommandRate),
  },
  hitRatio: { unit: "ratio", traits: ["in-ratio", "featured"], read: fromInfo((_, server) => computeHitRatio(server)) },
  evictionRate: { ...describeRate(({ statistics }) => statistics.evictedKeys), traits: ["featured"] },
  clients: {
    unit: "count",
    notableRise: anomalyThresholds.connections,
    traits: ["sessions"],
    read: fromInfo(({ clients }) => clients.connected),
  },
  clientLimit: { unit: "count", traits: ["sessions-limit"], read: fromInfo(({ clients }) => clients.most) },
  blockedClients: { unit: "count", traits: ["featured"], read: fromInfo(({ clients }) => clients.blocked) },
  forkTime: { unit: "duration", read: fromInfo(getLastForkMs) },
  fullCopies: { unit: "count", read: fromInfo(({ statistics }) => statistics.fullSyncs) },
  unsavedChanges: { unit: "count", read: fromInfo(({ persistence }) => persistence?.changesSinceSave) },
  lastSave: { unit: "instant", read: fromInfo(({ persistence }) => persistence?.lastSavedAt) },
  version: { unit: "text", read: fromInfo(({ version }) => version) },
  uptime: { unit: "duration", read: fromInfo(({ uptimeSeconds }) => uptimeSeconds * 1000) },
} satisfies MetricTable<RedisServer>;

/** All commands since the previous poll, by which the servers are compared. */
export const countedCommands = describeRate(({ statistics }) => statistics.commands);

/** Each engine finds a replica's master in its own way, and so supplies `readLagBytes`. */
export function createLagMetrics<M extends RedisServer, S>(engine: RedisEngine, readLagBytes: MetricReader<M, S>) {
  return {
    lagBytes: { unit: "bytes", notableRise: anomalyThresholds.lagBytes, traits: ["in-bytes"], read: readLagBytes },
    lagTime: {
      unit: "duration",
      notableRise: anomalyThresholds.lagMs,
      // The time since the last contact grows while there are no writes, so it is no `lag-time`.
      traits: ["lag", "lag-time-title"],
      read: (server) => getLagTimeMetric(engine, server),
    },
  } satisfies MetricTable<M, S>;
}

/** Returns the role that a serving server reports, or its state (stopped, hung) if it is not serving. */
export function getRedisRoleMetric(engine: RedisEngine, server: RedisServer): ObservedMetric {
  const { memberState, info } = server;
  if (memberState.kind !== "serving") return buildRoleMetric(engine, server, info);
  const role = memberState.info.sentinel === null ? memberState.info.replication?.role : "sentinel";
  if (role === undefined) return createMissingMetric(createMessage("probe/not-told"), info.evidence.id);
  return buildRoleMetric(engine, server, info, role);
}

/** Returns the time since a replica last received data from its master. */
export function getLagTimeMetric(engine: RedisEngine, { info }: RedisServer): ObservedMetric {
  return extractMetric(info, "duration", ({ replication }) => {
    if (replication === null) return createMessage("probe/not-told");
    if (replication.role === "master") return notApplicable(`${engine}/is-a-master`);
    if (!replication.isLinkUp)
      return replication.linkDownSeconds === null
        ? createMessage(`${engine}/link-never-up`)
        : replication.linkDownSeconds * 1000;
    return replication.lastContactSeconds === null
      ? createMessage("probe/not-told")
      : replication.lastContactSeconds * 1000;
  });
}

/**
 * Returns how many bytes the replica is behind the last polled offset of its master. `master` is null if it is unknown.
 */
export function getLagBytesMetric(
  engine: RedisEngine,
  { info }: RedisServer,
  master: RedisServer | null,
): ObservedMetric {
  return extractMetric(info, "bytes", ({ replication }) => {
    if (replication === null) return createMessage("probe/not-told");
    if (replication.role === "master") return notApplicable(`${engine}/is-a-master`);
    const masterReplication = master === null ? null : getReplicationInfo(master);
    if (masterReplication === null) return createMessage(`${engine}/master-does-not-tell`);
    // A master that restarted counts from another offset, which says nothing about a replica that has not synchronized.
    if (!replication.isLinkUp && replication.offsetBytes > masterReplication.offsetBytes)
      return createMessage(`${engine}/offsets-unrelated`);
    // Clamp to 0, because the two offsets are read at slightly different times and a replica cannot be ahead of its
    // master.
    return Math.max(0, masterReplication.offsetBytes - replication.offsetBytes);
  });
}

/** Describes a counter's increase per second since the previous reading. */
function describeRate(counter: (info: RedisInfo) => number): Metric<RedisServer> {
  const read = fromInfo((_, server) => {
    const gain = getCounterIncrease(server, counter);
    const seconds = server.before === null ? 0 : (server.info.evidence.takenAt - server.before.takenAt) / 1000;
    return gain !== null && seconds > 0 ? gain / seconds : createMessage("probe/needs-two-readings");
  });
  return { unit: "per-second", read };
}

/** After CONFIG RESETSTAT, the server's own rate lacks samples, and can extrapolate one command to dozens a second. */
function selectCommandRate({ runId, statistics }: RedisInfo, server: RedisServer): Selected {
  const before = server.before?.info;
  const isReset = before?.runId === runId && statistics.commands < before.statistics.commands;
  if (isReset) return createMessage("probe/needs-two-readings");
  return Math.max(0, statistics.commandsPerSecond - measureOwnCommandRate(server));
}

function getLastForkMs({ statistics }: RedisInfo): number | null {
  return statistics.lastForkMicroseconds === null ? null : statistics.lastForkMicroseconds / 1000;
}

/**
 * Computes the hit ratio since the previous reading, because the ratio since startup would hide the current behavior.
 */
function computeHitRatio(server: RedisServer): Selected {
  const allHits = getCounterIncrease(server, (info) => info.statistics.hits);
  const own = countOwnCommands(server);
  // The two counters are not read at the same instant, so one of the canary's reads may be in only one of them.
  const ownHits = own.SUBSTR + own.GETRANGE + Math.min(2, own.SUBSTR);
  const hits = allHits === null ? null : Math.max(0, allHits - ownHits);
  const misses = getCounterIncrease(server, (info) => info.statistics.misses);
  if (hits === null || misses === null) return createMessage("probe/needs-two-readings");
  return hits + misses === 0 ? notApplicable("probe/nothing-read") : hits / (hits + misses);
}

/** Builds a table of the latest SLOWLOG entries, with no argument but the pattern of a key. */
export function buildSlowLogTable(engine: RedisEngine, servers: readonly RedisServer[]): ConsistencyDetailsTable {
  const queried = servers.flatMap((server) =>
    server.slowCalls === null ? [] : [{ server, member: server.member, slowCalls: server.slowCalls }],
  );
  return buildDetailTable({
    name: `${engine}/table.slowCalls`,
    rows: queried.flatMap(({ member, slowCalls }) =>
      (slowCalls.kind === "value" ? slowCalls.value : []).map((of) => ({
        subject: member,
        from: slowCalls.evidence.id,
        of,
      })),
    ),
    columns: [
      [`${engine}/column.at`, "instant", ({ at }) => at],
      [`${engine}/column.took`, "duration", ({ microseconds }) => microseconds / 1000],
      [`${engine}/column.command`, "text", ({ shape }) => shape],
      [`${engine}/column.client`, "text", ({ client }) => client],
    ],
    complete: queried.every(({ server, slowCalls }) => slowCalls.kind === "value" || getServerInfo(server) === null),
    evidence: queried.map(({ slowCalls }) => slowCalls.evidence.id),
  });
}
