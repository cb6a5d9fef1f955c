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

/** Returns the viewed timestamp as route fields, so that a link from a historical view stays at the same time. */
export function useViewedTime(): { readonly atMs?: number } {
  const atMs = useContext(ViewedTimeContext);
  return atMs === null ? {} : { atMs };
}

const subscribeToNothing = (): (() => void) => () => undefined;

/**
 * Returns a value derived from the current time, recomputed every second so that ages advance even without new data.
 * All components share one timer. `make` must return a primitive, because the component re-renders only when the result
 * changes.
 */
export function useClock<T extends string | number | boolean | null>(compute: (nowMs: number) => T): T {
  const viewedMs = useContext(ViewedTimeContext);
  return useSyncExternalStore(viewedMs === null ? subscribe : subscribeToNothing, () => compute(viewedMs ?? nowMs));
}

/** Returns the current time, updated every second. */
export function useNow(): number {
  return useClock((now) => now);
}
