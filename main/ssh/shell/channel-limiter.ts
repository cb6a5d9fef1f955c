/**
 * By default sshd allows ten sessions per connection (MaxSessions). Two are left free for other uses and for sessions
 * that are still closing.
 */
const maxSessions = 8;

/** Limits the number of open sessions on one connection. Further requests wait in a queue. */
export interface ChannelLimiter {
  /**
   * Waits for a slot and resolves with an idempotent function that releases it. Aborting `signal` removes the request
   * from the queue.
   */
  enter(signal: AbortSignal): Promise<() => void>;
  /** Halves the limit, to a minimum of one. Called when the server refuses a session. */
  shrink(): void;
  readonly places: number;
  readonly taken: number;
  /** The number of queued requests. */
  readonly waiting: number;
}

export function createChannelLimiter(initialLimit = maxSessions): ChannelLimiter {
  let slots = initialLimit;
  let taken = 0;
  const queue: (() => void)[] = [];

  function releaseSlot(): void {
    taken -= 1;
    if (taken < slots) queue.shift()?.();
  }

  function acquireSlot(): () => void {
    taken += 1;
    let isReleased = false;
    return () => {
      if (isReleased) return;
      isReleased = true;
      releaseSlot();
    };
  }

  return {
    enter: (signal) =>
      new Promise((resolve, reject) => {
        if (signal.aborted) return reject(signal.reason as Error);
        if (taken < slots) return resolve(acquireSlot());
        const abort = (): void => {
          queue.splice(queue.indexOf(grantSlot), 1);
          reject(signal.reason as Error);
        };
        const grantSlot = (): void => {
          signal.removeEventListener("abort", abort);
          resolve(acquireSlot());
        };
        signal.addEventListener("abort", abort, { once: true });
        queue.push(grantSlot);
      }),
    shrink: () => (slots = Math.max(1, Math.floor(slots / 2))),
    get places() {
      return slots;
    },
    get taken() {
      return taken;
    },
    get waiting() {
      return queue.length;
    },
  };
}
