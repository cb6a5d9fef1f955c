import type { HourRange } from "../../contract/model/history";

export interface Range {
  readonly low: number;
  readonly high: number;
}

const hourMs = 3_600_000;
/** Fewer days are not enough to establish a daily pattern. */
const leastDays = 3;
/** With this many samples of the same weekday, other weekdays are ignored. */
const enoughWeekdays = 2;
/** A value 25% above the baseline is just a busy day, so an anomaly starts at 50%. */
const oddFactor = 1.5;

/**
 * Returns a metric's normal range for this time of day. Once the same weekday has two samples, only those are used;
 * until then, most days and that weekday are combined. Outlier days are excluded. Returns null if there is too little
 * history.
 */
export function usualAt(hours: readonly HourRange[], nowMs: number): Range | null {
  const byDaysAgo = new Map<number, Range>();
  for (const hour of hours) {
    const hoursAgo = Math.floor(nowMs / hourMs) - Math.floor(hour.atMs / hourMs);
    const daysAgo = Math.round(hoursAgo / 24);
    // Include the hour before and after, because scheduled jobs start slightly early or late and daylight saving time
    // shifts the clock.
    if (daysAgo < 1 || Math.abs(hoursAgo - 24 * daysAgo) > 1) continue;
    byDaysAgo.set(daysAgo, widest([hour, byDaysAgo.get(daysAgo) ?? hour]));
  }
  const weekdays = [...byDaysAgo].filter(([daysAgo]) => daysAgo % 7 === 0).map(([, range]) => range);
  if (weekdays.length >= enoughWeekdays) return most(weekdays);
  return byDaysAgo.size < leastDays ? null : widest([most([...byDaysAgo.values()]), ...weekdays]);
}

/** Returns how many samples may be discarded as outliers: a quarter, or none if there are fewer than four. */
export function outliers(count: number): number {
  return count < 4 ? 0 : Math.ceil(count / 4);
}

/** Returns the range that covers all samples except the highest outliers. */
export function most(ranges: readonly Range[]): Range {
  const byHigh = ranges.toSorted((one, other) => one.high - other.high);
  return widest(byHigh.slice(0, byHigh.length - outliers(byHigh.length)));
}

export function widest(ranges: readonly Range[]): Range {
  return { low: Math.min(...ranges.map(({ low }) => low)), high: Math.max(...ranges.map(({ high }) => high)) };
}

/** Returns the median; for an even count, the lower of the two middle values. */
export function median(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[Math.floor((values.length - 1) / 2)] ?? NaN;
}

export function isAbove(value: number, { high }: Range, notableRise: number): boolean {
  return value >= oddFactor * high && value - high >= notableRise;
}
