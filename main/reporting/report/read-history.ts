// Reads what a report needs of a period that may be a year long.
import { statSync } from "node:fs";
import { setImmediate as pause } from "node:timers/promises";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { listChartMetrics } from "../../../contract/logic/chart-metrics";
import {
  lastBackupSeries,
  pickKeyMetrics,
  pickWorkloadMetric,
  toKeySeries,
} from "../../../contract/logic/statements/key-metrics";
import { summarizeBackups } from "../../../contract/logic/statements/last-backup";
import type { Assessment } from "../../../contract/model/assessment";
import type { EventHistory, TimeInterval } from "../../../contract/model/history/event-history";
import type { Report } from "../../../contract/model/history/report";
import type { RunRecord } from "../../../contract/model/recovery";
import { listClosedSegments, readJournalSegment } from "../../recovery/runner/journal/journal-segments";
import type { Services } from "../../services";
import { averageOverSteps, findBackupAtEnd, joinEventPages } from "./long-period";

const [hourMs, dayMs] = [3_600_000, 86_400_000];
/** One read returns the newest 5,000 events. */
const maxEventPages = 10;
const maxHourlyPeriodMs = 35 * dayMs;

export async function readAllEvents(
  past: Pick<Services["past"], "read">,
  clusterId: string,
  { fromMs, untilMs }: TimeInterval,
): Promise<EventHistory> {
  const newest = await past.read(clusterId, fromMs, untilMs);
  const older: EventHistory[] = [];
  let { missingBeforeMs } = newest;
  while (missingBeforeMs !== null && missingBeforeMs >= fromMs && older.length < maxEventPages - 1) {
    await pause();
    const page = await past.read(clusterId, fromMs, missingBeforeMs);
    older.push(page);
    ({ missingBeforeMs } = page);
  }
  return joinEventPages(newest, older);
}

export interface EarlierRuns {
  readonly runs: readonly RunRecord[];
  readonly problem: Message | null;
}

/** The runner holds only the last two files of the journal. Without its run, an old switchover would count as an outage. */
export async function readEarlierRuns(journalPath: string, fromMs: number): Promise<EarlierRuns> {
  const runs = new Map<string, RunRecord>();
  let problem: Message | null = null;
  for (const path of listClosedSegments(journalPath).slice(0, -1)) {
    await pause();
    try {
      if (statSync(path).mtimeMs < fromMs) continue;
      const segment = readJournalSegment(path);
      for (const [runId, run] of segment.runs) runs.set(runId, run);
      if (segment.corruptLine !== null)
        problem = createMessage("recovery/journal-part-damaged", { path, line: segment.corruptLine });
    } catch (error) {
      problem = createMessage("report/journal-unreadable", { path, problem: (error as Error).message });
    }
  }
  return { runs: [...runs.values()].filter(({ endedAt }) => endedAt !== null && endedAt >= fromMs), problem };
}

type MetricSources = Pick<Services, "history" | "monitor" | "clock">;

/** Reads up to `maxCount` key metrics, the workload first. */
export async function readTrends(
  { history, monitor, clock }: MetricSources,
  assessment: Assessment,
  period: TimeInterval,
  maxCount: number,
): Promise<NonNullable<Report["trends"]>> {
  const { clusterId, traits } = assessment;
  const keyMetrics = pickKeyMetrics(assessment, listChartMetrics(assessment));
  const workload = pickWorkloadMetric(traits, keyMetrics);
  const metrics = [...new Set([...(workload ? [workload] : []), ...keyMetrics])].slice(0, maxCount);
  const series = metrics.map((metric) => toKeySeries(traits, metric));
  const describe = (points: readonly NonNullable<Report["trends"]>["metrics"][number]["points"][]) =>
    metrics.map(({ labels, unit }, at) => ({
      labels: [...labels],
      unit,
      isTotal: series[at]?.isTotal ?? false,
      points: points[at] ?? [],
    }));

  if (clock.nowMs() - period.fromMs <= 2 * dayMs) {
    const names = series.map((one) => one.series);
    const { stepMs, gapMs, problem, ...read } = await history.read(clusterId, names, period.fromMs, monitor.pauseMs());
    const points = read.series.map((one) => averageOverSteps(one.points, stepMs, period));
    return { stepMs, gapMs, problem, metrics: describe(points) };
  }
  const stepMs = period.untilMs - period.fromMs <= maxHourlyPeriodMs ? hourMs : dayMs;
  const { points, problem } = await history.readArchive(clusterId, series, period);
  return {
    stepMs,
    gapMs: stepMs,
    problem,
    metrics: describe(points.map((one) => averageOverSteps(one, stepMs, period))),
  };
}

export async function readLastBackup(
  { history }: MetricSources,
  assessment: Assessment,
  period: TimeInterval,
): Promise<NonNullable<Report["lastBackup"]>> {
  if (period.untilMs >= assessment.takenAt) return summarizeBackups(assessment);
  const { points } = await history.readArchive(assessment.clusterId, [lastBackupSeries], period);
  return findBackupAtEnd(assessment, points[0] ?? [], period.untilMs);
}
