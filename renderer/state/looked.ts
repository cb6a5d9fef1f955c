import { create } from "zustand";

const key = "looked-at";
const beatMs = 30_000;
/** The minimum time without window focus that counts as a new visit. */
const awayMs = 15 * 60_000;

/** The time at which the user's previous visit ended. Null on first use. */
export const useLookedAt = create<{ readonly atMs: number | null }>(() => ({ atMs: read() }));

/** Periodically saves the current time while the window has focus. */
export function beginLooking(): void {
  const look = (): void => {
    if (!document.hasFocus()) return;
    const before = read();
    if (before !== null && Date.now() - before > awayMs) useLookedAt.setState({ atMs: before });
    localStorage.setItem(key, String(Date.now()));
  };
  look();
  addEventListener("focus", look);
  setInterval(look, beatMs);
}

function read(): number | null {
  const kept = Number(localStorage.getItem(key));
  return kept > 0 ? kept : null;
}
