import { z } from "zod";
import { messageSchema } from "../i18n/message";
import { observedMetricSchema, metricUnitSchema } from "./metric";

/**
 * A preview of the moves that would rebalance a measure. The moves are carried out only by the recovery named in
 * `action`.
 */
const balancePlanSchema = z.object({
  moves: z.array(
    z.object({
      from: z.string(),
      to: z.string(),
      /** Message code of what is moved, for example slots. */
      what: z.string(),
      count: z.number(),
      bytes: observedMetricSchema,
    }),
  ),
  /** The ratio of the largest share to the mean, before and after all moves. */
  skewBefore: z.number(),
  skewAfter: z.number(),
  /** The recovery that carries out the plan, and the target to pass to it. */
  action: z.string(),
  target: z.string(),
});
export type BalancePlan = z.infer<typeof balancePlanSchema>;

export const balanceSchema = z.object({
  /** Message code of the resource that is distributed across members, for example `postgresql/balance.connections`. */
  measure: z.string(),
  unit: metricUnitSchema,
  /**
   * `must`: exceeding the tolerance raises a finding. `better`: it only produces advice. `shown`: the measure is
   * informational.
   */
  goal: z.enum(["must", "better", "shown"]),
  /** The largest allowed ratio of the largest share to the mean; null if the measure has no goal. */
  tolerance: z.number().nullable(),
  shares: z.array(
    z.object({
      member: z.string(),
      amount: observedMetricSchema,
      /** The rack or other failure domain of the member. */
      group: z.string().optional(),
      /** The share after the plan has run; set only if it cannot be computed from the moves. */
      after: z.number().optional(),
    }),
  ),
  /** Explicit limits, set if the engine's rule is not `tolerance` times the mean of the shares. */
  limits: z.object({ mean: z.number(), low: z.number().nullable(), high: z.number().nullable() }).optional(),
  /** The used fraction of each disk, for the servers whose disks are least even. */
  disks: z
    .array(
      z.object({
        member: z.string(),
        disks: z.array(z.object({ path: z.string(), used: z.number(), isOutside: z.boolean() })),
      }),
    )
    .optional(),
  /** The ratio of the largest share to the mean; missing if a share is missing or there is nothing to distribute. */
  skew: observedMetricSchema,
  verdict: z.enum(["balanced", "skewed", "unknown", "no-goal"]),
  /** The rebalancing plan; null if nothing needs to move or no plan can be computed. */
  plan: balancePlanSchema.nullable(),
});
export type Balance = z.infer<typeof balanceSchema>;

/** A data transfer that is running in the cluster, such as the HDFS balancer or a Kafka reassignment. */
const dataMoveSchema = z.object({
  /** Identifies the transfer from one poll to the next. */
  id: z.string(),
  title: messageSchema,
  /** Null if the amount could not be read. */
  leftBytes: z.number().nullable(),
  /** The size of the whole transfer, if the engine reports it. */
  totalBytes: z.number().optional(),
  /** The recovery that halts the transfer and keeps what has been moved; null if the engine has none. */
  pause: z.object({ action: z.string(), target: z.string() }).nullable(),
});
export type DataMove = z.infer<typeof dataMoveSchema>;

export const moveProgressSchema = dataMoveSchema.extend({
  /** The first measurement of this transfer; null until there is one. */
  first: z.object({ atMs: z.number(), leftBytes: z.number() }).nullable(),
  /** The time left at the mean rate since the first measurement; null until data has been seen to move. */
  leftMs: z.number().nullable(),
});
export type MoveProgress = z.infer<typeof moveProgressSchema>;
