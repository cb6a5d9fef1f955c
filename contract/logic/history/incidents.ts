// Divides a cluster's record of service into incidents, and finds the cause and the runs of each.
import type { Message } from "../../i18n/message";
import type { Finding } from "../../model/health";
import { type EventActivePeriod, type TimeInterval, intervalsOverlap } from "../../model/history/event-history";
import type { Incident } from "../../model/history/period";
import type { ServiceInterval } from "../../model/history/service-record";
import type { RunRecord } from "../../model/recovery";
import {
  crashedCode,
  dataLostCode,
  isServerFailure,
  listConsequentFindingsChronologically,
  listDownMembers,
  listRootCauseFindings,
} from "../findings";
import { isDowntime, refusesClients } from "../service";
import { type FindingTimeSpan, type LeaderChangeEvent, listFindingSpans, listLeaderChanges } from "../timeline";
import { hasFindingTrait, hasRecoveryTrait } from "../traits";
import { listEpisodes, measureLengthRange } from "./episodes";
import {
  compareByStart,
  type EndedInterval,
  sharesTime,
  sumLengthsMs,
  toWholeSeconds,
  uniteIntervals,
} from "./intervals";
import type { ServiceRecord } from "./service-record";

interface FindingEpisode extends TimeInterval {
  readonly finding: Finding;
  /** The last poll that did not show it. */
  readonly previousPollMs?: number | undefined;
}

/** What the incidents of a record are built from. */
interface Evidence extends ServiceRecord {
  readonly findings: readonly FindingEpisode[];
  readonly spans: readonly FindingTimeSpan[];
  readonly leaderChanges: readonly LeaderChangeEvent[];
  /** The losses of data, and the crashes of leaders that ended by themselves. They have no length. */
  readonly graveEvents: readonly FindingEpisode[];
}

/** The level can fluctuate while a cluster recovers, so two outages that are this close can be one incident. */
const mergeGapMs = 60_000;
/** A change of leader or a loss that is noticed within this time after an incident still belongs to it. */
const graceMs = 60_000;
/** A lost host is noticed up to this long before or after the outage that it causes. */
const hostDelayMs = 60_000;
/** A finding about failing requests needs a minute of evidence, so it can open after they have stopped failing. */
const detectionDelayMs = 90_000;
/** A shorter slow period is what remains of one beside an outage. */
const minSlowMs = 30_000;

/**
 * The longest time after its start for which a run can count as the cause of an outage. A run that was abandoned or had
 * an unknown outcome may be closed days later, and must not be blamed for every outage in between.
 */
export const maxRunMs = 6 * 3_600_000;

/**
 * Returns the incidents in chronological order: the whole and partial outages, the critical periods, and the failed leaders
 * that were replaced, crashed or lost data between two polls. With `isComplete`, probable outages and slow periods count too.
 */
export function listIncidents(record: ServiceRecord, { isComplete = false } = {}): Incident[] {
  const evidence = collectEvidence(record);
  const disrupted = record.intervals.filter((one) => isDisrupted(one) || (isComplete && one.basis === "suspicion"));
  const takeovers = listQuickTakeovers(evidence).filter((one) => !isPartOfOutage(one, disrupted));
  const loneEvents = evidence.graveEvents
    .filter(({ fromMs }) => ![...disrupted, ...takeovers].some((one) => isWithinIncident(one, fromMs)))
    .map(({ fromMs }): EndedInterval => ({ fromMs, untilMs: fromMs, end: "over" }));
  const outages = joinOutages(evidence, uniteIntervals([...disrupted, ...takeovers, ...loneEvents]));
  const incidents = outages.map((one, at) => buildIncident(evidence, one, outages[at + 1]?.fromMs));
  const slow = isComplete ? listSlowPeriods(record, outages).map((one) => buildSlowIncident(evidence, one)) : [];
  return [...incidents, ...slow].sort(compareByStart);
}

function isDisrupted(one: ServiceInterval): boolean {
  return isDowntime(one) || (one.level === "critical" && one.outlastsEffect !== true);
}

