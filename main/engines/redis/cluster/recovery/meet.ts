import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { RecoveryAction } from "../../../api/recovery";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import { getRedisLogin } from "../../server/settings";
import { findClusterNode, isForgottenNode, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import { countSlots } from "../model/topology";
import { conditions } from "./conditions";

/** For a minute after CLUSTER FORGET, the nodes ignore gossip about the removed node. */
const joinTimeoutMs = 90_000;

/**
 * Adds a node back that was removed with CLUSTER FORGET. Such a node keeps pinging the others, but they accept an
 * unknown node only through CLUSTER MEET.
 */
export const meetNodeAction: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/meet-node",
  baseEffect: "change",
  answers: ["redis-cluster/NodeForgotten"],
  verifyWithinMs: joinTimeoutMs,
  blockers: () => [],
  targets: (snapshot) =>
    snapshot.nodes
      .filter((node) => isForgottenNode(snapshot, node))
      .map((node) => ({ target: node.member, blockers: listMeetBlockers(node) })),
  plan: (snapshot, target) => {
    const node = findClusterNode(snapshot, target);
    if (node === null || snapshot.leading === null) return emptyRecoveryPlan;
    const login = getRedisLogin(node.memberConfig);
    // Meeting every node does not depend on gossip.
    const [first, ...rest] = snapshot.leading.known
      .filter(({ host, failure }) => host !== "" && failure === "none")
      .map(({ host, port }) => ({ kind: "redis", login, command: ["CLUSTER", "MEET", host, String(port)] }) as const);
    if (first === undefined) return emptyRecoveryPlan;
    const hasNoSlots = [conditions.ownsCount({ member: target, count: 0 })];
    const joined = [conditions.joined(target)];
    return {
      steps: [
        {
          title: createMessage("redis-cluster/step.meet", { member: target }),
          node: node.node,
          effect: { kind: "calls", calls: [first, ...rest] },
          changes: true,
          deadlineMs: joinTimeoutMs,
          preconditions: hasNoSlots,
          postconditions: joined,
          undo: {
            kind: "none",
            reason: createMessage("redis-cluster/no-undo.met", { member: target }),
            isReversible: true,
          },
        },
      ],
      warnings: [],
      assumptions: hasNoSlots,
      goal: joined,
    };
  },
};

/** A node that claims slots with a higher epoch than their owner would take them over, and the owner would delete their keys. */
function listMeetBlockers({ member, own }: ClusterNode): readonly Message[] {
  const count = countSlots(own?.ranges ?? []);
  return count === 0 ? [] : [createMessage("redis-cluster/forgotten-claims-slots", { member, count })];
}
