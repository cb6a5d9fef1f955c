import type { VerificationSummary } from "../../../contract/model/verification";

interface ScheduleState {
  readonly everyMs: number | null;
  readonly wanted: "running" | "paused" | null;
  readonly history: readonly Pick<VerificationSummary, "state" | "only" | "startedAt" | "updatedAt">[];
}

/** The least time between two scheduled runs, which also lets a cluster settle after whatever stopped the last one. */
const minGapMs = 30 * 60_000;

export function findDueVerification(
  { everyMs, wanted, history }: ScheduleState,
  nowMs: number,
): "resume" | "start" | null {
  if (wanted === "running") return "resume";
  if (wanted === "paused" || everyMs === null) return null;
  const last = history.find(({ only }) => only.length === 0);
  if (last === undefined) return "start";
  // The clock may have been set back.
  if (Math.abs(nowMs - last.updatedAt) < minGapMs) return null;
  return last.state !== "done" || Math.abs(nowMs - last.startedAt) >= everyMs ? "start" : null;
}
