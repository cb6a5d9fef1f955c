import { z } from "zod";
import { messageSchema } from "../i18n/message";
import { observedMetricSchema, metricUnitSchema } from "./metric";

/**
 * A preview of the data moves that would rebalance the cluster. Nothing is moved until the recovery named in `action`
 * runs.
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
  /** The ratio of the largest member's amount to the mean, before and after rebalancing. */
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
   * How an imbalance is treated: `must` raises a finding, `better` only produces advice, and `shown` only displays the
   * values.
   */
  goal: z.enum(["must", "better", "shown"]),
  /** The maximum allowed ratio of the largest member's amount to the mean; null if there is no limit. */
  tolerance: z.number().nullable(),
  shares: z.array(
    z.object({
      member: z.string(),
      amount: observedMetricSchema,
      /** The rack or other failure domain of the member. */
      group: z.string().optional(),
      /** The member's predicted amount after rebalancing; set only if it cannot be computed from the planned moves. */
      after: z.number().optional(),
    }),
  ),
  /**
   * The allowed range per member, for engines that define their own limits instead of using `tolerance` times the mean.
   */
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
  /**
   * The ratio of the largest member's amount to the mean; missing if an amount is unknown or there is nothing to
   * distribute.
   */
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

export const dataMoveProgressSchema = dataMoveSchema.extend({
  /** The first measurement of this transfer; null until there is one. */
  first: z.object({ atMs: z.number(), leftBytes: z.number() }).nullable(),
  /** The time left at the mean rate since the first measurement; null until data has been seen to move. */
  leftMs: z.number().nullable(),
});
export type DataMoveProgress = z.infer<typeof dataMoveProgressSchema>;
