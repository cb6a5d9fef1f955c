import { listCapacityMetrics, type DailyMeansBySeries } from "../assess/capacity-forecast";
import type { AnomalyHistory } from "../assess/anomalies";
import { computeBaseline } from "../assess/baseline";
import { computeUsualLevel } from "../assess/level-shifts";
import { listThroughputMetrics, listAnomalyCheckedMetrics, type ClusterMetrics } from "../assess/watched-metrics";
import { buildSeriesId, type HourlyMetricRange } from "../../../contract/model/history/metric-history";
import { buildLimitSeriesId, selectFullestLimits } from "../../../contract/logic/limits";
import type { LimitReading } from "../../../contract/model/limits";
import { buildDiskSeriesId } from "../../../contract/logic/disks";
import type { EngineMember } from "../../engines/api/member";
import type { Clock } from "../../base/clock";

/** Daily trends and hourly baselines change slowly, so they are cached for an hour. */
const cacheTtlMs = 3_600_000;

/**
 * A cluster's stored metric history: daily means for capacity and failover readiness, and time-of-day baselines for
 * other metrics.
 */
export interface MetricBaselines extends Omit<AnomalyHistory, "last"> {
  readonly days: DailyMeansBySeries;
}

export interface MetricsWithLimits extends ClusterMetrics {
  readonly limits?: readonly LimitReading[];
  readonly nodes: readonly Pick<EngineMember, "node" | "figures" | "disks">[];
}

interface MetricHistoryReader {
  days(clusterId: string, series: readonly string[]): Promise<DailyMeansBySeries>;
  hours(clusterId: string, series: readonly string[]): Promise<ReadonlyMap<string, readonly HourlyMetricRange[]>>;
}

/** Creates a cache that reads each cluster's stored history at most once an hour. */
export function createMetricHistoryCache(
  clock: Clock,
  history: MetricHistoryReader,
): (clusterId: string, shown: () => MetricsWithLimits) => Promise<MetricBaselines> {
  const cache = new Map<string, { readonly readAt: number; readonly past: Promise<MetricBaselines> }>();
  const readAll = async (clusterId: string, shown: MetricsWithLimits): Promise<MetricBaselines> => {
    const watched = [...listAnomalyCheckedMetrics(shown), ...listThroughputMetrics(shown)].map(({ series }) => series);
    const filling = [
      ...listCapacityMetrics(shown).map(({ series }) => series),
      ...selectFullestLimits(shown.limits ?? []).map(buildLimitSeriesId),
      ...shown.nodes.flatMap(({ node, disks = [] }) =>
        disks.map(({ mountedOn }) => buildDiskSeriesId(node, mountedOn)),
      ),
      buildSeriesId({ kind: "no-successor" }),
    ];
    const [days, hours] = await Promise.all([history.days(clusterId, filling), history.hours(clusterId, watched)]);
    return {
      days,
      levels: new Map(watched.map((one) => [one, computeUsualLevel(hours.get(one) ?? [], clock.nowMs())])),
      usual: new Map(watched.map((one) => [one, computeBaseline(hours.get(one) ?? [], clock.nowMs())])),
    };
  };
  return (clusterId, shown) => {
    const known = cache.get(clusterId);
    const now = clock.monotonicMs();
    if (known !== undefined && now - known.readAt < cacheTtlMs) return known.past;
    const baselines = readAll(clusterId, shown());
    cache.set(clusterId, { readAt: now, past: baselines });
    return baselines;
  };
}
