import type { ClusterSummary } from "../../contract/model/assessment";
import type { Cluster } from "../../contract/model/inventory";
import { applyImportedLogin } from "./handlers/imports";
import { findActiveMute } from "./handlers/mutes";
import { getSavedLogins } from "./credentials/logins";
import { createSummaryCache } from "./summary";
import type { HandlerDeps } from "./handlers/handler-deps";

export interface FleetTracker {
  /** Registers a cluster's hosts and starts polling the cluster. */
  readonly begin: (cluster: Cluster) => void;
  /** The clusters that are being polled, keyed by cluster ID. */
  readonly begun: Pick<Map<string, string>, "has" | "delete">;
  /** Returns a cluster that has a recovery in progress, or null if there is none. */
  readonly recovering: () => Cluster | null;
  readonly followHosts: () => void;
  readonly fleet: () => ClusterSummary[];
  readonly tellFleet: () => void;
  /** Notifies the UI that a cluster has been polled. */
  readonly tellRead: (clusterId: string) => void;
}

/** Keeps the set of polled clusters, and the cluster list shown in the UI, in sync with the inventory. */
export function createFleetTracker(deps: HandlerDeps): FleetTracker {
  /** Maps each cluster ID to the serialized configuration that the cluster is being polled with. */
  const begun = new Map<string, string>();
  const serializeConfig = ({ name, members }: Cluster): string => JSON.stringify([name, members]);
  let known = { clusters: deps.inventory.read(), logins: getSavedLogins(deps.inventory.read()) };
  /**
   * Returns the saved logins. They are cached until the inventory changes, because this is called once per cluster at
   * startup.
   */
  const getCurrentLogins = (): typeof known.logins => {
    const clusters = deps.inventory.read();
    if (clusters !== known.clusters) known = { clusters, logins: getSavedLogins(clusters) };
    return known.logins;
  };
  const begin = (cluster: Cluster): void => {
    begun.set(cluster.clusterId, serializeConfig(cluster));
    const logins = getCurrentLogins();
    for (const { node, login } of cluster.nodes)
      deps.access.know(node, applyImportedLogin(deps.hosts.read(), logins.get(node) ?? login));
    deps.monitor.add(cluster);
  };
  const recovering = (): Cluster | null =>
    deps.inventory.read().find(({ clusterId }) => deps.runner.isUnderWay(clusterId)) ?? null;
  let lastSynced = { hosts: deps.hosts.read(), clusters: deps.inventory.read() };
  /**
   * Updates each node's connection to its current login, which another process may have imported or changed. Does
   * nothing while a recovery is in progress.
   */
  const followHosts = (): void => {
    const now = { hosts: deps.hosts.read(), clusters: deps.inventory.read() };
    if ((now.hosts === lastSynced.hosts && now.clusters === lastSynced.clusters) || recovering() !== null) return;
    lastSynced = now;
    for (const [node, login] of getSavedLogins(now.clusters))
      deps.access.know(node, applyImportedLogin(now.hosts, login));
  };
  const getCachedSummary = createSummaryCache();
  const buildCurrentRow = (cluster: Cluster): ClusterSummary =>
    getCachedSummary(
      cluster,
      deps.monitor.latest(cluster.clusterId),
      deps.runner.openRun(cluster.clusterId)?.runId ?? null,
      findActiveMute(deps.mutes.read(), cluster.clusterId, deps.clock.nowMs()),
    );
  /** The inventory that polling currently matches, or null while a change to it has not been applied yet. */
  let appliedInventory: readonly Cluster[] | null = null;
  /** The inventory that was last sent to the UI. */
  let emittedInventory: readonly Cluster[] | null = null;
  const fleet = (): ClusterSummary[] => {
    followHosts();
    const clusters = deps.inventory.read();
    // Another process, such as the CLI, may have added or changed clusters. Apply those changes, except to a cluster
    // with a recovery in progress.
    const changed = clusters.filter((one) => begun.get(one.clusterId) !== serializeConfig(one));
    const free = changed.filter(({ clusterId }) => !deps.runner.isUnderWay(clusterId));
    free.forEach(begin);
    appliedInventory = free.length === changed.length ? clusters : null;
    return clusters.map(buildCurrentRow);
  };
  const tellFleet = (): void => {
    const rows = fleet();
    emittedInventory = appliedInventory;
    deps.announce("fleet:changed", rows);
  };
  const tellRead = (clusterId: string): void => {
    const clusters = deps.inventory.read();
    // Send the whole fleet only if the inventory changed, so that the cost of one poll does not grow with the number of
    // clusters.
    if (clusters !== emittedInventory) return tellFleet();
    followHosts();
    const cluster = clusters.find((one) => one.clusterId === clusterId);
    if (cluster !== undefined) deps.announce("cluster:changed", buildCurrentRow(cluster));
  };
  return { begin, begun, recovering, followHosts, fleet, tellFleet, tellRead };
}
