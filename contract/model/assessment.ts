import { z } from "zod";
import { allowedSchema } from "./automatic";
import { balanceSchema } from "./balance";
import { consistencySchema } from "./consistency";
import { evidenceSchema } from "./figure";
import { findingSchema, levelSchema, memberViewSchema, nodeViewSchema } from "./health";
import { environmentSchema } from "./inventory";
import { muteSchema } from "./mutes";
import { recoveryOfferSchema } from "./recovery";
import { statusSchema } from "./status";
import { ifGoneSchema, toleranceSchema } from "./tolerance";
import { drawingSchema } from "./topology";

/** All that is known of one cluster after one cycle. Views, reports and the command line are drawn from this alone. */
export const assessmentSchema = z.object({
  clusterId: z.string(),
  name: z.string(),
  engine: z.string(),
  /** Counts from 1 since the core started. */
  cycle: z.number(),
  takenAt: z.number(),
  tookMs: z.number(),
  /** After this age the view must say stale and offer no recovery. */
  staleAfterMs: z.number(),
  level: levelSchema,
  /** How many findings could not be told; shown beside the level so that neither hides the other. */
  unknowns: z.number(),
  nodes: z.array(nodeViewSchema),
  members: z.array(memberViewSchema),
  findings: z.array(findingSchema),
  /** What is found of hosts that somebody works on, and of their servers: it counts for no level and calls nobody. */
  setAside: z.array(findingSchema).default([]),
  balances: z.array(balanceSchema),
  consistency: consistencySchema,
  tolerances: z.array(toleranceSchema),
  /** Of each server that works now and whose end can be foretold. */
  ifGone: z.array(ifGoneSchema),
  /** The same of servers that share their host with others of the cluster, which end with it. */
  ifHostGone: z.array(ifGoneSchema),
  recoveries: z.array(recoveryOfferSchema),
  /** Left out by an engine whose tables tell all that is drawn. */
  drawing: drawingSchema.optional(),
  evidence: z.array(evidenceSchema),
});
export type Assessment = z.infer<typeof assessmentSchema>;

/** One row of the fleet page; `assessment` figures are absent until the first cycle is over. */
export const clusterSummarySchema = z.object({
  clusterId: z.string(),
  name: z.string(),
  engine: z.string(),
  environment: environmentSchema.nullable(),
  memberCount: z.number(),
  reachableNodeCount: z.number().nullable(),
  /** Its hosts, by name. */
  nodes: z.array(z.string()),
  /** Each host with the roles of this cluster's servers on it; absent before the first reading. A value that was not read is null. */
  hosts: z
    .array(
      z.object({
        node: z.string(),
        /** Of the host and those servers. */
        level: levelSchema,
        roles: z.array(z.string()),
        cpu: z.number().nullable(),
        memory: z.number().nullable(),
        disk: z.number().nullable(),
        load: z.number().nullable(),
      }),
    )
    .optional(),
  level: levelSchema,
  /** Health, balance and consistency when the cluster was read; absent before that. */
  status: statusSchema.optional(),
  unknowns: z.number(),
  worstFinding: findingSchema.nullable(),
  /** What follows from the worst finding, the first few. */
  consequences: z.array(findingSchema),
  /** What else is found, the worst few. */
  otherFindings: z.array(findingSchema),
  /** What can be done now against the worst finding; null where nothing can. */
  act: z.object({ action: z.string(), target: z.string() }).nullable(),
  /** How many more may fail before something is lost; null where it is not known. */
  tolerates: z.number().nullable(),
  /** Members whose place nobody could take now, the first few. */
  withoutSuccessor: z.array(z.string()),
  takenAt: z.number().nullable(),
  staleAfterMs: z.number(),
  /** The recoveries that may start automatically; absent if none was ever allowed. */
  automatic: allowedSchema.optional(),
  openRunId: z.string().nullable(),
  /** Null where it may call people; it ends by itself. */
  mute: muteSchema.nullable(),
});
export type ClusterSummary = z.infer<typeof clusterSummarySchema>;
