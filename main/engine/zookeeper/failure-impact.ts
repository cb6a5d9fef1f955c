import type { FailureImpact } from "../../../contract/model/tolerance";
import { assessQuorumFailureImpact } from "../shared/quorum/voting";
import { zookeeperQuorumAdapter, type EnsembleSnapshot } from "./snapshot";

export function assessZookeeperFailureImpact(
  snapshot: EnsembleSnapshot,
  failedMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  return assessQuorumFailureImpact("zookeeper", zookeeperQuorumAdapter, snapshot, failedMembers);
}