function collectEvidence(record: ServiceRecord): Evidence {
  const findings = record.episodes.flatMap(({ told, fromMs, untilMs }) =>
    told.kind === "finding" ? { fromMs, untilMs, finding: told.finding, previousPollMs: told.previousPollMs } : [],
  );
  return {
    ...record,
    findings,
    spans: listFindingSpans(record),
    leaderChanges: listLeaderChanges(record),
    graveEvents: findings.filter(isGraveEvent).map((one) => ({ ...one, untilMs: one.fromMs })),
  };
}

function isGraveEvent({ finding, fromMs }: FindingEpisode): boolean {
  // A loss that nobody has accepted is recorded again whenever monitoring resumes.
  if (finding.code === dataLostCode) return fromMs - finding.firstSeenAt <= graceMs;
  return finding.code === crashedCode && hasFindingTrait(finding, "interruption");
}

/** Lists the moments at which a cluster replaced a failed leader without a run. One that was shut down has not failed. */
function listQuickTakeovers({ leaderChanges, spans, runs }: Evidence): readonly EndedInterval[] {
  const followsRun = (atMs: number): boolean =>
    runs.some(({ approvedAt, endedAt }) => approvedAt <= atMs && (endedAt ?? atMs) >= atMs - graceMs);
  const followsFailure = (atMs: number): boolean =>
    spans.some(
      ({ finding, fromMs }) =>
        isServerFailure(finding) && finding.exit !== "orderly" && Math.abs(fromMs - atMs) <= hostDelayMs,
    );
  return leaderChanges
    .filter(({ unwatchedFromMs }) => unwatchedFromMs === undefined)
    .filter(({ fromMs }) => !followsRun(fromMs) && followsFailure(fromMs))
    .map(({ fromMs }) => ({ fromMs, untilMs: fromMs, end: "over" }));
}

/** What is expected after a takeover, such as the old leader's return, is no incident and must not hide it. */
function isPartOfOutage(takeover: TimeInterval, disrupted: readonly ServiceInterval[]): boolean {
  return disrupted.some(
    (one) => intervalsOverlap(takeover, one, graceMs) && (one.fromMs <= takeover.fromMs || one.plannedWork == null),
  );
}

function joinOutages(evidence: Evidence, outages: readonly EndedInterval[]): readonly EndedInterval[] {
  const joined: EndedInterval[] = [];
  for (const next of outages) {
    const last = joined.at(-1);
    if (last !== undefined && isContinuedBy(evidence, last, next))
      joined.splice(-1, 1, { ...next, fromMs: last.fromMs });
    else joined.push(next);
  }
  return joined;
}

/**
 * An old leader that returns as a second one belongs to the incident that replaced it, however late. Otherwise two outages
 * must be close in time, and planned work separates them, as does a new cause after the cluster was sound again.
 */
function isContinuedBy(evidence: Evidence, last: EndedInterval, next: EndedInterval): boolean {
  const isClose = next.fromMs - last.untilMs <= mergeGapMs;
  const wasSoundBetween = findSoundMs(evidence, last) < next.fromMs;
  if (!isClose && wasSoundBetween) return false;
  const [earlier, later] = [buildIncident(evidence, last, next.fromMs), buildIncident(evidence, next)];
  if (isPlannedOutage(earlier) || isPlannedOutage(later)) return false;
  if (!isClose)
    return earlier.takeovers.length > 0 && later.cause !== null && hasFindingTrait(later.cause, "split-brain");
  // Takeovers between two polls stay apart. Joined, they would count the time between them as the length of an outage.
  if ([last, next].every(({ fromMs, untilMs, end }) => fromMs === untilMs && end === "over")) return false;
  return !wasSoundBetween || identifyCause(earlier) === identifyCause(later);
}

function identifyCause({ cause, consequences }: Incident): string {
  return JSON.stringify([cause?.code, listDownMembers(consequences).toSorted()]);
}

/** Returns when the cluster was sound again after an outage. Until then the incident is open for its repairs. */
export function findSoundMs({ intervals }: ServiceRecord, { untilMs }: TimeInterval): number {
  const sound = intervals.find((one) => one.fromMs >= untilMs && (one.level === "ok" || one.level === "watch"));
  return sound?.fromMs ?? Infinity;
}

