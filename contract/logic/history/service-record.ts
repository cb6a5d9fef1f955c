// Builds the one timeline of what a cluster's clients got. Incidents, availability, strips and exports only quote it.
import { readFacts } from "../../i18n/facts";
import { createMessage, type Message } from "../../i18n/message";
import type { MaintenanceFacts, PlannedStopFacts } from "../../model/finding-facts";
import type { Finding, HealthLevel, Service, TimeRange } from "../../model/health";
import { type EventHistory, type HistoryEvent, intervalsOverlap } from "../../model/history/event-history";
import type { ServiceBasis, ServiceInterval } from "../../model/history/service-record";
import type { RunRecord } from "../../model/recovery";
import { inMaintenanceCode } from "../findings";
import { plannedStopCode } from "../platform";
import { settleMs } from "../run-effects";
import { getWorseService, isDowntime } from "../service";
import {
  type ConfirmedOutage,
  listConfirmedOutages,
  listDoubtsAroundOutages,
  listProbableOutages,
  listTimesWithoutLeader,
  listWaitsForLostServers,
} from "./doubts";
import { compareByStart, type EndedInterval, overlay, sharesTime } from "./intervals";

type Episodes = EventHistory["episodes"];
type Timeline = readonly ServiceInterval[];

export interface StoppedInterval extends EndedInterval {
  readonly finding: Finding;
}

/** A cluster's history, corrected with what became known later. */
export interface ServiceRecord {
  /** In order, and without overlaps. Time that was not monitored, and approved stops, have no interval. */
  readonly intervals: Timeline;
  /** The stored events, without the findings of approved stops. */
  readonly episodes: Episodes;
  readonly runs: readonly RunRecord[];
  readonly confirmed: readonly ConfirmedOutage[];
  readonly stops: readonly StoppedInterval[];
}

/** A time that something other than the polls has measured. */
interface Measurement extends EndedInterval {
  readonly service: Service;
  readonly basis: ServiceBasis;
  readonly plannedWork: Message | null;
}

/** A pause is dated from the middle between two writes, which can be just before the step that caused it. */
const onsetToleranceMs = 1_000;

/** For a stored event that has only a level. */
const serviceByLevel: Readonly<Record<HealthLevel, Service>> = {
  ok: "all",
  watch: "all",
  degraded: "all",
  critical: "none",
  unknown: "unknown",
};

/** Each stage has better evidence than the one before, and overrides it. */
export function buildServiceRecord(
  { episodes }: Pick<EventHistory, "episodes">,
  runs: readonly RunRecord[],
): ServiceRecord {
  const polled = listPolledIntervals(episodes);
  const confirmed = listConfirmedOutages(episodes, runs);
  const inferred = settleDoubts(polled, episodes, confirmed, runs);
  const sampled = applyRunSamples(inferred, runs);
  const measured = applyMeasurements(sampled, listMeasurements(episodes, polled, runs));

  const stopped = listStoppedIntervals(episodes);
  const unplanned = stopped.filter((one) => wasDownBefore(measured, one));
  const stops = stopped.filter((one) => !unplanned.includes(one));
  const withOutages = overlay(measured, unplanned, (part) => ({ ...markDown(part, "polls"), plannedWork: null }));
  const withoutStops = overlay(withOutages, stops, () => null);
  const isWithinStop = ({ told, fromMs, untilMs }: Episodes[number]): boolean =>
    told.kind === "finding" && stops.some((stop) => fromMs >= stop.fromMs && untilMs <= stop.untilMs);
  return {
    intervals: addRanges(withoutStops, episodes),
    episodes: episodes.filter((one) => !isWithinStop(one)),
    runs,
    confirmed,
    stops,
  };
}

export function listPolledIntervals(episodes: Episodes): Timeline {
  const intervals = episodes.flatMap(({ told, fromMs, untilMs, end }): ServiceInterval | [] => {
    if (told.kind !== "level") return [];
    const { level, service = serviceByLevel[level], isMeasured, outlastsEffect } = told;
    const isTroubled = told.isUnplanned === true || level === "critical" || !["all", "slow"].includes(service);
    const plannedWork = told.plannedWork ?? (isTroubled ? null : undefined);
    return {
      ...{ fromMs, untilMs, end, level, service },
      basis: "polls",
      ...(plannedWork !== undefined && { plannedWork }),
      ...(isMeasured && { isMeasured }),
      ...(outlastsEffect && { outlastsEffect }),
    };
  });
  return intervals.sort(compareByStart);
}

