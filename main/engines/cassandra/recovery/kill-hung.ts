import { createMessage } from "../../../../contract/i18n/message";
import { planMemberFencing } from "../../shared/safety/fencing";
import { getHungPid, buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { type CassandraNode, type CassandraSnapshot } from "../snapshot";
import { defineMemberAction } from "../../shared/plans/member-action";
import { mergePartialRecoveryPlans } from "../../api/plan-parts";

/** Kills a hung node and leaves it stopped, so that clients and other nodes stop waiting for it immediately. */
export const killHungNode = defineMemberAction<CassandraSnapshot, CassandraNode>({
  action: "cassandra/end-hung-node",
  baseEffect: "interruption",
  answers: ["cassandra/NodeHung"],
  verifyWithinMs: 60_000,

  listMembers: ({ nodes }) => nodes,
  listMemberBlockers: (_snapshot, node) =>
    getHungPid(node) === null ? [createMessage("cassandra/does-not-hang", { member: node.member })] : [],

  plan: ({ nodes }, node) =>
    mergePartialRecoveryPlans(planMemberFencing("cassandra", node), {
      assumptions: buildRolesUnchangedConditions("cassandra", nodes),
    }),
});
