import type { ObservedMetric } from "../../../../contract/model/metric";
import type { NamedMetric } from "../../../../contract/model/health";
import { createMessage } from "../../../../contract/i18n/message";
import type { EngineMember } from "../../api/member";
import { extractMetric, createMetricWithValue, createNotApplicableValue } from "../../shared/views/metric-values";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import {
  getLagBytesMetric,
  getLagTimeMetric,
  getRedisRoleMetric,
  buildRedisInfoMetric,
  buildWorkloadMetrics,
} from "../server/metrics";
import {
  findDataServerByAddress,
  getServerNameByAddress,
  getReplicationSource,
  type RedisDataServer,
  type Sentinel,
  type SentinelSnapshot,
} from "./snapshot";

/** Builds the rows of the members table, one for each data server and each sentinel. */
export function listSentinelMembers(snapshot: SentinelSnapshot): readonly EngineMember[] {
  return snapshot.members.map((one) => ({
    member: one.member,
    node: one.node,
    role: getRedisRoleMetric("redis-sentinel", one),
    figures: one.kind === "sentinel" ? buildSentinelMetrics(snapshot, one) : buildDataServerMetrics(snapshot, one),
  }));
}

function buildDataServerMetrics(snapshot: SentinelSnapshot, one: RedisDataServer): readonly NamedMetric[] {
  const source = getReplicationSource(one);
  const id = one.info.evidence.id;
  return [
    {
      name: "redis-sentinel/figure.master",
      figure: extractMetric(one.info, "text", ({ replication }) => {
        if (replication === null) return createMessage("probe/not-told");
        return source === null
          ? createNotApplicableValue(createMessage("redis-sentinel/is-a-master"))
          : getServerNameByAddress(snapshot, source);
      }),
    },
    {
      name: "redis-sentinel/figure.lagBytes",
      notableRise: anomalyThresholds.lagBytes,
      figure: getReplicaLagMetric(snapshot, one),
    },
    {
      name: "redis-sentinel/figure.lagTime",
      notableRise: anomalyThresholds.lagMs,
      figure: getLagTimeMetric("redis-sentinel", one),
    },
    {
      name: "redis-sentinel/figure.goodReplicas",
      figure: extractMetric(one.info, "count", ({ replication }) => {
        if (replication === null) return createMessage("probe/not-told");
        if (replication.role === "replica")
          return createNotApplicableValue(createMessage("redis-sentinel/is-a-replica"));
        return replication.goodReplicaCount ?? createNotApplicableValue(createMessage("redis-sentinel/no-gate"));
      }),
    },
    ...buildWorkloadMetrics("redis-sentinel", one),
    {
      name: "redis-sentinel/figure.address",
      figure: createMetricWithValue(one.memberConfig.settings.announced, "text", id),
    },
  ];
}

function buildSentinelMetrics(snapshot: SentinelSnapshot, one: Sentinel): readonly NamedMetric[] {
  return [
    {
      name: "redis-sentinel/figure.master",
      figure: extractMetric(one.master, "text", ({ address }) => getServerNameByAddress(snapshot, address)),
    },
    {
      name: "redis-sentinel/figure.configEpoch",
      figure: extractMetric(one.master, "count", ({ configEpoch }) => configEpoch),
    },
    { name: "redis-sentinel/figure.quorum", figure: extractMetric(one.master, "count", ({ quorum }) => quorum) },
    {
      name: "redis-sentinel/figure.usable",
      figure: extractMetric(one.quorum, "count", ({ usableCount }) => usableCount),
    },
    {
      name: "redis-sentinel/figure.downAfter",
      figure: extractMetric(one.master, "duration", ({ downAfterMs }) => downAfterMs),
    },
    {
      name: "redis-sentinel/figure.failoverTimeout",
      figure: extractMetric(one.master, "duration", ({ failoverTimeoutMs }) => failoverTimeoutMs),
    },
    {
      name: "redis-sentinel/figure.tilt",
      figure: buildRedisInfoMetric(
        one,
        "flag",
        createMessage("probe/not-told"),
        ({ sentinel }) => sentinel?.isTilted ?? null,
      ),
    },
    {
      name: "redis-sentinel/figure.version",
      figure: buildRedisInfoMetric(one, "text", createMessage("probe/not-told"), ({ version }) => version),
    },
    {
      name: "redis-sentinel/figure.uptime",
      figure: buildRedisInfoMetric(
        one,
        "duration",
        createMessage("probe/not-told"),
        ({ uptimeSeconds }) => uptimeSeconds * 1000,
      ),
    },
  ];
}

/** Returns how many bytes the replica is behind the last polled offset of its master. */
export function getReplicaLagMetric(snapshot: SentinelSnapshot, one: RedisDataServer): ObservedMetric {
  return getLagBytesMetric("redis-sentinel", one, findDataServerByAddress(snapshot, getReplicationSource(one) ?? ""));
}
