import type { ListedDataNode } from "./name-node";
import { activeOf, dataNodeMember, fileSystemOf, silentWatchMs, type HdfsSnapshot, type DataNode } from "./snapshot";

/**
 * DataNodes whose replicas cannot be read. Decommissioned DataNodes are excluded, because they are safe to shut down.
 */
interface Away {
  /** All offline DataNodes, including those that the NameNode has not yet declared dead. */
  readonly all: readonly string[];
  /**
   * Offline DataNodes whose replicas the NameNode still counts as live, so its block counters do not yet reflect the
   * outage.
   */
  readonly counted: readonly string[];
}

const found = new WeakMap<HdfsSnapshot, Away>();

export function dataNodesAway(snapshot: HdfsSnapshot): Away {
  // The result is cached because the restart check of every DataNode needs it.
  const away = found.get(snapshot) ?? findAway(snapshot);
  found.set(snapshot, away);
  return away;
}

function findAway(snapshot: HdfsSnapshot): Away {
  const named = (is: (one: ListedDataNode) => boolean): ReadonlySet<string> =>
    new Set(
      (fileSystemOf(snapshot)?.dataNodes ?? []).filter(is).map((one) => dataNodeMember(snapshot, one) ?? one.name),
    );
  const silent = named(({ isDead, silentMs }) => isDead || silentMs >= silentWatchMs);
  const emptied = named(({ state }) => state === "Decommissioned");
  const writtenOff = named((one) => isWrittenOff(snapshot, one));
  const gone = snapshot.dataNodes.filter(({ standing }) => standing.kind === "stopped" || standing.kind === "hung");
  const all = [...new Set([...silent, ...gone.map(({ member }) => member)])].filter((one) => !emptied.has(one));
  return { all, counted: all.filter((one) => !writtenOff.has(one)) };
}

/**
 * Returns true if the NameNode has stopped counting this DataNode's replicas. A DataNode is listed as dead as soon as
 * it times out, but its replicas are removed only at the NameNode's next heartbeat check, up to half the timeout later.
 * Replicas of a DataNode in maintenance are never removed.
 */
function isWrittenOff(snapshot: HdfsSnapshot, { isDead, silentMs, state }: ListedDataNode): boolean {
  const [active, view] = [activeOf(snapshot), fileSystemOf(snapshot)];
  if (active === null || view === null || !isDead || state.includes("Maintenance")) return false;
  return view.blocks.lowRedundancy > 0 || silentMs > 2 * active.site.settings.deadAfterMs;
}

/** DataNodes that the active NameNode lists as live and whose hosts do not show them to be stopped or hung. */
export function listServingDataNodes(snapshot: HdfsSnapshot): readonly ListedDataNode[] {
  const isDown = (one: ListedDataNode): boolean =>
    ["stopped", "hung"].includes(snapshot.byMember.get(dataNodeMember(snapshot, one) ?? "")?.standing.kind ?? "");
  return (fileSystemOf(snapshot)?.dataNodes ?? []).filter((one) => !one.isDead && !isDown(one));
}

/** The cluster ID in a stopped DataNode's directories, if none of them belongs to the active NameNode's cluster. */
export function findForeignClusterId(snapshot: HdfsSnapshot, { standing, storedIds }: DataNode): string | null {
  const clusterId = fileSystemOf(snapshot)?.clusterId;
  if (clusterId === undefined || standing.kind !== "stopped" || storedIds?.kind !== "value") return null;
  return storedIds.value.includes(clusterId) ? null : (storedIds.value[0] ?? null);
}
