import { createMessage } from "../../../../contract/i18n/message";
import { anomalyThresholds } from "../../shared/health/anomaly-thresholds";
import { createSource, type MetricReader, type MetricTable } from "../../shared/views/metric-table";
import { notApplicable } from "../../shared/views/metric-values";
import { getQuotaBytes, type EtcdMember, type EtcdStatsSinceLastPoll } from "../snapshot";

export const keyMetrics = ["figure.requests", "column.behind", "figure.quotaUsed", "figure.fsync"];

const fromStatus = createSource(({ status }: EtcdMember) => status, "etcd/not-measured");
const fromMetrics = createSource(({ metrics }: EtcdMember) => metrics, "etcd/not-measured");

export const etcdMetrics = {
  term: { unit: "count", read: fromStatus(({ term }) => term) },
  index: { unit: "count", read: fromStatus(({ index }) => index) },
  database: { unit: "bytes", traits: ["featured"], read: fromStatus(({ dbBytes }) => dbBytes) },
  inUse: { unit: "bytes", read: fromStatus(({ dbInUseBytes }) => dbInUseBytes) },
  quotaUsed: {
    unit: "ratio",
    fillsUp: true,
    traits: ["utilisation", "column"],
    read: fromStatus(({ dbBytes }, member) => computeShare(dbBytes, getQuotaBytes(member))),
  },
  fsync: { unit: "duration", notableRise: anomalyThresholds.writeMs, traits: ["in-duration"], read: readP99("fsync") },
  commit: { unit: "duration", notableRise: anomalyThresholds.answerMs, read: readP99("commit") },
  requests: { unit: "per-second", charted: true, traits: ["column"], read: readRate((one) => one.requestsPerSecond) },
  pending: {
    unit: "count",
    notableRise: anomalyThresholds.waiting,
    traits: ["featured"],
    read: fromMetrics(({ proposalsPending }) => proposalsPending),
  },
  watchers: { unit: "count", traits: ["featured"], read: fromMetrics(({ watchers }) => watchers) },
  readTransactions: { unit: "count", read: fromMetrics(({ openReadTransactions }) => openReadTransactions) },
  slowReads: { unit: "count", traits: ["featured"], read: fromMetrics(({ slowReads }) => slowReads) },
  filesUsed: {
    unit: "ratio",
    traits: ["utilisation"],
    read: fromMetrics(({ openFiles, maxFiles }) => computeShare(openFiles, maxFiles)),
  },
  version: { unit: "text", read: fromStatus(({ version }) => version) },
  startedAt: { unit: "instant", read: fromMetrics(({ startedAt }) => startedAt) },
} satisfies MetricTable<EtcdMember>;

function computeShare(used: number | null, limit: number | null): number | null {
  return used === null || limit === null || limit === 0 ? null : used / limit;
}

/** Reads the 99th percentile since the previous poll. It is missing if it exceeds the histogram's highest bound. */
function readP99(of: "fsync" | "commit"): MetricReader<EtcdMember> {
  return fromMetrics((metrics, { since }) => {
    if (metrics[of].length === 0) return createMessage("etcd/not-measured");
    if (since === null) return createMessage("etcd/needs-two-readings");
    const upToMs = since[`${of}Ms`];
    if (upToMs === null) return notApplicable("etcd/nothing-happened");
    return Number.isFinite(upToMs) ? upToMs : createMessage("etcd/longer-than-measured");
  });
}

export function readRate(select: (since: EtcdStatsSinceLastPoll) => number | null): MetricReader<EtcdMember> {
  return fromMetrics((_, { since }) => (since === null ? createMessage("etcd/needs-two-readings") : select(since)));
}
