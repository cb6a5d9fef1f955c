import type { TakeoverGroup } from "../../../api/safety";
import { listElectionGroups } from "../../../shared/quorum/election";
import { kafkaQuorumAdapter, listQuorumResponseIds } from "../../model/quorum";
import { listControllers, type KafkaSnapshot } from "../../snapshot";

/** Describes the KRaft quorum. The leaders of partitions are chosen by the controller, from their in-sync replicas. */
export function listKafkaTakeoverGroups(snapshot: KafkaSnapshot): readonly TakeoverGroup[] {
  return listElectionGroups("kafka", kafkaQuorumAdapter, snapshot, {
    voters: listControllers(snapshot),
    evidence: listQuorumResponseIds(snapshot),
    reportedAs: "kafka/ServerStopped",
  });
}
