import { formatVersion } from "../../server/version-number";
import { getMetricNumber } from "../../../shared/views/metric-values";
import type { ObservedMetric, MetricUnit } from "../../../../../contract/model/metric";
import type { NamedMetric } from "../../../../../contract/model/health";
import { createMessage } from "../../../../../contract/i18n/message";
import type { EngineMember } from "../../../api/member";
import {
  extractMetric,
  createMetricWithValue,
  createNotApplicableValue,
  type NotApplicable,
} from "../../../shared/views/metric-values";
import { anomalyThresholds } from "../../../shared/health/anomaly-thresholds";
import { getCacheHitRatioMetric } from "../../server/blocks";
import type { SessionActivity, ServerState } from "../readings/probes";
import {
  findSolePrimary,
  findUpstreamServer,
  explainMissingWalReceiver,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { buildRoleMetric } from "../../../shared/views/role-metric";

/**
 * Builds one row per server, with the metrics for the members table. If a server was added under several addresses, the
 * duplicate entries come last.
 */
export function listPostgresqlMembers(snapshot: PostgresClusterSnapshot): readonly EngineMember[] {
  const servers = snapshot.servers.map((server) => ({
    member: server.member,
    node: server.node,
    role: buildRoleMetric("postgresql", server, server.state),
    figures: listServerMetrics(server, snapshot),
  }));
  const aliases = snapshot.aliases.map(({ member, node, of }) => {
    const evidence = snapshot.servers.find((server) => server.member === of)?.state.evidence.id ?? "";
    return { member, node, role: createMetricWithValue("postgresql/role.alias", "text", evidence), figures: [] };
  });
  return [...servers, ...aliases];
}

function listServerMetrics(server: PostgresServerSnapshot, snapshot: PostgresClusterSnapshot): readonly NamedMetric[] {
  const of = (unit: MetricUnit, pick: (state: ServerState) => string | number): ObservedMetric =>
    extractMetric(server.state, unit, pick);
  return [
    {
      name: "postgresql/figure.timeline",
      figure: extractMetric(server.state, "count", (state) => state.timeline ?? explainMissingWalReceiver(state)),
    },
    {
      name: "postgresql/figure.lagBytes",
      charted: "bytes",
      notableRise: anomalyThresholds.lagBytes,
      figure: getLagBytesMetric(server, snapshot),
    },
    {
      name: "postgresql/figure.lagTime",
      charted: "duration",
      notableRise: anomalyThresholds.lagMs,
      figure: getLagTimeMetric(server, snapshot),
    },
    { name: "postgresql/figure.transactions", charted: "per-second", figure: server.transactionRate },
    {
      name: "postgresql/figure.connections",
      charted: "count",
      notableRise: anomalyThresholds.connections,
      figure: getSessionActivityMetric(server, "count", (activity) => activity.connectionCount),
    },
    { name: "postgresql/figure.connectionLimit", figure: of("count", (state) => state.maxConnections) },
    {
      name: "postgresql/figure.lockWaits",
      charted: "count",
      notableRise: anomalyThresholds.waiting,
      figure: getSessionActivityMetric(server, "count", (activity) => activity.lockWaitCount),
    },
    {
      name: "postgresql/figure.idleInTransaction",
      charted: "count",
      notableRise: anomalyThresholds.waiting,
      figure: getSessionActivityMetric(server, "count", (activity) => activity.idleInTransactionCount),
    },
    {
      name: "postgresql/figure.longestTransaction",
      charted: "duration",
      figure: getSessionActivityMetric(
        server,
        "duration",
        (activity) =>
          activity.longestTransactionMs ?? createNotApplicableValue(createMessage("postgresql/no-open-transaction")),
      ),
    },
    {
      name: "postgresql/figure.commitWaits",
      charted: "count",
      notableRise: anomalyThresholds.waiting,
      figure: getSessionActivityMetric(server, "count", (activity) => activity.commitWaitCount),
    },
    {
      name: "postgresql/figure.hitRatio",
      charted: "ratio",
      figure: getCacheHitRatioMetric(server.state, server.blocks),
    },
    { name: "postgresql/figure.version", figure: of("text", (state) => formatVersion(state.versionNumber)) },
    { name: "postgresql/figure.startedAt", figure: of("instant", (state) => state.startedAt) },
  ];
}

export function getSessionActivityMetric(
  server: PostgresServerSnapshot,
  unit: MetricUnit,
  pick: (activity: SessionActivity) => number | NotApplicable,
): ObservedMetric {
  return extractMetric(server.state, unit, ({ activity }) =>
    activity === null ? createMessage("postgresql/sessions-not-seen") : pick(activity),
  );
}

/**
 * Returns the standby's replay lag behind the primary's write position. The lag is unknown unless there is exactly one
 * primary.
 */
export function getLagBytesMetric(server: PostgresServerSnapshot, snapshot: PostgresClusterSnapshot): ObservedMetric {
  const written = findSolePrimary(snapshot)?.memberState.state.writeBytes ?? null;
  return extractMetric(server.state, "bytes", (state) => {
    if (!state.isInRecovery) return createNotApplicableValue(createMessage("postgresql/is-the-primary"));
    if (written === null) return createMessage("postgresql/no-primary-to-compare");
    if (state.replayBytes === null) return createMessage("postgresql/nothing-replayed");
    // The primary and the standby are read at slightly different times, so the difference can be negative.
    return Math.max(0, written - state.replayBytes);
  });
}

export function getLagTimeMetric(server: PostgresServerSnapshot, snapshot: PostgresClusterSnapshot): ObservedMetric {
  if (server.memberState.kind === "primary")
    return extractMetric(server.state, "duration", () =>
      createNotApplicableValue(createMessage("postgresql/is-the-primary")),
    );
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

// Formats server_version_num: 180004 becomes 18.4, and 90624 becomes 9.6.24.
