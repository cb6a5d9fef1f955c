/**
 * Limits how many tasks run at once; the others wait in a queue. A task releases its slot when it finishes or after
 * `atWorkMs`, because by then it is waiting for I/O and not using the CPU.
 */
export function createLine(atOnce: number, atWorkMs: number): <T>(work: () => Promise<T>) => Promise<T> {
  const waiting: (() => void)[] = [];
  let inside = 0;
  return async (work) => {
    if (inside >= atOnce) await new Promise<void>((begin) => waiting.push(begin));
    else inside += 1;
    let isInside = true;
    const leave = (): void => {
      if (!isInside) return;
      isInside = false;
      clearTimeout(timer);
      const next = waiting.shift();
      if (next === undefined) inside -= 1;
      else next();
    };
    const timer = setTimeout(leave, atWorkMs);
    try {
      return await work();
    } finally {
      leave();
    }
  };
}
