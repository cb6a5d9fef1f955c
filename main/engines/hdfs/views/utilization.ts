import type { DiskBalancerPlan } from "../reading/data-node";
import {
  findDataNodeMemberName,
  getActiveNameNodeStatus,
  type HdfsDaemon,
  type DataNode,
  type HdfsSnapshot,
  type NameNode,
} from "../snapshot";

/**
 * The threshold of Hadoop's balancer: a cluster is balanced if every node's utilization is within this many percentage
 * points of the mean.
 */
export const balanceThresholdPercent = 10;

/** The space usage of a DataNode, a rack or a volume. */
export interface StorageUsage {
  readonly member: string;
  readonly usedBytes: number;
  readonly capacityBytes: number;
  readonly blocks: number;
}

export interface BlockMove {
  readonly from: StorageUsage;
  readonly to: StorageUsage;
  readonly bytes: number;
}

const sum = (values: readonly number[]): number => values.reduce((one, other) => one + other, 0);

export function sumStorageUsage(member: string, stores: readonly StorageUsage[]): StorageUsage {
  const all = (name: Exclude<keyof StorageUsage, "member">): number => sum(stores.map((one) => one[name]));
  return { member, usedBytes: all("usedBytes"), capacityBytes: all("capacityBytes"), blocks: all("blocks") };
}

export function getUtilization({ usedBytes, capacityBytes }: StorageUsage): number {
  return usedBytes / capacityBytes;
}

/** Returns the largest deviation from the mean utilization, in percentage points. */
export function computeMaxUtilizationDeviation(stores: readonly StorageUsage[]): number {
  const mean = getUtilization(sumStorageUsage("", stores));
  return 100 * Math.max(0, ...stores.map((one) => Math.abs(getUtilization(one) - mean)));
}

/**
 * Estimates the smallest set of data moves that brings every DataNode or volume within `points` percentage points of
 * the mean utilization. Hadoop's balancer has no dry run and may choose different moves.
 */
export function planHdfsBlockMoves(stores: readonly StorageUsage[], points: number): readonly BlockMove[] {
  const [above, below] = [listDeviations(stores, points, 1), listDeviations(stores, points, -1)];
  const totalBytes = Math.max(...[above, below].map((side) => sum(side.map(({ mustBytes }) => mustBytes))));
  const destinations = allocateBytes(below, totalBytes);
  const moves: BlockMove[] = [];
  for (const source of allocateBytes(above, totalBytes))
    for (
      let destination = destinations[0];
      destination !== undefined && source.bytes > 0;
      destination = destinations[0]
    ) {
      const bytes = Math.min(source.bytes, destination.bytes);
      moves.push({ from: source.store, to: destination.store, bytes });
      source.bytes -= bytes;
      destination.bytes -= bytes;
      if (destination.bytes === 0) destinations.shift();
    }
  return moves;
}

interface StoreDeviation {
  readonly store: StorageUsage;
  /**
   * The bytes that must move to bring this DataNode or volume within the balancer's threshold. Moving `mayBytes`
   * instead would bring it all the way to the mean utilization.
   */
  readonly mustBytes: number;
  readonly mayBytes: number;
}

/**
 * Lists the DataNodes or volumes whose utilization is above the mean (`sign` 1) or below it (`sign` -1), largest
 * deviation first.
 */
function listDeviations(stores: readonly StorageUsage[], points: number, sign: 1 | -1): readonly StoreDeviation[] {
  const mean = getUtilization(sumStorageUsage("", stores));
  return stores
    .map((store) => {
      const mayBytes = Math.round(sign * (store.usedBytes - mean * store.capacityBytes));
      return { store, mayBytes, mustBytes: Math.max(0, Math.round(mayBytes - (store.capacityBytes * points) / 100)) };
    })
    .filter(({ mayBytes }) => mayBytes > 0)
    .sort((one, other) => other.mayBytes - one.mayBytes);
}

/**
 * Divides `totalBytes` of data moves among DataNodes or volumes. Each first gets the amount that brings it within the
 * balancer threshold. The rest goes to those farthest from the mean.
 */
function allocateBytes(
  side: readonly StoreDeviation[],
  totalBytes: number,
): { readonly store: StorageUsage; bytes: number }[] {
  let restBytes = totalBytes - sum(side.map(({ mustBytes }) => mustBytes));
  return side.flatMap(({ store, mustBytes, mayBytes }) => {
    const bytes = Math.min(mayBytes, mustBytes + restBytes);
    restBytes -= bytes - mustBytes;
    return bytes === 0 ? [] : [{ store, bytes }];
  });
}

export function sumMovedBytes(moves: readonly BlockMove[]): number {
  return sum(moves.map(({ bytes }) => bytes));
}

/** Lists the in-service DataNodes as reported by the active NameNode. */
export function listDataNodeStorageUsage(
  snapshot: HdfsSnapshot,
): readonly (StorageUsage & { readonly rack: string; readonly remainingBytes: number })[] {
  return (getActiveNameNodeStatus(snapshot)?.dataNodes ?? []).flatMap((node) => {
    const { space, state, blocks, rack } = node;
    if (space === null || blocks === null || space.capacityBytes === 0 || state !== "In Service") return [];
    return [{ member: findDataNodeMemberName(snapshot, node) ?? node.name, ...space, blocks, rack }];
  });
}

/**
 * Estimates how many bytes the HDFS balancer must move to bring every DataNode within `points` percentage points of the
 * mean. Returns null if no active NameNode was read.
 */
export function estimateBytesToMove(snapshot: HdfsSnapshot, points = balanceThresholdPercent): number | null {
  return getActiveNameNodeStatus(snapshot) === null
    ? null
    : sumMovedBytes(planHdfsBlockMoves(listDataNodeStorageUsage(snapshot), points));
}

/**
 * Returns the space usage of a DataNode's volumes, for the storage type (such as DISK or SSD) that is most unbalanced.
 * Returns an empty list if the DataNode could not be read.
 */
export function listVolumeStorageUsage({ member, answer }: DataNode): readonly StorageUsage[] {
  const volumes = (answer.kind === "value" ? answer.value.volumes : [])
    .map(({ directory, kind, usedBytes, freeBytes, blocks }) => ({
      member: `${member} ${directory}`,
      kind,
      usedBytes,
      capacityBytes: usedBytes + freeBytes,
      blocks,
    }))
    .filter(({ capacityBytes }) => capacityBytes > 0);
  const kinds = [...new Set(volumes.map(({ kind }) => kind))].map((kind) => volumes.filter((one) => one.kind === kind));
  return (
    kinds.sort((one, other) => computeMaxUtilizationDeviation(other) - computeMaxUtilizationDeviation(one))[0] ?? []
  );
}

export function getDiskBalancerPlan(daemon: HdfsDaemon | null): DiskBalancerPlan | null {
  return daemon?.kind === "datanode" && daemon.answer.kind === "value" ? daemon.answer.value.diskPlan : null;
}

/** Lists the balancers running on the NameNode hosts. */
export function listRunningBalancers({
  nameNodes,
}: HdfsSnapshot): readonly { readonly nameNode: NameNode; readonly pid: number; readonly points: number }[] {
  return nameNodes.flatMap((nameNode) => {
    const { balancer } = nameNode;
    if (balancer.kind !== "value" || balancer.value.kind !== "running") return [];
    return [{ nameNode, pid: balancer.value.pid, points: balancer.value.thresholdPercent ?? balanceThresholdPercent }];
  });
}
