// Learns from a job's runs how long it takes, how often it runs and when it is due.
import { measureRunMs } from "../../../contract/logic/jobs";
import type { JobRun } from "../../../contract/model/jobs";

export const dayMs = 86_400_000;
const weekMs = 7 * dayMs;
const minSteadyGapCount = 3;
const minDurationCount = 3;
const recentRunCount = 20;
const minPeriodMs = 10_000;

export function hasFailed({ outcome }: JobRun): boolean {
  return outcome === "failed" || outcome === "killed";
}

/** Here and below, `runs` are those of one job, newest first. */
export function findUsualMs(runs: readonly JobRun[]): number | null {
  const completed = runs
    .filter((run) => run.endedAt !== null && !hasFailed(run) && !run.isEndUnknown)
    .slice(0, recentRunCount);
  return completed.length < minDurationCount ? null : getMedian(completed.map((run) => measureRunMs(run, 0)));
}

/** What follows a failure may be a retry, so the time until then says nothing about the schedule. */
export function findPeriodMs(runs: readonly JobRun[]): number | null {
  const gapsMs = runs
    .slice(1)
    .flatMap((earlier, index) => (hasFailed(earlier) ? [] : (runs[index]?.submittedAt ?? 0) - earlier.submittedAt))
    .slice(0, recentRunCount);
  const periodMs = getMedian(gapsMs);
  const steadyCount = gapsMs.filter((gapMs) => Math.abs(gapMs - periodMs) <= periodMs * 0.15).length;
  const isSteady = steadyCount >= minSteadyGapCount && steadyCount >= gapsMs.length * 0.6;
  return isSteady && periodMs >= minPeriodMs ? periodMs : null;
}

/** Returns when the next run should be submitted. It passes over the nights and weekends that the job leaves out. */
export function findDueAt(runs: readonly JobRun[], periodMs: number): number {
  const lastAt = findLastScheduledAt(runs, periodMs);
  const step = Math.max(periodMs, 60_000);
  for (let dueAt = lastAt + periodMs; dueAt <= lastAt + weekMs; dueAt += step)
    if (isExpectedAt(dueAt, runs, periodMs)) return dueAt;
  return lastAt + periodMs;
}

/** A retry or a run by hand does not move the schedule. */
function findLastScheduledAt(runs: readonly JobRun[], periodMs: number): number {
  const newestAt = runs[0]?.submittedAt ?? 0;
  const recent = runs.filter(({ submittedAt }) => newestAt - submittedAt < periodMs * 0.85);
  const isOnTime = ({ submittedAt }: JobRun): boolean =>
    runs.some((earlier) => Math.abs(submittedAt - earlier.submittedAt - periodMs) <= periodMs * 0.05);
  return recent.findLast(isOnTime)?.submittedAt ?? newestAt;
}

function isExpectedAt(atMs: number, runs: readonly JobRun[], periodMs: number): boolean {
  if (periodMs > 1.5 * dayMs) return true;
  const firstAt = runs.at(-1)?.submittedAt ?? atMs;
  const ranAround = (ageMs: number): boolean =>
    runs.some(({ submittedAt }) => Math.abs(atMs - ageMs - submittedAt) <= periodMs / 2);
  if (atMs - weekMs >= firstAt - periodMs / 2) return ranAround(weekMs) || ranAround(2 * weekMs);
  const hasSeenWeekend = runs.some(({ submittedAt }) => isWeekend(submittedAt));
  if (isWeekend(atMs) && !hasSeenWeekend && atMs - firstAt > dayMs) return false;
  const isDaySeen = periodMs < dayMs / 2 && atMs - dayMs >= firstAt;
  return !isDaySeen || [1, 2, 3].some((days) => ranAround(days * dayMs));
}

function isWeekend(atMs: number): boolean {
  return [0, 6].includes(new Date(atMs).getDay());
}

/** Returns the first time after `afterMs` at which this computer's clock shows `deadline`, such as `06:00`. */
export function findDeadlineAt(deadline: string, afterMs: number): number {
  const [hours = 0, minutes = 0] = deadline.split(":").map(Number);
  const date = new Date(afterMs);
  if (date.setHours(hours, minutes, 0, 0) <= afterMs) date.setDate(date.getDate() + 1);
  return date.getTime();
}

export function getMedian(values: readonly number[]): number {
  return values.toSorted((one, other) => one - other)[Math.floor(values.length / 2)] ?? 0;
}
