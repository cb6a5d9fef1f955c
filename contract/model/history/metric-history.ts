import { z } from "zod";
import type { HealthLevel } from "../health";
import { messageSchema } from "../../i18n/message";

/**
 * Identifies what a stored time series measures: a server or host metric, the imbalance of a quantity across servers,
 * or the cluster's health level. The `no-successor` series is 1 while a leader has no failover candidate.
 */
export type TimeSeriesSource =
  | { readonly kind: "member" | "node" | "limit" | "disk"; readonly name: string; readonly figure: string }
  | { readonly kind: "skew"; readonly measure: string }
  | { readonly kind: "level" | "no-successor" };

export function buildSeriesId(of: TimeSeriesSource): string {
  switch (of.kind) {
    case "member":
    case "node":
    case "limit":
    case "disk":
      return `${of.kind}/${of.figure}/${of.name}`;
    case "skew":
      return `skew/${of.measure}`;
    case "level":
    case "no-successor":
      return of.kind;
  }
}

/**
 * Health levels from best to worst. The metric history stores a level as its index in this list, and a chart shows the
 * worst level of each time step.
 */
export const healthLevelsBestFirst: readonly HealthLevel[] = ["ok", "watch", "unknown", "degraded", "critical"];

/**
 * The minimum, mean and maximum of a metric in the time bucket that starts at `atMs`. A bucket without readings has no
 * point, so the chart shows a gap instead of zero.
 */
const historyPointSchema = z.object({ atMs: z.number(), low: z.number(), mean: z.number(), high: z.number() });
export type MetricMinMeanMaxPoint = z.infer<typeof historyPointSchema>;

export const meanMaxPointSchema = historyPointSchema.omit({ low: true });
export type MetricMeanMaxPoint = z.infer<typeof meanMaxPointSchema>;

/**
 * The mean of a metric over one 24-hour period. Periods are counted back from now, so `daysAgo` is 0 for the last 24
 * hours.
 */
export interface DailyMetricMean {
  readonly daysAgo: number;
  readonly mean: number;
  /** The fraction of the day for which there are readings, from 0 to 1. */
  readonly coverage: number;
}

/**
 * The range of a metric within one hour: the lowest and the highest of its per-minute means. Each mean excludes that
 * minute's highest sample, which may be a random spike.
 */
export interface HourlyMetricRange {
  readonly atMs: number;
  readonly low: number;
  readonly high: number;
  /** The mean of all samples of the hour. */
  readonly mean?: number;
}

export const metricHistorySchema = z.object({
  /**
   * The time span that one chart point covers. Two points that are more than `gapMs` apart are not joined by a line.
   */
  stepMs: z.number(),
  gapMs: z.number(),
  untilMs: z.number(),
  series: z.array(z.object({ series: z.string(), points: z.array(historyPointSchema) })),
  /** The reason why metrics cannot be saved to the history; null if saving works. */
  problem: messageSchema.nullable(),
});
export type MetricHistory = z.infer<typeof metricHistorySchema>;

export const historyRequestSchema = z
  .object({
    clusterId: z.string().max(64),
    series: z.array(z.string().max(600)).max(200),
    fromMs: z.number(),
    /** Limits the points to these hours of each day, in UTC. */
    hoursOfDay: z.array(z.number()).max(24).optional(),
  })
  .strict();
