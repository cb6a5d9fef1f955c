// Says why a NameNode is in safe mode, and whether it will ever leave.
import { formatNameList } from "../../../../contract/logic/verdicts";
import { getOfflineDataNodes } from "./offline-data-nodes";
import type { NameNodeStatus, ReportedDataNodeStatus } from "../reading/name-node";
import { findDataNodeMemberName, type DataNode, type HdfsSnapshot } from "../snapshot";

export type SafeModeReason = "manual" | "disk" | "metadata" | "blocks" | "other";

/**
 * The first that matches decides:
 * ```
 * It was turned on manually. Use "hdfs dfsadmin -safemode leave" to turn safe mode off.
 * Resources are low on NN. Please add or free up more resourcesthen turn off safe mode manually. …
 * Name node detected blocks with generation stamps in future. This means that Name node metadata is inconsistent. …
 * The reported blocks 6 needs additional 2 blocks to reach the threshold 0.9990 of total blocks 9. …
 * ```
 */
const reasonPatterns: readonly (readonly [SafeModeReason, RegExp])[] = [
  ["metadata", /generation stamps in future/],
  ["manual", /turned on manually/],
  ["disk", /Resources are low/],
  ["blocks", /needs additional \d+ blocks/],
];

/** Returns null if safe mode is off. */
export function findSafeModeReason({ safeMode }: NameNodeStatus): SafeModeReason | null {
  if (safeMode === "") return null;
  return reasonPatterns.find(([, pattern]) => pattern.test(safeMode))?.[0] ?? "other";
}

/**
 * Lists the DataNodes that may still bring blocks to this NameNode. A NameNode forgets its DataNodes at a restart, so the
 * monitored ones count too.
 */
export function listAwaitedDataNodes(snapshot: HdfsSnapshot, view: NameNodeStatus): readonly string[] {
  const nameOf = (one: ReportedDataNodeStatus): string => findDataNodeMemberName(snapshot, one) ?? one.name;
  const retired = new Set(view.dataNodes.filter(({ state }) => state === "Decommissioned").map(nameOf));
  const live = view.dataNodes.filter(({ isDead }) => !isDead);
  const liveByName = new Map(live.map((one) => [nameOf(one), one]));
  const awaited = [
    ...getOfflineDataNodes(snapshot).all,
    ...view.dataNodes.filter(({ isDead }) => isDead).map(nameOf),
    ...live.filter((one) => findDataNodeMemberName(snapshot, one) === null && !one.blocks).map(nameOf),
    ...snapshot.dataNodes
      .filter((one) => !hasReported(one, liveByName.get(one.member), view))
      .map(({ member }) => member),
  ];
  return [...new Set(awaited)].filter((name) => !retired.has(name));
}

/** A DataNode's own count may include its reports to an earlier process of the NameNode, so the NameNode must agree. */
function hasReported({ answer }: DataNode, listed: ReportedDataNodeStatus | undefined, view: NameNodeStatus): boolean {
  if (answer.kind !== "value" || listed === undefined) return false;
  const { blockReports, nameNodes, volumes } = answer.value;
  const hasSent = blockReports >= Math.max(1, nameNodes.filter(({ state }) => state !== "").length);
  const hasArrived =
    (listed.blocks ?? 0) > 0 || view.staleStorages === 0 || volumes.every(({ blocks }) => blocks === 0);
  return hasSent && hasArrived;
}

/** Returns true if the NameNode waits for blocks although every known DataNode has reported. */
export function areAwaitedBlocksGone(snapshot: HdfsSnapshot, view: NameNodeStatus): boolean {
  const hasDataNodes = view.dataNodes.some(({ isDead }) => !isDead);
  return findSafeModeReason(view) === "blocks" && hasDataNodes && listAwaitedDataNodes(snapshot, view).length === 0;
}

/** Returns the facts of the finding. The NameNode's own text promises an end that may never come, so it is no headline. */
export function describeSafeMode(
  snapshot: HdfsSnapshot,
  view: NameNodeStatus,
): Readonly<Record<string, string | number>> | null {
  const reason = findSafeModeReason(view);
  if (reason === null) return null;
  const said = view.safeMode.replaceAll(/\s+/g, " ");
  if (reason !== "blocks") return { said, cause: reason, headline: "hdfs/SafeModeOn.plain" };
  return {
    said,
    cause: areAwaitedBlocksGone(snapshot, view) ? "gone" : "reports",
    headline: "hdfs/SafeModeOn.blocks",
    count: view.blocks.unreported,
    awaited: formatNameList(listAwaitedDataNodes(snapshot, view)),
  };
}
