import type { Lab } from "../lab/start-lab";

/** The rows that one server holds, and whether the server considers itself a leader. */
export interface ServerContents {
  readonly ids: ReadonlySet<number>;
  readonly isLeader: boolean;
  /** The rows in its relay log, which it has received and may not have applied. */
  readonly relayedIds?: ReadonlySet<number>;
}

export interface DrillClient {
  /** Resolves to whether the server acknowledged the write. Rejects if the connection is no longer usable. */
  write(id: number): Promise<boolean>;
  /** Reads the server's contents. The connection cannot be used afterwards. */
  read(): Promise<ServerContents>;
  close(): void;
}

/** The settings that a round has drawn for its cluster. */
export type Configuration = Readonly<Record<string, string>>;

/** A lab cluster, and how a client writes numbered rows to it. */
export interface DrillTarget {
  readonly engine: string;
  /** The engine of a cluster on the same hosts that this one relies on. It is monitored too. */
  readonly requiredEngine?: string;
  readonly hosts: readonly [string, ...string[]];
  /** The unit of the server that can lead. */
  readonly unit: string;
  /** The hosts that run that unit, if not all do. */
  readonly unitHosts?: readonly string[];
  /** True if every server takes writes, and passes them on to the leader. */
  readonly forwardsWrites?: boolean;
  /** The action that hands leadership over as planned. */
  readonly switchover?: string;
  /** The action that replaces an unreachable leader on the operator's word. Absent if the engine elects its leader. */
  readonly attestedFailover?: string;
  /** The pause between two writes to one server, where five a second would be too many. */
  readonly writeIntervalMs?: number;
  /** A shell command that prints the IDs in a server's own copy, one per line. */
  readonly keptScript?: string;
  /** Makes a place for the client's rows. */
  prepare(lab: Lab): Promise<void>;
  connect(address: string, lab: Lab, configuration?: Configuration): Promise<DrillClient>;
}

export function electsLeader({ attestedFailover }: DrillTarget): boolean {
  return attestedFailover === undefined;
}
