import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { Condition } from "../../../api/recovery";
import { defineRecoveryConditions, type MemberConditionParams } from "../../../shared/plans/conditions";
import { getMetricNumber } from "../../../shared/views/metric-values";
import { getServerInfo, isServerStateUnknown, joinMemberNames, getReplicationInfo } from "../../server/model/server";
import { buildRolesUnchangedConditions } from "../../../shared/process/member-process";
import { createRedisServerChecks } from "../../server/recovery/steps";
import { listReplicasWithStaleAck } from "../../server/health/replicas";
import { isShardMasterDown } from "../health/shards";
import { getClusterReplicaLagMetric } from "../views/metrics";
import {
  listSlotOwningMasters,
  findSlotConflicts,
  assessReplicaDataFreshness,
  isReplicaEmpty,
  isClusterReplica,
  isReplicaStateUnknown,
  getNodeName,
  getNodeNameById,
  findNodeById,
  findClusterNode,
  getNodeTimeoutMs,
  findUnassignedSlots,
  type ClusterNode,
  type ClusterSnapshot,
} from "../snapshot";
import { countSlots, buildSlotOwnerTable, formatSlotRanges, slotCount, type SlotRange } from "../model/topology";
import { checkHasHighestOffset } from "./safety";

interface ReplicaParams extends MemberConditionParams {
  readonly master: string;
}
interface SlotParams extends MemberConditionParams {
  readonly slots: string;
}
interface KnownNodeParams {
  readonly id: string;
  readonly name: string;
}

