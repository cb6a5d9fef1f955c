import type { Partition } from "../reading/parsers";

/** A partition together with its topic's replication requirements. */
export interface PartitionWithIsrStatus extends Partition {
  /** The replicas that should be in sync but are not. Replicas being added by a reassignment are excluded. */
  readonly lacking: readonly number[];
  /** The number of in-sync replicas required for an `acks=all` write, or null if the setting could not be read. */
  readonly least: number | null;
}

/** The partition counts of one broker. */
export interface BrokerPartitionCounts {
  readonly leaders: number;
  readonly replicas: number;
  readonly lacking: number;
  /** The number of partitions that would lose their leader or reject `acks=all` writes without this broker. */
  readonly dependent: number;
  /**
   * The number of this broker's partitions that cannot be moved, because every active broker already has a replica of
   * them.
   */
  readonly everywhere: number;
  /** The number of partitions in which this broker holds the only out-of-sync replica. */
  readonly lackingAlone: number;
  /**
   * The number of this broker's partitions that have no leader. They cannot be moved, because new replicas are copied
   * from the leader.
   */
  readonly leaderless: number;
}

export const emptyPartitionCounts: BrokerPartitionCounts = {
  leaders: 0,
  replicas: 0,
  lacking: 0,
  dependent: 0,
  everywhere: 0,
  lackingAlone: 0,
  leaderless: 0,
};

/** Lists the in-sync replicas that are running. The metadata lists a dead broker until the controller removes it. */
export function listLiveInSyncReplicas(
  { inSync }: Pick<Partition, "inSync">,
  downIds: ReadonlySet<number>,
): readonly number[] {
  return downIds.size === 0 ? inSync : inSync.filter((id) => !downIds.has(id));
}

/**
 * Counts each broker's leaders, replicas and at-risk partitions. Uses a single pass, because a large cluster has tens
 * of thousands of partitions.
 */
export function countPartitionsPerBroker(
  partitions: readonly PartitionWithIsrStatus[],
  inService: ReadonlySet<number>,
  downIds: ReadonlySet<number>,
): ReadonlyMap<number, BrokerPartitionCounts> {
  const counts = new Map<number, { -readonly [N in keyof BrokerPartitionCounts]: number }>();
  for (const partition of partitions) {
    const { leader, replicas, lacking, least } = partition;
    const isEverywhere = replicas.filter((id) => inService.has(id)).length === inService.size;
    const liveReplicas = listLiveInSyncReplicas(partition, downIds);
    for (const id of replicas) {
      const held = counts.get(id) ?? { ...emptyPartitionCounts };
      counts.set(id, held);
      const isLacking = lacking.includes(id);
      held.replicas += 1;
      held.leaders += Number(leader === id);
      held.lacking += Number(isLacking);
      held.dependent += Number(liveReplicas.length - Number(liveReplicas.includes(id)) < (least ?? Infinity));
      held.everywhere += Number(isEverywhere);
      held.lackingAlone += Number(isLacking && lacking.length === 1);
      held.leaderless += Number(leader < 0);
    }
  }
  return counts;
}
