import { z } from "zod";
import { messageSchema } from "../i18n/message";

const planEffectKindSchema = z.enum([
  // The cluster changes, and clients do not notice.
  "change",
  // Some clients are disconnected or have to wait.
  "interruption",
  // Some writes may not have been replicated, such as the last ones of a failed leader. Nothing shows that any are missing.
  "unreplicated-writes",
  // There is a sign that confirmed writes may be lost, such as a replica that could not be compared.
  "possible-loss",
  // Writes that a server is known to hold will be lost.
  "known-loss",
  // The successor may never have been sent some of the leader's data, as with a replication filter.
  "missing-data",
  // Another server may accept writes too, which would have to be discarded later.
  "second-leader",
]);
export type PlanEffectKind = z.infer<typeof planEffectKindSchema>;

const plainEffectSchema = z.object({
  kind: planEffectKindSchema,
  message: messageSchema,
  /** For a known loss: how much of the leader's log the successor lacks, if that was measured. */
  lostBytes: z.number().optional(),
  /** For a known loss: the successor lacks at least this many transactions. */
  lostCount: z.number().optional(),
  /** The replaced leader whose writes are in question. A later comparison of that member takes the effect's place. */
  unsentBy: z.string().optional(),
  /** The effect does not occur if this host is off, which the operator has to confirm. */
  unlessOff: z.string().optional(),
  /** For a possible loss: no write is lost now, but a protection is given up, such as a slot's WAL or synchronous commits. */
  isProtectionOnly: z.literal(true).optional(),
  /** It is about data that no comparison can show. With the kind `change`, it only names what "nothing lost" does not cover. */
  isBeyondProof: z.literal(true).optional(),
});

/** What a plan does to clients or data. The plan's risk level is derived from its effects. */
export const planEffectSchema = plainEffectSchema.extend({
  /** Set on the effect that announces a log salvage. After the run, one of these takes its place. */
  salvage: z.object({ ifDone: messageSchema, ifFailed: z.array(plainEffectSchema) }).optional(),
});
export type PlanEffect = z.infer<typeof planEffectSchema>;

/** What a replaced leader holds and its successor lacks. */
export const lossComparisonSchema = z.object({
  member: z.string(),
  /** Empty if the comparison failed. */
  successor: z.string(),
  measuredMs: z.number(),
  /** Null if the comparison failed. */
  count: z.number().nullable(),
  unit: z.enum(["transactions", "keys"]),
  /** Why it failed, or why more than `count` may be lost. */
  doubts: z.array(messageSchema),
  /** Set if the member confirms writes before they are on its disk, so that a crash may have left no trace of some. */
  crashDoubt: messageSchema.optional(),
  /** Set if the writes cannot be counted, but the member's log goes this much further than what its successor received. */
  unsent: z.object({ successor: z.string(), bytes: z.number() }).optional(),
});
export type LossComparison = z.infer<typeof lossComparisonSchema>;
