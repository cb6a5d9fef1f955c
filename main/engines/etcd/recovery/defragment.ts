import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { listRespondingMembers, type RespondingMember, type EtcdSnapshot } from "../snapshot";
import {
  checks,
  listDefragmentWarnings,
  conditions,
  isDefragmented,
  listUnchangedRolePreconditions,
  checkDefragmentSpace,
} from "./conditions";
import { buildDefragmentStep } from "./steps";
import { defineMemberAction } from "../../shared/plans/member-action";

/** Releases the free space inside a member's database file. The member serves no requests while this runs. */
export const defragmentMember = defineMemberAction<EtcdSnapshot, RespondingMember>({
  action: "etcd/defragment",
  baseEffect: "interruption",
  answers: ["etcd/Fragmented", "etcd/QuotaNear"],
  verifyWithinMs: 60_000,

  listMembers: listRespondingMembers,
  listMemberBlockers: (snapshot, target) => {
    const { member, memberState } = target;
    return [
      isDefragmented(memberState.status) ? createMessage("etcd/already-compact", { member }) : null,
      memberState.kind === "leader" ? createMessage("etcd/is-the-leader", { member }) : null,
      checks.majorityWithout(snapshot, { member }),
      checkDefragmentSpace(target),
    ];
  },

  plan: (snapshot, member) => {
    const target = member.member;
    return {
      steps: [buildDefragmentStep(member, [])],
      warnings: [
        createWarning("etcd/warning.pauses", ["some-clients-refused during-run"], { member: target }),
        ...listDefragmentWarnings([member]),
      ],
      assumptions: listUnchangedRolePreconditions(snapshot),
      goal: [conditions.compact(target), conditions.inSync(target)],
    };
  },
});
