import { z } from "zod";
import { messageSchema, type Message } from "../../i18n/message";
import { type EndedInterval, reviewDowntime, uniteIntervals } from "../../logic/downtime";
import {
  dataLostCode,
  crashedCode,
  isProbablyDown,
  isServerFailure,
  listConsequentFindingsChronologically,
  listDownMembers,
  listRootCauseFindings,
} from "../../logic/findings";
import { isPlatformChanging } from "../../logic/platform";
import {
  findingSchema,
  healthLevelSchema,
  serviceSchema,
  type Finding,
  type HealthLevel,
  type Service,
} from "../health";
import {
  eventActivePeriodSchema,
  timeIntervalSchema,
  type EventHistory,
  type HistoryEvent,
  type TimeInterval,
  intervalsOverlap,
} from "./event-history";
import { runRecordSchema, type RunRecord } from "../recovery";
import {
  type FindingTimeSpan,
  type LeaderChangeEvent,
  listFindingSpans,
  listLeaderChanges,
  omitVerdict,
} from "../../logic/timeline";
import { hasFindingTrait, hasRecoveryTrait } from "../../logic/traits";
import { listMeasuredIntervals } from "../../logic/measured-service";
import { refusesClients } from "../../logic/service";
import { listDowntimeEpisodes, listServiceIntervals } from "../../logic/service-history";

const endSchema = eventActivePeriodSchema.shape.end;

/** The data that was lost. `none` is proved; with `none-known`, nothing happened that is known to discard data. */
const lossTotalSchema = z.object({
  answer: z.enum(["none", "none-known", "unknown", "lost"]),
  /** One for each unit. Empty if the loss was not counted. */
  amounts: z.array(
    z.object({
      count: z.number(),
      unit: z.enum(["transactions", "keys", "bytes", "messages"]),
      isLowerBound: z.boolean(),
    }),
  ),
});
export type LossTotal = z.infer<typeof lossTotalSchema>;

/** An interval in which a cluster was critical or refused clients, with its cause and the recoveries that ran. */
export const incidentSchema = timeIntervalSchema.extend({
  end: endSchema,
  /** The time spent at the critical level, excluding brief improvements during the incident. */
  criticalMs: z.number(),
  /** The time in which all or some clients were refused. */
  downMs: z.number().optional(),
  /** Set if a canary measured all of that time. Otherwise it is inferred from the polls. */
  isMeasured: z.literal(true).optional(),
  /** The run, maintenance or handover that explained it from start to end. */
  plannedWork: messageSchema.optional(),
  /** The finding that caused the incident; null if no critical root cause was recorded. */
  cause: findingSchema.nullable(),
  /** Set if the outage was only suspected until its leader was replaced: by a failover, or by the cluster. */
  confirmedBy: z.enum(["failover", "takeover"]).optional(),
  /** The hosts that had stopped responding at its start. */
  lostHosts: z.array(z.string()).optional(),
  /** The data that was lost in it, and the crashes of leaders that ended by themselves. Absent if there are none. */
  events: z.array(findingSchema).optional(),
  /** The findings that resulted from the cause. */
  consequences: z.array(findingSchema),
  takeovers: z.array(
    z.object({
      fromMs: z.number(),
      member: z.string(),
      role: z.string(),
      before: z.object({ member: z.string(), gapMs: z.number() }).nullable(),
      /**
       * The time at which monitoring stopped, if the leader changed during a gap in monitoring. The gap lasted until
       * `fromMs`.
       */
      unwatchedFromMs: z.number().optional(),
    }),
  ),
  runs: z.array(runRecordSchema),
  /** What the incident's own page says of its cause and of lost data. Set in reports. */
  explanation: z
    .object({
      incidentId: z.string(),
      summary: z.array(messageSchema).optional(),
      causes: z.array(messageSchema),
      losses: z.array(messageSchema),
      loss: lossTotalSchema.optional(),
      /** The runs whose losses `loss` includes, also those that followed the outage. */
      runIds: z.array(z.string()).optional(),
    })
    .optional(),
});
export type Incident = z.infer<typeof incidentSchema>;

