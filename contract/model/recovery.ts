import { z } from "zod";
import { autoRecoveryTriggerSchema } from "./automatic";
import { findingCodeSchema } from "./health";
import { messageSchema } from "../i18n/message";

/**
 * Risk levels: R0 is read-only, R1 makes a change without interrupting service, R2 briefly interrupts service, and R3
 * may lose data.
 */
const riskSchema = z.enum(["R0", "R1", "R2", "R3"]);
export type Risk = z.infer<typeof riskSchema>;

/** A whole number that the operator can choose for a recovery. Its label is the message `recovery/option.<name>`. */
const recoveryOptionSchema = z.object({
  name: z.string(),
  default: z.number(),
  min: z.number(),
  max: z.number(),
  /** The code of a blocker that depends on this value. An offer lists the blockers of the default value. */
  decides: z.string().optional(),
});
export type RecoveryOption = z.infer<typeof recoveryOptionSchema>;

/** The chosen values by option name. An option that is absent has its default. */
export const optionValuesSchema = z.record(z.string().max(64), z.number());
export type OptionValues = Readonly<z.infer<typeof optionValuesSchema>>;

/** The current availability of a recovery: its possible targets and anything that blocks it. */
export const recoveryOfferSchema = z.object({
  /** The recovery's ID, in the form `<engine>/<action-name>`. It is also the message code of its title. */
  action: z.string(),
  risk: riskSchema,
  /** The findings that this recovery resolves. The UI shows the recovery next to them. */
  answers: z.array(findingCodeSchema),
  targets: z.array(
    z.object({
      target: z.string(),
      objections: z.array(messageSchema),
      /** The member that gives up its leader role through this recovery and can then be stopped. */
      relieves: z.string().optional(),
      /** The transfer limit per server, if the target is a bandwidth. */
      bytesPerSecond: z.number().optional(),
    }),
  ),
  /** Blockers that apply to every target. */
  objections: z.array(messageSchema),
  /** Absent if the recovery can only be started manually. */
  byItself: autoRecoveryTriggerSchema.optional(),
  /**
   * Present on a failover if the cluster has a fencing command. Lists the unreachable hosts that a command would power
   * off.
   */
  canPowerOff: z.array(z.string()).optional(),
  options: z.array(recoveryOptionSchema).optional(),
});
export type RecoveryOffer = z.infer<typeof recoveryOfferSchema>;

const operationShape = {
  title: messageSchema,
  node: z.string(),
  /** The SSH route to the node: `user@address:port`, or `ops@bastion:22 > user@address:port` with a jump host. */
  reachedAs: z.string(),
  /**
   * True if the route was taken from a connection that was open during planning, false if it came from the
   * configuration. Null in older runs.
   */
  isConnected: z.boolean().nullable().default(null),
  /** The account the command runs as on the node. */
  runsAs: z.string(),
  /** The exact text that is sent: a command's script or the SQL statements. */
  shown: z.string(),
  /**
   * True if the node stores a record of the command, so that its outcome can be checked later. False for service calls
   * and in older runs.
   */
  isRemembered: z.boolean().default(false),
  deadlineMs: z.number(),
  /** Conditions that fresh readings must satisfy just before the operation is sent. */
  preconditions: z.array(messageSchema),
  /** Preconditions that the run waits for instead of failing immediately. */
  awaited: z.array(messageSchema).default([]),
  /** Conditions that fresh readings must satisfy before the operation counts as successful. */
  postconditions: z.array(messageSchema),
};

const undoSchema = z.discriminatedUnion("kind", [
  /**
   * `effect` is the command or call that the core sends. It is stored so that a run can be rolled back after the app
   * restarts.
   */
  z.object({
    kind: z.literal("by"),
    ...operationShape,
    effect: z.unknown(),
    /**
     * Conditions that replace the preconditions in an immediate rollback, or when the operator takes responsibility for
     * what cannot be read. Null if only the preconditions apply.
     */
    atOnce: z.array(messageSchema).nullable().default(null),
    /** Conditions that permanently rule out a rollback once any of them is observed. */
    endedBy: z.array(messageSchema).default([]),
  }),
  /** The step needs no rollback. */
  z.object({ kind: z.literal("needless"), reason: messageSchema }),
  /** The step cannot be rolled back, which also prevents rolling back earlier steps. */
  z.object({
    kind: z.literal("none"),
    reason: messageSchema,
    /** A response that contains this text proves that the step changed nothing. */
    unlessSaid: z.string().nullable().default(null),
  }),
]);
export type PlanUndo = z.infer<typeof undoSchema>;

