import type { ClusterSummary } from "../model/assessment";

/** The engines that each engine usually relies on. */
const dependencies: Readonly<Record<string, readonly string[]>> = {
  hdfs: ["zookeeper"],
  yarn: ["zookeeper", "hdfs"],
  patroni: ["etcd", "zookeeper"],
};

type ClusterHosts = Pick<ClusterSummary, "clusterId" | "engine" | "nodes">;

export interface Neighbour<T> {
  readonly cluster: T;
  readonly sharedHosts: readonly string[];
  /** Inferred from the two engines and their shared hosts, not read from a configuration. */
  readonly relation: "dependency" | "dependent" | "none";
}

/** The other clusters on the hosts of a cluster, with its likely dependencies first. */
export function findNeighbours<T extends ClusterHosts>(own: ClusterHosts, fleet: Iterable<T>): readonly Neighbour<T>[] {
  const hosts = new Set(own.nodes);
  const reliesOn = (one: ClusterHosts, other: ClusterHosts): boolean =>
    dependencies[one.engine]?.includes(other.engine) === true;
  return [...fleet]
    .flatMap((cluster): readonly Neighbour<T>[] => {
      const sharedHosts = cluster.nodes.filter((node) => hosts.has(node));
      if (cluster.clusterId === own.clusterId || sharedHosts.length === 0) return [];
      const relation = reliesOn(own, cluster) ? "dependency" : reliesOn(cluster, own) ? "dependent" : "none";
      return [{ cluster, sharedHosts, relation }];
    })
    .sort((one, other) => Number(other.relation === "dependency") - Number(one.relation === "dependency"));
}
