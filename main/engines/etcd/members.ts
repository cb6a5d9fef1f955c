import type { ObservedMetric, MetricUnit } from "../../../contract/model/metric";
import type { NamedMetric } from "../../../contract/model/health";
import { createMessage } from "../../../contract/i18n/message";
import type { EngineMember } from "../api/member";
import { extractMetric, createNotApplicableValue } from "../shared/views/metric-values";
import { anomalyThresholds } from "../shared/health/anomaly-thresholds";
import type { MemberMetrics, MemberStatus } from "./probes";
import { getQuotaBytes, type EtcdMember, type EtcdSnapshot, type EtcdStatsSinceLastPoll } from "./snapshot";
import { buildRoleMetric } from "../shared/views/role-metric";

/** Returns one entry per member, with the metrics shown in the members table. */
export function listEtcdMembers({ members }: EtcdSnapshot): readonly EngineMember[] {
  return members.map((member) => ({
    member: member.member,
    node: member.node,
    role: buildRoleMetric("etcd", member, member.status),
    figures: listMemberMetrics(member),
  }));
}

function listMemberMetrics(member: EtcdMember): readonly NamedMetric[] {
  const createStatusMetric = (
    name: string,
    unit: MetricUnit,
    pick: (status: MemberStatus) => string | number,
  ): NamedMetric => ({
    name: `etcd/figure.${name}`,
    figure: extractMetric(member.status, unit, pick),
  });
  const createPrometheusMetric = (
    name: string,
    unit: MetricUnit,
    pick: (metrics: MemberMetrics) => number | null,
  ): NamedMetric => ({
    name: `etcd/figure.${name}`,
    figure: extractMetric(member.metrics, unit, (metrics) => pick(metrics) ?? createMessage("etcd/not-measured")),
  });
  return [
    createStatusMetric("term", "count", ({ term }) => term),
    createStatusMetric("index", "count", ({ index }) => index),
    createStatusMetric("database", "bytes", ({ dbBytes }) => dbBytes),
    createStatusMetric("inUse", "bytes", ({ dbInUseBytes }) => dbInUseBytes),
    { name: "etcd/figure.quotaUsed", fillsUp: true, figure: getQuotaUsage(member) },
    {
      name: "etcd/figure.fsync",
      notableRise: anomalyThresholds.writeMs,
      figure: getP99Latency(member, "fsync", ({ fsyncMs }) => fsyncMs),
    },
    {
      name: "etcd/figure.commit",
      notableRise: anomalyThresholds.answerMs,
      figure: getP99Latency(member, "commit", ({ commitMs }) => commitMs),
    },
    {
      name: "etcd/figure.requests",
      charted: "per-second",
      figure: computeRateBetweenPolls(member, "per-second", (since) => since.requestsPerSecond),
    },
    {
      ...createPrometheusMetric("pending", "count", ({ proposalsPending }) => proposalsPending),
      notableRise: anomalyThresholds.waiting,
    },
    createPrometheusMetric("watchers", "count", ({ watchers }) => watchers),
    createPrometheusMetric("readTransactions", "count", ({ openReadTransactions }) => openReadTransactions),
    createPrometheusMetric("slowReads", "count", ({ slowReads }) => slowReads),
    createPrometheusMetric("filesUsed", "ratio", ({ openFiles, maxFiles }) =>
      openFiles === null || maxFiles === null ? null : openFiles / maxFiles,
    ),
    createStatusMetric("version", "text", ({ version }) => version),
    createPrometheusMetric("startedAt", "instant", ({ startedAt }) => startedAt),
  ];
}

function getQuotaUsage(member: EtcdMember): ObservedMetric {
  const quota = getQuotaBytes(member);
  return extractMetric(member.status, "ratio", ({ dbBytes }) =>
    quota === null || quota === 0 ? createMessage("etcd/not-measured") : dbBytes / quota,
  );
}

/**
 * Returns a member's 99th percentile fsync or commit latency since the previous poll. The value is missing if it
 * exceeds the histogram's highest bound.
 */
function getP99Latency(
  member: EtcdMember,
  of: "fsync" | "commit",
  pick: (since: EtcdStatsSinceLastPoll) => number | null,
): ObservedMetric {
  const { since } = member;
  return extractMetric(member.metrics, "duration", (metrics) => {
    if (metrics[of].length === 0) return createMessage("etcd/not-measured");
    if (since === null) return createMessage("etcd/needs-two-readings");
    const upToMs = pick(since);
    if (upToMs === null) return createNotApplicableValue(createMessage("etcd/nothing-happened"));
    return Number.isFinite(upToMs) ? upToMs : createMessage("etcd/longer-than-measured");
  });
}

/** Returns a rate computed from two consecutive readings. */
export function computeRateBetweenPolls(
  member: EtcdMember,
  unit: MetricUnit,
  pick: (since: EtcdStatsSinceLastPoll) => number | null,
): ObservedMetric {
  const { since, metrics } = member;
  return extractMetric(metrics, unit, () => {
    if (since === null) return createMessage("etcd/needs-two-readings");
    return pick(since) ?? createMessage("etcd/not-measured");
  });
}
