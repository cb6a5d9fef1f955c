// What a server did for its clients, as it is stored. Amounts are sums over a span, so spans of any length can be added up.
import { z } from "zod";
import { messageSchema } from "../i18n/message";

/**
 * What an active session is doing. `running` includes waiting for a processor, `commit` is waiting for the log or a
 * replica, `lock` for another session's transaction, and `contention` for a structure inside the server.
 */
export const waitKinds = ["running", "disk", "lock", "commit", "contention", "network", "other"] as const;
export type WaitKind = (typeof waitKinds)[number];

/** What an engine counts as one request. */
const requestUnitSchema = z.enum(["transaction", "statement", "command", "request"]);
export type RequestUnit = z.infer<typeof requestUnitSchema>;

/** The operations of one kind divide a server's work among them. Those of different kinds overlap. */
const operationKindSchema = z.enum(["statement", "command", "database", "table", "index", "topic", "path", "client"]);
export type OperationKind = z.infer<typeof operationKindSchema>;

const failureCountSchema = z.object({
  /** The server's own name for the error, such as `OOM` or `ER_LOCK_DEADLOCK`. */
  kind: z.string(),
  count: z.number(),
  /** Set if applications also cause it on purpose, such as a rollback. Alone, it raises no finding. */
  mayBeDeliberate: z.literal(true).optional(),
});
export type FailureCount = z.infer<typeof failureCountSchema>;

/** Sampled sessions that did the same. `activeMs` divided by the span's `sampledMs` is their mean number. */
const sessionRowSchema = z.object({
  /** A statement's shape or a command's name. Null if it is not read. */
  what: z.string().nullable(),
  client: z.string().nullable(),
  wait: z.enum(waitKinds),
  activeMs: z.number(),
  /** How many sessions the samples caught. Fewer than ten cannot be ranked. */
  seenCount: z.number(),
  /** For how long their statements had been running, in sum. Absent unless the server tells that in milliseconds. */
  ageMs: z.number().optional(),
  /** The client whose lock they waited for. */
  blockedBy: z.string().optional(),
  isInsert: z.literal(true).optional(),
  /** Set if the statement had been running for several seconds, as those of a batch do. */
  isLong: z.literal(true).optional(),
  /** Set on the sum of the lighter rows with this wait. Its `what` and `client` are null. */
  isRemainder: z.literal(true).optional(),
});
export type SessionRow = z.infer<typeof sessionRowSchema>;

/** The work that a server's own counters attribute to one command, index, topic or the like. */
const operationRowSchema = z.object({
  kind: operationKindSchema,
  /** Null for the sum of the lighter rows of this kind. */
  name: z.string().nullable(),
  requests: z.number(),
  busyMs: z.number().nullable(),
  failed: z.number().optional(),
});
export type OperationRow = z.infer<typeof operationRowSchema>;

const tableRowSchema = z.object({
  name: z.string(),
  fullScans: z.number().optional(),
  scannedRows: z.number().optional(),
  writtenRows: z.number().optional(),
  deletedRows: z.number().optional(),
  /** These two are counts at the end of the span. Dead rows are old versions or tombstones that reads still pass over. */
  liveRows: z.number().optional(),
  deadRows: z.number().optional(),
});
export type TableRow = z.infer<typeof tableRowSchema>;

/** What one program used of the host, as means over the span. */
const programUsageSchema = z.object({
  /** Null for the part of the host's use that no visible process explains. */
  program: z.string().nullable(),
  /** 1 is one busy processor. */
  cpuCores: z.number().nullable(),
  diskBytesPerSecond: z.number().nullable(),
  memoryBytes: z.number().nullable(),
  isServer: z.literal(true).optional(),
});
export type ProgramUsage = z.infer<typeof programUsageSchema>;

/** How long a client's statements typically took, in the samples in which it was at work. */
const clientLatencySchema = z.object({ client: z.string(), typicalMs: z.number(), sampleCount: z.number() });
export type ClientLatency = z.infer<typeof clientLatencySchema>;

