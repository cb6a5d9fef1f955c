// The runs of batch jobs, in one form for all engines. See docs/investigating.md.
import { z } from "zod";
import { messageSchema } from "../i18n/message";
import { healthLevelSchema } from "./health";

const jobFailureSchema = z.object({
  /** The name of a known cause, or null. */
  sign: z.string().nullable(),
  side: z.enum(["job", "platform", "unknown"]),
  isProved: z.boolean(),
  /** The first real error with its innermost causes, without secrets and records. Empty if nothing was reported. */
  error: z.string(),
  /** The problems that the platform had when the run ended. Nearness in time proves nothing. */
  meanwhile: z.array(messageSchema).optional(),
  /** Why the run's log could not be read, if it was needed. */
  unread: messageSchema.optional(),
});
export type JobFailure = z.infer<typeof jobFailureSchema>;

const taskSchema = z.object({ host: z.string(), runMs: z.number(), records: z.number().nullable() });
export type JobTask = z.infer<typeof taskSchema>;

/** What a run spent its time on. It is read only for the jobs that are judged. */
const runProfileSchema = z.object({
  /** By this computer's clock. */
  readAt: z.number().optional(),
  /** `isWhole` is false while the run is still reading. */
  input: z
    .object({ amount: z.number(), unit: z.enum(["bytes", "records", "splits"]), isWhole: z.boolean() })
    .optional(),
  /** The task that held up its stage. `isHostSlow` means that all tasks on its host were slow, and no other. */
  straggler: taskSchema.extend({ median: taskSchema, isHostSlow: z.boolean() }).optional(),
  /** From the start of the first attempt to that of the last. */
  retryMs: z.number().optional(),
});
export type RunProfile = z.infer<typeof runProfileSchema>;

/** Times are by the clock of the server that reports the run. */
export const jobRunSchema = z.object({
  id: z.string(),
  /** Has passed through the statement filter. */
  name: z.string(),
  owner: z.string(),
  queue: z.string(),
  submittedAt: z.number(),
  /** When it left the queue. Null while it waits, and if the server does not say. */
  startedAt: z.number().nullable(),
  endedAt: z.number().nullable(),
  outcome: z.enum(["waiting", "running", "succeeded", "failed", "killed", "unknown"]),
  /** For an `unknown` outcome: why, and what would show it. */
  doubt: messageSchema.optional(),
  attemptCount: z.number().nullable(),
  memoryMbSeconds: z.number().nullable(),
  failure: jobFailureSchema.optional(),
  profile: runProfileSchema.optional(),
  /** Set if the server does not say when it ended. `endedAt` is then its submission. */
  isEndUnknown: z.literal(true).optional(),
  /** Set on a run that has just ended, and counts as running until its outcome is known. */
  isSettling: z.literal(true).optional(),
  /** Set for a stream, whose end the engine reports itself, with the state from which it could continue. */
  isStream: z.literal(true).optional(),
  /** The ID under which the same server lists the process that submitted the run. */
  driverId: z.string().optional(),
  /** The address of the run's page, or the command that prints its logs. */
  lookAt: z.string().optional(),
});
export type JobRun = z.infer<typeof jobRunSchema>;

export const timeOfDayPattern = /^([01]\d|2[0-3]):[0-5]\d$/;

export const jobGroupSchema = z.object({
  /** `*` stands for any text. All runs that match are one job. */
  name: z.string().trim().min(1).max(400),
  owner: z.string().min(1).max(255).optional(),
});
export type JobGroup = z.infer<typeof jobGroupSchema>;

export const importantJobSchema = jobGroupSchema.extend({
  /** A time of day, on the computer that watches. */
  deadline: z.string().regex(timeOfDayPattern).optional(),
});
export type ImportantJob = z.infer<typeof importantJobSchema>;

const jobSchema = z.object({
  key: z.string(),
  name: z.string(),
  owner: z.string(),
  queue: z.string(),
  /** `new` is a job that has worked, on a cluster whose history is too short to show a schedule. */
  kind: z.enum(["important", "regular", "new", "ad-hoc"]),
  mark: importantJobSchema.nullable(),
  /** Set if a user has said which runs belong to it, without marking it as important. */
  group: jobGroupSchema.optional(),
  state: z.enum([...jobRunSchema.shape.outcome.options, "late", "missing", "never-seen"]),
  /** Says what is wrong, as the job's finding does. */
  problem: messageSchema.nullable(),
  /** From submission to end. Null without enough runs. */
  usualMs: z.number().nullable(),
  everyMs: z.number().nullable(),
  dueAt: z.number().nullable(),
  /** The latest runs, newest first. In an overview, a slow one has the parts of its delay, largest first. */
  runs: z.array(jobRunSchema.extend({ delays: z.array(messageSchema).optional() })),
});
export type Job = z.infer<typeof jobSchema>;

export const importantJobStatusSchema = jobSchema
  .pick({ name: true, owner: true, state: true, dueAt: true })
  .extend({ isActive: z.boolean(), lastSuccessAt: z.number().nullable(), isStale: z.boolean().optional() });
export type ImportantJobStatus = z.infer<typeof importantJobStatusSchema>;

/** What the clusters of the platform did during one run. */
const runTimelineSchema = z.object({
  runId: z.string(),
  events: z.array(
    z.object({
      clusterId: z.string(),
      name: z.string(),
      fromMs: z.number(),
      untilMs: z.number(),
      /** Null for a change of leader. */
      level: healthLevelSchema.nullable(),
      message: messageSchema,
    }),
  ),
  incidents: z.array(z.object({ incidentId: z.string(), title: messageSchema })),
  /** False if the run's cluster was not monitored throughout, so that events may be missing. */
  wasWatched: z.boolean(),
});
export type RunTimeline = z.infer<typeof runTimelineSchema>;

export const jobsOverviewSchema = z.object({
  /** Null if no reading has succeeded. */
  readAt: z.number().nullable(),
  /** Why the last reading failed. */
  problem: messageSchema.nullable(),
  /** One sentence on the last 24 hours. Null if no reading has succeeded. */
  summary: messageSchema.nullable(),
  /** Problems first. */
  jobs: z.array(jobSchema),
  omittedCount: z.number(),
  /** Set if the runs are those of another saved cluster, on which this one runs its applications. */
  listedBy: z.object({ clusterId: z.string(), name: z.string() }).optional(),
  /** Set if the search was the ID of a run. */
  timeline: runTimelineSchema.optional(),
});
export type JobsOverview = z.infer<typeof jobsOverviewSchema>;
