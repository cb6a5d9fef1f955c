import { createMessage } from "../../../../../contract/i18n/message";
import type { Shortfall, TakeoverGroup } from "../../../api/safety";
import { isMemberStateUnknown } from "../../../shared/process/member-process";
import { listSuccessors, toShortfalls } from "../../../shared/safety/takeover";
import { checks } from "../conditions";
import {
  findEtcdLeader,
  getQuotaBytes,
  listInSyncVoters,
  listVoters,
  type EtcdMember,
  type EtcdSnapshot,
  type RespondingMember,
} from "../../snapshot";
import { rankTakeoverGroups } from "../../../shared/safety/candidate-ranking";

export function listEtcdTakeoverGroups(snapshot: EtcdSnapshot): readonly TakeoverGroup[] {
  const leader = findEtcdLeader(snapshot);
  if (leader === null) return [];
  const candidates = snapshot.members
    .filter((one) => one !== leader)
    .map((one) => ({ member: one.member, shortfalls: listShortfalls(snapshot, leader, one) }));
  const evidence = snapshot.members.flatMap(({ status, metrics }) => [status.evidence.id, metrics.evidence.id]);
  return [{ leader: leader.member, candidates, evidence }];
}

function listShortfalls(snapshot: EtcdSnapshot, leader: EtcdMember, candidate: EtcdMember): readonly Shortfall[] {
  const { member, memberState, metrics, id } = candidate;
  const notInSync = createMessage("etcd/not-in-sync", { member });
  if (isMemberStateUnknown(memberState)) return toShortfalls("unread", notInSync);
  if (memberState.kind === "elsewhere")
    return [
      {
        kind: "other-cluster",
        message: createMessage("etcd/in-another-cluster", { member }),
        reportedAs: "etcd/ClusterIdDiffers",
      },
    ];
  if (!("status" in memberState)) return toShortfalls("down", notInSync);
  if (listVoters(snapshot).every((voter) => voter.id !== id))
    return toShortfalls(
      snapshot.listed === null ? "unread" : "excluded",
      createMessage("etcd/does-not-vote", { member }),
    );
  if (listInSyncVoters(snapshot).every((voter) => voter !== candidate))
    return toShortfalls("not-replicating", notInSync);
  // A follower is connected to its leader, so without that link the metric is missing.
  const areLinksKnown = metrics.kind === "value" && metrics.value.links.has(leader.id ?? "");
  const damage = checks.soundKeys(snapshot, { member });
  const [quotaBytes, leaderBytes] = [getQuotaBytes(candidate) ?? 0, getQuotaBytes(leader) ?? 0];
  return [
    ...toShortfalls("busy", checks.inSync(snapshot, { member })),
    ...toShortfalls(areLinksKnown ? "cannot-lead" : "unread", checks.reachesMajority(snapshot, { member })),
    ...(damage === null ? [] : [{ kind: "diverged", message: damage, reportedAs: "etcd/KeysDiffer" } as const]),
    ...toShortfalls(
      "differs",
      quotaBytes > 0 && quotaBytes < leaderBytes
        ? createMessage("etcd/quota-lower", { member, setting: "quota-backend-bytes", quotaBytes, leaderBytes })
        : null,
    ),
  ];
}

const listRankedGroups = rankTakeoverGroups(listEtcdTakeoverGroups);

/** Chooses the best successor to take over when the leader is about to stop. A copy that differs is the last resort. */
export function chooseNextLeader(snapshot: EtcdSnapshot): RespondingMember | null {
  const able = listEtcdTakeoverGroups(snapshot).flatMap(listSuccessors);
  const ranked = listRankedGroups(snapshot).flatMap(({ candidates }) => candidates);
  const best = ranked.find(({ member }) => able.includes(member))?.member;
  return listInSyncVoters(snapshot).find(({ member }) => member === best) ?? null;
}