/** A summary of a cluster's health over a reporting period, based on the times when it was monitored. */
export const periodSummarySchema = timeIntervalSchema.extend({
  watchedMs: z.number(),
  levelMs: z.record(healthLevelSchema, z.number()),
  /**
   * The total time during which the cluster was rated as degraded but may have been completely down, because a
   * suspected outage could not be confirmed.
   */
  fearedMs: z.number(),
  /** The time in which all clients were served, some were refused, and all were refused. */
  availableMs: z.number(),
  partialMs: z.number(),
  unavailableMs: z.number(),
  /** The time of probable outages that were never confirmed. It counts against availability. */
  suspectedMs: z.number(),
  /** The remaining time in which the service was not known. It counts like time without monitoring. */
  blindMs: z.number(),
  /** The time in which a canary measured the service. For the rest, it is inferred from the polls. */
  measuredMs: z.number().optional(),
  incidents: z.array(incidentSchema),
  /** The times in which an operator had stopped the cluster. They count towards no level. */
  stops: z.array(timeIntervalSchema.extend({ end: endSchema, operator: z.string(), at: z.number() })).optional(),
  /**
   * Interruptions caused and ended by planned work, such as the write pause of a switchover. They do not count as
   * incidents.
   */
  planned: z.array(incidentSchema).optional(),
  /** The cluster's health level in each interval of the period, which reports draw as a timeline. */
  levels: z
    .array(
      timeIntervalSchema.extend({
        level: healthLevelSchema,
        service: serviceSchema,
        isMeasured: z.literal(true).optional(),
      }),
    )
    .optional(),
  /** The times that are drawn as an outage. */
  outages: z.array(timeIntervalSchema).optional(),
  /** The leader changes and recovery runs that happened outside any incident, such as planned work. */
  between: incidentSchema.pick({ takeovers: true, runs: true }),
  /**
   * The findings of this period that did not cause an incident, sorted by start time. An unconfirmed finding is
   * included only if it would have been critical once confirmed.
   */
  others: z.array(
    timeIntervalSchema.extend({
      finding: findingSchema,
      end: endSchema,
      times: z.number(),
      /** Set if a recovery's own steps caused the finding. Only the JSON report keeps it. */
      isRunEffect: z.boolean().optional(),
    }),
  ),
  /** Intervals in which the cluster was not monitored, ignoring short gaps. */
  unwatched: z.array(timeIntervalSchema),
});
export type PeriodSummary = z.infer<typeof periodSummarySchema>;

/**
 * Two periods at the critical level are merged into one incident if the gap between them is at most this long, because
 * the level can fluctuate while a cluster recovers.
 */
const incidentMergeGapMs = 60_000;
const shortestGapMs = 5 * 60_000;
/** A failover detected within this time after an incident ended still counts as part of that incident. */
const incidentGraceMs = 60_000;

/**
 * The longest time after its start for which a run can count as the cause of an outage. A run that was abandoned or had
 * an unknown outcome may be closed days later, and must not be blamed for every outage in between.
 */
export const maxRunMs = 6 * 3_600_000;

/** A lost host is noticed up to this long before or after the outage that it causes. */
const hostDelayMs = 60_000;

/**
 * Returns the incidents in chronological order: the critical periods, the whole and partial outages, and the failed leaders
 * that were replaced, crashed or lost data between two polls. The intervals in `alsoDown` count too, but add no critical time.
 */
