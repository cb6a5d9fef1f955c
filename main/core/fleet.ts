import type { ClusterSummary } from "../../contract/model/assessment";
import type { Cluster } from "../../contract/model/inventory";
import { withImported } from "./handlers/imports";
import { muteAt } from "./handlers/mutes";
import { keptLogins } from "./credentials/logins";
import { createRows } from "./summary";
import type { HandlerParts } from "./handlers/handler-parts";

export interface Fleet {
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
export function followFleet(parts: HandlerParts): Fleet {
  /** Maps each cluster ID to the serialized configuration that the cluster is being polled with. */
  const begun = new Map<string, string>();
  const readBy = ({ name, members }: Cluster): string => JSON.stringify([name, members]);
  let known = { clusters: parts.inventory.read(), logins: keptLogins(parts.inventory.read()) };
  /**
   * Returns the saved logins. They are cached until the inventory changes, because this is called once per cluster at
   * startup.
   */
  const loginsNow = (): typeof known.logins => {
    const clusters = parts.inventory.read();
    if (clusters !== known.clusters) known = { clusters, logins: keptLogins(clusters) };
    return known.logins;
  };
  const begin = (cluster: Cluster): void => {
    begun.set(cluster.clusterId, readBy(cluster));
    const logins = loginsNow();
    for (const { node, login } of cluster.nodes)
      parts.access.know(node, withImported(parts.hosts.read(), logins.get(node) ?? login));
    parts.monitor.add(cluster);
  };
  const recovering = (): Cluster | null =>
    parts.inventory.read().find(({ clusterId }) => parts.runner.isUnderWay(clusterId)) ?? null;
  let followed = { hosts: parts.hosts.read(), clusters: parts.inventory.read() };
  /**
   * Updates each node's connection to its current login, which another process may have imported or changed. Does
   * nothing while a recovery is in progress.
   */
  const followHosts = (): void => {
    const now = { hosts: parts.hosts.read(), clusters: parts.inventory.read() };
    if ((now.hosts === followed.hosts && now.clusters === followed.clusters) || recovering() !== null) return;
    followed = now;
    for (const [node, login] of keptLogins(now.clusters)) parts.access.know(node, withImported(now.hosts, login));
  };
  const rowOf = createRows();
  const rowNow = (cluster: Cluster): ClusterSummary =>
    rowOf(
      cluster,
      parts.monitor.latest(cluster.clusterId),
      parts.runner.openRun(cluster.clusterId)?.runId ?? null,
      muteAt(parts.mutes.read(), cluster.clusterId, parts.clock.nowMs()),
    );
  /** The inventory that polling currently matches, or null while a change to it has not been applied yet. */
  let begunInventory: readonly Cluster[] | null = null;
  /** The inventory that was last sent to the UI. */
  let toldInventory: readonly Cluster[] | null = null;
  const fleet = (): ClusterSummary[] => {
    followHosts();
    const clusters = parts.inventory.read();
    // Another process, such as the CLI, may have added or changed clusters. Apply those changes, except to a cluster
    // with a recovery in progress.
    const changed = clusters.filter((one) => begun.get(one.clusterId) !== readBy(one));
    const free = changed.filter(({ clusterId }) => !parts.runner.isUnderWay(clusterId));
    free.forEach(begin);
    begunInventory = free.length === changed.length ? clusters : null;
    return clusters.map(rowNow);
  };
  const tellFleet = (): void => {
    const rows = fleet();
    toldInventory = begunInventory;
    parts.announce("fleet:changed", rows);
  };
  const tellRead = (clusterId: string): void => {
    const clusters = parts.inventory.read();
    // Send the whole fleet only if the inventory changed, so that the cost of one poll does not grow with the number of
    // clusters.
    if (clusters !== toldInventory) return tellFleet();
    followHosts();
    const cluster = clusters.find((one) => one.clusterId === clusterId);
    if (cluster !== undefined) parts.announce("cluster:changed", rowNow(cluster));
  };
  return { begin, begun, recovering, followHosts, fleet, tellFleet, tellRead };
}
