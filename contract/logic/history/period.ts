// Summarizes a cluster's record of service over the period of a report.
import { readFacts } from "../../i18n/facts";
import type { PlannedStopFacts } from "../../model/finding-facts";
import type { HealthLevel } from "../../model/health";
import { type EventHistory, type TimeInterval, intervalsOverlap } from "../../model/history/event-history";
import type { Incident, PeriodSummary } from "../../model/history/period";
import type { ServiceInterval } from "../../model/history/service-record";
import type { RunRecord } from "../../model/recovery";
import { isPlatformChanging } from "../platform";
import { isDowntime } from "../service";
import { listFindingSpans, listLeaderChanges, omitVerdict } from "../timeline";
import { isPartialOutage, isPlannedOutage, isWithinIncident, listIncidents } from "./incidents";
import { sumOverlapMs } from "./intervals";
import { buildServiceRecord, type ServiceRecord } from "./service-record";

/** A shorter gap in monitoring is not listed. */
const shortestGapMs = 5 * 60_000;

export function summarizePeriod(history: EventHistory, runs: readonly RunRecord[]): PeriodSummary {
  const record = buildServiceRecord(history, runs);
  const outages = listIncidents(record).map((one) => clipIncident(one, record, history));
  const incidents = outages.filter((one) => !isPlannedOutage(one));
  const sumMs = (matches: (one: ServiceInterval) => boolean): number =>
    sumOverlapMs(record.intervals.filter(matches), history);
  const sumLevelMs = (level: HealthLevel): number => sumMs((one) => one.level === level);
  return {
    fromMs: history.fromMs,
    untilMs: history.untilMs,
    watchedMs: sumOverlapMs(history.watched, history),
    levelMs: {
      ok: sumLevelMs("ok"),
      watch: sumLevelMs("watch"),
      degraded: sumLevelMs("degraded"),
      critical: sumLevelMs("critical"),
      unknown: sumLevelMs("unknown"),
    },
    availableMs: sumMs(({ service }) => service === "all" || service === "slow"),
    slowMs: sumMs(({ service }) => service === "slow"),
    partialMs: sumMs(({ service }) => service === "part"),
    unavailableMs: sumMs(({ service }) => service === "none"),
    suspectedMs: sumMs(({ basis }) => basis === "suspicion"),
    blindMs: sumMs(({ service, basis }) => service === "unknown" && basis !== "suspicion"),
    measuredMs: sumMs(({ isMeasured }) => isMeasured === true),
    incidents,
    planned: outages.filter(isPlannedOutage),
    stops: record.stops.map(({ finding: { facts }, ...interval }) => ({
      ...interval,
      operator: readFacts<PlannedStopFacts>(facts).operator ?? "",
      at: readFacts<PlannedStopFacts>(facts).at ?? NaN,
    })),
    levels: [...record.intervals],
    between: listWorkBetween(incidents, record, history),
    others: listOtherFindings(outages, record),
    unwatched: listMonitoringGaps(history),
  };
}

/** Reduces an incident's figures to the part inside the period. The incident keeps its real start and episodes. */
function clipIncident(incident: Incident, { intervals }: ServiceRecord, period: TimeInterval): Incident {
  if (incident.fromMs >= period.fromMs && incident.untilMs <= period.untilMs) return incident;
  const { downRange: _downRange, ...rest } = incident;
  const inside = {
    fromMs: Math.max(period.fromMs, incident.fromMs),
    untilMs: Math.min(period.untilMs, incident.untilMs),
  };
  const critical = intervals.filter(({ level }) => level === "critical");
  const down = intervals.filter(isDowntime);
  return { ...rest, criticalMs: sumOverlapMs(critical, inside), downMs: sumOverlapMs(down, inside) };
}

function listWorkBetween(
  incidents: readonly Incident[],
  record: ServiceRecord,
  period: TimeInterval,
): PeriodSummary["between"] {
  const isInPeriod = (atMs: number): boolean => atMs >= period.fromMs && atMs <= period.untilMs;
  const isInIncident = (atMs: number): boolean =>
    incidents.some((one) => isWithinIncident(one, atMs) && one.takeovers.some(({ fromMs }) => fromMs === atMs));
  return {
    takeovers: listLeaderChanges(record)
      .filter(({ fromMs }) => isInPeriod(fromMs) && !isInIncident(fromMs))
      .map(({ kind: _kind, ...one }) => one),
    runs: record.runs.filter((run) => isInPeriod(run.approvedAt) && !incidents.some((one) => one.runs.includes(run))),
  };
}

/** An unconfirmed finding is listed only if it stands for a probable outage that belongs to no incident. */
function listOtherFindings(outages: readonly Incident[], record: ServiceRecord): PeriodSummary["others"] {
  const causes = new Set(outages.map(({ cause }) => cause));
  const incidents = outages.filter((one) => !isPlannedOutage(one));
  const suspicions = record.intervals.filter(({ basis }) => basis === "suspicion");
  const isProbableOutage = (span: TimeInterval): boolean =>
    suspicions.some((one) => intervalsOverlap(one, span)) && !incidents.some((one) => intervalsOverlap(one, span));
  return listFindingSpans(record)
    .filter(({ finding, wasSymptom }) => !wasSymptom && !causes.has(finding))
    .filter((span) => span.finding.level !== "unknown" || (span.finding.mayBeCritical && isProbableOutage(span)))
    .map((span) => ({
      ...omitVerdict(span),
      ...((span.wasExplainedByRun || isPlatformChanging([span.finding])) && { isRunEffect: true }),
    }));
}

function listMonitoringGaps({ fromMs, untilMs, watched }: EventHistory): TimeInterval[] {
  const gaps: TimeInterval[] = [];
  let seenMs = fromMs;
  for (const one of [...watched, { fromMs: untilMs, untilMs }]) {
    if (one.fromMs - seenMs >= shortestGapMs) gaps.push({ fromMs: seenMs, untilMs: Math.min(one.fromMs, untilMs) });
    seenMs = Math.max(seenMs, one.untilMs);
  }
  return gaps;
}

/** The confirmed downtime, planned or not. Approved stops are no part of it. */
export function getDownMs({ unavailableMs, partialMs }: PeriodSummary): number {
  return unavailableMs + partialMs;
}

export function getStoppedMs(period: PeriodSummary): number {
  return sumOverlapMs(period.stops, period);
}

/**
 * Returns the worst health level during a reporting period. A period without a confirmed problem is rated `unknown` if
 * the cluster was unmonitored or unreadable for most of it.
 */
export function getWorstLevelInPeriod(period: PeriodSummary): HealthLevel {
  const { incidents, levelMs, watchedMs } = period;
  if (!incidents.every(isPartialOutage)) return "critical";
  if (incidents.length > 0 || levelMs.degraded > 0 || period.slowMs > 0) return "degraded";
  if (isMostlyUnmonitored(period) || (levelMs.unknown > 0 && levelMs.unknown >= watchedMs / 2)) return "unknown";
  return levelMs.watch > 0 ? "watch" : "ok";
}

export function isMostlyUnmonitored({ fromMs, untilMs, watchedMs }: PeriodSummary): boolean {
  return watchedMs === 0 || watchedMs < (untilMs - fromMs) / 2;
}
