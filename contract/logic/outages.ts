import type { Finding, HealthLevel } from "../model/health";
import {
  type EventActivePeriod,
  type EventHistory,
  type TimeInterval,
  intervalsOverlap,
} from "../model/history/event-history";
import type { IncidentSummary } from "../model/history/incident";
import { type Incident, findPlannedOperationCausingOutage, listIncidents } from "../model/history/period";
import type { RunRecord } from "../model/recovery";
import { listDownMembers } from "./findings";
import { listFindingSpans, listLeaderChanges } from "./timeline";
import { hostUnreachableCode } from "../model/host-codes";

/** One cluster's part of an incident. */
export interface ClusterOutage extends Incident {
  readonly severity: IncidentSummary["severity"];
  /** When the repairs that followed the outage were over: the cluster was sound again, or the next outage began. */
  readonly aftermathUntilMs: number;
}

export const maxAftermathMs = 7 * 86_400_000;
const takeoverWindowMs = 60_000;

export function isServerFailure(finding: Finding): boolean {
  return finding.code === hostUnreachableCode || listDownMembers([finding]).length > 0;
}

/**
 * Lists a cluster's unplanned outages, oldest first. Besides the critical periods, these are the probable outages, such as
 * the loss of a leader's host, and the failovers that the cluster completed between two polls.
 */
export function listClusterOutages(
  history: Pick<EventHistory, "episodes">,
  runs: readonly RunRecord[],
): readonly ClusterOutage[] {
  const { episodes } = history;
  const listAtLevel = (...levels: HealthLevel[]): readonly EventActivePeriod[] =>
    episodes.filter(({ told }) => told.kind === "level" && levels.includes(told.level));
  const [critical, degraded, sound] = [listAtLevel("critical"), listAtLevel("degraded"), listAtLevel("ok", "watch")];
  const spans = listFindingSpans(history);
  const leaderChanges = listLeaderChanges(history);
  // Without one of these signs, it is more likely this computer that lost its connection.
  const probable = episodes.filter(
    (one) =>
      one.told.kind === "finding" &&
      one.told.finding.mayBeCritical &&
      (one.told.finding.isCorroborated ||
        degraded.some((level) => intervalsOverlap(level, one, level.end === "over" || one.end === "over" ? -1 : 0)) ||
        leaderChanges.some(({ fromMs }) => intervalsOverlap(one, { fromMs, untilMs: fromMs }))),
  );
  const takeovers = leaderChanges
    .filter(
      ({ fromMs, unwatchedFromMs }) =>
        unwatchedFromMs === undefined &&
        !runs.some((run) =>
          intervalsOverlap(
            { fromMs: run.approvedAt, untilMs: run.endedAt ?? fromMs },
            { fromMs: fromMs - takeoverWindowMs, untilMs: fromMs },
          ),
        ),
    )
    .filter(({ fromMs }) =>
      spans.some((span) => isServerFailure(span.finding) && Math.abs(span.fromMs - fromMs) <= takeoverWindowMs),
    )
    .map(({ fromMs }) => ({ fromMs, untilMs: fromMs, end: "over" as const }))
    .filter((one) => ![...critical, ...probable].some((other) => intervalsOverlap(one, other, takeoverWindowMs)));
  const asCritical = uniteIntervals([...critical, ...probable, ...takeovers]).map((one): EventActivePeriod => ({
    ...one,
    told: { kind: "level", level: "critical" },
  }));
  const outages = listIncidents(
    { episodes: [...episodes.filter(({ told }) => told.kind !== "level"), ...asCritical] },
    runs,
  ).filter((one) => findPlannedOperationCausingOutage(history, one) === undefined);
  return outages.map((outage, at) => {
    const isAmong = (some: readonly TimeInterval[]): boolean => some.some((one) => intervalsOverlap(one, outage));
    const findings = spans
      .filter((span) => intervalsOverlap(span, outage, takeoverWindowMs))
      .map(({ finding }) => finding);
    const aftermathUntilMs = Math.min(
      sound.find(({ fromMs }) => fromMs >= outage.untilMs)?.fromMs ?? Infinity,
      outages[at + 1]?.fromMs ?? Infinity,
      outage.untilMs + maxAftermathMs,
    );
    return {
      ...outage,
      severity: isAmong(critical) ? "critical" : isAmong(probable) ? "probable" : "takeover",
      cause:
        outage.cause ?? findings.find(({ mayBeCritical }) => mayBeCritical) ?? findings.find(isServerFailure) ?? null,
      aftermathUntilMs,
      runs: runs
        .filter(
          (run) => outage.runs.includes(run) || (run.approvedAt >= outage.fromMs && run.approvedAt < aftermathUntilMs),
        )
        .toSorted((one, other) => one.approvedAt - other.approvedAt),
    };
  });
}

type EndedInterval = Omit<EventActivePeriod, "told">;

function uniteIntervals(intervals: readonly EndedInterval[]): readonly EndedInterval[] {
  const united: EndedInterval[] = [];
  for (const { fromMs, untilMs, end } of intervals.toSorted((one, other) => one.fromMs - other.fromMs)) {
    const last = united.at(-1);
    if (last === undefined || fromMs > last.untilMs) united.push({ fromMs, untilMs, end });
    else if (untilMs > last.untilMs || end === "lasts") united[united.length - 1] = { ...last, untilMs, end };
  }
  return united;
}
