import { getActiveSessions, getRequestsPerSecond, mergeSpans, sumBy } from "../../../contract/logic/activity";
import { groupBy } from "../../../contract/logic/lists";
import { type ActivitySpan, type SessionRow, waitKinds } from "../../../contract/model/activity";
import type { ActivityFigures, LoadByWait } from "../../../contract/model/activity-report";
import type { TimeInterval } from "../../../contract/model/history/event-history";
import { describeCalm, getShare, getTimeWithUnfinishedMs, minActiveSessions } from "../assess/activity/calm";
import { findExtent, minuteMs } from "./periods";

const stepLengthsMs = [1, 2, 5, 10, 30].map((minutes) => minutes * minuteMs);
const longestStepMs = 60 * minuteMs;
const maxSteps = 200;

export function computeFigures(span: ActivitySpan, { fromMs, untilMs }: TimeInterval): ActivityFigures {
  return {
    fromMs,
    untilMs,
    requestsPerSecond: getRequestsPerSecond(span),
    timePerRequestMs: computeTimePerRequestMs(span),
    failedRatio: computeFailedRatio(span),
    activeSessions: getActiveSessions(span),
    waits: divideByWait(span.sessions, span.sampledMs),
  };
}

/** The calm has the medians against which the findings were judged, or means if it is too short for them. */
export function computeCalmFigures(minutes: readonly ActivitySpan[]): ActivityFigures | null {
  const calm = describeCalm(minutes);
  const extent = findExtent(minutes);
  if (extent === null) return null;
  const means = computeFigures(mergeSpans(minutes), extent);
  if (calm === null) return means;
  return {
    ...means,
    requestsPerSecond: means.requestsPerSecond === null ? null : calm.requestsPerSecond,
    timePerRequestMs: calm.timePerRequestMs,
    failedRatio: means.failedRatio === null ? null : calm.failureShare,
  };
}

/** A server without requests has no time per request, unless sessions are stuck throughout. Nor has one whose samples caught none. */
function computeTimePerRequestMs(span: ActivitySpan): number | null {
  const active = getActiveSessions(span) ?? 0;
  if (span.requests === null || (span.requests < 1 && active < minActiveSessions)) return null;
  if (span.requests < 1) return span.observedMs;
  return span.busyMs === null && active === 0 ? null : getTimeWithUnfinishedMs(span);
}

function computeFailedRatio(span: ActivitySpan): number | null {
  if (span.failures === null || span.requests === null) return null;
  const share = getShare(span, span.failures);
  return span.requests < 1 && share === 0 ? null : share;
}

export function divideByWait(rows: readonly SessionRow[], sampledMs: number): LoadByWait {
  const waits: LoadByWait = {};
  for (const wait of waitKinds) {
    const activeMs = sumBy(rows, (row) => (row.wait === wait ? row.activeMs : 0));
    if (activeMs > 0) waits[wait] = activeMs / sampledMs;
  }
  return waits;
}

export function computeSteps(minutes: readonly ActivitySpan[], window: TimeInterval): ActivityFigures[] {
  const stepMs = stepLengthsMs.find((one) => (window.untilMs - window.fromMs) / one <= maxSteps) ?? longestStepMs;
  const getStepStartMs = ({ startMs }: ActivitySpan): number => Math.floor(startMs / stepMs) * stepMs;
  return groupBy(minutes, (minute) => String(getStepStartMs(minute))).map((same) => {
    const startMs = getStepStartMs(same[0]);
    const step = { fromMs: Math.max(window.fromMs, startMs), untilMs: Math.min(window.untilMs, startMs + stepMs) };
    return computeFigures(mergeSpans(same), step);
  });
}
