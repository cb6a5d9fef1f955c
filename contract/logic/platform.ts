import { readFacts } from "../i18n/facts";
import type { ClusterSummary } from "../model/assessment";
import type { DependencyFacts } from "../model/finding-facts";
import { isStale } from "./level";
import type { Finding } from "../model/health";
import type { PlannedStop } from "../model/platform";

export type ClusterHostsAndDependencies = Pick<
  ClusterSummary,
  "clusterId" | "engine" | "nodes" | "aliases" | "provides" | "dependencies"
>;

export interface ClusterDependency {
  readonly from: string;
  readonly on: string;
  /**
   * True if the dependent cluster's configuration names the hosts of the cluster it depends on, as when Kafka lists its
   * ZooKeeper hosts. False if the dependency is only inferred from the two cluster types and a shared host.
   */
  readonly isConfigured: boolean;
}

/** Clusters of different engines that share hosts or depend on each other. */
export interface RelatedClusterGroup<T> {
  readonly clusters: readonly T[];
  readonly dependencies: readonly ClusterDependency[];
}

/**
 * Compares two host names, ignoring case. A short name such as `z1` matches `z1.example.org`, but two fully qualified
 * names must be equal.
 */
export function isSameHost(one: string, other: string): boolean {
  const [short = "", long = ""] = [one.toLowerCase(), other.toLowerCase()].sort((a, b) => a.length - b.length);
  return short === long || (/^[a-z][^.]*$/.test(short) && long.startsWith(`${short}.`));
}

export function findDependency(
  from: ClusterHostsAndDependencies,
  on: ClusterHostsAndDependencies,
): ClusterDependency | null {
  const hosts = from.dependencies?.find(({ engine }) => engine === on.engine || engine === on.provides)?.hosts;
  if (hosts === undefined) return null;
  const isConfigured = hosts.length > 0;
  const isMatch = isConfigured
    ? [...on.nodes, ...(on.aliases ?? [])].some((name) => hosts.some((host) => isSameHost(host, name)))
    : on.nodes.some((node) => from.nodes.includes(node));
  return isMatch ? { from: from.clusterId, on: on.clusterId, isConfigured } : null;
}

/**
 * Groups clusters of different engines that share hosts or depend on each other, such as Kafka and its ZooKeeper.
 * Standalone clusters are omitted.
 */
export function groupRelatedClusters<T extends ClusterHostsAndDependencies>(
  fleet: readonly T[],
): readonly RelatedClusterGroup<T>[] {
  const dependencies = fleet
    .filter((from) => (from.dependencies?.length ?? 0) > 0)
    .flatMap((from) => fleet.flatMap((on) => findDependency(from, on) ?? []));
  const groups = new Map(fleet.map((cluster) => [cluster.clusterId, new Set([cluster])]));
  const join = (one: string, other: string): void => {
    const [targetGroup, merged] = [groups.get(one), groups.get(other)];
    if (targetGroup === undefined || merged === undefined || targetGroup === merged) return;
    for (const cluster of merged) groups.set(cluster.clusterId, targetGroup.add(cluster));
  };
  const firstOnHost = new Map<string, string>();
  for (const { clusterId, nodes } of fleet)
    for (const node of nodes) {
      const first = firstOnHost.get(node);
      if (first === undefined) firstOnHost.set(node, clusterId);
      else join(first, clusterId);
    }
  for (const { from, on } of dependencies) join(on, from);
  return [...new Set(groups.values())]
    .filter((group) => new Set([...group].map(({ engine }) => engine)).size > 1)
    .map((group) => ({
      clusters: fleet.filter((cluster) => group.has(cluster)),
      dependencies: dependencies.filter(({ from }) => groups.get(from) === group),
    }));
}

/** Lists the clusters that a cluster relies on, directly or not. */
export function listRequiredClusters(
  dependencies: readonly ClusterDependency[],
  clusterId: string,
): ReadonlySet<string> {
  const reached = new Set([clusterId]);
  for (const id of reached) for (const { from, on } of dependencies) if (from === id) reached.add(on);
  reached.delete(clusterId);
  return reached;
}

/** Returns the ID of the cluster whose outage is the cause of this finding, if there is one. */
export function findCausingClusterId(finding: Finding | null | undefined): string | undefined {
  return finding?.code === "platform/DependencyDown"
    ? (readFacts<DependencyFacts>(finding.facts).rootId ?? "")
    : undefined;
}

