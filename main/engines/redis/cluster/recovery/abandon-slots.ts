import { createMessage } from "../../../../../contract/i18n/message";
import type { RecoveryAction } from "../../../api/recovery";
import { buildRolesUnchangedConditions, emptyRecoveryPlan } from "../../../shared/process/member-process";
import { isServerDown, isServerStateUnknown, joinMemberNames } from "../../server/model/server";
import { getRedisLogin } from "../../server/settings";
import { stateEffect } from "../../../api/plan-parts";
import { isShardMasterDown } from "../health/shards";
import {
  listSlotOwningMasters,
  getNodeNameById,
  findNodeById,
  type ClusterNode,
  type ClusterSnapshot,
} from "../snapshot";
import { buildSlotOwnerTable, findMatchingSlotRanges, formatSlotRanges, type SlotRange } from "../model/topology";
import { listSurvivingReplicas, conditions, listFailedMasters } from "./conditions";
import { buildSlotAssignmentCommand } from "./slots";

const commandTimeoutMs = 15_000;

/**
 * Gives up the data of shards that have lost their master and all replicas, and reassigns their slots to the remaining
 * masters. redis-cli's `fix --cluster-fix-with-unreachable-masters` is not used, because it would also take the slots
 * of a healthy master that redis-cli cannot reach.
 */
export const abandonLostSlotsAction: RecoveryAction<ClusterSnapshot> = {
  action: "redis-cluster/give-up-lost-slots",
  baseEffect: "possible-loss",
  answers: ["redis-cluster/ShardWithoutMaster"],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => {
    if (listFailedMasters(snapshot).length === 0) return [createMessage("redis-cluster/no-shard-lost")];
    if (listSlotOwningMasters(snapshot).length === 0) return [createMessage("redis-cluster/nobody-tells")];
    const undetermined = snapshot.nodes.filter(
      (node) => isServerStateUnknown(node) && node.reachability.state === "reachable",
    );
    if (undetermined.length > 0)
      return [createMessage("redis-cluster/host-answers", { members: joinMemberNames(undetermined) })];
    const survivingReplicas = listSurvivingReplicas(snapshot);
    return survivingReplicas.length === 0
      ? []
      : [createMessage("redis-cluster/a-copy-lives", { members: survivingReplicas.join(", ") })];
  },
  targets: (snapshot) =>
    listFailedMasters(snapshot).length === 0 ? [] : [{ target: listFailedMasters(snapshot).join(", "), blockers: [] }],
  plan: (snapshot, target) => {
    const lost = snapshot.shards.filter((shard) => isShardMasterDown(snapshot, shard)).map(({ master }) => master);
    const assignments = distributeLostSlots(snapshot, lost);
    if (assignments.length === 0) return emptyRecoveryPlan;
    const downConditions = lost.flatMap(({ id }) => {
      const node = findNodeById(snapshot, id);
      return node !== null && isServerDown(node) ? buildRolesUnchangedConditions("redis-cluster", [node]) : [];
    });
    // Build conditions that verify that the surviving masters still own their existing slots after the lost slots have
    // been reassigned.
    const unchangedOwnership = listSlotOwningMasters(snapshot).map(({ member, own }) =>
      conditions.owns({ member, slots: formatSlotRanges(own.ranges) }),
    );
    const newOwnership = assignments.map(({ node, ranges }) =>
      conditions.owns({ member: node.member, slots: formatSlotRanges(ranges) }),
    );
    return {
      steps: assignments.map(({ node, ranges }) => ({
        title: createMessage("redis-cluster/step.giveUp", {
          members: lost.map(({ id }) => getNodeNameById(snapshot, id)).join(", "),
          slots: formatSlotRanges(ranges),
          member: node.member,
        }),
        node: node.node,
        effect: { kind: "calls", calls: buildSlotTakeoverCalls(node, ranges) },
        changes: true,
        deadlineMs: commandTimeoutMs,
        preconditions: [
          conditions.unserved({ slots: formatSlotRanges(ranges) }),
          conditions.master(node.member),
          ...downConditions,
        ],
        postconditions: [conditions.owns({ member: node.member, slots: formatSlotRanges(ranges) })],
        undo: { kind: "none", reason: createMessage("redis-cluster/no-undo.given-up") },
      })),
      ...stateEffect("known-loss", createMessage("redis-cluster/warning.data-given-up", { members: target })),
      assumptions: [...downConditions, ...unchangedOwnership],
      goal: [...unchangedOwnership, ...newOwnership, conditions.allOwned(), conditions.mastersServe()],
    };
  },
};

interface SlotAssignment {
  readonly node: ClusterNode;
  readonly ranges: readonly SlotRange[];
}

/**
 * Chooses a new master for each slot whose master is lost. A slot that was being migrated goes to the migration's
 * destination, and the rest are divided evenly among the serving masters.
 */
function distributeLostSlots(
  snapshot: ClusterSnapshot,
  lost: readonly { readonly id: string; readonly ranges: readonly SlotRange[] }[],
): readonly SlotAssignment[] {
  const receivers = listSlotOwningMasters(snapshot);
  const owners = buildSlotOwnerTable(lost);
  const arriving = new Map(
    receivers.flatMap(({ id, own }) =>
      own.openSlots
        .filter(({ slot, direction, peerId }) => direction === "importing" && owners[slot] === peerId)
        .map(({ slot }) => [slot, id] as const),
    ),
  );
  const others = owners.flatMap((owner, slot) => (owner === null || arriving.has(slot) ? [] : [slot]));
  const size = Math.ceil(others.length / receivers.length);
  const receiverBySlot = new Map(others.map((slot, at) => [slot, receivers[Math.floor(at / size)]?.id] as const));
  return receivers
    .map((node) => ({
      node,
      ranges: findMatchingSlotRanges((slot) => (arriving.get(slot) ?? receiverBySlot.get(slot)) === node.id),
    }))
    .filter(({ ranges }) => ranges.length > 0);
}

/**
 * Builds the commands that make a master take over the given slots, as redis-cli does. The epoch is bumped first,
 * because other nodes reject a claim with a lower epoch than the previous owner's. DELSLOTS is sent only for slots that
 * this node sees as assigned, because it fails for unassigned slots.
 */
function buildSlotTakeoverCalls(node: ClusterNode, ranges: readonly SlotRange[]) {
  const requested = buildSlotOwnerTable([{ id: "wanted", ranges }]);
  const seen = buildSlotOwnerTable(node.nodes.kind === "value" ? node.nodes.value : []);
  const owned = findMatchingSlotRanges((slot) => requested[slot] != null && seen[slot] != null);
  const bump = { kind: "redis", login: getRedisLogin(node.memberConfig), command: ["CLUSTER", "BUMPEPOCH"] } as const;
  return [
    bump,
    ...(owned.length === 0 ? [] : [buildSlotAssignmentCommand(node, "DEL", owned)]),
    buildSlotAssignmentCommand(node, "ADD", ranges),
  ] as const;
}
