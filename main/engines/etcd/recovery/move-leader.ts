import { createMessage } from "../../../../contract/i18n/message";
import { findEtcdLeader, type EtcdMember, type EtcdSnapshot } from "../snapshot";
import { checks, conditions, listUnchangedRolePreconditions } from "./conditions";
import { buildMoveLeaderStep } from "./steps";
import { defineMemberAction } from "../../shared/plans/member-action";

/** Transfers leadership to a chosen follower. No data is lost, and the transfer can be reversed. */
export const moveLeaderRecovery = defineMemberAction<EtcdSnapshot, EtcdMember>({
  action: "etcd/move-leader",
  traits: ["switchover"],
  baseEffect: "change",
  answers: ["etcd/FsyncSlow", "etcd/CommitSlow"],
  verifyWithinMs: 30_000,

  blockers: (snapshot) => (findEtcdLeader(snapshot) === null ? [createMessage("etcd/no-sole-leader")] : []),
  listMembers: ({ members }) => members.filter(({ memberState }) => memberState.kind !== "leader"),
  listMemberBlockers: (snapshot, { member }) => [checks.inSync(snapshot, { member })],
  describeTarget: (snapshot, { member }) => ({ promotes: member, replacedLeader: findEtcdLeader(snapshot)?.member }),

  plan: (snapshot, candidate) => {
    const leader = findEtcdLeader(snapshot);
    if (leader === null) return { blockers: [createMessage("etcd/no-sole-leader")] };
    return {
      steps: [buildMoveLeaderStep(leader, candidate)],
      assumptions: listUnchangedRolePreconditions(snapshot),
      goal: [conditions.leads(candidate.member), conditions.inSync(leader.member)],
    };
  },
});
