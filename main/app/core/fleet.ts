import { downgradeStaleHealthLevel } from "../../../contract/logic/level";
import type { ClusterSummary } from "../../../contract/model/assessment";
import type { Cluster } from "../../../contract/model/inventory";
import { findActiveMute } from "../../reporting/alerts/mutes";
import { applyImportedLogin, getSavedLogins } from "../../fleet/inventory/logins";
import { createSummaryCache } from "../../fleet/inventory/summary";
import type { EventName, EventPayload } from "../../../contract/ipc/channels";
import type { ImportedHost } from "../../../contract/model/hosts";
import type { Mute } from "../../../contract/model/mutes";
import type { Clock } from "../../base/clock";
import type { Monitor } from "../../monitor/poll/monitor";
import type { RecoveryRunner } from "../../recovery/runner/runner";
import type { SshConnectionPool } from "../../remote/ssh/access";
import type { StoredDocument } from "../../base/store/state";
import type { FleetManager } from "../../services";

interface FleetDeps {
  readonly inventory: StoredDocument<Cluster[]>;
  readonly hosts: StoredDocument<ImportedHost[]>;
  readonly mutes: StoredDocument<Mute[]>;
  readonly clock: Clock;
  readonly access: Pick<SshConnectionPool, "know">;
  readonly monitor: Pick<Monitor, "add" | "remove" | "latest">;
  readonly runner: Pick<RecoveryRunner, "isRecoveryActive" | "openRun">;
  readonly announce: <N extends EventName>(name: N, payload: EventPayload<N>) => void;
  /** Called with the summary rows of all clusters when a level or the list changes, and regularly while polls finish. */
  readonly onPublished: (rows: readonly ClusterSummary[]) => void;
}

/** Another cluster's row can become stale without a poll of its own. */
const summaryIntervalMs = 2_000;

export function createFleetManager(deps: FleetDeps): FleetManager {
  /** Maps each cluster ID to the serialized configuration that the cluster is being polled with. */
  const polled = new Map<string, string>();
  const serializeConfig = ({ name, members, readsShapes }: Cluster): string =>
    JSON.stringify([name, members, readsShapes]);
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
  const startPolling = (cluster: Cluster): void => {
    polled.set(cluster.clusterId, serializeConfig(cluster));
    const logins = getCurrentLogins();
    for (const { node, login } of cluster.nodes)
      deps.access.know(node, applyImportedLogin(deps.hosts.read(), logins.get(node) ?? login));
    deps.monitor.add(cluster);
  };
  const findRecovering = (): Cluster | null =>
    deps.inventory.read().find(({ clusterId }) => deps.runner.isRecoveryActive(clusterId)) ?? null;
  let lastSynced = { hosts: deps.hosts.read(), clusters: deps.inventory.read() };
  const syncLogins = (): void => {
    const now = { hosts: deps.hosts.read(), clusters: deps.inventory.read() };
    if ((now.hosts === lastSynced.hosts && now.clusters === lastSynced.clusters) || findRecovering() !== null) return;
    lastSynced = now;
    for (const [node, login] of getSavedLogins(now.clusters))
      deps.access.know(node, applyImportedLogin(now.hosts, login));
  };
  const getCachedSummary = createSummaryCache();
  const buildRow = (cluster: Cluster, mutes = deps.mutes.read()): ClusterSummary =>
    getCachedSummary(
      cluster,
      deps.monitor.latest(cluster.clusterId),
      deps.runner.openRun(cluster.clusterId)?.runId ?? null,
      findActiveMute(mutes, cluster.clusterId, deps.clock.nowMs()),
    );
  const listRows = (): ClusterSummary[] => {
    const mutes = deps.mutes.read();
    return deps.inventory.read().map((cluster) => buildRow(cluster, mutes));
  };
  /**
   * The list of saved clusters that is currently being polled. Null while a change to that list is waiting for a
   * recovery to end.
   */
  let appliedInventory: readonly Cluster[] | null = null;
  /** The inventory that was last sent to the UI. */
  let emittedInventory: readonly Cluster[] | null = null;
  let publishedRows = new Map<string, ClusterSummary>();
  let summarizedAtMs = 0;
  const syncInventory = (): void => {
    syncLogins();
    const clusters = deps.inventory.read();
    const changed = clusters.filter((one) => polled.get(one.clusterId) !== serializeConfig(one));
    const free = changed.filter(({ clusterId }) => !deps.runner.isRecoveryActive(clusterId));
    free.forEach(startPolling);
    appliedInventory = free.length === changed.length ? clusters : null;
  };
  const publish = (): void => {
    syncInventory();
    const rows = listRows();
    emittedInventory = appliedInventory;
    publishedRows = new Map(rows.map((row) => [row.clusterId, row]));
    deps.onPublished(rows);
    deps.announce("fleet:changed", rows);
  };
  const publishCluster = (clusterId: string): void => {
    const clusters = deps.inventory.read();
    // Send all clusters to the UI only if the list of saved clusters changed. Otherwise the cost of each poll would
    // grow with the number of clusters.
    if (clusters === emittedInventory) syncLogins();
    else publish();
    const cluster = clusters.find((one) => one.clusterId === clusterId);
    // A cluster whose settings have just changed has no result until its next poll.
    if (cluster === undefined || deps.monitor.latest(clusterId) === null) return;
    const row = buildRow(cluster);
    const [before, nowMs] = [publishedRows.get(clusterId), deps.clock.nowMs()];
    publishedRows.set(clusterId, row);
    const isSame = before && downgradeStaleHealthLevel(before, nowMs) === downgradeStaleHealthLevel(row, nowMs);
    if (isSame !== true || Math.abs(nowMs - summarizedAtMs) >= summaryIntervalMs) {
      summarizedAtMs = nowMs;
      deps.onPublished([...publishedRows.values()]);
    }
    deps.announce("cluster:changed", row);
  };
  return {
    startPolling,
    stopPolling: (clusterId) => {
      deps.monitor.remove(clusterId);
      polled.delete(clusterId);
    },
    isPolled: (clusterId) => polled.has(clusterId),
    listHosts: () =>
      deps.inventory.read().map(({ clusterId, nodes }) => ({ clusterId, nodes: nodes.map(({ node }) => node) })),
    findRecovering,
    syncLogins,
    syncInventory,
    listRows,
    publish,
    publishCluster,
  };
}