/** The conditions that Redis Cluster recovery actions check. */
export const {
  conditions,
  checks,
  evaluators: redisClusterEvaluators,
} = defineRecoveryConditions<ClusterSnapshot>("redis-cluster")({
  ...createRedisServerChecks<ClusterSnapshot>("redis-cluster", findClusterNode),
  master: (now, { member }: MemberConditionParams) => checkIsClusterMaster(now, member),
  copies: (now, { member, master }: ReplicaParams) => checkReplicatesFromMaster(now, member, master),
  near: (now, { member, allowedBytes }: MemberConditionParams & { readonly allowedBytes: number }) =>
    checkClusterReplicaLag(now, member, allowedBytes),
  /**
   * Passes if the number of full resyncs that this server has sent is still `fullCopies`. A new full resync could have
   * overwritten data that only the replica had.
   */
  wentOn: (now, { member, fullCopies }: MemberConditionParams & { readonly fullCopies: number }) => {
    const node = findClusterNode(now, member);
    const sent = node === null ? null : (getServerInfo(node)?.statistics.fullSyncs ?? null);
    return sent !== null && sent <= fullCopies ? null : createMessage("redis-cluster/copied-whole", { member });
  },
  settled: (now, { member }: MemberConditionParams) => checkFailoverCooldown(now, member),
  majority: (now) => checkMajorityOfMastersServing(now),
  masterSilent: (now, { member }: MemberConditionParams) =>
    findNodeById(now, findClusterNode(now, member)?.own?.masterId ?? "")?.memberState.kind === "serving"
      ? createMessage("redis-cluster/no-shard-lost")
      : null,
  /** A replica that the cluster has promoted meanwhile passes too. */
  hasSynced: (now, { member }: MemberConditionParams) => {
    const node = findClusterNode(now, member);
    const replication = node && getReplicationInfo(node);
    return replication !== null && (replication.role !== "replica" || replication.isLinkUp)
      ? null
      : createMessage("redis-cluster/has-not-synced", { member });
  },
  noMajority: (now) =>
    checkMajorityOfMastersServing(now) === null ? createMessage("redis-cluster/majority-is-there") : null,
  mostAdvanced: (now, { member }: MemberConditionParams) => checkHasHighestOffset(now, member),
  holdsCopy: (now, { member, copy: expected }: MemberConditionParams & { readonly copy: string }) => {
    const node = findClusterNode(now, member);
    const copy = node === null ? null : assessReplicaDataFreshness(now, node);
    if (copy === null) return createMessage("redis-cluster/is-not-replica", { member });
    return expected === `redis-cluster/copy.${copy.kind}` && !isReplicaEmpty(copy)
      ? null
      : createMessage("redis-cluster/copy-is", { member, copy: `redis-cluster/copy.${copy.kind}` });
  },
  lost: (now, { member }: MemberConditionParams) =>
    listFailedMasters(now).includes(member) ? null : createMessage("redis-cluster/shard-has-master", { member }),
  owns: (now, { member, slots }: SlotParams) => {
    const owned = findClusterNode(now, member)?.own?.ranges ?? null;
    const has = owned === null ? "?" : formatSlotRanges(owned);
    return owned !== null && containsAllSlots(owned, parseSlotRanges(slots))
      ? null
      : createMessage("redis-cluster/owns-other", { member, has });
  },
  ownsCount: (now, { member, count }: MemberConditionParams & { readonly count: number }) => {
    const owned = findClusterNode(now, member)?.own?.ranges ?? null;
    if (owned === null) return createMessage("redis-cluster/not-told", { member });
    return countSlots(owned) === count
      ? null
      : createMessage("redis-cluster/owns-other-count", { member, count: countSlots(owned) });
  },
  unowned: (now, { slots }: { readonly slots: string }) => {
    const found = formatSlotRanges(findUnassignedSlots(now));
    return now.leading !== null && found === slots
      ? null
      : createMessage("redis-cluster/unowned-are", { slots: found });
  },
  unserved: (now, { slots }: { readonly slots: string }) => checkSlotsUnserved(now, parseSlotRanges(slots)),
  allOwned: (now) => {
    if (now.leading === null) return createMessage("redis-cluster/nobody-tells");
    const gap = formatSlotRanges(findUnassignedSlots(now));
    if (gap !== "") return createMessage("redis-cluster/unowned-are", { slots: gap });
    const twice = findSlotConflicts(now)[0];
    return twice === undefined
      ? null
      : createMessage("redis-cluster/claimed-twice", { members: joinMemberNames(twice.by) });
  },
  allCopy: (now): Message | null => {
    return (
      checkAllMastersServing(now) ??
      checkNoOpenSlots(now) ??
      now.nodes.map(({ member }) => checkNodeJoined(now, member)).find((one) => one !== null) ??
      null
    );
  },
  noneOpen: (now) => checkNoOpenSlots(now),
  mastersServe: (now) => checkAllMastersServing(now),
  joined: (now, { member }: MemberConditionParams) => checkNodeJoined(now, member),
  /**
   * Passes if the node with this ID is stopped and no other node sees it as healthy. Nodes that have already removed it
   * with CLUSTER FORGET are ignored.
   */
  dead: (now, { id, name }: KnownNodeParams) => {
    const aliveForPeers = now.nodes.some(
      ({ nodes }) => nodes.kind === "value" && nodes.value.some((one) => one.id === id && one.failure === "none"),
    );
    return aliveForPeers
      ? createMessage("redis-cluster/not-proven-stopped", { member: name })
      : checkNodeStopped(now, id, name);
  },
  hasRoom: (now, { member, bytes }: MemberConditionParams & { readonly bytes: number }) =>
    checkMemoryHeadroom(now, member, bytes),
  unlimited: (now, { member }: MemberConditionParams) => checkMemoryHeadroom(now, member, null),
  knows: (now, { member, id, name }: MemberConditionParams & KnownNodeParams) =>
    knowsNode(now, member, id) === true ? null : createMessage("redis-cluster/knows-not", { member, name }),
  knowsNot: (now, { member, id, name }: MemberConditionParams & KnownNodeParams) =>
    knowsNode(now, member, id) === false ? null : createMessage("redis-cluster/still-knows", { member, name }),
});

/**
 * Returns whether the CLUSTER NODES output of the server named `member` contains `expectedId`, or null if that output
 * could not be read.
 */
