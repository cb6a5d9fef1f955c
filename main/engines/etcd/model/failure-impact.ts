import type { FailureImpact } from "../../../../contract/model/tolerance";
import { assessNonVoterLoss, assessQuorumFailureImpact } from "../../shared/quorum/voting";
import { etcdQuorumAdapter, type EtcdSnapshot } from "../snapshot";

export function assessEtcdFailureImpact(snapshot: EtcdSnapshot, ended: ReadonlySet<string>): readonly FailureImpact[] {
  const ofVoters = assessQuorumFailureImpact("etcd", etcdQuorumAdapter, snapshot, ended);
  if (ofVoters.length === 0) return [];
  const learners = snapshot.members.filter(({ memberState }) => memberState.kind === "learner");
  return [...ofVoters, ...assessNonVoterLoss("etcd", learners)];
}
