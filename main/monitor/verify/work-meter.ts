import type { SendQuery } from "../../engines/shared/verify/api";

export interface WorkMeter {
  readonly send: SendQuery;
  /** Returns the time that the busiest server has spent on queries since `reset`. */
  readonly readWorkMs: () => number;
  readonly reset: () => void;
}

/** Times the queries of a verification without their round trips, which cost a server nothing. */
export function createWorkMeter(
  send: SendQuery,
  monotonicMs: () => number,
  getRoundTripMs: (node: string) => number,
): WorkMeter {
  const fastestMsByNode = new Map<string, number>();
  const workMsByNode = new Map<string, number>();
  return {
    send: async (node, ...query) => {
      const startedMs = monotonicMs();
      try {
        return await send(node, ...query);
      } finally {
        const tookMs = monotonicMs() - startedMs;
        // The login's own measurement may have been slow, and all queries may be long, so neither is enough alone.
        const fastestMs = Math.min(fastestMsByNode.get(node) ?? getRoundTripMs(node), tookMs);
        fastestMsByNode.set(node, fastestMs);
        workMsByNode.set(node, (workMsByNode.get(node) ?? 0) + tookMs - fastestMs);
      }
    },
    readWorkMs: () => Math.max(0, ...workMsByNode.values()),
    reset: () => workMsByNode.clear(),
  };
}
