import type { FaultTolerance } from "../../../../contract/model/tolerance";
import { computeQuorumTolerance } from "../../shared/quorum/voting";
import { etcdQuorumAdapter, type EtcdSnapshot } from "../snapshot";
import { limitToleranceToSuccessors } from "../../shared/quorum/election";
import { listEtcdTakeoverGroups } from "../recovery/safety/takeover";

export function computeEtcdTolerance(snapshot: EtcdSnapshot): readonly FaultTolerance[] {
  const evidence = snapshot.members.flatMap(({ status, members }) => [status.evidence.id, members.evidence.id]);
  return limitToleranceToSuccessors(
    computeQuorumTolerance("etcd", etcdQuorumAdapter, snapshot, evidence),
    listEtcdTakeoverGroups(snapshot),
  );
}
