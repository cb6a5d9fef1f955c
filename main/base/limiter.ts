/** Limits how many tasks hold a slot at once. The others wait in a queue, in order of arrival. */
export interface ConcurrencyLimiter {
  /**
   * Waits for a slot and resolves with an idempotent function that releases it. Aborting `signal` removes the request
   * from the queue.
   */
  acquire(signal?: AbortSignal): Promise<() => void>;
  /**
   * Waits for a free slot, then runs `work`. The slot is released when `work` finishes, or after `maxHoldMs` if it is
   * still running. A task that slow is assumed to be waiting for I/O and should not hold up the others. An
   * urgent task waits only for the urgent tasks before it.
   */
  run<T>(work: () => Promise<T>, maxHoldMs?: number, isUrgent?: boolean): Promise<T>;
  /** Halves the number of tasks that may run at once, to a minimum of one. */
  halve(): void;
  readonly limit: number;
  readonly activeCount: number;
  readonly queuedCount: number;
}

export function createConcurrencyLimiter(initialLimit: number): ConcurrencyLimiter {
  let limit = initialLimit;
  let activeCount = 0;
  const urgentQueue: (() => void)[] = [];
  const normalQueue: (() => void)[] = [];

  function takeSlot(): () => void {
    activeCount += 1;
    let isReleased = false;
    return () => {
      if (isReleased) return;
      isReleased = true;
      activeCount -= 1;
      if (activeCount < limit) (urgentQueue.shift() ?? normalQueue.shift())?.();
    };
  }

  function acquire(signal?: AbortSignal, isUrgent = false): Promise<() => void> {
    const queue = isUrgent ? urgentQueue : normalQueue;
    return new Promise((resolve, reject) => {
      if (signal?.aborted === true) return reject(signal.reason as Error);
      if (activeCount < limit) return resolve(takeSlot());
      const abort = (): void => {
        queue.splice(queue.indexOf(grantSlot), 1);
        reject(signal?.reason as Error);
      };
      const grantSlot = (): void => {
        signal?.removeEventListener("abort", abort);
        resolve(takeSlot());
      };
      signal?.addEventListener("abort", abort, { once: true });
      queue.push(grantSlot);
    });
  }

  return {
    acquire,
    run: async (work, maxHoldMs, isUrgent) => {
      // If a slot is free, take it without `await`, so that the task starts synchronously. Otherwise wait in the queue.
      const release = activeCount < limit ? takeSlot() : await acquire(undefined, isUrgent);
      const timer = maxHoldMs === undefined ? undefined : setTimeout(release, maxHoldMs);
      try {
        return await work();
      } finally {
        clearTimeout(timer);
        release();
      }
    },
    halve: () => (limit = Math.max(1, Math.floor(limit / 2))),
    get limit() {
      return limit;
    },
    get activeCount() {
      return activeCount;
    },
    get queuedCount() {
      return urgentQueue.length + normalQueue.length;
    },
  };
}
