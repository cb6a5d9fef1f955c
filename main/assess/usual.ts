import type { HourRange } from "../../contract/model/history";

export interface Range {
  readonly low: number;
  readonly high: number;
}

const hourMs = 3_600_000;
/** Fewer know no time of day from another. */
const leastDays = 3;
/** So many of one weekday speak for it alone. */
const enoughWeekdays = 2;
/** A quarter more than usual is a busy day. */
const oddFactor = 1.5;

/**
 * Pure. What a figure was around this time of day: on this weekday once two of them are known, until then on most days and on this weekday.
 * What was odd once does not become usual by that. Null where too few days tell it.
 */
export function usualAt(hours: readonly HourRange[], nowMs: number): Range | null {
  const byDaysAgo = new Map<number, Range>();
  for (const hour of hours) {
    const hoursAgo = Math.floor(nowMs / hourMs) - Math.floor(hour.atMs / hourMs);
    const daysAgo = Math.round(hoursAgo / 24);
    // An hour before and after: what begins at a full hour does so a moment early or late, and clocks are moved in spring and autumn.
    if (daysAgo < 1 || Math.abs(hoursAgo - 24 * daysAgo) > 1) continue;
    byDaysAgo.set(daysAgo, widest([hour, byDaysAgo.get(daysAgo) ?? hour]));
  }
  const weekdays = [...byDaysAgo].filter(([daysAgo]) => daysAgo % 7 === 0).map(([, range]) => range);
  if (weekdays.length >= enoughWeekdays) return most(weekdays);
  return byDaysAgo.size < leastDays ? null : widest([most([...byDaysAgo.values()]), ...weekdays]);
}

/** How many of them may stand out without making it usual: a quarter, and nobody among few. */
export function outliers(count: number): number {
  return count < 4 ? 0 : Math.ceil(count / 4);
}

/** Pure. What all but the highest of them keep to. */
export function most(ranges: readonly Range[]): Range {
  const byHigh = ranges.toSorted((one, other) => one.high - other.high);
  return widest(byHigh.slice(0, byHigh.length - outliers(byHigh.length)));
}

export function widest(ranges: readonly Range[]): Range {
  return { low: Math.min(...ranges.map(({ low }) => low)), high: Math.max(...ranges.map(({ high }) => high)) };
}

/** Pure. The middle one; of an even number the lower of the two. */
export function median(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[Math.floor((values.length - 1) / 2)] ?? NaN;
}

export function isAbove(value: number, { high }: Range, notableRise: number): boolean {
  return value >= oddFactor * high && value - high >= notableRise;
}
