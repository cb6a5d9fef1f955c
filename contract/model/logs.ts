import { z } from "zod";
import { healthLevelSchema } from "./health";
import { messageSchema } from "../i18n/message";

export const logPatternMatchSchema = z.object({
  code: z.string(),
  level: healthLevelSchema,
  /** Set if the line shows that the member has detected the loss of the leader. */
  noticesLoss: z.literal(true).optional(),
  /** Set on a critical state in which the server keeps running, so that the line is not taken for the cause of an exit. */
  keepsRunning: z.literal(true).optional(),
  /** Set if each such line is a client's request that failed. */
  failsRequests: z.literal(true).optional(),
});

export const logSeveritySchema = z.enum(["fatal", "error", "warning", "info"]);
export type LogSeverity = z.infer<typeof logSeveritySchema>;

/**
 * An `error` is the server's own. A `client-error` is a mistake of one client or job, such as a wrong password. `monitoring` is
 * the trace that a check leaves, such as Evenkeel's test of a port.
 */
export const logPatternKindSchema = z.enum(["error", "client-error", "monitoring", "other"]);
export type LogPatternKind = z.infer<typeof logPatternKindSchema>;

/** What a line says about the server's process. */
const logMarkSchema = z.enum([
  /** The first line of a process. */
  "start",
  /** The server has survived the errors that it logged before. */
  "ready",
  "stop-request",
  /** The last line of a process. */
  "end",
  /** What one of Evenkeel's checks makes a server log. It is never an error, and docs/investigating.md lists it. */
  "monitoring",
  /** An error of one client's connection. It says nothing about the server, and may quote data. */
  "connection",
  /** Any other line that is never the cause of an exit, whatever its level. */
  "survived",
  /** An error, although its level does not say so. */
  "error",
]);
export type LogMark = z.infer<typeof logMarkSchema>;

/** One line of a member's log. */
const logLineSchema = z.object({
  member: z.string(),
  node: z.string(),
  /** The log line's timestamp, corrected for the host's clock offset from this computer; null if the line has none. */
  at: z.number().nullable(),
  text: z.string(),
  /** The known pattern that the line matches, whose message gives the meaning and the remedy; null if none matches. */
  explanation: logPatternMatchSchema.nullable(),
  /** The level that the server gave the journal apart from the text. */
  severity: logSeveritySchema.optional(),
  /** Whose fault the error is, if the engine declares that. */
  fault: z.enum(["client", "server"]).optional(),
  mark: logMarkSchema.optional(),
});
export type LogLine = z.infer<typeof logLineSchema>;

/**
 * The UTC offsets of a host's time zone and when each took effect, newest first. Empty if the time zone was not read.
 */
const hostTimeZoneSchema = z
  .array(z.object({ fromMs: z.number(), offsetMs: z.number(), name: z.string().max(40) }).strict())
  .max(50);
export type HostTimeZone = z.infer<typeof hostTimeZoneSchema>;

const sourceCursorSchema = z
  .object({
    member: z.string().max(400),
    /**
     * The index of the log source being read, in the server's list of possible sources (such as journald and log
     * files).
     */
    source: z.number().int().min(0).max(50),
    isRoot: z.boolean(),
    /**
     * Where to continue reading the log: a journald cursor, or a file number and an offset. Null until the host first
     * responds; the log is then read from scratch.
     */
    position: z
      .string()
      .regex(/^[\w=;:.-]{1,400}$/)
      .nullable(),
    /** The timestamp of the last log line read. Subsequent lines without a timestamp inherit it. */
    lastAt: z.number().nullable(),
    zone: hostTimeZoneSchema,
    readAt: z.number(),
    /**
     * Set if reading this log timed out: the time at which the SSH connection of that read was opened. The log is not
     * requested again until the host has a newer connection. Null if no read has timed out.
     */
    hungSince: z.number().nullable(),
  })
  .strict();

/** The position at which reading a member's log continues. The caller passes it back unchanged. */
export const logCursorSchema = sourceCursorSchema.extend({
  /** The position in the log of a second process, such as PostgreSQL under Patroni. */
  additional: sourceCursorSchema.optional(),
});
export type LogCursor = z.infer<typeof logCursorSchema>;

/** The maximum number of lines kept while following logs. The oldest lines are dropped. */
export const maxFollowedLines = 10_000;

/** How a process ended, according to its service manager. `restarted` means that another process has taken its place. */
const processExitSchema = z.enum(["killed", "out-of-memory", "timed-out", "restarted"]);
export type ProcessExit = z.infer<typeof processExitSchema>;

/** The last lines of the members' logs, merged by time, with the result of reading each source. */
export const logsSchema = z.object({
  takenAt: z.number(),
  lines: z.array(logLineSchema),
  sources: z.array(
    z.object({
      member: z.string(),
      node: z.string(),
      /** The exact command that was run. */
      ask: z.string(),
      /** Why the log could not be read; null if it was read. */
      reason: messageSchema.nullable(),
      /** The position from which to read further lines; null if this log cannot be followed. */
      cursor: logCursorSchema.nullable(),
      /** Set if the file that the server lists as its current log was read. */
      isListed: z.literal(true).optional(),
      /** Read only on request. */
      exit: processExitSchema.optional(),
    }),
  ),
});
export type Logs = z.infer<typeof logsSchema>;
