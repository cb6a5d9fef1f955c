import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { lacksDiskSizes } from "./disk-space";
import { formatPartitionName, type LogDirectory } from "../../reading/parsers";
import { getServerName, type KafkaSnapshot } from "../../snapshot";
import type { BrokerCapacity, PartitionPlacement } from "./placement-model";

/** A disk counts as nearly full at this usage, and reassignments never fill it further. */
export const maxDiskUsageShare = 0.85;

/**
 * Lists the active brokers with their available space. Returns an error message instead if any broker's space is
 * unknown, because filling a disk would take its replicas offline.
 */
export function listBrokerCapacities(
  snapshot: KafkaSnapshot,
  /**
   * Before Kafka 3.3, disk space is read only for recoveries. For an `offer`, such a broker counts as having room, and
   * the plan makes the real check.
   */
  purpose: "offer" | "plan",
): readonly BrokerCapacity[] | Message {
  const { layout, servers } = snapshot;
  if (layout === null) return createMessage("kafka/partitions-untold");
  const brokers: BrokerCapacity[] = [];
  for (const { id, rack } of layout.brokers) {
    const directories = servers.find(({ nodeId }) => nodeId === id)?.directories;
    const isReadLater = purpose === "offer" && directories !== undefined && lacksDiskSizes(directories);
    const freeBytes = isReadLater ? Number.MAX_SAFE_INTEGER : getBrokerCapacityBytes(snapshot, id);
    if (typeof freeBytes !== "number") return freeBytes;
    brokers.push({ id, rack, roomBytes: freeBytes });
  }
  return brokers;
}

function getBrokerCapacityBytes(snapshot: KafkaSnapshot, id: number): number | Message {
  const unknown = createMessage("kafka/room-untold", { member: getServerName(snapshot, id) });
  const { directories, diskSpace } = snapshot.servers.find(({ nodeId }) => nodeId === id) ?? {};
  if (directories?.kind !== "value" || diskSpace === undefined) return unknown;
  if (diskSpace.kind !== "value" && diskSpace.reason.code === "kafka/df-failed") return diskSpace.reason;
  const disks =
    diskSpace.kind === "value"
      ? diskSpace.value
      : directories.value.map(({ disk, hasFailed }) => (hasFailed ? null : disk));
  return computeCapacityBytes(disks) ?? unknown;
}

/**
 * Estimates how many more bytes a broker can store. Every disk is assumed to have only as much free space as the
 * fullest one, because Kafka ignores free space when it picks a log directory. Directories that report the same size
 * and usage (within 0.1%) are assumed to share one disk.
 */
function computeCapacityBytes(disks: readonly LogDirectory["disk"][]): number | null {
  const known = disks.filter((disk) => disk !== null);
  if (known.length === 0 || known.length < disks.length) return null;
  const usableBytes = known.map(({ totalBytes, freeBytes }) => freeBytes - totalBytes * (1 - maxDiskUsageShare));
  const apart = new Set(
    known.map(({ totalBytes, freeBytes }) => `${totalBytes} ${Math.round((1000 * freeBytes) / totalBytes)}`),
  );
  return Math.max(0, Math.min(...usableBytes) * apart.size);
}

/**
 * Lists every partition with the size of its largest replica. A partition for which no broker reports a size counts as
 * empty.
 */
export function listPartitionPlacements({ partitions, servers }: KafkaSnapshot): readonly PartitionPlacement[] {
  const largest = new Map<string, Map<number, number>>();
  for (const { directories } of servers)
    for (const { sizes } of directories.kind === "value" ? directories.value : [])
      for (const [topic, own] of sizes) {
        const known = largest.get(topic) ?? new Map<number, number>();
        largest.set(topic, known);
        for (const [index, size] of own) if (size > (known.get(index) ?? 0)) known.set(index, size);
      }
  return partitions.map(({ topic, index, replicas }) => ({
    topic,
    index,
    replicas,
    bytes: largest.get(topic)?.get(index) ?? 0,
  }));
}

