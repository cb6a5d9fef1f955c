// What an engine's codes mean to the rest of Evenkeel. Engines declare it; no other code reads meaning from a name.
import { z } from "zod";

export type FindingTrait =
  /** Several servers, or groups of them, accept writes independently. */
  | "split-brain"
  /** A state that a recovery's steps pass through, such as a replica that catches up. It raises no alert during the run. */
  | "run-effect"
  /** What the rest of a cluster lacks while a server is away, such as a copy. It gets no alert beside that server's. */
  | "absence-effect"
  /** Commits wait while it lasts, whatever its level, so it counts in a measured interruption. */
  | "delays-writes"
  /** The outage that comes with restarting or replacing a leader. Planned work may cause it for a while. */
  | "interruption"
  /** A state that the engine's own change of leader passes through while every server runs. */
  | "handover"
  /** On one occurrence: the server reports an error, so no work explains it. */
  | "server-error"
  /** On one occurrence of a finding that has checks: its own text has the cause. */
  | "states-cause"
  /** On one occurrence of a `start-failure`: the server's manager is stopping or starting it. */
  | "in-transition"
  /** On one occurrence of a `handover`: the engine is about to demote an old leader that has returned. */
  | "rejoining"
  /** Says how clients have fared over the last minute, and not why. It outlasts its cause by that long. */
  | "measured"
  /** The clients that it affects wait longer, but get their answers. That is no downtime. */
  | "slowness"
  /** While it stands, the servers cannot replace a failed leader by themselves. */
  | "blocks-takeover"
  /** It holds for the whole cluster, whichever server reported it, as a limit or an alarm does. */
  | "whole-cluster"
  /** The cluster's servers exit while it lasts, as some do without their ZooKeeper. */
  | "ends-servers"
  /** About something that has happened. However grave it is, it is no downtime. */
  | "past-event"
  /** About the runs of a batch job. It says nothing about the servers, and brings its own diagnosis. */
  | "about-job"
  /** A backup source is broken or unreadable. Clients feel nothing, so it is a warning, but the default channels get it. */
  | "backup-fault"
  /** A setting that the vendor's procedure changes before a server is stopped. Any maintenance window explains it. */
  | "maintenance-step"
  /** Extrapolates a rate of the last polls. Its alert waits for a minute, because one burst can raise it. */
  | "forecast"
  /** A replica pauses or falls behind, as it may while a backup runs on it. */
  | "backup-effect";

export type RoleTrait =
  | "leads"
  /** Receives a leader's writes and can be promoted. */
  | "replica"
  /** Serves without a leader among the monitored servers, as a Cassandra node does. */
  | "peer"
  | "stopped"
  | "hung"
  /** Says no more than that the process runs, so a list of a host's roles shows its service instead. */
  | "plain";

export type RecoveryTrait =
  /** Replaces a leader that has failed. The `failover` command runs the engine's first such recovery. */
  | "failover"
  /** Lets the survivors of a lost majority serve without it. */
  | "forces-quorum"
  /** Replaces a working leader. The `switchover` command runs the first such recovery. */
  | "switchover"
  /** Takes every lead from its target, in a cluster without a single leader. It stands in for a switchover. */
  | "demotion"
  /** Returns every lead to the server that should have it, in such a cluster. */
  | "restores-leads"
  /** Lets a worker finish its work and take no more. The worker then exits. */
  | "drain"
  /** Ends a drain, and starts the worker if it has exited. */
  | "ends-drain"
  /** A leader change that clients do not discover by themselves. */
  | "needs-redirect"
  /** Writes always pause while it runs, so that outage is planned whatever the cluster's state. */
  | "pauses-writes"
  /** Its target may be the leader, which is an outage. That counts as planned if the cluster was healthy. */
  | "restarts-leader"
  | "rolling-restart"
  /** Changes a setting of the servers or of a topic, or restarts the servers to apply one. */
  | "changes-setting"
  /** Starts one server, and may be suggested for several at once. A start that decides who leads does not qualify. */
  | "start"
  /** Brings back a leader that has failed and was not replaced. */
  | "leader-start"
  /** Makes a replaced leader a replica, and refuses one that has anything its successor lacks. */
  | "rejoin"
  /** Makes it a replica by discarding those writes. */
  | "rewind"
  /** Makes it a replica by replacing all of its data. */
  | "rebuild"
  /** Replaces the data of a cluster that has lost every copy with a backup. */
  | "rebuilds-from-backup"
  /** Copies the writes that only a replaced leader holds to a file. */
  | "saves-writes"
  /** Installs the check that keeps a replaced leader from starting as a leader. */
  | "start-check"
  | "removes-start-check"
  /** A command that the team has declared. Evenkeel cannot tell what it does. */
  | "task"
  | "installs-canary"
  | "removes-canary"
  /** Changes a host but no cluster. It is in the journal, and not among the cluster's runs, which it must not block. */
  | "host-job"
  | "cluster-start"
  | "cluster-stop"
  /** Submits the jobs that a planned stop saved. */
  | "resumes-jobs"
  /** Its own steps rebalance data, so stopping the run pauses the transfer. */
  | "moves-data"
  /** Its targets are the rows of jobs, topics or consumer groups, each of which offers it. */
  | "acts-on-row"
  /** Offered above the table of topics. */
  | "acts-on-all-topics"
  | "removes-throttle";

