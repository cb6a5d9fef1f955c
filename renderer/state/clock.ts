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
    // The timer of a hidden window runs late; what is seen again must be of now.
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

/** The moment that is shown in place of now; null: now. What stands under it grows no older. */
export const Then = createContext<number | null>(null);

/** For a place to go to from there: it is shown as of the same moment. */
export function useThen(): { readonly atMs?: number } {
  const atMs = useContext(Then);
  return atMs === null ? {} : { atMs };
}

const stands = (): (() => void) => () => undefined;

/**
 * What is made of the time now, once a second: what is shown grows old by itself, also when nothing arrives any more. One timer for the
 * whole window, and a part is drawn again only when what it makes of the time changes: give a text, a number or a flag.
 */
export function useClock<T extends string | number | boolean | null>(make: (nowMs: number) => T): T {
  const thenMs = useContext(Then);
  return useSyncExternalStore(thenMs === null ? subscribe : stands, () => make(thenMs ?? nowMs));
}

/** The time now, once a second. */
export function useNow(): number {
  return useClock((now) => now);
}