/** Returns the bytes copied so far and the total bytes to copy for the out-of-sync replicas of the named partitions. */
export function computeReplicaCopyProgress(
  { partitions, servers }: KafkaSnapshot,
  names: readonly string[],
): { readonly copiedBytes: number; readonly bytes: number } {
  const requested = new Set(names);
  const getReplicaSize = (id: number, topic: string, index: number): number => {
    const directories = servers.find(({ nodeId }) => nodeId === id)?.directories;
    const logDirectories = directories?.kind === "value" ? directories.value : [];
    return logDirectories.reduce((sum, { sizes }) => sum + (sizes.get(topic)?.get(index) ?? 0), 0);
  };
  let [copiedBytes, bytes] = [0, 0];
  for (const partition of partitions) {
    if (!requested.has(formatPartitionName(partition))) continue;
    const { topic, index, leader, replicas, inSync } = partition;
    const size = getReplicaSize(leader, topic, index);
    for (const id of replicas.filter((one) => !inSync.includes(one))) {
      copiedBytes += Math.min(size, getReplicaSize(id, topic, index));
      bytes += size;
    }
  }
  return { copiedBytes, bytes };
}

/**
 * Formats partitions and their replica broker IDs as a string such as `orders-0:2,3 orders-1:3,1`, for use as a
 * parameter of a recovery step's precondition or postcondition.
 */
export function formatReplicaPlacement(
  partitions: readonly { readonly topic: string; readonly index: number; readonly replicas: readonly number[] }[],
): string {
  return partitions.map((one) => `${formatPartitionName(one)}:${one.replicas.join(",")}`).join(" ");
}

/** Parses a string such as `orders-0:2,3 orders-1:3,1` into a map from partition name to replica broker IDs. */
function parsePlacement(placement: string): ReadonlyMap<string, string> {
  return new Map(
    placement.split(" ").map((one) => {
      const colon = one.lastIndexOf(":");
      return [one.slice(0, colon), one.slice(colon + 1)] as const;
    }),
  );
}

/**
 * Lists the partitions whose replicas do not match the expected assignment in `placement`. Deleted partitions are
 * ignored.
 */
export function listMisplacedPartitions(
  { partitions }: KafkaSnapshot,
  placement: string,
  isPlaced: (partition: KafkaSnapshot["partitions"][number], replicas: string) => boolean,
): readonly string[] {
  const requested = parsePlacement(placement);
  return partitions.flatMap((partition) => {
    const name = formatPartitionName(partition);
    const replicas = requested.get(name);
    return replicas === undefined || isPlaced(partition, replicas) ? [] : [name];
  });
}

/** Computes how many bytes each broker must receive to reach the replica assignment in `placement`. */
function computeIncomingBytes(snapshot: KafkaSnapshot, placement: string): ReadonlyMap<number, number> {
  const requested = parsePlacement(placement);
  const incomingBytes = new Map<number, number>();
  for (const partition of listPartitionPlacements(snapshot)) {
    const after = requested.get(formatPartitionName(partition))?.split(",").map(Number) ?? [];
    for (const id of after)
      if (!partition.replicas.includes(id)) incomingBytes.set(id, (incomingBytes.get(id) ?? 0) + partition.bytes);
  }
  return incomingBytes;
}

/**
 * Returns an error message if a broker that would receive replicas is inactive or lacks disk space, otherwise null.
 * Brokers that receive nothing are not checked.
 */
export function checkDiskSpaceForPlacement(snapshot: KafkaSnapshot, placement: string): Message | null {
  const { layout } = snapshot;
  if (layout === null) return createMessage("kafka/partitions-untold");
  for (const [id, bytes] of computeIncomingBytes(snapshot, placement)) {
    const member = getServerName(snapshot, id);
    if (!layout.brokers.some((one) => one.id === id)) return createMessage("kafka/does-not-serve", { member });
    const freeBytes = getBrokerCapacityBytes(snapshot, id);
    if (typeof freeBytes !== "number") return freeBytes;
    if (freeBytes < bytes) return createMessage("kafka/no-room", { member, bytes, roomBytes: freeBytes });
  }
  return null;
}