export const planStepSchema = z.object({
  ...operationShape,
  changes: z.boolean(),
  undo: undoSchema,
  /** If this step definitely fails, it and the reversible steps before it are rolled back immediately. */
  takesBack: z.boolean().default(false),
  /**
   * The step must be sent within this time after the previous step was sent, or not at all. Null means that there is no
   * limit.
   */
  withinMs: z.number().nullable().default(null),
  /** In a rolling operation, the member that this step applies to. */
  turnOf: z.string().optional(),
  /** Set if the step reboots its host. The step finishes when the host is back. */
  reboots: z.literal(true).optional(),
});
export type PlanStep = z.infer<typeof planStepSchema>;

/**
 * How the operator confirms a plan: a click for R1, typing the cluster name for R2, and typing a full sentence for R3.
 */
const confirmationSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("click") }),
  z.object({ kind: z.literal("type"), text: z.string() }),
]);
export type Confirmation = z.infer<typeof confirmationSchema>;

/** The state that a later run needs in order to resume a rolling operation. */
const rollingStateSchema = z.object({
  /** The members that were already processed by the earlier runs that this run resumes. */
  leftOut: z.array(z.string()),
  /** The operator-supplied command; empty if there is none. */
  command: z.string(),
});

/** A server that a failover could not reach. `action` fences it when its host answers again. */
const deferredFenceSchema = z.object({ action: z.string(), member: z.string(), node: z.string() });
export type DeferredFence = z.infer<typeof deferredFenceSchema>;

const deferredFenceShape = {
  /** The approval of this failover also covers these fences. */
  deferredFences: z.array(deferredFenceSchema).optional(),
  /** On a deferred fence, the ID of the failover run whose approval covers it. */
  fencesFor: z.string().optional(),
};

export const planSchema = z.object({
  planId: z.string(),
  clusterId: z.string(),
  action: z.string(),
  target: z.string(),
  risk: riskSchema,
  /** The ID of the run that this plan rolls back; null if the plan is not a rollback. */
  undoes: z.string().nullable(),
  /**
   * An operator-supplied command that runs while each server is stopped. Empty if none was given; null if the recovery
   * does not support one.
   */
  command: z.string().nullable().default(null),
  /** The option values that the plan was requested with. */
  options: optionValuesSchema.optional(),
  rolling: rollingStateSchema.optional(),
  ...deferredFenceShape,
  /**
   * Set if the plan first powers off this host with the operator's fencing command, and only the unknown state of that
   * host makes the plan R3.
   */
  powersOff: z.string().optional(),
  steps: z.array(planStepSchema),
  /** Conditions that the plan depends on. The plan is refused if any of them no longer holds. */
  assumptions: z.array(messageSchema),
  /** Conditions that fresh readings must satisfy when the plan has finished. */
  goal: z.array(messageSchema),
  /** How long the goal must hold before the run is done. 0 means two consecutive polls. */
  watchMs: z.number().default(0),
  /** What the operator should know before approving, such as possible data loss and expected downtime. */
  warnings: z.array(messageSchema),
  confirmation: confirmationSchema,
  /**
   * SHA-256 of the steps and their assumptions. An approval must include it, which ensures that the reviewed plan is
   * the one that runs.
   */
  fingerprint: z.string(),
  madeAt: z.number(),
  expiresAt: z.number(),
});
export type Plan = z.infer<typeof planSchema>;

export const planResponseSchema = z.discriminatedUnion("state", [
  z.object({ state: z.literal("planned"), plan: planSchema }),
  z.object({ state: z.literal("refused"), objections: z.array(messageSchema) }),
]);
export type PlanResponse = z.infer<typeof planResponseSchema>;