export function listIncidents(
  history: Pick<EventHistory, "episodes">,
  runs: readonly RunRecord[],
  alsoDown: readonly EndedInterval[] = [],
): Incident[] {
  const { episodes, confirmed } = reviewDowntime(history, runs);
  const findingSpans = listFindingSpans({ episodes });
  const failureEpisodes = episodes.flatMap(({ told, ...interval }) =>
    told.kind === "finding" && isServerFailure(told.finding) ? [{ ...interval, finding: told.finding }] : [],
  );
  const leads = listLeaderChanges(history);
  const critical = episodes.filter(({ told }) => told.kind === "level" && told.level === "critical");
  const downtimes = listDowntimeEpisodes({ episodes });
  const outages = [...critical, ...downtimes, ...alsoDown];
  // What is expected afterwards, such as the old leader's return, is no incident and would hide the takeover.
  const standsFor = (outage: TimeInterval, takeover: TimeInterval): boolean =>
    intervalsOverlap(takeover, outage, incidentGraceMs) &&
    (outage.fromMs <= takeover.fromMs || findWorkThroughout(history, outage) === undefined);
  const takeovers = listQuickTakeovers(leads, findingSpans, runs).filter(
    (one) => !outages.some((outage) => standsFor(outage, one)),
  );
  const graveEvents = listGraveEvents(history);
  const loneEvents = graveEvents
    .filter((one) => ![...outages, ...takeovers].some((outage) => isWithinIncident(outage, one.fromMs)))
    .map(({ fromMs, untilMs }): EndedInterval => ({ fromMs, untilMs, end: "over" }));
  const build = (interval: EndedInterval, nextFromMs = Infinity): Incident => {
    const isOwn = (atMs: number): boolean => isWithinIncident(interval, atMs) && atMs < nextFromMs;
    // A switchover soon afterwards replaces no failed leader, and must not be charged with this incident's loss.
    const isLaterSwitchover = (atMs: number): boolean =>
      runs.some(
        (run) => run.approvedAt > interval.untilMs && run.approvedAt <= atMs && hasRecoveryTrait(run, "switchover"),
      );
    const findings = findingSpans.filter((one) => intervalsOverlap(one, interval)).map(({ finding }) => finding);
    // An event says itself which server failed. One that failed shortly before has nothing to do with it.
    const isEvent = loneEvents.some(({ fromMs }) => fromMs === interval.fromMs);
    const failures = (isEvent ? [] : failureEpisodes)
      .filter(({ fromMs }) => Math.abs(fromMs - interval.fromMs) <= hostDelayMs)
      .filter(({ untilMs }) => untilMs >= interval.fromMs || interval.fromMs === interval.untilMs)
      .map(({ finding }) => finding);
    const confirmedBy = confirmed.find((one) => intervalsOverlap(one, interval))?.by;
    // What follows the replacement of a lost leader, such as a split brain when its host returns, is not the cause.
    const replacement = confirmedBy && leads.find(({ fromMs }) => isWithinIncident(interval, fromMs));
    const earlier = findings.filter(({ firstSeenAt }) => firstSeenAt <= (replacement?.fromMs ?? Infinity));
    const events = graveEvents.filter(({ fromMs }) => isOwn(fromMs)).map(({ finding }) => finding);
    const cause =
      listRootCauseFindings(earlier).find(({ level, code }) => level === "critical" && code !== dataLostCode) ??
      findings.find(({ mayBeCritical }) => mayBeCritical) ??
      failures[0] ??
      events[0] ??
      findings.find((one) => one.level === "degraded" && refusesClients(one)) ??
      null;
    // Only the reviewed history has the verdict on a pause that no poll saw.
    const plannedWork = findWorkThroughout(history, interval) ?? findWorkThroughout({ episodes }, interval);
    return {
      ...interval,
      ...(plannedWork && { plannedWork }),
      criticalMs: sumOverlapMs(critical, interval),
      downMs: sumOverlapMs(downtimes, interval),
      ...(isMeasuredThroughout(episodes, interval) && { isMeasured: true }),
      cause,
      ...(events.length > 0 && { events }),
      ...(confirmedBy !== undefined && { confirmedBy }),
      lostHosts: [...new Set(failures.flatMap(({ subject }) => (subject.kind === "node" ? [subject.node] : [])))],
      consequences:
        cause === null
          ? []
          : listConsequentFindingsChronologically(cause, findings).filter(({ level }) => level !== "unknown"),
      takeovers: leads
        .filter(({ fromMs }) => isOwn(fromMs) && !isLaterSwitchover(fromMs))
        .map(({ kind: _kind, ...one }) => one),
      runs: runs.filter((run) => isOwn(run.approvedAt) || wasRecoveryRunningAt(run, interval.fromMs)),
    };
  };

  const intervals: EndedInterval[] = [];
  for (const next of uniteIntervals([...outages, ...takeovers, ...loneEvents])) {
    const last = intervals.at(-1);
    const isClose = last !== undefined && next.fromMs - last.untilMs <= incidentMergeGapMs;
    if (isClose && isContinuedBy(build(last, next.fromMs), build(next), history))
      intervals.splice(-1, 1, { ...next, fromMs: last.fromMs });
    else intervals.push(next);
  }
  return intervals.map((interval, at) => build(interval, intervals[at + 1]?.fromMs));
}

