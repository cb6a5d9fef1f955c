import type { ClusterSummary } from "../../../contract/model/assessment";
import type { HealthLevel } from "../../../contract/model/health";
import type { Operation } from "../../../contract/model/operation";
import { isActive, isPartOfWork } from "../../../contract/logic/operation";
import type { Environment } from "../../../contract/model/inventory";
import { environments } from "../../../contract/model/choices";
import { compareSeverity } from "../../../contract/logic/level";
import { type RelatedClusterGroup, isStoppedOnPurpose } from "../../../contract/logic/platform";

export interface EnvironmentGroup<T> {
  /** Null for clusters that have no environment assigned. */
  readonly environment: Environment | null;
  readonly clusters: readonly T[];
}

type SortableCluster = Pick<ClusterSummary, "environment" | "level" | "name">;

/** Groups clusters by environment, production first. Each group is sorted by name, so that the sidebar keeps its order. */
export function groupByEnvironment<T extends SortableCluster>(fleet: readonly T[]): readonly EnvironmentGroup<T>[] {
  return [...environments, null]
    .map((environment) => ({
      environment,
      clusters: fleet
        .filter((one) => one.environment === environment)
        .sort((one, other) => one.name.localeCompare(other.name)),
    }))
    .filter(({ clusters }) => clusters.length > 0);
}

/**
 * Sorts clusters by severity at their last poll, then by name, so that rows do not move when their data becomes stale.
 */
export function sortClustersBySeverity<T extends SortableCluster>(fleet: readonly T[]): readonly T[] {
  return fleet.toSorted((one, other) => compareSeverity(one.level, other.level) || one.name.localeCompare(other.name));
}

type ClusterId = Pick<ClusterSummary, "clusterId">;

/**
 * Groups cluster IDs by platform (a set of related clusters) for the sidebar. Each group takes the position of its
 * first cluster. A cluster without a platform forms a group of one.
 */
export function groupClusterIdsByPlatform(
  clusters: readonly ClusterId[],
  platforms: readonly RelatedClusterGroup<ClusterId>[],
): readonly (readonly string[])[] {
  const platformByCluster = new Map(
    platforms.flatMap((one) => one.clusters.map(({ clusterId }) => [clusterId, one] as const)),
  );
  const groups = new Map<RelatedClusterGroup<ClusterId> | string, string[]>();
  for (const { clusterId } of clusters) {
    const key = platformByCluster.get(clusterId) ?? clusterId;
    groups.set(key, [...(groups.get(key) ?? []), clusterId]);
  }
  return [...groups.values()];
}

export interface FleetStatusGroups {
  readonly critical: readonly ClusterSummary[];
  readonly needAttention: readonly ClusterSummary[];
  /** Clusters with no known problem that have not been polled since startup or since the computer woke up. */
  readonly unknown: readonly ClusterSummary[];
  /** Clusters whose findings are all side effects of a running operation. */
  readonly inWork: readonly ClusterSummary[];
  readonly stopped: readonly ClusterSummary[];
  readonly healthy: readonly ClusterSummary[];
}

/** Groups clusters by status. `levels` holds each cluster's current level, in the same order as `fleet`. */
export function groupFleetByStatus(
  fleet: readonly ClusterSummary[],
  levels: readonly HealthLevel[],
  operations: readonly Operation[] = [],
): FleetStatusGroups {
  const now = new Map(fleet.map((one, at) => [one, levels[at] ?? one.level]));
  const sorted = fleet.toSorted(
    (one, other) =>
      compareSeverity(now.get(one) ?? "unknown", now.get(other) ?? "unknown") || one.name.localeCompare(other.name),
  );
  const isUnknown = (one: ClusterSummary): boolean => one.staleAfterMs <= 0 && now.get(one) === "unknown";
  const isStopped = (one: ClusterSummary): boolean => now.get(one) === "watch" && isStoppedOnPurpose(one);
  const inWork = sorted.filter(
    (one) => now.get(one) !== "critical" && !isUnknown(one) && !isStopped(one) && isInWork(one, operations),
  );
  return {
    inWork,
    critical: sorted.filter((one) => now.get(one) === "critical"),
    needAttention: sorted.filter(
      (one) =>
        !["critical", "ok"].includes(now.get(one) ?? "") && !isUnknown(one) && !isStopped(one) && !inWork.includes(one),
    ),
    stopped: sorted.filter(isStopped),
    unknown: sorted.filter(isUnknown),
    healthy: sorted.filter((one) => now.get(one) === "ok"),
  };
}

function isInWork(
  { clusterId, worstFinding, otherFindings }: ClusterSummary,
  operations: readonly Operation[],
): boolean {
  const own = operations.filter((one) => isActive(one) && one.clusterIds.includes(clusterId));
  return (
    own.length > 0 && worstFinding !== null && [worstFinding, ...otherFindings].every((one) => isPartOfWork(one, own))
  );
}

/** Returns true if every word of the search text occurs in the given fields, ignoring case. */
export function matchesSearch(text: string, fields: readonly string[]): boolean {
  const haystack = fields.join(" ").toLowerCase();
  return text
    .toLowerCase()
    .split(/\s+/)
    .every((word) => haystack.includes(word));
}

/** Counts each host once, however many clusters run on it. */
export function countFleetHosts(fleet: readonly ClusterSummary[]): {
  readonly all: number;
  readonly unreachable: number;
} {
  const unreachable = fleet.flatMap(({ hosts = [] }) =>
    hosts.filter((one) => one.isUnreachable).map(({ node }) => node),
  );
  return { all: new Set(fleet.flatMap(({ nodes }) => nodes)).size, unreachable: new Set(unreachable).size };
}

export function findFullestHost({
  hosts = [],
}: ClusterSummary): { readonly node: string; readonly disk: number } | null {
  const known = hosts.flatMap(({ node, disk }) => (disk === null ? [] : [{ node, disk }]));
  return known.toSorted((one, other) => other.disk - one.disk)[0] ?? null;
}
