import { z } from "zod";
import { findingSchema, healthLevelSchema } from "./health";
import { logExplanationSchema } from "./logs";
import { messageSchema } from "../i18n/message";

/** One recorded fact about a cluster: its level, a finding, a member's role or a log line. */
export const historyEventSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.literal("level"), level: healthLevelSchema }),
  /**
   * A finding with its initial parameters and evidence IDs. The raw responses are fetched separately, using a time at
   * which the finding was active.
   */
  z.object({ kind: z.literal("finding"), finding: findingSchema }),
  z.object({ kind: z.literal("role"), member: z.string(), role: z.string() }),
  /**
   * A recognized log line, stored when the logs were read. Only the first line of each kind per minute is stored, or
   * per second for the loss of a leader.
   */
  logExplanationSchema.extend({
    kind: z.literal("log"),
    member: z.string(),
    atMs: z.number(),
    text: z.string(),
  }),
]);
export type HistoryEvent = z.infer<typeof historyEventSchema>;

/** The interval during which an event was active, by this computer's clock. */
export const eventEpisodeSchema = z.object({
  fromMs: z.number(),
  /** The time of the first poll without the event or, if its end was not observed, of the last poll with it. */
  untilMs: z.number(),
  /** `unwatched`: the event was still active when monitoring stopped. `lasts`: it was active in the latest poll. */
  end: z.enum(["over", "unwatched", "lasts"]),
  told: historyEventSchema,
});
export type EventEpisode = z.infer<typeof eventEpisodeSchema>;

export const timeIntervalSchema = z.object({ fromMs: z.number(), untilMs: z.number() });
/** A time interval, by this computer's clock. */
export type TimeInterval = z.infer<typeof timeIntervalSchema>;

/** The stored event history of a cluster. Nothing is known about times outside the `watched` intervals. */
export const eventHistorySchema = z.object({
  fromMs: z.number(),
  untilMs: z.number(),
  watched: z.array(timeIntervalSchema),
  /** Sorted by start time. */
  episodes: z.array(eventEpisodeSchema),
  /** If the result was truncated, events before this time are missing. Null if the result is complete. */
  missingBeforeMs: z.number().nullable(),
  /** Why the event history is not being stored; null if it is. */
  problem: messageSchema.nullable(),
});
export type EventHistory = z.infer<typeof eventHistorySchema>;

export const eventHistoryRequestSchema = z
  .object({ clusterId: z.string().max(64), fromMs: z.number(), untilMs: z.number() })
  .strict();
