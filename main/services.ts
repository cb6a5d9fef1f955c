// What the core offers to the feature folders. A feature picks the parts that it needs, and never imports the core.
import type { EventName, EventPayload } from "../contract/ipc/channels";
import type { ClusterSummary } from "../contract/model/assessment";
import type { IncidentRecord } from "../contract/model/history/incident";
import type { Note } from "../contract/model/note";
import type { ReportComparisonBaseline } from "../contract/model/history/report";
import type { ImportedHost } from "../contract/model/hosts";
import type { Cluster } from "../contract/model/inventory";
import type { Maintenance } from "../contract/model/maintenance";
import type { Mute } from "../contract/model/mutes";
import type { Preferences } from "../contract/model/preferences";
import type { ClusterChangeAuditEntry } from "../contract/model/settings";
import type { Acceptance } from "../contract/model/accepted-warnings";
import type { Clock } from "./base/clock";
import type { AnyEngine } from "./engines/api/engine";
import type { CoreDeps } from "./base/ipc/port";
import type { Monitor } from "./monitor/poll/monitor";
import type { ServiceClient } from "./remote/probe/wire/wire";
import type { RecoveryRunner } from "./recovery/runner/runner";
import type { SshConnectionPool } from "./remote/ssh/access";
import type { ActivityStore } from "./base/store/activity";
import type { ClusterStatusHistoryStore } from "./base/store/assessments";
import type { AuditLog } from "./base/store/audit-log";
import type { CorruptFileTracker } from "./base/store/corruption-log";
import type { DebugLog } from "./base/store/debug-log";
import type { StateStore, StoredDocument } from "./base/store/state";
import type { EventHistoryStore } from "./base/store/events";
import type { IncidentActivityStore } from "./base/store/incident-activity";
import type { JobRunStore } from "./base/store/job-runs";
import type { LogMemoryStore } from "./base/store/log-memory";
import type { MetricHistoryStore } from "./base/store/metrics";

export type EventPublisher = <N extends EventName>(name: N, payload: EventPayload<N>) => void;

/** The stores that several features use. A feature opens its own records in `state`. */
export interface Stores {
  readonly state: StateStore;
  readonly corruptFiles: CorruptFileTracker;
  readonly inventory: StoredDocument<Cluster[]>;
  readonly preferences: StoredDocument<Preferences>;
  readonly debugLog: DebugLog;
  readonly history: MetricHistoryStore;
  readonly past: EventHistoryStore;
  readonly statusHistory: ClusterStatusHistoryStore;
  readonly activity: ActivityStore;
  readonly incidentActivity: IncidentActivityStore;
  readonly logMemory: LogMemoryStore;
  readonly jobRuns: JobRunStore;
  readonly hosts: StoredDocument<ImportedHost[]>;
  readonly reported: StoredDocument<ReportComparisonBaseline[]>;
  readonly incidents: StoredDocument<IncidentRecord[]>;
  readonly notes: StoredDocument<Note[]>;
  readonly mutes: StoredDocument<Mute[]>;
  readonly maintenance: StoredDocument<Maintenance[]>;
}

/** What exists before the first connection: the start-up options, the clock and the data directory. */
export interface LocalServices extends Stores {
  readonly core: CoreDeps;
  readonly clock: Clock;
  /** The name of the local account, which the audit logs record. */
  readonly operator: string;
  readonly announce: EventPublisher;
  readonly getDataPath: (file: string) => string;
  readonly findDataBlocker: () => "newer" | "fallback" | null;
  /** Looks up a saved cluster by ID. Returns null if there is none. */
  readonly findCluster: (clusterId: string) => Cluster | null;
  /** Lists the acceptances of a cluster that are in force. */
  readonly listAcceptances: (clusterId: string) => Acceptance[];
  readonly getEngineForCluster: (cluster: Cluster) => AnyEngine;
}

export interface Services extends LocalServices {
  readonly access: SshConnectionPool;
  readonly wire: ServiceClient;
  readonly monitor: Monitor;
  readonly runner: RecoveryRunner;
  readonly fleet: FleetManager;
  /** The audit log of user changes to saved clusters. */
  readonly log: AuditLog<ClusterChangeAuditEntry>;
}

/**
 * Manages the set of monitored clusters. It starts and stops polling, and builds the summary row that the UI shows for
 * each cluster.
 */
export interface FleetManager {
  /** Registers a cluster's hosts and starts polling the cluster. */
  readonly startPolling: (cluster: Cluster) => void;
  readonly stopPolling: (clusterId: string) => void;
  readonly isPolled: (clusterId: string) => boolean;
  /** Returns a cluster that has a recovery in progress, or null if there is none. */
  readonly findRecovering: () => Cluster | null;
  /**
   * Updates each host's connection to its current login, which another process may have imported or changed. Does
   * nothing while a recovery is in progress.
   */
  readonly syncLogins: () => void;
  /**
   * Applies inventory changes made by another process, such as the CLI. Changes to a cluster with a recovery in
   * progress are deferred.
   */
  readonly syncInventory: () => void;
  /** Returns a summary row for each saved cluster, based on its latest assessment. Has no side effects. */
  readonly listRows: () => ClusterSummary[];
  readonly listHosts: () => Pick<ClusterSummary, "clusterId" | "nodes">[];
  /** Sends the summary rows of all clusters to the UI. */
  readonly publish: () => void;
  /** Sends one cluster's summary row to the UI after a poll. */
  readonly publishCluster: (clusterId: string) => void;
}
