import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RecoveryStepCommand, RecoveryAction, Step } from "../../api/recovery";
import { buildRolesUnchangedConditions } from "../../shared/process/member-process";
import { getNameNodeHealthCheckError } from "../readings/probes";
import { findActiveNameNode, getActiveNameNodeStatus, type HdfsSnapshot, type NameNode } from "../snapshot";
import { buildDfsAdminOperation } from "./admin";
import { checks, conditions } from "./conditions";
import { createUnreadBlocker } from "../../shared/health/failed-readings";

const deadlineMs = 30_000;
/** The values of SafeModeAction in the client protocol. */
const safeModeActions = { leave: 1, enter: 2 } as const;

/**
 * Takes NameNodes out of safe mode, like `hdfs dfsadmin -safemode leave`. The action covers every NameNode that would
 * not leave safe mode by itself, including standbys, because a standby in safe mode cannot take over. A NameNode that
 * is waiting for block reports is skipped, because leaving early can lose blocks.
 */
export const leaveSafeMode: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/leave-safe-mode",
  baseEffect: "interruption",
  answers: ["hdfs/SafeModeOn", "hdfs/StandbyNotReady"],
  verifyWithinMs: 30_000,

  blockers: (snapshot) => (findActiveNameNode(snapshot) === null ? [createMessage("hdfs/no-one-active")] : []),
  targets: (snapshot) => {
    const active = findActiveNameNode(snapshot);
    const [standby] = snapshot.nameNodes.filter((one) => one !== active && needsManualLeave(one));
    const first = active !== null && !needsManualLeave(active) && standby !== undefined ? standby : active;
    return first === null ? [] : [{ target: first.member, blockers: listLeaveBlockers(snapshot, first) }];
  },

  plan: (snapshot, target) => {
    const inSafeMode = snapshot.nameNodes.filter(needsManualLeave);
    // Takes the target NameNode (normally the active one) out of safe mode first, so that writes resume as early as
    // possible.
    const members = [
      ...inSafeMode.filter((one) => one.member === target),
      ...inSafeMode.filter((one) => one.member !== target),
    ];
    return {
      steps: members.map(buildLeaveStep),
      warnings: members
        .filter((one) => isInSafeModeFor(one, safeModeReasons.bySomebody))
        .map(({ member }) => createMessage("hdfs/warning.safe-mode", { member })),
      assumptions: buildRolesUnchangedConditions("hdfs", snapshot.nameNodes),
      goal: members.map(({ member }) => conditions.safeModeOff(member)),
    };
  },
};

/**
 * Patterns for the safe mode messages that require manual action:
 * ```
 * It was turned on manually. Use "hdfs dfsadmin -safemode leave" to turn safe mode off.
 * Resources are low on NN. Please add or free up more resourcesthen turn off safe mode manually. …
 * ```
 */
const safeModeReasons = { bySomebody: /turned on manually/, forWantOfRoom: /Resources are low/ };

function isInSafeModeFor({ memberState, answer }: NameNode, reason: RegExp): boolean {
  const isServing = memberState.kind === "active" || memberState.kind === "standby";
  return isServing && answer.kind === "value" && reason.test(answer.value.safeMode);
}

const needsManualLeave = (nameNode: NameNode): boolean =>
  Object.values(safeModeReasons).some((reason) => isInSafeModeFor(nameNode, reason));

function buildLeaveStep(nameNode: NameNode): Step {
  const { member, node, memberState } = nameNode;
  const role = memberState.kind === "active" ? conditions.active(member) : conditions.standby(member);
  return {
    title: createMessage("hdfs/step.leaveSafeMode", { member }),
    node,
    effect: buildSetSafeModeOperation(nameNode, "leave"),
    changes: true,
    deadlineMs,
    preconditions: [role, conditions.safeModeOn(member)],
    postconditions: [conditions.safeModeOff(member)],
    undo: {
      kind: "by",
      title: createMessage("hdfs/step.enterSafeMode", { member }),
      node,
      effect: buildSetSafeModeOperation(nameNode, "enter"),
      deadlineMs,
      preconditions: [role, conditions.safeModeOff(member)],
      postconditions: [conditions.safeModeOn(member)],
    },
  };
}

function listLeaveBlockers(snapshot: HdfsSnapshot, nameNode: NameNode): readonly Message[] {
  const { member, answer } = nameNode;
  const isOff = checks.safeModeOn(snapshot, { member });
  if (isOff !== null || answer.kind !== "value") return [isOff ?? createMessage("hdfs/not-read", { member })];
  // Only the active NameNode knows whether blocks are missing.
  const active = findActiveNameNode(snapshot);
  if (active !== null && active.answer.kind !== "value") return [createUnreadBlocker("hdfs", active.member, "status")];
  const missing = (getActiveNameNodeStatus(snapshot)?.blocks.missing ?? 0) + answer.value.blocks.unreported;
  const unfit = getNameNodeHealthCheckError(nameNode.health);
  return [
    // Refuses to leave safe mode if the NameNode fails its health check, because it would re-enter safe mode
    // immediately.
    ...(unfit === null ? [] : [createMessage("hdfs/says-not-ready", { member, said: unfit })]),
    ...snapshot.nameNodes.flatMap((one) => checkFreeSpace(one) ?? []),
    ...(needsManualLeave(nameNode)
      ? []
      : [createMessage("hdfs/safe-mode-has-reason", { member, said: answer.value.safeMode })]),
    ...(missing > 0 ? [createMessage("hdfs/blocks-missing", { count: missing })] : []),
  ];
}

/**
 * Returns an error if a NameNode entered safe mode for lack of disk space and the disk may still be too full, because
 * safe mode would return within seconds. Returns null if the NameNode's own HA health check gave a result; that check
 * covers disk space and is evaluated separately.
 */
function checkFreeSpace(nameNode: NameNode): Message | null {
  const { member, health, freeBytes, memberConfig } = nameNode;
  if (
    !isInSafeModeFor(nameNode, safeModeReasons.forWantOfRoom) ||
    health?.kind === "value" ||
    getNameNodeHealthCheckError(health) !== null
  )
    return null;
  if (freeBytes === null) return createMessage("hdfs/no-name-directories", { member });
  if (freeBytes.kind !== "value") return createMessage("hdfs/free-space-unread", { member });
  const { reservedBytes } = memberConfig.settings;
  return freeBytes.value >= reservedBytes
    ? null
    : createMessage("hdfs/disk-still-low", { member, freeBytes: freeBytes.value, reservedBytes });
}

export function buildSetSafeModeOperation(
  { memberConfig }: NameNode,
  action: keyof typeof safeModeActions,
): RecoveryStepCommand {
  return buildDfsAdminOperation(
    memberConfig,
    { method: "setSafeMode", request: { 1: safeModeActions[action], 2: 0 } },
    "-safemode",
    action,
  );
}