function markDown(part: ServiceInterval, basis: ServiceBasis): ServiceInterval {
  return { ...part, level: "critical", service: "none", basis };
}

function settleDoubts(
  polled: Timeline,
  episodes: Episodes,
  confirmed: readonly ConfirmedOutage[],
  runs: readonly RunRecord[],
): Timeline {
  const withWaits = overlay(polled, listWaitsForLostServers(episodes), (part): ServiceInterval =>
    part.service === "unknown" ? { ...part, service: "part", basis: "replacement" } : part,
  );
  const withReplacements = overlay(withWaits, confirmed, (part) => markDown(part, "replacement"));
  const withHangs = overlay(withReplacements, listDoubtsAroundOutages(episodes), (part, doubt) => {
    const outage = polled.find((one) => isDowntime(one) && intervalsOverlap(one, doubt));
    return part.service === "unknown" && outage !== undefined ? { ...part, service: outage.service } : part;
  });
  // A planned change of leader has a time without one too, and its run measures the pause.
  const leaderless = listTimesWithoutLeader(episodes).filter(
    (one) => findPlannedWork(one, { episodes, polled, runs }) === null,
  );
  return overlay(withHangs, [...listProbableOutages(episodes), ...leaderless], (part) =>
    isDowntime(part) ? part : { ...part, service: "unknown", basis: "suspicion" },
  );
}

/** A run that changes the leader as planned samples far more often than the polls, which may miss its pause altogether. */
function applyRunSamples(timeline: Timeline, runs: readonly RunRecord[]): Timeline {
  return runs.reduce((before, run) => {
    const { interruption } = run.handover ?? {};
    if (interruption?.state !== "measured" || run.endedAt === null || run.isAutomatic === true) return before;
    const during: EndedInterval = { fromMs: run.approvedAt, untilMs: run.endedAt, end: "over" };
    const seen = before.filter((one) => isDowntime(one) && sharesTime(one, during));
    if (seen.some(({ plannedWork }) => plannedWork == null)) return before;

    const durationMs = interruption.isBelowResolution ? 0 : interruption.durationMs;
    const fromMs = Math.max(run.approvedAt, Math.min(seen[0]?.fromMs ?? 0, run.endedAt - durationMs));
    const pause: EndedInterval = { fromMs, untilMs: fromMs + durationMs, end: "over" };
    const served = before.map((one) => (seen.includes(one) ? { ...one, service: "all" as const } : one));
    const plannedWork = createMessage("assess/work.run", { operator: run.operator });
    return overlay(served, [pause], (part) => ({ ...part, service: "none", basis: "run", plannedWork }));
  }, timeline);
}

function listMeasurements(episodes: Episodes, polled: Timeline, runs: readonly RunRecord[]): readonly Measurement[] {
  return episodes.flatMap(({ told, ...interval }): Measurement | [] => {
    if (told.kind !== "pause") return [];
    const plannedWork = findPlannedWork(interval, { episodes, polled, runs });
    return { ...interval, service: told.service, basis: told.basis ?? "canary", plannedWork };
  });
}

/**
 * A canary decides wherever it would have felt the fault. The servers' counters and logs add the refusals that it cannot
 * feel, and slowness. They never make an interval better than the polls found it.
 */
function applyMeasurements(timeline: Timeline, measurements: readonly Measurement[]): Timeline {
  const base = timeline.map((one): ServiceInterval =>
    one.isMeasured ? { ...one, service: one.service === "slow" ? "slow" : "all", basis: "canary" } : one,
  );
  const isFeltByCanary = (one: Measurement): boolean =>
    base.every((part) => part.isMeasured === true || !sharesTime(part, one));
  const counted = measurements.filter((one) => one.basis === "canary" || !isDowntime(one) || !isFeltByCanary(one));
  return overlay(base, counted, (part, { service, basis, plannedWork }) => {
    if (service === "slow") return part.service === "all" ? { ...part, service, basis } : part;
    if (getWorseService(part.service, service) !== service) return part;
    return { ...part, service, basis, plannedWork: part.plannedWork === undefined ? plannedWork : part.plannedWork };
  });
}

