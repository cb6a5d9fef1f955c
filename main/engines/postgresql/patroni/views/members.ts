import type { EvidenceId, ObservedMetric, MetricUnit } from "../../../../../contract/model/metric";
import type { NamedMetric } from "../../../../../contract/model/health";
import { createMessage } from "../../../../../contract/i18n/message";
import type { EngineMember } from "../../../api/member";
import {
  extractMetric,
  createMetricWithValue,
  createMissingMetric,
  createNotApplicableMetric,
  createNotApplicableValue,
} from "../../../shared/views/metric-values";
import { anomalyThresholds } from "../../../shared/health/anomaly-thresholds";
import { getCacheHitRatioMetric } from "../../server/blocks";
import type { MemberStatus } from "../parsers";
import type { ServerState } from "../server";
import {
  getLagBytes,
  getReplayLagBytes,
  findSoleLeader,
  getTimeline,
  type PatroniMember,
  type PatroniSnapshot,
} from "../snapshot";
import { buildRoleMetric } from "../../../shared/views/role-metric";

/** Builds one row per member, with the metrics for the members table. */
export function listPatroniMembers(snapshot: PatroniSnapshot): readonly EngineMember[] {
  return snapshot.members.map((member) => ({
    member: member.member,
    node: member.node,
    role: buildRoleMetric("patroni", member, member.status),
    figures: listMemberMetrics(member, snapshot),
  }));
}

export function getSessionActivityMetric(
  { server }: PatroniMember,
  pick: (activity: NonNullable<ServerState["activity"]>) => number,
): ObservedMetric {
  return extractMetric(server, "count", ({ activity }) =>
    activity === null ? createMessage("patroni/sessions-not-seen") : pick(activity),
  );
}

function listMemberMetrics(member: PatroniMember, snapshot: PatroniSnapshot): readonly NamedMetric[] {
  const getStatusMetric = (
    unit: MetricUnit,
    pick: (status: MemberStatus) => string | number | boolean | null,
  ): ObservedMetric =>
    extractMetric(member.status, unit, (status) => pick(status) ?? createMessage("patroni/not-told"));
  return [
    { name: "patroni/figure.state", figure: getStatusMetric("text", ({ state }) => state) },
    { name: "patroni/figure.takesWrites", figure: getWritableMetric(member) },
    { name: "patroni/figure.timeline", figure: getTimelineMetric(member) },
    {
      name: "patroni/figure.lag",
      charted: "bytes",
      notableRise: anomalyThresholds.lagBytes,
      figure: getLagMetric(member, snapshot),
    },
    {
      name: "patroni/figure.notReplayed",
      charted: "bytes",
      notableRise: anomalyThresholds.lagBytes,
      figure: getReplayLagMetric(member),
    },
    { name: "patroni/figure.transactions", charted: "per-second", figure: member.transactionRate },
    {
      name: "patroni/figure.connections",
      charted: "count",
      notableRise: anomalyThresholds.connections,
      figure: getSessionActivityMetric(member, ({ connectionCount }) => connectionCount),
    },
    {
      name: "patroni/figure.connectionLimit",
      figure: extractMetric(member.server, "count", ({ maxConnections }) => maxConnections),
    },
    {
      name: "patroni/figure.lockWaits",
      charted: "count",
      notableRise: anomalyThresholds.waiting,
      figure: getSessionActivityMetric(member, ({ lockWaitCount }) => lockWaitCount),
    },
    {
      name: "patroni/figure.longestIdleTransaction",
      charted: "duration",
      figure: extractMetric(member.server, "duration", ({ activity }) =>
        activity === null
          ? createMessage("patroni/sessions-not-seen")
          : (activity.oldestIdleInTransactionMs ??
            createNotApplicableValue(createMessage("patroni/no-idle-transaction"))),
      ),
    },
    {
      name: "patroni/figure.transactionAge",
      charted: "count",
      figure: extractMetric(
        member.server,
        "count",
        ({ oldestTransactionAge }) => oldestTransactionAge ?? createMessage("patroni/not-told"),
      ),
    },
    {
      name: "patroni/figure.retainedWal",
      charted: "bytes",
      figure: extractMetric(member.slots, "bytes", (slots) => {
        const sizes = slots.flatMap(({ retainedBytes }) => retainedBytes ?? []);
        return sizes.length > 0
          ? Math.max(...sizes)
          : createNotApplicableValue(createMessage("patroni/no-retained-wal"));
      }),
    },
    { name: "patroni/figure.hitRatio", charted: "ratio", figure: getCacheHitRatioMetric(member.server, member.blocks) },
    {
      name: "patroni/figure.tags",
      figure:
        member.listed === null
          ? createMissingMetric(
              createMessage("patroni/not-listed", { member: member.member }),
              member.cluster.evidence.id,
            )
          : formatPatroniTagsAsMetric(member.listed.tags, member.cluster.evidence.id),
    },
    { name: "patroni/figure.startedAt", figure: getStatusMetric("instant", ({ startedAt }) => startedAt) },
    { name: "patroni/figure.version", figure: getStatusMetric("text", ({ version }) => version) },
  ];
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
  return createMissingMetric(
    status.kind === "value" ? createMessage("patroni/not-told") : status.reason,
    status.evidence.id,
  );
}

export function formatPatroniTagsAsMetric(tags: readonly string[], evidence: EvidenceId): ObservedMetric {
  return tags.length === 0
    ? createNotApplicableMetric(createMessage("patroni/no-tags"), evidence)
    : createMetricWithValue(tags.join(", "), "text", evidence);
}

export function getTimelineMetric(member: PatroniMember): ObservedMetric {
  const timeline = getTimeline(member);
  if (timeline !== null) return createMetricWithValue(timeline, "count", member.status.evidence.id);
  return createMissingMetric(
    member.status.kind === "value" ? createMessage("patroni/not-told") : member.status.reason,
    member.status.evidence.id,
  );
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
