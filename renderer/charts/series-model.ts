import { readNumber } from "../../contract/logic/balance-limits";
import type { Unit } from "../../contract/model/figure";
import { seriesId, type History, type HistoryPoint } from "../../contract/model/history";
import type { Metric } from "../../contract/logic/metrics";
import { gapsOf, type Span } from "./history-model";

export const levelSeries = seriesId({ kind: "level" });
/** The number of colours, and about as many lines as a reader can follow. */
export const maxLines = 8;
const maxRows = 240;

/** What a chart draws. It holds no current value, so a poll leaves it unchanged. */
export interface ChartSpec {
  readonly id: string;
  readonly labels: readonly string[];
  readonly unit: Unit;
  readonly limit: number | null;
  readonly lines: readonly { readonly subject: string; readonly series: string; readonly colour: number }[];
  /** The number of lines that did not fit. */
  readonly omitted: number;
}

/** Subjects by their current value, highest first. One without a value comes first: it may be the server that failed. */
export function rankSubjects({ lines }: Metric): readonly string[] {
  const rank = ({ figure }: Metric["lines"][number]): number =>
    figure.state === "none" ? -Number.MAX_VALUE : (readNumber(figure) ?? Number.MAX_VALUE);
  return lines.toSorted((one, other) => Math.sign(rank(other) - rank(one))).map(({ subject }) => subject);
}

/** `servers` gives each server the same colour in every chart, unless two lines of one chart would share it. */
export function specifyChart(metric: Metric, wanted: readonly string[], servers: readonly string[]): ChartSpec {
  const shown = new Set(wanted.slice(0, maxLines));
  const used = new Set<number>();
  const lines = metric.lines
    .filter(({ subject }) => shown.has(subject))
    .map(({ subject, series }) => {
      let colour = Math.max(0, servers.indexOf(subject)) % maxLines;
      while (used.has(colour)) colour = (colour + 1) % maxLines;
      used.add(colour);
      return { subject, series, colour };
    });
  const { id, labels, unit, limit } = metric;
  return { id, labels, unit, limit, lines, omitted: wanted.length - shown.size };
}

export function findPoints(history: History | null, series: string): readonly HistoryPoint[] {
  return history?.series.find((one) => one.series === series)?.points ?? [];
}

export interface ChartRow {
  readonly atMs: number;
  /** One per line; null if nothing was read, which breaks the line. */
  readonly values: readonly (number | null)[];
}

/**
 * One row per step in which the cluster was polled, and an empty row in each gap. All charts of a window get the same times,
 * so their tooltips stay aligned.
 */
export function buildRows(history: History, series: readonly string[], window: Span): readonly ChartRow[] {
  const { stepMs, gapMs } = history;
  const bucketMs = stepMs * Math.max(1, Math.ceil((window.untilMs - window.fromMs) / stepMs / maxRows));
  const averages = [levelSeries, ...series].map((name) => {
    const buckets = new Map<number, { sum: number; count: number }>();
    for (const { atMs, mean } of findPoints(history, name)) {
      if (atMs < window.fromMs || atMs > window.untilMs) continue;
      const startMs = Math.max(window.fromMs, Math.floor(atMs / bucketMs) * bucketMs);
      const { sum, count } = buckets.get(startMs) ?? { sum: 0, count: 0 };
      buckets.set(startMs, { sum: sum + mean, count: count + 1 });
    }
    return buckets;
  });
  const times = [...new Set(averages.flatMap((buckets) => [...buckets.keys()]))].sort((one, other) => one - other);
  return times.flatMap((atMs, at) => {
    const values = averages.slice(1).map((buckets) => {
      const bucket = buckets.get(atMs);
      return bucket === undefined ? null : bucket.sum / bucket.count;
    });
    const previousMs = times[at - 1] ?? atMs;
    const gap = { atMs: (previousMs + atMs) / 2, values: series.map(() => null) };
    return atMs - previousMs > Math.max(gapMs, 1.5 * bucketMs) ? [gap, { atMs, values }] : [{ atMs, values }];
  });
}

/** The times within the window in which the cluster was not polled. */
export function findGaps(history: History, window: Span): readonly Span[] {
  const polls = findPoints(history, levelSeries).filter(({ atMs }) => atMs >= window.fromMs && atMs <= window.untilMs);
  return gapsOf(polls, window, history.gapMs);
}

const dayMs = 86_400_000;
const hourMs = 3_600_000;
const minUsualDays = 3;

/**
 * The usual range of a series at a time: its lowest and highest value in that hour of the day on earlier days. The most extreme day
 * on each side is left out once five are known, so one incident does not become usual. Null with fewer than three days.
 */
export function indexUsualRange(week: readonly HistoryPoint[]): (atMs: number) => readonly [number, number] | null {
  const hours = new Map<number, { low: number; high: number }>();
  for (const { atMs, mean } of week) {
    const hour = Math.floor(atMs / hourMs);
    const { low, high } = hours.get(hour) ?? { low: mean, high: mean };
    hours.set(hour, { low: Math.min(low, mean), high: Math.max(high, mean) });
  }
  return (atMs) => {
    const days = [1, 2, 3, 4, 5, 6, 7].flatMap((ago) => hours.get(Math.floor((atMs - ago * dayMs) / hourMs)) ?? []);
    if (days.length < minUsualDays) return null;
    const skipped = days.length >= 5 ? 1 : 0;
    const low = days.map((day) => day.low).sort((one, other) => one - other)[skipped];
    const high = days.map((day) => day.high).sort((one, other) => other - one)[skipped];
    return low === undefined || high === undefined ? null : [low, high];
  };
}

/** The stored steps of the charts within the window, one row per line and step. A step without a reading has no row. */
export function listCsvRows(
  charts: readonly ChartSpec[],
  history: History,
  window: Span,
  label: (chart: ChartSpec) => string,
): (string | number)[][] {
  const rows = charts.flatMap((chart) =>
    chart.lines.flatMap(({ subject, series }) =>
      findPoints(history, series)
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
