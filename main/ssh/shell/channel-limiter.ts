/**
 * By default sshd allows ten sessions per connection (MaxSessions). Two are left free for other uses and for sessions
 * that are still closing.
 */
const mostSessions = 8;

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

export function createChannelLimiter(atMost = mostSessions): ChannelLimiter {
  let places = atMost;
  let taken = 0;
  const line: (() => void)[] = [];

  function leave(): void {
    taken -= 1;
    if (taken < places) line.shift()?.();
  }

  function take(): () => void {
    taken += 1;
    let left = false;
    return () => {
      if (left) return;
      left = true;
      leave();
    };
  }

  return {
    enter: (signal) =>
      new Promise((resolve, reject) => {
        if (signal.aborted) return reject(signal.reason as Error);
        if (taken < places) return resolve(take());
        const abort = (): void => {
          line.splice(line.indexOf(go), 1);
          reject(signal.reason as Error);
        };
        const go = (): void => {
          signal.removeEventListener("abort", abort);
          resolve(take());
        };
        signal.addEventListener("abort", abort, { once: true });
        line.push(go);
      }),
    shrink: () => (places = Math.max(1, Math.floor(places / 2))),
    get places() {
      return places;
    },
    get taken() {
      return taken;
    },
    get waiting() {
      return line.length;
    },
  };
}
