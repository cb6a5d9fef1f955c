// The decisions that all long operations share.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { toNotes } from "../../../contract/logic/operation";
import { isHarmless } from "../../../contract/logic/traits";
import type { Note, OperationState } from "../../../contract/model/operation";
import type { RunRecord } from "../../../contract/model/recovery";
import { isTimeoutMessage } from "../../remote/probe/probe";
import { wasStepSent } from "../../recovery/runner/journal/run-state";

/**
 * What a wait or a run is for. `out` takes something out of service, `return` gives a role back, `recover` ends an outage,
 * and `back` starts what the operation has stopped.
 */
export type Purpose = "out" | "return" | "recover" | "back";

type HaltCause = "failure" | "pause" | "other-run" | "expiry";

const haltCauses: Readonly<Record<Purpose, readonly HaltCause[]>> = {
  out: ["failure", "pause", "other-run", "expiry"],
  return: ["pause", "other-run", "expiry"],
  recover: ["pause", "expiry"],
  back: [],
};

export interface Standing {
  readonly state: OperationState;
  readonly hasFailed: boolean;
  /** Somebody else's run on the operation's clusters. */
  readonly otherRun: RunRecord | undefined;
  readonly expiresAt: number;
  readonly nowMs: number;
}

/** Returns why work for this purpose must end, or null. A pause, or a failure that is recorded already, has no notes. */
export function findHalt(purpose: Purpose, standing: Standing): readonly Note[] | null {
  const { state, hasFailed, otherRun, expiresAt, nowMs } = standing;
  const causes = haltCauses[purpose];
  if (causes.includes("other-run") && otherRun !== undefined)
    return toNotes(otherRun.clusterName, [describeOtherRun(otherRun)]);
  if (causes.includes("pause") && state === "pausing") return [];
  if (causes.includes("failure") && hasFailed) return [];
  if (causes.includes("expiry") && nowMs > expiresAt)
    return toNotes("", [createMessage("operation/expired", { at: expiresAt })]);
  return null;
}

/** An outage outranks planned work, and after any other change the cluster is no longer as the plan showed it. */
export function findOtherRun(
  runs: readonly RunRecord[],
  isOwn: (run: RunRecord) => boolean,
  sinceMs: number,
): RunRecord | undefined {
  return runs.find((run) => run.approvedAt >= sinceMs && run.state !== "refused" && !isOwn(run) && !isHarmless(run));
}

function describeOtherRun({ action, target, operator, runId }: RunRecord): Message {
  return createMessage("operation/overtaken", { act: `${action}.on`, target, operator, id: runId.slice(0, 8) });
}

/**
 * A run that was refused, or whose host was too busy to be sent a step, has not failed for good. Only a plan that leads
 * `back` fits itself to the steps that are done. Returns null if the run must not be repeated.
 */
export function findReasonToPlanAgain(
  { state, acts, steps, verdict }: RunRecord,
  purpose: Purpose,
): readonly Message[] | null {
  if (state === "done" || state === "in-doubt" || acts.some(({ kind }) => kind === "stop-asked")) return null;
  if (state === "refused") return [verdict ?? []].flat();
  if (steps.filter(wasStepSent).some((one) => purpose !== "back" || one.state !== "kept")) return null;
  const timeouts = steps.flatMap((one) => (one.state === "skipped" && one.reason) || []).filter(isTimeoutMessage);
  return timeouts.length > 0 ? timeouts : null;
}
