import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryAction, Step } from "../../api/recovery";
import {
  listMemberStopStartBlockers,
  buildRolesUnchangedConditions,
  emptyRecoveryPlan,
} from "../../shared/process/member-process";
import { findRingMember, type CassandraSnapshot, type CassandraNode, type RingMember } from "../snapshot";
import { checks, conditions, listNodetoolBlockers } from "./conditions";
import {
  streamingTimeoutMs,
  getNodeIdentity,
  listKeyspacesLeftUnderreplicated,
  previewNodeRemoval,
  listUnknownPlacementBlockers,
} from "./leaving";
import { buildNodetoolCommand } from "./nodetool";
import { cassandraStartStopStepBuilders } from "./steps";

/**
 * Decommissions a live node, which streams its data to the other nodes and leaves the ring, and then stops the node.
 */
export const decommissionNode: RecoveryAction<CassandraSnapshot> = {
  action: "cassandra/decommission-node",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,

  blockers: listUnknownPlacementBlockers,
  targets: (snapshot) =>
    snapshot.nodes.flatMap((node) => {
      const ringMember = findRingMember(snapshot, node.member);
      if (ringMember === null || node.memberState.kind !== "normal") return [];
      return [{ target: node.member, blockers: listBlockers(snapshot, ringMember, node) }];
    }),

  plan: (snapshot, target) => {
    const ringMember = findRingMember(snapshot, target);
    if (ringMember === null || ringMember.node === null) return emptyRecoveryPlan;
    const preview = previewNodeRemoval(snapshot, ringMember);
    return {
      steps: [buildDecommissionStep(ringMember, ringMember.node), buildStopStep(ringMember, ringMember.node)],
      warnings: [...preview.warnings, createWarning("cassandra/warning.clients-know", [], { member: target })],
      assumptions: buildRolesUnchangedConditions("cassandra", snapshot.nodes),
      goal: [conditions.left(getNodeIdentity(ringMember)), conditions.stopped(target)],
      blockers: preview.blockers,
    };
  },
};

function listBlockers(snapshot: CassandraSnapshot, ringMember: RingMember, node: CassandraNode): readonly Message[] {
  const { member } = node;
  const notUpReason = checks.allUp(snapshot);
  const wide = listKeyspacesLeftUnderreplicated(snapshot, ringMember);
  return [
    ...(notUpReason === null ? [] : [notUpReason]),
    ...(snapshot.ringMembers.length < 2 ? [createMessage("cassandra/is-alone", { member })] : []),
    ...(wide.length === 0
      ? []
      : [createMessage("cassandra/too-few-left", { member, keyspaces: wide.map(({ name }) => name).join(", ") })]),
    ...listMemberStopStartBlockers("cassandra", node),
    ...listNodetoolBlockers(snapshot, [member]),
  ];
}

function buildDecommissionStep(ringMember: RingMember, target: CassandraNode): Step {
  const { member, node } = target;
  return {
    title: createMessage("cassandra/step.decommission", { member }),
    node,
    effect: buildNodetoolCommand(target, "decommission"),
    changes: true,
    deadlineMs: streamingTimeoutMs,
    preconditions: [conditions.allUp()],
    postconditions: [conditions.left(getNodeIdentity(ringMember))],
    undo: { kind: "none", reason: createMessage("cassandra/no-undo.left", { member }) },
  };
}

/**
 * Stops the process, which keeps running after the decommission although it no longer holds data or serves requests.
 */
function buildStopStep(ringMember: RingMember, node: CassandraNode): Step {
  const { rollsBackOnFailure: _, ...stop } = cassandraStartStopStepBuilders.stop(node, [
    conditions.left(getNodeIdentity(ringMember)),
  ]);
  return { ...stop, undo: { kind: "none", reason: createMessage("cassandra/no-undo.left", { member: node.member }) } };
}
