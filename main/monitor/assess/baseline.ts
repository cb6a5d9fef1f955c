import type { HourlyMetricRange } from "../../../contract/model/history/metric-history";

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
  const { lastDay, sameTime } = selectComparableHours(hours, nowMs);
  const range = combineDays(new Map([...sameTime].map(([daysAgo, own]) => [daysAgo, mergeValueRanges(own)])));
  return range && { low: range.low, high: Math.max(range.high, findBurstHeight(lastDay)) };
}

/** Selects the hours of the last day, and those at this time on earlier days by the number of days ago. */
export function selectComparableHours(
  hours: readonly HourlyMetricRange[],
  nowMs: number,
): {
  readonly lastDay: readonly HourlyMetricRange[];
  readonly sameTime: ReadonlyMap<number, readonly HourlyMetricRange[]>;
} {
  const lastDay: HourlyMetricRange[] = [];
  const sameTime = new Map<number, readonly HourlyMetricRange[]>();
  for (const hour of hours) {
    const hoursAgo = Math.floor(nowMs / hourMs) - Math.floor(hour.atMs / hourMs);
    const daysAgo = Math.round(hoursAgo / 24);
    // The previous hour is left out, because it may hold the start of the change that is to be found.
    if (hoursAgo > 1 && hoursAgo <= 24) lastDay.push(hour);
    // Include the hour before and after, because scheduled jobs start slightly early or late and daylight saving time
    // shifts the clock.
    if (daysAgo >= 1 && Math.abs(hoursAgo - 24 * daysAgo) <= 1)
      sameTime.set(daysAgo, [...(sameTime.get(daysAgo) ?? []), hour]);
  }
  return { lastDay, sameTime };
}

/** A burst that came and went in this many hours of the last day is usual at any time of day. */
const minBurstHours = 4;

function findBurstHeight(hours: readonly HourlyMetricRange[]): number {
  const bursts = hours.filter(({ high, mean = high }) => high >= anomalyFactor * mean).map(({ high }) => high);
  return bursts.sort((one, other) => other - one)[minBurstHours - 1] ?? -Infinity;
}

function combineDays(byDaysAgo: ReadonlyMap<number, ValueRange>): ValueRange | null {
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
