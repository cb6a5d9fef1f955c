import { readFacts } from "../../../contract/i18n/facts";
import type { ThroughputFacts } from "../../../contract/model/finding-facts";
import type { CommonFindingGroup } from "../../engines/api/findings";
import type { DetectedProblem } from "../../engines/api/rules";
import type { AnomalyHistory } from "./anomalies";
import {
  listThroughputMetrics,
  throughputWindowMinutes,
  appendMetricSamples,
  type ClusterMetricsWithEvidence,
  type RecentMetricSamples,
} from "./watched-metrics";

/**
 * A drop in throughput is reported only if the cluster normally handles at least this many operations per second. Lower
 * traffic is mostly monitoring and housekeeping.
 */
const minBaselinePerSecond = 20;
const minBaselineBytesPerSecond = 256 << 10;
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
  const metrics = listThroughputMetrics(now).filter(({ figure }) => figure.state !== "none");
  let seen: RecentMetricSamples | undefined;
  // One outage lowers several metrics of an engine, so only the first metric that dropped is reported.
  for (const name of new Set(metrics.map((one) => one.name))) {
    const all = metrics.filter((one) => one.name === name);
    if (all.some(({ series }) => usual.get(series) == null)) continue;
    const isBytes = all.some(({ figure }) => figure.state === "known" && figure.unit === "bytes-per-second");
    const baselineRate = all.reduce((sum, { series }) => sum + (usual.get(series)?.low ?? 0), 0);
    if (baselineRate < (isBytes ? minBaselineBytesPerSecond : minBaselinePerSecond)) continue;
    const samples = (seen ??= appendMetricSamples(last, now));
    const recent = all.map(({ series }) => samples.get(series) ?? []);
    if (recent.some(({ length }) => length < throughputWindowMinutes)) continue;
    const rate = recent.reduce((sum, minutes) => sum + Math.max(...minutes.map(({ value }) => value)), 0);
    if (rate > baselineRate * maxBaselineFraction) continue;
    const evidence = all.flatMap(({ figure }) => figure.evidence ?? []);
    const params = {
      figure: name,
      rate,
      usual: baselineRate,
      ...(isBytes && { unit: "bytes" }),
    } satisfies ThroughputFacts;
    return [{ subject: { kind: "cluster" }, facts: params, evidence }];
  }
  return [];
}

const isOfBytes = ({ facts }: DetectedProblem): boolean => readFacts<ThroughputFacts>(facts).unit === "bytes";

export const throughputFindings = {
  "assess/ThroughputDropped": {
    level: "watch",
    consequences: [],
    find: (drops) => drops.filter((one) => !isOfBytes(one)),
  },
  "assess/ByteRateDropped": {
    level: "watch",
    consequences: [],
    find: (drops) => drops.filter(isOfBytes),
  },
} satisfies CommonFindingGroup<readonly DetectedProblem[]>;
