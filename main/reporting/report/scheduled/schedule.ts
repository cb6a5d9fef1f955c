import { getUtcOffsetMs, toInstantMs } from "../../../../contract/i18n/time-zone";
import type { ReportSchedule } from "../../../../contract/model/alerts";
import type { TimeInterval } from "../../../../contract/model/history/event-history";

const [hourMs, dayMs] = [3_600_000, 86_400_000];
/** The first day of the epoch was a Thursday. */
const firstMonday = 4;

/** Returns the latest time, at or before `nowMs`, at which a report was due. */
export function findLastDueMs({ frequency, hour, timeZone }: ReportSchedule, nowMs: number): number {
  for (let day = Math.floor((nowMs + getUtcOffsetMs(nowMs, timeZone)) / dayMs); ; day -= 1) {
    const dueMs = toInstantMs(day * dayMs + hour * hourMs, timeZone);
    if (dueMs <= nowMs && (frequency === "daily" || (day - firstMonday) % 7 === 0)) return dueMs;
  }
}

/** Returns the period that ends at `untilMs`. Scheduled periods follow each other without a gap, also when the clocks change. */
export function getPeriodEndingAt(schedule: ReportSchedule, untilMs: number): TimeInterval {
  const isScheduled = findLastDueMs(schedule, untilMs) === untilMs;
  return {
    fromMs: isScheduled
      ? findLastDueMs(schedule, untilMs - 1)
      : untilMs - (schedule.frequency === "daily" ? 1 : 7) * dayMs,
    untilMs,
  };
}
