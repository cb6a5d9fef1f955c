/** Measures how long states have lasted, where the server does not report it. A state that a poll does not measure has ended. */
export interface StateTimers {
  readonly nowMs: number;
  measureMs(state: string, seenAtMs?: number): number;
  wasSeen(state: string): boolean;
  /** Returns true from the first poll in which `isSo` is true. */
  latch(state: string, isSo: boolean): boolean;
  save(): Readonly<Record<string, number>>;
}

/** Nothing shows that a state lasted through a longer gap between polls. */
const maxGapMs = 6 * 60_000;

export function createStateTimers(memory: unknown, nowMs: number): StateTimers {
  const recall = (name: string): number => {
    const value: unknown = typeof memory === "object" && memory !== null ? Reflect.get(memory, name) : null;
    return typeof value === "number" ? Math.min(value, nowMs) : nowMs;
  };
  const isContinuous = nowMs - recall("polled") <= maxGapMs;
  const sinceMs: Record<string, number> = { polled: nowMs };
  const timers: StateTimers = {
    nowMs,
    measureMs: (state, seenAtMs = nowMs) =>
      Math.max(0, seenAtMs - (sinceMs[state] = isContinuous ? recall(state) : nowMs)),
    wasSeen: (state) => isContinuous && recall(state) < nowMs,
    latch: (state, isSo) => {
      const isSet = isSo || timers.wasSeen(state);
      if (isSet) timers.measureMs(state);
      return isSet;
    },
    save: () => sinceMs,
  };
  return timers;
}
