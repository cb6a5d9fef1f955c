// Finds the task that held up a stage.
import type { JobTask, RunProfile } from "../../../../contract/model/jobs";

const minSlowMs = 10_000;
const minSlowRatio = 3;

export function isSlowTask(runMs: number, medianMs: number): boolean {
  return runMs >= minSlowMs && runMs >= minSlowRatio * medianMs;
}

export function findMedianTask<T extends Pick<JobTask, "runMs">>(tasks: readonly T[]): T | undefined {
  return tasks.toSorted((one, other) => one.runMs - other.runMs)[Math.floor((tasks.length - 1) / 2)];
}

/** A running task can show that it is slow, but not that it is fast. So only those that have ended give the median. */
export function findStraggler(ended: readonly JobTask[], running: readonly JobTask[]): Pick<RunProfile, "straggler"> {
  const median = findMedianTask(ended);
  if (median === undefined) return {};
  const slow = [...ended, ...running].filter(({ runMs }) => isSlowTask(runMs, median.runMs));
  const [slowest] = slow.toSorted((one, other) => other.runMs - one.runMs);
  if (slowest === undefined) return {};
  const isOnItsHost = ({ host }: JobTask): boolean => host === slowest.host;
  const hasFastTask = ended.some((task) => isOnItsHost(task) && task.runMs < 2 * median.runMs);
  const isHostSlow = slow.length >= 2 && slow.every(isOnItsHost) && !hasFastTask;
  return { straggler: { ...slowest, median, isHostSlow } };
}
