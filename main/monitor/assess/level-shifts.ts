import type { HourlyMetricRange } from "../../../contract/model/history/metric-history";
import type { DetectedProblem } from "../../engines/api/rules";
import { type ValueRange, computeMedian, selectComparableHours, mergeValueRanges } from "./baseline";
import { levelStepCount } from "./recent-level";
import type { RecentMetricSamples, ServerOrHostMetric } from "./watched-metrics";

/** A level must lie this fraction of the usual range's width outside that range, so a noisy metric must move further. */
const widthFraction = 0.25;
/** A nearly constant metric must still move by this fraction of the rise that its engine calls notable. */
const notableFraction = 0.1;
/** A new role brings a new level, which takes this long to enter the usual range. */
const roleSettleMs = 4 * 3_600_000;

const minDays = 2;
/** A reported shift lasts at least a third of an hour, so it moves that hour's mean by a third as much. */
const shiftsPerHour = 3;

export interface UsualLevel {
  /** The range of the hourly means, in the last day and at this time on earlier days. */
  readonly range: ValueRange;
  /** The means that an hour reaches if it holds all of a daily job, such as a backup, that spans two clock hours. */
  readonly daily: ValueRange;
}

/** Returns null if there is too little history. */
export function computeUsualLevel(hours: readonly HourlyMetricRange[], nowMs: number): UsualLevel | null {
  const { lastDay, sameTime } = selectComparableHours(hours, nowMs);
  if (sameTime.size < minDays) return null;
  const days = [...sameTime.values()];
  const means = [...lastDay, ...days.flat()].map(getMean);
  const findDailyExtreme = (sign: 1 | -1): number =>
    sign * computeMedian(days.map((day) => estimateJobLevel(day, sign)));
  return {
    range: { low: Math.min(...means), high: Math.max(...means) },
    daily: { low: findDailyExtreme(-1), high: findDailyExtreme(1) },
  };
}

function getMean({ low, high, mean }: HourlyMetricRange): number {
  return mean ?? (low + high) / 2;
}

/** Estimates the highest mean of any sixty minutes in these hours. A sign of -1 gives the lowest, negated. */
function estimateJobLevel(hours: readonly HourlyMetricRange[], sign: 1 | -1): number {
  const means = hours.map((hour) => sign * getMean(hour));
  const base = Math.min(...means);

  return means.reduce((sum, mean) => sum + mean - base, base);
}

/** Finds the metrics whose level over the last half hour has left its usual range, and reports the furthest one. */
export function findLevelShifts(
  metrics: readonly ServerOrHostMetric[],
  usual: ReadonlyMap<string, UsualLevel | null>,
  samples: RecentMetricSamples,
): readonly DetectedProblem[] {
  const shifts = metrics.flatMap(({ series, name, figure, notableRise, measuresWork, who }) => {
    const { range, daily } = usual.get(series) ?? {};
    const { level, takenAt = 0 } = samples.get(series)?.at(-1) ?? {};
    if (range === undefined || daily === undefined || level === undefined || figure.state !== "known") return [];
    if (level.steps.length < levelStepCount || takenAt - (level.roleChangedAtMs ?? -Infinity) < roleSettleMs) return [];
    // Most of the half hour must be outside, so each direction takes the middle value that is nearer to the range.
    const [lower = NaN, upper = NaN] = level.steps
      .slice(levelStepCount / 2)
      .map(({ mean }) => mean)
      .sort((one, other) => one - other)
      .slice(levelStepCount / 4 - 1);
    const margin = Math.max(widthFraction * (range.high - range.low), notableFraction * notableRise);
    // A regular job moves half an hour's level, but not the mean of a whole hour.
    const hourMean = level.steps.reduce((sum, { mean }) => sum + mean, 0) / levelStepCount;
    const hourly = mergeValueRanges([range, daily]);
    const rose = lower > range.high + margin && hourMean > hourly.high + margin / shiftsPerHour;
    const fell = upper < range.low - margin && hourMean < hourly.low - margin / shiftsPerHour && measuresWork;
    if (!rose && !fell) return [];
    const facts = {
      who,
      figure: name,
      unit: figure.unit,
      direction: rose ? "up" : "down",
      now: rose ? lower : upper,
      pastLow: range.low,
      pastHigh: range.high,
      margin,
    };
    return [{ facts, evidence: [figure.evidence], distance: (rose ? lower - range.high : range.low - upper) / margin }];
  });
  const [worst, ...others] = shifts.sort((one, other) => other.distance - one.distance);
  return worst === undefined
    ? []
    : [
        {
          subject: { kind: "cluster" },
          facts: { ...worst.facts, otherCount: others.length },
          evidence: worst.evidence,
        },
      ];
}
