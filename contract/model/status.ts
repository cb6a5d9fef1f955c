import { z } from "zod";
import { levelSchema } from "./health";
import { levelNow, type Seen } from "../logic/level";

export const aspects = ["health", "balance", "consistency"] as const;
export type Aspect = (typeof aspects)[number];

/**
 * The health, balance and consistency levels of a cluster, as shown in the tabs, the fleet page, reports and the CLI.
 */
export const statusSchema = z.record(z.enum(aspects), levelSchema);
export type Status = z.infer<typeof statusSchema>;

export const unknownStatus: Status = { health: "unknown", balance: "unknown", consistency: "unknown" };

/** Applies the age of the readings: a stale "ok" becomes "unknown", and a known problem stays. */
export function ageStatus(status: Status, seen: Seen, nowMs: number): Status {
  const age = (aspect: Aspect): Status[Aspect] =>
    levelNow({ takenAt: seen.takenAt, staleAfterMs: seen.staleAfterMs, level: status[aspect] }, nowMs);
  return { health: age("health"), balance: age("balance"), consistency: age("consistency") };
}
