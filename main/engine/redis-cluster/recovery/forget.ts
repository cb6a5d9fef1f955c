import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { isUndetermined, namesOf } from "../../shared/redis-server/server";
import { loginOf } from "../../shared/redis-server/settings";
import { nothingToDo } from "../../shared/member-process";
import { agreedGone, nameOf, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import type { KnownNode } from "../topology";
import { holds, mayLive } from "./judges";

const callMs = 10_000;
/**
 * CLUSTER FORGET bans a node for only one minute. Every member must forget it within that time, or gossip adds it back.
 */
const mostMembers = 30;

/** Removes a dead node from the node table of every member. */
export const forgetNode: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/forget-node",
  risk: "R2",
  answers: ["redis-cluster/PeerFailed", "redis-cluster/NodeUnwatched"],
  verifyWithinMs: 90_000,
  objections: (snapshot) => {
    const unseen = snapshot.nodes.filter(isUndetermined);
    if (unseen.length > 0) return [sentence("redis-cluster/not-all-seen", { members: namesOf(unseen) })];
    return snapshot.nodes.length > mostMembers
      ? [sentence("redis-cluster/too-many-to-forget", { count: snapshot.nodes.length, most: mostMembers })]
      : [];
  },
  targets: (snapshot) =>
    agreedGone(snapshot).map((node) => ({ target: nameOf(snapshot, node), objections: objectionsTo(snapshot, node) })),
  plan: (snapshot, target) => {
    const node = agreedGone(snapshot).find((one) => nameOf(snapshot, one) === target);
    if (node === undefined) return nothingToDo;
    const members = living(snapshot, node);
    return {
      steps: members.map((member) => ({
        title: sentence("redis-cluster/step.forget", { member: member.member, name: target }),
        node: member.node,
        effect: { kind: "redis", login: loginOf(member.site), command: ["CLUSTER", "FORGET", node.id] },
        changes: true,
        deadlineMs: callMs,
        preconditions: [
          holds.knows({ member: member.member, id: node.id, name: target }),
          holds.dead({ id: node.id, name: target }),
        ],
        postconditions: [holds.knowsNot({ member: member.member, id: node.id, name: target })],
        undo: { kind: "none", reason: sentence("redis-cluster/no-undo.forgotten", { name: target }) },
      })),
      warnings: [sentence("redis-cluster/warning.forgotten", { name: target })],
      assumptions: [
        holds.dead({ id: node.id, name: target }),
        ...members.map((member) => holds.knows({ member: member.member, id: node.id, name: target })),
      ],
      goal: members.map((member) => holds.knowsNot({ member: member.member, id: node.id, name: target })),
    };
  },
};

function living(snapshot: ClusterSnapshot, { id }: KnownNode): readonly ClusterNode[] {
  return snapshot.nodes.filter((node) => node.nodes.kind === "value" && node.nodes.value.some((one) => one.id === id));
}

function objectionsTo(snapshot: ClusterSnapshot, node: KnownNode): readonly Sentence[] {
  const name = nameOf(snapshot, node);
  const followers = snapshot.nodes.filter(({ own }) => own?.masterId === node.id);
  return [
    node.ranges.length > 0 ? sentence("redis-cluster/still-owns-slots", { name }) : null,
    followers.length > 0 ? sentence("redis-cluster/still-copied", { name, members: namesOf(followers) }) : null,
    mayLive(snapshot, node.id, name),
  ].filter((reason) => reason !== null);
}
