import { createMessage } from "../../../../contract/i18n/message";
import type { FaultTolerance } from "../../../../contract/model/tolerance";
import { listMembersInUnknownState } from "../../shared/process/member-process";
import { getOfflineDataNodes, listServingDataNodes } from "./offline-data-nodes";
import type { NameNodeStatus } from "../reading/name-node";
import {
  listActiveNameNodes,
  getActiveNameNodeStatus,
  getJournalQuorumSize,
  listInSyncJournalNodes,
  countWritableJournalNodes,
  getDefaultReplication,
  type HdfsSnapshot,
  type NameNode,
  type JournalNode,
} from "../snapshot";
import { hasTooFewReplicasForTwo, listSoleHolders } from "./single-replicas";
import { listDataNodeStorageUsage } from "../views/utilization";
import { listUnfenceableNameNodes } from "./takeover";
import { listSuccessors, mayMissSuccessor } from "../../shared/safety/takeover";
import { getNameNodeGroup } from "../recovery/safety/candidates";
import { isLoopback } from "../../shared/network/loopback";
import { buildTolerance, countPossibleLeaders } from "../../shared/prediction/tolerance";
import { listUnmonitoredNameNodes } from "./unmonitored";

/** Computes how many more daemons can fail before HDFS becomes unavailable, stops accepting writes or loses data. */
export function assessHdfsFaultTolerance(snapshot: HdfsSnapshot): readonly FaultTolerance[] {
  return [
    assessNameNodeTolerance(snapshot),
    ...(getJournalQuorumSize(snapshot) === null ? [] : [assessJournalTolerance(snapshot)]),
    assessDataNodeTolerance(snapshot),
  ];
}

function assessNameNodeTolerance(snapshot: HdfsSnapshot): FaultTolerance {
  const { nameNodes } = snapshot;
  const has = countPossibleLeaders({
    leaderCount: listActiveNameNodes(snapshot).length,
    mayMissLeader:
      listMembersInUnknownState(nameNodes).length > 0 || listUnmonitoredNameNodes(snapshot, true).length > 0,
    successorCount: nameNodes.filter((one) => canTakeOverAutomatically(snapshot, one)).length,
    mayMissSuccessor: isFailoverReadinessUnknown(snapshot),
  });
  const evidence = nameNodes.flatMap(({ answer, fencing }) => [answer.evidence.id, fencing.evidence.id]);
  return buildTolerance(createMessage("hdfs/tolerance.nameNodes"), { has, evidence });
}

/**
 * Returns true if Evenkeel cannot determine whether a standby NameNode could take over, because a NameNode or failover
 * controller was not fully read.
 */
export function isFailoverReadinessUnknown(snapshot: HdfsSnapshot): boolean {
  const { nameNodes: all, controllers } = snapshot;
  const isPartlyRead = ({ memberState, fencing }: NameNode): boolean =>
    memberState.kind === "standby" && fencing.kind !== "value";
  return (
    listMembersInUnknownState([...all, ...controllers]).length > 0 ||
    all.some(isPartlyRead) ||
    mayMissSuccessor(getNameNodeGroup(snapshot))
  );
}

/** A successor takes over from a crashed NameNode by itself only if it has a failover controller that can fence. */
export function canTakeOverAutomatically(snapshot: HdfsSnapshot, nameNode: NameNode): boolean {
  const { member, fencing } = nameNode;
  return (
    listSuccessors(getNameNodeGroup(snapshot)).includes(member) &&
    fencing.kind === "value" &&
    fencing.value.isAutomatic &&
    listUnfenceableNameNodes(snapshot, nameNode).length === 0
  );
}

interface WrittenJournals {
  readonly has: number;
  /** The JournalNodes that may be among them. There are more than `has` if a skipped address belongs to no known one. */
  readonly members: readonly string[];
  /** The JournalNodes that respond, and that the active NameNode is known to skip. */
  readonly skipped: readonly string[];
}

/** Finds the JournalNodes that are in sync and receive the active NameNode's writes. */
export function findWrittenJournals(snapshot: HdfsSnapshot): WrittenJournals {
  const addresses = getActiveNameNodeStatus(snapshot)?.skippedJournalAddresses ?? [];
  const skipped = snapshot.journalNodes
    .filter(
      (one) => one.answer.kind === "value" && addresses.some((address) => isOnlyJournalAt(snapshot, one, address)),
    )
    .map(({ member }) => member);
  const members = listInSyncJournalNodes(snapshot)
    .map(({ member }) => member)
    .filter((member) => !skipped.includes(member));
  return { has: Math.min(members.length, countWritableJournalNodes(snapshot) ?? Infinity), members, skipped };
}

