import { computeTolerableHostFailures } from "../../../shared/quorum/quorum";
import type { KafkaClusterMetadata } from "../../reading/parsers";
import { listLiveInSyncReplicas, type PartitionWithIsrStatus } from "../../model/partitions";

/** How the partitions are distributed over the racks of the active brokers. */
export interface RackDistribution {
  readonly count: number;
  /** The partitions whose replicas span fewer racks than they could. */
  readonly crowded: readonly PartitionWithIsrStatus[];
  /**
   * The number of whole racks that can fail before a partition rejects `acks=all` writes. Null if a topic's
   * `min.insync.replicas` could not be read.
   */
  readonly tolerates: number | null;
}

/** Computes the rack distribution. Returns null if the cluster has only one rack or if a broker has no rack. */
export function computeRackDistribution(
  brokers: KafkaClusterMetadata["brokers"],
  partitions: readonly PartitionWithIsrStatus[],
  downIds: ReadonlySet<number>,
): RackDistribution | null {
  const racks = new Map(brokers.flatMap(({ id, rack }) => (rack === null ? [] : [[id, rack] as const])));
  const count = new Set(racks.values()).size;
  if (racks.size < brokers.length || count === 0) return null;
  // Skip the rack analysis for a single-rack cluster, unless some replicas are on inactive brokers, which might be in
  // another rack.
  if (count === 1 && partitions.every(({ replicas }) => replicas.every((id) => racks.has(id)))) return null;
  // Kafka does not report the rack of an inactive broker, so treat that broker as a rack of its own.
  const getRack = (id: number): string => racks.get(id) ?? `#${id}`;
  const crowded: PartitionWithIsrStatus[] = [];
  let tolerates: number | null = count - 1;
  for (const partition of partitions) {
    const { replicas, least, leader } = partition;
    const inSync = listLiveInSyncReplicas(partition, downIds);
    const used = replicas.map(getRack).reduce((sum, rack, at, all) => sum + Number(all.indexOf(rack) === at), 0);
    if (used < Math.min(count, replicas.length)) crowded.push(partition);
    if (tolerates === null || least === null) tolerates = null;
    else if (leader < 0) tolerates = -1;
    else {
      const own: number =
        used === replicas.length
          ? inSync.length - least
          : computeTolerableHostFailures(inSync.map(getRack), least).tolerates;
      tolerates = Math.max(-1, Math.min(tolerates, own));
    }
  }
  return { count, crowded, tolerates };
}
