// The state of a patch in progress, and how it waits and fails.
import { removeDuplicates } from "../../contract/logic/lists";
import type { HostProgress, PatchNote } from "../../contract/model/patch";
import { getUserFacingMessage } from "../ipc/user-facing-error";
import { describeRecoveryError } from "../recovery/execute/check-step";
import type { PatchDeps } from "./deps";
import type { PatchStore, StoredPatch } from "./store";

export interface Execution {
  readonly deps: PatchDeps;
  readonly store: PatchStore;
  /** Changed in place, and written by `save`. */
  readonly patch: StoredPatch;
}

/** Ends the work on some hosts. It has no notes if a pause, or a failure that is already recorded, is the reason. */
export class PatchHalt extends Error {
  constructor(readonly notes: readonly PatchNote[] = []) {
    super("The patch has been halted.");
  }
}

export async function save({ deps, store, patch }: Execution): Promise<void> {
  deps.closing.throwIfAborted();
  patch.updatedAt = deps.clock.nowMs();
  await store.save(patch);
}

export function selectHosts({ patch }: Execution, nodes: readonly string[]): readonly HostProgress[] {
  return patch.hosts.filter(({ node }) => nodes.includes(node));
}

export function setHostState(
  execution: Execution,
  nodes: readonly string[],
  state: HostProgress["state"],
): Promise<void> {
  for (const host of selectHosts(execution, nodes)) host.state = state;
  return save(execution);
}

export function isHalted({ patch }: Execution): boolean {
  return patch.state === "pausing" || patch.problems.length > 0;
}

/** Records a failure of `work`, which stops the patch, and lets the caller go on to clean up. Returns true if there was none. */
export async function attempt({ deps, patch }: Execution, work: () => Promise<unknown>): Promise<boolean> {
  try {
    await work();
    return true;
  } catch (error) {
    deps.closing.throwIfAborted();
    const notes =
      error instanceof PatchHalt
        ? error.notes
        : [{ name: "", message: getUserFacingMessage(error) ?? describeRecoveryError(error) }];
    patch.problems = removeDuplicates([...patch.problems, ...notes]);
    return false;
  }
}

export interface Obstacle {
  readonly notes: readonly PatchNote[];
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

const minRetryPauseMs = 1_000;
const maxRetryPauseMs = 10_000;

/**
 * Repeats `check` until it finds no obstacle, and throws PatchHalt if one outlasts its patience. A wait that leads `out`
 * of service also ends at a pause or another failure; one that leads `back` does not.
 */
export async function waitUntilClear(
  execution: Execution,
  direction: "out" | "back",
  check: () => Promise<Obstacle | null>,
): Promise<void> {
  const { deps, patch } = execution;
  const sinceMs = new Map<number, number>();
  let shown: readonly PatchNote[] = [];
  const show = (notes: readonly PatchNote[]): void => {
    patch.waitsFor = [...patch.waitsFor.filter((one) => !shown.includes(one)), ...notes];
    shown = notes;
  };
  try {
    for (let pauseMs = minRetryPauseMs; ; pauseMs = Math.min(pauseMs * 1.2, maxRetryPauseMs)) {
      deps.closing.throwIfAborted();
      if (direction === "out" && isHalted(execution)) throw new PatchHalt();
      const obstacle = await check();
      if (obstacle === null) return;
      // The graver obstacles are reported first, so this one shows that they have passed.
      for (const limitMs of sinceMs.keys()) if (limitMs < obstacle.patienceMs) sinceMs.delete(limitMs);
      const fromMs = sinceMs.get(obstacle.patienceMs) ?? deps.clock.monotonicMs();
      sinceMs.set(obstacle.patienceMs, fromMs);
      if (deps.clock.monotonicMs() - fromMs >= obstacle.patienceMs) throw new PatchHalt(obstacle.notes);
      show(obstacle.notes.slice(0, 1));
      await deps.pause(pauseMs);
    }
  } finally {
    show([]);
  }
}
