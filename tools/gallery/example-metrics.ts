import type { RequestOutput } from "../../contract/ipc/channels";
import { listChartMetrics } from "../../contract/logic/chart-metrics";
import { buildSummarySeriesId } from "../../contract/logic/statements/key-metrics";
import { healthLevelsBestFirst, type MetricMinMeanMaxPoint } from "../../contract/model/history/metric-history";
import { extractMetricSamples } from "../../main/base/store/metric-samples";
import { buildCaseAssessment } from "./recorded-fleet";

const stepsMs = { hour: 10_000, day: 60_000, week: 600_000 };

/** The replication lag of the failover candidate before its primary was killed. */
const lagBeforeFailure: Readonly<Record<string, number>> = {
  "postgresql/primary-killed member/postgresql/figure.lagBytes/pg-2": 48_000,
  "postgresql/primary-killed member/postgresql/figure.lagTime/pg-2": 1_800,
};

/**
 * Generates metric history from sine waves, because a recording covers only one point in time. The health level is "ok"
 * until the first finding starts.
 */
export function buildFakeMetricHistory(
  clusterId: string,
  series: readonly string[],
  fromMs: number,
  untilMs: number,
): RequestOutput<"history:read"> {
  const spanMs = untilMs - fromMs;
  const stepMs = spanMs <= 3_700_000 ? stepsMs.hour : spanMs <= 90_000_000 ? stepsMs.day : stepsMs.week;
  const assessment = buildCaseAssessment(clusterId, untilMs);
  const firstFindingAt = Math.min(untilMs, ...assessment.findings.map(({ firstSeenAt }) => firstSeenAt));
  const seed = clusterId.length * 7;
  const times = Array.from({ length: Math.floor(spanMs / stepMs) }, (_, at) => fromMs + at * stepMs).filter(
    // Simulate a gap in monitoring for some clusters.
    (atMs) => seed % 3 !== 0 || Math.abs(atMs - (untilMs - 30_000_000)) > 7_000_000,
  );
  const figures = extractMetricSamples(assessment);
  const metrics = new Map(
    listChartMetrics(assessment).flatMap((metric) =>
      [buildSummarySeriesId(metric), ...metric.lines.map((line) => line.series)].map((id) => [id, metric] as const),
    ),
  );
  return {
    stepMs,
    gapMs: stepMs * 3,
    untilMs,
    problem: null,
    series: series.map((one) => {
      const last = figures.get(one) ?? null;
      const phase = Buffer.from(one).reduce((sum, byte) => sum + 23 * byte, seed);
      const metric = metrics.get(one);
      const keepPossible = (value: number): number => {
        if (metric?.group === "balance") return Math.max(1, value);
        return metric?.unit === "ratio" ? Math.min(1, value) : metric?.unit === "count" ? Math.round(value) : value;
      };
      const points = times.flatMap((atMs, at): readonly MetricMinMeanMaxPoint[] => {
        if (one === "level") {
          const place = healthLevelsBestFirst.indexOf(atMs >= firstFindingAt ? assessment.level : "ok");
          return [{ atMs, low: place, mean: place, high: place }];
        }
        const value = atMs < firstFindingAt ? (lagBeforeFailure[`${clusterId} ${one}`] ?? last) : last;
        if (value === null) return [];
        // Keep partition and block counts constant, with no unhealthy one before the first finding.
        if (metric?.level !== undefined) {
          const count = metric.level !== "ok" && atMs < firstFindingAt ? 0 : value;
          return [{ atMs, low: count, mean: count, high: count }];
        }
        const mean = value * (1 + 0.12 * Math.sin((at + phase) / 29) + 0.04 * Math.sin((at + phase) / 3.7));
        return [{ atMs, low: keepPossible(mean * 0.95), mean: keepPossible(mean), high: keepPossible(mean * 1.05) }];
      });
      return { series: one, points };
    }),
  };
}