function isMeasuredThroughout(episodes: EventHistory["episodes"], interval: TimeInterval): boolean {
  const lengthMs = interval.untilMs - interval.fromMs;
  return lengthMs > 0 && sumOverlapMs(listMeasuredIntervals(episodes), interval) >= lengthMs;
}

/** Planned work separates two outages that are close in time, and so does a new cause after the cluster was sound again. */
function isContinuedBy(earlier: Incident, later: Incident, history: Pick<EventHistory, "episodes">): boolean {
  if (isPlannedOutage(earlier) || isPlannedOutage(later)) return false;
  // Takeovers between two polls stay apart. Joined, they would count the time between them as the length of an outage.
  if ([earlier, later].every(({ fromMs, untilMs, end }) => fromMs === untilMs && end === "over")) return false;
  const wasSoundBetween = listServiceIntervals(history).some(
    ({ level, fromMs }) => (level === "ok" || level === "watch") && fromMs >= earlier.untilMs && fromMs < later.fromMs,
  );
  const identifyCause = ({ cause, consequences }: Incident): string =>
    JSON.stringify([cause?.code, listDownMembers(consequences).toSorted()]);
  return !wasSoundBetween || identifyCause(earlier) === identifyCause(later);
}

/** The one length that lists, receipts and reports give: the downtime, or else the time that it was critical or suspected. */
export function getIncidentLengthMs({ downMs = 0, criticalMs, fromMs, untilMs }: Incident): number {
  return toWholeSeconds([downMs, criticalMs].find((ms) => ms > 0) ?? untilMs - fromMs);
}

/** Lists the times that make up that length, in a history that `reviewDowntime` has corrected. */
export function listOutageTimes(history: Pick<EventHistory, "episodes">, incident: TimeInterval): TimeInterval[] {
  const critical = history.episodes.filter(({ told }) => told.kind === "level" && told.level === "critical");
  const counted = [listDowntimeEpisodes(history), critical].find((some) => sumOverlapMs(some, incident) > 0);
  if (counted === undefined) return [{ fromMs: incident.fromMs, untilMs: incident.untilMs }];
  return uniteIntervals(counted.filter((one) => intervalsOverlap(one, incident, -1))).map(({ fromMs, untilMs }) => ({
    fromMs: Math.max(fromMs, incident.fromMs),
    untilMs: Math.min(untilMs, incident.untilMs),
  }));
}