export type MetricTrait =
  /** How far a replica is behind. Prometheus gets it in the metric's unit. */
  | "lag"
  /** The lag in bytes and in time, as they are shown for the target of a failover. */
  | "lag-bytes"
  | "lag-time"
  /** Charted under the title "Replication lag", or its counterpart for time, instead of a short table heading. */
  | "lag-title"
  | "lag-time-title"
  /** The metric or column that the Consistency tab charts. */
  | "lag-chart"
  /** A rate of work. It is summed over the servers, and a drop is an anomaly. */
  | "throughput"
  /** Another amount that is summed over the servers. */
  | "additive"
  /** Every server reports the value of the whole cluster. */
  | "cluster-wide"
  /** The engine's measure of how busy it is: the first tile, the fleet's trend and the timeline. One metric has it. */
  | "workload"
  /** Charted after the key metrics by default. */
  | "featured"
  /** A ratio of which more is worse. */
  | "utilisation"
  /** How full the server finds the disk of its data. As a key metric it replaces the host's, which may be another disk. */
  | "data-disk"
  /** Shown under the name of the selected server. */
  | "describes-server"
  /** Names the kind of daemon. */
  | "service"
  /** A default column of the server table. Two are shown, and `first-column` takes precedence. */
  | "column"
  | "first-column"
  /** An amount, and the metric that holds its limit. */
  | LimitedAmount
  | `${LimitedAmount}-limit`
  /** Keeps the metric's chart while no server reports a value, and thus a unit. */
  | `in-${(typeof chartUnits)[number]}`;

export const limitedAmounts = ["sessions", "memory", "files"] as const;
type LimitedAmount = (typeof limitedAmounts)[number];
export const chartUnits = ["bytes", "bytes-per-second", "per-second", "count", "ratio", "duration"] as const;

export const engineTabs = ["jobs", "topics"] as const;
export type EngineTab = (typeof engineTabs)[number];

export type TableTrait =
  /** Describes the copies of the data. Consistency is unknown while it is incomplete. */
  | "copies"
  /** Lists what the cluster stores, such as its indices. Shown on Health instead of Consistency. */
  | "main-objects"
  /** Shown before the other tables. */
  | "integrity"
  /** Left out if there is a partition map. */
  | "partitions"
  | "checkpoints"
  /** Shown on the tab of that name instead of Consistency. An engine with such a table has the tab. */
  | EngineTab
  /** Describes the work of clients, such as a slow log. Shown on Activity instead of Consistency. */
  | "activity"
  /** Its rows are consumer groups, each with its lag by partition and a reset of its offsets. */
  | "consumer-groups"
  /** Drawn on the Balance tab, from the columns `queue-used` and `queue-share`. */
  | "queues";

export type ColumnTrait =
  /** Each row's values are stored and charted. */
  | "history"
  /** The log that is kept for a replica. */
  | "retained-log"
  | "queue-used"
  | "queue-share"
  /** The topology's arrows come from these: a row's source, the state of its link, and its lag. */
  | "link-source"
  | "link-state"
  | "link-lag"
  /** The value of a `link-state` cell that means that it works, and the reason for a missing value that means that it does not. */
  | "link-up"
  | "link-cut";

export type ClaimTrait =
  /**
   * No healthy cluster disagrees on this value for long. Other values need a rule of their own, because they may differ by
   * design: a cascading standby names another upstream, and one server can have several names.
   */
  | "must-agree"
  /** A disagreement misdirects clients, so the first poll reports it without a wait. */
  | "misdirects";

export type Trait =
  | FindingTrait
  | RoleTrait
  | RecoveryTrait
  | MetricTrait
  | TableTrait
  | ColumnTrait
  | ClaimTrait
  /** A tolerance that counts the leader with its successors, and falls to zero without a sole leader. */
  | "leadership"
  /** On an engine's title: its clusters keep no copies of their users' data. */
  | "no-data"
  /** Beside `no-data`: the copies are kept by a service below, but the data still needs a backup of its own. */
  | "needs-backup"
  /** On an engine's title: every server holds all the data, so that there is nothing to rebalance. */
  | "full-copies"
  /** On an engine's title: its clusters keep copies, which Evenkeel cannot compare. */
  | "no-verification";

/** Not an enum, so that a trait from a later version is ignored. Read it with the functions in `logic/traits.ts`. */
export const traitsSchema = z.array(z.string());

/** Traits by message code. */
export const traitTableSchema = z.record(z.string(), traitsSchema);
export type TraitTable = z.infer<typeof traitTableSchema>;
