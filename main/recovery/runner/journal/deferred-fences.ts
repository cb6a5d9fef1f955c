import type { ServerAwaitingFencing, RunRecord } from "../../../../contract/model/recovery";
import { wasStepSent } from "./run-state";

/**
 * An old leader that a failover could not reach and that still has to be fenced (stopped from accepting writes). The
 * operator approved the fencing together with the failover.
 */
export interface OldLeaderAwaitingFencing extends ServerAwaitingFencing {
  readonly failover: Pick<RunRecord, "runId" | "clusterId" | "operator" | "target" | "approvedAt">;
  /** The key of the record on the hosts, if another installation ran the failover. */
  readonly factKey?: string;
}

/**
 * Lists the old leaders that a failover could not reach and that still have to be fenced (stopped from accepting
 * writes). A server leaves the list when the journal shows a later recovery completed on it, because an operator has
 * then decided its role.
 */
export function listPendingFences(runs: readonly RunRecord[]): readonly OldLeaderAwaitingFencing[] {
  const byMember = new Map<string, OldLeaderAwaitingFencing>();
  for (const run of runs) {
    if (run.state === "done" && run.fencesFor === undefined) byMember.delete(run.target);
    if (run.endedAt !== null && mayHavePromoted(run))
      for (const fence of run.deferredFences ?? []) byMember.set(fence.member, { ...fence, failover: run });
  }
  return [...byMember.values()];
}

export function mayHavePromoted({ steps }: RunRecord): boolean {
  return steps.some((one) => one.step.undo.kind === "none" && wasStepSent(one));
}

/** Lists the recovery runs that tried to fence this server after the given failover. */
export function listFenceAttempts(
  runs: readonly RunRecord[],
  { member, failover }: OldLeaderAwaitingFencing,
): readonly RunRecord[] {
  // A run without a lease lost the race to another installation.
  return runs.filter(
    ({ fencesFor, target, leaseId }) => leaseId !== null && fencesFor === failover.runId && target === member,
  );
}
