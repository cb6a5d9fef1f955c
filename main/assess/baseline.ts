import type { HourlyMetricRange } from "../../contract/model/history/metric-history";

export interface ValueRange {
  readonly low: number;
  readonly high: number;
}

const hourMs = 3_600_000;
/** The minimum number of days of history needed to compute a baseline. */
const minBaselineDays = 3;
/**
 * A metric's normal range is computed only from days with today's weekday, such as past Mondays, once the history has
 * at least this many of them.
 */
const minSameWeekdays = 2;
/** A value must be at least 1.5 times the baseline to count as an anomaly. Smaller rises are normal on a busy day. */
const anomalyFactor = 1.5;

/**
 * Computes a metric's normal range for this time of day, excluding outlier days. If the history has at least two days
 * with the same weekday as today, only those days are used. Returns null if there is too little history.
 */
export function computeBaseline(hours: readonly HourlyMetricRange[], nowMs: number): ValueRange | null {
  const byDaysAgo = new Map<number, ValueRange>();
  for (const hour of hours) {
    const hoursAgo = Math.floor(nowMs / hourMs) - Math.floor(hour.atMs / hourMs);
    const daysAgo = Math.round(hoursAgo / 24);
    // Include the hour before and after, because scheduled jobs start slightly early or late and daylight saving time
    // shifts the clock.
    if (daysAgo < 1 || Math.abs(hoursAgo - 24 * daysAgo) > 1) continue;
    byDaysAgo.set(daysAgo, mergeValueRanges([hour, byDaysAgo.get(daysAgo) ?? hour]));
  }
  const weekdays = [...byDaysAgo].filter(([daysAgo]) => daysAgo % 7 === 0).map(([, range]) => range);
  if (weekdays.length >= minSameWeekdays) return getRangeWithoutOutliers(weekdays);
  return byDaysAgo.size < minBaselineDays
    ? null
    : mergeValueRanges([getRangeWithoutOutliers([...byDaysAgo.values()]), ...weekdays]);
}

/** Returns how many samples may be discarded as outliers: a quarter, or none if there are fewer than four. */
export function getMaxOutlierCount(count: number): number {
  return count < 4 ? 0 : Math.ceil(count / 4);
}

/** Returns the range that covers all samples except the highest outliers. */
export function getRangeWithoutOutliers(ranges: readonly ValueRange[]): ValueRange {
  const byHigh = ranges.toSorted((one, other) => one.high - other.high);
  return mergeValueRanges(byHigh.slice(0, byHigh.length - getMaxOutlierCount(byHigh.length)));
}

export function mergeValueRanges(ranges: readonly ValueRange[]): ValueRange {
  return { low: Math.min(...ranges.map(({ low }) => low)), high: Math.max(...ranges.map(({ high }) => high)) };
}

/** Returns the median; for an even count, the lower of the two middle values. */
export function computeMedian(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[Math.floor((values.length - 1) / 2)] ?? NaN;
}

export function exceedsBaseline(value: number, { high }: ValueRange, notableRise: number): boolean {
  return value >= anomalyFactor * high && value - high >= notableRise;
}
