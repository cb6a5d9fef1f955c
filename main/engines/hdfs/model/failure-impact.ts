import type { FailureImpact } from "../../../../contract/model/tolerance";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { assessFailoverImpact } from "../../shared/safety/failover-impact";
import { getOfflineDataNodes } from "./offline-data-nodes";
import { listDataNodeStorageUsage } from "../views/utilization";
import type { NameNodeStatus } from "../reading/name-node";
import {
  findActiveNameNode,
  findFailoverController,
  getActiveNameNodeStatus,
  getJournalQuorumSize,
  getDefaultReplication,
  type HdfsSnapshot,
  type NameNode,
  hasSingleNameNode,
} from "../snapshot";
import { listSoleHolders } from "./single-replicas";
import { wouldLoseZooKeeperQuorum, reliesOnSshFence } from "./takeover";
import {
  estimateLowestBlockReplicaCount,
  isFailoverReadinessUnknown,
  canTakeOverAutomatically,
  findWrittenJournals,
} from "./tolerance";

export function assessHdfsFailureImpact(
  snapshot: HdfsSnapshot,
  failedMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  const active = findActiveNameNode(snapshot);
  const view = getActiveNameNodeStatus(snapshot);
  if (active === null || view === null) return [];
  const candidates = snapshot.nameNodes.filter(
    (one) => canTakeOverAutomatically(snapshot, one) && !failedMembers.has(one.member),
  );
  // If the active NameNode is one of the daemons assumed to have failed (`failedMembers`), assume that its whole host
  // is lost. Find what would then keep each standby from taking over.
  const blockers = candidates.map((candidate) =>
    failedMembers.has(active.member) ? findTakeoverBlocker(snapshot, candidate, active) : null,
  );
  const unblocked = candidates.filter((_, at) => blockers[at] === null);
  const outcome = unblocked.length === 0 ? (blockers[0] ?? null) : null;
  const nameNodeImpacts = assessFailoverImpact(
    "hdfs",
    {
      leader: active.member,
      copies: snapshot.nameNodes
        .filter(({ memberState }) => memberState.kind === "standby")
        .map(({ member }) => member),
      candidates: (outcome === null ? unblocked : candidates).map(({ member }) => member),
      mayMiss: isFailoverReadinessUnknown(snapshot),
    },
    outcome && { level: "watch", outcome },
  );
  return [
    ...(hasSingleNameNode(snapshot)
      ? [{ member: active.member, level: "critical", outcome: createMessage("hdfs/gone.only-namenode") } as const]
      : nameNodeImpacts),
    ...snapshot.daemons
      .filter(({ kind, memberState }) => kind === "secondarynamenode" && memberState.kind === "running")
      .map(({ member }) => ({ member, level: "ok", outcome: createMessage("hdfs/gone.no-checkpoints") }) as const),
    ...snapshot.nameNodes
      .filter(({ memberState }) => memberState.kind === "observer")
      .map(({ member }) => ({ member, level: "ok", outcome: createMessage("hdfs/gone.others") }) as const),
    ...assessControllerLoss(snapshot, nameNodeImpacts),
    ...assessJournalNodeLoss(snapshot, active, failedMembers),
    ...assessDataNodeLoss(snapshot, view, failedMembers),
  ];
}

/**
 * Returns the reason why the standby `candidate` could not take over if the active NameNode's whole host went down, or null.
 * A standby that can handle a crash of the NameNode process may still be unable to handle the loss of the host.
 */
function findTakeoverBlocker(snapshot: HdfsSnapshot, candidate: NameNode, active: NameNode): Message | null {
  const params = { heir: candidate.member };
  if (wouldLoseZooKeeperQuorum(snapshot, candidate, active)) return createMessage("hdfs/gone.no-election", params);
  return reliesOnSshFence(candidate) ? createMessage("hdfs/gone.no-fencing", params) : null;
}

/**
 * Predicts the effect of losing each running DataNode. Its blocks can be re-replicated only if enough DataNodes with
 * enough free space remain.
 */
