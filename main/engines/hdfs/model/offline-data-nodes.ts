import type { ReportedDataNodeStatus } from "../reading/name-node";
import {
  findActiveNameNode,
  findDataNodeMemberName,
  getActiveNameNodeStatus,
  dataNodeHeartbeatWarningMs,
  type HdfsSnapshot,
  type DataNode,
} from "../snapshot";
import { mayBeDownUnnoticed } from "../../shared/health/failed-readings";
import { memoizeByObject } from "../../shared/memoize";

/**
 * DataNodes whose replicas cannot be read. Decommissioned DataNodes are excluded, because they are safe to shut down.
 */
interface OfflineDataNodes {
  /** All offline DataNodes, including those that the NameNode has not yet declared dead. */
  readonly all: readonly string[];
  /**
   * Offline DataNodes whose replicas the NameNode still counts as live, so its block counters do not yet reflect the
   * outage.
   */
  readonly counted: readonly string[];
  /** Other DataNodes that may be offline: they do not respond, and the reading of their process failed. */
  readonly unconfirmed: readonly string[];
}

/** Cached, because the restart check of every DataNode needs it. */
export const getOfflineDataNodes = memoizeByObject(findOfflineDataNodes);

function findOfflineDataNodes(snapshot: HdfsSnapshot): OfflineDataNodes {
  const collectNames = (is: (one: ReportedDataNodeStatus) => boolean): ReadonlySet<string> =>
    new Set(
      (getActiveNameNodeStatus(snapshot)?.dataNodes ?? [])
        .filter(is)
        .map((one) => findDataNodeMemberName(snapshot, one) ?? one.name),
    );
  const unresponsive = collectNames(({ isDead, silentMs }) => isDead || silentMs >= dataNodeHeartbeatWarningMs);
  const decommissioned = collectNames(({ state }) => state === "Decommissioned");
  const discounted = collectNames((one) => areReplicasDiscounted(snapshot, one));
  const down = snapshot.dataNodes.filter(
    ({ memberState }) => memberState.kind === "stopped" || memberState.kind === "hung",
  );
  const all = [...new Set([...unresponsive, ...down.map(({ member }) => member)])].filter(
    (one) => !decommissioned.has(one),
  );
  const unconfirmed = snapshot.dataNodes
    .filter((one) => mayBeDownUnnoticed(one, one.liveness))
    .map(({ member }) => member)
    .filter((one) => !unresponsive.has(one) && !decommissioned.has(one));
  return { all, counted: all.filter((one) => !discounted.has(one)), unconfirmed };
}

/**
 * Returns true if the NameNode has stopped counting this DataNode's replicas as available. That happens at the
 * NameNode's next heartbeat check after it declares the DataNode dead, which can be half the DataNode timeout later.
 * Replicas on a DataNode in maintenance are always counted.
 */
function areReplicasDiscounted(snapshot: HdfsSnapshot, { isDead, silentMs, state }: ReportedDataNodeStatus): boolean {
  const [active, view] = [findActiveNameNode(snapshot), getActiveNameNodeStatus(snapshot)];
  if (active === null || view === null || !isDead || state.includes("Maintenance")) return false;
  return view.blocks.lowRedundancy > 0 || silentMs > 2 * active.memberConfig.settings.deadAfterMs;
}

/**
 * Lists the DataNodes that the active NameNode considers live, excluding those whose process is known to be stopped or
 * hung.
 */
export function listServingDataNodes(snapshot: HdfsSnapshot): readonly ReportedDataNodeStatus[] {
  const isDown = (one: ReportedDataNodeStatus): boolean =>
    ["stopped", "hung"].includes(
      snapshot.byMember.get(findDataNodeMemberName(snapshot, one) ?? "")?.memberState.kind ?? "",
    );
  return (getActiveNameNodeStatus(snapshot)?.dataNodes ?? []).filter((one) => !one.isDead && !isDown(one));
}

/**
 * Returns the cluster ID stored in a stopped DataNode's data directories if it differs from the active NameNode's.
 * Returns null if any directory has the matching ID.
 */
export function findMismatchedClusterId(snapshot: HdfsSnapshot, { memberState, storedIds }: DataNode): string | null {
  const clusterId = getActiveNameNodeStatus(snapshot)?.clusterId;
  if (clusterId === undefined || memberState.kind !== "stopped" || storedIds?.kind !== "value") return null;
  return storedIds.value.includes(clusterId) ? null : (storedIds.value[0] ?? null);
}
