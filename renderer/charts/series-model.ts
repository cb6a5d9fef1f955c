import { getNumericMetricValue } from "../../contract/logic/balance-limits";
import type { MetricUnit } from "../../contract/model/metric";
import {
  buildSeriesId,
  type MetricHistory,
  type MetricMinMeanMaxPoint,
} from "../../contract/model/history/metric-history";
import type { ChartMetric } from "../../contract/logic/chart-metrics";
import { findTimeGaps, type TimeSpan } from "./history-model";

export const healthLevelSeriesId = buildSeriesId({ kind: "level" });
/** The maximum number of lines per chart, which equals the number of available colours. */
export const maxChartLines = 8;
const maxRows = 240;

/** The definition of a chart. It contains no current values, so it does not change with each poll. */
export interface ChartSpec {
  readonly id: string;
  readonly labels: readonly string[];
  readonly unit: MetricUnit;
  readonly limit: number | null;
  readonly lines: readonly { readonly subject: string; readonly series: string; readonly colour: number }[];
  /** The number of lines omitted because of `maxChartLines`. */
  readonly omitted: number;
}

/**
 * Returns the names of a metric's chart lines (usually server names), highest current value first. Lines whose value
 * could not be read go before all others, because their server may have failed.
 */
export function sortChartLinesByValue({ lines }: ChartMetric): readonly string[] {
  const rank = ({ figure }: ChartMetric["lines"][number]): number =>
    figure.state === "none" ? -Number.MAX_VALUE : (getNumericMetricValue(figure) ?? Number.MAX_VALUE);
  return lines.toSorted((one, other) => Math.sign(rank(other) - rank(one))).map(({ subject }) => subject);
}

/**
 * Builds a chart definition for a metric and assigns the line colours. Each server has the same colour in every chart,
 * unless another line in the chart already uses that colour.
 */
export function buildChartSpec(
  metric: ChartMetric,
  subjects: readonly string[],
  servers: readonly string[],
): ChartSpec {
  const shown = new Set(subjects.slice(0, maxChartLines));
  const used = new Set<number>();
  const lines = metric.lines
    .filter(({ subject }) => shown.has(subject))
    .map(({ subject, series }) => {
      let colour = Math.max(0, servers.indexOf(subject)) % maxChartLines;
      while (used.has(colour)) colour = (colour + 1) % maxChartLines;
      used.add(colour);
      return { subject, series, colour };
    });
  const { id, labels, unit, limit } = metric;
  return { id, labels, unit, limit, lines, omitted: subjects.length - shown.size };
}

export function findSeriesPoints(history: MetricHistory | null, series: string): readonly MetricMinMeanMaxPoint[] {
  return history?.series.find((one) => one.series === series)?.points ?? [];
}

export interface ChartRow {
  readonly atMs: number;
  /** One value for each line of the chart. Null means that no value was recorded, and leaves a gap in that line. */
  readonly values: readonly (number | null)[];
}

/**
 * Converts metric history into chart rows by averaging the points in each time bucket. A row of nulls marks each
 * monitoring gap. Charts with the same time range get the same timestamps, so their tooltips line up.
 */
export function buildChartRows(
  history: MetricHistory,
  series: readonly string[],
  window: TimeSpan,
): readonly ChartRow[] {
  const { stepMs, gapMs } = history;
  const bucketMs = stepMs * Math.max(1, Math.ceil((window.untilMs - window.fromMs) / stepMs / maxRows));
  const firstBucket = Math.floor(window.fromMs / bucketMs);
  const averages = [healthLevelSeriesId, ...series].map((name) => {
    const buckets: ({ sum: number; count: number } | undefined)[] = [];
    for (const { atMs, mean } of findSeriesPoints(history, name)) {
      if (atMs < window.fromMs || atMs > window.untilMs) continue;
      const bucket = (buckets[Math.floor(atMs / bucketMs) - firstBucket] ??= { sum: 0, count: 0 });
      bucket.sum += mean;
      bucket.count += 1;
    }
    return buckets;
  });
  const getStartMs = (index: number): number => Math.max(window.fromMs, (firstBucket + index) * bucketMs);
  const indexes = Array.from({ length: Math.max(...averages.map(({ length }) => length)) }, (_, index) => index);
  const filled = indexes.filter((index) => averages.some((buckets) => buckets[index] !== undefined));
  return filled.flatMap((index, at) => {
    const atMs = getStartMs(index);
    const values = averages.slice(1).map((buckets) => {
      const bucket = buckets[index];
      return bucket === undefined ? null : bucket.sum / bucket.count;
    });
    const previousMs = getStartMs(filled[at - 1] ?? index);
    const gap = { atMs: (previousMs + atMs) / 2, values: series.map(() => null) };
    return atMs - previousMs > Math.max(gapMs, 1.5 * bucketMs) ? [gap, { atMs, values }] : [{ atMs, values }];
  });
}

