import { createMessage } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../api/recovery";
import { planMemberFencing } from "../../shared/safety/fencing";
import { getHungPid, buildRolesUnchangedConditions, emptyRecoveryPlan } from "../../shared/process/member-process";
import { findNode, type CassandraSnapshot } from "../snapshot";

/** Kills a hung node and leaves it stopped, so that clients and other nodes stop waiting for it immediately. */
export const killHungNode: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/end-hung-node",
  baseEffect: "interruption",
  answers: ["cassandra/NodeHung"],
  verifyWithinMs: 60_000,

  blockers: () => [],
  targets: (snapshot) =>
    snapshot.nodes.map((node) => ({
      target: node.member,
      blockers: getHungPid(node) === null ? [createMessage("cassandra/does-not-hang", { member: node.member })] : [],
    })),

  plan: (snapshot, target) => {
    const node = findNode(snapshot, target);
    if (node === null) return emptyRecoveryPlan;
    return {
      ...planMemberFencing("cassandra", node),
      assumptions: buildRolesUnchangedConditions("cassandra", snapshot.nodes),
    };
  },
};
