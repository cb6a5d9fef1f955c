import type { RunRecord } from "../../../contract/model/recovery";
import { sentence } from "../../../contract/i18n/message";
import type { Effect } from "../../engine/engine";
import { fault, judged } from "./judged-look";
import { stepAt, tellProgress, type ExecutionParts, type LiveRun, type Work } from "./live-run";
import type { Performed } from "../ports";

/** Sends one step. If the performer throws, the outcome is unknown, because the command may already have been sent. */
export async function perform(
  { performer }: ExecutionParts,
  run: RunRecord,
  index: number,
  effect: Effect,
  leaseId: string,
): Promise<Performed> {
  const { step } = stepAt(run, index);
  const latestAt = (run.steps[index - 1]?.startedAt ?? 0) + (step.withinMs ?? Infinity);
  try {
    return await performer.perform(`${run.runId}.${index}`, step, effect, leaseId, latestAt);
  } catch (error) {
    return { kind: "unknown", reason: fault(error) };
  }
}

/** Progress is reported for commands whose timeout is longer than this. */
const longMs = 10 * 60_000;
/** The interval between progress polls during a long-running command. */
const followEveryMs = 10_000;
/**
 * After a reboot has taken this long, a stop request ends the wait, because the run blocks all other recoveries on its
 * cluster.
 */
const usualRebootMs = 5 * 60_000;

/**
 * Waits for a command, and reports its progress from fresh readings if it is long-running. The readings do not decide
 * the outcome until the node reports that the command has ended.
 */
export async function followed(
  parts: ExecutionParts,
  live: LiveRun,
  { cluster }: Work,
  index: number,
  performing: Promise<Performed>,
): Promise<Performed> {
  const { step } = stepAt(live.run(), index);
  if (!(step.changes || step.reboots) || step.deadlineMs <= longMs) return performing;
  const [ended, begunMs] = [performing.then(() => true), parts.clock.monotonicMs()];
  while (!(await Promise.race([ended, parts.pause(followEveryMs).then(() => false)]))) {
    if (step.reboots && live.isStopAsked() && parts.clock.monotonicMs() - begunMs > usualRebootMs)
      return { kind: "unknown", reason: sentence("recovery/not-rebooted", { node: step.node }) };
    const seen = await judged(parts, cluster, [step]);
    const waitsFor = seen.kind === "read" ? seen.look.missing(step.postconditions) : null;
    if (waitsFor !== null) tellProgress(live, index, waitsFor);
  }
  return performing;
}
