import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { PlanLookup } from "../../../api/recovery";
import type { StartFacts, StartPeer } from "../../../api/safety";
import { countMajority, describeDataAtStart, getPeerState, wereCreatedAfter } from "../../../shared/quorum/voter-start";
import {
  findEtcdLeader,
  getQuorumSize,
  isMemberRemoved,
  listInSyncVoters,
  listRespondingMembers,
  listVotingMembers,
  type EtcdMember,
  type EtcdSnapshot,
} from "../../snapshot";
import { lacksDatabase, listWal, readWal } from "./wal";

export function describeEtcdStart(snapshot: EtcdSnapshot, target: EtcdMember, lookUp: PlanLookup): StartFacts | null {
  const { member, memberState } = target;
  const faults = lacksDatabase(target, lookUp) ? [createMessage("etcd/database-missing", { member })] : [];
  const damage = { faults, isServing: "status" in memberState };
  if (damage.isServing && faults.length === 0 && ["present", "unread"].includes(listWal(target, lookUp).data.kind))
    return null;
  const own = readWal(target, lookUp);
  const ownData = describeDataAtStart(target, own.data);
  const leader = findEtcdLeader(snapshot);
  const follower = { kind: "follower", isOverwritten: true } as const;
  // A member that was added and has never started is listed without a name, and is meant to be empty.
  if (own.data.kind === "empty" && snapshot.listed?.some(({ id, name }) => id === target.id && name === "") === true)
    return { member, data: own.data, role: follower, peers: [] };
  if (leader !== null) {
    const { clusterId, index } = leader.memberState.status;
    const running = listInSyncVoters(snapshot).map((voter) => listWal(voter, lookUp));
    const data = { kind: "present", clusterId, end: memberState.kind === "stopped" ? [index] : undefined } as const;
    return {
      member,
      data: ownData,
      damage,
      role: follower,
      peers: [{ member: leader.member, state: "leading", data, hasOtherHistory: wereCreatedAfter(own, running) }],
      emptyBlocker: createMessage("etcd/empty-needs-replacement", { member }),
      explain: ({ kind }) =>
        kind === "other-history" || kind === "would-be-overwritten"
          ? [createMessage("etcd/cluster-lacks-data", { member })]
          : undefined,
    };
  }
  const voters = listVotingMembers(snapshot);
  const peers = voters
    .filter((peer) => peer !== target)
    .map((peer): StartPeer => ({
      member: peer.member,
      state: getPeerState(peer, false),
      data: readWal(peer, lookUp).data,
    }));
  const members = peers.flatMap((peer) => (peer.data.kind === "empty" ? [] : peer.member)).join(", ");
  const emptyBlocker = members === "" ? undefined : createMessage("etcd/empty-without-quorum", { member, members });
  return {
    member,
    data: ownData,
    damage,
    role: voters.includes(target)
      ? { kind: "voter", quorumSize: getQuorumSize(snapshot) ?? countMajority(voters.length) }
      : follower,
    peers,
    emptyBlocker,
    explain: () => (own.data.kind === "empty" ? emptyBlocker && [emptyBlocker] : undefined),
  };
}

/** A member without a leader may have missed a change, so the list counts only if a member that answers has a leader. */
function isMemberListCurrent(snapshot: EtcdSnapshot): boolean {
  return listRespondingMembers(snapshot).some(({ memberState }) => memberState.kind !== "leaderless");
}

export function checkStillMember(snapshot: EtcdSnapshot, target: EtcdMember): Message | null {
  if (!isMemberListCurrent(snapshot) || !isMemberRemoved(snapshot, target)) return null;
  return createMessage("etcd/removed-needs-replacement", { member: target.member });
}

/** etcd takes its member ID from the WAL, so a copy of a peer's directory would run as a second instance of that peer. */
export function listIdentityBlockers(
  snapshot: EtcdSnapshot,
  target: EtcdMember,
  lookUp: PlanLookup,
): readonly Message[] {
  if (target.memberState.kind !== "stopped") return [];
  const removal = checkStillMember(snapshot, target);
  if (removal !== null) return [removal];
  const { memberId } = readWal(target, lookUp);
  if (memberId === undefined) return [];
  const isTaken = snapshot.members.some(
    (peer) => peer !== target && (peer.id ?? readWal(peer, lookUp).memberId) === memberId,
  );
  const isRemoved = isMemberListCurrent(snapshot) && snapshot.listed?.every(({ id }) => id !== memberId) === true;
  return isTaken || isRemoved
    ? [createMessage("etcd/data-of-other-member", { member: target.member, id: memberId })]
    : [];
}
