// Chooses the minutes to compare. Whether a minute was calm was judged when it was recorded.
import { rankBy } from "../../../contract/logic/activity";
import { groupBy } from "../../../contract/logic/lists";
import type { ActivitySpan } from "../../../contract/model/activity";
import type { TimeInterval } from "../../../contract/model/history/event-history";

export const minuteMs = 60_000;

export function widenToMinutes({ fromMs, untilMs }: TimeInterval): TimeInterval {
  return { fromMs: Math.floor(fromMs / minuteMs) * minuteMs, untilMs: Math.ceil(untilMs / minuteMs) * minuteMs };
}

export function selectMinutes(minutes: readonly ActivitySpan[], { fromMs, untilMs }: TimeInterval): ActivitySpan[] {
  return minutes.filter(({ startMs }) => startMs >= fromMs && startMs < untilMs);
}

export function findExtent(minutes: readonly ActivitySpan[]): TimeInterval | null {
  const first = minutes.at(0);
  const last = minutes.at(-1);
  return first === undefined || last === undefined ? null : { fromMs: first.startMs, untilMs: last.startMs + minuteMs };
}

export const isCalm = ({ troubles }: ActivitySpan): boolean => troubles.length === 0;

/** An overloaded server may not answer for this long without its trouble being over. */
const maxSilenceMs = 5 * minuteMs;

export function listTroubles(minutes: readonly ActivitySpan[]): TimeInterval[] {
  const troubles: TimeInterval[] = [];
  let open: TimeInterval | null = null;
  for (const minute of minutes) {
    if (isCalm(minute)) {
      open = null;
      continue;
    }
    if (open === null || minute.startMs - open.untilMs > maxSilenceMs) {
      open = { fromMs: minute.startMs, untilMs: minute.startMs };
      troubles.push(open);
    }
    open.untilMs = minute.startMs + minuteMs;
  }
  return troubles;
}

/**
 * Leaves out the minutes in which a trouble began and ended, as long as another remains. Their calm seconds can hold more
 * requests than all the rest, and would hide the slow ones in the mean.
 */
export function dropMixedMinutes(minutes: readonly ActivitySpan[], isOngoing: boolean): readonly ActivitySpan[] {
  if (isOngoing) return minutes.length > 1 ? minutes.slice(1) : minutes;
  return minutes.length > 2 ? minutes.slice(1, -1) : minutes;
}

/** Returns the cause that a finished trouble's findings named for longest. Its last minute may show the repair instead. */
export function findLastingCause(minutes: readonly ActivitySpan[]): ActivitySpan["cause"] {
  const causes = minutes.flatMap(({ cause }) => cause ?? []);
  const beforeRepair = causes.length > 1 ? causes.slice(0, -1) : causes;
  const groups = groupBy(beforeRepair.toReversed(), ({ code }) => code);
  return rankBy(groups, ({ length }) => length)[0]?.[0];
}
