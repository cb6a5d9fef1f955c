// Bounds the polls in progress, so that slow hosts lower the rate of polls instead of raising their number.
import { createConcurrencyLimiter } from "../../base/limiter";

/**
 * `first` is for a poll that must log in, and `slow` for a cluster whose last poll was slow. Each lane has its own
 * slots, so clusters that time out never delay those that respond.
 */
export type PollLane = "first" | "regular" | "slow";

export interface PollTicket {
  readonly lane: PollLane;
  /** An urgent poll goes before the others that wait in its lane. */
  readonly isUrgent: boolean;
}

export interface PollQueue {
  run(ticket: PollTicket, poll: () => Promise<void>): Promise<void>;
  /** Returns true if polls are waiting for a slot of the slow lane. */
  isCongested(): boolean;
  /** Returns true while some cluster waits for its first poll. */
  hasFirstPollsWaiting(): boolean;
}

/** The shortest timeout of a probe. A poll that takes this long has probably waited for one. */
export const slowPollMs = 4_000;

/**
 * `working` limits the polls that use this computer's processor. A poll that outlasts `maxWorkMs` is only waiting for
 * its hosts, and then counts towards `total` alone. 48 polls keep 700 clusters within a minute, even if each waits three seconds.
 */
export const pollLimits: Readonly<Record<PollLane, { readonly working: number; readonly total: number }>> = {
  first: { working: 16, total: 48 },
  regular: { working: 48, total: 96 },
  slow: { working: 24, total: 24 },
};
const maxWorkMs = 5_000;
/** Longer than a poll's timeouts add up to. A poll that waits for a password has no timeout, and must not hold up others. */
const maxHoldMs = 90_000;

export function createPollQueue(): PollQueue {
  const createLane = (lane: PollLane) => ({
    working: createConcurrencyLimiter(pollLimits[lane].working),
    total: createConcurrencyLimiter(pollLimits[lane].total),
  });
  const lanes = { first: createLane("first"), regular: createLane("regular"), slow: createLane("slow") };
  return {
    run: ({ lane, isUrgent }, poll) => {
      const { total, working } = lanes[lane];
      return total.run(() => working.run(poll, maxWorkMs, isUrgent), maxHoldMs, isUrgent);
    },
    isCongested: () => lanes.slow.total.queuedCount > 0,
    hasFirstPollsWaiting: () => lanes.first.working.queuedCount > 0 || lanes.first.total.queuedCount > 0,
  };
}

export interface PolledClusterState {
  /** False before the first poll, and after this computer has slept. */
  readonly hasReadings: boolean;
  /** The number of slow polls in a row. */
  readonly slowPollCount: number;
  /** True if the cluster is unhealthy, or if something has asked for an early poll. */
  readonly needsAttention: boolean;
  readonly isRecovering: boolean;
}

/** One poll to see a timeout, one to diagnose it, one to confirm that, and one to publish its cause. */
const urgentSlowPolls = 4;

/** Among slow clusters, a new problem goes before those that are already known. */
export function choosePollTicket(state: PolledClusterState): PollTicket {
  const { hasReadings, slowPollCount, needsAttention, isRecovering } = state;
  if (!hasReadings) return { lane: "first", isUrgent: needsAttention || isRecovering };
  if (slowPollCount === 0 || isRecovering) return { lane: "regular", isUrgent: needsAttention || isRecovering };
  return { lane: "slow", isUrgent: slowPollCount < urgentSlowPolls };
}
