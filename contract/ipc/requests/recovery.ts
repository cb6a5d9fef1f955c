import { z } from "zod";
import { remnantSchema } from "../../model/remnants";
import { startCheckStatusSchema } from "../../model/start-check";
import { freeTextSchema } from "../../model/free-text";
import { platformDirectionSchema, platformPlanSchema, platformRunSchema } from "../../model/platform";
import {
  autoRecoveryKindSchema,
  autoRecoveryModeSchema,
  autoRecoveryStatusSchema,
  autoRecoveryDelaySecondsSchema,
  maxLagBytesSchema,
  scheduledRecoverySchema,
} from "../../model/automatic";
import {
  canaryApprovalSchema,
  canaryIntervalSecondsSchema,
  clientCheckSettingsSchema,
  clientQuerySchema,
} from "../../model/client-check";
import { maintenanceSchema } from "../../model/maintenance";
import { planSummarySchema } from "../../model/plan-summary";
import { blindSpotSchema, preflightSchema } from "../../model/preflight";
import {
  recoveryOptionValuesSchema,
  recoveryActionAvailabilitySchema,
  planResponseSchema,
  runRecordSchema,
} from "../../model/recovery";
import { messageSchema } from "../../i18n/message";
import { clusterId, defineRequest, voidSchema } from "./define";
import { rehearsalResponseSchema } from "../../model/rehearsal";

export const maintenanceRequestSchema = z
  .object({
    node: z.string().min(1).max(255),
    forMs: z
      .number()
      .min(60_000)
      .max(30 * 86_400_000),
    reason: freeTextSchema.min(1).max(2_000),
  })
  .strict();
const runId = z.object({ runId: z.string().max(64) }).strict();

export const createApprovalSchema = () =>
  z
    .object({
      planId: z.string().max(64),
      fingerprint: z.string().max(128),
      typed: z.string().max(400),
      reason: freeTextSchema.max(2000),
    })
    .strict();

