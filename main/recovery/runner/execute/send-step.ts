import type { RunRecord } from "../../../../contract/model/recovery";
import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryStepCommand } from "../../../engines/api/recovery";
import { describeInternalError, pollClusterBeforeSteps } from "./check-step";
import {
  getRunStep,
  reportStepProgress,
  type ExecutionDeps,
  type ActiveRecoveryRunHandle,
  type RunExecutionContext,
} from "./live-run";
import type { StepOutcome } from "../ports";

/**
 * Sends one recovery step's command to its host. An unexpected exception makes the outcome unknown, because the command
 * may already have been sent.
 */
export async function sendStep(
  { performer }: ExecutionDeps,
  run: RunRecord,
  index: number,
  effect: RecoveryStepCommand,
  leaseId: string,
): Promise<StepOutcome> {
  const { step } = getRunStep(run, index);
  const latestAt = (run.steps[index - 1]?.startedAt ?? 0) + (step.withinMs ?? Infinity);
  try {
    return await performer.perform(`${run.runId}.${index}`, step, effect, leaseId, latestAt);
  } catch (error) {
    return { kind: "unknown", reason: describeInternalError(error) };
  }
}

/** Progress is reported for commands whose timeout is longer than this. */
const longCommandMs = 10 * 60_000;
/** The interval between progress polls during a long-running command. */
const progressIntervalMs = 10_000;
/**
 * After a reboot has taken this long, an operator's stop request ends the wait for the host. Without this limit, a host
 * that does not come back would keep blocking all other recoveries on the cluster.
 */
const typicalRebootMs = 5 * 60_000;

/**
 * Waits for a recovery command to finish. For a long-running command, it also polls the cluster and reports progress to
 * the UI. These polls do not affect the step's outcome.
 */
export async function waitForStepWithProgress(
  deps: ExecutionDeps,
  live: ActiveRecoveryRunHandle,
  { cluster }: RunExecutionContext,
  index: number,
  performing: Promise<StepOutcome>,
): Promise<StepOutcome> {
  const { step } = getRunStep(live.run(), index);
  if (!(step.changes || step.reboots) || step.deadlineMs <= longCommandMs) return performing;
  const [ended, startedMs] = [performing.then(() => true), deps.clock.monotonicMs()];
  while (!(await Promise.race([ended, deps.pause(progressIntervalMs).then(() => false)]))) {
    if (step.reboots && live.isStopRequested() && deps.clock.monotonicMs() - startedMs > typicalRebootMs)
      return { kind: "unknown", reason: createMessage("recovery/not-rebooted", { node: step.node }) };
    if (live.run().gaveWay) break;
    const seen = await pollClusterBeforeSteps(deps, cluster, [step]);
    const waitsFor = seen.kind === "read" ? seen.observation.missing(step.postconditions) : null;
    if (waitsFor !== null) reportStepProgress(live, index, waitsFor);
  }
  return performing;
}
