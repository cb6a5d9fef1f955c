import { createContext, useContext, useSyncExternalStore } from "react";

const waiting = new Set<() => void>();
let nowMs = Date.now();
let timer: ReturnType<typeof setInterval> | undefined;

function tick(): void {
  nowMs = Date.now();
  waiting.forEach((heard) => heard());
}

function subscribe(heard: () => void): () => void {
  if (waiting.size === 0) {
    nowMs = Date.now();
    timer = setInterval(tick, 1_000);
    // Timers are throttled while the window is hidden, so update the time as soon as it becomes visible.
    document.addEventListener("visibilitychange", tick);
  }
  waiting.add(heard);
  return () => {
    waiting.delete(heard);
    if (waiting.size > 0) return;
    clearInterval(timer);
    document.removeEventListener("visibilitychange", tick);
  };
}

/**
 * The timestamp shown by a historical view, or null for the live view. Components inside a historical view see a frozen
 * clock.
 */
export const Then = createContext<number | null>(null);

/** Returns the viewed timestamp as route fields, so that a link from a historical view stays at the same time. */
export function useThen(): { readonly atMs?: number } {
  const atMs = useContext(Then);
  return atMs === null ? {} : { atMs };
}

const stands = (): (() => void) => () => undefined;

/**
 * Returns a value derived from the current time, recomputed every second so that ages advance even without new data.
 * All components share one timer. `make` must return a primitive, because the component re-renders only when the result
 * changes.
 */
export function useClock<T extends string | number | boolean | null>(make: (nowMs: number) => T): T {
  const thenMs = useContext(Then);
  return useSyncExternalStore(thenMs === null ? subscribe : stands, () => make(thenMs ?? nowMs));
}

/** Returns the current time, updated every second. */
export function useNow(): number {
  return useClock((now) => now);
}
