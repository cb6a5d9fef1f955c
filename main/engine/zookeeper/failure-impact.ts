import type { FailureImpact } from "../../../contract/model/tolerance";
import { assessQuorumFailureImpact } from "../shared/voting";
import { zookeeperQuorumAccessors, type EnsembleSnapshot } from "./snapshot";

export function assessZookeeperFailureImpact(
  snapshot: EnsembleSnapshot,
  failedMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  return assessQuorumFailureImpact("zookeeper", zookeeperQuorumAccessors, snapshot, failedMembers);
}
