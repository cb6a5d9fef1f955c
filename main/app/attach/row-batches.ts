import type { ClusterSummary } from "../../../contract/model/assessment";

/** A large fleet finishes dozens of polls a second, and each write wakes an sshd for every client. */
const delaysMs = { changed: 250, routine: 2_000 };

export interface RowBatcher {
  add(row: ClusterSummary): void;
  /** Call this before sending anything else, so that an older row never follows a newer one. */
  flush(): void;
}

/** Collects the fleet's rows. One that brings only new figures waits longer than one that changes a cluster's state. */
export function createRowBatcher(send: (rows: readonly ClusterSummary[]) => void): RowBatcher {
  const pending = new Map<string, ClusterSummary>();
  const lastStates = new Map<string, string>();
  const timers = new Map<number, NodeJS.Timeout>();

  function flush(): void {
    for (const timer of timers.values()) clearTimeout(timer);
    timers.clear();
    if (pending.size > 0) send([...pending.values()]);
    pending.clear();
  }

  return {
    flush,
    add: (row) => {
      const state = [row.level, row.worstFinding?.code, row.openRunId, row.staleAfterMs > 0].join();
      const isRoutine = state === lastStates.get(row.clusterId) && row.level !== "critical";
      const delayMs = isRoutine ? delaysMs.routine : delaysMs.changed;
      lastStates.set(row.clusterId, state);
      pending.set(row.clusterId, row);
      if (!timers.has(delayMs)) timers.set(delayMs, setTimeout(flush, delayMs).unref());
    },
  };
}
