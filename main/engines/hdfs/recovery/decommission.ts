import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { PlannedSteps, RecoveryAction, Step } from "../../api/recovery";
import { checkFilesUnmanaged } from "../../shared/control/configuration-manager";
import { buildExcludeEditStep, type ExcludeFileEdit } from "../../shared/hadoop/exclude-file";
import { checkUnappliedExcludeEdits, type WorkerDecommissionState } from "../../shared/hadoop/refresh";
import { buildRolesUnchangedConditions, emptyRecoveryPlan } from "../../shared/process/member-process";
import type { ReportedDataNodeStatus } from "../reading/name-node";
import { listUnmonitoredNameNodes } from "../model/unmonitored";
import { hdfsDaemonDisplayNames } from "../settings";
import {
  findActiveNameNode,
  findDataNodeMemberName,
  getActiveNameNodeStatus,
  getDefaultReplication,
  type HdfsSnapshot,
  type NameNode,
} from "../snapshot";
import { buildDfsAdminOperation } from "./admin";
import { checks, conditions, readDataNodeExcludeEntries, listDataNodeExcludeFileNames } from "./conditions";

const deadlineMs = 30_000;

/**
 * Describes decommissioning or recommissioning a DataNode. Both edit the exclude file of every NameNode and then have
 * each NameNode reload it.
 */
interface ExcludeChange {
  readonly edit: "exclude" | "include";
  readonly noUndo: "hdfs/no-undo.emptying" | "hdfs/no-undo.returned";
  readonly written: typeof conditions.excluded;
  readonly holds: typeof conditions.emptying;
}

const decommissionChange: ExcludeChange = {
  edit: "exclude",
  noUndo: "hdfs/no-undo.emptying",
  written: conditions.excluded,
  holds: conditions.emptying,
};
const recommissionChange: ExcludeChange = {
  edit: "include",
  noUndo: "hdfs/no-undo.returned",
  written: conditions.notExcluded,
  holds: conditions.inService,
};

/**
 * Decommissions a DataNode. Its blocks are replicated to other DataNodes, after which it can be shut down without
 * losing redundancy.
 */
export const decommissionDataNode: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/empty-datanode",
  baseEffect: "change",
  answers: [],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => listEditBlockers(snapshot, "decommission"),
  targets: (snapshot) => {
    const serving = listDataNodes(snapshot)
      .filter(({ isDead, state }) => !isDead && state === "In Service")
      .toSorted((one, other) => one.name.localeCompare(other.name));
    const freeBytes = serving.reduce((sum, { space }) => sum + (space?.remainingBytes ?? 0), 0);
    const others = { left: serving.length - 1, replication: getDefaultReplication(snapshot) };
    return serving.map((one) => ({
      target: getTargetName(snapshot, one),
      blockers: [
        ...(one.space === null ? [createMessage("probe/not-told")] : []),
        ...checkErasureCoding(snapshot, serving.length),
        ...listDecommissionCapacityBlockers({
          ...others,
          roomBytes: freeBytes - (one.space?.remainingBytes ?? 0),
          neededBytes: one.space?.usedBytes ?? 0,
        }),
      ],
    }));
  },
  plan: (snapshot, target) => planExcludeChange(snapshot, target, decommissionChange),
};

/** Returns a decommissioned or decommissioning DataNode to service. */
export const recommissionDataNode: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/return-datanode",
  baseEffect: "change",
  answers: ["hdfs/DataNodeEmptying"],
  verifyWithinMs: 60_000,
  blockers: (snapshot) => listEditBlockers(snapshot, "recommission"),
  targets: (snapshot) =>
    listDataNodes(snapshot)
      .filter(({ state }) => state.startsWith("Decommission"))
      .map((one) => ({ target: getTargetName(snapshot, one), blockers: [] })),
  plan: (snapshot, target) => planExcludeChange(snapshot, target, recommissionChange),
};

const listDataNodes = (snapshot: HdfsSnapshot): readonly ReportedDataNodeStatus[] =>
  getActiveNameNodeStatus(snapshot)?.dataNodes ?? [];
const getTargetName = (snapshot: HdfsSnapshot, one: ReportedDataNodeStatus): string =>
  findDataNodeMemberName(snapshot, one) ?? one.name;

export function listDataNodeDecommissionStates(snapshot: HdfsSnapshot): readonly WorkerDecommissionState[] {
  return listDataNodes(snapshot).map((one) => ({
    name: one.name,
    hostAliases: listDataNodeExcludeFileNames(one),
    isServing: !one.isDead && one.state === "In Service",
    isOnlyExcluded: !one.isDead && one.state.startsWith("Decommission"),
  }));
}

function listEditBlockers(snapshot: HdfsSnapshot, task: "decommission" | "recommission"): readonly Message[] {
  const managed = checkFilesUnmanaged(snapshot.nameNodes, task);
  return managed.length > 0 ? managed : listRefreshNodesBlockers(snapshot);
}