/**
 * A run normally goes planned -> approved -> running -> verifying -> done. It is `refused` if nothing was sent,
 * `stopped` if it ended between steps with no unknown outcome, `failed` if fresh readings show that a step had no
 * effect, and `in-doubt` if the outcome is unknown. A rollback goes from done, failed or stopped to undoing -> undone.
 * A step with `takesBack` can also move a run from running to undoing.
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

const runStepSchema = z.object({
  step: planStepSchema,
  /** The index of the step that this step rolls back; null for a regular step. */
  undoes: z.number().nullable(),
  /**
   * `kept` means that the step succeeded. `already` means that its result was in place beforehand, so it was not sent.
   */
  state: z.enum(["waiting", "checking", "sent", "kept", "already", "broken", "unknown", "skipped"]),
  /** True if the step's result was in place before it was sent, so there is nothing to roll back. */
  wasSo: z.boolean(),
  /** When the step was sent or, until then, when its checks started. */
  startedAt: z.number().nullable(),
  endedAt: z.number().nullable(),
  /** The node's output, truncated and with secrets redacted; null until the node has responded. */
  output: z.string().nullable(),
  /** Why the step is broken, unknown or skipped. For a step in state `sent`, the condition that is still awaited. */
  reason: messageSchema.nullable(),
});
export type RunStep = z.infer<typeof runStepSchema>;

/** An action that an operator performed on a run. */
const operatorEventSchema = z.object({
  kind: z.enum(["approved", "stop-asked", "undo-approved", "settle-asked", "acknowledged"]),
  /** The operator's account name on this computer. */
  operator: z.string(),
  at: z.number(),
  monotonicMs: z.number(),
  /** The fingerprint of the approved plan; null if the event is not an approval. */
  fingerprint: z.string().nullable(),
  note: z.string(),
});
export type OperatorEvent = z.infer<typeof operatorEventSchema>;

export const runRecordSchema = z.object({
  runId: z.string(),
  clusterId: z.string(),
  clusterName: z.string(),
  action: z.string(),
  target: z.string(),
  risk: riskSchema,
  state: runStateSchema,
  fingerprint: z.string(),
  /** The local account that approved the run, and the reason that the operator entered. */
  operator: z.string(),
  reason: z.string(),
  /** Set if the run started automatically; absent if `operator` approved it. */
  isAutomatic: z.literal(true).optional(),
  approvedAt: z.number(),
  endedAt: z.number().nullable(),
  /**
   * Describes the hosts that were locked against other Evenkeel instances during the run. Null if the run had no lease,
   * as in older runs.
   */
  lease: messageSchema.nullable().default(null),
  /** The ID of the run's lease on the hosts. Null if the run had no lease, as in older runs. */
  leaseId: z.string().nullable().default(null),
  /**
   * The conditions before the run and those expected after it. They are enough to determine the outcome from fresh
   * readings at any later time.
   */
  origin: z.array(messageSchema),
  goal: z.array(messageSchema),
  rolling: rollingStateSchema.optional(),
  ...deferredFenceShape,
  steps: z.array(runStepSchema),
  acts: z.array(operatorEventSchema),
  /** The result of verifying the run with fresh readings after the last step. */
  verdict: messageSchema.nullable(),
  /**
   * The observation that rules out an immediate rollback, such as another server having replaced the stopped one. Null
   * if there is none.
   */
  wayBackEndedBy: messageSchema.nullable().default(null),
  /** Why the run cannot be rolled back now; null if a rollback can be requested. */
  undoObstacle: messageSchema.nullable(),
  /**
   * If the run ended after stopping a server but before replacing it, the commands that restart the old server, in
   * order.
   */
  byHand: z
    .object({
      /** True if the command to promote the replacement was never sent. */
      isUnsent: z.boolean(),
      commands: z.array(z.object({ node: z.string(), runsAs: z.string(), shown: z.string() })),
    })
    .nullable()
    .default(null),
  /** True if an operator must acknowledge this run before another one can start on the cluster. */
  needsAcknowledgement: z.boolean(),
  acknowledgement: z.string().nullable(),
});
export type RunRecord = z.infer<typeof runRecordSchema>;
