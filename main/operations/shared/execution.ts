// The state of an operation in progress, and how it waits and fails.
import { removeDuplicates } from "../../../contract/logic/lists";
import type { Note, Operation } from "../../../contract/model/operation";
import type { RunRecord } from "../../../contract/model/recovery";
import type { Clock } from "../../base/clock";
import { getUserFacingMessage } from "../../base/ipc/user-facing-error";
import { describeRecoveryError } from "../../recovery/runner/execute/check-step";
import type { RecoveryRunner } from "../../recovery/runner/runner";
import { decideEnd, type OperationRecord, type Outline } from "./record";
import { findHalt, findOtherRun, type Purpose } from "./rules";

export interface OperationDeps {
  readonly clock: Clock;
  readonly runner: RecoveryRunner;
  readonly pause: (ms: number) => Promise<void>;
  /** Aborted when the core closes. */
  readonly closing: AbortSignal;
  /** Polls a cluster. */
  readonly refresh: (clusterId: string) => Promise<void>;
}

export interface Execution {
  readonly deps: OperationDeps;
  readonly kind: Operation["kind"];
  /** Changed in place, and written by `save`. */
  readonly record: OperationRecord;
  /** The clusters on which no other operation may start, and whose other runs end this one. */
  readonly clusterIds: readonly string[];
  /** The reason that the journal gives for each run. */
  readonly runReason: string;
  /** When it was approved, or last continued. */
  readonly startedAt: number;
  readonly outline: () => Outline;
  readonly write: () => Promise<void>;
  /** Set if a pause also stops the run in progress after its present step. */
  readonly stopsRunOnPause?: true;
}

/** Ends a part of the work. It has no notes if a pause, or a failure that is already recorded, is the reason. */
export class Halt extends Error {
  constructor(readonly notes: readonly Note[] = []) {
    super("The operation has been halted.");
  }
}

export async function save({ deps, write }: Execution): Promise<void> {
  deps.closing.throwIfAborted();
  await write();
}

/** Sets the state in which the work has ended. It is stored by the next `save`. */
export function conclude({ record, outline }: Execution): void {
  record.state = decideEnd(record, outline());
}

export function isRunOf({ operationId, adoptedRunIds }: OperationRecord, run: RunRecord): boolean {
  return run.operationId === operationId || adoptedRunIds?.includes(run.runId) === true;
}

export function listOwnRuns(execution: Execution, clusterId: string): readonly RunRecord[] {
  return execution.deps.runner.runs(clusterId).filter((run) => isRunOf(execution.record, run));
}

export function findRunOfOthers(
  execution: Execution,
  clusterIds = execution.clusterIds,
  sinceMs = execution.startedAt,
): RunRecord | undefined {
  const runs = execution.deps.runner.listStoredRuns().filter(({ clusterId }) => clusterIds.includes(clusterId));
  return findOtherRun(runs, (run) => isRunOf(execution.record, run), sinceMs);
}

export function explainHalt(execution: Execution, purpose: Purpose): readonly Note[] | null {
  const { deps, record } = execution;
  return findHalt(purpose, {
    state: record.state,
    hasFailed: record.problems.length > 0,
    otherRun: findRunOfOthers(execution),
    expiresAt: record.expiresAt,
    nowMs: deps.clock.nowMs(),
  });
}

export function throwIfHalted(execution: Execution, purpose: Purpose): void {
  execution.deps.closing.throwIfAborted();
  const notes = explainHalt(execution, purpose);
  if (notes !== null) throw new Halt(notes);
}

export function describeFailure(error: unknown): readonly Note[] {
  if (error instanceof Halt) return error.notes;
  return [{ name: "", message: getUserFacingMessage(error) ?? describeRecoveryError(error) }];
}

/** Records a failure of `work`, which stops the operation, and lets the caller go on to clean up. Returns true if there was none. */
export async function attempt({ deps, record }: Execution, work: () => unknown): Promise<boolean> {
  try {
    await work();
    return true;
  } catch (error) {
    deps.closing.throwIfAborted();
    record.problems = removeDuplicates([...record.problems, ...describeFailure(error)]);
    return false;
  }
}

export interface Obstacle {
  readonly notes: readonly Note[];
  /** How long obstacles of this kind may last. */
  readonly patienceMs: number;
}

export const patienceMs = {
  /** A server that is down. One failed poll must not end the night. */
  failure: 20_000,
  /** A server or a check that is slow to answer, on a host that can be reached. */
  busy: 90_000,
  /** What a cluster passes through after a restart or a change of leader. */
  settling: 5 * 60_000,
  /** Catching up, or a backup that must not be ended. */
  work: 30 * 60_000,
  drain: 75 * 60_000,
};

const minRetryPauseMs = 400;
const maxRetryPauseMs = 10_000;

/** Repeats `check` until it finds no obstacle. Throws Halt if one outlasts its patience, or the purpose allows no more work. */
export async function waitUntilClear(
  execution: Execution,
  purpose: Purpose,
  check: () => Promise<Obstacle | null>,
): Promise<void> {
  const { deps, record } = execution;
  const sinceMs = new Map<number, number>();
  let shown: readonly Note[] = [];
  const show = (notes: readonly Note[]): void => {
    record.waitsFor = [...record.waitsFor.filter((one) => !shown.includes(one)), ...notes];
    shown = notes;
  };
  try {
    for (let pauseMs = minRetryPauseMs; ; pauseMs = Math.min(pauseMs * 1.2, maxRetryPauseMs)) {
      throwIfHalted(execution, purpose);
      const obstacle = await check();
      if (obstacle === null) return;
      // The graver obstacles are reported first, so this one shows that they have passed.
      for (const limitMs of sinceMs.keys()) if (limitMs < obstacle.patienceMs) sinceMs.delete(limitMs);
      const fromMs = sinceMs.get(obstacle.patienceMs) ?? deps.clock.monotonicMs();
      sinceMs.set(obstacle.patienceMs, fromMs);
      if (deps.clock.monotonicMs() - fromMs >= obstacle.patienceMs) throw new Halt(obstacle.notes);
      show(obstacle.notes.slice(0, 1));
      await deps.pause(pauseMs);
    }
  } finally {
    show([]);
  }
}