/** Slowness that follows an outage, while caches fill and replicas catch up, is no incident of its own. */
function listSlowPeriods({ intervals }: ServiceRecord, outages: readonly EndedInterval[]): readonly EndedInterval[] {
  const periods: EndedInterval[] = [];
  for (const next of uniteIntervals(intervals.filter(({ service }) => service === "slow"))) {
    const last = periods.at(-1);
    const isInterrupted = outages.some(({ fromMs }) => fromMs >= (last?.untilMs ?? 0) && fromMs <= next.fromMs);
    if (last === undefined || isInterrupted || next.fromMs - last.untilMs > mergeGapMs) periods.push(next);
    else periods.splice(-1, 1, { ...next, fromMs: last.fromMs });
  }
  return periods
    .filter(({ fromMs, untilMs, end }) => end !== "over" || untilMs - fromMs >= minSlowMs)
    .filter(({ fromMs }) => !outages.some((outage) => isWithinIncident(outage, fromMs)));
}

function buildSlowIncident(evidence: Evidence, period: EndedInterval): Incident {
  const during = { fromMs: period.fromMs, untilMs: period.untilMs + detectionDelayMs };
  const findings = evidence.spans.filter((one) => intervalsOverlap(one, during)).map(({ finding }) => finding);
  const slow = findings.filter((one) => one.level !== "watch" && hasFindingTrait(one, "slowness"));
  const [cause = null] = listRootCauseFindings(slow);
  const detected = evidence.findings.find((one) => one.untilMs > period.fromMs && slow.includes(one.finding));
  const { plannedWork: _plannedWork, ...service } = measureService(evidence, period);
  return {
    ...period,
    ...service,
    detectedMs: Math.max(period.fromMs, detected?.fromMs ?? 0),
    cause,
    lostHosts: [],
    consequences: listConsequences(cause, findings),
    takeovers: [],
    runs: evidence.runs.filter(({ approvedAt }) => approvedAt >= period.fromMs && approvedAt < period.untilMs),
  };
}

function buildIncident(evidence: Evidence, interval: EndedInterval, nextFromMs = Infinity): Incident {
  const isOwn = (atMs: number): boolean => isWithinIncident(interval, atMs) && atMs < nextFromMs;
  const service = measureService(evidence, interval);
  const detectedMs = findDetectionMs(evidence, interval);
  const during = { fromMs: interval.fromMs, untilMs: Math.max(interval.untilMs, detectedMs) };
  const findings = evidence.spans.filter((one) => intervalsOverlap(one, during)).map(({ finding }) => finding);
  const failures = listFailuresAtStart(evidence, interval);
  const events = evidence.graveEvents.filter(({ fromMs }) => isOwn(fromMs)).map(({ finding }) => finding);
  const confirmedBy = evidence.confirmed.find((one) => intervalsOverlap(one, interval))?.by;
  // A switchover soon afterwards replaces no failed leader, and must not be charged with this incident's loss.
  const switchover = evidence.runs.find(
    (run) => run.approvedAt > interval.untilMs && hasRecoveryTrait(run, "switchover"),
  );
  const takeovers = evidence.leaderChanges
    .filter(({ fromMs }) => isOwn(fromMs) && fromMs < (switchover?.approvedAt ?? Infinity))
    .map(({ kind: _kind, ...one }) => one);
  const cause = chooseCause({ findings, failures, events }, takeovers[0]?.fromMs ?? Infinity);
  const secondLeader = findSecondLeader(evidence, interval, takeovers);
  const closedMs = Math.min(findSoundMs(evidence, interval), interval.untilMs + graceMs, nextFromMs);
  return {
    ...interval,
    ...service,
    detectedMs,
    cause,
    ...(events.length > 0 && { events }),
    ...(confirmedBy && { confirmedBy }),
    ...(secondLeader && { secondLeader }),
    lostHosts: [...new Set(failures.flatMap(({ subject }) => (subject.kind === "node" ? [subject.node] : [])))],
    consequences: listConsequences(cause, findings),
    takeovers,
    runs: evidence.runs.filter((run) => joinsIncident(run, interval, closedMs)),
  };
}