/** The activity of one server: between two polls, in a stored minute, or in a longer period. */
export const activitySpanSchema = z.object({
  startMs: z.number(),
  /** The time that the counters cover. The rest of the span is a gap, not zero. */
  observedMs: z.number(),
  /** The time that the samples stand for, and their number. Both are 0 if sessions were not sampled. */
  sampledMs: z.number(),
  sampleCount: z.number(),
  /** Finished requests, failed ones included. Each of these three is null if the server does not count it. */
  requests: z.number().nullable(),
  busyMs: z.number().nullable(),
  failures: z.array(failureCountSchema).nullable(),
  /** The rows that the clients have inserted, changed or deleted. */
  writtenRows: z.number().optional(),
  /** The new connections, and the logins that the server has denied. Neither are requests. */
  connections: z.number().optional(),
  refusedLogins: z.number().optional(),
  /** How many requests the samples prove that the server would count if they succeeded. */
  sightedRequests: z.number().optional(),
  /** How long Evenkeel typically waited for the counters, including the network. */
  responseMs: z.number().optional(),
  /** The pages or blocks that requests asked the server's cache for, and those that it lacked. */
  cache: z.object({ reads: z.number(), misses: z.number() }).optional(),
  sessions: z.array(sessionRowSchema),
  operations: z.array(operationRowSchema),
  tables: z.array(tableRowSchema),
  /** The time that the counts of `tables` cover. They are read seldom, so it may begin before the span. */
  tablesMs: z.number().optional(),
  programs: z.array(programUsageSchema),
  /** The clients that were connected, idle ones included. */
  clients: z.array(z.string()),
  latencies: z.array(clientLatencySchema).optional(),
  /** The findings that the span belongs to, from their onset. A span without any is calm. */
  troubles: z.array(z.enum(["slow", "failing"])),
  /** The likely cause that the latest of those findings named, as a clause. */
  cause: messageSchema.optional(),
});
export type ActivitySpan = z.infer<typeof activitySpanSchema>;

/** A change that may explain what followed. `atMs` is when it was noticed. */
export const activityMarkerSchema = z.object({
  member: z.string(),
  atMs: z.number(),
  kind: z.enum([
    "index-dropped",
    "index-created",
    "table-dropped",
    "table-created",
    "rows-deleted",
    "setting-changed",
    "new-client",
    "batch",
    "restart",
    "role-changed",
  ]),
  /** A short label, such as "Index orders_pkey of orders dropped". */
  text: messageSchema,
  /** The name of the index, table, setting or client. */
  object: z.string().optional(),
  table: z.string().optional(),
  /** The statement that would create a dropped index again. */
  definition: z.string().optional(),
  /** For lost rows: when the table was last seen with them, and its `storageId` then. */
  sinceMs: z.number().optional(),
  storageId: z.string().optional(),
});
export type ActivityMarker = z.infer<typeof activityMarkerSchema>;

/** How to read a server's spans, as of its last poll. */
export const activitySourceSchema = z.object({
  member: z.string(),
  node: z.string(),
  /** The message code of the server's role. Null if it could not be read. */
  role: z.string().nullable(),
  unit: requestUnitSchema,
  cpuCount: z.number().nullable(),
  /** Why a part is missing, and what an extension, grant or setting would add. */
  notes: z.array(messageSchema),
});
export type ActivitySource = z.infer<typeof activitySourceSchema>;

export const activityRetentionMs = 8 * 86_400_000;

export interface ActivityQuery {
  readonly clusterId: string;
  readonly member: string;
  readonly fromMs: number;
  readonly toMs: number;
}

/** Reads stored activity, also while another process writes it. Lists are ordered by time, and `toMs` is exclusive. */
export interface ActivityReader {
  listSources(clusterId: string): Promise<ActivitySource[]>;
  /** Returns one span per polled minute, with its 20 heaviest rows of each list. The last may be unfinished. */
  readMinutes(query: ActivityQuery): Promise<ActivitySpan[]>;
  /** Like `readMinutes`, but cheaper: the only rows are one remainder of sessions for each wait. */
  readTotals(query: ActivityQuery): Promise<ActivitySpan[]>;
  readMarkers(query: ActivityQuery): Promise<ActivityMarker[]>;
}

export interface ActivityUpdate {
  readonly clusterId: string;
  readonly source: ActivitySource;
  /** They replace the stored minutes with the same start. */
  readonly minutes: readonly ActivitySpan[];
  readonly markers: readonly ActivityMarker[];
}

export interface ActivityHistory extends ActivityReader {
  /** Saves in the background. */
  note(update: ActivityUpdate): void;
}
