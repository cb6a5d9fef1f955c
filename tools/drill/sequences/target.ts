import type { DrillTarget } from "../drill-target";
import type { Configurator } from "./configurations";
import type { Opening } from "./draw";
import type { ServerProcess } from "./process-control";

/** Shell commands for a replica that receives into a relay log and applies from there. */
export interface RelayLogScripts {
  /** Prints the IDs of the complete transactions in the relay log, one per line. */
  readonly read: string;
  readonly stopApplier: string;
  readonly stopReceiver: string;
  /** Returns at once, and holds up the running applier for some seconds. */
  readonly blockApplier: string;
}

/** What a round may draw for a cluster, and what it then checks. */
export interface SequenceRules {
  readonly configurator: Configurator;
  /** The actions that replace a failed leader, in the order in which an operator tries them. */
  readonly failovers: readonly string[];
  /** How long the engine's own failover can take. Absent if it has none. */
  readonly failoverMs?: number;
  /** How every round begins. Absent if any step may come first. */
  readonly opening?: Opening;
  readonly relayLog?: RelayLogScripts;
  /** If true, the replicas' rows are compared with the leader's at the end of a round. */
  readonly comparesReplicas?: boolean;
}

export type SequenceTarget = DrillTarget & ServerProcess & SequenceRules;
