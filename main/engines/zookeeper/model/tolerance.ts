import type { FaultTolerance } from "../../../../contract/model/tolerance";
import { computeQuorumTolerance } from "../../shared/quorum/voting";
import { zookeeperQuorumAdapter, type EnsembleSnapshot } from "../snapshot";
import { limitToleranceToSuccessors } from "../../shared/quorum/election";
import { listZookeeperTakeoverGroups } from "../recovery/safety/takeover";

/** Computes how many more voters can fail. Observers do not count toward the quorum. */
export function assessZookeeperFaultTolerance(snapshot: EnsembleSnapshot): readonly FaultTolerance[] {
  const evidence = snapshot.servers.flatMap(({ measured, srvr }) => [measured.evidence.id, srvr.evidence.id]);
  return limitToleranceToSuccessors(
    computeQuorumTolerance("zookeeper", zookeeperQuorumAdapter, snapshot, evidence),
    listZookeeperTakeoverGroups(snapshot),
  );
}
