import type { Tolerance } from "../../../contract/model/tolerance";
import { votingTolerance } from "../shared/voting";
import { etcdVoting, type EtcdSnapshot } from "./snapshot";

export function etcdTolerance(snapshot: EtcdSnapshot): readonly Tolerance[] {
  const evidence = snapshot.members.flatMap(({ status, members }) => [status.evidence.id, members.evidence.id]);
  return votingTolerance("etcd", etcdVoting, snapshot, evidence);
}