function knowsNode(now: ClusterSnapshot, member: string, expectedId: string): boolean | null {
  const reading = findClusterNode(now, member)?.nodes;
  return reading?.kind === "value" ? reading.value.some(({ id }) => id === expectedId) : null;
}

export function checkIsClusterMaster(now: ClusterSnapshot, member: string): Message | null {
  const node = findClusterNode(now, member);
  return node?.own?.role === "master" && getReplicationInfo(node)?.role === "master"
    ? null
    : createMessage("redis-cluster/is-not-master", { member });
}

/** Passes if the replica itself reports that it replicates from `master` and that the link is up. */
export function checkReplicatesFromMaster(now: ClusterSnapshot, member: string, master: string): Message | null {
  const node = findClusterNode(now, member);
  if (node?.own == null || !isClusterReplica(node)) return createMessage("redis-cluster/is-not-replica", { member });
  if (node.own.masterId === null || getNodeNameById(now, node.own.masterId) !== master)
    return createMessage("redis-cluster/copies-other", { member, master });
  const replication = getReplicationInfo(node);
  return replication?.role === "replica" && replication.isLinkUp
    ? null
    : createMessage("redis-cluster/link-is-down", { member, master });
}

export function checkClusterReplicaLag(now: ClusterSnapshot, member: string, allowedBytes: number): Message | null {
  const node = findClusterNode(now, member);
  const bytes = node === null ? null : getMetricNumber(getClusterReplicaLagMetric(now, node));
  if (bytes === null) return createMessage("redis-cluster/lag-unknown", { member });
  if (bytes > allowedBytes) return createMessage("redis-cluster/too-far-behind", { member, bytes, allowedBytes });
  // Check that the replica is still acknowledging replication, by finding its address in the master's replica list. A
  // failover to an unresponsive replica would make the master pause its clients for ten seconds.
  const own = node?.own;
  const master = findNodeById(now, own?.masterId ?? "");
  const unresponsive = (master === null ? [] : listReplicasWithStaleAck(master)).find(
    ({ host, port }) => host === own?.host && port === own.port,
  );
  return unresponsive === undefined
    ? null
    : createMessage("redis-cluster/replica-silent", { member, silentMs: unresponsive.lagSeconds * 1000 });
}

/**
 * Checks that the shard's last failover was more than twice `cluster-node-timeout` ago. Before that, the masters refuse
 * to vote for a new failover, although CLUSTER FAILOVER still returns OK. Redis does not report when a failover
 * happened, so the time is estimated from the age of the replica's connection, which every failover resets.
 */
export function checkFailoverCooldown(now: ClusterSnapshot, member: string): Message | null {
  const node = findClusterNode(now, member);
  const master = node?.own?.masterId == null ? null : findNodeById(now, node.own.masterId);
  if (node?.own == null || master?.replicas.kind !== "value")
    return createMessage("redis-cluster/link-age-unknown", { member });
  const { host } = node.own;
  // Take the ages of the master's connections from the replica's host. If several replicas run on that host, use the
  // newest connection, because waiting too long is safer than failing over too early.
  const ages = master.replicas.value
    .filter(({ address }) => address.startsWith(`${host}:`))
    .map(({ ageSeconds }) => ageSeconds);
  if (ages.length === 0) return createMessage("redis-cluster/link-age-unknown", { member });
  const ageMs = Math.min(...ages) * 1000;
  const neededMs = 2 * getNodeTimeoutMs(now) + 1000;
  return ageMs >= neededMs ? null : createMessage("redis-cluster/linked-lately", { member, ageMs, neededMs });
}

/**
 * Checks that a majority of the slot-owning masters respond and are serving, as a failover vote requires. Returns null
 * if so, and otherwise the reason.
 */
