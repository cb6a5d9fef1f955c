import { z } from "zod";
import { healthLevelSchema } from "./health";
import { downgradeStaleHealthLevel, type PollFreshness } from "../logic/level";

export const clusterStatusCategories = ["health", "balance", "consistency"] as const;
export type ClusterStatusCategory = (typeof clusterStatusCategories)[number];

/**
 * The health, balance and consistency levels of a cluster, as shown in the tabs, the fleet page, reports and the CLI.
 */
export const clusterStatusSchema = z.record(z.enum(clusterStatusCategories), healthLevelSchema);
export type ClusterStatus = z.infer<typeof clusterStatusSchema>;

export const unknownStatus: ClusterStatus = { health: "unknown", balance: "unknown", consistency: "unknown" };

/**
 * Changes each `ok` level of a cluster status to `unknown` if the last poll is stale. Degraded and critical levels are
 * kept.
 */
export function markStaleStatusUnknown(status: ClusterStatus, seen: PollFreshness, nowMs: number): ClusterStatus {
  const age = (aspect: ClusterStatusCategory): ClusterStatus[ClusterStatusCategory] =>
    downgradeStaleHealthLevel({ takenAt: seen.takenAt, staleAfterMs: seen.staleAfterMs, level: status[aspect] }, nowMs);
  return { health: age("health"), balance: age("balance"), consistency: age("consistency") };
}
