export interface PollScheduler {
  /** Polls now, or right after the running poll. Resolves when that new poll has finished. */
  now(): Promise<void>;
  /** Queues a poll, after the running one if there is one. Errors are passed to `failed`. */
  soon(): void;
  /** Polls as soon as the concurrency limit allows, then keeps polling automatically. */
  start(): void;
  /** Moves the next poll forward if `pauseMs` now returns a shorter interval. */
  shorten(): void;
  /** Returns how long the latest scheduled poll had to wait beyond its scheduled time. */
  getDelayMs(): number;
  forgetDelay(): void;
  stop(): void;
}

/** A timer may fire this much before its time, because Node measures from the start of the current task. */
const timerSlackMs = 500;

/**
 * Repeats a poll with a pause between the end of one and the start of the next, so that polls of a slow cluster never
 * overlap. If a poll throws, the error is reported and polling continues.
 */
export function createPollScheduler(deps: {
  readonly pauseMs: () => number;
  /** `isRoutine` is true if the poll is merely due, and nobody has asked for it. */
  readonly turn: (isRoutine: boolean) => Promise<void>;
  readonly failed: (error: unknown) => void;
  /** Queues a poll that is due, or that `soon` has requested. If omitted, there is no limit. */
  readonly runLimited?: (task: () => Promise<void>, isRequested: boolean) => Promise<void>;
}): PollScheduler {
  const runLimited = deps.runLimited ?? ((task) => task());
  let timer: NodeJS.Timeout | null = null;
  /**
   * A token for the poll that is waiting for a slot in the concurrency limiter. If another poll starts first, it resets
   * the token to null, and the waiting poll is skipped.
   */
  let queuedToken: { isRequested: boolean } | null = null;
  let running: Promise<void> | null = null;
  let stopped = false;
  let pause = { fromMs: 0, ms: 0 };
  let dueAtMs = Infinity;
  let delayMs = 0;

  function schedule(fromMs = performance.now()): void {
    if (stopped) return;
    pause = { fromMs, ms: deps.pauseMs() };
    const waitMs = Math.max(0, fromMs + pause.ms - performance.now());
    dueAtMs = performance.now() + waitMs;
    timer = setTimeout(start, waitMs);
  }

  function start(): void {
    if (queuedToken === null) enqueue(false);
  }

  /** A poll that is already queued keeps its position, so it runs at the earlier of the two. */
  function enqueue(isRequested: boolean): void {
    const own = (queuedToken ??= { isRequested });
    own.isRequested = isRequested;
    void runLimited(async () => {
      if (queuedToken === own) await now(!own.isRequested);
    }, isRequested).catch(deps.failed);
  }

  async function request(): Promise<void> {
    // Whoever started the running poll handles its error.
    await Promise.allSettled([running]);
    if (!stopped && queuedToken?.isRequested !== true && running === null) enqueue(true);
  }

  function run(isRoutine: boolean): Promise<void> {
    if (timer !== null) clearTimeout(timer);
    timer = null;
    queuedToken = null;
    // A poll that is requested before its time says nothing about the schedule.
    if (running === null && performance.now() > dueAtMs - timerSlackMs)
      delayMs = Math.max(0, performance.now() - dueAtMs);
    running ??= deps.turn(isRoutine).finally(() => {
      running = null;
      schedule();
    });
    return running;
  }

  async function now(isRoutine: boolean): Promise<void> {
    if (stopped) return;
    // Wait for the poll in progress to finish, and then start a new one. The poll in progress may have read the cluster
    // before a change that the caller wants to see.
    await running?.catch(deps.failed);
    await run(isRoutine);
  }

  return {
    now: () => now(false),
    soon: () => void request(),
    start,
    forgetDelay: () => void ([dueAtMs, delayMs] = [Infinity, 0]),
    getDelayMs: () => delayMs,
    shorten: () => {
      if (timer === null || deps.pauseMs() >= pause.ms) return;
      clearTimeout(timer);
      schedule(pause.fromMs);
    },
    stop: () => {
      stopped = true;
      if (timer !== null) clearTimeout(timer);
    },
  };
}

/** Wraps a getter so that, if it throws, the error is reported and the last successful value is returned. */
export function withLastKnownFallback<T>(read: () => T, first: T, failed: (error: unknown) => void): () => T {
  let last = first;
  return () => {
    try {
      last = read();
    } catch (error) {
      failed(error);
    }
    return last;
  };
}

