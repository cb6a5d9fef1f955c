// Reads the rehearsals, switchovers and failovers from the journal's runs.
import { createMessage } from "../i18n/message";
import type { Interruption, LeaderChange, LeaderChangeOutcome } from "../model/leader-change";
import type { RunRecord } from "../model/recovery";
import { findSuccessCaveat } from "./run-caveat";
import { hasRecoveryTrait, isLeaderChange } from "./traits";

/** Lists the leader changes among a cluster's runs, newest first. A run that sent nothing is none. */
export function listJournalledLeaderChanges(runs: readonly RunRecord[]): readonly LeaderChange[] {
  return runs
    .filter((run) => isLeaderChange(run) && run.state !== "refused" && run.rehearsal?.half !== "back")
    .toSorted((one, other) => other.approvedAt - one.approvedAt)
    .flatMap((run) =>
      run.rehearsal === undefined
        ? describeChange(run.runId, run, [])
        : (findRehearsal(runs, run.rehearsal.rehearsalId) ?? []),
    );
}

/** Returns the rehearsal with this ID, even if its first run was refused. */
export function findRehearsal(runs: readonly RunRecord[], rehearsalId: string): LeaderChange | null {
  const [first, ...later] = runs
    .filter(({ rehearsal }) => rehearsal?.rehearsalId === rehearsalId)
    .toSorted((one, other) => one.approvedAt - other.approvedAt);
  return first === undefined ? null : describeChange(rehearsalId, first, later);
}

function describeChange(changeId: string, first: RunRecord, later: readonly RunRecord[]): LeaderChange {
  const runs = [first, ...later];
  const { from = null, to = null } = first.handover ?? {};
  return {
    changeId,
    kind: classify(first),
    clusterId: first.clusterId,
    startedAt: first.approvedAt,
    operator: first.operator,
    isAutomatic: first.isAutomatic === true,
    from,
    to,
    ...describeEnd(later.at(-1) ?? first),
    interruptions: runs.map(getInterruption),
    runIds: runs.map(({ runId }) => runId),
  };
}

function classify(run: RunRecord): LeaderChange["kind"] {
  if (run.rehearsal !== undefined) return "rehearsal";
  return hasRecoveryTrait(run, "switchover") ? "switchover" : "failover";
}

function describeEnd(last: RunRecord): Pick<LeaderChange, "outcome" | "notes" | "endedAt"> {
  if (last.rehearsal !== undefined) return last.rehearsal.result ?? { outcome: "running", notes: [], endedAt: null };
  const outcome = getRunOutcome(last);
  const note = outcome === "done" ? findSuccessCaveat(last) : last.verdict;
  return { outcome, notes: note === null ? [] : [note], endedAt: last.endedAt };
}

function getRunOutcome(run: RunRecord): LeaderChangeOutcome {
  if (run.endedAt === null) return "running";
  if (run.state === "done" || run.state === "in-doubt") return run.state;
  // The leader changed, although a replica was left behind.
  return findSuccessCaveat(run) === null ? "failed" : "done";
}

function getInterruption({ handover, rehearsal }: RunRecord): Interruption {
  const reason = rehearsal === undefined ? "recovery/interruption.no-rehearsal" : "recovery/interruption.unfinished";
  return handover?.interruption ?? { state: "not-measured", reason: createMessage(reason) };
}
