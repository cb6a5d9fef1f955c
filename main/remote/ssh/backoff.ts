import type { Clock } from "../../base/clock";

/**
 * Exponential backoff. The first attempt is due immediately, and the delay doubles after each consecutive failure, up
 * to a maximum.
 */
export interface Backoff {
  isDue(): boolean;
  failed(): void;
  succeeded(): void;
}

export function createBackoff(
  clock: Pick<Clock, "monotonicMs">,
  { firstMs, longestMs }: { readonly firstMs: number; readonly longestMs: number },
): Backoff {
  let pauseMs = firstMs;
  let dueAtMs = Number.NEGATIVE_INFINITY;
  return {
    isDue: () => clock.monotonicMs() >= dueAtMs,
    failed: () => {
      dueAtMs = clock.monotonicMs() + pauseMs;
      pauseMs = Math.min(longestMs, 2 * pauseMs);
    },
    succeeded: () => {
      pauseMs = firstMs;
      dueAtMs = Number.NEGATIVE_INFINITY;
    },
  };
}