/** Returns the intervals within the time window in which the cluster was not polled. */
export function findMonitoringGaps(history: MetricHistory, window: TimeSpan): readonly TimeSpan[] {
  const polls = findSeriesPoints(history, healthLevelSeriesId).filter(
    ({ atMs }) => atMs >= window.fromMs && atMs <= window.untilMs,
  );
  return findTimeGaps(polls, window, history.gapMs);
}

const dayMs = 86_400_000;
const hourMs = 3_600_000;
const minBaselineDays = 3;

/**
 * Returns a function that gives a metric's normal range at a given time: its minimum and maximum at the same hour on
 * the previous seven days. With five or more days of data, the highest and lowest day are ignored as outliers. With
 * fewer than three days, the function returns null.
 */
export function createUsualRangeLookup(
  week: readonly MetricMinMeanMaxPoint[],
): (atMs: number) => readonly [number, number] | null {
  const hours = new Map<number, { low: number; high: number }>();
  for (const { atMs, mean } of week) {
    const hour = Math.floor(atMs / hourMs);
    const { low, high } = hours.get(hour) ?? { low: mean, high: mean };
    hours.set(hour, { low: Math.min(low, mean), high: Math.max(high, mean) });
  }
  return (atMs) => {
    const days = [1, 2, 3, 4, 5, 6, 7].flatMap((ago) => hours.get(Math.floor((atMs - ago * dayMs) / hourMs)) ?? []);
    if (days.length < minBaselineDays) return null;
    const skipped = days.length >= 5 ? 1 : 0;
    const low = days.map((day) => day.low).sort((one, other) => one - other)[skipped];
    const high = days.map((day) => day.high).sort((one, other) => other - one)[skipped];
    return low === undefined || high === undefined ? null : [low, high];
  };
}

/** Returns a metric's usual range for each hour of the time window that has one. */
export function listUsualRanges(
  week: readonly MetricMinMeanMaxPoint[],
  window: TimeSpan,
): readonly (TimeSpan & { readonly low: number; readonly high: number })[] {
  const findRange = createUsualRangeLookup(week);
  const firstHour = Math.floor(window.fromMs / hourMs);
  const hourCount = Math.ceil(window.untilMs / hourMs) - firstHour;
  return Array.from({ length: hourCount }, (_, at) => (firstHour + at) * hourMs).flatMap((startMs) => {
    const range = findRange(startMs);
    if (range === null) return [];
    const [fromMs, untilMs] = [Math.max(startMs, window.fromMs), Math.min(startMs + hourMs, window.untilMs)];
    return [{ fromMs, untilMs, low: range[0], high: range[1] }];
  });
}

/**
 * Converts the charts' samples within the time window to CSV rows, one row for each series and timestamp. Timestamps
 * without a value are omitted.
 */
export function listCsvRows(
  charts: readonly ChartSpec[],
  history: MetricHistory,
  window: TimeSpan,
  label: (chart: ChartSpec) => string,
): (string | number)[][] {
  const rows = charts.flatMap((chart) =>
    chart.lines.flatMap(({ subject, series }) =>
      findSeriesPoints(history, series)
        .filter(({ atMs }) => atMs >= window.fromMs && atMs <= window.untilMs)
        .map(({ atMs, low, mean, high }) => [
          new Date(atMs).toISOString(),
          label(chart),
          subject,
          chart.unit === "duration" ? "ms" : chart.unit,
          mean,
          low,
          high,
        ]),
    ),
  );
  return [["time", "metric", "subject", "unit", "mean", "min", "max"], ...rows];
}
