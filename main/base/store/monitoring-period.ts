import { isProved } from "../../../contract/logic/diagnoses";
import { keepWorstReading } from "../../../contract/logic/worst-reading";
import type { Assessment } from "../../../contract/model/assessment";
import { isFindingSeenOnlyOnce, isServerFailure, getServiceLevel } from "../../../contract/logic/findings";
import { hasFindingTrait, hasRoleTrait } from "../../../contract/logic/traits";
import { maxEvidencePerFinding, type Finding } from "../../../contract/model/health";
import type { LogLine } from "../../../contract/model/logs";
import type { HistoryEvent } from "../../../contract/model/history/event-history";
import {
  isAwaitedUnread,
  isServed,
  isServiceMeasured,
  judgePolledService,
  listFeltTimes,
} from "../../../contract/logic/service";
import { findPlannedWork, listProblems } from "../../../contract/logic/problems";

/**
 * A period during which a cluster was polled without a gap, with the events (health level, findings and roles) that are
 * still ongoing.
 */
export interface MonitoringPeriod {
  readonly clusterId: string;
  readonly fromMs: number;
  /** The time of the latest poll. */
  readonly seenMs: number;
  /** When that poll began. What it showed was read then, although a silent host can delay its end by seconds. */
  readonly readMs?: number;
  /** Polls further apart than this leave a gap in monitoring and start a new period. */
  readonly gapMs: number;
  readonly open: ReadonlyMap<string, EventIntervalRow>;
  /** When the slow poll began whose critical finding awaits its confirmation. */
  readonly unconfirmedFromMs?: number;
}

/**
 * A database row for one event: an interval during which a cluster had a given health level or problem, or a server had
 * a given role. A row without an end time lasts until the end of its monitoring period (a run of polls without a gap).
 */
export interface EventIntervalRow {
  readonly clusterId: string;
  readonly watchMs: number;
  readonly key: string;
  readonly fromMs: number;
  readonly overMs: number | null;
  readonly told: HistoryEvent;
}

/**
 * The shortest pause between polls that counts as a gap in monitoring. A quick app restart or a slow poll stays below
 * it.
 */
const minGapMs = 60_000;
/** This computer's clock may be set back by this much without starting a new monitoring period. */
const clockToleranceMs = 2_000;
const slowPollMs = 2_000;

interface ObservedState {
  readonly told: HistoryEvent;
  /** When this health level, finding or role was first seen, which may be earlier than the current poll. */
  readonly sinceMs: number;
}

/**
 * Updates a cluster's monitoring period with a new poll result, and returns the events that started or ended, and the
 * findings whose cause has been found since they started (`amended`). A result
 * with an unconfirmed critical problem is ignored, because a confirming poll follows a second later.
 */
export function updateMonitoringPeriod(
  before: MonitoringPeriod | null,
  assessment: Assessment,
): {
  readonly watch: MonitoringPeriod | null;
  readonly changed: readonly EventIntervalRow[];
  readonly amended?: readonly EventIntervalRow[];
} {
  const { clusterId, takenAt, staleAfterMs, findings } = assessment;
  if (staleAfterMs <= 0) return { watch: before, changed: [] };
  if (findings.some(isFindingSeenOnlyOnce))
    return { watch: before && noteUnconfirmed(before, assessment), changed: [] };
  const ongoingPeriod =
    before !== null && takenAt >= before.seenMs - clockToleranceMs && takenAt - before.seenMs <= before.gapMs
      ? before
      : null;
  const fromMs = ongoingPeriod?.fromMs ?? takenAt;
  const shown = listObservedStates(assessment, ongoingPeriod?.seenMs ?? takenAt - minGapMs);
  const open = new Map<string, EventIntervalRow>();
  const changed: EventIntervalRow[] = [];
  const amended: EventIntervalRow[] = [];
  for (const [key, one] of shown) {
    const ongoing = ongoingPeriod?.open.get(key);
    const told =
      ongoingPeriod === null ? one.told : addPreviousPoll(one.told, ongoingPeriod.readMs ?? ongoingPeriod.seenMs);
    const started = {
      clusterId,
      watchMs: fromMs,
      key,
      fromMs: findStartMs(one, assessment, ongoingPeriod),
      overMs: null,
      told,
    };
    const row = ongoing === undefined ? started : addDiagnosis(addExit(addWorseReading(ongoing, told), told), told);
    open.set(key, row);
    if (ongoing === undefined) changed.push(row);
    else if (row !== ongoing) amended.push(row);
  }
  for (const row of listFeltRows(assessment, fromMs)) {
    const key = `${row.key} ${row.fromMs}`;
    if (ongoingPeriod?.open.get(key)?.overMs !== row.overMs) amended.push(row);
    open.set(key, row);
  }
  const levelFromMs = changed.find(({ told }) => told.kind === "level")?.fromMs ?? takenAt;
  for (const [key, row] of ongoingPeriod?.open ?? [])
    // End the events that this poll no longer shows. A problem ends at the time of this poll. A health level or role
    // ends when the new health level began, so that a failed primary is not recorded as the primary while its failure
    // was being confirmed.
    if (!open.has(key) && row.overMs === null)
      changed.push({ ...row, overMs: row.told.kind === "finding" ? takenAt : levelFromMs });
  // Round up, because a large fleet's poll interval can be fractional and the database column is an integer.
  const gapMs = Math.ceil(Math.max(minGapMs, staleAfterMs));
  const readMs = Math.round(takenAt - assessment.tookMs);
  return { watch: { clusterId, fromMs, seenMs: takenAt, readMs, gapMs, open }, changed, amended };
}

