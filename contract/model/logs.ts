import { z } from "zod";
import { levelSchema } from "./health";
import { sentenceSchema } from "../i18n/message";

export const explanationSchema = z.object({
  code: z.string(),
  level: levelSchema,
  /** Who wrote it has noticed that the leader is gone. */
  noticesLoss: z.literal(true).optional(),
});

/** One line of a member's log. */
export const logLineSchema = z.object({
  member: z.string(),
  node: z.string(),
  /** On the desktop's clock, corrected by the node's own offset; null where the line tells no time. */
  at: z.number().nullable(),
  text: z.string(),
  /** The pattern it matches, whose message says what it means and what to do; null for a line without one. */
  explanation: explanationSchema.nullable(),
});
export type LogLine = z.infer<typeof logLineSchema>;

/** How a host's own time stood to UTC from when on, the newest first; empty where it was not read. */
export const hostZoneSchema = z
  .array(z.object({ fromMs: z.number(), offsetMs: z.number(), name: z.string().max(40) }).strict())
  .max(50);
export type HostZone = z.infer<typeof hostZoneSchema>;

/** Where reading a member's log goes on; whoever follows it gives it back as it came. */
export const logCursorSchema = z
  .object({
    member: z.string().max(400),
    /** Which of the places where the member may log. */
    source: z.number().int().min(0).max(50),
    isRoot: z.boolean(),
    /** In the words of the journal, or a file's number and a place in it; null where its host gave no answer yet, and it is read anew. */
    position: z
      .string()
      .regex(/^[\w=;:.-]{1,400}$/)
      .nullable(),
    /** The time of the last line, to which a line without one belongs. */
    lastAt: z.number().nullable(),
    zone: hostZoneSchema,
    readAt: z.number(),
    /** Since when the connection stands over which it did not answer in time; over that one it is not asked again. */
    hungSince: z.number().nullable(),
  })
  .strict();
export type LogCursor = z.infer<typeof logCursorSchema>;

/** More than this is more than anybody scrolls through; of what is followed the oldest go. */
export const mostFollowedLines = 10_000;

/** The last lines of the members' logs, merged by time, with what became of each source. */
export const logsSchema = z.object({
  takenAt: z.number(),
  lines: z.array(logLineSchema),
  sources: z.array(
    z.object({
      member: z.string(),
      node: z.string(),
      /** The command, byte for byte. */
      ask: z.string(),
      /** Why it gave nothing; null where it was read. */
      reason: sentenceSchema.nullable(),
      /** Null where it cannot be followed. */
      cursor: logCursorSchema.nullable(),
    }),
  ),
});
export type Logs = z.infer<typeof logsSchema>;
