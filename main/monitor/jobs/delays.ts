// Splits a run's delay into its parts, by comparing it with the job's other runs.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { measureRunMs } from "../../../contract/logic/jobs";
import { groupBy } from "../../../contract/logic/lists";
import type { Job, JobRun } from "../../../contract/model/jobs";
import { getJobName } from "./names";
import { getMedian, hasFailed } from "./schedule";

interface Part {
  readonly ms: number;
  readonly describe: () => Message;
}

interface Comparison {
  readonly run: JobRun;
  /** The job's other recent runs that completed. */
  readonly usual: readonly JobRun[];
  readonly usualMs: number;
  readonly delayMs: number;
  /** The runs of all jobs. */
  readonly all: readonly JobRun[];
  readonly nowMs: number;
}

const minDelayMs = 120_000;
const minShare = 0.25;
const minInputRatio = 1.5;
const minSkewRatio = 3;
const usualRunCount = 20;

export function isSlowRun(run: JobRun, usualMs: number | null, nowMs: number): boolean {
  return usualMs !== null && measureRunMs(run, nowMs) > usualMs + Math.max(usualMs, minDelayMs);
}

/** Lists the parts that make a quarter of the delay or more, largest first. */
export function listDelays(
  run: JobRun,
  job: Pick<Job, "runs" | "usualMs">,
  all: readonly JobRun[],
  nowMs: number,
): Message[] {
  const usual = job.runs.filter((one) => one.id !== run.id && one.endedAt !== null && !hasFailed(one));
  const usualMs = job.usualMs ?? 0;
  const delayMs = Math.max(measureRunMs(run, nowMs) - usualMs, 10_000);
  const comparison = { run, usual: usual.slice(0, usualRunCount), usualMs, delayMs, all, nowMs };
  return [findWait, findRetries, findMoreInput, findStraggling]
    .flatMap((find) => find(comparison) ?? [])
    .filter(({ ms }) => ms >= minShare * delayMs)
    .sort((one, other) => other.ms - one.ms)
    .map(({ describe }) => describe());
}

export function getStartAt({ startedAt, submittedAt }: JobRun): number {
  return startedAt ?? submittedAt;
}

function findWait({ run, usual, all, nowMs }: Comparison): Part {
  const leftQueueAt = run.outcome === "waiting" ? (run.startedAt ?? nowMs) : getStartAt(run);
  const waitedMs = leftQueueAt - run.submittedAt;
  const describe = (): Message => {
    const holders = listHolders(run, leftQueueAt, all, nowMs);
    return holders === ""
      ? createMessage("jobs/delay.queue", { waitedMs })
      : createMessage("jobs/delay.held", { waitedMs, holders });
  };
  return { ms: waitedMs - getMedian(usual.map((one) => getStartAt(one) - one.submittedAt)), describe };
}

/** Without the attempts' times, each counts alike. */
function findRetries({ run, nowMs }: Comparison): Part | null {
  const attemptCount = run.attemptCount ?? 1;
  if (attemptCount <= 1) return null;
  const ms = run.profile?.retryMs ?? (measureRunMs(run, nowMs) * (attemptCount - 1)) / attemptCount;
  return { ms, describe: () => createMessage("jobs/delay.retry", { attemptCount }) };
}

function findMoreInput({ run, usual, usualMs, delayMs }: Comparison): Part | null {
  const input = run.profile?.input;
  const amounts = usual.flatMap(({ profile }) =>
    profile?.input?.isWhole && profile.input.unit === input?.unit ? profile.input.amount : [],
  );
  if (input === undefined || amounts.length < 2) return null;
  const ratio = input.amount / getMedian(amounts);
  if (ratio < minInputRatio) return null;
  const facts = { ratio: Math.round(ratio * 10) / 10, unit: input.unit };
  return { ms: Math.min(delayMs, usualMs * (ratio - 1)), describe: () => createMessage("jobs/delay.input", facts) };
}

/** A job that is always skewed is not late for that reason. */
function findStraggling({ run, usual }: Comparison): Part | null {
  const straggler = run.profile?.straggler;
  if (straggler === undefined) return null;
  const { host, runMs, records, median, isHostSlow } = straggler;
  const measureLagMs = ({ profile }: JobRun): number =>
    profile?.straggler ? profile.straggler.runMs - profile.straggler.median.runMs : 0;
  const facts = { host, runMs, medianMs: median.runMs };
  const describe = (): Message => {
    if (records !== null && median.records !== null && records >= minSkewRatio * median.records)
      return createMessage("jobs/delay.skew", { ...facts, records, medianRecords: median.records });
    return isHostSlow ? createMessage("jobs/delay.host", facts) : createMessage("jobs/delay.task", facts);
  };
  return { ms: measureLagMs(run) - getMedian(usual.map(measureLagMs)), describe };
}

/** Names the jobs that had the most memory while the run waited, or else ran for longest. Queues borrow from each other, so all count. */
function listHolders(run: JobRun, untilAt: number, all: readonly JobRun[], nowMs: number): string {
  const shares = all.flatMap((other) => {
    const [fromAt, toAt] = [getStartAt(other), other.endedAt ?? nowMs];
    const overlapMs = Math.min(untilAt, toAt) - Math.max(run.submittedAt, fromAt);
    if (other.id === run.id || overlapMs <= 0 || other.outcome === "waiting") return [];
    const label = `${getJobName(other.name)} (${[other.owner, other.queue].filter(Boolean).join(", ")})`;
    const weight = other.memoryMbSeconds === null ? 0.001 : other.memoryMbSeconds / (toAt - fromAt);
    return [{ label, used: weight * overlapMs }];
  });
  return groupBy(shares, ({ label }) => label)
    .map((group) => ({ label: group[0].label, used: group.reduce((sum, { used }) => sum + used, 0) }))
    .sort((one, other) => other.used - one.used)
    .slice(0, 3)
    .map(({ label }) => label)
    .join(", ");
}
