import type { DetectedProblem, HealthRule } from "../engine/api/rules";
import type { AnomalyHistory } from "./anomalies";
import {
  listThroughputMetrics,
  throughputWindowMinutes,
  appendMetricSamples,
  type ClusterMetricsWithEvidence,
} from "./watched-metrics";

/**
 * A drop in throughput is reported only if the cluster normally handles at least this many operations per second. Lower
 * traffic is mostly monitoring and housekeeping.
 */
const minBaselinePerSecond = 20;
const maxBaselineFraction = 0.25;

/**
 * Detects cluster throughput that stays far below normal for this time of day. The rates of all servers are summed,
 * because a failover only moves traffic between servers. Nothing is reported if any server lacks a recent rate or a
 * known normal rate.
 */
export function findThroughputDrops(
  now: ClusterMetricsWithEvidence,
  { usual, last }: AnomalyHistory,
): readonly DetectedProblem[] {
  const all = listThroughputMetrics(now).filter(({ figure }) => figure.state !== "none");
  const [first] = all;
  if (first === undefined || all.some(({ series }) => usual.get(series) == null)) return [];
  const baselineRate = all.reduce((sum, { series }) => sum + (usual.get(series)?.low ?? 0), 0);
  if (baselineRate < minBaselinePerSecond) return [];
  const seen = appendMetricSamples(last, now);
  const recent = all.map(({ series }) => seen.get(series) ?? []);
  if (recent.some(({ length }) => length < throughputWindowMinutes)) return [];
  const rate = recent.reduce((sum, minutes) => sum + Math.max(...minutes.map(({ value }) => value)), 0);
  if (rate > baselineRate * maxBaselineFraction) return [];
  const evidence = all.flatMap(({ figure }) => figure.evidence ?? []);
  return [{ subject: { kind: "cluster" }, facts: { figure: first.name, rate, usual: baselineRate }, evidence }];
}

export const throughputRules: readonly HealthRule<readonly DetectedProblem[]>[] = [
  { code: "assess/ThroughputDropped", level: "watch", find: (drops) => drops },
];
