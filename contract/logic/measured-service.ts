// Puts what a canary measured in place of what the polls inferred.
import { createMessage, type Message } from "../i18n/message";
import type { EventActivePeriod, HistoryEvent, TimeInterval } from "../model/history/event-history";
import { intervalsOverlap } from "../model/history/event-history";
import type { RunRecord } from "../model/recovery";
import { settleMs } from "./run-effects";

type LevelEvent = Extract<HistoryEvent, { kind: "level" }>;
type Verdict = Pick<LevelEvent, "plannedWork" | "isUnplanned">;

interface Pause extends TimeInterval {
  readonly service: LevelEvent["service"];
  readonly verdict: Verdict;
}

/** A pause is dated from the middle between two writes, which can be just before the step that caused it. */
const onsetToleranceMs = 1_000;

/** `recorded` is the history as it was stored, and `reviewed` the same with its other corrections. */
export function applyMeasurements(
  recorded: readonly EventActivePeriod[],
  reviewed: readonly EventActivePeriod[],
  runs: readonly RunRecord[],
): readonly EventActivePeriod[] {
  const measured = listMeasuredIntervals(recorded);
  const pauses = recorded.flatMap(({ told, fromMs, untilMs }): Pause | [] =>
    told.kind === "pause"
      ? { fromMs, untilMs, service: told.service, verdict: judgePause({ fromMs, untilMs }, recorded, runs) }
      : [],
  );
  if (measured.length + pauses.length === 0) return reviewed;
  return reviewed.flatMap((one) => {
    const { told } = one;
    if (told.kind !== "level") return told.kind === "pause" ? [] : one;
    const isNear = (interval: TimeInterval): boolean => intervalsOverlap(interval, one);
    const [ownPauses, ownMeasured] = [pauses.filter(isNear), measured.filter(isNear)];
    return split(one, [...ownPauses, ...ownMeasured]).map((part) => ({
      ...part,
      told: correctLevel(told, (part.fromMs + part.untilMs) / 2, ownPauses, ownMeasured),
    }));
  });
}

export function listMeasuredIntervals(episodes: readonly EventActivePeriod[]): readonly TimeInterval[] {
  return episodes.filter(({ told }) => told.kind === "level" && told.isMeasured === true);
}

function split(episode: EventActivePeriod, intervals: readonly TimeInterval[]): readonly EventActivePeriod[] {
  const edgesMs = intervals.flatMap(({ fromMs, untilMs }) => [fromMs, untilMs]);
  const innerMs = [...new Set(edgesMs)]
    .filter((atMs) => atMs > episode.fromMs && atMs < episode.untilMs)
    .sort((one, other) => one - other);
  return [episode.fromMs, ...innerMs].map((fromMs, at) => {
    const untilMs = innerMs[at];
    return untilMs === undefined ? { ...episode, fromMs } : { ...episode, fromMs, untilMs, end: "over" };
  });
}

function correctLevel(
  told: LevelEvent,
  atMs: number,
  pauses: readonly Pause[],
  measured: readonly TimeInterval[],
): LevelEvent {
  const covers = ({ fromMs, untilMs }: TimeInterval): boolean => fromMs <= atMs && atMs <= untilMs;
  const isMeasured = measured.some(covers);
  const covering = pauses.filter(covers);
  const pause = covering.find(({ service }) => service === "none") ?? covering[0];
  if (pause === undefined) return isMeasured ? { ...told, service: "all", isMeasured } : told;
  const { plannedWork: _work, isUnplanned: _isUnplanned, ...rest } = told;
  const service = !isMeasured && told.service === "none" ? "none" : pause.service;
  return { ...rest, service, ...(hasVerdict(told) ? selectVerdict(told) : pause.verdict), isMeasured: true };
}

function hasVerdict({ level, service, plannedWork, isUnplanned }: LevelEvent): boolean {
  return (level === "critical" || service !== "all") && (plannedWork !== undefined || isUnplanned === true);
}

function selectVerdict({ plannedWork, isUnplanned }: LevelEvent): Verdict {
  return { ...(plannedWork && { plannedWork }), ...(isUnplanned && { isUnplanned }) };
}

/** The polls' own verdict decides. A pause that no poll saw is planned if an operator's work spans it. */
function judgePause(pause: TimeInterval, recorded: readonly EventActivePeriod[], runs: readonly RunRecord[]): Verdict {
  const during = recorded.filter((one) => intervalsOverlap(one, pause));
  const troubled = during.flatMap(({ told }) => (told.kind === "level" && hasVerdict(told) ? told : []));
  const seen = troubled.find(({ plannedWork }) => plannedWork === undefined) ?? troubled[0];
  if (seen !== undefined) return selectVerdict(seen);
  const plannedWork = findRunWork(pause, runs) ?? findMaintenanceWork(pause, during);
  return plannedWork === undefined ? { isUnplanned: true } : { plannedWork };
}

function findRunWork({ fromMs, untilMs }: TimeInterval, runs: readonly RunRecord[]): Message | undefined {
  const run = runs.find(
    ({ isAutomatic, approvedAt, endedAt }) =>
      isAutomatic !== true &&
      approvedAt <= fromMs + onsetToleranceMs &&
      untilMs <= (endedAt ?? Infinity) + settleMs &&
      fromMs <= (endedAt ?? Infinity),
  );
  return run && createMessage("assess/work.run", { operator: run.operator });
}

function findMaintenanceWork({ fromMs }: TimeInterval, during: readonly EventActivePeriod[]): Message | undefined {
  const findings = during.flatMap((one) =>
    one.told.kind === "finding" && one.fromMs <= fromMs ? one.told.finding : [],
  );
  const window = findings.find(({ code }) => code === "assess/InMaintenance");
  return window && createMessage("assess/work.maintenance", { reason: window.facts["reason"] ?? "" });
}
