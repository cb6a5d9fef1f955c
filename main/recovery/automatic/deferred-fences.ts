import type { DeferredFence, RunRecord } from "../../../contract/model/recovery";
import { wasSent } from "../journal/run-state";

/** A fence that was approved with a failover and has yet to be carried out. */
export interface PendingFence extends DeferredFence {
  readonly failover: RunRecord;
}

/**
 * Lists the pending fences from a cluster's runs, oldest first. The journal is their only source, so they survive a
 * restart. A fence lapses when another recovery completes on its member, because an operator has then decided its role.
 */
export function listPendingFences(runs: readonly RunRecord[]): readonly PendingFence[] {
  const byMember = new Map<string, PendingFence>();
  for (const run of runs) {
    if (run.state === "done" && run.fencesFor === undefined) byMember.delete(run.target);
    if (run.endedAt !== null && mayHavePromoted(run))
      for (const fence of run.deferredFences ?? []) byMember.set(fence.member, { ...fence, failover: run });
  }
  return [...byMember.values()];
}

function mayHavePromoted({ steps }: RunRecord): boolean {
  return steps.some((one) => one.step.undo.kind === "none" && wasSent(one));
}

/** Lists the runs that tried to carry out a pending fence. */
export function listFenceAttempts(
  runs: readonly RunRecord[],
  { member, failover }: PendingFence,
): readonly RunRecord[] {
  return runs.filter(({ fencesFor, target }) => fencesFor === failover.runId && target === member);
}
