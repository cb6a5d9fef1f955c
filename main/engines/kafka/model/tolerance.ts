import { createMessage } from "../../../../contract/i18n/message";
import type { FaultTolerance } from "../../../../contract/model/tolerance";
import { computeQuorumTolerance } from "../../shared/quorum/voting";
import { listLiveInSyncReplicas } from "./partitions";
import { kafkaQuorumAdapter, listQuorumResponseIds } from "./quorum";
import type { RackDistribution } from "../recovery/placement/racks";
import { usesZooKeeper, type KafkaSnapshot } from "../snapshot";
import { buildTolerance } from "../../shared/prediction/tolerance";

/**
 * Computes how many more servers can fail before the controllers lose their majority, and before a partition rejects
 * `acks=all` writes.
 */
export function assessKafkaTolerance(snapshot: KafkaSnapshot): readonly FaultTolerance[] {
  const { layout, partitions, racks, gone } = snapshot;
  const isMinIsrKnown = partitions.every(({ least }) => least !== null);
  const isrCounts = partitions.map((partition) => ({
    least: partition.least ?? 0,
    has: partition.leader < 0 ? 0 : listLiveInSyncReplicas(partition, gone).length,
  }));
  const [weakest] = isMinIsrKnown
    ? isrCounts.sort((one, other) => one.has - one.least - (other.has - other.least))
    : [];
  const evidence = layout === null ? [] : [layout.from.layout.evidence.id, layout.from.configs.evidence.id];
  return [
    ...(usesZooKeeper(snapshot)
      ? []
      : computeQuorumTolerance("kafka", kafkaQuorumAdapter, snapshot, listQuorumResponseIds(snapshot))),
    buildTolerance(createMessage("kafka/tolerance.writes"), {
      needs: weakest?.least ?? 0,
      has: weakest?.has ?? null,
      evidence,
    }),
    ...(racks === null ? [] : [buildRackTolerance(racks, evidence)]),
  ];
}

/**
 * Builds the fault tolerance entry that shows how many whole racks can fail. It is displayed apart from the entries
 * that count servers.
 */
function buildRackTolerance(
  { count, tolerates }: RackDistribution,
  evidence: FaultTolerance["evidence"],
): FaultTolerance {
  const [needs, has] = tolerates === null ? [0, null] : [count - tolerates, count];
  return buildTolerance(createMessage("kafka/tolerance.racks"), { needs, has, evidence, isAside: true });
}