/** A leader that is probably down counts too, as it does on Health, unless a canary's writes have disproved that. */
function listPeriodOutageTimes(
  history: Pick<EventHistory, "episodes">,
  incidents: readonly Incident[],
): TimeInterval[] {
  const known = [...incidents, ...listMeasuredIntervals(history.episodes)];
  const probable = history.episodes.filter(
    (one) =>
      one.told.kind === "finding" &&
      isProbablyDown(one.told.finding) &&
      !known.some((other) => intervalsOverlap(one, other)),
  );
  return [
    ...incidents.filter((one) => !isPartialOutage(one)).flatMap((one) => listOutageTimes(history, one)),
    ...uniteIntervals(probable).map(({ fromMs, untilMs }) => ({ fromMs, untilMs })),
  ].sort((one, other) => one.fromMs - other.fromMs);
}

/** Polls measure no finer, and each page would round in its own way. */
export function toWholeSeconds(ms: number): number {
  return ms === 0 ? 0 : Math.max(1_000, Math.round(ms / 1_000) * 1_000);
}

/** Clients were refused, but the cluster was never critical, as while it recovers automatically from a lost server. */
export function isPartialOutage({ criticalMs, downMs = 0 }: Incident): boolean {
  return criticalMs === 0 && downMs > 0;
}

type LevelEvent = Extract<HistoryEvent, { kind: "level" }>;

function listTroubledStates({ episodes }: Pick<EventHistory, "episodes">, outage: TimeInterval): readonly LevelEvent[] {
  // The states just before and after touch the outage. One that has just begun has no length yet.
  const isPart = (one: TimeInterval): boolean => intervalsOverlap(one, outage, -1) || one.fromMs === outage.fromMs;
  const states = episodes.filter(isPart).flatMap(({ told }) => (told.kind === "level" ? told : []));
  return states.filter(({ level, service }) => level === "critical" || service !== "all");
}

/** An outage that outlasted its allowance, or that another fault joined, was not planned. */
function findWorkThroughout(history: Pick<EventHistory, "episodes">, outage: TimeInterval): Message | undefined {
  const troubled = listTroubledStates(history, outage);
  return troubled.every(({ plannedWork }) => plannedWork !== undefined) ? troubled[0]?.plannedWork : undefined;
}

/** The polls' own verdict decides, unless data was lost or a leader crashed. */
export function isPlannedOutage({ events, plannedWork }: Incident): boolean {
  return events === undefined && plannedWork !== undefined;
}

/** Lists the losses of data, and the crashes of leaders that ended by themselves. */
function listGraveEvents({
  episodes,
}: Pick<EventHistory, "episodes">): readonly (TimeInterval & { finding: Finding })[] {
  return episodes.flatMap(({ told, fromMs }) => {
    if (told.kind !== "finding") return [];
    const { finding } = told;
    // A loss that nobody has accepted is recorded again whenever monitoring resumes.
    const isNewLoss = finding.code === dataLostCode && fromMs - finding.firstSeenAt <= incidentGraceMs;
    const isGrave = isNewLoss || (finding.code === crashedCode && hasFindingTrait(finding, "interruption"));
    return isGrave ? [{ fromMs, untilMs: fromMs, finding }] : [];
  });
}

/** Lists the moments at which a cluster replaced a failed leader without a run. One that was shut down has not failed. */
function listQuickTakeovers(
  leads: readonly LeaderChangeEvent[],
  spans: readonly FindingTimeSpan[],
  runs: readonly RunRecord[],
): readonly EndedInterval[] {
  const followsRun = (atMs: number): boolean =>
    runs.some(({ approvedAt, endedAt }) => approvedAt <= atMs && (endedAt ?? atMs) >= atMs - incidentGraceMs);
  const followsFailure = (atMs: number): boolean =>
    spans.some(
      ({ finding, fromMs }) =>
        isServerFailure(finding) && finding.exit !== "orderly" && Math.abs(fromMs - atMs) <= hostDelayMs,
    );
  return leads
    .filter(
      ({ fromMs, unwatchedFromMs }) => unwatchedFromMs === undefined && !followsRun(fromMs) && followsFailure(fromMs),
    )
    .map(({ fromMs }) => ({ fromMs, untilMs: fromMs, end: "over" }));
}

