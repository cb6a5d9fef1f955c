import { createContext, useContext, useSyncExternalStore } from "react";

const listeners = new Set<() => void>();
let nowMs = Date.now();
let timer: ReturnType<typeof setInterval> | undefined;

function tick(): void {
  nowMs = Date.now();
  listeners.forEach((listener) => listener());
}

function subscribe(listener: () => void): () => void {
  if (listeners.size === 0) {
    nowMs = Date.now();
    timer = setInterval(tick, 1_000);
    // Timers are throttled while the window is hidden, so update the time as soon as it becomes visible.
    document.addEventListener("visibilitychange", tick);
  }
  listeners.add(listener);
  return () => {
    listeners.delete(listener);
    if (listeners.size > 0) return;
    clearInterval(timer);
    document.removeEventListener("visibilitychange", tick);
  };
}

/**
 * The timestamp shown by a historical view, or null for the live view. Components inside a historical view see a frozen
 * clock.
 */
export const ViewedTimeContext = createContext<number | null>(null);

/**
 * Returns `{ atMs }` inside a historical view, or `{}` in the live view. Spread the result into a route so that a link
 * opens at the same past time.
 */
export function useHistoricalViewTime(): { readonly atMs?: number } {
  const atMs = useContext(ViewedTimeContext);
  return atMs === null ? {} : { atMs };
}

const subscribeToNothing = (): (() => void) => () => undefined;

/**
 * Returns `compute(now)` and re-evaluates it every second, for text such as "5 min ago". `compute` must return a
 * primitive, so that the component re-renders only when the result changes. All components share one timer.
 */
export function useTimeDerivedValue<T extends string | number | boolean | null>(compute: (nowMs: number) => T): T {
  const viewedMs = useContext(ViewedTimeContext);
  return useSyncExternalStore(viewedMs === null ? subscribe : subscribeToNothing, () => compute(viewedMs ?? nowMs));
}

/** Returns the current time, updated every second. */
export function useNow(): number {
  return useTimeDerivedValue((now) => now);
}
