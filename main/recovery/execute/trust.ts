import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { Clock } from "../../clock";

/**
 * Tracks whether readings are still valid. A suspend, a process stall or a clock jump invalidates all earlier readings.
 */
export interface Trust {
  /**
   * Returns the reason that a cluster's readings are stale, or null if it has been fully polled since the last suspend,
   * stall or clock jump.
   */
  doubt(clusterId: string): Sentence | null;
  /**
   * Returns the number of suspends, stalls and clock jumps so far. A poll is invalid if this number changes while it
   * runs.
   */
  count(): number;
  /**
   * Returns true if, since the given count, there was an interruption so long that an operator should check the cluster
   * before a run continues.
   */
  wasAwaySince(count: number): boolean;
}

export interface TrustKeeper extends Trust {
  /** Must be called every `beatMs`. Detects stalls and clock jumps that the operating system does not report. */
  beat(): void;
  /** Called when the operating system reports a suspend. `resumed` is called when it wakes up. */
  suspended(): void;
  resumed(): void;
  /** Records that a full poll of a cluster has completed, with its start time on the monotonic clock. */
  roundRead(clusterId: string, begunAtMonotonicMs: number): void;
}

export const beatMs = 500;
/** A heartbeat that is late by more than this means that the process was paused, starved of CPU or suspended. */
const gapAllowedMs = 2_000;
/** The maximum drift between the wall clock and the monotonic clock from one heartbeat to the next. */
const jumpAllowedMs = 1_000;
const awayMs = 30_000;

interface Tilt {
  readonly atMonotonicMs: number;
  readonly reason: Sentence;
  readonly isAway: boolean;
}

export function createTrust(parts: {
  readonly clock: Clock;
  readonly tilted: (reason: Sentence) => void;
}): TrustKeeper {
  const { clock } = parts;
  const tilts: Tilt[] = [];
  const readAt = new Map<string, number>();
  let wall = clock.nowMs();
  let monotonic = clock.monotonicMs();
  let isSuspended = false;

  function tilt(reason: Sentence, isAway: boolean): void {
    tilts.push({ atMonotonicMs: clock.monotonicMs(), reason, isAway });
    parts.tilted(reason);
  }

  function beat(): void {
    const wallMs = clock.nowMs() - wall;
    const gapMs = clock.monotonicMs() - monotonic;
    wall += wallMs;
    monotonic += gapMs;
    // Compare both clocks, because the wall clock always advances during sleep but the monotonic clock does so only on
    // some systems.
    const isJump = Math.abs(wallMs - gapMs) > jumpAllowedMs;
    const lostMs = Math.max(gapMs, isJump ? Math.abs(wallMs - gapMs) : 0);
    if (isJump) tilt(sentence("recovery/tilt.clock-jumped", { byMs: wallMs - gapMs }), lostMs > awayMs);
    else if (gapMs > beatMs + gapAllowedMs)
      tilt(sentence("recovery/tilt.stood-still", { forMs: gapMs }), lostMs > awayMs);
  }

  return {
    beat,
    suspended: () => {
      isSuspended = true;
      tilt(sentence("recovery/tilt.asleep"), true);
    },
    resumed: () => {
      isSuspended = false;
      wall = clock.nowMs();
      monotonic = clock.monotonicMs();
      tilt(sentence("recovery/tilt.woke"), true);
    },
    roundRead: (clusterId, begunAt) => void readAt.set(clusterId, begunAt),
    doubt: (clusterId) => {
      // Run a heartbeat first, so that a stall is detected before the caller relies on earlier readings.
      beat();
      const last = tilts.at(-1);
      if (last === undefined) return null;
      return !isSuspended && (readAt.get(clusterId) ?? -1) > last.atMonotonicMs ? null : last.reason;
    },
    count: () => tilts.length,
    wasAwaySince: (count) => tilts.slice(count).some(({ isAway }) => isAway),
  };
}
