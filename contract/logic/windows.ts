// Decides when maintenance windows are open, and applies changes to them.
import { getUtcOffsetMs, toInstantMs } from "../i18n/time-zone";
import type { TimeInterval } from "../model/history/event-history";
import { weekdays, type MaintenanceWindow, type Recurrence, type WindowChange } from "../model/windows";

const dayMs = 86_400_000;
/** The first day of the epoch was a Thursday. */
const epochWeekday = 3;

function findLastStartMs({ days, at, timeZone }: Recurrence, nowMs: number): number {
  const timeOfDayMs = Date.parse(`1970-01-01T${at}Z`);
  for (let day = Math.floor((nowMs + getUtcOffsetMs(nowMs, timeZone)) / dayMs); ; day -= 1) {
    if (!days.some((name) => name === weekdays.at((day + epochWeekday) % 7))) continue;
    const startMs = toInstantMs(day * dayMs + timeOfDayMs, timeZone);
    if (startMs <= nowMs) return startMs;
  }
}

/** Returns the occurrence that is open now, or null. */
export function findOpenInterval(
  { sinceMs, forMs, recurrence }: MaintenanceWindow,
  nowMs: number,
): TimeInterval | null {
  const fromMs = recurrence === null ? sinceMs : findLastStartMs(recurrence, nowMs);
  const untilMs = fromMs + forMs;
  return fromMs >= sinceMs && nowMs < untilMs ? { fromMs, untilMs } : null;
}

export function dropExpiredWindows(windows: readonly MaintenanceWindow[], nowMs: number): MaintenanceWindow[] {
  return windows.filter((one) => one.recurrence !== null || findOpenInterval(one, nowMs) !== null);
}

/** The order of the days does not matter. */
export function identifySchedule({ days, at, timeZone }: Recurrence): string {
  return `${weekdays.filter((day) => days.includes(day)).join()} ${at} ${timeZone}`;
}

function dropSchedule(windows: readonly MaintenanceWindow[], dropped: Recurrence): MaintenanceWindow[] {
  return windows.filter(
    ({ recurrence }) => recurrence === null || identifySchedule(recurrence) !== identifySchedule(dropped),
  );
}

/** Applies a change to the unexpired windows of one host or cluster. */
export function changeWindows(
  windows: readonly MaintenanceWindow[],
  change: WindowChange,
  { node, operator, nowMs }: Pick<MaintenanceWindow, "node" | "operator"> & { readonly nowMs: number },
): MaintenanceWindow[] {
  const single = windows.filter(({ recurrence }) => recurrence === null);
  const recurring = windows.filter(({ recurrence }) => recurrence !== null);
  if (change.kind === "stop-recurring") return change.recurrence ? dropSchedule(windows, change.recurrence) : single;
  if (change.kind === "end")
    return recurring.map((one) => (findOpenInterval(one, nowMs) === null ? one : { ...one, sinceMs: nowMs }));

  const { forMs, recurrence, reason } = change;
  if (recurrence !== null)
    return [
      ...dropSchedule(windows, recurrence),
      { node, operator, reason, recurrence, forMs, sinceMs: nowMs - forMs },
    ];
  // An extended window keeps its start, so that what began during it is still expected.
  const sinceMs = Math.min(nowMs, ...windows.map((one) => findOpenInterval(one, nowMs)?.fromMs ?? nowMs));
  return [...recurring, { node, operator, reason, recurrence, sinceMs, forMs: nowMs + forMs - sinceMs }];
}
