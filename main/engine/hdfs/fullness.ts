import type { DiskPlan } from "./data-node";
import {
  dataNodeMember,
  fileSystemOf,
  type AnyDaemon,
  type DataNode,
  type HdfsSnapshot,
  type NameNode,
} from "./snapshot";

/**
 * The threshold of Hadoop's balancer: a cluster is balanced if every node's utilization is within this many percentage
 * points of the mean.
 */
export const allowedPoints = 10;

/** The space usage of a DataNode, a rack or a volume. */
export interface Store {
  readonly member: string;
  readonly usedBytes: number;
  readonly capacityBytes: number;
  readonly blocks: number;
}

export interface Move {
  readonly from: Store;
  readonly to: Store;
  readonly bytes: number;
}

const sum = (values: readonly number[]): number => values.reduce((one, other) => one + other, 0);

export function together(member: string, stores: readonly Store[]): Store {
  const all = (name: Exclude<keyof Store, "member">): number => sum(stores.map((one) => one[name]));
  return { member, usedBytes: all("usedBytes"), capacityBytes: all("capacityBytes"), blocks: all("blocks") };
}

export function fullness({ usedBytes, capacityBytes }: Store): number {
  return usedBytes / capacityBytes;
}

/** Returns the largest deviation from the mean utilization, in percentage points. */
export function pointsOff(stores: readonly Store[]): number {
  const mean = fullness(together("", stores));
  return 100 * Math.max(0, ...stores.map((one) => Math.abs(fullness(one) - mean)));
}

/**
 * Estimates the minimum moves that bring every store within `points` percentage points of the mean. Hadoop's balancer
 * has no dry run and chooses its own source and target pairs.
 */
export function movesAmong(stores: readonly Store[], points: number): readonly Move[] {
  const [above, below] = [sideOf(stores, points, 1), sideOf(stores, points, -1)];
  const totalBytes = Math.max(...[above, below].map((side) => sum(side.map(({ mustBytes }) => mustBytes))));
  const takers = sharedOut(below, totalBytes);
  const moves: Move[] = [];
  for (const giver of sharedOut(above, totalBytes))
    for (let taker = takers[0]; taker !== undefined && giver.bytes > 0; taker = takers[0]) {
      const bytes = Math.min(giver.bytes, taker.bytes);
      moves.push({ from: giver.store, to: taker.store, bytes });
      giver.bytes -= bytes;
      taker.bytes -= bytes;
      if (taker.bytes === 0) takers.shift();
    }
  return moves;
}

interface Off {
  readonly store: Store;
  /** `mustBytes` brings the store within the threshold; `mayBytes` brings it to the mean. */
  readonly mustBytes: number;
  readonly mayBytes: number;
}

/** Lists the stores above the mean (sign 1) or below it (sign -1), largest deviation first. */
function sideOf(stores: readonly Store[], points: number, sign: 1 | -1): readonly Off[] {
  const mean = fullness(together("", stores));
  return stores
    .map((store) => {
      const mayBytes = Math.round(sign * (store.usedBytes - mean * store.capacityBytes));
      return { store, mayBytes, mustBytes: Math.max(0, Math.round(mayBytes - (store.capacityBytes * points) / 100)) };
    })
    .filter(({ mayBytes }) => mayBytes > 0)
    .sort((one, other) => other.mayBytes - one.mayBytes);
}

/**
 * Assigns each store its required bytes, then assigns the rest of `totalBytes` to the stores farthest from the mean.
 */
function sharedOut(side: readonly Off[], totalBytes: number): { readonly store: Store; bytes: number }[] {
  let restBytes = totalBytes - sum(side.map(({ mustBytes }) => mustBytes));
  return side.flatMap(({ store, mustBytes, mayBytes }) => {
    const bytes = Math.min(mayBytes, mustBytes + restBytes);
    restBytes -= bytes - mustBytes;
    return bytes === 0 ? [] : [{ store, bytes }];
  });
}

export function bytesOf(moves: readonly Move[]): number {
  return sum(moves.map(({ bytes }) => bytes));
}

/** Lists the in-service DataNodes as reported by the active NameNode. */
export function storesOf(
  snapshot: HdfsSnapshot,
): readonly (Store & { readonly rack: string; readonly remainingBytes: number })[] {
  return (fileSystemOf(snapshot)?.dataNodes ?? []).flatMap((node) => {
    const { space, state, blocks, rack } = node;
    if (space === null || blocks === null || space.capacityBytes === 0 || state !== "In Service") return [];
    return [{ member: dataNodeMember(snapshot, node) ?? node.name, ...space, blocks, rack }];
  });
}

/** Returns null if there is no report from an active NameNode. */
export function leftToMoveBytes(snapshot: HdfsSnapshot): number | null {
  return fileSystemOf(snapshot) === null ? null : bytesOf(movesAmong(storesOf(snapshot), allowedPoints));
}

/** Lists a DataNode's volumes of its most unbalanced storage type; empty if the DataNode could not be read. */
export function volumesOf({ member, answer }: DataNode): readonly Store[] {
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
  return kinds.sort((one, other) => pointsOff(other) - pointsOff(one))[0] ?? [];
}

export function diskPlanOf(daemon: AnyDaemon | null): DiskPlan | null {
  return daemon?.kind === "datanode" && daemon.answer.kind === "value" ? daemon.answer.value.diskPlan : null;
}

/** Lists the balancers running on the NameNode hosts. */
export function balancersOf({
  nameNodes,
}: HdfsSnapshot): readonly { readonly beside: NameNode; readonly pid: number }[] {
  return nameNodes.flatMap((beside) => {
    const { balancer } = beside;
    return balancer.kind === "value" && balancer.value.kind === "running" ? [{ beside, pid: balancer.value.pid }] : [];
  });
}
