// What Evenkeel stores about a cluster so that it notices an event between two polls, also after its own restart.
import { z } from "zod";
import { exitKindSchema } from "../../../../contract/model/health";

const sightingSchema = z.object({
  member: z.string(),
  /** Null while the server is stopped, or if its process cannot be seen. */
  pid: z.number().nullable(),
  startedAtMs: z.number().nullable(),
  isStopped: z.boolean(),
  isLeader: z.boolean(),
  /** A counter that falls when the server starts again, also within one process, as PostgreSQL does after a crash. */
  requestCount: z.number().nullable(),
  seenAtMs: z.number(),
  /** Set once an alert about its absence was due. The exit of a hung server, or on a lost host, is noticed only later. */
  isReported: z.literal(true).optional(),
});
export type Sighting = z.infer<typeof sightingSchema>;

const exitSchema = z.object({
  member: z.string(),
  /** `reset`: only a counter has fallen, which an administrator may have asked for. */
  sign: z.enum(["stopped", "restarted", "reset"]),
  kind: exitKindSchema,
  wasLeader: z.boolean(),
  /** When the process that ended had started, and when it was last seen. Null if it never was. */
  startedAtMs: z.number().nullable(),
  runningAtMs: z.number().nullable(),
  noticedAtMs: z.number(),
  /** When the server served again. */
  backAtMs: z.number().optional(),
  /** Set once an alert about its absence was due, so that the crash is not sent a second time. */
  isReported: z.literal(true).optional(),
});
export type ServerExit = z.infer<typeof exitSchema>;

const crashSchema = z.object({
  member: z.string(),
  kind: exitKindSchema,
  /** True for a leader that was back so soon that the polls may have shown no outage. */
  hasInterrupted: z.boolean(),
  count: z.number(),
  /** When the last of them happened, and when Evenkeel knew that it was a crash and was over. */
  atMs: z.number(),
  recordedAtMs: z.number(),
});
export type Crash = z.infer<typeof crashSchema>;

const positionSchema = z.object({
  member: z.string(),
  scope: z.string(),
  history: z.string(),
  position: z.number(),
  clientPosition: z.number().optional(),
  lineage: z.string().optional(),
  commitMark: z.string().optional(),
  /** Set once a second poll has seen the same `commitMark`. */
  isQuiet: z.literal(true).optional(),
  waitsForReplica: z.boolean().optional(),
  confirmedPosition: z.number().optional(),
  changeCount: z.number().optional(),
  savedAt: z.enum(["snapshots-and-shutdown", "never"]).optional(),
  keyCount: z.number().optional(),
  /** A client is known to have written after this position. */
  writtenAfter: z.number().optional(),
  seenAtMs: z.number(),
});
export type SeenPosition = z.infer<typeof positionSchema>;

const lossSchema = z.object({
  /** The code by which an operator accepts it. */
  code: z.string(),
  member: z.string(),
  /** The leader that it replaced. Null if it was the leader itself. */
  predecessor: z.string().nullable(),
  exit: exitKindSchema,
  count: z.number(),
  unit: z.enum(["bytes", "transactions", "changes", "keys", "messages"]).nullable(),
  /** The canary's acknowledged writes among it, and when the first and the last were sent. */
  canary: z.object({ count: z.number(), fromMs: z.number(), untilMs: z.number() }).optional(),
  /** Set if the data was deleted before this reader had it. `member` is then empty. */
  unread: z.object({ reader: z.string(), places: z.string() }).optional(),
  atMs: z.number(),
  /** When it last grew. */
  lastAtMs: z.number(),
});
export type Loss = z.infer<typeof lossSchema>;

const standingSchema = z.object({ key: z.string(), sinceMs: z.number() });
export type StandingFinding = z.infer<typeof standingSchema>;

export const eventRecordSchema = z.object({
  servers: z.array(sightingSchema),
  /** The last exit of each server. */
  exits: z.array(exitSchema),
  /** The recent crashes that ended without an alert. */
  crashes: z.array(crashSchema),
  positions: z.array(positionSchema),
  /** The losses that nobody has accepted for good. */
  losses: z.array(lossSchema),
  /** The readers that are still behind deleted data, with the loss that stands for it, also once that is accepted. */
  gaps: z.array(z.object({ reader: z.string(), code: z.string(), seenAtMs: z.number() })).optional(),
  /** The findings of the last poll that was watched, by identity. */
  standing: z.array(standingSchema).optional(),
});
export type EventRecord = z.infer<typeof eventRecordSchema>;

export const emptyEventRecord: EventRecord = { servers: [], exits: [], crashes: [], positions: [], losses: [] };

/** An event is shown for this long, and another of its kind on the same server joins it. */
export const eventSpanMs = 15 * 60_000;

/** Returns the exit of a server that does not serve again yet. */
export function findOpenExit({ exits }: EventRecord, member: string): ServerExit | undefined {
  return exits.find((one) => one.member === member && one.backAtMs === undefined);
}