function assessDataNodeLoss(
  snapshot: HdfsSnapshot,
  view: NameNodeStatus,
  failedMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  const running = snapshot.dataNodes
    .filter(({ memberState }) => memberState.kind === "running")
    .map(({ member }) => member);
  const [replicas, replication] = [estimateLowestBlockReplicaCount(snapshot, view), getDefaultReplication(snapshot)];
  const countLostWith = createLossCounter(running, failedMembers);
  const offline = new Set(getOfflineDataNodes(snapshot).all);
  const stores = new Map(
    listDataNodeStorageUsage(snapshot).flatMap((one) => (offline.has(one.member) ? [] : [[one.member, one]])),
  );
  // Returns a DataNode's contribution to the space available for re-replication. A working DataNode adds its free
  // bytes. A DataNode that is assumed to have failed subtracts its used bytes, because that data must be copied
  // elsewhere.
  const getSpareBytes = (one: ReturnType<typeof listDataNodeStorageUsage>[number]): number =>
    failedMembers.has(one.member) ? -one.usedBytes : one.remainingBytes;
  const spareBytes = [...stores.values()].reduce((sum, one) => sum + getSpareBytes(one), 0);
  const soleHolders = listSoleHolders(listDataNodeStorageUsage(snapshot), view);
  return running.map((member): FailureImpact => {
    if (soleHolders.includes(member))
      return {
        member,
        level: "critical",
        outcome: createMessage("hdfs/gone.only-replicas"),
        fixedAs: "hdfs/gone.last-replicas",
      };
    if (replicas <= countLostWith(member))
      return { member, level: "critical", outcome: createMessage("hdfs/gone.last-replicas") };
    const own = stores.get(member);
    if (own === undefined || own.blocks === 0)
      return { member, level: "ok", outcome: createMessage("hdfs/gone.others") };
    const spaceOutcome = spareBytes - getSpareBytes(own) < own.usedBytes ? "hdfs/gone.no-room" : "hdfs/gone.copied";
    const code = stores.size - countLostWith(member) < replication ? "hdfs/gone.no-host" : spaceOutcome;
    const outcome = createMessage(code, { count: own.blocks, usedBytes: own.usedBytes });
    return { member, level: code === "hdfs/gone.no-room" ? "watch" : "ok", outcome };
  });
}

/**
 * Predicts the effect of losing a failover controller. If the active NameNode's controller fails, a standby takes over.
 * If no standby can take over, the active NameNode keeps running without automatic failover.
 */
function assessControllerLoss(
  snapshot: HdfsSnapshot,
  nameNodeImpacts: readonly FailureImpact[],
): readonly FailureImpact[] {
  return snapshot.nameNodes.flatMap((one) => {
    const controller = findFailoverController(snapshot, one);
    const impact = nameNodeImpacts.find(({ member }) => member === one.member);
    if (impact === undefined || controller?.memberState.kind !== "running") return [];
    const alone = { level: "ok", outcome: createMessage("hdfs/gone.no-successor", { leader: one.member }) } as const;
    return [{ ...impact, ...(impact.level === "critical" && alone), member: controller.member }];
  });
}

/**
 * Predicts the effect of losing each JournalNode that responds. The active NameNode shuts down without a quorum of those
 * that it writes to.
 */
function assessJournalNodeLoss(
  snapshot: HdfsSnapshot,
  active: NameNode,
  failedMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  const { has, members, skipped } = findWrittenJournals(snapshot);
  const needs = getJournalQuorumSize(snapshot);
  if (needs === null || has < needs) return [];
  const countLostWith = createLossCounter(members, failedMembers);
  const behind = snapshot.journalNodes
    .filter(({ member, answer }) => answer.kind === "value" && !members.includes(member) && !failedMembers.has(member))
    .map(({ member }) => member);
  return [...members, ...skipped].map((member): FailureImpact => {
    const left = has - countLostWith(member);
    if (skipped.includes(member) || left >= needs)
      return { member, level: "ok", outcome: createMessage("hdfs/gone.others") };
    if (left + behind.length < needs)
      return { member, level: "critical", outcome: createMessage("hdfs/gone.journals") };
    const facts = { behind: behind.join(", ") };
    if (!failedMembers.has(active.member))
      return { member, level: "critical", outcome: createMessage("hdfs/gone.journals-behind", facts) };
    // A successor starts a new segment, which every JournalNode may join. Nothing shows that it could reach these.
    return { member, level: "unknown", outcome: createMessage("hdfs/gone.successor-journals", facts) };
  });
}

/** Returns a function that counts how many of `members` would be down if the given member also failed. */
function createLossCounter(members: readonly string[], failedMembers: ReadonlySet<string>): (member: string) => number {
  const others = members.filter((one) => failedMembers.has(one)).length;
  return (member) => others + (failedMembers.has(member) ? 0 : 1);
}
