import type { RunRecord } from "../../../contract/model/recovery";
import { sentence } from "../../../contract/i18n/message";
import type { Effect } from "../../engine/engine";
import { fault, judged } from "./judged-look";
import { stepAt, tellProgress, type ExecutionParts, type LiveRun, type Work } from "./live-run";
import type { Performed } from "../ports";

/** A performer that throws has said nothing of what became of the bytes. */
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

/** A command that may take longer is looked at while it runs, */
const longMs = 10 * 60_000;
/** so often. */
const followEveryMs = 10_000;
/** For a host that is away for longer a person need not wait: the run keeps every other recovery from its cluster. */
const usualRebootMs = 5 * 60_000;

/** How far a long command has come is told from fresh readings; they decide nothing before its node has told of its end. */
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
