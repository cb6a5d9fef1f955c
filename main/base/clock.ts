/**
 * An injectable clock. `nowMs` is the wall-clock time, for display. `monotonicMs` never jumps, so it is used for
 * durations and deadlines.
 */
export interface Clock {
  nowMs(): number;
  monotonicMs(): number;
}

export const systemClock: Clock = { nowMs: () => Date.now(), monotonicMs: () => performance.now() };
