import { z } from "zod";
import { findingSchema, levelSchema } from "./health";
import { explanationSchema } from "./logs";
import { sentenceSchema } from "../i18n/message";

/** One thing that was so of a cluster: its level, a finding, what a member was, or what it wrote. */
export const toldSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("level"), level: levelSchema }),
  /** With the facts and the evidence it began with; the answers themselves are asked for with a moment at which it was so. */
  z.object({ kind: z.literal("finding"), finding: findingSchema }),
  z.object({ kind: z.literal("role"), member: z.string(), role: z.string() }),
  /** An explained line of a member's log, kept when the logs were read: of each kind the first of a minute, of a lost leader of a second. */
  explanationSchema.extend({
    kind: z.literal("log"),
    member: z.string(),
    atMs: z.number(),
    text: z.string(),
  }),
]);
export type Told = z.infer<typeof toldSchema>;

/** From when until when something was so, by the desktop's wall clock. */
export const episodeSchema = z.object({
  fromMs: z.number(),
  /** The first reading without it, or the last one with it. */
  untilMs: z.number(),
  /** `unwatched`: it was so when this desktop stopped looking; `lasts`: it was so in the last reading. */
  end: z.enum(["over", "unwatched", "lasts"]),
  told: toldSchema,
});
export type Episode = z.infer<typeof episodeSchema>;

export const stretchSchema = z.object({ fromMs: z.number(), untilMs: z.number() });
/** A length of time on the desktop's wall clock. */
export type Stretch = z.infer<typeof stretchSchema>;

/** What is kept of a cluster's past. Nothing is known of times in which nobody looked: they are in no stretch of `watched`. */
export const pastSchema = z.object({
  fromMs: z.number(),
  untilMs: z.number(),
  watched: z.array(stretchSchema),
  /** By their beginning. */
  episodes: z.array(episodeSchema),
  /** There was more than one answer holds: what is older than this is missing; null where all is there. */
  missingBeforeMs: z.number().nullable(),
  /** Why the past is not being kept; null where it is. */
  problem: sentenceSchema.nullable(),
});
export type Past = z.infer<typeof pastSchema>;

export const pastRequestSchema = z
  .object({ clusterId: z.string().max(64), fromMs: z.number(), untilMs: z.number() })
  .strict();
