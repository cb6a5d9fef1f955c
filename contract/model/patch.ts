// Patching: work on many hosts under one approval, in waves.
import { z } from "zod";
import { messageSchema } from "../i18n/message";
import { interruptionSchema } from "./leader-change";
import { noteSchema, operationStateSchema } from "./operation";

export const defaultMaxParallel = 5;
export const defaultRebootTimeoutMs = 30 * 60_000;

/** What is done with each host while its servers are stopped. */
export const patchWorkSchema = z.object({
  command: z.string().max(8_000),
  reboots: z.boolean(),
  /** Beside `reboots`: a host reboots only if its system asks for that after the command. */
  rebootsIfNeeded: z.literal(true).optional(),
  rebootTimeoutMs: z.number().min(1_000).max(86_400_000),
  returnsRoles: z.boolean(),
  /** No wave starts after this time. */
  lastStartAt: z.number().nullable(),
  /** Set if the host stays out of service, for work by other means. Its maintenance window lasts this long. */
  outForMs: z.number().nullable(),
});
export type PatchWork = z.infer<typeof patchWorkSchema>;

/** A member is null if an election decides it. Both are null for the return of many leads to their preferred servers. */
const leaderMoveSchema = z.object({
  clusterId: z.string(),
  name: z.string(),
  from: z.string().nullable(),
  to: z.string().nullable(),
});
export type LeaderMove = z.infer<typeof leaderMoveSchema>;

const waveSchema = z.object({
  hosts: z.array(z.object({ node: z.string(), clusters: z.array(z.string()) })),
  moves: z.array(leaderMoveSchema),
});
export type PatchWave = z.infer<typeof waveSchema>;

const leftOutSchema = z.object({
  node: z.string(),
  /** True if only an outage stands against the host, which the operator may accept. */
  canInclude: z.boolean(),
  reasons: z.array(noteSchema),
});

const patchStepSchema = z.object({
  name: z.string(),
  title: messageSchema,
  node: z.string(),
  runsAs: z.string(),
  shown: z.string(),
  essence: z.string().optional(),
});
export type PatchStep = z.infer<typeof patchStepSchema>;

export const patchPlanSchema = z.object({
  planId: z.string(),
  work: patchWorkSchema,
  waves: z.array(waveSchema),
  /** The leader changes after the last wave. */
  returns: z.array(leaderMoveSchema),
  leftOut: z.array(leftOutSchema),
  /** The outages that the operator has included. */
  outages: z.array(noteSchema),
  /** What else clients will notice, and what the operator should know. */
  notices: z.array(noteSchema),
  /** For each host, its steps as they would be now. */
  steps: z.array(z.object({ node: z.string(), steps: z.array(patchStepSchema) })),
  fingerprint: z.string(),
  confirmation: z.object({ kind: z.literal("type"), text: z.string() }),
  expiresAt: z.number(),
});
export type PatchPlan = z.infer<typeof patchPlanSchema>;

const hostVersionsSchema = z.object({
  /** Null if it could not be read. */
  kernel: z.string().nullable(),
  /** Such as `PostgreSQL 15.8`. */
  servers: z.array(z.string()),
});
export type HostVersions = z.infer<typeof hostVersionsSchema>;

const hostProgressSchema = z.object({
  node: z.string(),
  state: z.enum([
    "waiting",
    "moving",
    "stopping",
    "out",
    "command",
    "rebooting",
    "starting",
    "syncing",
    "done",
    "unfinished",
  ]),
  before: hostVersionsSchema.nullable(),
  after: hostVersionsSchema.nullable(),
  needsNoReboot: z.literal(true).optional(),
});
export type HostProgress = z.infer<typeof hostProgressSchema>;

export const patchRunSchema = z.object({
  patchId: z.string(),
  state: operationStateSchema,
  /** Set if an operator gave it up, or if somebody else started the servers of a host that was taken out. */
  endedBy: z.enum(["abandonment", "start"]).optional(),
  work: patchWorkSchema,
  operator: z.string(),
  reason: z.string(),
  approvedAt: z.number(),
  /** How long the approval lasts. */
  approvalMs: z.number(),
  updatedAt: z.number(),
  waves: z.array(waveSchema),
  hosts: z.array(hostProgressSchema),
  leftOut: z.array(leftOutSchema),
  interruptions: z.array(
    z.object({ name: z.string(), at: z.number(), cause: messageSchema, length: interruptionSchema }),
  ),
  waitsFor: z.array(noteSchema),
  /** Why it has stopped or paused. */
  problems: z.array(noteSchema),
  /** What is not as it was, such as a leader that has moved. */
  remains: z.array(noteSchema),
});
export type PatchRun = z.infer<typeof patchRunSchema>;