export function checkMajorityOfMastersServing(now: ClusterSnapshot): Message | null {
  const all = now.shards.length;
  const needs = Math.floor(all / 2) + 1;
  const serving = now.shards.filter(
    ({ master }) => findNodeById(now, master.id)?.memberState.kind === "serving",
  ).length;
  return now.leading !== null && all > 0 && serving >= needs
    ? null
    : createMessage("redis-cluster/no-majority", { serving, needs });
}

export function listFailedMasters(now: ClusterSnapshot): readonly string[] {
  return now.shards
    .filter((shard) => isShardMasterDown(now, shard))
    .map(({ master }) => getNodeNameById(now, master.id));
}

/**
 * Lists the replicas that may still hold the data of a failed master. This includes replicas that only the other nodes
 * can reach, and replicas whose master is unknown.
 */
export function listSurvivingReplicas(now: ClusterSnapshot): readonly string[] {
  const lost = now.shards.filter((shard) => isShardMasterDown(now, shard));
  const replicatesFailedMaster = ({ own, ...node }: ClusterNode): boolean =>
    own === null
      ? getReplicationInfo(node)?.role === "replica"
      : own.masterId !== null && lost.some(({ master }) => master.id === own.masterId);
  const responding = now.nodes.filter(
    (node) => replicatesFailedMaster(node) && !isReplicaEmpty(assessReplicaDataFreshness(now, node)),
  );
  const aliveForPeers = lost.flatMap(({ replicas }) => replicas).filter((one) => isReplicaStateUnknown(now, one));
  return [
    ...new Set([...responding.map(({ member }) => member), ...aliveForPeers.map((one) => getNodeName(now, one))]),
  ];
}

/**
 * Checks that none of these slots is still served or recoverable. Fails if a node claims one of the slots, if a slot's
 * owner is not down, or if a replica still has a failed owner's data.
 */
function checkSlotsUnserved(now: ClusterSnapshot, ranges: readonly SlotRange[]): Message | null {
  if (now.leading === null) return createMessage("redis-cluster/nobody-tells");
  const expected = buildSlotOwnerTable([{ id: "wanted", ranges }]);
  const claiming = listSlotOwningMasters(now).find(({ own }) => overlaps(expected, own.ranges));
  if (claiming !== undefined)
    return createMessage("redis-cluster/owns-other", {
      member: claiming.member,
      has: formatSlotRanges(claiming.own.ranges),
    });
  const owner = now.shards.find((shard) => overlaps(expected, shard.master.ranges) && !isShardMasterDown(now, shard));
  if (owner !== undefined)
    return createMessage("redis-cluster/shard-has-master", { member: getNodeNameById(now, owner.master.id) });
  const survivingReplicas = listSurvivingReplicas(now);
  return survivingReplicas.length === 0
    ? null
    : createMessage("redis-cluster/a-copy-lives", { members: survivingReplicas.join(", ") });
}

function overlaps(expected: readonly (string | null)[], ranges: readonly SlotRange[]): boolean {
  const owned = buildSlotOwnerTable([{ id: "own", ranges }]);
  return expected.some((one, slot) => one !== null && owned[slot] != null);
}

export function checkNoOpenSlots(now: ClusterSnapshot): Message | null {
  const open = now.nodes.flatMap(({ own }) => own?.openSlots ?? []);
  const unreadable = now.nodes.filter((node) => node.own === null && isServerStateUnknown(node));
  if (unreadable.length > 0)
    return createMessage("redis-cluster/not-all-seen", { members: joinMemberNames(unreadable) });
  return open.length === 0
    ? null
    : createMessage("redis-cluster/slots-open", { slots: [...new Set(open.map(({ slot }) => slot))].join(", ") });
}

export function checkAllMastersServing(now: ClusterSnapshot): Message | null {
  const unresponsive = now.shards.filter(({ master }) => findNodeById(now, master.id)?.memberState.kind !== "serving");
  if (now.leading === null || now.shards.length === 0) return createMessage("redis-cluster/nobody-tells");
  return unresponsive.length === 0
    ? null
    : createMessage("redis-cluster/masters-silent", {
        members: unresponsive.map(({ master }) => getNodeNameById(now, master.id)).join(", "),
      });
}