/** The cluster does not serve because an operator stopped it. Its facts are `operator` and `at`. */
export const plannedStopCode = "platform/PlannedStop";
/** What is left of such a stop once the cluster has served again, or has failed to. */
export const partlyStoppedCode = "platform/PartlyStopped";

/** Returns true while it is no failure that the cluster does not serve. */
export function isDowntimePlanned({ plannedUntil = Infinity }: PlannedStop, atMs: number): boolean {
  return atMs < plannedUntil;
}

export function findPlannedStop(findings: readonly Finding[]): Finding | undefined {
  return findings.find(({ code }) => code === plannedStopCode);
}

/** Returns true if an operator has stopped the cluster, and nothing is worse than that. */
export function isStoppedOnPurpose({ worstFinding }: Pick<ClusterSummary, "worstFinding">): boolean {
  return worstFinding?.code === plannedStopCode;
}

export function isPlatformChanging(findings: readonly Finding[]): boolean {
  return findings.some(({ code }) => code === "platform/InProgress");
}

export type RootCause =
  | { readonly kind: "hosts"; readonly nodes: readonly string[]; readonly affected: readonly string[] }
  | { readonly kind: "cluster"; readonly clusterId: string; readonly affected: readonly string[] };

type ClusterState = Pick<ClusterSummary, "clusterId" | "level" | "hosts" | "takenAt" | "staleAfterMs">;

/**
 * Lists the root causes of problems in a group of related clusters. Unreachable hosts shared by several clusters come
 * first, followed by critical clusters that depend on no other critical cluster. Clusters whose last poll is too old
 * are ignored.
 */
export function findRootCauses(
  { clusters, dependencies }: RelatedClusterGroup<ClusterState>,
  nowMs: number,
): readonly RootCause[] {
  const unhealthy = clusters.filter((one) => !isStale(one, nowMs) && one.level !== "ok" && one.level !== "watch");
  const clustersByHost = new Map<string, string[]>();
  for (const { clusterId, hosts = [] } of unhealthy)
    for (const { node, isUnreachable } of hosts)
      if (isUnreachable === true) clustersByHost.set(node, [...(clustersByHost.get(node) ?? []), clusterId]);
  const shared = [...clustersByHost].filter(([, ids]) => ids.length > 1);
  const critical = unhealthy.filter(({ level }) => level === "critical").map(({ clusterId }) => clusterId);
  const listRequired = (clusterId: string): ReadonlySet<string> => listRequiredClusters(dependencies, clusterId);
  const roots = critical
    .filter((clusterId) => !critical.some((other) => listRequired(clusterId).has(other)))
    .map((clusterId) => ({
      kind: "cluster" as const,
      clusterId,
      affected: unhealthy.map((one) => one.clusterId).filter((other) => listRequired(other).has(clusterId)),
    }));
  const nodes = shared.map(([node]) => node);
  const hosts = { kind: "hosts", nodes, affected: [...new Set(shared.flatMap(([, ids]) => ids))] } as const;
  return [hosts, ...roots].filter(({ affected }) => affected.length > 0);
}

export interface RelatedCluster<T> {
  readonly cluster: T;
  readonly sharedHosts: readonly string[];
  readonly relation: "dependency" | "dependent" | "none";
}

/**
 * Lists the clusters that are related to the given cluster by a shared host or a dependency. The clusters that the
 * given cluster depends on come first.
 */
export function findRelatedClusters<T extends ClusterHostsAndDependencies>(
  own: ClusterHostsAndDependencies,
  fleet: Iterable<T>,
): readonly RelatedCluster<T>[] {
  const hosts = new Set(own.nodes);
  return [...fleet]
    .flatMap((cluster): readonly RelatedCluster<T>[] => {
      if (cluster.clusterId === own.clusterId) return [];
      const sharedHosts = cluster.nodes.filter((node) => hosts.has(node));
      const relation = findDependency(own, cluster)
        ? "dependency"
        : findDependency(cluster, own)
          ? "dependent"
          : "none";
      return sharedHosts.length === 0 && relation === "none" ? [] : [{ cluster, sharedHosts, relation }];
    })
    .sort((one, other) => Number(other.relation === "dependency") - Number(one.relation === "dependency"));
}
