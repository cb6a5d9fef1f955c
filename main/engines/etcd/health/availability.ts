import { createMessage } from "../../../../contract/i18n/message";
import type { FindingCode } from "../../../../contract/model/health";
import type { FindingGroup } from "../../api/findings";
import { checkDirectories } from "../../shared/investigate/check-paths";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import { createDisagreementRule, createProbeFailureRule } from "../../shared/health/member-rule";
import { peerChecks, processCheck, slowDiskCheck } from "./diagnostics";
import type { EtcdMemberListEntry } from "../reading/probes";
import {
  listRespondingMembers,
  findEtcdLeader,
  getMemberNameById,
  getQuorumSize,
  listVoters,
  listVotingMembers,
  type RespondingMember,
  type EtcdMember,
  type EtcdSnapshot,
} from "../snapshot";
import { cluster, joinMemberNames, createMemberRule } from "./common";

const listStatusEvidence = ({ members }: EtcdSnapshot): readonly string[] =>
  members.flatMap(({ status, liveness }) => [status.evidence.id, liveness.evidence.id]);

const memberFindingCodes: readonly FindingCode[] = [
  "etcd/MemberStopped",
  "etcd/MemberHung",
  "etcd/MemberCutOff",
  "etcd/MemberPartlyRead",
];

export const availabilityFindings = {
  "etcd/QuorumLost": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: [...memberFindingCodes, "etcd/MemberNeverStarted"],
    checks: "states-its-cause",
    find: (snapshot) => {
      if (!isClusterLeaderless(snapshot) || !isMajorityLost(snapshot, 0)) return [];
      const voters = countVoters(snapshot);
      const params = { gone: joinMemberNames(listLostVoters(snapshot)), voters, needs: Math.floor(voters / 2) + 1 };
      return [{ subject: cluster, facts: params, evidence: listStatusEvidence(snapshot) }];
    },
  },
  "etcd/AddedVoterMissing": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: [...memberFindingCodes, "etcd/MemberNeverStarted"],
    checks: "states-its-cause",
    find: (snapshot) => {
      if (!isClusterLeaderless(snapshot) || isMajorityLost(snapshot, 0) || !isMajorityLost(snapshot)) return [];
      const awaited = listUnstartedVoters(snapshot);
      const params = {
        peerUrls: awaited.flatMap(({ peerUrls }) => peerUrls).join(", "),
        voters: listVoters(snapshot).length,
        needs: getQuorumSize(snapshot) ?? 0,
      };
      return [{ subject: cluster, facts: params, evidence: listStatusEvidence(snapshot) }];
    },
  },
  "etcd/NoLeader": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: memberFindingCodes,
    checks: peerChecks,
    find: (snapshot) => {
      if (!isClusterLeaderless(snapshot) || isMajorityLost(snapshot)) return [];
      const params = { members: joinMemberNames(listRespondingMembers(snapshot)) };
      const detection = { subject: cluster, facts: params, evidence: listStatusEvidence(snapshot) };
      if (!canUnreachableFormQuorum(snapshot) && listRespondingMembers(snapshot).length > 0) return [detection];
      const unreachableNames = joinMemberNames(listMembersInUnknownState(snapshot.members));
      return [{ ...detection, unconfirmedReason: createMessage("etcd/not-all-seen", { members: unreachableNames }) }];
    },
  },
  "etcd/TwoLeaders": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["some-clients-refused now"],
    explains: ["etcd/LeaderViewsDiffer", "etcd/MemberCutOff"],
    checks: peerChecks,
    find: (snapshot) => {
      const leaders = listRespondingMembers(snapshot).filter(({ memberState }) => memberState.kind === "leader");
      if (leaders.length < 2) return [];
      const right = findEtcdLeader(snapshot);
      const params = {
        members: leaders.map(({ member, memberState }) => `${member} (${memberState.status.term})`).join(", "),
        newest: right?.member ?? "",
      };
      return [{ subject: cluster, facts: params, evidence: leaders.map(({ status }) => status.evidence.id) }];
    },
  },
  "etcd/LeaderViewsDiffer": {
    level: "degraded",
    kind: "data",
    consequences: [],
    checks: peerChecks,
    find: createDisagreementRule(
      (snapshot) =>
        listRespondingMembers(snapshot).flatMap(({ member, memberState, status: { evidence } }) =>
          memberState.status.leaderId === null
            ? []
            : [
                {
                  member,
                  says: memberState.status.leaderId,
                  shown: getMemberNameById(snapshot, memberState.status.leaderId),
                  evidence: evidence.id,
                },
              ],
        ),
      { fact: "views" },
    ),
  },
  "etcd/WritesStalled": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: ["etcd/NoLeader", "etcd/TwoLeaders", "etcd/LeaderViewsDiffer", "etcd/MemberPartlyRead"],
    checks: [processCheck, checkDirectories(), slowDiskCheck],
    find: createMemberRule(({ stalledMs }) =>
      stalledMs === null ? null : { facts: { forMs: stalledMs }, of: "quorumRead" },
    ),
  },
  "etcd/MemberStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    find: createMemberRule(({ memberState }) => (memberState.kind === "stopped" ? { of: "liveness" } : null)),
  },
  // A member that has just started answers no request until it has reached a quorum.
  "etcd/MemberHung": {
    level: "degraded",
    kind: "unresponsive",
    consequences: ["replication-stops now"],
    checks: peerChecks,
    find: createMemberRule(({ memberState }) =>
      memberState.kind === "hung" ? { facts: { pid: memberState.pid }, of: "liveness" } : null,
    ),
  },
  "etcd/MemberNotJoined": {
    level: "degraded",
    consequences: ["replication-stops now"],
    explains: ["etcd/MemberNotRead"],
    checks: peerChecks,
    find: createMemberRule((member, snapshot) => {
      const leader = findEtcdLeader(snapshot);
      return leader !== null && isRunningOutside(member, leader)
        ? { facts: { leader: leader.member }, of: "liveness" }
        : null;
    }),
  },
  "etcd/MemberNotRead": {
    level: "unknown",
    consequences: [],
    find: (snapshot) =>
      listMembersInUnknownState(snapshot.members).map(({ member, memberState, status }) => ({
        subject: { kind: "member", member },
        facts: { member },
        evidence: [status.evidence.id],
        unconfirmedReason:
          "reason" in memberState ? memberState.reason : createMessage("etcd/not-all-seen", { members: member }),
      })),
  },
  // Reports members for which some queries failed, because a problem such as an exhausted quota could otherwise go
  // unnoticed.
  "etcd/MemberPartlyRead": {
    level: "unknown",
    consequences: [],
    find: createProbeFailureRule((snapshot) =>
      listRespondingMembers(snapshot).map(({ member, members, metrics, liveness, quorumRead, memberState }) => ({
        member,
        readings: [members, metrics, liveness, ...(memberState.kind === "learner" ? [] : [quorumRead])],
      })),
    ),
  },
  "etcd/MemberCutOff": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: peerChecks,
    find: createMemberRule((member, snapshot) =>
      member.memberState.kind === "leaderless" && !isClusterLeaderless(snapshot) ? {} : null,
    ),
  },
  "etcd/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    find: createMemberRule((member) => (member.keepsRestarting ? { of: "liveness" } : null)),
  },
} satisfies FindingGroup<"etcd", EtcdSnapshot>;

