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
const unauthenticatedAtOnce = 5;

export function createLoginLimiter(atMost = unauthenticatedAtOnce): LoginLimiter {
  let places = atMost;
  let inside = 0;
  const line: (() => void)[] = [];

  async function enter(): Promise<void> {
    if (inside >= places) await new Promise<void>((resolve) => line.push(resolve));
    else inside += 1;
  }

  /** Passes the slot to the next waiting login, unless the limit has been lowered. */
  function leave(): void {
    const next = inside <= places ? line.shift() : undefined;
    if (next === undefined) inside -= 1;
    else next();
  }

  return {
    through: async (work) => {
      await enter();
      try {
        return await work();
      } finally {
        leave();
      }
    },
    narrow: () => (places = Math.max(1, Math.floor(places / 2))),
    get places() {
      return places;
    },
  };
}