export const recoveryRequests = {
  /** Checks which recoveries would work by planning each one, including for simulated outages. No recovery is run. */
  /** With `skipsOutages`, it plans only what could run now, and simulates no failure. */
  "preflight:run": defineRequest(() => [clusterId.extend({ skipsOutages: z.boolean().optional() }), preflightSchema]),
  "preflight:blind-spots": defineRequest(() => [clusterId, z.array(blindSpotSchema)]),
  /** Plans the recommended recoveries on trial, and returns the cluster's offers with the results. */
  "preflight:suggestions": defineRequest(() => [clusterId, z.array(recoveryActionAvailabilitySchema)]),
  /** Plans one of the last poll's offers on trial, with its default options. */
  "plan-summary:read": defineRequest(() => [
    clusterId.extend({ action: z.string().max(120), target: z.string().max(255) }),
    planSummarySchema,
  ]),
  "recovery:plan": defineRequest(() => [
    z
      .object({
        clusterId: z.string().max(64),
        action: z.string().max(120),
        target: z.string().max(255),
        options: recoveryOptionValuesSchema.optional(),
      })
      .strict(),
    planResponseSchema,
  ]),
  /**
   * Plans how to finish an interrupted rolling operation, such as a rolling restart. The plan covers only the servers
   * that were not yet processed.
   */
  "recovery:plan-rest": defineRequest(() => [runId, planResponseSchema]),
  "recovery:plan-undo": defineRequest(() => [runId, planResponseSchema]),
  /**
   * Approves and starts a recovery plan. The renderer sends only the plan's ID and fingerprint, so it cannot supply the
   * commands to run.
   */
  "recovery:approve": defineRequest(() => [createApprovalSchema(), runRecordSchema]),
  "recovery:stop": defineRequest(() => [runId, runRecordSchema]),
  "recovery:resolve": defineRequest(() => [runId, runRecordSchema]),
  "recovery:acknowledge": defineRequest(() => [
    z.object({ runId: z.string().max(64), note: freeTextSchema.min(1).max(2000) }).strict(),
    runRecordSchema,
  ]),
  "recovery:runs": defineRequest(() => [clusterId, z.array(runRecordSchema)]),
  /**
   * Returns the state of the journal that records recovery runs. In the response, `barred` says why this computer
   * cannot start recoveries, and `problem` says why the journal may be incomplete. Both are normally null.
   */
  "recovery:journal": defineRequest(() => [
    voidSchema,
    z.object({ barred: messageSchema.nullable(), problem: messageSchema.nullable() }),
  ]),
  "client-check:read": defineRequest(() => [
    clusterId,
    z.object({ settings: clientCheckSettingsSchema, approval: canaryApprovalSchema.nullable() }),
  ]),
  /** Plans the installation or the removal of a canary. `recovery:approve` runs the plan. */
  "client-check:plan-canary": defineRequest(() => [
    clusterId.extend({ isInstalling: z.boolean() }),
    planResponseSchema,
  ]),
  /** Null resets a setting, and one that is left out stays. */
  "client-check:set-canary": defineRequest(() => [
    clusterId.extend({ isWanted: z.boolean().nullish(), intervalSeconds: canaryIntervalSecondsSchema.nullish() }),
    voidSchema,
  ]),
  "client-check:set-query": defineRequest(() => [
    clusterId.extend({ query: clientQuerySchema.nullable() }),
    voidSchema,
  ]),
  /** Plans a planned leader change and its way back. Without a target, the best candidate is taken. */
  "rehearsal:plan": defineRequest(() => [
    clusterId.extend({ target: z.string().max(255).optional() }),
    rehearsalResponseSchema,
  ]),
  /** Returns the first half's run once it has started. The result is added to the last run, as `rehearsal.result`. */
  "rehearsal:approve": defineRequest(() => [createApprovalSchema(), runRecordSchema]),
  /** Plans the start or stop of a cluster and all related clusters. */
  "platform:plan": defineRequest(() => [clusterId.extend({ direction: platformDirectionSchema }), platformPlanSchema]),
  /** Returns once the plan has begun. `platform:read` gives its progress. */
  "platform:approve": defineRequest(() => [
    z
      .object({
        planId: z.string().max(64),
        fingerprint: z.string().max(64),
        typed: z.string().max(2_000),
        reason: freeTextSchema.max(2_000),
      })
      .strict(),
    platformRunSchema,
  ]),
  "platform:read": defineRequest(() => [clusterId, platformRunSchema.nullable()]),
  "maintenance:list": defineRequest(() => [voidSchema, z.array(maintenanceSchema)]),
  /** Puts a host into maintenance. If it is already in maintenance, updates the end time and the reason. */
  "maintenance:begin": defineRequest(() => [maintenanceRequestSchema, z.array(maintenanceSchema)]),
  "maintenance:end": defineRequest(() => [
    z.object({ node: z.string().max(255) }).strict(),
    z.array(maintenanceSchema),
  ]),
  /** Returns a cluster's automatic recovery policy, scheduled recovery and recent log entries. */
  "automatic:read": defineRequest(() => [clusterId, autoRecoveryStatusSchema]),
  /** Returns the scheduled automatic recoveries by cluster ID. */
  "automatic:upcoming": defineRequest(() => [voidSchema, z.record(z.string(), scheduledRecoverySchema)]),
  /** Sets the mode of one kind of automatic recovery for a cluster. A null `mode` disables that kind. */
  "automatic:allow": defineRequest(() => [
    z
      .object({ clusterId: z.string().max(64), kind: autoRecoveryKindSchema, mode: autoRecoveryModeSchema.nullable() })
      .strict(),
    autoRecoveryStatusSchema,
  ]),
  /**
   * Sets the delay between announcing an automatic recovery and starting it. Recoveries that are already announced are
   * not affected.
   */
  "automatic:set-notice": defineRequest(() => [
    z.object({ clusterId: z.string().max(64), seconds: autoRecoveryDelaySecondsSchema }).strict(),
    autoRecoveryStatusSchema,
  ]),
  "automatic:set-max-lag": defineRequest(() => [
    z.object({ clusterId: z.string().max(64), bytes: maxLagBytesSchema }).strict(),
    autoRecoveryStatusSchema,
  ]),
  /**
   * Cancels a cluster's scheduled automatic recovery. The same recovery is not scheduled again for a day, unless the
   * problem clears and then returns.
   */
  "automatic:stop": defineRequest(() => [clusterId, autoRecoveryStatusSchema]),
  /** Reads from the hosts which servers have the start check. */
  "start-check:read": defineRequest(() => [clusterId, startCheckStatusSchema]),
  /** Records or withdraws the decision to do without the start check. It changes no host. */
  "start-check:decline": defineRequest(() => [
    z.object({ clusterId: z.string().max(64), isDeclined: z.boolean() }).strict(),
    voidSchema,
  ]),
  /**
   * Lists the old primaries that await their fence and whose hosts answered this process's last poll. `pollsCluster` names a
   * cluster to poll first if it awaits one. A process that watches lists none, because it sends them unasked.
   */
  "fences:list-due": defineRequest(() => [
    z.object({ pollsCluster: z.string().optional() }).strict(),
    z.array(z.object({ clusterId: z.string(), name: z.string(), members: z.array(z.string()) })),
  ]),
  /** Reads what removing a cluster would leave on its hosts. */
  "cluster:list-remnants": defineRequest(() => [clusterId, z.array(remnantSchema)]),
  /** Sends a cluster's due fences, and returns what became of them. */
  "fences:send": defineRequest(() => [clusterId, z.array(messageSchema)]),
} as const;
