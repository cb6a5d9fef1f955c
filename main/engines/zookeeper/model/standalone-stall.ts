import type { Reading } from "../../../remote/probe/probe";
import type { ServerMetrics } from "../reading/probes";

export interface StandaloneStall {
  readonly waiting: number;
  readonly forMs: number;
}

/**
 * Detects requests that waited in both samples while none was completed; null if there is no stall. A standalone server
 * has no proposal counters, but it serves all requests in order, so reads and pings queue behind a write that hangs.
 */
export function findStandaloneStall(
  before: Reading<ServerMetrics> | undefined,
  now: Reading<ServerMetrics>,
): StandaloneStall | null {
  if (before?.kind !== "value" || now.kind !== "value") return null;
  const forMs = now.evidence.takenAt - before.evidence.takenAt;
  const [earlier, later] = [before.value, now.value];
  // These counters exist from ZooKeeper 3.6.
  const hasCompletedNone = ["cnt_readlatency", "cnt_updatelatency"].every(
    (name) => later.number(name) !== null && later.number(name) === earlier.number(name),
  );
  const [waited, waiting] = [earlier.number("outstanding_requests") ?? 0, later.number("outstanding_requests") ?? 0];
  const hasKeptRunning = (later.number("uptime") ?? 0) >= forMs;
  return forMs > 0 && hasKeptRunning && hasCompletedNone && waited > 0 && waiting >= waited ? { waiting, forMs } : null;
}
