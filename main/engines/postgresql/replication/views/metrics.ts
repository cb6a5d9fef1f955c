import { createMessage } from "../../../../../contract/i18n/message";
import type { ObservedMetric } from "../../../../../contract/model/metric";
import { anomalyThresholds } from "../../../shared/health/anomaly-thresholds";
import { createSource, type MetricTable } from "../../../shared/views/metric-table";
import { extractMetric, getMetricNumber, notApplicable, type Selected } from "../../../shared/views/metric-values";
import { computeCacheHitRatio } from "../../server/reading/blocks";
import { formatVersion } from "../../server/reading/version-number";
import type { SessionActivity } from "../reading/probes";
import {
  findSolePrimary,
  findUpstreamServer,
  explainMissingWalReceiver,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";

export const keyMetrics = ["figure.transactions", "figure.lagBytes", "figure.connections", "figure.longestTransaction"];

const fromState = createSource(({ state }: PostgresServerSnapshot) => state);
const fromActivity = (select: (activity: SessionActivity) => Selected) =>
  fromState(({ activity }) => (activity === null ? createMessage("postgresql/sessions-not-seen") : select(activity)));
const waitingSessions = { unit: "count", charted: true, notableRise: anomalyThresholds.waiting } as const;

export const postgresqlMetrics = {
  timeline: { unit: "count", read: fromState((state) => state.timeline ?? explainMissingWalReceiver(state)) },
  lagBytes: { unit: "bytes", charted: true, notableRise: anomalyThresholds.lagBytes, read: getLagBytesMetric },
  lagTime: {
    unit: "duration",
    charted: true,
    notableRise: anomalyThresholds.lagMs,
    traits: ["lag", "lag-time", "lag-time-title", "featured"],
    read: getLagTimeMetric,
  },
  transactions: {
    unit: "per-second",
    charted: true,
    traits: ["throughput", "workload"],
    read: ({ transactionRate }) => transactionRate,
  },
  connections: {
    unit: "count",
    charted: true,
    notableRise: anomalyThresholds.connections,
    read: fromActivity(({ connectionCount }) => connectionCount),
  },
  connectionLimit: { unit: "count", read: fromState(({ maxConnections }) => maxConnections) },
  lockWaits: { ...waitingSessions, traits: ["featured"], read: fromActivity(({ lockWaitCount }) => lockWaitCount) },
  idleInTransaction: {
    ...waitingSessions,
    traits: ["featured"],
    read: fromActivity(({ idleInTransactionCount }) => idleInTransactionCount),
  },
  longestTransaction: {
    unit: "duration",
    charted: true,
    read: fromActivity((one) => one.longestTransactionMs ?? notApplicable("postgresql/no-open-transaction")),
  },
  commitWaits: { ...waitingSessions, read: fromActivity(({ commitWaitCount }) => commitWaitCount) },
  hitRatio: {
    unit: "ratio",
    charted: true,
    traits: ["featured"],
    read: fromState((_, { blocks }) => computeCacheHitRatio(blocks)),
  },
  version: { unit: "text", read: fromState(({ versionNumber }) => formatVersion(versionNumber)) },
  startedAt: { unit: "instant", read: fromState(({ startedAt }) => startedAt) },
} satisfies MetricTable<PostgresServerSnapshot, PostgresClusterSnapshot>;

/**
 * Returns the standby's replay lag behind the primary's write position. The lag is unknown unless there is exactly one
 * primary.
 */
export function getLagBytesMetric(server: PostgresServerSnapshot, snapshot: PostgresClusterSnapshot): ObservedMetric {
  const written = findSolePrimary(snapshot)?.memberState.state.writeBytes ?? null;
  return extractMetric(server.state, "bytes", (state) => {
    if (!state.isInRecovery) return notApplicable("postgresql/is-the-primary");
    if (written === null) return createMessage("postgresql/no-primary-to-compare");
    if (state.replayBytes === null) return createMessage("postgresql/nothing-replayed");
    // The primary and the standby are read at slightly different times, so the difference can be negative.
    return Math.max(0, written - state.replayBytes);
  });
}

export function getLagTimeMetric(server: PostgresServerSnapshot, snapshot: PostgresClusterSnapshot): ObservedMetric {
  if (server.memberState.kind === "primary")
    return extractMetric(server.state, "duration", () => notApplicable("postgresql/is-the-primary"));
  return extractMetric(server.replay, "duration", ({ lagMs }) =>
    lagMs === null || (lagMs === 0 && !hasCurrentWal(server, snapshot))
      ? createMessage("postgresql/lag-time-unknown")
      : lagMs,
  );
}

/** A standby that has had no message for this long, while the primary is ahead of it, is not being fed. */
const maxReceiverIdleMs = 5_000;

/** A standby reports no lag once it has replayed all that it received, even if it receives nothing. */
function hasCurrentWal(server: PostgresServerSnapshot, snapshot: PostgresClusterSnapshot): boolean {
  if (server.memberState.kind !== "standby") return false;
  const { state } = server.memberState;
  const lagBytes = getMetricNumber(getLagBytesMetric(server, snapshot));
  if (lagBytes === 0) return true;
  if (state.receiver?.status !== "streaming") return false;
  if (lagBytes !== null) return (state.receiverIdleMs ?? 0) <= maxReceiverIdleMs;
  const upstream = findUpstreamServer(state, snapshot.servers);
  return upstream === null || upstream.state.kind === "value";
}