/** A run joins only an incident that is open. A switchover after the outage is planned work with a pause of its own. */
export function joinsIncident(run: RunRecord, { fromMs, untilMs }: TimeInterval, closedMs: number): boolean {
  if (run.approvedAt < fromMs) return wasRecoveryRunningAt(run, fromMs);
  return run.approvedAt <= untilMs || (run.approvedAt < closedMs && !hasRecoveryTrait(run, "switchover"));
}

type ServiceFigures = Pick<
  Incident,
  "criticalMs" | "downMs" | "slowMs" | "downRange" | "episodes" | "isMeasured" | "plannedWork"
>;

function measureService({ intervals }: ServiceRecord, incident: EndedInterval): ServiceFigures {
  const hasLength = incident.fromMs < incident.untilMs || incident.end !== "over";
  const own = hasLength ? intervals.filter((one) => one.fromMs >= incident.fromMs && sharesTime(one, incident)) : [];
  const episodes = listEpisodes(
    own.filter(({ service, basis }) => basis === "suspicion" || !["all", "unknown"].includes(service)),
  );
  const downRange = measureLengthRange(episodes);
  const plannedWork = findWorkThroughout(own);
  return {
    criticalMs: sumLengthsMs(own.filter(({ level }) => level === "critical")),
    downMs: sumLengthsMs(own.filter(isDowntime)),
    slowMs: sumLengthsMs(own.filter(({ service }) => service === "slow")),
    episodes,
    ...(downRange && { downRange }),
    ...(own.length > 0 && own.every(({ isMeasured }) => isMeasured) && { isMeasured: true }),
    ...(plannedWork && { plannedWork }),
  };
}

/** An outage that outlasted its allowance, or that another fault joined, was not planned. */
function findWorkThroughout(intervals: readonly ServiceInterval[]): Message | undefined {
  const verdicts = intervals.map(({ plannedWork }) => plannedWork);
  return verdicts.includes(null) ? undefined : verdicts.find((one) => one != null);
}

/** Counters, logs and a canary date an outage before the finding that reports it. */
function findDetectionMs({ intervals, findings }: Evidence, incident: EndedInterval): number {
  const first = intervals.find((one) => one.fromMs === incident.fromMs && isDowntime(one));
  if (first === undefined || !["counters", "log", "canary"].includes(first.basis)) return incident.fromMs;
  const reports = findings
    .filter(({ finding }) => finding.level !== "watch" && refusesClients(finding))
    .filter(({ fromMs, untilMs }) => untilMs > incident.fromMs && fromMs <= incident.untilMs + detectionDelayMs);
  const report = reports.find(({ finding }) => !hasFindingTrait(finding, "slowness")) ?? reports[0];
  const isLate = report !== undefined && first.basis === "canary" && report.fromMs > incident.untilMs;
  return report === undefined || isLate ? incident.fromMs : Math.max(incident.fromMs, report.fromMs);
}

function listFailuresAtStart(
  { findings, graveEvents }: Evidence,
  { fromMs, untilMs }: TimeInterval,
): readonly Finding[] {
  const isMoment = fromMs === untilMs;
  // An event says itself which server failed. One that failed shortly before has nothing to do with it.
  if (isMoment && graveEvents.some((one) => one.fromMs === fromMs)) return [];
  // Unlike a lost host, a stop is shown by the next poll. So a server that a poll found running afterwards is not the cause.
  const ranAfterwards = ({ finding, previousPollMs = 0 }: FindingEpisode): boolean =>
    finding.kind === "stopped" && previousPollMs > untilMs;
  const failures = findings
    .filter((one) => isServerFailure(one.finding) && Math.abs(one.fromMs - fromMs) <= hostDelayMs)
    .filter((one) => isMoment || (one.untilMs >= fromMs && !ranAfterwards(one)));
  // A server that was seen to stop explains the outage, so what fails after its end is another matter.
  const isExplained = failures.some(
    (one) => one.finding.kind === "stopped" && one.fromMs >= fromMs && one.fromMs < untilMs,
  );
  return failures.filter((one) => !isExplained || one.fromMs <= untilMs).map(({ finding }) => finding);
}

