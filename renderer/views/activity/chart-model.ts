import { type ActivityMeasure, listMeasures } from "../../../contract/logic/activity-text";
import { type WaitKind, waitKinds } from "../../../contract/model/activity";
import type { ActivityReport, LoadByWait } from "../../../contract/model/activity-report";
import type { TimeInterval } from "../../../contract/model/history/event-history";
import { chooseAxisTicks } from "../../charts/axis-model";

const minuteMs = 60_000;
export const markerRowPx = 22;
export const bandLabelPx = 14;
const laneGapPx = 14;
const lineLanePx = 64;
const sessionLanePx = 118;
const legendRowPx = 19;
/** Without these, a stray failure or session would fill its lane. */
const lowestTops = { timePerRequestMs: 0.1, requestsPerSecond: 1, failedRatio: 0.05, activeSessions: 1 };

export interface Lane extends ActivityMeasure {
  readonly topPx: number;
  readonly bottomPx: number;
  /** The value at the top. Null if no step has a value. */
  readonly top: number | null;
}

/** A server that works and still has no value does not count that measure. */
function isReported({ steps }: ActivityReport, { field }: ActivityMeasure): boolean {
  const isIdle = steps.every(({ requestsPerSecond }) => requestsPerSecond !== null && requestsPerSecond < 0.1);
  return isIdle || field === "requestsPerSecond" || steps.some((step) => step[field] !== null);
}

/** Lays out up to three lanes. The last shows the sessions by wait or, for a server without sessions, its requests. */
export function layOutLanes(report: ActivityReport): readonly Lane[] {
  const measures = listMeasures(report).filter((measure) => isReported(report, measure));
  const fields = ["timePerRequestMs", "failedRatio", "activeSessions", "requestsPerSecond"] as const;
  const shown = fields.flatMap((field) => measures.find((one) => one.field === field) ?? []).slice(0, 3);
  const sessionsPx = Math.max(sessionLanePx, 44 + legendRowPx * listWaits(report).length);
  return shown.map((measure, at) => {
    const { field, unit } = measure;
    const startPx = markerRowPx + bandLabelPx + at * lineLanePx;
    const values = report.steps.flatMap((step) => step[field] ?? []);
    const top = chooseAxisTicks(Math.max(lowestTops[field], ...values), unit).at(-1) ?? null;
    const bottomPx = startPx + (field === "activeSessions" ? sessionsPx : lineLanePx);
    return { ...measure, topPx: startPx + laneGapPx, bottomPx, top: values.length === 0 ? null : top };
  });
}

export function listWaits({ steps }: ActivityReport): readonly WaitKind[] {
  return waitKinds.filter((wait) => steps.some(({ waits }) => wait in waits));
}

export function stackWaits(waits: LoadByWait): readonly { wait: WaitKind; amount: number; upTo: number }[] {
  let upTo = 0;
  return waitKinds.flatMap((wait) => {
    const amount = waits[wait] ?? 0;
    upTo += amount;
    return amount === 0 ? [] : { wait, amount, upTo };
  });
}

export function getStepMs({ steps }: ActivityReport): number {
  return Math.max(minuteMs, ...steps.map(({ fromMs, untilMs }) => untilMs - fromMs));
}

/** Lists the times without a record. The running minute is none: its first poll may still be to come. */
export function listGaps({ steps, window }: ActivityReport): readonly TimeInterval[] {
  return [window.fromMs, ...steps.map(({ untilMs }) => untilMs)]
    .map((fromMs, at) => ({ fromMs, untilMs: steps[at]?.fromMs ?? window.untilMs }))
    .filter(({ fromMs, untilMs }) => fromMs < untilMs && fromMs < window.untilMs - minuteMs);
}

/** The calm leaves out the troubles within it. */
export function listCalmParts({ calm, troubles }: ActivityReport): readonly TimeInterval[] {
  if (calm === null) return [];
  const within = troubles.filter(({ fromMs, untilMs }) => fromMs >= calm.fromMs && untilMs <= calm.untilMs);
  const starts = [calm.fromMs, ...within.map(({ untilMs }) => untilMs)];
  return starts.map((fromMs, at) => ({ fromMs, untilMs: within[at]?.fromMs ?? calm.untilMs }));
}

/** Returns the whole steps between two times, in either order. */
export function selectSteps(report: ActivityReport, oneMs: number, otherMs: number): TimeInterval {
  const { window } = report;
  const stepMs = getStepMs(report);
  const getStepStartMs = (atMs: number): number =>
    Math.floor(Math.max(window.fromMs, Math.min(window.untilMs - 1, atMs)) / stepMs) * stepMs;
  return {
    fromMs: Math.max(window.fromMs, getStepStartMs(Math.min(oneMs, otherMs))),
    untilMs: Math.min(window.untilMs, getStepStartMs(Math.max(oneMs, otherMs)) + stepMs),
  };
}

/** Moves a selection, or only its beginning, by some steps. Without one, the last step is selected. */
export function moveSelection(
  report: ActivityReport,
  selection: TimeInterval | undefined,
  stepCount: number,
  keepsEnd: boolean,
): TimeInterval {
  if (selection === undefined) return selectSteps(report, Infinity, Infinity);
  const shiftMs = stepCount * getStepMs(report);
  return selectSteps(report, selection.fromMs + shiftMs, selection.untilMs - 1 + (keepsEnd ? 0 : shiftMs));
}
