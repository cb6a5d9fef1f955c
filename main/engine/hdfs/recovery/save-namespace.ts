import { sentence } from "../../../../contract/i18n/message";
import type { RecoveryAction, Step } from "../../engine";
import { layout, nothingToDo } from "../../shared/member-process";
import { activeOf, nameNodeIn, type HdfsSnapshot, type NameNode, hasSingleNameNode } from "../snapshot";
import { dfsAdmin } from "./admin";
import { checks, holds } from "./conditions";
import { setSafeMode } from "./safe-mode";

const deadlineMs = 30_000;
/** Saving a large namespace takes minutes. */
const saveMs = 30 * 60_000;

/**
 * Writes a new fsimage (a checkpoint), so that the next start has few transactions to replay. This requires safe mode,
 * which does not affect clients if the target is a standby.
 */
export const saveNamespace: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/save-namespace",
  risk: "R1",
  answers: ["hdfs/CheckpointOld", "hdfs/EditsPileUp"],
  verifyWithinMs: 60_000,

  objections: (snapshot) => (activeOf(snapshot) === null ? [sentence("hdfs/no-one-active")] : []),
  targets: (snapshot) =>
    snapshot.nameNodes
      .filter(({ standing: { kind } }) => kind === "active" || kind === "standby")
      .map(({ member }) => {
        const isInIt = checks.safeModeOff(snapshot, { member });
        return { target: member, objections: isInIt === null ? [] : [isInIt] };
      }),

  plan: (snapshot, target) => {
    const nameNode = nameNodeIn(snapshot, target);
    if (nameNode?.answer.kind !== "value") return nothingToDo;
    const saved = holds.checkpointed({ member: target, after: nameNode.answer.value.checkpointAt });
    const isActive = nameNode.standing.kind === "active";
    return {
      steps: [enter(nameNode), save(nameNode, [saved]), leave(nameNode)],
      warnings: [
        isActive
          ? sentence(hasSingleNameNode(snapshot) ? "hdfs/warning.writes-fail" : "hdfs/warning.no-writes", {
              member: target,
            })
          : sentence("hdfs/warning.no-takeover", { member: target }),
      ],
      assumptions: layout("hdfs", snapshot.nameNodes),
      goal: [saved, holds.safeModeOff(target)],
      ...(isActive && { risk: "R2" as const }),
    };
  },
};

const roleOf = ({ member, standing }: NameNode) =>
  standing.kind === "active" ? holds.active(member) : holds.standby(member);

function leave(nameNode: NameNode): Step {
  const { member, node } = nameNode;
  return {
    title: sentence("hdfs/step.leaveSafeMode", { member }),
    node,
    effect: setSafeMode(nameNode, "leave"),
    changes: true,
    deadlineMs,
    preconditions: [],
    postconditions: [holds.safeModeOff(member)],
    undo: { kind: "needless", reason: sentence("hdfs/no-undo.saved") },
  };
}

function enter(nameNode: NameNode): Step {
  const { member, node } = nameNode;
  const { title, effect, preconditions, postconditions } = leave(nameNode);
  return {
    title: sentence("hdfs/step.holdWrites", { member }),
    node,
    effect: setSafeMode(nameNode, "enter"),
    changes: true,
    deadlineMs,
    preconditions: [roleOf(nameNode), holds.safeModeOff(member)],
    postconditions: [holds.safeModeOn(member)],
    takesBack: true,
    undo: { kind: "by", title, node, effect, deadlineMs, preconditions, postconditions },
  };
}

function save({ member, node, site }: NameNode, postconditions: Step["postconditions"]): Step {
  return {
    title: sentence("hdfs/step.saveNamespace", { member }),
    node,
    effect: dfsAdmin(site, { method: "saveNamespace" }, "-saveNamespace"),
    changes: true,
    deadlineMs: saveMs,
    preconditions: [holds.safeModeOn(member)],
    postconditions,
    undo: { kind: "needless", reason: sentence("hdfs/no-undo.saved") },
  };
}
