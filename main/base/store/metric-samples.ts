import { buildDiskSeriesId } from "../../../contract/logic/disks";
import type { Assessment } from "../../../contract/model/assessment";
import type { ObservedMetric } from "../../../contract/model/metric";
import { healthLevelsBestFirst, buildSeriesId } from "../../../contract/model/history/metric-history";
import { listChartMetrics, listClusterMetrics } from "../../../contract/logic/chart-metrics";
import type { HealthLevel } from "../../../contract/model/health";
import { getServiceLevel, isProbablyDown } from "../../../contract/logic/findings";
import { findPlannedWork } from "../../../contract/logic/problems";
import { judgeService } from "../../../contract/logic/service";
import { buildLimitSeriesId, computeUsedRatio } from "../../../contract/logic/limits";
import {
  type KeySeries,
  buildSummarySeriesId,
  lastBackupSeries,
  pickKeyMetrics,
  summarizeMetric,
  toKeySeries,
} from "../../../contract/logic/statements/key-metrics";
import { summarizeBackups } from "../../../contract/logic/statements/last-backup";
import { listSinglePointsOfFailure } from "../../../contract/model/tolerance";
import { chooseColour } from "../../../contract/logic/history/health-spans";

/**
 * Returns every numeric metric of an assessment, keyed by series ID. Missing values are omitted, so that they appear as
 * gaps.
 */
export function extractMetricSamples(assessment: Assessment): ReadonlyMap<string, number> {
  const metrics = new Map<string, number>();
  const add = (series: string, metric: ObservedMetric): void => {
    if (metric.state === "known" && typeof metric.value === "number" && metric.unit !== "instant")
      metrics.set(series, metric.value);
  };
  metrics.set(buildSeriesId({ kind: "level" }), healthLevelsBestFirst.indexOf(rateSample(assessment)));
  if (assessment.ifGone.length > 0)
    metrics.set(
      buildSeriesId({ kind: "no-successor" }),
      Number(listSinglePointsOfFailure(assessment.ifGone).length > 0),
    );
  for (const one of assessment.members)
    for (const { name, figure } of one.figures)
      add(buildSeriesId({ kind: "member", name: one.member, figure: name }), figure);
  for (const one of assessment.nodes)
    for (const { name, figure } of one.figures)
      add(buildSeriesId({ kind: "node", name: one.node, figure: name }), figure);
  for (const { node, disks = [] } of assessment.nodes)
    for (const { mountedOn, usedRatio } of disks) metrics.set(buildDiskSeriesId(node, mountedOn), usedRatio);
  for (const { measure, skew } of assessment.balances) add(buildSeriesId({ kind: "skew", measure }), skew);
  for (const { lines } of listClusterMetrics(assessment)) for (const { series, figure } of lines) add(series, figure);
  for (const metric of pickKeyMetrics(assessment, listChartMetrics(assessment))) {
    const { value } = summarizeMetric(assessment.traits, metric);
    if (value !== null) metrics.set(buildSummarySeriesId(metric), value);
  }
  for (const one of assessment.limits?.fullest ?? []) metrics.set(buildLimitSeriesId(one), computeUsedRatio(one));
  const backup = summarizeBackups(assessment);
  if ("atMs" in backup) metrics.set(lastBackupSeries.series, backup.atMs);
  return metrics;
}

/** Fleet's strips are drawn from these samples, so they follow `listHealthSpans` as far as one poll can tell. */
function rateSample(assessment: Assessment): HealthLevel {
  const level = getServiceLevel(assessment);
  const basis = assessment.findings.some(isProbablyDown) ? "suspicion" : "polls";
  const colour = chooseColour({
    level,
    basis,
    service: judgeService(assessment),
    plannedWork: findPlannedWork(assessment),
  });
  return colour === "slow" ? "degraded" : colour;
}

export function listKeySeries(assessment: Assessment): readonly KeySeries[] {
  const metrics = pickKeyMetrics(assessment, listChartMetrics(assessment));
  return [...metrics.map((metric) => toKeySeries(assessment.traits, metric)), lastBackupSeries];
}
