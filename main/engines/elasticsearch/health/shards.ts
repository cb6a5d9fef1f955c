// Rules about the shards' copies and their allocation.
import { formatNameList } from "../../../../contract/logic/verdicts";
import type { FindingGroup } from "../../api/findings";
import { getDetailValue } from "../../shared/rest/details";
import { checkAllocation } from "./diagnostics/allocation";
import { checkShardHolders } from "./diagnostics/holders";
import { checkPendingTasks } from "./diagnostics/load";
import type { CopyProgress } from "../reading/activity";
import { getAllocationMode, getSetting, listExclusions } from "../reading/cluster-settings";
import { type Shard, blockIds } from "../reading/layout";
import { getValue } from "../reading/response";
import { describeShards, listBlockedIndices, listShardsOn, summarizeShards } from "../model/shards";
import { isMounted } from "../model/mounted";
import { type SearchSnapshot, getTier, listDataNodes, nameNode } from "../snapshot";
import { blockFindings } from "./blocks";
import { createClusterRule, createNodeRule, getSettingsEvidence } from "./common";

/** The replicas of a new index wait for their turn while others are copied. */
function isQueued({ copies }: Shard): boolean {
  return copies.every(
    ({ nodeId, waiting }) => nodeId !== null || /^(?:INDEX_CREATED|REPLICA_ADDED)$/.test(waiting?.reason ?? ""),
  );
}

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

const maxTaskWaitMs = 30_000;

export const shardFindings = {
  "elasticsearch/PrimariesUnassigned": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    checks: [checkAllocation("primary")],
    find: createClusterRule((layout) => {
      const shards = summarizeShards(layout).unassignedPrimaries;
      return shards.length === 0 ? null : { facts: describeShards(shards) };
    }),
  },
  "elasticsearch/ReplicasUnassigned": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect", "run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkAllocation("replica")],
    find: createClusterRule((layout, { nodes }) => {
      const { unassignedReplicas: shards } = summarizeShards(layout);
      if (shards.length === 0) return null;
      const isCopying = layout.shards.some(({ copies }) => copies.some(({ state }) => state === "INITIALIZING"));
      const isSingleNode = nodes.length === 1 && layout.nodes.size === 1;
      return {
        facts: describeShards(shards),
        level: isSingleNode || (isCopying && shards.every(isQueued)) ? "watch" : "degraded",
      };
    }),
  },
  "elasticsearch/ShardsRecovering": {
    level: "watch",
    kind: "data",
    traits: ["run-effect"],
    consequences: [],
    checks: "states-its-cause",
    find: createClusterRule((layout) => {
      const { startingPrimaries, startingReplicas } = summarizeShards(layout);
      if (startingPrimaries.length > 0)
        return { facts: { ...describeShards(startingPrimaries), copy: "primary" }, level: "degraded" };
      const shards = startingReplicas.filter(({ copies }) =>
        copies.every(({ waiting }) => waiting?.reason !== "INDEX_CREATED"),
      );
      return shards.length === 0 ? null : { facts: { ...describeShards(shards), copy: "replica" } };
    }),
  },
  "elasticsearch/IndicesWithoutReplica": {
    level: "watch",
    kind: "data",
    consequences: ["some-clients-refused on-failure", "data-lost on-failure"],
    find: createClusterRule((layout, snapshot) => {
      const managed = layout.managedIndices && getDetailValue(layout.managedIndices);
      const shards = summarizeShards(layout)
        .unreplicated.filter(({ index }) => !(layout.blocks.has(index) && managed?.has(index) === true))
        .filter((shard) => !isMounted(layout, shard));
      const dismissalCode = "no-replica";
      if (shards.length === 0 || listDataNodes(snapshot).length < 2) return null;
      return { facts: { ...describeShards(shards), dismissalCode } };
    }),
  },
  "elasticsearch/CheckpointStuck": {
    level: "degraded",
    kind: "data",
    consequences: ["some-clients-refused eventually"],
    checks: "states-its-cause",
    find: createClusterRule((_layout, snapshot) => {
      const copies = listStuckCopies(snapshot).map(({ shard, nodeId }) => `${shard} (${nameNode(snapshot, nodeId)})`);
      const evidence = snapshot.master?.readings.copies.evidence.id;
      return copies.length === 0 ? null : { facts: { copies: formatNameList(copies) }, evidence };
    }),
  },
  ...blockFindings,
  "elasticsearch/AllocationDisabled": {
    level: "degraded",
    traits: ["maintenance-step", "run-effect"],
    consequences: ["replication-stops on-restart"],
    checks: "states-its-cause",
    find: createClusterRule((_layout, snapshot) => {
      const mode = snapshot.settings === null ? "all" : getAllocationMode(snapshot.settings);
      return mode === "all" ? null : { facts: { mode }, evidence: getSettingsEvidence(snapshot) };
    }),
  },
  "elasticsearch/NodeExcluded": {
    level: "watch",
    kind: "placement",
    consequences: [],
    find: createNodeRule((node, { layout, settings }) => {
      const identity = getValue(node.identity);
      if (layout === null || settings === null || identity === null || getTier(node) === "") return null;
      const [exclusion] = listExclusions(settings, identity);
      return exclusion === undefined ? null : { facts: { ...exclusion, count: listShardsOn(layout, node.id).length } };
    }),
  },
  "elasticsearch/ShardLimitNear": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkShardHolders],
    find: createClusterRule((layout, snapshot) => {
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
    }),
  },
  "elasticsearch/TasksPending": {
    level: "degraded",
    consequences: ["some-clients-refused eventually"],
    checks: [checkPendingTasks],
    find: createClusterRule((_layout, { master }) => {
      const health = getValue(master?.readings.health);
      if (master === null || health === null || health.oldestTaskMs < maxTaskWaitMs) return null;
      const facts = { member: master.member, count: health.pendingTaskCount, waitedMs: health.oldestTaskMs };
      return { facts, evidence: master.readings.health.evidence.id };
    }),
  },
} satisfies FindingGroup<"elasticsearch", SearchSnapshot>;
