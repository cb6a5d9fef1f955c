import type { Clock } from "../../main/base/clock";

/** A clock that advances only when the test advances it or calls `pause`. */
export interface FakeClock extends Clock {
  /** Advances both the wall clock and the monotonic clock. */
  pass(ms: number): void;
  /** Shifts only the wall clock, as when the system time is changed. */
  set(byMs: number): void;
  pause(ms: number): Promise<void>;
}

export function createFakeClock(): FakeClock {
  let wall = 1_790_000_000_000;
  let monotonic = 1_000;
  const pass = (ms: number): void => {
    wall += ms;
    monotonic += ms;
  };
  return {
    nowMs: () => wall,
    monotonicMs: () => monotonic,
    pass,
    set: (byMs) => void (wall += byMs),
    pause: (ms) => {
      pass(ms);
      return Promise.resolve();
    },
  };
}
