import { sentence, type Sentence } from "../../../contract/i18n/message";
import { nameOfPartition, type LogDirectory } from "./answers";
import { nameOf, type KafkaSnapshot } from "./snapshot";
import type { Place, Placed } from "./board";

/** A disk counts as nearly full at this usage, and reassignments never fill it further. */
export const fullShare = 0.85;

/**
 * Lists the active brokers with their available space. Returns a blocker if the space of any broker is unknown, because
 * a full disk takes its replicas offline.
 */
export function placesIn(snapshot: KafkaSnapshot): readonly Place[] | Sentence {
  const { layout } = snapshot;
  if (layout === null) return sentence("kafka/partitions-untold");
  const places: Place[] = [];
  for (const { id, rack } of layout.brokers) {
    const roomBytes = roomOn(snapshot, id);
    if (roomBytes === null) return sentence("kafka/room-untold", { member: nameOf(snapshot, id) });
    places.push({ id, rack, roomBytes });
  }
  return places;
}

function roomOn({ servers }: KafkaSnapshot, id: number): number | null {
  const directories = servers.find(({ nodeId }) => nodeId === id)?.directories;
  return directories?.kind === "value" ? roomOf(directories.value) : null;
}

/**
 * Estimates a broker's usable space from its fullest disk, because Kafka puts a new replica in the directory with the
 * fewest replicas, not the most space. Directories with the same size and usage (to 0.1%) are assumed to share one
 * disk. This may underestimate new disks but never overfills one.
 */
function roomOf(directories: readonly LogDirectory[]): number | null {
  const disks = directories.map(({ disk, hasFailed }) => (hasFailed ? null : disk));
  const known = disks.filter((disk) => disk !== null);
  if (known.length === 0 || known.length < disks.length) return null;
  const rooms = known.map(({ totalBytes, freeBytes }) => freeBytes - totalBytes * (1 - fullShare));
  const apart = new Set(
    known.map(({ totalBytes, freeBytes }) => `${totalBytes} ${Math.round((1000 * freeBytes) / totalBytes)}`),
  );
  return Math.max(0, Math.min(...rooms) * apart.size);
}

/**
 * Lists every partition with the size of its largest replica. A partition for which no broker reports a size counts as
 * empty.
 */
export function placedIn({ partitions, servers }: KafkaSnapshot): readonly Placed[] {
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
export function copiedOf(
  { partitions, servers }: KafkaSnapshot,
  names: readonly string[],
): { readonly copiedBytes: number; readonly bytes: number } {
  const wanted = new Set(names);
  const sizeOn = (id: number, topic: string, index: number): number => {
    const directories = servers.find(({ nodeId }) => nodeId === id)?.directories;
    const told = directories?.kind === "value" ? directories.value : [];
    return told.reduce((sum, { sizes }) => sum + (sizes.get(topic)?.get(index) ?? 0), 0);
  };
  let [copiedBytes, bytes] = [0, 0];
  for (const partition of partitions) {
    if (!wanted.has(nameOfPartition(partition))) continue;
    const { topic, index, leader, replicas, inSync } = partition;
    const size = sizeOn(leader, topic, index);
    for (const id of replicas.filter((one) => !inSync.includes(one))) {
      copiedBytes += Math.min(size, sizeOn(id, topic, index));
      bytes += size;
    }
  }
  return { copiedBytes, bytes };
}

/** Formats a placement as it is stored in a condition: `orders-0:2,3 orders-1:3,1`. */
export function placementText(
  partitions: readonly { readonly topic: string; readonly index: number; readonly replicas: readonly number[] }[],
): string {
  return partitions.map((one) => `${nameOfPartition(one)}:${one.replicas.join(",")}`).join(" ");
}

/** Parses a placement string into a map from partition name to replica list. */
function wantedBy(placement: string): ReadonlyMap<string, string> {
  return new Map(
    placement.split(" ").map((one) => {
      const colon = one.lastIndexOf(":");
      return [one.slice(0, colon), one.slice(colon + 1)] as const;
    }),
  );
}

/** Lists the partitions that do not match a placement. Partitions that have since been deleted are ignored. */
export function misplaced(
  { partitions }: KafkaSnapshot,
  placement: string,
  isPlaced: (partition: KafkaSnapshot["partitions"][number], replicas: string) => boolean,
): readonly string[] {
  const wanted = wantedBy(placement);
  return partitions.flatMap((partition) => {
    const name = nameOfPartition(partition);
    const replicas = wanted.get(name);
    return replicas === undefined || isPlaced(partition, replicas) ? [] : [name];
  });
}

/** Computes the bytes that each broker would receive for its new replicas under a placement. */
function laidOnEach(snapshot: KafkaSnapshot, placement: string): ReadonlyMap<number, number> {
  const wanted = wantedBy(placement);
  const laid = new Map<number, number>();
  for (const partition of placedIn(snapshot)) {
    const then = wanted.get(nameOfPartition(partition))?.split(",").map(Number) ?? [];
    for (const id of then) if (!partition.replicas.includes(id)) laid.set(id, (laid.get(id) ?? 0) + partition.bytes);
  }
  return laid;
}

/**
 * Returns a blocker if a broker that would receive replicas is inactive or lacks disk space. Other brokers are not
 * checked.
 */
export function whyNoRoom(snapshot: KafkaSnapshot, placement: string): Sentence | null {
  const { layout } = snapshot;
  if (layout === null) return sentence("kafka/partitions-untold");
  for (const [id, bytes] of laidOnEach(snapshot, placement)) {
    const member = nameOf(snapshot, id);
    if (!layout.brokers.some((one) => one.id === id)) return sentence("kafka/does-not-serve", { member });
    const roomBytes = roomOn(snapshot, id);
    if (roomBytes === null) return sentence("kafka/room-untold", { member });
    if (roomBytes < bytes) return sentence("kafka/no-room", { member, bytes, roomBytes });
  }
  return null;
}
