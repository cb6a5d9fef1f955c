import type { Message } from "../../../../contract/i18n/message";
import type { Reachability } from "../../../../contract/model/health";
import type { EvidenceId } from "../../../../contract/model/metric";
import type { HttpLogin, Reading } from "../../../remote/probe/probe";
import type { UnresponsiveMemberState } from "../../shared/process/member-process";
import type { ProcessRunningState } from "../../shared/process/process-liveness";
import type { ServiceManagerState } from "../../shared/control/service-manager";
import type { Detail } from "../../shared/rest/details";
import type { FileSystemSpace } from "../../shared/storage/space";
import type { MountTable } from "../../shared/storage/mounts";
import type { YarnApplication } from "../../shared/yarn-applications/applications";
import type { CheckpointConfiguration, FlinkMemory, RememberedJob } from "./memory";
import type { FlinkMemberConfig, NetworkAddress } from "../settings";

// Unless a comment says otherwise, every point in time in this file has been converted to this computer's clock.

export interface Checkpoint {
  readonly id: number;
  /** The path to restore from; null if the checkpoint is not externally addressable, as in the JobManager's heap. */
  readonly path: string | null;
  readonly isSavepoint: boolean;
  /** When the checkpoint was triggered. A restore repeats all work since then. */
  readonly triggeredAtMs: number;
  readonly durationMs: number;
  readonly sizeBytes: number;
  readonly isDiscarded: boolean;
}

export interface RestoredState {
  readonly id: number;
  readonly path: string | null;
  readonly isSavepoint: boolean;
  readonly restoredAtMs: number;
}

/** A job's checkpoint statistics. They start again after a JobManager failover. */
export interface CheckpointStatistics {
  readonly completedCount: number;
  readonly failedCount: number;
  readonly inProgressCount: number;
  /** The number of checkpoints that have failed since the last completed one, among the recent ones that Flink lists. */
  readonly consecutiveFailures: number;
  readonly lastFailure: string | null;
  /** Whether a listed checkpoint wrote less than its state's size; null if too few are listed, and before Flink 1.15. */
  readonly isIncremental: boolean | null;
  readonly completed: Checkpoint | null;
  readonly savepoint: Checkpoint | null;
  readonly restored: RestoredState | null;
}

/** The metrics of a vertex across its subtasks. A metric that Flink has not collected is null. */
export interface VertexLoad {
  /** The share of time for which the most affected subtask was blocked by backpressure. */
  readonly backpressureRatio: number | null;
  readonly busyRatio: number | null;
  readonly recordsInPerSecond: { readonly max: number; readonly mean: number; readonly sum: number } | null;
  readonly recordsOutPerSecond: number | null;
  /** The lowest input watermark, in event time; null if the vertex has none. */
  readonly watermarkMs: number | null;
  /** The records that a source has yet to fetch; null if the source does not report them. */
  readonly pendingRecords: number | null;
}

export interface Vertex {
  readonly id: string;
  readonly name: string;
  readonly parallelism: number;
  readonly maxParallelism: number | null;
  /** The ID of the slot sharing group; null in versions that do not report it. */
  readonly group: string | null;
  readonly isSource: boolean;
  /** False if the vertex sends records to no other vertex. */
  readonly hasOutputs: boolean;
  readonly load: Detail<VertexLoad>;
}

export interface JobGraph {
  readonly isBatch: boolean;
  /** The highest parallelism of a vertex, which is the number of slots needed with default slot sharing. */
  readonly parallelism: number;
  readonly vertices: readonly Vertex[];
}

export interface JobExecution {
  /** Flink's description, such as `Cluster level default restart strategy`. */
  readonly restartStrategy: string;
  readonly parallelism: number;
}

export interface JobFailure {
  /** By the JobManager's clock. */
  readonly time: number;
  readonly atMs: number;
  /** The first line of the root cause. */
  readonly cause: string;
}

