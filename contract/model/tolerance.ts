import { z } from "zod";
import { evidenceIdSchema } from "./metric";
import { healthLevelSchema } from "./health";
import { messageSchema } from "../i18n/message";

/**
 * How many more failures the cluster can tolerate before it loses a capability, such as quorum. It is computed from the
 * observed state, not the configuration, and the worst case counts.
 */
export const faultToleranceSchema = z.object({
  /** The capability or data at risk, for example `postgresql/tolerance.failover-candidates`. */
  object: messageSchema,
  needs: z.number(),
  /** Null if the required readings are missing. */
  has: z.number().nullable(),
  tolerates: z.number().nullable(),
  /** The failure domain, such as a rack or host, that limits the fault tolerance; null if there is none. */
  limitingDomain: z.string().nullable(),
  evidence: z.array(evidenceIdSchema),
  /**
   * Set if this entry is excluded from the cluster's overall fault tolerance, either because another cluster reports it
   * or because it can never be redundant.
   */
  isAside: z.literal(true).optional(),
});
export type FaultTolerance = z.infer<typeof faultToleranceSchema>;

/** The predicted impact of one server stopping, given the cluster's current state. */
export const failureImpactSchema = z.object({
  member: z.string(),
  /**
   * `ok`: clients continue without intervention. `watch`: an operator must act first. `critical`: service resumes only
   * when this server returns.
   */
  level: healthLevelSchema,
  outcome: messageSchema,
  /** For a leader: the expected failover time, the data that would be lost, and any blockers. */
  notes: z.array(messageSchema).optional(),
  /** The ID of the recovery that would be needed if this server failed. */
  action: z.string().optional(),
  /**
   * The bytes that a failover would lose if this server failed now. Absent if unknown or if the failover can only be
   * started manually.
   */
  lossBytes: z.number().optional(),
});
export type FailureImpact = z.infer<typeof failureImpactSchema>;

/** Lists the members that no other member could replace if they failed. */
export function listIrreplaceableMembers(all: readonly FailureImpact[]): readonly string[] {
  return all.filter(({ level }) => level === "critical").map(({ member }) => member);
}
