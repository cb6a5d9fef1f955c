import { z } from "zod";
import { messageSchema } from "../i18n/message";

/** How long no server accepted writes during one run. */
export const interruptionSchema = z.discriminatedUnion("state", [
  z.object({
    state: z.literal("measured"),
    /** From the last sample that found a server for writes to the next, summed over all such gaps. */
    durationMs: z.number(),
    /** True if every sample found such a server, so that any interruption was shorter than `durationMs`. */
    isBelowResolution: z.boolean(),
    /** The client address that was sampled. Null if the cluster has none, and the servers' roles were sampled. */
    clientAddress: z.string().nullable(),
    /** Set if the samples were the canary's writes. Otherwise they were the servers' own reports. */
    isByCanary: z.literal(true).optional(),
  }),
  z.object({ state: z.literal("not-measured"), reason: messageSchema }),
]);
export type Interruption = z.infer<typeof interruptionSchema>;

/** What a run that changes the leader records about that change. */
export const handoverSchema = z.object({
  from: z.string().nullable(),
  /** Null until the cluster has chosen, if the plan names no successor. */
  to: z.string().nullable(),
  interruption: interruptionSchema.optional(),
});
export type Handover = z.infer<typeof handoverSchema>;

/**
 * `done`: the leader changed. A rehearsal also left the cluster as it was, apart from an elected leader that its plan could
 * not promise. `differs`: both halves worked, but the cluster is not as it was. `stopped`: an operator ended a rehearsal, or
 * its way back was refused. `interrupted`: Evenkeel exited during a rehearsal.
 */
const outcomeSchema = z.enum(["running", "done", "differs", "stopped", "failed", "interrupted", "in-doubt"]);
export type LeaderChangeOutcome = z.infer<typeof outcomeSchema>;

/** Marks a run as one half of a rehearsal. */
export const rehearsalHalfSchema = z.object({
  rehearsalId: z.string(),
  half: z.enum(["out", "back"]),
  /** Why the way back could not start at once. */
  waitsFor: messageSchema.optional(),
  /** Added to the rehearsal's last run when the rehearsal ends. */
  result: z.object({ outcome: outcomeSchema, notes: z.array(messageSchema), endedAt: z.number() }).optional(),
});
export type RehearsalHalf = z.infer<typeof rehearsalHalfSchema>;

export const leaderChangeSchema = z.object({
  /** The ID of the rehearsal, or of the run. */
  changeId: z.string(),
  kind: z.enum(["rehearsal", "switchover", "failover"]),
  clusterId: z.string(),
  startedAt: z.number(),
  endedAt: z.number().nullable(),
  operator: z.string(),
  isAutomatic: z.boolean(),
  /** For a rehearsal, those of its first half. Null if the journal does not say. */
  from: z.string().nullable(),
  to: z.string().nullable(),
  outcome: outcomeSchema,
  /** Explains the outcome. */
  notes: z.array(messageSchema),
  /** One for each of `runIds`. */
  interruptions: z.array(interruptionSchema),
  /** One run, or those of a rehearsal in their order. */
  runIds: z.array(z.string()),
});
export type LeaderChange = z.infer<typeof leaderChangeSchema>;
