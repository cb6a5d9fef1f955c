import type { Lab } from "../lab/start-lab";
import type { Configurator } from "./configurations";
import type { Configuration, Opening } from "./draw";
import type { ServerProcess } from "./process-control";

/** The rows that one server holds, and whether the server considers itself a leader. */
export interface ServerContents {
  readonly ids: ReadonlySet<number>;
  readonly isLeader: boolean;
  /** The rows in its relay log, which it has received and may not have applied. */
  readonly relayedIds?: ReadonlySet<number>;
}

/** Shell commands for a replica that receives into a relay log and applies from there. */
export interface RelayLogScripts {
  /** Prints the IDs of the complete transactions in the relay log, one per line. */
  readonly read: string;
  readonly stopApplier: string;
  readonly stopReceiver: string;
  /** Returns at once, and holds up the running applier for some seconds. */
  readonly blockApplier: string;
}

export interface DrillClient {
  /** Resolves to whether the server acknowledged the write. Rejects if the connection is no longer usable. */
  write(id: number): Promise<boolean>;
  /** Reads the server's contents. The connection cannot be used afterwards. */
  read(): Promise<ServerContents>;
  close(): void;
}

/** A lab cluster that a drill can run against, registered under its recipe name. */
export interface DrillTarget extends ServerProcess {
  /** The engine ID, if it differs from the recipe name. */
  readonly engine?: string;
  readonly hosts: readonly [string, ...string[]];
  readonly configurator: Configurator;
  /** The action that hands leadership over as planned. */
  readonly switchover: string;
  /** The actions that replace a failed leader, in the order in which an operator tries them. */
  readonly failovers: readonly string[];
  /** The action that replaces an unreachable leader on the operator's word. */
  readonly attestedFailover?: string;
  /** How long the engine's own failover can take. Absent if it has none. */
  readonly failoverMs?: number;
  /** How every round begins. Absent if any step may come first. */
  readonly opening?: Opening;
  readonly relayLog?: RelayLogScripts;
  /** If true, the replicas' rows are compared with the leader's at the end of a round. */
  readonly comparesReplicas?: boolean;
  prepare(lab: Lab): Promise<void>;
  connect(address: string, configuration?: Configuration): Promise<DrillClient>;
  /** The pause between two writes to one server, where five a second would be too many. */
  readonly writeIntervalMs?: number;
  /** A shell command that prints the IDs stored on a server, one per line. */
  readonly keptScript: string;
}
