import { z } from "zod";
import { startsByItselfSchema } from "./automatic";
import { findingCodeSchema } from "./health";
import { sentenceSchema } from "../i18n/message";

/** R0 reads. R1 changes something while the service goes on. R2 disturbs the service for a moment. R3 may lose data. */
export const riskSchema = z.enum(["R0", "R1", "R2", "R3"]);
export type Risk = z.infer<typeof riskSchema>;

/** A recovery as it stands now: on whom it could act, and why not. */
export const recoveryOfferSchema = z.object({
  /** `<engine>/<what-is-done>`, also the message code of its title. */
  action: z.string(),
  risk: riskSchema,
  /** Findings it answers; the view shows it beside them. */
  answers: z.array(findingCodeSchema),
  targets: z.array(
    z.object({
      target: z.string(),
      objections: z.array(sentenceSchema),
      /** The member that leads no more afterwards, so that it can be stopped. */
      relieves: z.string().optional(),
    }),
  ),
  /** Reasons why it can act on nobody now. */
  objections: z.array(sentenceSchema),
  /** Left out where only a person may start it. */
  byItself: startsByItselfSchema.optional(),
});
export type RecoveryOffer = z.infer<typeof recoveryOfferSchema>;

const operationShape = {
  title: sentenceSchema,
  node: z.string(),
  /** The SSH login it travels through: `user@address:port`, behind those of its jump hosts: `ops@bastion:22 > user@address:port`. */
  reachedAs: z.string(),
  /** A connection that was open when it was planned went that way; else it is what the configuration said. Null: older runs do not tell. */
  isConnected: z.boolean().nullable().default(null),
  /** The account the command runs as on the node. */
  runsAs: z.string(),
  /** What is sent, byte for byte: the script of a command, or the SQL statements. */
  shown: z.string(),
  /** The node keeps a record of it that tells later what became of it; a call to a service leaves none, and neither did older runs. */
  isRemembered: z.boolean().default(false),
  deadlineMs: z.number(),
  /** What fresh readings must show just before it is sent. */
  preconditions: z.array(sentenceSchema),
  /** The same, but waited for. */
  awaited: z.array(sentenceSchema).default([]),
  /** What fresh readings must show before it counts as having taken effect. */
  postconditions: z.array(sentenceSchema),
};

export const undoSchema = z.discriminatedUnion("kind", [
  /** `effect` is what the core sends, as its own data: kept so that a run can be undone after the app was started anew. */
  z.object({
    kind: z.literal("by"),
    ...operationShape,
    effect: z.unknown(),
    /** What does in place of the preconditions where it is taken back at once, or where a person answers for the rest; null: they alone do. */
    atOnce: z.array(sentenceSchema).nullable().default(null),
    /** What, seen once, ends the way back for good. */
    endedBy: z.array(sentenceSchema).default([]),
  }),
  /** There is nothing to take back. */
  z.object({ kind: z.literal("needless"), reason: sentenceSchema }),
  /** It cannot be taken back, and so neither can anything before it. */
  z.object({
    kind: z.literal("none"),
    reason: sentenceSchema,
    /** An answer with these words proves that it did nothing. */
    unlessSaid: z.string().nullable().default(null),
  }),
]);
export type PlanUndo = z.infer<typeof undoSchema>;

export const planStepSchema = z.object({
  ...operationShape,
  changes: z.boolean(),
  undo: undoSchema,
  /** Where it certainly comes to nothing, it and those before it that can be taken back are so at once. */
  takesBack: z.boolean().default(false),
  /** It leaves no later than this after the step before it was sent, or not at all; null: whenever that one has taken effect. */
  withinMs: z.number().nullable().default(null),
  /** In work that goes from member to member: whose turn it belongs to. */
  turnOf: z.string().optional(),
  /** It restarts its host, and is over when that is back. */
  reboots: z.literal(true).optional(),
});
export type PlanStep = z.infer<typeof planStepSchema>;

/** What a person must do to approve, by risk: R1 one click, R2 the cluster's name typed, R3 a whole sentence typed. */
export const confirmationSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("click") }),
  z.object({ kind: z.literal("type"), text: z.string() }),
]);
export type Confirmation = z.infer<typeof confirmationSchema>;

/** Of work that goes from member to member: what a later run needs to go on with it. */
const rollingSchema = z.object({
  /** Members that had their turn in the runs which this one goes on from. */
  leftOut: z.array(z.string()),
  /** The person's own; empty for none. */
  command: z.string(),
});