export function listRefreshNodesBlockers(snapshot: HdfsSnapshot): readonly Message[] {
  const { nameNodes } = snapshot;
  const active = findActiveNameNode(snapshot);
  if (active === null) return [createMessage("hdfs/no-one-active")];
  // Every NameNode must be monitored. An unmonitored one would keep its old exclude file and return the DataNode to
  // service after the next failover.
  const unmonitored = listUnmonitoredNameNodes(snapshot, false);
  return [
    ...unmonitored.map((name) =>
      createMessage("hdfs/DaemonNotFound", { service: hdfsDaemonDisplayNames.namenode, name }),
    ),
    ...nameNodes.flatMap(({ member }) => checks.runs(snapshot, { member }) ?? []),
    ...nameNodes
      .filter(({ memberConfig }) => memberConfig.settings.excludeFile === "")
      .map(({ member }) => createMessage("hdfs/no-exclude-file", { member })),
  ];
}

/**
 * Refuses decommissioning if it would leave too few DataNodes for an erasure coding policy, which needs a separate
 * DataNode for each data and parity block. A policy that already needs more DataNodes than are in service is ignored,
 * because it cannot be in full use.
 */
function checkErasureCoding(snapshot: HdfsSnapshot, servingCount: number): readonly Message[] {
  const widths = (getActiveNameNodeStatus(snapshot)?.erasureCoding ?? []).map(({ data, parity }) => data + parity);
  return widths.includes(servingCount)
    ? [createMessage("hdfs/too-few-for-erasure-coding", { width: servingCount })]
    : [];
}

/**
 * Lists the reasons why decommissioning a DataNode could never finish: fewer DataNodes would remain than the
 * replication factor, or they have too little free space.
 */
export function listDecommissionCapacityBlockers({
  left,
  replication,
  roomBytes,
  neededBytes,
}: Readonly<Record<"left" | "replication" | "roomBytes" | "neededBytes", number>>): readonly Message[] {
  return [
    ...(left < replication ? [createMessage("hdfs/too-few-left", { left, replication })] : []),
    ...(roomBytes < neededBytes ? [createMessage("hdfs/no-room-left", { roomBytes, neededBytes })] : []),
  ];
}

function planExcludeChange(snapshot: HdfsSnapshot, target: string, change: ExcludeChange): PlannedSteps {
  const { nameNodes } = snapshot;
  const dataNode = listDataNodes(snapshot).find((one) => getTargetName(snapshot, one) === target);
  if (dataNode === undefined) return emptyRecoveryPlan;
  const files = [...new Set(nameNodes.map(({ memberConfig }) => memberConfig.settings.excludeFile))].join(", ");
  const { name } = dataNode;
  const lists = nameNodes.map((master) => {
    const { member } = master;
    const others = readDataNodeExcludeEntries(snapshot, { member, name })?.others ?? "";
    return {
      master,
      name,
      hostAliases: listDataNodeExcludeFileNames(dataNode),
      othersKept: conditions.othersKept({ member, name, others }),
    };
  });
  const steps = [
    ...lists.map((one) => buildExcludeEditStep("hdfs", conditions, change.edit, one)),
    // The NameNodes reload their exclude files only after all the files have been edited, so a failover between these
    // steps is harmless.
    ...lists.map((one) => buildRefreshStep(one, change)),
  ];
  return {
    steps,
    warnings: [
      createWarning("hdfs/warning.exclude-file", [], { files }),
      createWarning("hdfs/warning.include-file", ["some-clients-refused unchecked"]),
    ],
    blockers: checkUnappliedExcludeEdits(
      "hdfs",
      findActiveNameNode(snapshot)?.excluded ?? null,
      listDataNodeDecommissionStates(snapshot),
      name,
    ),
    assumptions: buildRolesUnchangedConditions("hdfs", nameNodes),
    // The recovery succeeds if the postconditions of all steps hold. List those of the last step first, because the
    // first condition becomes the headline of the result.
    goal: steps.toReversed().flatMap(({ postconditions }) => postconditions),
  };
}

function buildRefreshStep(
  { master, name, othersKept }: { readonly master: NameNode } & Pick<ExcludeFileEdit, "name" | "othersKept">,
  change: ExcludeChange,
): Step {
  const { member, node, memberConfig } = master;
  return {
    title: createMessage("hdfs/step.refreshNodes", { member }),
    node,
    effect: buildDfsAdminOperation(memberConfig, { method: "refreshNodes" }, "-refreshNodes"),
    changes: true,
    deadlineMs,
    preconditions: [conditions.runs(member), change.written({ member, name }), othersKept],
    postconditions: [change.holds({ member, name })],
    undo: { kind: "none", reason: createMessage(change.noUndo, { name }) },
  };
}
