import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Clock } from "../../../base/clock";

/**
 * Tracks whether the data polled from clusters can still be trusted. All earlier data becomes stale when this computer
 * sleeps, this process stalls or the clock jumps.
 */
export interface PollFreshnessChecker {
  /**
   * Returns the reason that a cluster's polled data is stale. Returns null if the cluster has been fully polled since
   * this computer's last suspend, stall or clock jump.
   */
  explainStaleness(clusterId: string): Message | null;
  /**
   * Returns the number of suspends, stalls and clock jumps so far. A poll is invalid if this number changes while it
   * runs.
   */
  count(): number;
  /**
   * Returns true if this computer was suspended after `count()` returned the given value. A process stall or clock jump
   * of more than 30 seconds also counts as a suspend.
   */
  wasSuspendedSince(count: number): boolean;
}

export interface FreshnessTracker extends PollFreshnessChecker {
  /** Must be called every `heartbeatIntervalMs`. Detects stalls and clock jumps that the operating system does not report. */
  beat(): void;
  /** Called when the operating system reports that this computer is going to sleep. */
  suspended(): void;
  resumed(): void;
  /** Records that a full poll of a cluster has completed, with its start time on the monotonic clock. */
  roundRead(clusterId: string, startedAtMonotonicMs: number): void;
}

export const heartbeatIntervalMs = 500;
/** A heartbeat that is late by more than this means that the process was paused, starved of CPU or suspended. */
const maxHeartbeatDelayMs = 2_000;
/** The maximum drift between the wall clock and the monotonic clock from one heartbeat to the next. */
const maxClockDriftMs = 1_000;
const longInterruptionMs = 30_000;

interface TimeDisruption {
  readonly atMonotonicMs: number;
  readonly reason: Message;
  readonly isSuspension: boolean;
}

export function createFreshnessTracker(deps: {
  readonly clock: Clock;
  readonly tilted: (reason: Message) => void;
}): FreshnessTracker {
  const { clock } = deps;
  const disruptions: TimeDisruption[] = [];
  const readAt = new Map<string, number>();
  let wall = clock.nowMs();
  let monotonic = clock.monotonicMs();
  let isSuspended = false;

  function recordDisruption(reason: Message, isSuspension: boolean): void {
    disruptions.push({ atMonotonicMs: clock.monotonicMs(), reason, isSuspension });
    deps.tilted(reason);
  }

  function beat(): void {
    const wallMs = clock.nowMs() - wall;
    const gapMs = clock.monotonicMs() - monotonic;
    wall += wallMs;
    monotonic += gapMs;
    // Detect a clock jump or a sleep by comparing the wall clock with the monotonic clock. On some systems the
    // monotonic clock stops during sleep.
    const isJump = Math.abs(wallMs - gapMs) > maxClockDriftMs;
    const lostMs = Math.max(gapMs, isJump ? Math.abs(wallMs - gapMs) : 0);
    if (isJump)
      recordDisruption(
        createMessage("recovery/tilt.clock-jumped", { byMs: wallMs - gapMs }),
        lostMs > longInterruptionMs,
      );
    else if (gapMs > heartbeatIntervalMs + maxHeartbeatDelayMs)
      recordDisruption(createMessage("recovery/tilt.stood-still", { forMs: gapMs }), lostMs > longInterruptionMs);
  }

  return {
    beat,
    suspended: () => {
      isSuspended = true;
      recordDisruption(createMessage("recovery/tilt.asleep"), true);
    },
    resumed: () => {
      isSuspended = false;
      wall = clock.nowMs();
      monotonic = clock.monotonicMs();
      recordDisruption(createMessage("recovery/tilt.woke"), true);
    },
    roundRead: (clusterId, startedAt) => void readAt.set(clusterId, startedAt),
    explainStaleness: (clusterId) => {
      // Check for a stall or clock jump now, because the next periodic check would come too late for this caller.
      beat();
      const last = disruptions.at(-1);
      if (last === undefined) return null;
      return !isSuspended && (readAt.get(clusterId) ?? -1) > last.atMonotonicMs ? null : last.reason;
    },
    count: () => disruptions.length,
    wasSuspendedSince: (count) => disruptions.slice(count).some(({ isSuspension }) => isSuspension),
  };
}
