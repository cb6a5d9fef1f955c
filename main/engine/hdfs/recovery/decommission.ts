import { sentence, type Sentence } from "../../../../contract/i18n/message";
import type { PlannedSteps, RecoveryAction, Step } from "../../engine";
import { editStep, type ListToEdit } from "../../shared/hadoop/exclude-file";
import { whyOthersChange, type Worker } from "../../shared/hadoop/refresh";
import { layout, nothingToDo } from "../../shared/member-process";
import type { ListedDataNode } from "../name-node";
import { strangeNameNodes } from "../not-found";
import { serviceNames } from "../settings";
import { activeOf, dataNodeMember, fileSystemOf, replicationOf, type HdfsSnapshot, type NameNode } from "../snapshot";
import { dfsAdmin } from "./admin";
import { checks, holds, listOf, waysToName } from "./conditions";

const deadlineMs = 30_000;

/**
 * Describes decommissioning or recommissioning a DataNode. Both edit the exclude file of every NameNode and then have
 * each NameNode reload it.
 */
interface Way {
  readonly edit: "exclude" | "include";
  readonly noUndo: "hdfs/no-undo.emptying" | "hdfs/no-undo.returned";
  readonly written: typeof holds.excluded;
  readonly holds: typeof holds.emptying;
}

const out: Way = {
  edit: "exclude",
  noUndo: "hdfs/no-undo.emptying",
  written: holds.excluded,
  holds: holds.emptying,
};
const back: Way = {
  edit: "include",
  noUndo: "hdfs/no-undo.returned",
  written: holds.notExcluded,
  holds: holds.inService,
};

/**
 * Decommissions a DataNode. Its blocks are replicated to other DataNodes, after which it can be shut down without
 * losing redundancy.
 */
export const emptyDataNode: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/empty-datanode",
  risk: "R1",
  answers: [],
  verifyWithinMs: 60_000,
  objections: objectionsTo,
  targets: (snapshot) => {
    const serving = listed(snapshot)
      .filter(({ isDead, state }) => !isDead && state === "In Service")
      .toSorted((one, other) => one.name.localeCompare(other.name));
    const roomBytes = serving.reduce((sum, { space }) => sum + (space?.remainingBytes ?? 0), 0);
    const others = { left: serving.length - 1, replication: replicationOf(snapshot) };
    return serving.map((one) => ({
      target: targetOf(snapshot, one),
      objections: [
        ...(one.space === null ? [sentence("probe/not-told")] : []),
        ...checkErasureCoding(snapshot, serving.length),
        ...whyNoPlace({
          ...others,
          roomBytes: roomBytes - (one.space?.remainingBytes ?? 0),
          neededBytes: one.space?.usedBytes ?? 0,
        }),
      ],
    }));
  },
  plan: (snapshot, target) => planned(snapshot, target, out),
};

/** Returns a decommissioned or decommissioning DataNode to service. */
export const returnDataNode: RecoveryAction<HdfsSnapshot> = {
  action: "hdfs/return-datanode",
  risk: "R1",
  answers: ["hdfs/DataNodeEmptying"],
  verifyWithinMs: 60_000,
  objections: objectionsTo,
  targets: (snapshot) =>
    listed(snapshot)
      .filter(({ state }) => state.startsWith("Decommission"))
      .map((one) => ({ target: targetOf(snapshot, one), objections: [] })),
  plan: (snapshot, target) => planned(snapshot, target, back),
};

const listed = (snapshot: HdfsSnapshot): readonly ListedDataNode[] => fileSystemOf(snapshot)?.dataNodes ?? [];
const targetOf = (snapshot: HdfsSnapshot, one: ListedDataNode): string => dataNodeMember(snapshot, one) ?? one.name;

export function workersOf(snapshot: HdfsSnapshot): readonly Worker[] {
  return listed(snapshot).map((one) => ({
    name: one.name,
    ways: waysToName(one),
    isServing: !one.isDead && one.state === "In Service",
    isKeptOut: !one.isDead && one.state.startsWith("Decommission"),
  }));
}

