import { z } from "zod";
import { messageSchema } from "../i18n/message";
import { planSchema } from "./recovery";

export const platformDirectionSchema = z.enum(["start", "stop"]);
export type PlatformDirection = z.infer<typeof platformDirectionSchema>;

const stageShape = {
  clusterId: z.string(),
  name: z.string(),
  /** Why the cluster needs no plan, is left out, or did not pass its gate. */
  notes: z.array(messageSchema),
};

/** One cluster's turn. A stage without plans changes nothing, but its gate must still be passed. */
const platformStageSchema = z.object({
  ...stageShape,
  plans: z.array(planSchema),
  /** The clusters whose gates must have been passed first. */
  after: z.array(z.string()),
  isLeftOut: z.boolean(),
  /** The earlier starts and stops of the cluster that the approval acknowledges. */
  acknowledges: z.array(z.string()),
});
export type PlatformStage = z.infer<typeof platformStageSchema>;

export const platformPlanSchema = planSchema
  .pick({ planId: true, risk: true, fingerprint: true, warnings: true, expiresAt: true })
  .extend({
    direction: platformDirectionSchema,
    stages: z.array(platformStageSchema),
    confirmation: z.object({ kind: z.literal("type"), text: z.string() }),
    /** The plan can be approved only if this is empty. */
    objections: z.array(messageSchema),
  });
export type PlatformPlan = z.infer<typeof platformPlanSchema>;

/** The progress of an approved plan. The journal has the runs themselves. */
export const platformRunSchema = z.object({
  platformRunId: z.string(),
  direction: platformDirectionSchema,
  state: z.enum(["running", "done", "incomplete", "interrupted"]),
  operator: z.string(),
  approvedAt: z.number(),
  /** Set once an operator has given up what is left. */
  isAbandoned: z.literal(true).optional(),
  stages: z.array(
    z.object({
      ...stageShape,
      state: z.enum(["waiting", "running", "gate", "done", "partly", "failed", "skipped"]),
      hasPlans: z.boolean(),
      runIds: z.array(z.string()),
    }),
  ),
});
export type PlatformRun = z.infer<typeof platformRunSchema>;
export type StageProgress = PlatformRun["stages"][number];

/** A cluster that an operator has stopped, and that does not run in full again yet. */
export const plannedStopSchema = z.object({
  clusterId: z.string(),
  operator: z.string(),
  at: z.number(),
  /** When the stop's run ended. Absent while it runs. */
  endedAt: z.number().optional(),
  /** The members that have stayed stopped. */
  members: z.array(z.string()),
  /** From this time on, an outage is a failure again. Absent until a server has run since the stop. */
  plannedUntil: z.number().optional(),
  /** The savepoint of each job that the stop ended, by job ID. */
  savepoints: z.record(z.string(), z.string()),
});
export type PlannedStop = z.infer<typeof plannedStopSchema>;
