import { z } from "zod";
import { evidenceIdSchema } from "./metric";
import { healthLevelSchema } from "./health";
import { messageSchema } from "../i18n/message";

/**
 * How many more failures the cluster can tolerate in the worst case before it loses a capability, such as quorum. The
 * number is based on the servers' observed state, not on the configuration.
 */
export const faultToleranceSchema = z.object({
  /**
   * Describes what would be lost if too many servers failed, such as the quorum or the ability to fail over
   * (`postgresql/tolerance.failover-candidates`).
   */
  object: messageSchema,
  needs: z.number(),
  /** How many servers, replicas or racks are available now; null if the data could not be read. */
  has: z.number().nullable(),
  tolerates: z.number().nullable(),
  /** The failure domain, such as a rack or host, that limits the fault tolerance; null if there is none. */
  limitingDomain: z.string().nullable(),
  evidence: z.array(evidenceIdSchema),
  /**
   * Set if this entry is informational and does not count towards the cluster's overall fault tolerance. Examples: an
   * external service that is monitored as its own cluster, Kafka's rack count, or Cassandra's consistency level ALL
   * (which never tolerates a failure).
   */
  isAside: z.literal(true).optional(),
});
export type FaultTolerance = z.infer<typeof faultToleranceSchema>;

/** Returns the tolerance that runs out first. An unknown one could be the first, unless another has already run out. */
export function findLimitingTolerance(tolerances: readonly FaultTolerance[]): FaultTolerance | undefined {
  const getRank = ({ tolerates }: FaultTolerance): number => tolerates ?? 0.5;
  return tolerances
    .filter(({ isAside }) => isAside !== true)
    .toSorted((one, other) => getRank(one) - getRank(other))[0];
}

/** The predicted impact of one server stopping, given the cluster's current state. */
export const failureImpactSchema = z.object({
  member: z.string(),
  /**
   * How serious the loss of this server would be. `ok`: clients continue without intervention. `watch`: service resumes
   * after an operator acts. `critical`: service resumes only when this server returns.
   */
  level: healthLevelSchema,
  outcome: messageSchema,
  /** For a leader: the expected failover time, the data that would be lost, and any blockers. */
  notes: z.array(messageSchema).optional(),
  /** Set for a leader that has a successor, which only an operator or Evenkeel would promote. */
  isManualFailover: z.literal(true).optional(),
  /** Set if a planned change of leader would do the same harm. */
  outlastsHandover: z.literal(true).optional(),
  /** The code of another outcome whose `.fix` and `.how` apply to this one too. */
  fixedAs: z.string().optional(),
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
export function listSinglePointsOfFailure(all: readonly FailureImpact[]): readonly string[] {
  return all
    .filter(({ level, isManualFailover }) => level === "critical" && isManualFailover !== true)
    .map(({ member }) => member);
}
