import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction, Step } from "../../engine";
import { listText } from "../../shared/hadoop/exclude-file";
import { refreshOf } from "../../shared/hadoop/refresh";
import { layout, nothingToDo } from "../../shared/member-process";
import { activeOf, fileSystemOf, replicationOf, type HdfsSnapshot } from "../snapshot";
import { dfsAdmin } from "./admin";
import { checks, holds } from "./conditions";
import { objectionsTo, whyNoPlace, workersOf } from "./decommission";

const turnedAwayMs = 10_000;

/**
 * Makes every NameNode reload include and exclude files that were edited outside Evenkeel. The plan shows the effect
 * beforehand.
 */
export const refreshNodes: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/refresh-nodes",
  risk: "R2",
  answers: [],
  verifyWithinMs: 60_000,
  objections: objectionsTo,
  targets: () => [{ target: "all", objections: [] }],
  plan: planned,
};

function planned(snapshot: HdfsSnapshot): PlannedSteps {
  const { nameNodes } = snapshot;
  const excluded = activeOf(snapshot)?.excluded ?? null;
  if (excluded === null) return nothingToDo;
  if (excluded.kind !== "value") return { ...nothingToDo, objections: [excluded.reason] };
  const { leaving, returning, warnings } = refreshOf("hdfs", excluded.value, workersOf(snapshot));
  const lists = nameNodes.map(({ member }) => ({ member, names: listText(excluded.value) }));
  const same = lists.map((one) => holds.listIs(one));
  const steps = nameNodes.map(({ member, node, site }): Step => ({
    title: sentence("hdfs/step.readLists", { member }),
    node,
    effect: dfsAdmin(site, { method: "refreshNodes" }, "-refreshNodes"),
    changes: leaving.length + returning.length > 0,
    deadlineMs: 30_000,
    preconditions: [holds.runs(member), ...same],
    postconditions: [
      ...leaving.map((name) => holds.emptying({ member, name })),
      ...returning.map((name) => holds.inService({ member, name })),
    ],
    undo: {
      kind: "none",
      reason: sentence("hdfs/no-undo.lists"),
    },
  }));
  // A DataNode that was removed from the include file is rejected at its next heartbeat and shuts down.
  const stay = snapshot.dataNodes
    .filter((one) => checks.runs(snapshot, one) === null)
    .map(({ member }) => holds.runs(member));
  return {
    steps,
    watchMs: turnedAwayMs,
    warnings,
    objections: [
      ...lists.flatMap((one) => checks.listIs(snapshot, one) ?? []),
      ...whyNeverEmpty(snapshot, leaving, returning),
    ],
    assumptions: layout("hdfs", nameNodes),
    goal: [...steps.flatMap(({ postconditions }) => postconditions), ...same, ...stay],
  };
}

function whyNeverEmpty(
  snapshot: HdfsSnapshot,
  leaving: readonly string[],
  returning: readonly string[],
): readonly Sentence[] {
  if (leaving.length === 0) return [];
  const all = fileSystemOf(snapshot)?.dataNodes ?? [];
  const staying = all.filter(
    ({ name, isDead, state }) =>
      returning.includes(name) || (!isDead && state === "In Service" && !leaving.includes(name)),
  );
  return whyNoPlace({
    left: staying.length,
    replication: replicationOf(snapshot),
    roomBytes: staying.reduce((sum, { space }) => sum + (space?.remainingBytes ?? 0), 0),
    neededBytes: all
      .filter(({ name }) => leaving.includes(name))
      .reduce((sum, { space }) => sum + (space?.usedBytes ?? 0), 0),
  });
}
