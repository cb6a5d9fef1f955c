import { z } from "zod";
import { healthLevelSchema } from "./health";
import { getCurrentLevel, type PollFreshness } from "../logic/level";

export const statusAspects = ["health", "balance", "consistency"] as const;
export type StatusAspect = (typeof statusAspects)[number];

/**
 * The health, balance and consistency levels of a cluster, as shown in the tabs, the fleet page, reports and the CLI.
 */
export const clusterStatusSchema = z.record(z.enum(statusAspects), healthLevelSchema);
export type ClusterStatus = z.infer<typeof clusterStatusSchema>;

export const unknownStatus: ClusterStatus = { health: "unknown", balance: "unknown", consistency: "unknown" };

/**
 * Changes each `ok` level of a cluster status to `unknown` if the last poll is stale. Degraded and critical levels are
 * kept.
 */
export function applyStaleness(status: ClusterStatus, seen: PollFreshness, nowMs: number): ClusterStatus {
  const age = (aspect: StatusAspect): ClusterStatus[StatusAspect] =>
    getCurrentLevel({ takenAt: seen.takenAt, staleAfterMs: seen.staleAfterMs, level: status[aspect] }, nowMs);
  return { health: age("health"), balance: age("balance"), consistency: age("consistency") };
}
