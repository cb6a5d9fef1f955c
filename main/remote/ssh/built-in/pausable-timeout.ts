export interface PausableTimeout {
  /** Pauses the timeout, for example while waiting for the user. */
  pause(): void;
  resume(): void;
  stop(): void;
}

/** Creates a timeout that calls `onTimeout` after `limitMs`, not counting the time spent paused. */
export function createPausableTimeout(limitMs: number, onTimeout: () => void): PausableTimeout {
  let leftMs = limitMs;
  let startedAt = performance.now();
  let timer: NodeJS.Timeout | null = setTimeout(onTimeout, leftMs);
  let stopped = false;

  const halt = (): void => {
    if (timer === null) return;
    clearTimeout(timer);
    timer = null;
    leftMs = Math.max(0, leftMs - (performance.now() - startedAt));
  };
  return {
    pause: halt,
    resume: () => {
      if (timer !== null || stopped) return;
      startedAt = performance.now();
      timer = setTimeout(onTimeout, leftMs);
    },
    stop: () => {
      stopped = true;
      halt();
    },
  };
}
