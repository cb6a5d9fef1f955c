import { readFacts } from "../../../contract/i18n/facts";
import type { Disk, DiskSpace } from "../../../contract/model/disk";
import type { CapacityFacts } from "../../../contract/model/finding-facts";
import type { DailyMetricMean } from "../../../contract/model/history/metric-history";
import type { CommonFindingGroup } from "../../engines/api/findings";
import type { DetectedProblem } from "../../engines/api/rules";
import { filterMemberAndHostMetrics, type ServerOrHostMetric, type ClusterMetrics } from "./watched-metrics";

const dayMs = 86_400_000;
/**
 * The minimum number of days needed for a forecast. With fewer, a cycle of growth and cleanup could be mistaken for a
 * trend.
 */
const minTrendDays = 4;
const horizonMs = 30 * dayMs;
const urgentWithinMs = 2 * dayMs;
/** A day is used for the forecast only if readings cover at least this fraction of it. */
const minDayCoverage = 0.5;

/** The daily means of each series over the last few days. */
export type DailyMeansBySeries = ReadonlyMap<string, readonly DailyMetricMean[]>;

export interface CapacityForecast {
  readonly perDay: number;
  /**
   * The estimated time until the capacity is full, at the median growth rate. The earliest and latest estimates use the
   * upper and lower quartile of the growth rate.
   */
  readonly inMs: number;
  readonly earliestMs: number;
  readonly latestMs: number;
}

/** Forecasts when a resource will be full. Returns null unless it grows steadily and fills within 30 days. */
export function forecastCapacity(days: readonly DailyMetricMean[], usedRatio: number): CapacityForecast | null {
  const forecast = extrapolate(days, usedRatio);
  return typeof forecast === "string" || forecast.inMs > horizonMs ? null : forecast;
}

export function addDiskGrowth(disk: DiskSpace, days: readonly DailyMetricMean[]): Disk {
  const forecast = extrapolate(days, disk.usedRatio);
  if (typeof forecast === "string") return { ...disk, growth: forecast };
  const { perDay, inMs } = roundForecast(forecast);
  return { ...disk, growth: { bytesPerDay: Math.round(perDay * disk.sizeBytes), fullInMs: inMs } };
}

/** The rate is the median slope between all pairs of daily means (Theil-Sen), so one unusual day does not distort it. */
function extrapolate(days: readonly DailyMetricMean[], usedRatio: number): CapacityForecast | "unmeasured" | "none" {
  const means = days
    .filter(({ coverage }) => coverage >= minDayCoverage)
    .toSorted((one, other) => other.daysAgo - one.daysAgo);
  if (means.length < minTrendDays) return "unmeasured";
  if (isCleanedUp(means)) return "none";
  const slopes = means
    .flatMap((one, at) => means.slice(at + 1).map((later) => (later.mean - one.mean) / (one.daysAgo - later.daysAgo)))
    .toSorted((one, other) => one - other);
  const at = (share: number): number => slopes[Math.round(share * (slopes.length - 1))] ?? 0;
  const [lowSlope, perDay, highSlope] = [at(1 / 4), at(1 / 2), at(3 / 4)];
  if (lowSlope <= 0) return "none";
  const left = Math.max(0, 1 - usedRatio);
  const inMs = (left / perDay) * dayMs;
  return { perDay, inMs, earliestMs: (left / highSlope) * dayMs, latestMs: (left / lowSlope) * dayMs };
}

/**
 * Returns true if at least half of a resource's recent growth was later freed. That pattern suggests regular cleanup
 * rather than steady growth.
 */
function isCleanedUp(means: readonly DailyMetricMean[]): boolean {
  const steps = means.slice(1).map(({ mean }, at) => mean - (means[at]?.mean ?? mean));
  const total = (sign: 1 | -1): number => steps.reduce((sum, one) => sum + Math.max(0, sign * one), 0);
  return total(-1) >= total(1) / 2;
}

/** Returns the metrics that measure how full a resource is, as a fraction from 0 to 1. */
export function listCapacityMetrics(shown: ClusterMetrics): readonly ServerOrHostMetric[] {
  return filterMemberAndHostMetrics(shown, ({ fillsUp }) => fillsUp === true);
}

interface CapacityWarning {
  readonly of: ServerOrHostMetric;
  readonly inMs: number;
  readonly detection: DetectedProblem;
}

function listCapacityWarnings(shown: ClusterMetrics, days: DailyMeansBySeries): readonly CapacityWarning[] {
  return listCapacityMetrics(shown).flatMap((of) => {
    const { series, subject, who, name, figure } = of;
    if (figure.state !== "known" || typeof figure.value !== "number") return [];
    const forecast = forecastCapacity(days.get(series) ?? [], figure.value);
    if (forecast === null) return [];
    const params = { who, figure: name, ratio: figure.value, ...roundForecast(forecast) } satisfies CapacityFacts;
    const level = forecast.inMs < urgentWithinMs ? "degraded" : "watch";
    return [{ of, inMs: forecast.inMs, detection: { subject, facts: params, evidence: [figure.evidence], level } }];
  });
}

export interface CapacityForecastInput {
  readonly shown: ClusterMetrics;
  readonly days: DailyMeansBySeries;
}

export const capacityFindings = {
  "assess/DiskFilling": {
    level: "watch",
    consequences: ["clients-refused eventually"],
    find: ({ shown, days }) =>
      listCapacityWarnings({ ...shown, members: [] }, days).map(({ detection }) => ({
        ...detection,
        facts: { ...detection.facts, node: readFacts<CapacityFacts>(detection.facts).who ?? "" },
      })),
  },
  "assess/FillingUp": {
    level: "watch",
    consequences: ["clients-refused eventually"],
    // For each metric, report only the server that will be full first, because replicas of the same data fill up at the
    // same rate.
    find: ({ shown, days }) => {
      const first = new Map<string, CapacityWarning>();
      for (const one of listCapacityWarnings({ ...shown, nodes: [] }, days))
        if (one.inMs < (first.get(one.of.name)?.inMs ?? Infinity)) first.set(one.of.name, one);
      return [...first.values()].map(({ detection }) => detection);
    },
  },
} satisfies CommonFindingGroup<CapacityForecastInput>;

/** Rounds the times to hours or days, because the forecast is not more precise than that. */
function roundForecast({
  perDay,
  ...times
}: CapacityForecast): Omit<CapacityForecast, "perDay"> & { readonly perDay: number } {
  const unitMs = times.inMs < 2 * urgentWithinMs ? 3_600_000 : dayMs;
  const rounded = (ms: number): number => Math.max(1, Math.round(ms / unitMs)) * unitMs;
  return {
    perDay,
    inMs: rounded(times.inMs),
    earliestMs: rounded(times.earliestMs),
    latestMs: rounded(times.latestMs),
  };
}

/** Returns the rounded forecast for a stored series of used shares. */
export function forecastSeries(
  days: DailyMeansBySeries | undefined,
  series: string,
  usedRatio: number,
): CapacityForecast | null {
  const forecast = forecastCapacity(days?.get(series) ?? [], usedRatio);
  return forecast && roundForecast(forecast);
}
