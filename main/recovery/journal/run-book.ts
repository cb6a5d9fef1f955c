import type { RunRecord } from "../../../contract/model/recovery";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";
import { byHandOf, undoObstacle } from "../plan/guards";
import type { Journal } from "./journal";
import { RecoveryError } from "../recovery-error";
import { isUnsettled } from "./run-state";
import { interrupted } from "../execute/settle";

export interface RunBookParts {
  readonly clock: Clock;
  readonly journal: Journal;
  readonly announce: (run: RunRecord) => void;
  /** Why this process may not recover, such as a journal that another one writes; null where it may. */
  readonly barred: Sentence | null;
  /** No other process can be carrying out a run: what is open in the journal was left by one that is gone. */
  readonly isAlone: boolean;
}

/** The runs of the journal as this process tells them. */
export interface RunBook {
  /** Those that a process which is gone left open. */
  readonly left: readonly RunRecord[];
  readonly barred: Sentence | null;
  readonly allRuns: () => readonly RunRecord[];
  readonly rawRunsOf: (clusterId: string) => readonly RunRecord[];
  /** With what speaks against its undo now, and what is left to do by hand. */
  readonly presented: (run: RunRecord) => RunRecord;
  readonly runsOf: (clusterId: string) => readonly RunRecord[];
  /** On disk first, then announced. */
  readonly write: (run: RunRecord) => RunRecord;
  /** Throws RecoveryError where there is none. */
  readonly runNamed: (runId: string) => RunRecord;
  readonly openRun: (clusterId: string) => RunRecord | null;
}

export function openRunBook(parts: RunBookParts): RunBook {
  const { journal } = parts;
  const left = parts.isAlone ? interrupted(journal.runs(), parts.clock.nowMs()) : [];
  const barred = parts.barred ?? problemOf(() => left.forEach((run) => journal.write(run)));
  /** Where the journal cannot be written, what became of the runs that were left open is told all the same. */
  const unwritten = new Map(barred === null ? [] : left.map((run) => [run.runId, run]));

  const allRuns = (): readonly RunRecord[] => journal.runs().map((run) => unwritten.get(run.runId) ?? run);
  const rawRunsOf = (clusterId: string): readonly RunRecord[] => allRuns().filter((run) => run.clusterId === clusterId);
  const presented = (run: RunRecord): RunRecord => ({
    ...run,
    undoObstacle: barred ?? undoObstacle(run, rawRunsOf(run.clusterId), parts.clock.nowMs()),
    byHand: byHandOf(run),
  });
  const runsOf = (clusterId: string): readonly RunRecord[] => rawRunsOf(clusterId).map(presented);
  const write = (run: RunRecord): RunRecord => {
    const told = presented(run);
    journal.write(told);
    parts.announce(told);
    return told;
  };

  function runNamed(runId: string): RunRecord {
    const run = allRuns().find((one) => one.runId === runId);
    if (run === undefined) throw new RecoveryError("not-found", sentence("recovery/run-unknown"));
    return run;
  }

  function openRun(clusterId: string): RunRecord | null {
    return runsOf(clusterId).find(isUnsettled) ?? null;
  }

  return { left, barred, allRuns, rawRunsOf, presented, runsOf, write, runNamed, openRun };
}

/** Why the journal could not be written; null when it was. */
function problemOf(write: () => void): Sentence | null {
  try {
    write();
    return null;
  } catch (error) {
    if (error instanceof RecoveryError) return error.sentence;
    throw error;
  }
}
