import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction, Step } from "../../api/recovery";
import { formatExcludeList } from "../../shared/hadoop/exclude-file";
import { previewExcludeFileReload } from "../../shared/hadoop/refresh";
import { buildRolesUnchangedConditions, emptyRecoveryPlan } from "../../shared/process/member-process";
import { findActiveNameNode, getActiveNameNodeStatus, getDefaultReplication, type HdfsSnapshot } from "../snapshot";
import { buildDfsAdminOperation } from "./admin";
import { checks, conditions } from "./conditions";
import {
  listRefreshNodesBlockers,
  listDecommissionCapacityBlockers,
  listDataNodeDecommissionStates,
} from "./decommission";

const rejectionWatchMs = 10_000;

/**
 * Makes every NameNode reload its include and exclude files, for use after someone has edited them outside Evenkeel.
 * The operator sees the effect in the plan before approving it.
 */
export const refreshNodes: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/refresh-nodes",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,
  blockers: listRefreshNodesBlockers,
  targets: () => [{ target: "all", blockers: [] }],
  plan: planRefreshNodes,
};

function planRefreshNodes(snapshot: HdfsSnapshot): PlannedSteps {
  const { nameNodes } = snapshot;
  const excluded = findActiveNameNode(snapshot)?.excluded ?? null;
  if (excluded === null) return emptyRecoveryPlan;
  if (excluded.kind !== "value") return { ...emptyRecoveryPlan, blockers: [excluded.reason] };
  const { leaving, returning, warnings } = previewExcludeFileReload(
    "hdfs",
    excluded.value,
    listDataNodeDecommissionStates(snapshot),
  );
  const lists = nameNodes.map(({ member }) => ({ member, names: formatExcludeList(excluded.value) }));
  const listsMatch = lists.map((one) => conditions.listIs(one));
  const steps = nameNodes.map(({ member, node, memberConfig }): Step => ({
    title: createMessage("hdfs/step.readLists", { member }),
    node,
    effect: buildDfsAdminOperation(memberConfig, { method: "refreshNodes" }, "-refreshNodes"),
    changes: leaving.length + returning.length > 0,
    deadlineMs: 30_000,
    preconditions: [conditions.runs(member), ...listsMatch],
    postconditions: [
      ...leaving.map((name) => conditions.emptying({ member, name })),
      ...returning.map((name) => conditions.inService({ member, name })),
    ],
    undo: {
      kind: "none",
      reason: createMessage("hdfs/no-undo.lists"),
    },
  }));
  // Requires every running DataNode to still be running after the refresh. A DataNode that was removed from the include
  // file is rejected at its next heartbeat and shuts down.
  const stillRunning = snapshot.dataNodes
    .filter((one) => checks.runs(snapshot, one) === null)
    .map(({ member }) => conditions.runs(member));
  return {
    steps,
    watchMs: rejectionWatchMs,
    warnings,
    blockers: [
      ...lists.flatMap((one) => checks.listIs(snapshot, one) ?? []),
      ...listDecommissionBlockers(snapshot, leaving, returning),
    ],
    assumptions: buildRolesUnchangedConditions("hdfs", nameNodes),
    goal: [...steps.flatMap(({ postconditions }) => postconditions), ...listsMatch, ...stillRunning],
  };
}

function listDecommissionBlockers(
  snapshot: HdfsSnapshot,
  leaving: readonly string[],
  returning: readonly string[],
): readonly Message[] {
  if (leaving.length === 0) return [];
  const all = getActiveNameNodeStatus(snapshot)?.dataNodes ?? [];
  const remaining = all.filter(
    ({ name, isDead, state }) =>
      returning.includes(name) || (!isDead && state === "In Service" && !leaving.includes(name)),
  );
  return listDecommissionCapacityBlockers({
    left: remaining.length,
    replication: getDefaultReplication(snapshot),
    roomBytes: remaining.reduce((sum, { space }) => sum + (space?.remainingBytes ?? 0), 0),
    neededBytes: all
      .filter(({ name }) => leaving.includes(name))
      .reduce((sum, { space }) => sum + (space?.usedBytes ?? 0), 0),
  });
}
