/**
 * How far the data that clients get has come. An engine lists one for each set of data that has exactly one leader now.
 * `main/monitor/problems` compares them across a restart or a change of leader, and reports a step backwards as lost data.
 */
export interface DataPosition {
  readonly member: string;
  /** Tells apart the shards of a cluster. Empty if the leader holds all data. */
  readonly scope: string;
  /** Positions can be compared only within one history, such as a replication ID. */
  readonly history: string;
  /** Grows with every write. */
  readonly position: number;
  /** The same without the canary's writes, if the engine can count those. Only its differences have a meaning. */
  readonly clientPosition?: number | undefined;
  /** What a difference between two positions counts. Null if it has no meaning. */
  readonly unit: "bytes" | "transactions" | null;
  /** The place in an earlier history from which this one goes on. */
  readonly origin?: { readonly history: string; readonly position: number } | undefined;
  /** Says which writes the position stands for, as timelines and GTIDs do. Only `countMissing` reads it, possibly that of a later poll. */
  readonly lineage?: string | undefined;
  /** Returns how much of an earlier position this server lacks, however much it has written since. */
  readonly countMissing?: ((earlier: { readonly position: number; readonly lineage: string }) => number) | undefined;
  /** Changes with each commit of a client. Set it if the position also grows without one. */
  readonly commitMark?: string | undefined;
  /** Set if a commit waits for a replica. The log's end may then be unconfirmed, and a successor may rightly lack it. */
  readonly waitsForReplica?: boolean | undefined;
  /** With `waitsForReplica`, how far the replicas that commits wait for have confirmed the log. */
  readonly confirmedPosition?: number | undefined;
  /** For a server whose position also grows without any write. It counts the writes since the last save. */
  readonly changeCount?: number | undefined;
  /** When those writes reach the disk, if that is not at once. */
  readonly savedAt?: "snapshots-and-shutdown" | "never" | undefined;
  /** The keys that cannot expire, for a server that may start a new history with any data. */
  readonly keyCount?: number | undefined;
}

/** How many messages were deleted before a reader got to them. An engine lists each reader for which it knows, also with 0. */
export interface UnreadData {
  readonly reader: string;
  readonly deletedCount: number;
  /** Where they were, such as a list of partitions. */
  readonly places: string;
}

/** How far one replica has come, for an engine whose replicas count as connected however far behind they are. */
export interface ReplicaPosition {
  readonly member: string;
  readonly source: string;
  /** Where the source stands now. Only `hasReached` reads it, possibly that of a later snapshot. */
  readonly sourcePosition: string;
  /** True if the replica has applied all before the position. One with a configured delay need only have received it. */
  hasReached(position: string): boolean;
}

/** For a log whose positions are numbers. An unknown position has reached nothing. */
export function describeReplicaOffset(
  link: Pick<ReplicaPosition, "member" | "source">,
  sourceOffset: number,
  replicaOffset: number | null,
): ReplicaPosition {
  return {
    ...link,
    sourcePosition: String(sourceOffset),
    hasReached: (position) => replicaOffset !== null && replicaOffset >= Number(position),
  };
}
