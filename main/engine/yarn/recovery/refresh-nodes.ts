import { sentence } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction, Step } from "../../engine";
import { listText } from "../../shared/hadoop/exclude-file";
import { refreshOf } from "../../shared/hadoop/refresh";
import { layout, nothingToDo } from "../../shared/member-process";
import { activeAmong, activeOf, listedIn, type YarnSnapshot } from "../snapshot";
import { checks, holds } from "./conditions";
import { graceSeconds, objectionsTo, refresh, workersOf } from "./decommission";

/**
 * Makes the active ResourceManager reload include and exclude files that were edited outside Evenkeel. A standby
 * reloads its files when it takes over.
 */
export const refreshNodes: RecoveryAction<YarnSnapshot> = {
  action: "yarn/refresh-nodes",
  risk: "R2",
  answers: [],
  verifyWithinMs: 60_000,
  objections: objectionsTo,
  targets: (snapshot) =>
    activeAmong(snapshot).map(({ member }) => ({
      target: member,
      objections: listedIn(snapshot) === null ? [sentence("yarn/not-read", { member })] : [],
    })),
  plan: planned,
};

function planned(snapshot: YarnSnapshot): PlannedSteps {
  const [active, listed] = [activeOf(snapshot), listedIn(snapshot)];
  if (active === null || active.excluded === null || listed === null) return nothingToDo;
  const { member, node, site, excluded } = active;
  if (excluded.kind !== "value") return { ...nothingToDo, objections: [excluded.reason] };
  const { leaving, returning, warnings } = refreshOf("yarn", excluded.value, workersOf(snapshot));
  const lists = snapshot.resourceManagers.map((one) => ({ member: one.member, names: listText(excluded.value) }));
  const same = lists.map((one) => holds.listIs(one));
  const postconditions = [
    ...leaving.map((name) => holds.emptying({ name })),
    ...returning.map((name) => holds.inService({ name })),
  ];
  const step: Step = {
    title: sentence("yarn/step.readLists", { member }),
    node,
    effect: refresh(site),
    changes: leaving.length + returning.length > 0,
    deadlineMs: 30_000,
    preconditions: [holds.active(member), ...same],
    postconditions,
    undo: { kind: "none", reason: sentence("yarn/no-undo.lists") },
  };
  // The goal verifies that these nodes stay in service, because the include file may reject nodes unexpectedly.
  const staying = listed.filter(({ host, state }) => state === "RUNNING" && !leaving.includes(host));
  const isOneLeft = returning.length + staying.length > 0;
  return {
    steps: [step],
    warnings: [...warnings, sentence("yarn/warning.grace", { graceMs: graceSeconds * 1_000 })],
    objections: [
      ...lists.flatMap((one) => checks.listIs(snapshot, one) ?? []),
      ...(leaving.length === 0 || isOneLeft ? [] : [sentence("yarn/nowhere-else")]),
    ],
    assumptions: layout("yarn", snapshot.resourceManagers),
    goal: [
      ...postconditions,
      ...same,
      ...staying
        .map(({ host }) => host)
        .toSorted()
        .map((name) => holds.inService({ name })),
    ],
  };
}
