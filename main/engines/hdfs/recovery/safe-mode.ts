import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import { formatNameList } from "../../../../contract/logic/verdicts";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlanLookup, RecoveryStepCommand, RecoveryAction, Step } from "../../api/recovery";
import { buildRolesUnchangedConditions } from "../../shared/process/member-process";
import type { NameNodeStatus } from "../reading/name-node";
import { createLostFilesProbe, describeLostFiles } from "../reading/lost-files";
import { getNameNodeHealthCheckError } from "../reading/probes";
import {
  areAwaitedBlocksGone,
  findSafeModeReason,
  listAwaitedDataNodes,
  type SafeModeReason,
} from "../model/safe-mode";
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
 * waits for blocks is skipped as long as a DataNode may still report them.
 */
export const leaveSafeMode: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/leave-safe-mode",
  baseEffect: "interruption",
  answers: ["hdfs/SafeModeOn", "hdfs/StandbyNotReady"],
  verifyWithinMs: 30_000,

  blockers: (snapshot) => (findActiveNameNode(snapshot) === null ? [createMessage("hdfs/no-one-active")] : []),
  targets: (snapshot) => {
    const active = findActiveNameNode(snapshot);
    const [standby] = snapshot.nameNodes.filter((one) => one !== active && needsManualLeave(snapshot, one));
    const first = active !== null && !needsManualLeave(snapshot, active) && standby !== undefined ? standby : active;
    return first === null ? [] : [{ target: first.member, blockers: listLeaveBlockers(snapshot, first) }];
  },

  plan: (snapshot, target, _options, lookUp) => {
    const inSafeMode = snapshot.nameNodes.filter((one) => needsManualLeave(snapshot, one));
    // Takes the target NameNode (normally the active one) out of safe mode first, so that writes resume as early as
    // possible.
    const members = [
      ...inSafeMode.filter((one) => one.member === target),
      ...inSafeMode.filter((one) => one.member !== target),
    ];
    const waiting = members.find((one) => waitsInVain(snapshot, one));
    return mergePartialRecoveryPlans(waiting === undefined ? {} : describeGivenUpBlocks(waiting, lookUp), {
      steps: members.map(buildLeaveStep),
      warnings: members
        .filter((one) => isInSafeModeFor(one, "manual"))
        .map(({ member }) => createWarning("hdfs/warning.safe-mode", [], { member })),
      assumptions: buildRolesUnchangedConditions("hdfs", snapshot.nameNodes),
      goal: members.map(({ member }) => conditions.safeModeOff(member)),
    });
  },
};

function isInSafeModeFor({ memberState, answer }: NameNode, reason: SafeModeReason): boolean {
  const isServing = memberState.kind === "active" || memberState.kind === "standby";
  return isServing && answer.kind === "value" && findSafeModeReason(answer.value) === reason;
}

function waitsInVain(snapshot: HdfsSnapshot, nameNode: NameNode): boolean {
  const { answer } = nameNode;
  return isInSafeModeFor(nameNode, "blocks") && answer.kind === "value" && areAwaitedBlocksGone(snapshot, answer.value);
}

function needsManualLeave(snapshot: HdfsSnapshot, nameNode: NameNode): boolean {
  return isInSafeModeFor(nameNode, "manual") || isInSafeModeFor(nameNode, "disk") || waitsInVain(snapshot, nameNode);
}

/** Leaving deletes no file. But a NameNode that was started from old metadata then has the newer blocks deleted. */
function describeGivenUpBlocks({ node, memberConfig, answer }: NameNode, lookUp?: PlanLookup): PartialRecoveryPlan {
  if (answer.kind !== "value") return {};
  const probe = createLostFilesProbe(memberConfig, answer.value.files);
  const lost = probe && lookUp?.(node, probe);
  const files = describeLostFiles(lost?.kind === "value" ? lost.value : null);
  return stateEffect(
    "possible-loss",
    createMessage("hdfs/warning.blocks-gone", { count: answer.value.blocks.unreported, ...files }),
  );
}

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
  const unfit = getNameNodeHealthCheckError(nameNode.health);
  return [
    // Refuses to leave safe mode if the NameNode fails its health check, because it would re-enter safe mode
    // immediately.
    ...(unfit === null ? [] : [createMessage("hdfs/says-not-ready", { member, said: unfit })]),
    ...snapshot.nameNodes.flatMap((one) => checkFreeSpace(one) ?? []),
    ...listWaitBlockers(snapshot, nameNode, answer.value),
  ];
}

/** Refuses while the NameNode has a reason of its own, or lacks blocks that a DataNode may still bring. */
function listWaitBlockers(snapshot: HdfsSnapshot, nameNode: NameNode, view: NameNodeStatus): readonly Message[] {
  const { member } = nameNode;
  const count = (getActiveNameNodeStatus(snapshot)?.blocks.missing ?? 0) + view.blocks.unreported;
  const awaited = listAwaitedDataNodes(snapshot, view);
  if (count > 0 && awaited.length > 0)
    return [createMessage("hdfs/blocks-awaited", { count, members: formatNameList(awaited) })];
  if (needsManualLeave(snapshot, nameNode)) return [];
  if (findSafeModeReason(view) === "blocks") return [createMessage("hdfs/blocks-missing", { count })];
  return [createMessage("hdfs/safe-mode-has-reason", { member, said: view.safeMode.replaceAll(/\s+/g, " ") })];
}

/**
 * Returns an error if a NameNode entered safe mode for lack of disk space and the disk may still be too full, because
 * safe mode would return within seconds. Returns null if the NameNode's own HA health check gave a result; that check
 * covers disk space and is evaluated separately.
 */
function checkFreeSpace(nameNode: NameNode): Message | null {
  const { member, health, freeBytes, memberConfig } = nameNode;
  if (!isInSafeModeFor(nameNode, "disk") || health?.kind === "value" || getNameNodeHealthCheckError(health) !== null)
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
