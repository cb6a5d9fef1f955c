import { createMessage } from "../../../../contract/i18n/message";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import { createSource, type MetricTable } from "../../shared/views/metric-table";
import { notApplicable, type Selected } from "../../shared/views/metric-values";
import { computeRequestCountAndDuration, type ZookeeperServer } from "../snapshot";

export const keyMetrics = ["figure.requests", "figure.latency", "figure.waiting", "figure.connections"];

type Interval = NonNullable<ZookeeperServer["since"]>;

const fromSrvr = createSource(({ srvr }: ZookeeperServer) => srvr);
const fromMntr = createSource(({ measured }: ZookeeperServer) => measured, "zookeeper/not-measured");
const fromLastSnapshot = createSource(({ lastSnapshot }: ZookeeperServer) => lastSnapshot);
const readField = (field: string) => fromMntr((values) => values.number(field));
const fromInterval = (select: (since: Interval) => Selected) =>
  fromMntr((_, { since }) => (since === null ? createMessage("zookeeper/needs-two-readings") : select(since)));

export const zookeeperMetrics = {
  epoch: { unit: "count", read: fromSrvr(({ epoch }) => epoch) },
  counter: { unit: "count", read: fromSrvr(({ counter }) => counter) },
  synced: {
    unit: "count",
    read: fromMntr((values, { memberState }) =>
      memberState.kind === "leader" ? values.number("synced_followers") : notApplicable("zookeeper/not-the-leader"),
    ),
  },
  requests: { unit: "per-second", charted: true, read: fromInterval(computeRequestRate) },
  connections: { unit: "count", traits: ["in-count"], read: readField("num_alive_connections") },
  waiting: { unit: "count", notableRise: anomalyThresholds.waiting, read: readField("outstanding_requests") },
  latency: {
    unit: "duration",
    notableRise: anomalyThresholds.answerMs,
    traits: ["column", "in-duration"],
    read: fromInterval(computeMeanLatency),
  },
  latencySinceStart: { unit: "duration", read: readField("avg_latency") },
  longest: { unit: "duration", read: readField("max_latency") },
  fsync: {
    unit: "duration",
    notableRise: anomalyThresholds.writeMs,
    traits: ["featured"],
    read: fromInterval((since) => computeMean(since.grown("sum_fsynctime"), since.grown("cnt_fsynctime"))),
  },
  watches: { unit: "count", traits: ["featured"], read: readField("watch_count") },
  nodes: { unit: "count", traits: ["featured"], read: readField("znode_count") },
  ephemerals: { unit: "count", read: readField("ephemerals_count") },
  data: { unit: "bytes", traits: ["featured"], read: readField("approximate_data_size") },
  cacheHits: { unit: "ratio", read: fromInterval(computeCacheHitRatio) },
  throttled: { unit: "count", read: readField("throttled_ops") },
  lastSnapshot: { unit: "instant", read: fromLastSnapshot(({ at }) => at) },
  version: { unit: "text", read: fromSrvr(({ version }) => version) },
} satisfies MetricTable<ZookeeperServer>;

/** `mntr`, `srvr`, `conf` and `ruok` each count as a packet, even if the server refuses them. */
const ownPacketsPerPoll = 4;

/** The pings of idle sessions count as requests. Before 3.6, only packets are counted. */
function computeRequestRate(since: Interval): Selected {
  const counted = computeRequestCountAndDuration(since);
  if (counted !== null) return counted.count / since.seconds;
  const received = since.grown("packets_received");
  return received === null ? null : Math.max(0, received - ownPacketsPerPoll) / since.seconds;
}

function computeMeanLatency(since: Interval): Selected {
  const requests = computeRequestCountAndDuration(since);
  return requests && computeMean(requests.tookMs, requests.count);
}

/** The cache holds serialized responses. */
function computeCacheHitRatio(since: Interval): Selected {
  const hits = since.grown("response_packet_cache_hits");
  const misses = since.grown("response_packet_cache_misses");
  return hits === null || misses === null ? null : computeMean(hits, hits + misses);
}

function computeMean(sum: number | null, count: number | null): Selected {
  if (sum === null || count === null) return null;
  return count === 0 ? notApplicable("zookeeper/nothing-happened") : sum / count;
}