/** What the counters and logs show has times of its own, which a later poll can correct. */
function listFeltRows(assessment: Assessment, watchMs: number): readonly EventIntervalRow[] {
  return listFeltTimes(assessment).map(({ service, basis, fromMs, untilMs, fromRange, untilRange }) => ({
    clusterId: assessment.clusterId,
    watchMs,
    key: `pause ${service} ${basis}`,
    fromMs: Math.max(watchMs, Math.round(fromMs)),
    overMs: untilMs === null ? null : Math.max(watchMs, Math.round(untilMs)),
    told: { kind: "pause", service, basis, ...(fromRange && { fromRange }), ...(untilRange && { untilRange }) },
  }));
}

/** A new event starts when its state was first seen, if that was after the previous poll, and otherwise with this poll. */
function findStartMs(
  { told, sinceMs }: ObservedState,
  assessment: Assessment,
  before: MonitoringPeriod | null,
): number {
  const { takenAt } = assessment;
  if (before === null) return takenAt;
  const seenAtMs = sinceMs > before.seenMs && sinceMs < takenAt ? sinceMs : takenAt;
  if (!mayInterruptService(told)) return seenAtMs;
  return Math.min(seenAtMs, before.unconfirmedFromMs ?? findSlowPollStartMs(before, assessment) ?? takenAt);
}

function mayInterruptService(told: HistoryEvent): boolean {
  if (told.kind === "level") return !isServed(told.service ?? "all");
  return told.kind === "finding" && told.finding.mayBeCritical === true;
}

/**
 * A poll that waits for a silent server shows the state at its start. That is not used during planned work, whose effects
 * must not be dated before it began.
 */
function findSlowPollStartMs(
  { seenMs }: MonitoringPeriod,
  { takenAt, tookMs, findings }: Assessment,
): number | undefined {
  const isUsed = tookMs >= slowPollMs && findings.every(({ expected }) => expected === undefined);
  return isUsed ? Math.max(seenMs + 1, Math.round(takenAt - tookMs)) : undefined;
}

function noteUnconfirmed(before: MonitoringPeriod, assessment: Assessment): MonitoringPeriod {
  const unconfirmedFromMs = before.unconfirmedFromMs ?? findSlowPollStartMs(before, assessment);
  return unconfirmedFromMs === undefined ? before : { ...before, unconfirmedFromMs };
}

/** A finding keeps the facts with which it began, and its first diagnosis that proved a cause, or else its best. */
function addDiagnosis(row: EventIntervalRow, now: HistoryEvent): EventIntervalRow {
  if (row.told.kind !== "finding" || now.kind !== "finding") return row;
  const [stored, diagnosis] = [row.told.finding.diagnosis, now.finding.diagnosis];
  if (diagnosis === undefined || diagnosis.takenAt === stored?.takenAt || stored?.causes.some(isProved)) return row;
  // A likely cause is no longer found once it has been repaired.
  if (diagnosis.causes.length === 0 && (stored?.causes.length ?? 0) > 0) return row;
  return { ...row, told: { ...row.told, finding: { ...row.told.finding, diagnosis } } };
}

function addWorseReading(row: EventIntervalRow, now: HistoryEvent): EventIntervalRow {
  if (row.told.kind !== "finding" || now.kind !== "finding") return row;
  const finding = keepWorstReading(row.told.finding, now.finding);
  return finding === row.told.finding ? row : { ...row, told: { ...row.told, finding } };
}

/** How a server ended may be known only a poll later. */
function addExit(row: EventIntervalRow, now: HistoryEvent): EventIntervalRow {
  if (row.told.kind !== "finding" || now.kind !== "finding") return row;
  const [stored, exit] = [row.told.finding.exit, now.finding.exit];
  if (stored === exit || (stored !== "pending" && stored !== "unknown") || exit === undefined) return row;
  return { ...row, told: { ...row.told, finding: { ...row.told.finding, exit } } };
}

function addPreviousPoll(told: HistoryEvent, previousPollMs: number): HistoryEvent {
  const canBoundIncident =
    told.kind === "level" ||
    (told.kind === "finding" && (told.finding.mayBeCritical === true || isServerFailure(told.finding))) ||
    (told.kind === "finding" && hasFindingTrait(told.finding, "past-event")) ||
    (told.kind === "role" && hasRoleTrait(told, "leads"));
  return canBoundIncident ? { ...told, previousPollMs } : told;
}

