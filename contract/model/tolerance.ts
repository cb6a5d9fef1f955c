import { z } from "zod";
import { evidenceIdSchema } from "./metric";
import { healthLevelSchema } from "./health";
import { messageSchema } from "../i18n/message";

/**
 * How many more failures the cluster can tolerate. This is the minimum over all objects, based on observed state and
 * not on configuration.
 */
export const faultToleranceSchema = z.object({
  /** What would be lost, for example `postgresql/tolerance.failover-candidates`. */
  object: messageSchema,
  needs: z.number(),
  /** Null if the required readings are missing. */
  has: z.number().nullable(),
  tolerates: z.number().nullable(),
  /** The failure domain that sets the minimum, or null. */
  limitingDomain: z.string().nullable(),
  evidence: z.array(evidenceIdSchema),
  /**
   * Set if this entry is only informational and does not count towards the cluster's fault tolerance, because another
   * cluster reports it or it can never have redundancy.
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
  /** The recovery that would then be needed. */
  action: z.string().optional(),
  /**
   * The data that the recovery would lose now. Absent if it is unknown or if the recovery can only be started manually.
   */
  lossBytes: z.number().optional(),
});
export type FailureImpact = z.infer<typeof failureImpactSchema>;

/** Lists the members that no other member could replace if they failed. */
export function listIrreplaceableMembers(all: readonly FailureImpact[]): readonly string[] {
  return all.filter(({ level }) => level === "critical").map(({ member }) => member);
}
