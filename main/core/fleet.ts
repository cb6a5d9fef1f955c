import type { ClusterSummary } from "../../contract/model/assessment";
import type { Cluster } from "../../contract/model/inventory";
import { withImported } from "./handlers/imports";
import { muteAt } from "./handlers/mutes";
import { keptLogins } from "./credentials/logins";
import { createRows } from "./summary";
import type { HandlerParts } from "./handlers/handler-parts";

export interface Fleet {
  /** Makes a cluster's hosts known and begins to read it. */
  readonly begin: (cluster: Cluster) => void;
  /** The clusters that were begun, by their ids. */
  readonly begun: Pick<Map<string, string>, "has" | "delete">;
  /** A cluster with a recovery under way; null where there is none. */
  readonly recovering: () => Cluster | null;
  readonly followHosts: () => void;
  readonly fleet: () => ClusterSummary[];
  readonly tellFleet: () => void;
  /** Tells the view that a cluster was read. */
  readonly tellRead: (clusterId: string) => void;
}

/** Keeps what is read, and what the view is told of, the same as the inventory. */
export function followFleet(parts: HandlerParts): Fleet {
  /** What each is read by. */
  const begun = new Map<string, string>();
  const readBy = ({ name, members }: Cluster): string => JSON.stringify([name, members]);
  let known = { clusters: parts.inventory.read(), logins: keptLogins(parts.inventory.read()) };
  /** Made anew only for another inventory: at the start it is asked for each of its clusters. */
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
  /** Nodes get links to where their names point now, also when another process imported or changed a login; never under a recovery. */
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
  /** What is read as it stands there; null while a part of it is not. */
  let begunInventory: readonly Cluster[] | null = null;
  /** What the view was told of last. */
  let toldInventory: readonly Cluster[] | null = null;
  const fleet = (): ClusterSummary[] => {
    followHosts();
    const clusters = parts.inventory.read();
    // Another process, such as the command line beside the open app, may have added or changed some; never under a recovery.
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
    // A reading of one cluster costs the others nothing, however many there are.
    if (clusters !== toldInventory) return tellFleet();
    followHosts();
    const cluster = clusters.find((one) => one.clusterId === clusterId);
    if (cluster !== undefined) parts.announce("cluster:changed", rowNow(cluster));
  };
  return { begin, begun, recovering, followHosts, fleet, tellFleet, tellRead };
}
