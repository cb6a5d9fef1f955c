import type { Tolerance } from "../../../contract/model/tolerance";
import { votingTolerance } from "../shared/voting";
import { zookeeperVoting, type EnsembleSnapshot } from "./snapshot";

/** Computes how many more voters can fail. Observers do not count toward the quorum. */
export function zookeeperTolerance(snapshot: EnsembleSnapshot): readonly Tolerance[] {
  const evidence = snapshot.servers.flatMap(({ measured, srvr }) => [measured.evidence.id, srvr.evidence.id]);
  return votingTolerance("zookeeper", zookeeperVoting, snapshot, evidence);
}