/** Sums the parts of intervals that lie within a window. */
export function sumOverlapMs(intervals: readonly TimeInterval[], window: TimeInterval): number {
  return intervals.reduce(
    (sum, one) => sum + Math.max(0, Math.min(one.untilMs, window.untilMs) - Math.max(one.fromMs, window.fromMs)),
    0,
  );
}

export function getStoppedMs(period: PeriodSummary): number {
  return sumOverlapMs(period.stops ?? [], period);
}

/** Summarizes an event history: the time spent at each level, the incidents and the monitoring gaps. */
export function summarizePeriod(recorded: EventHistory, runs: readonly RunRecord[]): PeriodSummary {
  const { episodes, stops } = reviewDowntime(recorded, runs);
  const history = { ...recorded, episodes };
  const getOverlapMs = (one: TimeInterval): number => sumOverlapMs([one], history);
  const levelMs: Record<HealthLevel, number> = { ok: 0, watch: 0, degraded: 0, critical: 0, unknown: 0 };
  for (const one of episodes) if (one.told.kind === "level") levelMs[one.told.level] += getOverlapMs(one);
  const outages = listIncidents(recorded, runs).map((one) => clipIncident(history, one));
  const planned = outages.filter(isPlannedOutage);
  const incidents = outages.filter((one) => !planned.includes(one));
  const possibleOutages = listPossibleOutages(history);
  const causes = new Set(outages.map(({ cause }) => cause));
  const isInIncident = (span: TimeInterval): boolean => incidents.some((one) => intervalsOverlap(one, span));
  const isOutsideIncidents = (atMs: number): boolean =>
    atMs >= history.fromMs && atMs <= history.untilMs && !incidents.some((one) => isWithinIncident(one, atMs));
  return {
    fromMs: history.fromMs,
    untilMs: history.untilMs,
    watchedMs: history.watched.reduce((sum, one) => sum + getOverlapMs(one), 0),
    levelMs,
    fearedMs: possibleOutages.reduce((sum, one) => sum + getOverlapMs(one), 0),
    ...measureService(history, possibleOutages),
    incidents,
    planned,
    stops: stops.map(({ finding: { facts }, ...interval }) => ({
      ...interval,
      operator: String(facts["operator"]),
      at: Number(facts["at"]),
    })),
    levels: listServiceIntervals(history),
    outages: listPeriodOutageTimes(history, incidents),
    between: {
      takeovers: listLeaderChanges(history)
        .filter(({ fromMs }) => isOutsideIncidents(fromMs))
        .map(({ kind: _kind, ...one }) => one),
      runs: runs.filter(
        (run) => isOutsideIncidents(run.approvedAt) && !incidents.some((one) => one.runs.includes(run)),
      ),
    },
    others: listFindingSpans(history)
      .filter(({ finding, wasSymptom }) => !wasSymptom && !causes.has(finding))
      .map((span) => ({
        ...omitVerdict(span),
        ...((span.wasExplainedByRun || isPlatformChanging([span.finding])) && { isRunEffect: true }),
      }))
      .filter(
        (one) =>
          one.finding.level !== "unknown" ||
          (one.finding.mayBeCritical && !isInIncident(one) && possibleOutages.some((at) => intervalsOverlap(one, at))),
      ),
    unwatched: listMonitoringGaps(history),
  };
}

