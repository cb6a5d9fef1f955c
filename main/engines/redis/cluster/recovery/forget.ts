import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning } from "../../../../../contract/model/warning";
import type { RecoveryAction } from "../../../api/recovery";
import { isServerStateUnknown, joinMemberNames } from "../../server/model/server";
import { getRedisLogin } from "../../server/settings";
import { emptyRecoveryPlan } from "../../../shared/process/member-process";
import { listFailedNodes, getNodeName, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import type { ClusterNodesEntry } from "../model/topology";
import { conditions, checkNodeStopped } from "./conditions";

const commandTimeoutMs = 10_000;
/**
 * The maximum cluster size for which Evenkeel offers to remove a node. All remaining nodes must run CLUSTER FORGET
 * within one minute, or gossip adds the removed node back.
 */
const maxMembers = 30;

/** Removes a dead node from the cluster by running CLUSTER FORGET on every other node. */
export const forgetNodeAction: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/forget-node",
  baseEffect: "interruption",
  answers: ["redis-cluster/PeerFailed", "redis-cluster/NodeUnwatched"],
  verifyWithinMs: 90_000,
  blockers: (snapshot) => {
    const unreachable = snapshot.nodes.filter(isServerStateUnknown);
    if (unreachable.length > 0)
      return [createMessage("redis-cluster/not-all-seen", { members: joinMemberNames(unreachable) })];
    return snapshot.nodes.length > maxMembers
      ? [createMessage("redis-cluster/too-many-to-forget", { count: snapshot.nodes.length, most: maxMembers })]
      : [];
  },
  targets: (snapshot) =>
    listFailedNodes(snapshot).map((node) => ({
      target: getNodeName(snapshot, node),
      blockers: listForgetBlockers(snapshot, node),
    })),
  plan: (snapshot, target) => {
    const node = listFailedNodes(snapshot).find((one) => getNodeName(snapshot, one) === target);
    if (node === undefined) return emptyRecoveryPlan;
    const members = listNodesThatKnow(snapshot, node);
    return {
      steps: members.map((member) => ({
        title: createMessage("redis-cluster/step.forget", { member: member.member, name: target }),
        node: member.node,
        effect: { kind: "redis", login: getRedisLogin(member.memberConfig), command: ["CLUSTER", "FORGET", node.id] },
        changes: true,
        deadlineMs: commandTimeoutMs,
        preconditions: [
          conditions.knows({ member: member.member, id: node.id, name: target }),
          conditions.dead({ id: node.id, name: target }),
        ],
        postconditions: [conditions.knowsNot({ member: member.member, id: node.id, name: target })],
        undo: { kind: "none", reason: createMessage("redis-cluster/no-undo.forgotten", { name: target }) },
      })),
      warnings: [createWarning("redis-cluster/warning.forgotten", [], { name: target })],
      assumptions: [
        conditions.dead({ id: node.id, name: target }),
        ...members.map((member) => conditions.knows({ member: member.member, id: node.id, name: target })),
      ],
      goal: members.map((member) => conditions.knowsNot({ member: member.member, id: node.id, name: target })),
    };
  },
};

function listNodesThatKnow(snapshot: ClusterSnapshot, { id }: ClusterNodesEntry): readonly ClusterNode[] {
  return snapshot.nodes.filter((node) => node.nodes.kind === "value" && node.nodes.value.some((one) => one.id === id));
}

function listForgetBlockers(snapshot: ClusterSnapshot, node: ClusterNodesEntry): readonly Message[] {
  const name = getNodeName(snapshot, node);
  const followers = snapshot.nodes.filter(({ own }) => own?.masterId === node.id);
  return [
    node.ranges.length > 0 ? createMessage("redis-cluster/still-owns-slots", { name }) : null,
    followers.length > 0
      ? createMessage("redis-cluster/still-copied", { name, members: joinMemberNames(followers) })
      : null,
    checkNodeStopped(snapshot, node.id, name),
  ].filter((reason) => reason !== null);
}