/** The assumed CPU time to poll and assess one member, used until it has been measured. See docs/benchmarks.md. */
const initialCostMs = 3;
/**
 * The limits for the measured CPU time per member. The measurement includes unrelated work such as logins, so it is
 * clamped to keep poll intervals reasonable.
 */
const costBoundsMs = { min: 1, max: 15 };
/** The CPU time per member is measured again after this many members have been polled. */
const readingsPerMeasurement = 500;
const costSmoothingFactor = 0.3;
/** The fraction of one CPU beyond which polls are spaced out. */
const maxCpuFraction = 0.085;
/** Freshness comes before the CPU budget. This leaves five seconds of each minute for the poll itself. */
const maxStretchedPauseMs = 55_000;

/**
 * One number, such as a member count or poll interval, for each polling priority. `urgent` is for clusters that are
 * unhealthy or being viewed, and `normal` is for all others.
 */
export type NumberPerPollPriority = Readonly<Record<"urgent" | "normal", number>>;

/** Keeps the number of members for each priority, so that scheduling one poll does not visit every cluster. */
export function createMemberCounter(): {
  readonly totals: NumberPerPollPriority;
  readonly set: (clusterId: string, priority: keyof NumberPerPollPriority, count: number) => void;
  readonly delete: (clusterId: string) => void;
} {
  const totals = { urgent: 0, normal: 0 };
  const counted = new Map<string, { readonly priority: keyof NumberPerPollPriority; readonly count: number }>();
  const remove = (clusterId: string): void => {
    const last = counted.get(clusterId);
    if (last !== undefined) totals[last.priority] -= last.count;
    counted.delete(clusterId);
  };
  return {
    totals,
    delete: remove,
    set: (clusterId, priority, count) => {
      remove(clusterId);
      counted.set(clusterId, { priority, count });
      totals[priority] += count;
    },
  };
}

/**
 * Computes two poll intervals: `urgent` for clusters that are unhealthy or being viewed, and `normal` for all others. Both
 * equal the configured interval unless polling would exceed its CPU budget. In that case the `urgent` clusters get half
 * of the budget, or more if they contain most of the monitored servers.
 */
export function computePollIntervalsMs(
  configuredMs: number,
  { urgent, normal }: NumberPerPollPriority,
  costMs: number,
): NumberPerPollPriority {
  const perMs = maxCpuFraction / costMs;
  const urgentMs = Math.max(configuredMs, Math.min(2 * urgent, urgent + normal) / perMs);
  const normalMs = normal === 0 ? urgentMs : Math.max(urgentMs, normal / (perMs - urgent / urgentMs));
  const maxMs = Math.max(configuredMs, maxStretchedPauseMs);
  return { urgent: Math.min(maxMs, urgentMs), normal: Math.min(maxMs, normalMs) };
}

/** Polls that are further apart than this are spread out. */
const spreadAboveMs = 20_000;

/**
 * Creates a function that shortens a cluster's first long interval to `share` of its length, which is between 0 and 1.
 * All clusters are polled at startup, and would otherwise fall due in the same burst ever after. The function returns
 * the same interval for as long as `pollNumber` stays the same.
 */
export function createPollSpreader(share: number): (pauseMs: number, pollNumber: number) => number {
  let shortenedPollNumber: number | null = null;
  return (pauseMs, pollNumber) => {
    if (pauseMs <= spreadAboveMs) return pauseMs;
    shortenedPollNumber ??= pollNumber;
    return pollNumber === shortenedPollNumber ? pauseMs * share : pauseMs;
  };
}

/**
 * Creates a meter for the average CPU time needed to poll one member, which varies by a factor of three between
 * machines.
 */
export function createPollCpuTimeMeter(usedMs: () => number): {
  readonly read: (memberCount: number) => void;
  readonly costMs: () => number;
} {
  let [costMs, count, fromMs] = [initialCostMs, 0, usedMs()];
  return {
    costMs: () => costMs,
    read: (memberCount) => {
      count += memberCount;
      if (count < readingsPerMeasurement) return;
      const untilMs = usedMs();
      const measuredMs = Math.min(costBoundsMs.max, Math.max(costBoundsMs.min, (untilMs - fromMs) / count));
      costMs += (measuredMs - costMs) * costSmoothingFactor;
      [count, fromMs] = [0, untilMs];
    },
  };
}
