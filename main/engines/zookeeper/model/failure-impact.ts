import type { FailureImpact } from "../../../../contract/model/tolerance";
import { assessNonVoterLoss, assessQuorumFailureImpact } from "../../shared/quorum/voting";
import { zookeeperQuorumAdapter, type EnsembleSnapshot } from "../snapshot";
import { createMessage } from "../../../../contract/i18n/message";

export function assessZookeeperFailureImpact(
  snapshot: EnsembleSnapshot,
  failedMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  const [only] = snapshot.servers;
  if (snapshot.servers.length === 1 && only?.memberState.kind === "standalone")
    return [
      {
        member: only.member,
        level: "critical",
        outcome: createMessage("zookeeper/gone.nobody"),
        fixedAs: "zookeeper/gone.no-majority",
      },
    ];
  const ofVoters = assessQuorumFailureImpact("zookeeper", zookeeperQuorumAdapter, snapshot, failedMembers);
  if (ofVoters.length === 0) return [];
  const observers = snapshot.servers.filter(({ memberState }) => memberState.kind === "observer");
  return [...ofVoters, ...assessNonVoterLoss("zookeeper", observers)];
}
