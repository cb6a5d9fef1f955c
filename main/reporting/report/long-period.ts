// Puts together the stored history of a long period.
import { isSuccessfulBackup } from "../../../contract/logic/backups";
import { summarizeBackups } from "../../../contract/logic/statements/last-backup";
import type { Assessment } from "../../../contract/model/assessment";
import type { EventHistory, TimeInterval } from "../../../contract/model/history/event-history";
import type { MetricMeanMaxPoint } from "../../../contract/model/history/metric-history";
import type { Report } from "../../../contract/model/history/report";

const hourMs = 3_600_000;

/** Time whose events were dropped or not read counts as unmonitored, because its outages are missing. */
export function joinEventPages(newest: EventHistory, older: readonly EventHistory[]): EventHistory {
  const all = [newest, ...older].flatMap(({ episodes }) => episodes);
  const unique = older.length === 0 ? all : [...new Map(all.map((one) => [JSON.stringify(one), one])).values()];
  const episodes = unique.toSorted((one, other) => one.fromMs - other.fromMs);
  const { missingBeforeMs } = older.at(-1) ?? newest;
  const firstLevelMs = episodes.find(({ told }) => told.kind === "level")?.fromMs ?? Infinity;
  const knownFromMs = Math.max(missingBeforeMs ?? 0, firstLevelMs);
  const watched = newest.watched
    .map(({ fromMs, untilMs }) => ({ fromMs: Math.max(fromMs, knownFromMs), untilMs }))
    .filter(({ fromMs, untilMs }) => fromMs <= untilMs);
  return { ...newest, episodes, watched, missingBeforeMs };
}

/** Joins the points of each step into one. A step without points stays a gap. */
export function averageOverSteps(
  points: readonly MetricMeanMaxPoint[],
  stepMs: number,
  { untilMs }: TimeInterval,
): MetricMeanMaxPoint[] {
  const steps = new Map<number, { total: number; count: number; high: number }>();
  for (const { atMs, mean, high } of points.filter((one) => one.atMs < untilMs)) {
    const startMs = atMs - (atMs % stepMs);
    const step = steps.get(startMs) ?? { total: 0, count: 0, high };
    steps.set(startMs, { total: step.total + mean, count: step.count + 1, high: Math.max(step.high, high) });
  }
  return [...steps].map(([atMs, { total, count, high }]) => ({ atMs, mean: total / count, high }));
}

/**
 * Finds the newest backup at the end of a past period, from the hourly record and the backups that are still listed.
 * Unless the record covers that end, a newer backup may have existed and been deleted since.
 */
export function findBackupAtEnd(
  assessment: Assessment,
  hours: readonly MetricMeanMaxPoint[],
  untilMs: number,
): NonNullable<Report["lastBackup"]> {
  const current = summarizeBackups(assessment);
  if (assessment.backups === undefined) return current;
  const listed = assessment.backups.sources.flatMap(({ reading }) => reading?.backups.filter(isSuccessfulBackup) ?? []);
  const times = [...hours.map(({ high }) => high), ...listed.map(({ at }) => at)].filter((atMs) => atMs <= untilMs);
  if (times.length === 0) return current.state === "no-source" ? current : { state: "not-recorded" };
  const wasSeenAtEnd = hours.some(({ atMs }) => atMs + hourMs >= untilMs);
  return { state: wasSeenAtEnd ? "recorded" : "or-newer", atMs: Math.max(...times) };
}
