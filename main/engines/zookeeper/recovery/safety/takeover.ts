import { createMessage } from "../../../../../contract/i18n/message";
import type { TakeoverGroup } from "../../../api/safety";
import { listElectionGroups } from "../../../shared/quorum/election";
import { listVoters, zookeeperQuorumAdapter, type EnsembleSnapshot } from "../../snapshot";

export function listZookeeperTakeoverGroups(snapshot: EnsembleSnapshot): readonly TakeoverGroup[] {
  const ids = new Set(listVoters(snapshot).map(({ id }) => id));
  const voters = snapshot.servers.filter(({ serverId }) => ids.has(serverId));
  const mismatched = voters
    .filter(({ measured }) => measured.kind === "value" && (measured.value.number("digest_mismatches_count") ?? 0) > 0)
    .map(({ member }) => member);
  return listElectionGroups("zookeeper", zookeeperQuorumAdapter, snapshot, {
    voters,
    evidence: voters.map(({ measured }) => measured.evidence.id),
    reportedAs: "zookeeper/FollowersNotSynced",
    // An election compares only zxids, so a follower with different data can win it.
    listShortfalls: (member) =>
      mismatched.includes(member)
        ? [
            {
              kind: "missing-data",
              message: createMessage("zookeeper/digest-differs", { member }),
              reportedAs: "zookeeper/DigestMismatch",
            },
          ]
        : [],
  });
}
