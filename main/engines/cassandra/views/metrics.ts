import { createMessage } from "../../../../contract/i18n/message";
import type { ObservedMetric } from "../../../../contract/model/metric";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import { createSource, type Metric, type MetricReader, type MetricTable } from "../../shared/views/metric-table";
import { extractMetric, notApplicable, type Selected } from "../../shared/views/metric-values";
import { computeGcPauseShare, computeRequestsBetween, type RequestKind } from "../reading/jvm";
import { unknownTokenOwnershipMessage, type CassandraSnapshot, type CassandraNode } from "../snapshot";

export const keyMetrics = ["figure.requests", "figure.readLatency", "figure.hintFiles", "figure.compactionsWaiting"];

const fromLocal = createSource(({ readings }: CassandraNode) => readings.local);
const fromPools = createSource(({ readings }: CassandraNode) => readings.pools);
const fromTasks = createSource(({ readings }: CassandraNode) => readings.tasks);
const fromHints = createSource(({ readings }: CassandraNode) => readings.hints);
const fromJvm = createSource(({ readings }: CassandraNode) => readings.jvm);

export const cassandraMetrics = {
  dataCentre: { unit: "text", read: fromLocal(({ dataCentre }) => dataCentre) },
  rack: { unit: "text", read: fromLocal(({ rack }) => rack) },
  load: { unit: "bytes", traits: ["additive", "in-bytes", "featured"], read: getDataSizeMetric },
  ringShare: { unit: "ratio", read: fromLocal(({ hostId }, _, snapshot) => computeRingShare(snapshot, hostId)) },
  tokens: { unit: "count", read: fromLocal(({ tokens }) => tokens.length) },
  requests: { unit: "per-second", traits: ["column", "in-per-second"], read: computeRequestRate },
  readLatency: { unit: "duration", charted: true, read: readMeanLatency("Read") },
  writeLatency: { unit: "duration", charted: true, traits: ["featured"], read: readMeanLatency("Write") },
  readsWaiting: { ...describeQueue("ReadStage"), traits: ["featured"] },
  writesWaiting: { ...describeQueue("MutationStage"), traits: ["featured"] },
  compactionsWaiting: { ...describeQueue("CompactionExecutor"), traits: ["column"] },
  compactionsRunning: { unit: "count", read: fromTasks((all) => all.length) },
  compactionsPending: { unit: "count", read: fromJvm(({ pendingCompactions }) => pendingCompactions) },
  heap: { unit: "ratio", read: fromJvm(({ heapShare }) => heapShare) },
  paused: { unit: "ratio", read: fromJvm((_, node) => computePausedShare(node)) },
  hintFiles: {
    unit: "count",
    traits: ["lag-chart"],
    read: fromHints((all) => all.reduce((sum, { files }) => sum + files, 0)),
  },
  version: { unit: "text", read: fromLocal(({ release }) => release) },
} satisfies MetricTable<CassandraNode, CassandraSnapshot>;

function describeQueue(pool: string): Metric<CassandraNode> {
  return {
    unit: "count",
    notableRise: anomalyThresholds.waiting,
    read: fromPools((all) => all.find(({ name }) => name === pool)?.waiting ?? notApplicable("cassandra/pool-unused")),
  };
}

function computeRingShare({ ring }: CassandraSnapshot, hostId: string): Selected {
  if (ring === null) return unknownTokenOwnershipMessage;
  const owned = ring.ranges.filter(({ owner }) => ring.nodes[owner]?.hostId === hostId);
  return owned.reduce((sum, { share }) => sum + share, 0);
}

function computePausedShare({ readings, previous }: CassandraNode): Selected {
  return computeGcPauseShare(previous?.jvm, readings.jvm) ?? createMessage("cassandra/needs-two-readings");
}

/** Reads the mean duration of the requests that the node coordinated since the previous JMX reading. */
function readMeanLatency(kind: RequestKind): MetricReader<CassandraNode> {
  return fromJvm(({ requests }, { readings, previous }) => {
    if (requests[kind] === null) return createMessage("cassandra/latency-not-reported");
    const since = computeRequestsBetween(previous?.jvm, readings.jvm, kind);
    if (since === null) return createMessage("cassandra/needs-two-readings");
    return since.count === 0 ? notApplicable("cassandra/no-requests") : since.tookMicroseconds / since.count / 1_000;
  });
}

/** Returns the size of the node's data on disk in bytes, as the node reports it through gossip. */
export function getDataSizeMetric({ readings: { gossip }, address }: CassandraNode): ObservedMetric {
  return extractMetric(
    gossip,
    "bytes",
    (all) => all.find((one) => one.address === address)?.loadBytes ?? createMessage("cassandra/load-untold"),
  );
}

/** Counts the statements of this and the previous poll that the node answered in a period. */
function countOwnStatements({ readings, previous }: CassandraNode, fromMs: number, toMs: number): number {
  const sent = new Set([...Object.values(readings), ...Object.values(previous ?? {})].map(({ evidence }) => evidence));
  return [...sent].filter(
    ({ ask, takenAt, tookMs }) => tookMs > 0 && takenAt > fromMs && takenAt <= toMs && ask.includes("SELECT JSON"),
  ).length;
}

export function computeRequestRate(node: CassandraNode): ObservedMetric {
  const {
    readings: { pools },
    previous,
  } = node;
  return extractMetric(pools, "per-second", (now) => {
    const before = previous?.pools;
    const done = (all: typeof now): number | undefined =>
      all.find(({ name }) => name === "Native-Transport-Requests")?.done;
    const [from, to] = [before?.kind === "value" ? done(before.value) : undefined, done(now)];
    const seconds = (pools.evidence.takenAt - (before?.evidence.takenAt ?? 0)) / 1000;
    const ownCount = countOwnStatements(node, before?.evidence.takenAt ?? 0, pools.evidence.takenAt);
    return from === undefined || to === undefined || to < from || seconds <= 0
      ? createMessage("cassandra/needs-two-readings")
      : Math.max(0, to - from - ownCount) / seconds;
  });
}
