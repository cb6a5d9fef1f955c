import { createMessage } from "../../../../../contract/i18n/message";
import type { EvidenceId, ObservedMetric } from "../../../../../contract/model/metric";
import { anomalyThresholds } from "../../../shared/health/anomaly-thresholds";
import { createSource, type MetricTable } from "../../../shared/views/metric-table";
import {
  createMetricWithValue,
  createMissingMetric,
  createNotApplicableMetric,
  extractMetric,
  notApplicable,
  type Selected,
} from "../../../shared/views/metric-values";
import { computeCacheHitRatio } from "../../server/reading/blocks";
import type { ServerState } from "../reading/server";
import {
  getLagBytes,
  getReplayLagBytes,
  findSoleLeader,
  getTimeline,
  type PatroniMember,
  type PatroniSnapshot,
} from "../snapshot";

export const keyMetrics = ["figure.transactions", "figure.lag", "figure.connections", "figure.lockWaits"];

const fromStatus = createSource(({ status }: PatroniMember) => status, "patroni/not-told");
const fromServer = createSource(({ server }: PatroniMember) => server, "patroni/not-told");
const fromSlots = createSource(({ slots }: PatroniMember) => slots);
const fromActivity = (select: (activity: NonNullable<ServerState["activity"]>) => Selected) =>
  fromServer(({ activity }) => (activity === null ? createMessage("patroni/sessions-not-seen") : select(activity)));
const lagInBytes = { unit: "bytes", charted: true, notableRise: anomalyThresholds.lagBytes } as const;

export const patroniMetrics = {
  state: { unit: "text", read: fromStatus(({ state }) => state) },
  takesWrites: { unit: "flag", read: getWritableMetric },
  timeline: { unit: "count", read: getTimelineMetric },
  lag: { ...lagInBytes, traits: ["lag", "lag-bytes", "lag-title", "lag-chart", "column"], read: getLagMetric },
  notReplayed: { ...lagInBytes, traits: ["featured"], read: getReplayLagMetric },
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
  connectionLimit: { unit: "count", read: fromServer(({ maxConnections }) => maxConnections) },
  lockWaits: {
    unit: "count",
    charted: true,
    notableRise: anomalyThresholds.waiting,
    read: fromActivity(({ lockWaitCount }) => lockWaitCount),
  },
  longestIdleTransaction: {
    unit: "duration",
    charted: true,
    traits: ["featured"],
    read: fromActivity((one) => one.oldestIdleInTransactionMs ?? notApplicable("patroni/no-idle-transaction")),
  },
  transactionAge: { unit: "count", charted: true, read: fromServer((one) => one.oldestTransactionAge) },
  retainedWal: {
    unit: "bytes",
    charted: true,
    traits: ["featured"],
    read: fromSlots((slots) => {
      const sizes = slots.flatMap(({ retainedBytes }) => retainedBytes ?? []);
      return sizes.length > 0 ? Math.max(...sizes) : notApplicable("patroni/no-retained-wal");
    }),
  },
  hitRatio: {
    unit: "ratio",
    charted: true,
    traits: ["featured"],
    read: fromServer((_, { blocks }) => computeCacheHitRatio(blocks)),
  },
  tags: { unit: "text", read: getTagsMetric },
  startedAt: { unit: "instant", read: fromStatus(({ startedAt }) => startedAt) },
  version: { unit: "text", read: fromStatus(({ version }) => version) },
} satisfies MetricTable<PatroniMember, PatroniSnapshot>;

function getTagsMetric({ member, listed, cluster: { evidence } }: PatroniMember): ObservedMetric {
  if (listed === null) return createMissingMetric(createMessage("patroni/not-listed", { member }), evidence.id);
  return formatPatroniTagsAsMetric(listed.tags, evidence.id);
}

function getReplayLagMetric(member: PatroniMember): ObservedMetric {
  if (member.memberState.kind === "leader")
    return createNotApplicableMetric(createMessage("patroni/leads"), member.status.evidence.id);
  return extractMetric(
    member.status,
    "bytes",
    (status) => getReplayLagBytes(status) ?? createMessage("patroni/not-told"),
  );
}

/**
 * Reports whether the member accepts writes, using the most reliable source available: PostgreSQL, then Patroni, then
 * the process list.
 */
function getWritableMetric({ takesWrites, server, status, postmaster }: PatroniMember): ObservedMetric {
  const source = [server, status, postmaster].find((reading) => reading.kind === "value") ?? status;
  if (takesWrites !== null) return createMetricWithValue(takesWrites, "flag", source.evidence.id);
  return extractMetric(status, "flag", () => createMessage("patroni/not-told"));
}

export function formatPatroniTagsAsMetric(tags: readonly string[], evidence: EvidenceId): ObservedMetric {
  return tags.length === 0
    ? createNotApplicableMetric(createMessage("patroni/no-tags"), evidence)
    : createMetricWithValue(tags.join(", "), "text", evidence);
}

export function getTimelineMetric(member: PatroniMember): ObservedMetric {
  const timeline = getTimeline(member);
  if (timeline !== null) return createMetricWithValue(timeline, "count", member.status.evidence.id);
  return extractMetric(member.status, "count", () => createMessage("patroni/not-told"));
}

export function getLagMetric(member: PatroniMember, snapshot: PatroniSnapshot): ObservedMetric {
  const { id } = member.status.evidence;
  const bytes = getLagBytes(snapshot, member);
  if (bytes !== null) return createMetricWithValue(bytes, "bytes", id);
  if (member.memberState.kind === "leader") return createNotApplicableMetric(createMessage("patroni/leads"), id);
  if (member.status.kind !== "value") return createMissingMetric(member.status.reason, id);
  return createMissingMetric(
    createMessage(findSoleLeader(snapshot) === null ? "patroni/no-sole-leader" : "patroni/not-told"),
    id,
  );
}