export interface Job {
  readonly id: string;
  readonly name: string;
  /** Flink's job status, such as `RUNNING`, `RESTARTING` or `FAILED`. */
  readonly state: string;
  /** True for `FINISHED`, `CANCELED` and `FAILED`. A `SUSPENDED` job has not ended, because a new leader resumes it. */
  readonly hasEnded: boolean;
  /** Flink's `start-time`, by the JobManager's clock. It changes at each JobManager failover. */
  readonly startTime: number;
  readonly startedAtMs: number;
  /** When the job entered its current state. */
  readonly changedAtMs: number;
  readonly tasks: {
    readonly total: number;
    readonly running: number;
    readonly finished: number;
    readonly waiting: number;
  };
  readonly graph: Detail<JobGraph>;
  /** The value is null if the job has no checkpoint coordinator. */
  readonly checkpoints: Detail<CheckpointStatistics | null>;
  readonly checkpointConfiguration: Detail<CheckpointConfiguration | null>;
  readonly execution: Detail<JobExecution | null>;
  /** The latest failures under the current leader, newest first. */
  readonly failures: Detail<readonly JobFailure[]>;
}

export interface JvmLoad {
  readonly heapRatio: number | null;
  readonly metaspaceRatio: number | null;
  /** The share of time spent in garbage collection; null before Flink 1.19. */
  readonly garbageCollectionRatio: number | null;
}

/** A TaskManager as the leader lists it. */
export interface TaskManagerRegistration {
  readonly id: string;
  /** The TaskManager's RPC address. */
  readonly address: NetworkAddress;
  readonly slots: number;
  readonly freeSlots: number;
  readonly processBytes: number | null;
  readonly networkBytes: number | null;
  readonly jvm: Detail<JvmLoad>;
}

/** What the leading JobManager reports. */
export interface ClusterReport {
  /** The REST address that was read, as seen from the member's host. */
  readonly address: NetworkAddress;
  readonly takenAtMs: number;
  /** All jobs that Flink lists. By default, it lists an ended job for one hour. */
  readonly jobs: readonly Job[];
  readonly taskManagers: Detail<readonly TaskManagerRegistration[]>;
  readonly jvm: Detail<JvmLoad>;
  /** The input of each subtask of the vertex whose input is spread most unevenly; null if no vertex has enough input. */
  readonly subtaskRates: {
    readonly jobId: string;
    readonly vertexId: string;
    readonly perSecond: readonly (number | null)[];
  } | null;
  /** The next two are read only on YARN, where no JobManager is a member. */
  readonly version: Detail<string>;
  readonly configuration: Detail<JobManagerConfiguration>;
}

/** The options that a running JobManager reports. */
export interface JobManagerConfiguration {
  /** The address on which the JobManager actually accepts RPC connections. */
  readonly rpcAddress: NetworkAddress | null;
  readonly highAvailability: string;
  readonly zooKeepers: string;
  readonly electionPath: string;
  readonly clusterId: string;
  readonly sessionTimeoutMs: number;
  readonly checkpointDirectory: string | null;
  readonly savepointDirectory: string | null;
  readonly highAvailabilityDirectory: string | null;
  /** The value of `execution.target`, such as `yarn-session`; `embedded` in application mode. */
  readonly target: string | null;
  readonly yarnAttempts: number | null;
  /** The options that `keptOptionPattern` matches. An option that has its default value is absent. */
  readonly options: ReadonlyMap<string, string>;
}

/** The result of the leader election, as read from ZooKeeper. */
export type Election =
  /** `leader` is the leader's RPC address, or null if no JobManager leads. */
  | { readonly kind: "read"; readonly leader: NetworkAddress | null }
  /** `lost`: the ensemble has no quorum. `unreached`: this host can connect to no server that has one. */
  | { readonly kind: "outage"; readonly outage: "lost" | "unreached" };

/** The cluster's files in `high-availability.storageDir`. */
export interface RecoveryFiles {
  /** False if the cluster's directory is absent. */
  readonly exists: boolean;
  readonly jobGraphs: readonly string[];
  /** The entries of the job result store that a full disk left empty. */
  readonly emptyResults: readonly string[];
}

interface MemberStatus {
  readonly memberConfig: FlinkMemberConfig;
  readonly member: string;
  readonly node: string;
  readonly reachability: Reachability;
  /** The file systems that the process sees, or on YARN those of the member's host. */
  readonly mounts: Reading<MountTable> | null;
  /** All of the member's readings by probe name, including those that only recoveries take. */
  readonly readings: Readonly<Record<string, Reading<unknown>>>;
}

interface ProcessStatus extends MemberStatus {
  readonly liveness: Reading<ProcessRunningState>;
  readonly serviceManager: Reading<ServiceManagerState>;
  readonly keepsRestarting: boolean;
}

