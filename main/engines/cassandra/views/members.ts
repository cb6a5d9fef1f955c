import type { ObservedMetric } from "../../../../contract/model/metric";
import type { NamedMetric } from "../../../../contract/model/health";
import { createMessage } from "../../../../contract/i18n/message";
import type { EngineMember } from "../../api/member";
import { extractMetric, createNotApplicableValue } from "../../shared/views/metric-values";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import { computeGcPauseShare, computeRequestsBetween, type RequestKind } from "../readings/jvm";
import { unknownTokenOwnershipMessage, type CassandraSnapshot, type CassandraNode } from "../snapshot";
import { buildRoleMetric } from "../../shared/views/role-metric";

/** Returns one entry per node, with the metrics shown in the members table. */
export function listCassandraMembers(snapshot: CassandraSnapshot): readonly EngineMember[] {
  return snapshot.nodes.map((node) => ({
    member: node.member,
    node: node.node,
    role: buildRoleMetric("cassandra", node, node.local),
    figures: listNodeMetrics(snapshot, node),
  }));
}

function listNodeMetrics({ ring }: CassandraSnapshot, node: CassandraNode): readonly NamedMetric[] {
  const { local, pools, hints, tasks } = node.readings;
  const createMetric = (name: string, value: ObservedMetric): NamedMetric => ({
    name: `cassandra/figure.${name}`,
    figure: value,
  });
  const waiting = (name: string, pool: string): NamedMetric => ({
    ...createMetric(
      name,
      extractMetric(
        pools,
        "count",
        (all) =>
          all.find((one) => one.name === pool)?.waiting ??
          createNotApplicableValue(createMessage("cassandra/pool-unused")),
      ),
    ),
    notableRise: anomalyThresholds.waiting,
  });
  return [
    createMetric(
      "dataCentre",
      extractMetric(local, "text", ({ dataCentre }) => dataCentre),
    ),
    createMetric(
      "rack",
      extractMetric(local, "text", ({ rack }) => rack),
    ),
    createMetric("load", getDataSizeMetric(node)),
    createMetric(
      "ringShare",
      extractMetric(local, "ratio", ({ hostId }) =>
        ring === null
          ? unknownTokenOwnershipMessage
          : ring.ranges.reduce(
              (sum, { owner, share }) => (ring.nodes[owner]?.hostId === hostId ? sum + share : sum),
              0,
            ),
      ),
    ),
    createMetric(
      "tokens",
      extractMetric(local, "count", ({ tokens }) => tokens.length),
    ),
    createMetric("requests", computeRequestRate(node)),
    { ...createMetric("readLatency", computeMeanLatency(node, "Read")), charted: "duration" },
    { ...createMetric("writeLatency", computeMeanLatency(node, "Write")), charted: "duration" },
    waiting("readsWaiting", "ReadStage"),
    waiting("writesWaiting", "MutationStage"),
    waiting("compactionsWaiting", "CompactionExecutor"),
    createMetric(
      "compactionsRunning",
      extractMetric(tasks, "count", (all) => all.length),
    ),
    ...listJvmMetrics(node),
    createMetric(
      "hintFiles",
      extractMetric(hints, "count", (all) => all.reduce((sum, { files }) => sum + files, 0)),
    ),
    createMetric(
      "version",
      extractMetric(local, "text", ({ release }) => release),
    ),
  ];
}

function listJvmMetrics({ readings: { jvm }, previous }: CassandraNode): readonly NamedMetric[] {
  return [
    {
      name: "cassandra/figure.compactionsPending",
      figure: extractMetric(jvm, "count", ({ pendingCompactions }) => pendingCompactions),
    },
    { name: "cassandra/figure.heap", figure: extractMetric(jvm, "ratio", ({ heapShare }) => heapShare) },
    {
      name: "cassandra/figure.paused",
      figure: extractMetric(
        jvm,
        "ratio",
        () => computeGcPauseShare(previous?.jvm, jvm) ?? createMessage("cassandra/needs-two-readings"),
      ),
    },
  ];
}

/** Returns the mean duration of the requests that the node coordinated since the previous JMX reading. */
function computeMeanLatency({ readings: { jvm }, previous }: CassandraNode, kind: RequestKind): ObservedMetric {
  return extractMetric(jvm, "duration", ({ requests }) => {
    if (requests[kind] === null) return createMessage("cassandra/latency-not-reported");
    const since = computeRequestsBetween(previous?.jvm, jvm, kind);
    if (since === null) return createMessage("cassandra/needs-two-readings");
    return since.count === 0
      ? createNotApplicableValue(createMessage("cassandra/no-requests"))
      : since.tookMicroseconds / since.count / 1_000;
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
