// Rules about the shards' copies and their allocation.
import { formatNameList } from "../../../../contract/logic/verdicts";
import { getDetailValue } from "../../shared/rest/details";
import type { CopyProgress } from "../readings/activity";
import { getAllocationMode, getSetting, listExclusions } from "../readings/cluster-settings";
import { type Shard, blockIds } from "../readings/layout";
import { getValue } from "../readings/response";
import { describeShards, listBlockedIndices, listShardsOn, summarizeShards } from "../shards";
import { isMounted } from "../mounted";
import { type SearchSnapshot, getTier, listDataNodes, nameNode } from "../snapshot";
import { blockRules } from "./blocks";
import { type SearchRule, createClusterRule, createNodeRule, getSettingsEvidence } from "./common";

const primariesUnassigned = createClusterRule("elasticsearch/PrimariesUnassigned", (layout) => {
  const shards = summarizeShards(layout).unassignedPrimaries;
  return shards.length === 0 ? null : { facts: describeShards(shards) };
});

/** The replicas of a new index wait for their turn while others are copied. */
function isQueued({ copies }: Shard): boolean {
  return copies.every(
    ({ nodeId, waiting }) => nodeId !== null || /^(?:INDEX_CREATED|REPLICA_ADDED)$/.test(waiting?.reason ?? ""),
  );
}

const replicasUnassigned = createClusterRule("elasticsearch/ReplicasUnassigned", (layout, { nodes }) => {
  const { unassignedReplicas: shards } = summarizeShards(layout);
  if (shards.length === 0) return null;
  const isCopying = layout.shards.some(({ copies }) => copies.some(({ state }) => state === "INITIALIZING"));
  const isSingleNode = nodes.length === 1 && layout.nodes.size === 1;
  return {
    facts: describeShards(shards),
    level: isSingleNode || (isCopying && shards.every(isQueued)) ? "watch" : "degraded",
  };
});

const shardsRecovering = createClusterRule("elasticsearch/ShardsRecovering", (layout) => {
  const { startingPrimaries, startingReplicas } = summarizeShards(layout);
  if (startingPrimaries.length > 0)
    return { facts: { ...describeShards(startingPrimaries), copy: "primary" }, level: "degraded" };
  const shards = startingReplicas.filter(({ copies }) =>
    copies.every(({ waiting }) => waiting?.reason !== "INDEX_CREATED"),
  );
  return shards.length === 0 ? null : { facts: { ...describeShards(shards), copy: "replica" } };
});

const noReplica = createClusterRule("elasticsearch/IndicesWithoutReplica", (layout, snapshot) => {
  const managed = layout.managedIndices && getDetailValue(layout.managedIndices);
  const shards = summarizeShards(layout)
    .unreplicated.filter(({ index }) => !(layout.blocks.has(index) && managed?.has(index) === true))
    .filter((shard) => !isMounted(layout, shard));
  const dismissalCode = "no-replica";
  if (shards.length === 0 || listDataNodes(snapshot).length < 2) return null;
  return { facts: { ...describeShards(shards), dismissalCode } };
});

/** The time in which a working copy is sure to apply an operation that its primary has. */
const minStuckMs = 20_000;

function listStuckCopies({ master }: SearchSnapshot): readonly CopyProgress[] {
  const [now, before] = [master?.readings.copies, master?.previous?.copies];
  if (now?.kind !== "value" || before?.kind !== "value") return [];
  if (now.evidence.takenAt - before.evidence.takenAt < minStuckMs) return [];
  // A checkpoint also rests while every write fails, because nothing is synced then. It does so on all copies alike.
  const furthest = new Map(
    now.value
      .toSorted((one, other) => one.localCheckpoint - other.localCheckpoint)
      .map((one) => [one.shard, one.localCheckpoint]),
  );
  const behind = now.value.filter(
    ({ shard, localCheckpoint, maxSequence }) => localCheckpoint < Math.min(maxSequence, furthest.get(shard) ?? 0),
  );
  if (behind.length === 0) return [];
  const earlier = new Map(before.value.map((copy) => [`${copy.shard} ${copy.nodeId}`, copy]));
  return behind.filter(({ shard, nodeId, localCheckpoint }) => {
    const was = earlier.get(`${shard} ${nodeId}`);
    return was?.localCheckpoint === localCheckpoint && localCheckpoint < was.maxSequence;
  });
}

const checkpointStuck = createClusterRule("elasticsearch/CheckpointStuck", (_layout, snapshot) => {
  const copies = listStuckCopies(snapshot).map(({ shard, nodeId }) => `${shard} (${nameNode(snapshot, nodeId)})`);
  const evidence = snapshot.master?.readings.copies.evidence.id;
  return copies.length === 0 ? null : { facts: { copies: formatNameList(copies) }, evidence };
});

const allocationDisabled = createClusterRule("elasticsearch/AllocationDisabled", (_layout, snapshot) => {
  const mode = snapshot.settings === null ? "all" : getAllocationMode(snapshot.settings);
  return mode === "all" ? null : { facts: { mode }, evidence: getSettingsEvidence(snapshot) };
});

const nodeExcluded = createNodeRule("elasticsearch/NodeExcluded", (node, { layout, settings }) => {
  const identity = getValue(node.identity);
  if (layout === null || settings === null || identity === null || getTier(node) === "") return null;
  const [exclusion] = listExclusions(settings, identity);
  return exclusion === undefined ? null : { facts: { ...exclusion, count: listShardsOn(layout, node.id).length } };
});

const shardLimit = createClusterRule("elasticsearch/ShardLimitNear", (layout, snapshot) => {
  const { settings, nodesById } = snapshot;
  const perNode = settings === null ? 0 : Number(getSetting(settings, "cluster.max_shards_per_node"));
  // Frozen nodes and their shards have a limit of their own.
  const tiers = new Map(
    [...layout.nodes.values()].map(({ id, roles }) => [
      id,
      getTier({ roles: roles ?? nodesById.get(id)?.roles ?? ["data"] }),
    ]),
  );
  const limit = perNode * [...tiers.values()].filter((tier) => tier !== "" && tier !== "data_frozen").length;
  const nearCount = Math.min(0.9 * limit, limit - 1);
  if (!(limit > 0) || summarizeShards(layout).copyCount < nearCount) return null;
  const closed = new Set(listBlockedIndices(layout, blockIds.closed));
  const count = layout.shards
    .flatMap(({ index, copies }) => (closed.has(index) ? [] : copies))
    .filter(({ nodeId }) => tiers.get(nodeId ?? "") !== "data_frozen").length;
  if (count < nearCount) return null;
  // An index with the default settings needs two.
  const level = limit - count < 2 ? "degraded" : "watch";
  return { facts: { count, limit, perNode }, level, evidence: getSettingsEvidence(snapshot) };
});

const maxTaskWaitMs = 30_000;

const tasksPending = createClusterRule("elasticsearch/TasksPending", (_layout, { master }) => {
  const health = getValue(master?.readings.health);
  if (master === null || health === null || health.oldestTaskMs < maxTaskWaitMs) return null;
  const facts = { member: master.member, count: health.pendingTaskCount, waitedMs: health.oldestTaskMs };
  return { facts, evidence: master.readings.health.evidence.id };
});

export const shardRules: readonly SearchRule[] = [
  ...[primariesUnassigned, replicasUnassigned, shardsRecovering, noReplica, checkpointStuck],
  ...blockRules,
  allocationDisabled,
  nodeExcluded,
  shardLimit,
  tasksPending,
];
