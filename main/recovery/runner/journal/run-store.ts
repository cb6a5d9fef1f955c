import { isDeepStrictEqual } from "node:util";
import { findReplacingRun, mergeComparisons } from "../../../../contract/logic/data-loss";
import type { LossComparison } from "../../../../contract/model/plan-effects";
import type { RunRecord } from "../../../../contract/model/recovery";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Clock } from "../../../base/clock";
import { getManualRollbackCommands, findUndoBlocker } from "../plan/guards";
import type { Journal } from "./journal";
import { RecoveryError } from "../recovery-error";
import { isRunUnresolved } from "./run-state";
import { closeInterruptedRuns } from "../execute/resolve-run";
import { closeInterruptedRehearsals } from "../../../../contract/logic/rehearsal";
import { hasRecoveryTrait } from "../../../../contract/logic/traits";

export interface RunStoreDeps {
  readonly clock: Clock;
  readonly journal: Journal;
  /** `isAmendment` is true if only a comparison or a measurement was added to a run that had ended. */
  readonly announce: (run: RunRecord, isAmendment?: boolean) => void;
  /**
   * The reason that this process cannot run recoveries, such as another process writing the journal. Null if it can.
   */
  readonly barred: Message | null;
  /**
   * True if no other process can be executing a recovery. Any unfinished run in the journal was then left by a process
   * that has exited.
   */
  readonly isAlone: boolean;
  /** True in a dry run, which plans although it cannot write the journal. */
  readonly plansOnly?: boolean | undefined;
}

export type RunAmendment = Pick<RunRecord, "comparisons" | "handover" | "rehearsal">;

/** Provides access to the runs in the journal. */
export interface RunStore {
  /** The recovery runs that were still in progress when the previous Evenkeel process exited. */
  readonly left: readonly RunRecord[];
  readonly barred: Message | null;
  readonly allRuns: () => readonly RunRecord[];
  readonly listRawRuns: (clusterId: string) => readonly RunRecord[];
  /**
   * Returns a copy of a run with two computed fields: why it cannot be undone right now, and the commands for a manual
   * rollback.
   */
  readonly presented: (run: RunRecord) => RunRecord;
  readonly listClusterRuns: (clusterId: string) => readonly RunRecord[];
  /** Writes a run to the journal, then notifies listeners. */
  readonly write: (run: RunRecord) => RunRecord;
  /** Adds a comparison to the failover that replaced its member. Does nothing if there is none, or if it tells nothing new. */
  readonly addComparison: (clusterId: string, comparison: LossComparison) => void;
  /** Adds what became known after a run had ended. */
  readonly amend: (runId: string, change: RunAmendment) => RunRecord;
  /** Returns the run with this ID. Throws RecoveryError if it does not exist. */
  readonly getRunById: (runId: string) => RunRecord;
  readonly openRun: (clusterId: string) => RunRecord | null;
}

export function openRunStore(deps: RunStoreDeps): RunStore {
  const { journal } = deps;
  const left = deps.isAlone ? closeInterruptedRuns(journal.runs(), deps.clock.nowMs()) : [];
  const closed = deps.isAlone ? [...left, ...closeRehearsalsOf(journal.runs(), left, deps.clock.nowMs())] : [];
  const blocker = deps.barred ?? tryJournalWrite(() => closed.forEach((run) => journal.write(run)));
  /**
   * If the journal is not writable, the updated state of the interrupted runs is held in memory so that it can still be
   * shown.
   */
  const unwritten = new Map(blocker === null ? [] : closed.map((run) => [run.runId, run]));

  /** A job changes no cluster, so no list or pause counts it. */
  const allRuns = (): readonly RunRecord[] =>
    journal
      .runs()
      .filter((run) => !hasRecoveryTrait(run, "host-job"))
      .map((run) => unwritten.get(run.runId) ?? run);
  const listRawRuns = (clusterId: string): readonly RunRecord[] =>
    allRuns().filter((run) => run.clusterId === clusterId);
  const presented = (run: RunRecord): RunRecord => ({
    ...run,
    undoObstacle: blocker ?? findUndoBlocker(run, listRawRuns(run.clusterId), deps.clock.nowMs()),
    byHand: getManualRollbackCommands(run),
  });
  const listClusterRuns = (clusterId: string): readonly RunRecord[] => listRawRuns(clusterId).map(presented);
  const write = (run: RunRecord): RunRecord => {
    const record = presented(run);
    journal.write(record);
    deps.announce(record);
    return record;
  };

  function addComparison(clusterId: string, comparison: LossComparison): void {
    const run = findReplacingRun(listRawRuns(clusterId), comparison.member);
    if (run === null || blocker !== null || deps.plansOnly === true) return;
    const { comparisons: known = [] } = run;
    const comparisons = [...mergeComparisons([...known, comparison])];
    const withoutTimes = (all: readonly LossComparison[]): object => all.map((one) => ({ ...one, measuredMs: 0 }));
    if (isDeepStrictEqual(withoutTimes(known), withoutTimes(comparisons))) return;
    amend(run.runId, { comparisons });
  }

  function amend(runId: string, change: RunAmendment): RunRecord {
    const record = presented({ ...getRunById(runId), ...change });
    journal.write(record);
    deps.announce(record, true);
    return record;
  }

  function getRunById(runId: string): RunRecord {
    const run = unwritten.get(runId) ?? journal.runs().find((one) => one.runId === runId);
    if (run === undefined) throw new RecoveryError("not-found", createMessage("recovery/run-unknown"));
    return run;
  }

  function openRun(clusterId: string): RunRecord | null {
    return listClusterRuns(clusterId).find(isRunUnresolved) ?? null;
  }

  return {
    left,
    barred: blocker,
    allRuns,
    listRawRuns,
    presented,
    listClusterRuns,
    write,
    addComparison,
    amend,
    getRunById,
    openRun,
  };
}

/** `closed` are the interrupted ones among `runs`, as they have just been ended. */
export function closeRehearsalsOf(
  runs: readonly RunRecord[],
  closed: readonly RunRecord[],
  nowMs: number,
): readonly RunRecord[] {
  const current = runs.map((run) => closed.find(({ runId }) => runId === run.runId) ?? run);
  return closeInterruptedRehearsals(current, nowMs);
}

/** Calls `write` and returns the reason that the journal write failed, or null on success. */
function tryJournalWrite(write: () => void): Message | null {
  try {
    write();
    return null;
  } catch (error) {
    if (error instanceof RecoveryError) return error.sentence;
    throw error;
  }
}