/** A member connects to its peers within seconds of loading its data. */
const maxJoinMs = 30_000;

/** A member answers no request until it has joined, so only its host and the leader can show that it is left out. */
function isRunningOutside({ id, memberState, liveness }: EtcdMember, { metrics }: RespondingMember): boolean {
  if (id === null || (memberState.kind !== "silent" && memberState.kind !== "refusing")) return false;
  if (liveness.kind !== "value" || liveness.value.kind !== "running" || metrics.kind !== "value") return false;
  const { links } = metrics.value;
  return (liveness.value.ageMs ?? 0) >= maxJoinMs && links.size > 0 && links.get(id)?.isUp !== true;
}

/** Lists voters that are confirmed to be unavailable: stopped, hung or in another cluster. */
function listLostVoters(snapshot: EtcdSnapshot): readonly EtcdMember[] {
  return listVotingMembers(snapshot).filter(
    ({ memberState: { kind } }) => kind === "stopped" || kind === "hung" || kind === "elsewhere",
  );
}

/** Only a running member has the member list. If none runs, the monitored ones stand for it. */
function countVoters(snapshot: EtcdSnapshot): number {
  return snapshot.listed === null ? snapshot.members.length : listVoters(snapshot).length;
}

/**
 * Lists voters that were added but never started and that match no monitored member. They still count towards the
 * quorum size.
 */
function listUnstartedVoters(snapshot: EtcdSnapshot): readonly EtcdMemberListEntry[] {
  const known = new Set(snapshot.members.map(({ countedId }) => countedId));
  return listVoters(snapshot).filter(({ id, name }) => name === "" && !known.has(id));
}

function hasConfirmedLeader(member: RespondingMember): boolean {
  return member.memberState.kind !== "leaderless" && member.quorumRead.kind === "value";
}

/** Returns true if no responding member has a leader confirmed by a linearizable read. */
function isClusterLeaderless(snapshot: EtcdSnapshot): boolean {
  return !listRespondingMembers(snapshot).some(hasConfirmedLeader);
}

/**
 * Returns true if too few voting members remain for a quorum. Members that are confirmed down do not count. Neither do
 * members that were added but never started, whose number is passed as `awaited`.
 */
function isMajorityLost(snapshot: EtcdSnapshot, awaited = listUnstartedVoters(snapshot).length): boolean {
  const voters = countVoters(snapshot);
  return voters > 0 && voters - listLostVoters(snapshot).length - awaited <= voters / 2;
}

/** Returns true if enough members are unreachable or unmonitored that they could have a leader among themselves. */
function canUnreachableFormQuorum(snapshot: EtcdSnapshot): boolean {
  const quorum = getQuorumSize(snapshot);
  const known = new Set(snapshot.members.map(({ countedId }) => countedId));
  const unmonitoredCount = listVoters(snapshot).filter(({ id }) => !known.has(id)).length;
  return quorum === null || listMembersInUnknownState(snapshot.members).length + unmonitoredCount >= quorum;
}