/** An event is a state of the first poll after `previousPollMs` only, although it is shown for longer. */
function listObservedStates(assessment: Assessment, previousPollMs: number): ReadonlyMap<string, ObservedState> {
  const { findings, events = [], members, takenAt } = assessment;
  const level = getServiceLevel(assessment);
  const service = judgePolledService(assessment);
  const plannedWork = findPlannedWork(assessment);
  const awaitsUnread = members.some(isAwaitedUnread);
  const isMeasured = isServiceMeasured(assessment);
  const worst = findings.filter((one) => one.level === level);
  const outlastsEffect = level === "critical" && worst.length > 0 && worst.every(({ felt }) => felt !== undefined);
  const marks = [
    plannedWork && " planned",
    awaitsUnread && " awaiting",
    isMeasured && " measured",
    outlastsEffect && " felt",
  ];
  const shown = new Map<string, ObservedState>([
    [
      `level ${level} ${service}${marks.filter((one) => typeof one === "string").join("")}`,
      {
        told: {
          kind: "level",
          level,
          service,
          ...(plannedWork && { plannedWork }),
          ...(plannedWork === null && { isUnplanned: true }),
          ...(awaitsUnread && { awaitsUnread }),
          ...(isMeasured && { isMeasured }),
          ...(outlastsEffect && { outlastsEffect }),
        },
        sinceMs: Math.min(takenAt, ...worst.map(({ firstSeenAt }) => firstSeenAt)),
      },
    ],
  ]);
  const holds = new Map(
    listProblems(assessment).flatMap(({ root, symptoms, heldBy }) =>
      [root, ...symptoms].map((one) => [one, heldBy?.kind] as const),
    ),
  );
  for (const seen of [...findings, ...events.filter(({ firstSeenAt }) => firstSeenAt > previousPollMs)]) {
    const { isInvestigating: _isInvestigating, expected: _expected, ...finding } = seen;
    const heldBy = holds.get(seen);
    const evidence = finding.evidence.slice(0, maxEvidencePerFinding);
    shown.set(getFindingKey(finding, heldBy), {
      told: { kind: "finding", finding: { ...finding, evidence }, ...(heldBy && { heldBy }) },
      sinceMs: finding.firstSeenAt,
    });
  }
  for (const { member, role, roleTraits } of members)
    if (role.state === "known")
      shown.set(`role ${member} ${String(role.value)}`, {
        told: { kind: "role", member, role: String(role.value), ...(roleTraits && { roleTraits }) },
        sinceMs: takenAt,
      });
  return shown;
}

/** A finding begins a new row when it becomes a problem of its own: its cause has gone, or its work has overrun. */
function getFindingKey(
  { code, level, subject, isCorroborated, causedBy }: Finding,
  heldBy: string | undefined,
): string {
  const marks = [isCorroborated && " corroborated", causedBy != null && " symptom", heldBy !== undefined && " held"];
  return `finding ${code} ${level} ${JSON.stringify(subject)}${marks.filter(Boolean).join("")}`;
}

/** Returns the canary's pauses that have begun or grown since the poll at `sinceMs`. A pause that grows keeps its row. */
export function convertPausesToEventRows(
  { clusterId, clientCheck }: Assessment,
  sinceMs: number,
): readonly EventIntervalRow[] {
  return (clientCheck?.canary?.pauses ?? [])
    .filter(({ untilMs }) => untilMs >= sinceMs)
    .map(({ fromMs, untilMs, service }) => ({
      clusterId,
      watchMs: 0,
      key: `pause ${service}`,
      fromMs,
      overMs: untilMs,
      told: { kind: "pause", service },
    }));
}

const minuteMs = 60_000;
const maxLineLength = 500;

/**
 * Converts log lines that match a known pattern to event history rows. Rows are keyed by minute, so rereading a line or
 * a repeated message adds no rows.
 */
export function convertLogLinesToEventRows(clusterId: string, lines: readonly LogLine[]): readonly EventIntervalRow[] {
  return lines
    .toSorted((one, other) => (one.at ?? 0) - (other.at ?? 0))
    .flatMap(({ member, at, text, explanation }): readonly EventIntervalRow[] => {
      if (at === null || explanation === null) return [];
      const atMs = Math.floor(at);
      const event: HistoryEvent = { kind: "log", member, ...explanation, atMs, text: text.slice(0, maxLineLength) };
      return [
        {
          clusterId,
          watchMs: 0,
          key: `log ${member} ${explanation.code}`,
          // Round the line's time down to the minute, so that repeated lines share one row. Lines that report a lost
          // leader are rounded to the second instead, so that two failovers within a minute get separate rows.
          fromMs: atMs - (atMs % (explanation.noticesLoss ? 1_000 : minuteMs)),
          overMs: atMs,
          told: event,
        },
      ];
    });
}
