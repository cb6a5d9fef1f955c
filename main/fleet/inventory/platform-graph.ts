import { groupRelatedClusters, listRequiredClusters, type ClusterDependency } from "../../../contract/logic/platform";
import type { Cluster } from "../../../contract/model/inventory";
import { defaultStartRank } from "../../engines/api/parts/platform";
import { findEngine } from "../../engines/find-engine";
import { describeProvidedService, listClusterDependencies, listHostAliases } from "./dependencies";

export interface PlatformGraph {
  /** Each cluster comes after those that it relies on. */
  readonly clusters: readonly Cluster[];
  listRequired(clusterId: string): readonly Cluster[];
  listDependents(clusterId: string): readonly Cluster[];
}

const graphsByInventory = new WeakMap<readonly Cluster[], readonly PlatformGraph[]>();

/** Returns the clusters that share hosts with this one or are linked to it by dependencies. */
export function findPlatformGraph(inventory: readonly Cluster[], clusterId: string): PlatformGraph {
  const isOwn = (one: Cluster): boolean => one.clusterId === clusterId;
  const graphs = graphsByInventory.get(inventory) ?? buildGraphs(inventory);
  graphsByInventory.set(inventory, graphs);
  return graphs.find(({ clusters }) => clusters.some(isOwn)) ?? buildGraph(inventory.filter(isOwn), []);
}

function buildGraphs(inventory: readonly Cluster[]): readonly PlatformGraph[] {
  const layout = inventory.map((cluster) => ({
    cluster,
    clusterId: cluster.clusterId,
    engine: cluster.engine,
    nodes: cluster.nodes.map(({ node }) => node),
    aliases: listHostAliases(cluster),
    dependencies: listClusterDependencies(cluster),
    ...describeProvidedService(cluster),
  }));
  return groupRelatedClusters(layout).map(({ clusters, dependencies }) =>
    buildGraph(
      clusters.map(({ cluster }) => cluster),
      dependencies,
    ),
  );
}

function buildGraph(members: readonly Cluster[], dependencies: readonly ClusterDependency[]): PlatformGraph {
  const getRank = (cluster: Cluster): number =>
    findEngine(cluster).open(({ platform }) => platform?.startRank ?? defaultStartRank);
  const ranked = members.toSorted((one, other) => getRank(one) - getRank(other));
  const required = new Map(members.map(({ clusterId }) => [clusterId, listRequiredClusters(dependencies, clusterId)]));
  const listRequired = (clusterId: string): readonly Cluster[] =>
    ranked.filter((one) => required.get(clusterId)?.has(one.clusterId));
  const listWithRequired = (one: Cluster): readonly Cluster[] => [
    ...listRequired(one.clusterId).flatMap(listWithRequired),
    one,
  ];
  return {
    clusters: [...new Set(ranked.flatMap(listWithRequired))],
    listRequired,
    listDependents: (clusterId) => ranked.filter((one) => required.get(one.clusterId)?.has(clusterId)),
  };
}
