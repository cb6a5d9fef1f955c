import { z } from "zod";
import { evidenceIdSchema } from "./figure";
import { levelSchema } from "./health";
import { sentenceSchema } from "../i18n/message";

/**
 * How many more failures the cluster can tolerate. This is the minimum over all objects, based on observed state and
 * not on configuration.
 */
export const toleranceSchema = z.object({
  /** What would be lost, for example `postgresql/tolerance.failover-candidates`. */
  object: sentenceSchema,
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
export type Tolerance = z.infer<typeof toleranceSchema>;

/** The predicted impact of one server stopping, given the cluster's current state. */
export const ifGoneSchema = z.object({
  member: z.string(),
  /**
   * `ok`: clients continue without intervention. `watch`: an operator must act first. `critical`: service resumes only
   * when this server returns.
   */
  level: levelSchema,
  outcome: sentenceSchema,
  /** For a leader: the expected failover time, the data that would be lost, and any blockers. */
  notes: z.array(sentenceSchema).optional(),
  /** The recovery that would then be needed. */
  action: z.string().optional(),
  /**
   * The data that the recovery would lose now. Absent if it is unknown or if the recovery can only be started manually.
   */
  lossBytes: z.number().optional(),
});
export type IfGone = z.infer<typeof ifGoneSchema>;

/** Lists the members that no other member could replace if they failed. */
export function irreplaceable(all: readonly IfGone[]): readonly string[] {
  return all.filter(({ level }) => level === "critical").map(({ member }) => member);
}
