/** Limits the number of concurrent logins to one sshd. Further logins wait in a queue. */
export interface LoginLimiter {
  through<T>(work: () => Promise<T>): Promise<T>;
  /** Halves the limit, to a minimum of one. Called when the sshd drops a connection. */
  narrow(): void;
  readonly places: number;
}

/**
 * By default sshd randomly drops connections beyond ten unauthenticated ones (MaxStartups 10:30:100). The limit here is
 * lower, because sshd counts a login slightly longer than the client does.
 */
const maxConcurrentLogins = 5;

export function createLoginLimiter(initialLimit = maxConcurrentLogins): LoginLimiter {
  let slots = initialLimit;
  let activeCount = 0;
  const queue: (() => void)[] = [];

  async function acquireSlot(): Promise<void> {
    if (activeCount >= slots) await new Promise<void>((resolve) => queue.push(resolve));
    else activeCount += 1;
  }

  /** Passes the slot to the next waiting login, unless the limit has been lowered. */
  function releaseSlot(): void {
    const next = activeCount <= slots ? queue.shift() : undefined;
    if (next === undefined) activeCount -= 1;
    else next();
  }

  return {
    through: async (work) => {
      await acquireSlot();
      try {
        return await work();
      } finally {
        releaseSlot();
      }
    },
    narrow: () => (slots = Math.max(1, Math.floor(slots / 2))),
    get places() {
      return slots;
    },
  };
}
