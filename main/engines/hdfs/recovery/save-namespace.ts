import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { RecoveryAction, Step } from "../../api/recovery";
import { buildRolesUnchangedConditions, emptyRecoveryPlan } from "../../shared/process/member-process";
import { findActiveNameNode, findNameNode, type HdfsSnapshot, type NameNode, hasSingleNameNode } from "../snapshot";
import { buildDfsAdminOperation } from "./admin";
import { checks, conditions } from "./conditions";
import { buildSetSafeModeOperation } from "./safe-mode";
import { stateEffect } from "../../api/plan-parts";

const deadlineMs = 30_000;
/** The timeout for saving the namespace, which takes minutes on a large file system. */
const saveMs = 30 * 60_000;

/**
 * Writes a new fsimage (a checkpoint), so that the next start has few transactions to replay. This requires safe mode,
 * which does not affect clients if the target is a standby.
 */
export const saveNamespace: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/save-namespace",
  baseEffect: "change",
  answers: ["hdfs/CheckpointOld", "hdfs/EditsPileUp"],
  verifyWithinMs: 60_000,

  blockers: (snapshot) => (findActiveNameNode(snapshot) === null ? [createMessage("hdfs/no-one-active")] : []),
  targets: (snapshot) =>
    snapshot.nameNodes
      .filter(({ memberState: { kind } }) => kind === "active" || kind === "standby")
      .map(({ member }) => {
        const safeModeBlocker = checks.safeModeOff(snapshot, { member });
        return { target: member, blockers: safeModeBlocker === null ? [] : [safeModeBlocker] };
      }),

  plan: (snapshot, target) => {
    const nameNode = findNameNode(snapshot, target);
    if (nameNode?.answer.kind !== "value") return emptyRecoveryPlan;
    const saved = conditions.checkpointed({ member: target, after: nameNode.answer.value.checkpointAt });
    const isActive = nameNode.memberState.kind === "active";
    return {
      steps: [buildEnterStep(nameNode), buildSaveStep(nameNode, [saved]), buildLeaveStep(nameNode)],
      ...(isActive
        ? stateEffect(
            "interruption",
            createMessage(hasSingleNameNode(snapshot) ? "hdfs/warning.writes-fail" : "hdfs/warning.no-writes", {
              member: target,
            }),
          )
        : {
            warnings: [createWarning("hdfs/warning.no-takeover", ["clients-refused on-failure"], { member: target })],
          }),
      assumptions: buildRolesUnchangedConditions("hdfs", snapshot.nameNodes),
      goal: [saved, conditions.safeModeOff(target)],
    };
  },
};

const buildRoleCondition = ({ member, memberState }: NameNode) =>
  memberState.kind === "active" ? conditions.active(member) : conditions.standby(member);

function buildLeaveStep(nameNode: NameNode): Step {
  const { member, node } = nameNode;
  return {
    title: createMessage("hdfs/step.leaveSafeMode", { member }),
    node,
    effect: buildSetSafeModeOperation(nameNode, "leave"),
    changes: true,
    deadlineMs,
    preconditions: [],
    postconditions: [conditions.safeModeOff(member)],
    undo: { kind: "needless", reason: createMessage("hdfs/no-undo.saved") },
  };
}

function buildEnterStep(nameNode: NameNode): Step {
  const { member, node } = nameNode;
  const { title, effect, preconditions, postconditions } = buildLeaveStep(nameNode);
  return {
    title: createMessage("hdfs/step.holdWrites", { member }),
    node,
    effect: buildSetSafeModeOperation(nameNode, "enter"),
    changes: true,
    deadlineMs,
    preconditions: [buildRoleCondition(nameNode), conditions.safeModeOff(member)],
    postconditions: [conditions.safeModeOn(member)],
    ...(nameNode.memberState.kind === "active" && { makesReadOnly: true }),
    rollsBackOnFailure: true,
    undo: { kind: "by", title, node, effect, deadlineMs, preconditions, postconditions },
  };
}

function buildSaveStep({ member, node, memberConfig }: NameNode, postconditions: Step["postconditions"]): Step {
  return {
    title: createMessage("hdfs/step.saveNamespace", { member }),
    node,
    effect: buildDfsAdminOperation(memberConfig, { method: "saveNamespace" }, "-saveNamespace"),
    changes: true,
    deadlineMs: saveMs,
    preconditions: [conditions.safeModeOn(member)],
    postconditions,
    undo: { kind: "needless", reason: createMessage("hdfs/no-undo.saved") },
  };
}