/** The NameNode names a JournalNode by its IP address, which any daemon on the same host may show. */
function isOnlyJournalAt(
  { journalNodes, daemons, dataNodes }: HdfsSnapshot,
  { node }: JournalNode,
  address: string,
): boolean {
  if (isLoopback(address) || journalNodes.filter((one) => one.node === node).length > 1) return false;
  return (
    daemons.some((one) => one.node === node && one.memberConfig.settings.host === address) ||
    dataNodes.some(
      (one) => one.node === node && one.hostAddresses?.kind === "value" && one.hostAddresses.value.includes(address),
    )
  );
}

function assessJournalTolerance(snapshot: HdfsSnapshot): FaultTolerance {
  const needs = getJournalQuorumSize(snapshot) ?? 0;
  const written = countWritableJournalNodes(snapshot);
  const { has } = findWrittenJournals(snapshot);
  const respondingCount = snapshot.journalNodes.filter(({ answer }) => answer.kind === "value").length;
  // True if a quorum of JournalNodes responds and receives writes. If their metrics nevertheless show too few in sync,
  // as happens briefly after a failover, the fault tolerance is shown as unknown instead of as a lost quorum.
  const isFailingOver = respondingCount >= needs && written !== null && written >= needs;
  const isUncertain = has < needs && (isFailingOver || listMembersInUnknownState(snapshot.journalNodes).length > 0);
  const evidence = snapshot.journalNodes.map(({ answer }) => answer.evidence.id);
  return buildTolerance(createMessage("hdfs/tolerance.journalNodes"), {
    needs,
    has: isUncertain ? null : has,
    evidence,
  });
}

function assessDataNodeTolerance(snapshot: HdfsSnapshot): FaultTolerance {
  const view = getActiveNameNodeStatus(snapshot);
  const evidence = snapshot.nameNodes.map(({ answer }) => answer.evidence.id);
  const has =
    view === null || view.blocks.missing + view.blocks.unreported > 0
      ? 0
      : Math.min(
          estimateLowestBlockReplicaCount(snapshot, view),
          listSoleHolders(listDataNodeStorageUsage(snapshot), view).length > 0 ? 1 : Infinity,
        );
  // The number of replicas is uncertain if the active NameNode could not be read, or if Evenkeel estimates that some
  // block has no live replica while the NameNode reports no missing blocks.
  const isUncertain =
    view === null || (has < 1 && view.blocks.missing === 0 && listServingDataNodes(snapshot).length > 0);
  const object = createMessage("hdfs/tolerance.replicas", { replication: getDefaultReplication(snapshot) });
  return buildTolerance(object, { has: isUncertain ? null : has, evidence });
}

/**
 * Estimates the replica count of the least replicated readable block. Assumes the default replication factor, unless
 * the number of replicas disproves it.
 */
export function estimateLowestBlockReplicaCount(snapshot: HdfsSnapshot, view: NameNodeStatus): number {
  const { lowRedundancy, unreported, pending } = view.blocks;
  // Hadoop 2 does not count the blocks with one replica, so any under-replicated block may be one of them.
  const lastReplica = view.blocks.lastReplica ?? lowRedundancy;
  const replication = getDefaultReplication(snapshot);
  // If any block is under-replicated, assume that it has two replicas. Blocks with only one replica have their own
  // counter, `lastReplica`, which is checked separately.
  const fewest = lowRedundancy > 0 ? Math.min(2, replication) : replication;
  const coded = view.erasureCoding.map(({ parity }) => parity + 1);
  // Assume the worst case, a single replica, if any block is known to have only one. Assume the same for blocks that
  // are unreported or awaiting replication, because the NameNode gives no replica count for them.
  const counted =
    lastReplica + unreported + pending > 0 || hasTooFewReplicasForTwo(view) ? 1 : Math.min(fewest, ...coded);
  return Math.max(
    0,
    Math.min(counted - getOfflineDataNodes(snapshot).counted.length, listServingDataNodes(snapshot).length),
  );
}
