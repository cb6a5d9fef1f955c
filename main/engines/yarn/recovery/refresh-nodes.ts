import { createMessage } from "../../../../contract/i18n/message";
import { createWarning } from "../../../../contract/model/warning";
import type { PlannedSteps, RecoveryAction, Step } from "../../api/recovery";
import { formatExcludeList } from "../../shared/hadoop/exclude-file";
import { previewExcludeFileReload } from "../../shared/hadoop/refresh";
import { buildRolesUnchangedConditions, emptyRecoveryPlan } from "../../shared/process/member-process";
import {
  listActiveResourceManagers,
  findActiveResourceManager,
  listKnownNodeManagers,
  type YarnSnapshot,
} from "../snapshot";
import { checks, conditions } from "./conditions";
import {
  decommissionTimeoutSeconds,
  listRefreshNodesBlockers,
  buildRefreshNodesOperation,
  listNodeManagerDecommissionStates,
} from "./decommission";

/**
 * Makes the active ResourceManager reload include and exclude files that were edited outside Evenkeel. A standby
 * reloads its files when it takes over.
 */
export const refreshNodes: RecoveryAction<YarnSnapshot> = {
  action: "yarn/refresh-nodes",
  baseEffect: "interruption",
  answers: [],
  verifyWithinMs: 60_000,
  blockers: listRefreshNodesBlockers,
  targets: (snapshot) =>
    listActiveResourceManagers(snapshot).map(({ member }) => ({
      target: member,
      blockers: listKnownNodeManagers(snapshot) === null ? [createMessage("yarn/not-read", { member })] : [],
    })),
  plan: planRefreshNodes,
};

function planRefreshNodes(snapshot: YarnSnapshot): PlannedSteps {
  const [active, listed] = [findActiveResourceManager(snapshot), listKnownNodeManagers(snapshot)];
  if (active === null || active.excluded === null || listed === null) return emptyRecoveryPlan;
  const { member, node, memberConfig, excluded } = active;
  if (excluded.kind !== "value") return { ...emptyRecoveryPlan, blockers: [excluded.reason] };
  const { leaving, returning, warnings } = previewExcludeFileReload(
    "yarn",
    excluded.value,
    listNodeManagerDecommissionStates(snapshot),
  );
  const lists = snapshot.resourceManagers.map((one) => ({
    member: one.member,
    names: formatExcludeList(excluded.value),
  }));
  const listsMatch = lists.map((one) => conditions.listIs(one));
  const postconditions = [
    ...leaving.map((name) => conditions.emptying({ name })),
    ...returning.map((name) => conditions.inService({ name })),
  ];
  const step: Step = {
    title: createMessage("yarn/step.readLists", { member }),
    node,
    effect: buildRefreshNodesOperation(memberConfig),
    changes: leaving.length + returning.length > 0,
    deadlineMs: 30_000,
    preconditions: [conditions.active(member), ...listsMatch],
    postconditions,
    undo: { kind: "none", reason: createMessage("yarn/no-undo.lists") },
  };
  // The NodeManagers that should remain in service. Their state is checked after `refreshNodes`, which also reloads the
  // include file and rejects any NodeManager that is missing from it.
  const remaining = listed.filter(({ host, state }) => state === "RUNNING" && !leaving.includes(host));
  const isOneLeft = returning.length + remaining.length > 0;
  return {
    steps: [step],
    warnings: [
      ...warnings,
      createWarning("yarn/warning.grace", ["work-ended eventually"], { graceMs: decommissionTimeoutSeconds * 1_000 }),
    ],
    blockers: [
      ...lists.flatMap((one) => checks.listIs(snapshot, one) ?? []),
      ...(leaving.length === 0 || isOneLeft ? [] : [createMessage("yarn/nowhere-else")]),
    ],
    assumptions: buildRolesUnchangedConditions("yarn", snapshot.resourceManagers),
    goal: [
      ...postconditions,
      ...listsMatch,
      ...remaining
        .map(({ host }) => host)
        .toSorted()
        .map((name) => conditions.inService({ name })),
    ],
  };
}
