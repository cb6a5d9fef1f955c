import type { ListedDataNode } from "./name-node";
import { activeOf, dataNodeMember, fileSystemOf, silentWatchMs, type HdfsSnapshot, type DataNode } from "./snapshot";

/** DataNodes whose replicas cannot be read. One that was emptied first may be switched off, and is not among them. */
interface Away {
  /** Also those that the NameNode still waits for. */
  readonly all: readonly string[];
  /** Those whose replicas it counts as if they were there, so that its numbers of blocks tell nothing of them. */
  readonly counted: readonly string[];
}

const found = new WeakMap<HdfsSnapshot, Away>();

export function dataNodesAway(snapshot: HdfsSnapshot): Away {
  // Each DataNode that is offered a restart asks for it.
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

/** It is listed as dead at once, and its replicas are struck off at the NameNode's next look, up to half as long again. In maintenance never. */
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
