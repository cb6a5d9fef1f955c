export interface Pace {
  /** Runs the next turn now, or right after the one that is running; resolves when that turn is over. */
  now(): Promise<void>;
  /** As `now`, where nobody waits for it: what goes wrong is told of. */
  soon(): void;
  /** Runs a turn as soon as there is room for it, and then goes on by itself. */
  start(): void;
  /** The pause that is going on ends where `pauseMs` would end it now, if that is sooner. */
  shorten(): void;
  stop(): void;
}

/**
 * Repeats a turn with a pause between the end of one and the start of the next, so that a slow cluster is never asked twice at once.
 * What goes wrong on a node is a turn's own result; a turn that throws all the same is told of, and the next one comes as ever.
 */
export function keepPace(parts: {
  readonly pauseMs: () => number;
  readonly turn: () => Promise<void>;
  readonly failed: (error: unknown) => void;
  /** Where turns that nobody asked for wait until there is room for them; left out, there always is. */
  readonly inLine?: (turn: () => Promise<void>) => Promise<void>;
}): Pace {
  const inLine = parts.inLine ?? ((turn) => turn());
  let timer: NodeJS.Timeout | null = null;
  /** Of the turn that waits in line; whoever asks for one meanwhile takes its place. */
  let place: object | null = null;
  let running: Promise<void> | null = null;
  let stopped = false;
  let pause = { fromMs: 0, ms: 0 };

  function schedule(fromMs = performance.now()): void {
    if (stopped) return;
    pause = { fromMs, ms: parts.pauseMs() };
    timer = setTimeout(start, Math.max(0, fromMs + pause.ms - performance.now()));
  }

  function start(): void {
    // It waits already, and would lose its place.
    if (place !== null) return;
    const own = (place = {});
    void inLine(async () => {
      if (place === own) await now();
    }).catch(parts.failed);
  }

  function run(): Promise<void> {
    if (timer !== null) clearTimeout(timer);
    timer = null;
    place = null;
    running ??= parts.turn().finally(() => {
      running = null;
      schedule();
    });
    return running;
  }

  async function now(): Promise<void> {
    if (stopped) return;
    // A turn under way may have read before the caller's change; only one started after the call tells of it.
    await running?.catch(parts.failed);
    await run();
  }

  return {
    now,
    soon: () => void now().catch(parts.failed),
    start,
    shorten: () => {
      if (timer === null || parts.pauseMs() >= pause.ms) return;
      clearTimeout(timer);
      schedule(pause.fromMs);
    },
    stop: () => {
      stopped = true;
      if (timer !== null) clearTimeout(timer);
    },
  };
}

/** A value that is read anew each time, and is what it last was when it cannot be read: that is told of, and nobody stands still for it. */
export function lastKnown<T>(read: () => T, first: T, failed: (error: unknown) => void): () => T {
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

/** Processor time of a member's reading, judged, until it was measured; docs/bench.md has the figures. */
const firstCostMs = 3;
/** What is measured holds logins and all else that the core does; readings must neither stop for it nor crowd. */
const costBoundsMs = { least: 1, most: 15 };
/** So many readings are one measurement. */
const measuredReadings = 500;
const newShare = 0.3;
/** What the readings of all clusters together may take of one processor: a tenth, less room for second looks and for what a person asks. */
const mostShare = 0.085;

/** Of members, or of their pauses. `close`: not well, or looked at by a person. */
export type ByUrgency = Readonly<Record<"close" | "calm", number>>;

/**
 * Between two readings of a cluster: what the person set, and longer where so many members are read at that pace that the core would come to
 * nothing else, and take answers for late that are only waiting for it. What is followed closely may take half of all readings, or its part of
 * the fleet where that is more; the calm have the rest.
 */
export function pausesMs(wantedMs: number, { close, calm }: ByUrgency, costMs: number): ByUrgency {
  const perMs = mostShare / costMs;
  const closeMs = Math.max(wantedMs, Math.min(2 * close, close + calm) / perMs);
  return { close: closeMs, calm: calm === 0 ? closeMs : Math.max(closeMs, calm / (perMs - close / closeMs)) };
}

/** What the reading of a member costs on this machine, by the processor time that `usedMs` counts; it differs three times from one to another. */
export function measureCost(usedMs: () => number): {
  readonly read: (memberCount: number) => void;
  readonly costMs: () => number;
} {
  let costMs = firstCostMs;
  let count = 0;
  let fromMs = usedMs();
  return {
    costMs: () => costMs,
    read: (memberCount) => {
      count += memberCount;
      if (count < measuredReadings) return;
      const untilMs = usedMs();
      const measured = Math.min(costBoundsMs.most, Math.max(costBoundsMs.least, (untilMs - fromMs) / count));
      costMs += (measured - costMs) * newShare;
      [count, fromMs] = [0, untilMs];
    },
  };
}
