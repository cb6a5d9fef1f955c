import {
  healthLevelsBestFirst,
  type MetricHistory,
  type MetricMinMeanMaxPoint,
} from "../../contract/model/history/metric-history";
import type { HealthSpan } from "../../contract/logic/history/health-spans";

export interface TimeSpan {
  readonly fromMs: number;
  readonly untilMs: number;
}

/**
 * Returns the intervals longer than `gapMs` that contain no points, including those before the first point and after
 * the last.
 */
export function findTimeGaps(
  points: readonly { readonly atMs: number }[],
  range: TimeSpan,
  gapMs: number,
): readonly TimeSpan[] {
  const edges = [range.fromMs, ...points.map(({ atMs }) => atMs), range.untilMs];
  return edges.flatMap((untilMs, at) => {
    const fromMs = edges[at - 1] ?? untilMs;
    return untilMs - fromMs > gapMs ? [{ fromMs, untilMs }] : [];
  });
}

/** Splits points into segments at each gap, so that no line is drawn across unmonitored time. */
export function splitAtGaps<T extends { readonly atMs: number }>(
  points: readonly T[],
  gapMs: number,
): readonly (readonly T[])[] {
  const found: T[][] = [];
  for (const point of points) {
    const last = found.at(-1);
    const before = last?.at(-1);
    if (last !== undefined && before !== undefined && point.atMs - before.atMs <= gapMs) last.push(point);
    else found.push([point]);
  }
  return found;
}

/** The time axis needs room for two ticks. */
const minChartSpanMs = 120_000;

/**
 * Returns the time range to chart. The requested span is shortened to the available history, so that a newly added
 * cluster's data fills the chart.
 */
export function getChartTimeSpan(history: MetricHistory, level: string, spanMs: number): TimeSpan {
  const { untilMs } = history;
  const first = history.series.find(({ series }) => series === level)?.points[0]?.atMs ?? untilMs;
  return { fromMs: Math.max(untilMs - spanMs, Math.min(first, untilMs - minChartSpanMs)), untilMs };
}

/** Merges consecutive points with the same health level into spans. Unmonitored time is not covered by any span. */
export function buildHealthLevelSpans(
  points: readonly MetricMinMeanMaxPoint[],
  stepMs: number,
  gapMs: number,
): readonly HealthSpan[] {
  const spans: HealthSpan[] = [];
  for (const { atMs, high } of points) {
    const level = healthLevelsBestFirst[high] ?? "unknown";
    const last = spans.at(-1);
    const joins = last !== undefined && atMs - last.untilMs <= gapMs;
    if (joins) spans[spans.length - 1] = { ...last, untilMs: last.level === level ? atMs + stepMs : atMs };
    if (!joins || last.level !== level) spans.push({ level, fromMs: atMs, untilMs: atMs + stepMs });
  }
  return spans;
}