export function objectionsTo(snapshot: HdfsSnapshot): readonly Sentence[] {
  const { nameNodes } = snapshot;
  const active = activeOf(snapshot);
  if (active === null) return [sentence("hdfs/no-one-active")];
  // An unmonitored NameNode would miss the change and put the DataNode back in service after the next failover.
  const unwatched = strangeNameNodes(snapshot, false);
  return [
    ...unwatched.map((name) => sentence("hdfs/DaemonNotFound", { service: serviceNames.namenode, name })),
    ...nameNodes.flatMap(({ member }) => checks.runs(snapshot, { member }) ?? []),
    ...nameNodes
      .filter(({ site }) => site.settings.excludeFile === "")
      .map(({ member }) => sentence("hdfs/no-exclude-file", { member })),
  ];
}

/** Each block of an erasure-coded group needs its own DataNode. A policy wider than the cluster cannot be in full use. */
function checkErasureCoding(snapshot: HdfsSnapshot, servingCount: number): readonly Sentence[] {
  const widths = (fileSystemOf(snapshot)?.erasureCoding ?? []).map(({ data, parity }) => data + parity);
  return widths.includes(servingCount) ? [sentence("hdfs/too-few-for-erasure-coding", { width: servingCount })] : [];
}

/**
 * Decommissioning never finishes unless the remaining DataNodes have enough free space and are at least as many as the
 * replication factor.
 */
export function whyNoPlace({
  left,
  replication,
  roomBytes,
  neededBytes,
}: Readonly<Record<"left" | "replication" | "roomBytes" | "neededBytes", number>>): readonly Sentence[] {
  return [
    ...(left < replication ? [sentence("hdfs/too-few-left", { left, replication })] : []),
    ...(roomBytes < neededBytes ? [sentence("hdfs/no-room-left", { roomBytes, neededBytes })] : []),
  ];
}

function planned(snapshot: HdfsSnapshot, target: string, way: Way): PlannedSteps {
  const { nameNodes } = snapshot;
  const dataNode = listed(snapshot).find((one) => targetOf(snapshot, one) === target);
  if (dataNode === undefined) return nothingToDo;
  const files = [...new Set(nameNodes.map(({ site }) => site.settings.excludeFile))].join(", ");
  const { name } = dataNode;
  const lists = nameNodes.map((master) => {
    const { member } = master;
    const others = listOf(snapshot, { member, name })?.others ?? "";
    return { master, name, ways: waysToName(dataNode), othersKept: holds.othersKept({ member, name, others }) };
  });
  const steps = [
    ...lists.map((one) => editStep("hdfs", holds, way.edit, one)),
    // All exclude files are edited before any NameNode reloads its own, so a failover in between is harmless.
    ...lists.map((one) => refreshStep(one, way)),
  ];
  return {
    steps,
    warnings: [sentence("hdfs/warning.exclude-file", { files }), sentence("hdfs/warning.include-file")],
    objections: whyOthersChange("hdfs", activeOf(snapshot)?.excluded ?? null, workersOf(snapshot), name),
    assumptions: layout("hdfs", nameNodes),
    // The order is reversed because the first goal becomes the headline of the result.
    goal: steps.toReversed().flatMap(({ postconditions }) => postconditions),
  };
}

function refreshStep(
  { master, name, othersKept }: { readonly master: NameNode } & Pick<ListToEdit, "name" | "othersKept">,
  way: Way,
): Step {
  const { member, node, site } = master;
  return {
    title: sentence("hdfs/step.refreshNodes", { member }),
    node,
    effect: dfsAdmin(site, { method: "refreshNodes" }, "-refreshNodes"),
    changes: true,
    deadlineMs,
    preconditions: [holds.runs(member), way.written({ member, name }), othersKept],
    postconditions: [way.holds({ member, name })],
    undo: { kind: "none", reason: sentence(way.noUndo, { name }) },
  };
}
