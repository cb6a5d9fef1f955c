import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction } from "../../engine";
import { layout, nothingToDo } from "../../shared/member-process";
import { isGone, isUndetermined, namesOf } from "../../shared/redis-server/server";
import { loginOf } from "../../shared/redis-server/settings";
import { isLost } from "../health/shards";
import { claimants, nameOfId, nodeById, type ClusterNode, type ClusterSnapshot } from "../snapshot";
import { ownersOf, rangesWhere, showRanges, type SlotRange } from "../topology";
import { copiesOfLost, holds, lostMasters } from "./judges";
import { slotsCall } from "./slots";

const callMs = 15_000;

/**
 * Reassigns the slots of shards that have lost their master and all replicas to the remaining masters, abandoning the
 * data. It avoids redis-cli's `fix --cluster-fix-with-unreachable-masters`, which reassigns the slots of every master
 * that it cannot reach, even a healthy one.
 */
export const giveUpLostSlots: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/give-up-lost-slots",
  risk: "R3",
  answers: ["redis-cluster/ShardWithoutMaster"],
  verifyWithinMs: 60_000,
  objections: (snapshot) => {
    if (lostMasters(snapshot).length === 0) return [sentence("redis-cluster/no-shard-lost")];
    if (claimants(snapshot).length === 0) return [sentence("redis-cluster/nobody-tells")];
    const unseen = snapshot.nodes.filter((node) => isUndetermined(node) && node.reachability.state === "reachable");
    if (unseen.length > 0) return [sentence("redis-cluster/host-answers", { members: namesOf(unseen) })];
    const saved = copiesOfLost(snapshot);
    return saved.length === 0 ? [] : [sentence("redis-cluster/a-copy-lives", { members: saved.join(", ") })];
  },
  targets: (snapshot) =>
    lostMasters(snapshot).length === 0 ? [] : [{ target: lostMasters(snapshot).join(", "), objections: [] }],
  plan: (snapshot, target) => {
    const lost = snapshot.shards.filter((shard) => isLost(snapshot, shard)).map(({ master }) => master);
    const taken = shareOut(snapshot, lost);
    if (taken.length === 0) return nothingToDo;
    const gone = lost.flatMap(({ id }) => {
      const node = nodeById(snapshot, id);
      return node !== null && isGone(node) ? layout("redis-cluster", [node]) : [];
    });
    // The remaining masters must keep the slots that they already own.
    const kept = claimants(snapshot).map(({ member, own }) => holds.owns({ member, slots: showRanges(own.ranges) }));
    const given = taken.map(({ node, ranges }) => holds.owns({ member: node.member, slots: showRanges(ranges) }));
    return {
      steps: taken.map(({ node, ranges }) => ({
        title: sentence("redis-cluster/step.giveUp", {
          members: lost.map(({ id }) => nameOfId(snapshot, id)).join(", "),
          slots: showRanges(ranges),
          member: node.member,
        }),
        node: node.node,
        effect: { kind: "calls", calls: takeOver(node, ranges) },
        changes: true,
        deadlineMs: callMs,
        preconditions: [holds.unserved({ slots: showRanges(ranges) }), holds.master(node.member), ...gone],
        postconditions: [holds.owns({ member: node.member, slots: showRanges(ranges) })],
        undo: { kind: "none", reason: sentence("redis-cluster/no-undo.given-up") },
      })),
      warnings: [sentence("redis-cluster/warning.data-given-up", { members: target })],
      assumptions: [...gone, ...kept],
      goal: [...kept, ...given, holds.allOwned(), holds.mastersServe()],
    };
  },
};

interface Taken {
  readonly node: ClusterNode;
  readonly ranges: readonly SlotRange[];
}

/**
 * Assigns each slot that was being migrated from a lost master to its migration target. The other slots are divided
 * evenly among the serving masters.
 */
function shareOut(
  snapshot: ClusterSnapshot,
  lost: readonly { readonly id: string; readonly ranges: readonly SlotRange[] }[],
): readonly Taken[] {
  const receivers = claimants(snapshot);
  const owners = ownersOf(lost);
  const arriving = new Map(
    receivers.flatMap(({ id, own }) =>
      own.openSlots
        .filter(({ slot, direction, peerId }) => direction === "importing" && owners[slot] === peerId)
        .map(({ slot }) => [slot, id] as const),
    ),
  );
  const others = owners.flatMap((owner, slot) => (owner === null || arriving.has(slot) ? [] : [slot]));
  const size = Math.ceil(others.length / receivers.length);
  const receiverOf = new Map(others.map((slot, at) => [slot, receivers[Math.floor(at / size)]?.id] as const));
  return receivers
    .map((node) => ({
      node,
      ranges: rangesWhere((slot) => (arriving.get(slot) ?? receiverOf.get(slot)) === node.id),
    }))
    .filter(({ ranges }) => ranges.length > 0);
}

/**
 * Uses the same commands as redis-cli but bumps the epoch first, because other nodes override a claim whose epoch is
 * lower than the previous owner's. DELSLOTS is sent only for slots that have an owner in this node's view, because it
 * fails for the others.
 */
function takeOver(node: ClusterNode, ranges: readonly SlotRange[]) {
  const wanted = ownersOf([{ id: "wanted", ranges }]);
  const seen = ownersOf(node.nodes.kind === "value" ? node.nodes.value : []);
  const owned = rangesWhere((slot) => wanted[slot] != null && seen[slot] != null);
  const bump = { kind: "redis", login: loginOf(node.site), command: ["CLUSTER", "BUMPEPOCH"] } as const;
  return [
    bump,
    ...(owned.length === 0 ? [] : [slotsCall(node, "DEL", owned)]),
    slotsCall(node, "ADD", ranges),
  ] as const;
}
