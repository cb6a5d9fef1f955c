import { createMessage } from "../../../../../contract/i18n/message";
import { canaryName, type CanaryLane, type EngineCanary } from "../../../api/clients";
import type { PartialRecoveryPlan } from "../../../api/plan-parts";
import {
  createCanaryStep,
  describeCanaryWrites,
  suspendedForReadOnly,
  suspendedForTwoLeaders,
} from "../../../shared/canary/steps";
import { getAllocationMode } from "../../reading/cluster-settings";
import { blockIds, isActive, type Layout, type Shard } from "../../reading/layout";
import { buildLogin } from "../../settings";
import { explainUnreadCluster, getTier, isInCluster, type SearchNode, type SearchSnapshot } from "../../snapshot";
import { createDocumentServer, writeAlias } from "./requests";

export const searchCanary: EngineCanary<SearchSnapshot> = {
  isCountedAsRequest: true,
  planInstallation,
  planRemoval,
  createRouter: () => {
    let shards: readonly Shard[] = [];
    return (snapshot) => {
      if (snapshot.masters.length > 1) return suspendedForTwoLeaders;
      if (isReadOnly(snapshot)) return suspendedForReadOnly;
      shards = snapshot.layout === null ? shards : listOwnShards(snapshot.layout);
      // If no shard is known, one lane still shows whether the index is missing or the cluster is down.
      const known = shards.length > 0 ? shards : [{ index: canaryName, number: 0, copies: [] }];
      return { kind: "open", lanes: known.map((shard) => buildLane(snapshot, shard, known.length)) };
    };
  },
};

const maxShards = 16;
/** Some indices have a copy on every node. */
const maxReplicas = 3;

function listOwnShards({ shards }: Layout): readonly Shard[] {
  return shards.filter(({ index }) => index === canaryName);
}

function isReadOnly({ view }: SearchSnapshot): boolean {
  return view?.blockIds.includes(blockIds.clusterReadOnly) === true;
}

/** Every node passes a write on to the primary. */
function buildLane({ nodes, nodesById }: SearchSnapshot, { number, copies }: Shard, shardCount: number): CanaryLane {
  const holders = copies
    .filter(isActive)
    .toSorted((one, other) => Number(other.isPrimary) - Number(one.isPrimary))
    .flatMap(({ nodeId }) => nodesById.get(nodeId ?? "") ?? []);
  const shard = { number, shardCount, holders: holders.map(({ member }) => member) };
  const writers = [...new Set([...holders, ...nodes])]
    .toSorted((one, other) => Number(isInCluster(other)) - Number(isInCluster(one)))
    .map((one) => createDocumentServer(one, nodes, shard, "_local"));
  return {
    id: `${number}/${shardCount}`,
    hasOneLeader: false,
    writers,
    replicas: holders.slice(1).map((one) => createDocumentServer(one, nodes, shard, "_only_local")),
  };
}

/** A new index goes to the content tier, where Elasticsearch has tiers. */
function takesNewIndices(node: SearchNode): boolean {
  return getTier(node) === "data" || node.roles.includes("data_content");
}

/** The replicas expand only as far as there are nodes for them, so the index never makes the cluster yellow. */
function describeIndex({ nodes }: SearchSnapshot, { shards }: Layout) {
  const shardCount = Math.min(maxShards, Math.max(1, nodes.filter(takesNewIndices).length));
  const replicaCount = shards
    .filter(({ index }) => index !== canaryName && (!index.startsWith(".") || index.startsWith(".ds-")))
    .reduce((most, { copies }) => Math.max(most, copies.length - 1), 1);
  return {
    settings: {
      hidden: true,
      number_of_shards: shardCount,
      number_of_routing_shards: shardCount,
      auto_expand_replicas: `0-${Math.min(maxReplicas, replicaCount)}`,
      refresh_interval: "1m",
      "translog.flush_threshold_size": "1mb",
    },
    mappings: { dynamic: false },
    aliases: { [writeAlias]: { is_hidden: true } },
  };
}

function planInstallation(snapshot: SearchSnapshot): PartialRecoveryPlan {
  const { master, layout, settings } = snapshot;
  if (master === null || layout === null || settings === null) return { blockers: [explainUnreadCluster(snapshot)] };
  if (isReadOnly(snapshot)) return { blockers: [createMessage("access/canary.read-only-cluster")] };
  if (getAllocationMode(settings) !== "all")
    return { blockers: [createMessage("elasticsearch/canary.not-allocating")] };
  const step = createCanaryStep(createMessage("elasticsearch/canary.step.create", { name: canaryName }), master.node, {
    kind: "http",
    login: buildLogin(master.memberConfig.settings),
    method: "PUT",
    path: `/${canaryName}?timeout=20s`,
    body: JSON.stringify(describeIndex(snapshot, layout)),
    harmlessError: "resource_already_exists_exception",
  });
  return { steps: [step], warnings: [describeCanaryWrites(createMessage("elasticsearch/canary.writes"))] };
}

function planRemoval(snapshot: SearchSnapshot): PartialRecoveryPlan {
  const { master, layout } = snapshot;
  if (master === null || layout === null) return { blockers: [explainUnreadCluster(snapshot)] };
  const step = createCanaryStep(createMessage("elasticsearch/canary.step.drop", { name: canaryName }), master.node, {
    kind: "http",
    login: buildLogin(master.memberConfig.settings),
    method: "DELETE",
    path: `/${canaryName}?timeout=20s`,
  });
  return { steps: listOwnShards(layout).length === 0 ? [] : [step] };
}
