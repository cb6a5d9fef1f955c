import { createMessage } from "../../../../contract/i18n/message";
import { listRespondingMembers, findEtcdLeader, type RespondingMember, type EtcdSnapshot } from "../snapshot";
import { toDecimalMemberId } from "../reading/probes";
import { checks, conditions, listUnchangedRolePreconditions } from "./conditions";
import { buildEtcdMemberRequest, markStepIrreversible } from "./steps";
import { defineMemberAction } from "../../shared/plans/member-action";

/** Promotes a learner that has caught up to a voting member. */
export const promoteLearner = defineMemberAction<EtcdSnapshot, RespondingMember>({
  action: "etcd/promote-learner",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 30_000,

  blockers: (snapshot) => (findEtcdLeader(snapshot) === null ? [createMessage("etcd/no-sole-leader")] : []),
  listMembers: (snapshot) =>
    listRespondingMembers(snapshot).filter(({ memberState }) => memberState.kind === "learner"),
  listMemberBlockers: (snapshot, { member }) => [
    checks.inSync(snapshot, { member }) ?? checks.soundKeys(snapshot, { member }),
  ],

  plan: (snapshot, { member: target, memberState: { status } }) => {
    const leader = findEtcdLeader(snapshot);
    if (leader === null) return { blockers: [createMessage("etcd/no-sole-leader")] };
    return {
      steps: [
        {
          title: createMessage("etcd/step.promote", { member: target }),
          node: leader.node,
          effect: buildEtcdMemberRequest(leader, "/v3/cluster/member/promote", {
            ID: toDecimalMemberId(status.memberId),
          }),
          changes: true,
          deadlineMs: 30_000,
          preconditions: [conditions.inSync(target)],
          postconditions: [conditions.votes(target)],
          undo: markStepIrreversible("etcd/no-undo.promoted", target),
        },
      ],
      assumptions: listUnchangedRolePreconditions(snapshot),
      goal: [conditions.votes(target), conditions.inSync(target)],
    };
  },
});
