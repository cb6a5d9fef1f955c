import { create } from "zustand";

const storageKey = "looked-at";
const saveIntervalMs = 30_000;
/**
 * If the window has been unfocused for longer than this, the user's return counts as a new visit.
 */
const minAbsenceMs = 15 * 60_000;

/** The time at which the user's previous visit ended. Null on first use. */
export const useLastVisit = create<{ readonly atMs: number | null }>(() => ({ atMs: readLastVisitMs() }));

/** Starts recording in localStorage when the user last had the window focused, which the handover marks. */
export function startVisitTracking(): void {
  const recordVisit = (): void => {
    if (!document.hasFocus()) return;
    const before = readLastVisitMs();
    if (before !== null && Date.now() - before > minAbsenceMs) useLastVisit.setState({ atMs: before });
    localStorage.setItem(storageKey, String(Date.now()));
  };
  recordVisit();
  addEventListener("focus", recordVisit);
  setInterval(recordVisit, saveIntervalMs);
}

function readLastVisitMs(): number | null {
  const savedMs = Number(localStorage.getItem(storageKey));
  return savedMs > 0 ? savedMs : null;
}
