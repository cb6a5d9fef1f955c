import { z } from "zod";
import { findingCodeSchema } from "./health";
import { sentenceSchema } from "../i18n/message";

/** The kinds of automatic recovery. Kinds that cannot lose data come first. */
export const automaticKinds = ["fence", "start", "rejoin", "fail-over"] as const;
export const automaticKindSchema = z.enum(automaticKinds);
export type AutomaticKind = z.infer<typeof automaticKindSchema>;

/** `dry-run` only logs what would have been done. */
export const automaticModes = ["dry-run", "on"] as const;
export const automaticModeSchema = z.enum(automaticModes);

/** The automatic recoveries that the operator enabled for one cluster. Kinds that are not listed run only manually. */
export const allowedSchema = z.partialRecord(automaticKindSchema, automaticModeSchema);
export type Allowed = z.infer<typeof allowedSchema>;

/** The kind of a recovery that can start automatically, and the findings that trigger it. */
export const startsByItselfSchema = z.object({ kind: automaticKindSchema, answers: z.array(findingCodeSchema) });

/** An automatic recovery that will start unless the operator cancels it or the problem clears first. */
export const upcomingSchema = z.object({
  action: z.string(),
  target: z.string(),
  mode: automaticModeSchema,
  /** The start time, by this computer's clock. */
  startsAt: z.number(),
  /** Why the recovery is being held back, even past its start time; null if nothing blocks it. */
  heldBy: sentenceSchema.nullable(),
});
export type Upcoming = z.infer<typeof upcomingSchema>;

/** One entry of the automatic recovery log, which records what ran, what did not, and why. */
export const automaticRecordSchema = z.object({
  at: z.number(),
  clusterId: z.string(),
  cluster: z.string(),
  action: z.string(),
  target: z.string(),
  /**
   * `announced` is followed by `began`, or by `would` in a dry run. `held` and `refused`: the recovery could not start
   * yet. `over`: it was no longer needed. `stopped`: the operator cancelled it.
   */
  what: z.enum(["announced", "began", "would", "held", "refused", "over", "stopped"]),
  reason: sentenceSchema.nullable(),
});
export type AutomaticRecord = z.infer<typeof automaticRecordSchema>;

export const automaticSchema = z.object({
  allowed: allowedSchema,
  upcoming: upcomingSchema.nullable(),
  /** The most recent log entries, newest first. */
  records: z.array(automaticRecordSchema),
});
export type Automatic = z.infer<typeof automaticSchema>;