/** The polls' own verdict decides. A pause that no poll saw is planned if an operator's work spans it. */
function findPlannedWork(
  pause: EndedInterval,
  { episodes, polled, runs }: { episodes: Episodes; polled: Timeline; runs: readonly RunRecord[] },
): Message | null {
  const verdicts = polled.filter((one) => intervalsOverlap(one, pause)).map(({ plannedWork }) => plannedWork);
  if (verdicts.includes(null)) return null;
  return verdicts.find((one) => one !== undefined) ?? findRunWork(pause, runs) ?? findMaintenanceWork(pause, episodes);
}

function findRunWork({ fromMs, untilMs }: EndedInterval, runs: readonly RunRecord[]): Message | null {
  const run = runs.find(
    ({ isAutomatic, approvedAt, endedAt }) =>
      isAutomatic !== true &&
      approvedAt <= fromMs + onsetToleranceMs &&
      untilMs <= (endedAt ?? Infinity) + settleMs &&
      fromMs <= (endedAt ?? Infinity),
  );
  return run === undefined ? null : createMessage("assess/work.run", { operator: run.operator });
}

function findMaintenanceWork({ fromMs }: EndedInterval, episodes: Episodes): Message | null {
  const open = episodes.filter((one) => one.fromMs <= fromMs && fromMs <= one.untilMs);
  const findings = open.flatMap(({ told }) => (told.kind === "finding" ? told.finding : []));
  const window = findings.find(({ code }) => code === inMaintenanceCode);
  return window === undefined
    ? null
    : createMessage("assess/work.maintenance", { reason: readFacts<MaintenanceFacts>(window.facts).reason ?? "" });
}

function listStoppedIntervals(episodes: Episodes): readonly StoppedInterval[] {
  return episodes.flatMap(({ told, ...interval }) =>
    told.kind === "finding" && told.finding.code === plannedStopCode ? [{ ...interval, finding: told.finding }] : [],
  );
}

/** Stopping a cluster that is down does not end its outage. */
function wasDownBefore(timeline: Timeline, { finding }: StoppedInterval): boolean {
  const approvedAt = readFacts<PlannedStopFacts>(finding.facts).at ?? NaN;
  return timeline.some(
    ({ level, fromMs, untilMs }) => level === "critical" && fromMs < approvedAt && untilMs >= approvedAt,
  );
}

/** Gives each disruption the readings between which it began and ended. Polls say nothing of an edge beside unknown time. */
function addRanges(timeline: Timeline, episodes: Episodes): Timeline {
  const mapEdges = (some: Episodes): ReadonlyMap<number, TimeRange> =>
    new Map(some.flatMap(({ told, ...interval }) => listEdges(told, interval)));
  const polled = mapEdges(episodes.filter(({ told }) => told.kind !== "pause"));
  const measured = mapEdges(episodes.filter(({ told }) => told.kind === "pause"));
  const findRange = (atMs: number, beside: ServiceInterval | undefined): TimeRange | undefined => {
    if (beside === undefined) return undefined;
    return measured.get(atMs) ?? (beside.service === "unknown" ? undefined : polled.get(atMs));
  };
  return timeline.map((one, at) => {
    if (!isDowntime(one) && one.basis !== "suspicion") return one;
    const fromRange = findRange(one.fromMs, timeline[at - 1]);
    const untilRange = one.end === "over" ? findRange(one.untilMs, timeline[at + 1]) : undefined;
    return { ...one, ...(fromRange && { fromRange }), ...(untilRange && { untilRange }) };
  });
}

/** A state that a poll shows began after the previous poll. A canary's writes are frequent enough to date a pause exactly. */
function listEdges(told: HistoryEvent, { fromMs, untilMs }: EndedInterval): readonly (readonly [number, TimeRange])[] {
  if (told.kind !== "pause") {
    const earliestMs = "previousPollMs" in told ? told.previousPollMs : undefined;
    return earliestMs === undefined ? [] : [[fromMs, { earliestMs: Math.min(earliestMs, fromMs), latestMs: fromMs }]];
  }
  if (told.basis === undefined) return [fromMs, untilMs].map((atMs) => [atMs, { earliestMs: atMs, latestMs: atMs }]);
  return [
    ...(told.fromRange === undefined ? [] : [[fromMs, told.fromRange] as const]),
    ...(told.untilRange === undefined ? [] : [[untilMs, told.untilRange] as const]),
  ];
}
