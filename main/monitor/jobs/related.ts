// Which cluster of a platform lists a run, and what the others add to it.
import type { Cluster } from "../../../contract/model/inventory";
import type { RunArchive } from "../../engines/api/jobs";
import { findEngine } from "../../engines/find-engine";
import { buildMemberConfig } from "../../fleet/inventory/gather";
import { findPlatformGraph } from "../../fleet/inventory/platform-graph";
import type { JobRules } from "./names";

export function suppliesRuns(cluster: Cluster): boolean {
  return findEngine(cluster).open((engine) => engine.jobs !== undefined);
}

/** An application that two clusters see is one run, of the cluster on which it runs. */
export function findLister(inventory: readonly Cluster[], cluster: Cluster): Cluster {
  const isShared = findEngine(cluster).open((engine) =>
    cluster.members.some((member) => engine.jobs?.sharesRuns?.(buildMemberConfig(engine, member))),
  );
  if (!isShared) return cluster;
  return findPlatformGraph(inventory, cluster.clusterId).listRequired(cluster.clusterId).find(suppliesRuns) ?? cluster;
}

/** Lists a cluster and those whose runs it lists. */
export function listSharers(inventory: readonly Cluster[], lister: Cluster): readonly Cluster[] {
  const dependents = findPlatformGraph(inventory, lister.clusterId).listDependents(lister.clusterId);
  return [lister, ...dependents.filter((one) => findLister(inventory, one).clusterId === lister.clusterId)];
}

/** A job that was marked before its cluster's YARN was added stays important. */
export function mergeRules(clusters: readonly Cluster[]): JobRules {
  const importantJobs = clusters.flatMap((one) => one.importantJobs ?? []);
  const jobGroups = clusters.flatMap((one) => one.jobGroups ?? []);
  return { ...(importantJobs.length > 0 && { importantJobs }), jobGroups };
}

export function listArchives(clusters: readonly Cluster[]): readonly RunArchive[] {
  return clusters.flatMap((cluster) =>
    findEngine(cluster).open((engine) =>
      cluster.members.flatMap((member) => engine.jobs?.findArchive?.(buildMemberConfig(engine, member)) ?? []),
    ),
  );
}

/** Lists the clusters whose jobs may suffer when this one is interrupted. */
export function listAffectedListers(inventory: readonly Cluster[], clusterId: string): readonly Cluster[] {
  const own = inventory.filter((one) => one.clusterId === clusterId);
  const dependents = findPlatformGraph(inventory, clusterId).listDependents(clusterId);
  return [...new Set([...own, ...dependents].filter(suppliesRuns).map((one) => findLister(inventory, one)))];
}