/**
 * Passes if the node is serving, is not flagged as failing by the cluster and, if it is a replica, is connected to its
 * master.
 */
function checkNodeJoined(now: ClusterSnapshot, member: string): Message | null {
  const node = findClusterNode(now, member);
  if (
    node?.memberState.kind !== "serving" ||
    node.memberState.info.persistence?.isLoading === true ||
    node.own === null
  )
    return createMessage("redis-cluster/does-not-serve", { member });
  const seen = now.leading?.known.find(({ id }) => id === node.id);
  if (seen === undefined || seen.failure !== "none")
    return createMessage("redis-cluster/not-seen-by-others", { member });
  if (node.own.role === "replica")
    return checkReplicatesFromMaster(now, member, getNodeNameById(now, node.own.masterId ?? ""));
  // Fail if the node still claims slots that another master owns, as a former master does until it learns of the
  // failover.
  const twice = findSlotConflicts(now).find(({ by }) => by.includes(node));
  return twice === undefined
    ? null
    : createMessage("redis-cluster/claimed-twice", { members: joinMemberNames(twice.by) });
}

/** Parses slot ranges in the format that `formatSlotRanges` produces. */
function parseSlotRanges(text: string): readonly SlotRange[] {
  return text
    .split(", ")
    .filter((range) => range !== "")
    .map((range) => {
      const [from, to] = range.split("-").map(Number);
      return { from: from ?? -1, to: to ?? from ?? -1 };
    });
}

function containsAllSlots(owned: readonly SlotRange[], expected: readonly SlotRange[]): boolean {
  const table = buildSlotOwnerTable([{ id: "own", ranges: owned }]);
  return expected.every(({ from, to }) => {
    for (let slot = from; slot <= to; slot += 1) if (slot >= slotCount || table[slot] == null) return false;
    return true;
  });
}

/**
 * Passes if the node's host shows that the Redis process is stopped. A node that Evenkeel does not monitor always
 * passes, because its host cannot be checked.
 */
export function checkNodeStopped(now: ClusterSnapshot, id: string, name: string): Message | null {
  const node = findNodeById(now, id);
  return node !== null && node.memberState.kind !== "stopped"
    ? createMessage("redis-cluster/not-proven-stopped", { member: name })
    : null;
}

/**
 * The fraction of maxmemory that may be used. The rest is headroom for replica buffers and for keys in transit, which
 * occupy memory on both nodes.
 */
const maxMemoryRatio = 0.9;

/**
 * Checks that a master has enough free memory for `bytes` more data. If the size is unknown (null), only a master
 * without a memory limit passes.
 */
export function checkMemoryHeadroom(now: ClusterSnapshot, member: string, bytes: number | null): Message | null {
  const node = findClusterNode(now, member);
  const memory = node === null ? null : (getServerInfo(node)?.memory ?? null);
  if (memory === null) return createMessage("redis-cluster/not-told", { member });
  const { usedBytes, mostBytes } = memory;
  if (mostBytes === 0) return null;
  if (bytes === null) return createMessage("redis-cluster/room-unknown", { member, mostBytes });
  return usedBytes + bytes > mostBytes * maxMemoryRatio
    ? createMessage("redis-cluster/no-room", { member, bytes, usedBytes, mostBytes })
    : null;
}

/**
 * Returns conditions that verify that a shard's master and replicas still have the same roles as when the recovery was
 * planned. Every recovery plan for the shard checks them.
 */
export function requireUnchangedShardRoles(now: ClusterSnapshot, masterId: string): readonly Condition[] {
  const master = findNodeById(now, masterId);
  const replicas = now.nodes.filter((node) => node.own?.masterId === masterId && isClusterReplica(node));
  return buildRolesUnchangedConditions("redis-cluster", [...(master === null ? [] : [master]), ...replicas]);
}