export interface JobManager extends ProcessStatus {
  readonly kind: "jobmanager";
  /** `electing`: it responds, but no JobManager leads. `running`: it responds, but the leader is unknown. */
  readonly memberState: { readonly kind: "leader" | "standby" | "electing" | "running" } | UnresponsiveMemberState;
  /** The Flink version; the value is null while the JobManager knows no leader. */
  readonly answer: Reading<string | null>;
  readonly configuration: Reading<JobManagerConfiguration>;
  readonly storageSpace: Reading<readonly FileSystemSpace[]> | undefined;
  readonly recoveryFiles: Reading<RecoveryFiles> | undefined;
  readonly election: Reading<Election> | null;
  readonly report: Reading<ClusterReport>;
}

export interface TaskManager extends ProcessStatus {
  readonly kind: "taskmanager";
  /** `running`: the process exists, but whether it is registered is unknown. */
  readonly memberState: { readonly kind: "registered" | "unregistered" | "running" } | UnresponsiveMemberState;
  /**
   * The leader's entries that may be this process. There are several if TaskManagers share a host and have neither a
   * fixed port nor a fixed ID. The entry of a killed process remains until its heartbeat times out.
   */
  readonly registrations: readonly TaskManagerRegistration[];
}

/** The YARN application as seen from one ResourceManager's host. */
export interface ApplicationObserver extends MemberStatus {
  readonly kind: "application";
  /** `observing`: this host's ResourceManager is active. `reserve`: it is a standby. */
  readonly memberState:
    | { readonly kind: "observing" | "reserve" }
    | { readonly kind: "unseen"; readonly reason: Message };
  /** The matching applications, newest first, including the ended ones that YARN still lists. */
  readonly applications: Reading<readonly YarnApplication[]>;
  readonly election: Reading<Election> | null;
  readonly report: Reading<ClusterReport>;
}

export type FlinkMember = JobManager | TaskManager | ApplicationObserver;

export type Leadership =
  /** `member` is the leading JobManager, or on YARN the member that reads it. Without HA, the only JobManager leads. */
  | { readonly kind: "known"; readonly member: string }
  /** No JobManager leads, or the one that ZooKeeper still names has stopped. */
  | { readonly kind: "none" }
  | { readonly kind: "unmonitored"; readonly address: NetworkAddress }
  | { readonly kind: "unknown"; readonly reason: Message };

/** Where to send a REST request: `login` is dialled from the host `node`. */
export interface RestEndpoint {
  readonly member: string;
  readonly node: string;
  readonly login: HttpLogin;
}

export interface YarnStatus {
  /** The active ResourceManager's list; a reading without a value if no ResourceManager gave one. */
  readonly applications: Reading<readonly YarnApplication[]>;
  /** The application that currently is this cluster, or the last one that was; null if YARN lists none. */
  readonly application: YarnApplication | null;
}

export interface FlinkSnapshot {
  readonly deployment: { readonly on: "standalone" | "yarn"; readonly mode: "session" | "application" | "unknown" };
  /** All members, in inventory order. */
  readonly members: readonly FlinkMember[];
  readonly jobManagers: readonly JobManager[];
  readonly taskManagers: readonly TaskManager[];
  readonly observers: readonly ApplicationObserver[];
  /** Null for a standalone cluster. */
  readonly yarn: YarnStatus | null;
  /** `none`, `zookeeper` or another service; null if unknown. */
  readonly highAvailability: string | null;
  readonly zooKeeperOutage: "lost" | "unreached" | null;
  readonly leadership: Leadership;
  /** Null unless a JobManager has just listed the jobs. */
  readonly endpoint: RestEndpoint | null;
  /** The jobs and TaskManagers, or the reason why they could not be read. */
  readonly report: Detail<ClusterReport>;
  /** The ID of the reading behind `report`. */
  readonly reportEvidence: EvidenceId;
  /** The configuration of the JobManager at `endpoint`, or else of any JobManager that responded. */
  readonly configuration: JobManagerConfiguration | null;
  /** The version that `endpoint` reports, or the last one seen if no JobManager responds. */
  readonly version: string | null;
  readonly slots: { readonly total: number; readonly free: number } | null;
  /** Every job that is listed now or was seen earlier, updated with this poll. It survives restarts of Evenkeel. */
  readonly rememberedJobs: readonly RememberedJob[];
  readonly memory: FlinkMemory;
  /** The time of the newest reading. */
  readonly nowMs: number;
}
