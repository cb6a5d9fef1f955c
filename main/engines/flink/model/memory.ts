import { z } from "zod";

const restorePointSchema = z.object({
  id: z.number(),
  path: z.string(),
  isSavepoint: z.boolean(),
  /** Null if Evenkeel only saw the job restore this state, which does not show when the state was saved. */
  triggeredAtMs: z.number().nullable(),
});
export type RestorePoint = z.infer<typeof restorePointSchema>;

const checkpointConfigurationSchema = z.object({
  /** `exactly_once` or `at_least_once`. */
  mode: z.string(),
  /** Null if periodic checkpoints are off. */
  intervalMs: z.number().nullable(),
  timeoutMs: z.number(),
  minPauseMs: z.number(),
  maxConcurrent: z.number(),
  isUnaligned: z.boolean(),
  tolerableFailures: z.number(),
  /** True if the last checkpoint is kept when the job fails. */
  isRetainedOnFailure: z.boolean(),
  isRetainedOnCancellation: z.boolean(),
  /** Class names, such as `HashMapStateBackend` and `FileSystemCheckpointStorage`. */
  stateBackend: z.string().nullable(),
  storage: z.string().nullable(),
  alignmentTimeoutMs: z.number().optional(),
  hasChangelog: z.boolean().optional(),
});
export type CheckpointConfiguration = z.infer<typeof checkpointConfigurationSchema>;

/** What Evenkeel knows about a job from this and earlier polls. Times are by this computer's clock. */
const rememberedJobSchema = z.object({
  id: z.string(),
  name: z.string(),
  /** The text with which the operator dismisses the findings about this run of the job. */
  dismissalCode: z.string(),
  /** The YARN application in which the job ran; null in a standalone cluster. */
  applicationId: z.string().nullable(),
  /** The last state that Flink reported. */
  state: z.string(),
  /**
   * `active`: the job had not ended when it was last listed. `vanished`: it was active, and a later list lacks it.
   * `finished` includes a stop with a savepoint.
   */
  outcome: z.enum(["active", "finished", "canceled", "failed", "vanished"]),
  /** When the job got its outcome, or for a vanished job when Evenkeel noticed. Null while the job is active. */
  endedAtMs: z.number().nullable(),
  /** The ID of the job that took this job's place, by having the same name or by restoring its state. */
  replacedBy: z.string().nullable(),
  replaces: z.string().nullable(),
  isDismissed: z.boolean(),
  isBatch: z.boolean(),
  /** True if the job failed as it started and had no predecessor, like a mistyped query. */
  isRejected: z.boolean().default(false),
  parallelism: z.number().nullable(),
  /** The job's default parallelism, if it last ran below that while no slot was free. */
  wantedParallelism: z.number().nullable().default(null),
  /** Null if the checkpoints have not shown it. */
  isIncremental: z.boolean().nullable().default(null),
  /** The path of a savepoint after which the job went back to an earlier checkpoint. */
  abandonedSavepoint: z.string().nullable().default(null),
  /** Flink's latest `start-time`, by the JobManager's clock. */
  startTime: z.number(),
  firstStartedAtMs: z.number(),
  lastActiveAtMs: z.number(),
  /** The newest checkpoint that Evenkeel saw. The job may have completed a later one and deleted this one. */
  checkpoint: restorePointSchema.nullable(),
  savepoint: restorePointSchema.nullable(),
  checkpointConfiguration: checkpointConfigurationSchema.nullable(),
  /** Empty if the job's graph has not been read. */
  vertices: z.array(
    z.object({
      id: z.string(),
      parallelism: z.number(),
      maxParallelism: z.number().nullable(),
      group: z.string().nullable().default(null),
    }),
  ),
  hasProcessedRecords: z.boolean(),
  /** The state that an earlier run left behind, until it is known whether this run restored any state. */
  expectedState: restorePointSchema.nullable(),
  /** The state of an earlier run, if this run started without any state. */
  lostState: restorePointSchema.extend({ lostAtMs: z.number(), startTime: z.number() }).nullable(),
  /** The recent restarts, including those under earlier leaders. */
  restartsAtMs: z.array(z.number()),
  /** `time` is by the JobManager's clock. */
  lastFailure: z.object({ time: z.number(), cause: z.string() }).nullable(),
});
export type RememberedJob = z.infer<typeof rememberedJobSchema>;

/** A state whose duration matters, such as backpressure. `value` is the metric at the time when the state began. */
const ongoingStateSchema = z.object({ sinceMs: z.number(), seenAtMs: z.number(), value: z.number() });
export type OngoingState = z.infer<typeof ongoingStateSchema>;

/** This is stored, so a new field needs a default. */
const flinkMemorySchema = z.object({
  jobs: z.array(rememberedJobSchema),
  /** When the newest list of jobs was read. */
  listedAtMs: z.number(),
  ongoing: z.record(z.string(), ongoingStateSchema),
  version: z.string().nullable(),
  /** The options that a plan needs while no JobManager runs. */
  options: z.record(z.string(), z.string()).default({}),
  /** The last YARN application that was this cluster. YARN forgets an application some time after its end. */
  application: z.object({ id: z.string(), state: z.string(), finalStatus: z.string() }).nullable(),
});
export type FlinkMemory = z.infer<typeof flinkMemorySchema>;

/** Returns an empty memory for a cluster that has not been polled yet. */
export function parseFlinkMemory(stored: unknown): FlinkMemory {
  const empty = { jobs: [], listedAtMs: 0, ongoing: {}, version: null, options: {}, application: null };
  return flinkMemorySchema.safeParse(stored).data ?? empty;
}
