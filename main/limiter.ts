/**
 * Limits how many tasks run at once; the others wait in a queue. A task releases its slot when it finishes or after
 * `atWorkMs`, because by then it is waiting for I/O and not using the CPU.
 */
export function createLimiter(maxConcurrent: number, maxHoldMs: number): <T>(work: () => Promise<T>) => Promise<T> {
  const waiting: (() => void)[] = [];
  let activeCount = 0;
  return async (work) => {
    if (activeCount >= maxConcurrent) await new Promise<void>((begin) => waiting.push(begin));
    else activeCount += 1;
    let holdsSlot = true;
    const releaseSlot = (): void => {
      if (!holdsSlot) return;
      holdsSlot = false;
      clearTimeout(timer);
      const next = waiting.shift();
      if (next === undefined) activeCount -= 1;
      else next();
    };
    const timer = setTimeout(releaseSlot, maxHoldMs);
    try {
      return await work();
    } finally {
      releaseSlot();
    }
  };
}