/** What follows the replacement of a leader, such as a split brain when its host returns, is the cause only as a last resort. */
function chooseCause(
  { findings, failures, events }: Record<"findings" | "failures" | "events", readonly Finding[]>,
  replacedMs: number,
): Finding | null {
  const findCritical = (some: readonly Finding[]): Finding | undefined =>
    listRootCauseFindings(some).find(({ level, code }) => level === "critical" && code !== dataLostCode);
  const refusals = findings.filter((one) => one.level !== "unknown" && refusesClients(one));
  const faults = refusals.filter((one) => !hasFindingTrait(one, "slowness"));
  const earlier = findings.filter((one) => one.firstSeenAt <= replacedMs && !hasFindingTrait(one, "slowness"));
  return (
    findCritical(earlier) ??
    findings.find(({ mayBeCritical }) => mayBeCritical) ??
    failures[0] ??
    findCritical(findings) ??
    events[0] ??
    listRootCauseFindings(faults)[0] ??
    refusals[0] ??
    null
  );
}

function listConsequences(cause: Finding | null, findings: readonly Finding[]): Finding[] {
  if (cause === null) return [];
  return listConsequentFindingsChronologically(cause, findings).filter(({ level }) => level !== "unknown");
}

/** Finds the time for which a replaced leader was back, and led beside its successor. */
function findSecondLeader(
  { findings, episodes }: Evidence,
  incident: EndedInterval,
  takeovers: Incident["takeovers"],
): Incident["secondLeader"] {
  const splits = findings.filter(
    ({ finding }) => finding.level === "critical" && hasFindingTrait(finding, "split-brain"),
  );
  for (const { before, fromMs: replacedMs } of takeovers) {
    const split = splits.find(({ fromMs }) => fromMs >= replacedMs && fromMs <= incident.untilMs);
    if (before === null || split === undefined) continue;
    const role = episodes.find((one) => isLeadOf(one, before.member) && intervalsOverlap(one, split, -1));
    if (role !== undefined) return { member: before.member, fromMs: split.fromMs, untilMs: split.untilMs };
  }
  return undefined;
}

function isLeadOf({ told }: EventActivePeriod, member: string): boolean {
  return told.kind === "role" && told.member === member && told.roleTraits?.includes("leads") === true;
}

export function isWithinIncident(incident: TimeInterval, atMs: number): boolean {
  return atMs >= incident.fromMs && atMs <= incident.untilMs + graceMs;
}

export function wasRecoveryRunningAt(
  { approvedAt, endedAt }: Pick<RunRecord, "approvedAt" | "endedAt">,
  atMs: number,
): boolean {
  return approvedAt <= atMs && atMs <= Math.min(endedAt ?? Infinity, approvedAt + maxRunMs);
}

/** The one length that lists, receipts and reports give: the downtime, or else the time that it was slow, critical or suspected. */
export function getIncidentLengthMs({ downMs, slowMs, criticalMs, fromMs, untilMs }: Incident): number {
  return toWholeSeconds([downMs, slowMs, criticalMs].find((ms) => ms > 0) ?? untilMs - fromMs);
}

/** The polls' own verdict decides, unless data was lost or a leader crashed. */
export function isPlannedOutage({ events, plannedWork }: Incident): boolean {
  return events === undefined && plannedWork !== undefined;
}

/** A cluster can be critical and serve every client, as with a disk that is nearly full. */
export function isOutage({ criticalMs, downMs }: Incident): boolean {
  return criticalMs === 0 || downMs !== 0;
}

/** Some clients were refused, but never all, and the cluster was not critical. */
export function isPartialOutage({ criticalMs, downMs, episodes }: Incident): boolean {
  return criticalMs === 0 && downMs > 0 && episodes.every(({ service }) => service !== "none");
}

export function sumDownMs(incidents: readonly Incident[]): number {
  return incidents.reduce((sum, { downMs }) => sum + downMs, 0);
}
