import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { ObservedMetric } from "../../../../contract/model/metric";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import { createSource, type MetricTable } from "../../shared/views/metric-table";
import { createMetricWithValue, createMissingMetric } from "../../shared/views/metric-values";
import type { NodeStats } from "../reading/node";
import { getValue } from "../reading/response";
import { listShardsOn } from "../model/shards";
import { type SearchNode, type SearchSnapshot, explainUnreadCluster, getLayoutEvidence } from "../snapshot";

export const keyMetrics = ["figure.requests", "figure.heap", "figure.disk", "figure.queued"];

const fromStats = createSource(({ stats }: SearchNode) => stats);
const fromIdentity = createSource(({ identity }: SearchNode) => identity);
const fromHealth = createSource(({ readings }: SearchNode) => readings.health);
const readGrowth = (pick: (stats: NodeStats) => number) => fromStats((_, node) => measureGrowthPerSecond(node, pick));

export const dataNodeMetrics = {
  requests: { unit: "per-second", charted: true, read: readGrowth((one) => one.indexedCount + one.searchCount) },
  shards: { unit: "count", charted: true, traits: ["column"], read: countShards },
  indexing: {
    unit: "per-second",
    charted: true,
    traits: ["additive", "featured"],
    read: readGrowth(({ indexedCount }) => indexedCount),
  },
  searches: {
    unit: "per-second",
    charted: true,
    traits: ["additive", "featured"],
    read: readGrowth(({ searchCount }) => searchCount),
  },
  store: { unit: "bytes", charted: true, traits: ["additive"], read: fromStats(({ storeBytes }) => storeBytes) },
  disk: {
    unit: "ratio",
    charted: true,
    fillsUp: true,
    traits: ["utilisation", "data-disk"],
    read: fromStats(computeDiskUse),
  },
} satisfies MetricTable<SearchNode, SearchSnapshot>;

export const nodeMetrics = {
  heap: { unit: "ratio", charted: true, traits: ["utilisation", "column"], read: fromStats((one) => one.heapPressure) },
  cpu: { unit: "ratio", charted: true, traits: ["utilisation", "featured"], read: fromStats((one) => one.cpuRatio) },
  queued: {
    unit: "count",
    charted: true,
    notableRise: anomalyThresholds.waiting,
    read: fromStats(({ queuedCount }) => queuedCount),
  },
  pendingTasks: {
    unit: "count",
    charted: true,
    traits: ["featured"],
    when: (node, { master }) => node === master,
    read: fromHealth(({ pendingTaskCount }) => pendingTaskCount),
  },
  roles: { unit: "text", traits: ["describes-server"], read: fromIdentity(({ roles }) => roles.join(", ") || "-") },
  version: { unit: "text", read: fromIdentity(({ version }) => version) },
  uptime: { unit: "duration", read: fromStats(({ uptimeMs }) => uptimeMs) },
} satisfies MetricTable<SearchNode, SearchSnapshot>;

/** The counters of a shard leave the node's sum when the shard moves away, so a sum can fall without a restart. */
export function measureGrowthPerSecond(
  { stats, previous }: SearchNode,
  pick: (stats: NodeStats) => number,
): number | Message {
  const [now, before] = [getValue(stats), getValue(previous?.stats)];
  const elapsedMs = stats.evidence.takenAt - (previous?.stats.evidence.takenAt ?? Infinity);
  if (now === null || before === null || elapsedMs <= 0 || now.uptimeMs < before.uptimeMs || pick(now) < pick(before))
    return createMessage("elasticsearch/needs-two-readings");
  return (1_000 * (pick(now) - pick(before))) / elapsedMs;
}

function countShards({ id }: SearchNode, snapshot: SearchSnapshot): ObservedMetric {
  const evidence = getLayoutEvidence(snapshot);
  return snapshot.layout === null
    ? createMissingMetric(explainUnreadCluster(snapshot), evidence)
    : createMetricWithValue(listShardsOn(snapshot.layout, id).length, "count", evidence);
}

function computeDiskUse({ dataPaths }: NodeStats): number | null {
  const ratios = dataPaths.filter(({ totalBytes }) => totalBytes > 0).map((one) => 1 - one.freeBytes / one.totalBytes);
  return ratios.length === 0 ? null : Math.max(...ratios);
}
