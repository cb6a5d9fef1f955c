import type { IfGone } from "../../../contract/model/tolerance";
import { votingIfGone } from "../shared/voting";
import { zookeeperVoting, type EnsembleSnapshot } from "./snapshot";

export function zookeeperIfGone(snapshot: EnsembleSnapshot, ended: ReadonlySet<string>): readonly IfGone[] {
  return votingIfGone("zookeeper", zookeeperVoting, snapshot, ended);
}