function measureService(
  history: EventHistory,
  possibleOutages: readonly TimeInterval[],
): Pick<PeriodSummary, "availableMs" | "partialMs" | "unavailableMs" | "suspectedMs" | "blindMs" | "measuredMs"> {
  const intervals = listServiceIntervals(history);
  const probable = history.episodes.filter(({ told }) => told.kind === "finding" && isProbablyDown(told.finding));
  const measured = listMeasuredIntervals(history.episodes);
  const suspicions = uniteIntervals(
    [...possibleOutages, ...probable].map(({ fromMs, untilMs }) => ({
      fromMs: Math.max(fromMs, history.fromMs),
      untilMs: Math.min(untilMs, history.untilMs),
      end: "over",
    })),
  );
  const sumMs = (service: Service, windows: readonly TimeInterval[] = [history]): number => {
    const own = intervals.filter((one) => one.service === service);
    return windows.reduce((sum, window) => sum + sumOverlapMs(own, window), 0);
  };
  // A suspicion does not count against writes that were acknowledged.
  const doubted = intervals.filter(({ service, isMeasured }) => service === "all" && isMeasured !== true);
  const doubtedMs = suspicions.reduce((sum, window) => sum + sumOverlapMs(doubted, window), 0);
  return {
    measuredMs: sumOverlapMs(measured, history),
    availableMs: sumMs("all") - doubtedMs,
    partialMs: sumMs("part"),
    unavailableMs: sumMs("none"),
    suspectedMs: doubtedMs + sumMs("unknown", suspicions),
    blindMs: sumMs("unknown") - sumMs("unknown", suspicions),
  };
}

export function wasRecoveryRunningAt(
  { approvedAt, endedAt }: Pick<RunRecord, "approvedAt" | "endedAt">,
  atMs: number,
): boolean {
  return approvedAt <= atMs && atMs <= Math.min(endedAt ?? Infinity, approvedAt + maxRunMs);
}

/**
 * Reduces an incident's critical time to the part inside the reporting period. The incident keeps its real start time.
 */
function clipIncident(history: EventHistory, incident: Incident): Incident {
  const critical = history.episodes.filter(({ told }) => told.kind === "level" && told.level === "critical");
  const inside = {
    fromMs: Math.max(history.fromMs, incident.fromMs),
    untilMs: Math.min(history.untilMs, incident.untilMs),
  };
  const downMs = sumOverlapMs(listDowntimeEpisodes(history), inside);
  return { ...incident, criticalMs: sumOverlapMs(critical, inside), downMs };
}

/**
 * Returns the intervals in which the cluster was rated degraded while an unconfirmed finding suggested a full outage.
 * The intervals do not overlap.
 */
function listPossibleOutages({ episodes }: EventHistory): readonly TimeInterval[] {
  const unconfirmedEpisodes = episodes.filter(({ told }) => told.kind === "finding" && told.finding.mayBeCritical);
  const possibleOutages: TimeInterval[] = [];
  for (const level of episodes.filter(({ told }) => told.kind === "level" && told.level === "degraded"))
    for (const unconfirmed of unconfirmedEpisodes) {
      const fromMs = Math.max(level.fromMs, unconfirmed.fromMs, possibleOutages.at(-1)?.untilMs ?? -Infinity);
      const untilMs = Math.min(level.untilMs, unconfirmed.untilMs);
      if (untilMs > fromMs) possibleOutages.push({ fromMs, untilMs });
    }
  return possibleOutages;
}

/**
 * Returns the worst health level during a reporting period. A period without a confirmed problem is rated `unknown` if
 * the cluster was unmonitored or unreadable for most of it.
 */
export function getWorstLevelInPeriod(period: PeriodSummary): HealthLevel {
  const { incidents, levelMs, watchedMs } = period;
  if (!incidents.every(isPartialOutage)) return "critical";
  if (incidents.length > 0 || levelMs.degraded > 0) return "degraded";
  if (isMostlyUnmonitored(period) || (levelMs.unknown > 0 && levelMs.unknown >= watchedMs / 2)) return "unknown";
  return levelMs.watch > 0 ? "watch" : "ok";
}

export function isMostlyUnmonitored({ fromMs, untilMs, watchedMs }: PeriodSummary): boolean {
  return watchedMs === 0 || watchedMs < (untilMs - fromMs) / 2;
}

function isWithinIncident(incident: TimeInterval, atMs: number): boolean {
  return atMs >= incident.fromMs && atMs <= incident.untilMs + incidentGraceMs;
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
