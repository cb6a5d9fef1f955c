import { z } from "zod";
import { findingCodeSchema } from "./health";
import { sentenceSchema } from "../i18n/message";

/** What a cluster may be helped with by itself, what loses nothing first. */
export const automaticKinds = ["fence", "start", "rejoin", "fail-over"] as const;
export const automaticKindSchema = z.enum(automaticKinds);
export type AutomaticKind = z.infer<typeof automaticKindSchema>;

/** `dry-run` only writes down what would have been done. */
export const automaticModes = ["dry-run", "on"] as const;
export const automaticModeSchema = z.enum(automaticModes);

/** What a person allowed of one cluster; what is left out only a person does. */
export const allowedSchema = z.partialRecord(automaticKindSchema, automaticModeSchema);
export type Allowed = z.infer<typeof allowedSchema>;

/** Of a recovery that may start by itself: of what kind it is, and what it then answers. */
export const startsByItselfSchema = z.object({ kind: automaticKindSchema, answers: z.array(findingCodeSchema) });

/** What is about to be done by itself, unless a person stops it or it is over before. */
export const upcomingSchema = z.object({
  action: z.string(),
  target: z.string(),
  mode: automaticModeSchema,
  /** Desktop wall clock. */
  startsAt: z.number(),
  /** Why it waits, however late it is; null where nothing is in the way. */
  heldBy: sentenceSchema.nullable(),
});
export type Upcoming = z.infer<typeof upcomingSchema>;

/** One line of the record of what was done by itself, or was not, and why. */
export const automaticRecordSchema = z.object({
  at: z.number(),
  clusterId: z.string(),
  cluster: z.string(),
  action: z.string(),
  target: z.string(),
  /**
   * `announced` -> `began`, or `would` in a dry run; `held` and `refused` say why not yet; `over`: it was no longer needed; `stopped`: a person
   * said no.
   */
  what: z.enum(["announced", "began", "would", "held", "refused", "over", "stopped"]),
  reason: sentenceSchema.nullable(),
});
export type AutomaticRecord = z.infer<typeof automaticRecordSchema>;

export const automaticSchema = z.object({
  allowed: allowedSchema,
  upcoming: upcomingSchema.nullable(),
  /** Newest first, the last of them. */
  records: z.array(automaticRecordSchema),
});
export type Automatic = z.infer<typeof automaticSchema>;
