// What the chart of a first page shows, and its scales.
import type { TimeInterval } from "../../../../contract/model/history/event-history";
import type { MetricMeanMaxPoint } from "../../../../contract/model/history/metric-history";
import type { MetricTrend, Report } from "../../../../contract/model/history/report";
import type { ReportFormatter } from "../formatter";
import type { CellGrid } from "./health-strip";

const [hourMs, dayMs] = [3_600_000, 86_400_000];
export const maxFleetStrips = 8;

export type Scale = (value: number) => number;

export function createTimeScale({ fromMs, untilMs }: TimeInterval, left: number, right: number): Scale {
  return (atMs) => left + Math.min(1, Math.max(0, (atMs - fromMs) / Math.max(1, untilMs - fromMs))) * (right - left);
}

export function nameTrend({ translateMessage }: ReportFormatter, { labels }: MetricTrend): string {
  return labels.map((code) => translateMessage({ code, facts: {} })).join(" · ");
}

export function findLeadTrend({ trends }: Report): MetricTrend | undefined {
  return trends?.metrics.find(({ points }) => points.length > 1);
}

/** Returns round values from zero to at least `highest`. Sizes are round in their binary unit, and times in theirs. */
export function chooseTicks(highest: number, unit: MetricTrend["unit"], maxSteps: number): readonly number[] {
  if (highest === 0) return [0, 1];
  const roughStep = highest / maxSteps;
  const bases =
    unit === "duration"
      ? [1, 1_000, 60_000, hourMs, dayMs]
      : unit.startsWith("bytes")
        ? [0, 10, 20, 30, 40].map((power) => 2 ** power)
        : [];
  const base = bases.findLast((one) => one <= roughStep) ?? 1;
  const magnitude = base * 10 ** Math.floor(Math.log10(roughStep / base));
  const fitting = ([1, 2, 5].find((factor) => factor * magnitude >= roughStep) ?? 10) * magnitude;
  // Smaller steps would get the same label.
  const step = Math.max(fitting, unit === "ratio" || unit === "duration" ? 0.01 : unit === "per-second" ? 0.1 : 1);
  return Array.from({ length: Math.ceil(highest / step) + 1 }, (_, at) => at * step);
}

export function splitAtGaps(points: readonly MetricMeanMaxPoint[], gapMs: number): readonly MetricMeanMaxPoint[][] {
  const runs: MetricMeanMaxPoint[][] = [];
  for (const point of points) {
    const run = runs.at(-1);
    if (run !== undefined && point.atMs - (run.at(-1)?.atMs ?? 0) <= gapMs) run.push(point);
    else runs.push([point]);
  }
  return runs;
}

export function chooseTimeLabels(
  { time, day }: ReportFormatter,
  { stepMs, cells }: CellGrid,
  maxLabels: number,
): readonly { readonly atMs: number; readonly text: string }[] {
  const whole = cells.filter(({ fromMs, untilMs }) => untilMs - fromMs > 0.9 * stepMs);
  const isDays = stepMs >= 3 * hourMs;
  const candidates = whole.filter(({ fromMs }) =>
    isDays ? time(fromMs) === "00:00" : stepMs >= 60_000 || fromMs % 60_000 === 0,
  );
  const every = Math.ceil(candidates.length / maxLabels);
  return candidates
    .filter((_, at) => at % every === 0)
    .map(({ fromMs, untilMs }) => ({
      atMs: stepMs === dayMs ? (fromMs + untilMs) / 2 : fromMs,
      text: isDays ? day(fromMs) : time(fromMs),
    }));
}
