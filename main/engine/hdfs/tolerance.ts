import { sentence } from "../../../contract/i18n/message";
import type { Tolerance } from "../../../contract/model/tolerance";
import { unknownAmong } from "../shared/member-process";
import { dataNodesAway, listServingDataNodes } from "./away";
import type { NameNodeView } from "./name-node";
import {
  activeOf,
  controllerOf,
  fileSystemOf,
  journalQuorum,
  journalsInSync,
  journalsWritten,
  replicationOf,
  whyNotReady,
  type HdfsSnapshot,
  type NameNode,
} from "./snapshot";
import { hasNoZooKeeper, unfenced } from "./takeover";

/** Computes how many more daemons can fail before HDFS becomes unavailable, stops accepting writes or loses data. */
export function hdfsTolerance(snapshot: HdfsSnapshot): readonly Tolerance[] {
  return [
    nameNodes(snapshot),
    ...(journalQuorum(snapshot) === null ? [] : [journalNodes(snapshot)]),
    dataNodes(snapshot),
  ];
}

function nameNodes(snapshot: HdfsSnapshot): Tolerance {
  const evidence = snapshot.nameNodes.flatMap(({ answer, fencing }) => [answer.evidence.id, fencing.evidence.id]);
  const active = activeOf(snapshot);
  const has = active === null ? 0 : 1 + snapshot.nameNodes.filter((one) => takesOver(snapshot, one)).length;
  return counted("hdfs/tolerance.nameNodes", 1, mayMissHeir(snapshot) ? null : has, evidence);
}

/** Returns true if a reading needed to determine whether a standby can take over is missing. */
export function mayMissHeir({ nameNodes: all, controllers }: HdfsSnapshot): boolean {
  const isPartlyRead = ({ standing, fencing, readiness }: NameNode): boolean =>
    standing.kind === "standby" && [fencing, readiness].some((one) => one !== null && one.kind !== "value");
  return unknownAmong([...all, ...controllers]).length > 0 || all.some(isPartlyRead);
}

/** Returns true if the NameNode is ready, its failover controller is running, and the other NameNode can be fenced. */
export function takesOver(snapshot: HdfsSnapshot, nameNode: NameNode): boolean {
  const { fencing } = nameNode;
  const controller = controllerOf(snapshot, nameNode);
  const isControlled = controller?.standing.kind === "running" && !hasNoZooKeeper(snapshot, controller);
  const isAutomatic = fencing.kind === "value" && fencing.value.isAutomatic;
  return (
    isAutomatic &&
    isControlled &&
    whyNotReady(snapshot, nameNode).length === 0 &&
    unfenced(snapshot, nameNode).length === 0
  );
}

function journalNodes(snapshot: HdfsSnapshot): Tolerance {
  const needs = journalQuorum(snapshot) ?? 0;
  const written = journalsWritten(snapshot);
  const has = Math.min(journalsInSync(snapshot).length, written ?? Infinity);
  const answering = snapshot.journalNodes.filter(({ answer }) => answer.kind === "value").length;
  // If a quorum responds and receives writes but their values differ, the JournalNodes were read during a failover.
  const isBetween = answering >= needs && written !== null && written >= needs;
  const isOpen = has < needs && (isBetween || unknownAmong(snapshot.journalNodes).length > 0);
  const evidence = snapshot.journalNodes.map(({ answer }) => answer.evidence.id);
  return counted("hdfs/tolerance.journalNodes", needs, isOpen ? null : has, evidence);
}

function dataNodes(snapshot: HdfsSnapshot): Tolerance {
  const view = fileSystemOf(snapshot);
  const evidence = snapshot.nameNodes.map(({ answer }) => answer.evidence.id);
  const has = view === null || view.blocks.missing + view.blocks.unreported > 0 ? 0 : fewestReplicas(snapshot, view);
  // The tolerance is unknown if the NameNode reports no missing blocks although all replicas of a block may be offline.
  const isOpen = view === null || (has < 1 && view.blocks.missing === 0 && listServingDataNodes(snapshot).length > 0);
  return counted("hdfs/tolerance.replicas", 1, isOpen ? null : has, evidence, { replication: replicationOf(snapshot) });
}

/**
 * Estimates the replica count of the least replicated readable block. Assumes the default replication factor, although
 * some files may use a lower one.
 */
export function fewestReplicas(snapshot: HdfsSnapshot, view: NameNodeView): number {
  const { lastReplica, lowRedundancy, unreported, pending } = view.blocks;
  const replication = replicationOf(snapshot);
  // An under-replicated block has at least two replicas, or it would be counted in `lastReplica`.
  const fewest = lowRedundancy > 0 ? Math.min(2, replication) : replication;
  const coded = view.erasureCoding.map(({ parity }) => parity + 1);
  // The NameNode does not report how many replicas a pending block has.
  const counted = lastReplica + unreported + pending > 0 ? 1 : Math.min(fewest, ...coded);
  return Math.max(0, Math.min(counted - dataNodesAway(snapshot).counted.length, listServingDataNodes(snapshot).length));
}

function counted(
  code: "hdfs/tolerance.nameNodes" | "hdfs/tolerance.journalNodes" | "hdfs/tolerance.replicas",
  needs: number,
  has: number | null,
  evidence: Tolerance["evidence"],
  facts: Readonly<Record<string, number>> = {},
): Tolerance {
  return {
    object: sentence(code, facts),
    needs,
    has,
    tolerates: has === null ? null : has - needs,
    limitingDomain: null,
    evidence,
  };
}