export const planSchema = z.object({
  planId: z.string(),
  clusterId: z.string(),
  action: z.string(),
  target: z.string(),
  risk: riskSchema,
  /** The run it takes back; null for a plan of its own. */
  undoes: z.string().nullable(),
  /** A person's own, run while each server is stopped; empty: there could be one; null: it has no place for one. */
  command: z.string().nullable().default(null),
  rolling: rollingSchema.optional(),
  steps: z.array(planStepSchema),
  /** What the plan rests on: it is refused once one of these is no longer so. */
  assumptions: z.array(sentenceSchema),
  /** What will be so in the end, judged by fresh readings. */
  goal: z.array(sentenceSchema),
  /** For so long the goal is watched before the run is done; 0: until two looks in a row show it. */
  watchMs: z.number().default(0),
  /** What a person should know before saying yes: what is lost, what stops for how long. */
  warnings: z.array(sentenceSchema),
  confirmation: confirmationSchema,
  /** SHA-256 over steps and the facts they rest on; an approval names it, so that what runs is what was read. */
  fingerprint: z.string(),
  madeAt: z.number(),
  expiresAt: z.number(),
});
export type Plan = z.infer<typeof planSchema>;

export const planAnswerSchema = z.discriminatedUnion("state", [
  z.object({ state: z.literal("planned"), plan: planSchema }),
  z.object({ state: z.literal("refused"), objections: z.array(sentenceSchema) }),
]);
export type PlanAnswer = z.infer<typeof planAnswerSchema>;

/**
 * planned -> approved -> running -> verifying -> done; done/failed/stopped -> undoing -> undone; -> refused before anything
 * was sent; -> stopped between two steps, with nothing unknown; -> failed when fresh readings show that a step did not take
 * effect; -> in-doubt when only evidence can settle it. running -> undoing where a step says so that may not be sent.
 */
export const runStateSchema = z.enum([
  "planned",
  "approved",
  "running",
  "verifying",
  "done",
  "undoing",
  "undone",
  "refused",
  "failed",
  "stopped",
  "in-doubt",
]);
export type RunState = z.infer<typeof runStateSchema>;

export const runStepSchema = z.object({
  step: planStepSchema,
  /** The index of the step this one takes back; null for a step of the plan itself. */
  undoes: z.number().nullable(),
  /** `already`: fresh readings showed it so before it was sent, and it was not sent. */
  state: z.enum(["waiting", "checking", "sent", "kept", "already", "broken", "unknown", "skipped"]),
  /** Fresh readings showed its effect before it was sent: then there is nothing of it to take back. */
  wasSo: z.boolean(),
  /** When it was sent, and until then since when it is checked. */
  startedAt: z.number().nullable(),
  endedAt: z.number().nullable(),
  /** What the node answered, cut at a cap and with secrets taken out; null until it did. */
  output: z.string().nullable(),
  /** Why the step is broken, unknown or skipped; of one that was sent, what is still waited for. */
  reason: sentenceSchema.nullable(),
});
export type RunStep = z.infer<typeof runStepSchema>;

/** Something a person did to a run. */
export const actSchema = z.object({
  kind: z.enum(["approved", "stop-asked", "undo-approved", "settle-asked", "acknowledged"]),
  /** The desktop account. */
  operator: z.string(),
  at: z.number(),
  monotonicMs: z.number(),
  /** Of the plan that was approved; null for other acts. */
  fingerprint: z.string().nullable(),
  note: z.string(),
});
export type Act = z.infer<typeof actSchema>;

export const runRecordSchema = z.object({
  runId: z.string(),
  clusterId: z.string(),
  clusterName: z.string(),
  action: z.string(),
  target: z.string(),
  risk: riskSchema,
  state: runStateSchema,
  fingerprint: z.string(),
  /** The desktop account that approved, and what was typed as reason. */
  operator: z.string(),
  reason: z.string(),
  /** It began by itself, as somebody had allowed; left out: that account approved it. */
  isAutomatic: z.literal(true).optional(),
  approvedAt: z.number(),
  endedAt: z.number().nullable(),
  /** On which hosts other desktops were kept out while it changed them; null where it had none, as in older runs. */
  lease: sentenceSchema.nullable().default(null),
  /** What its hosts know it by; null where it had none, as in older runs. */
  leaseId: z.string().nullable().default(null),
  /** What was so before it, and what shall be so after it: enough to settle it by fresh readings at any later time. */
  origin: z.array(sentenceSchema),
  goal: z.array(sentenceSchema),
  rolling: rollingSchema.optional(),
  steps: z.array(runStepSchema),
  acts: z.array(actSchema),
  /** What the fresh readings after the last step said. */
  verdict: sentenceSchema.nullable(),
  /** What was seen that keeps its steps from being taken back at once, as another that took the place of what is down; null where nothing was. */
  wayBackEndedBy: sentenceSchema.nullable().default(null),
  /** Why it cannot be undone now; null while an undo may be asked for. */
  undoObstacle: sentenceSchema.nullable(),
  /** Where it ended between stopping a server and putting another in its place: what starts the old one again, in this order. */
  byHand: z
    .object({
      /** The other was never told to take its place. */
      isUnsent: z.boolean(),
      commands: z.array(z.object({ node: z.string(), runsAs: z.string(), shown: z.string() })),
    })
    .nullable()
    .default(null),
  /** True when a person must acknowledge before the next run on this cluster. */
  needsAcknowledgement: z.boolean(),
  acknowledgement: z.string().nullable(),
});
export type RunRecord = z.infer<typeof runRecordSchema>;
