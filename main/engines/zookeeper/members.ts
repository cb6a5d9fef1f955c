import type { ObservedMetric, MetricUnit } from "../../../contract/model/metric";
import type { NamedMetric } from "../../../contract/model/health";
import { createMessage } from "../../../contract/i18n/message";
import type { EngineMember } from "../api/member";
import { extractMetric, createNotApplicableValue } from "../shared/views/metric-values";
import { anomalyThresholds } from "../shared/health/anomaly-thresholds";
import { computeRequestCountAndDuration, type EnsembleSnapshot, type ZookeeperServer } from "./snapshot";
import { buildRoleMetric } from "../shared/views/role-metric";

/** Returns one member per server, with the metrics shown in the members table. */
export function listZookeeperMembers({ servers }: EnsembleSnapshot): readonly EngineMember[] {
  return servers.map((server) => ({
    member: server.member,
    node: server.node,
    role: buildRoleMetric("zookeeper", server, "served" in server.memberState ? server.measured : server.srvr),
    figures: buildServerMetrics(server),
  }));
}

function buildServerMetrics(server: ZookeeperServer): readonly NamedMetric[] {
  const measured = (name: string, unit: MetricUnit, field: string): NamedMetric => ({
    name: `zookeeper/figure.${name}`,
    figure: readServerMetric(server, unit, field),
  });
  return [
    { name: "zookeeper/figure.epoch", figure: extractMetric(server.srvr, "count", ({ epoch }) => epoch) },
    { name: "zookeeper/figure.counter", figure: extractMetric(server.srvr, "count", ({ counter }) => counter) },
    { name: "zookeeper/figure.synced", figure: buildSyncedFollowersMetric(server) },
    { name: "zookeeper/figure.requests", charted: "per-second", figure: buildRequestRateMetric(server) },
    measured("connections", "count", "num_alive_connections"),
    { ...measured("waiting", "count", "outstanding_requests"), notableRise: anomalyThresholds.waiting },
    { name: "zookeeper/figure.latency", notableRise: anomalyThresholds.answerMs, figure: buildLatencyMetric(server) },
    measured("latencySinceStart", "duration", "avg_latency"),
    measured("longest", "duration", "max_latency"),
    { name: "zookeeper/figure.fsync", notableRise: anomalyThresholds.writeMs, figure: buildFsyncMetric(server) },
    measured("watches", "count", "watch_count"),
    measured("nodes", "count", "znode_count"),
    measured("ephemerals", "count", "ephemerals_count"),
    measured("data", "bytes", "approximate_data_size"),
    { name: "zookeeper/figure.cacheHits", figure: buildCacheHitMetric(server) },
    measured("throttled", "count", "throttled_ops"),
    { name: "zookeeper/figure.lastSnapshot", figure: extractMetric(server.lastSnapshot, "instant", ({ at }) => at) },
    { name: "zookeeper/figure.version", figure: extractMetric(server.srvr, "text", ({ version }) => version) },
  ];
}

export function readServerMetric({ measured }: ZookeeperServer, unit: MetricUnit, field: string): ObservedMetric {
  return extractMetric(measured, unit, (values) => values.number(field) ?? createMessage("zookeeper/not-measured"));
}

/**
 * Builds the metric for the number of synced followers. It is marked as not applicable unless the server is the leader.
 */
function buildSyncedFollowersMetric(server: ZookeeperServer): ObservedMetric {
  return server.memberState.kind === "leader"
    ? readServerMetric(server, "count", "synced_followers")
    : extractMetric(server.measured, "count", () =>
        createNotApplicableValue(createMessage("zookeeper/not-the-leader")),
      );
}

/** `mntr`, `srvr`, `conf` and `ruok` each count as a packet, even if the server refuses them. */
const ownPacketsPerPoll = 4;

/** The pings of idle sessions count as requests. Before 3.6, only packets are counted. */
export function buildRequestRateMetric({ since, measured }: ZookeeperServer): ObservedMetric {
  return extractMetric(measured, "per-second", () => {
    if (since === null) return createMessage("zookeeper/needs-two-readings");
    const counted = computeRequestCountAndDuration(since);
    if (counted !== null) return counted.count / since.seconds;
    const received = since.grown("packets_received");
    return received === null
      ? createMessage("zookeeper/not-measured")
      : Math.max(0, received - ownPacketsPerPoll) / since.seconds;
  });
}

function buildLatencyMetric({ since, measured }: ZookeeperServer): ObservedMetric {
  return extractMetric(measured, "duration", () => {
    if (since === null) return createMessage("zookeeper/needs-two-readings");
    const requestStats = computeRequestCountAndDuration(since);
    if (requestStats === null) return createMessage("zookeeper/not-measured");
    return requestStats.count === 0
      ? createNotApplicableValue(createMessage("zookeeper/nothing-happened"))
      : requestStats.tookMs / requestStats.count;
  });
}

function buildFsyncMetric({ since, measured }: ZookeeperServer): ObservedMetric {
  return extractMetric(measured, "duration", () => {
    if (since === null) return createMessage("zookeeper/needs-two-readings");
    const [took, count] = [since.grown("sum_fsynctime"), since.grown("cnt_fsynctime")];
    if (took === null || count === null) return createMessage("zookeeper/not-measured");
    return count === 0 ? createNotApplicableValue(createMessage("zookeeper/nothing-happened")) : took / count;
  });
}

/** Computes the hit ratio of the server's cache of serialized responses since the previous poll. */
function buildCacheHitMetric({ since, measured }: ZookeeperServer): ObservedMetric {
  return extractMetric(measured, "ratio", () => {
    if (since === null) return createMessage("zookeeper/needs-two-readings");
    const hits = since.grown("response_packet_cache_hits");
    const misses = since.grown("response_packet_cache_misses");
    if (hits === null || misses === null) return createMessage("zookeeper/not-measured");
    return hits + misses === 0
      ? createNotApplicableValue(createMessage("zookeeper/nothing-happened"))
      : hits / (hits + misses);
  });
}
