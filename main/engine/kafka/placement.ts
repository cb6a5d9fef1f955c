import { sentence, type Sentence } from "../../../contract/i18n/message";
import { nameOfPartition, type LogDirectory } from "./answers";
import { nameOf, type KafkaSnapshot } from "./snapshot";
import type { Place, Placed } from "./board";

/** From here on a disk is called nearly full, so nothing is laid on it beyond that. */
export const fullShare = 0.85;

/** The brokers in service with the room they have, or why that is not known of all of them: a disk that fills up takes its replicas with it. */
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
 * Kafka lays a new replica into the directory with the fewest, not into the emptiest, so the fullest one counts for all. Directories whose disks
 * are alike to a thousandth are taken for parts of one disk: that may be too careful with new disks, and never fills one up.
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

/** Every partition with the size of its largest copy; one that no broker tells a size of counts as empty, as it is on all that were read. */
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

/** How much of these partitions lies on brokers that are still copying them, and how much there is to copy. */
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

/** As a condition keeps it: `orders-0:2,3 orders-1:3,1`. */
export function placementText(
  partitions: readonly { readonly topic: string; readonly index: number; readonly replicas: readonly number[] }[],
): string {
  return partitions.map((one) => `${nameOfPartition(one)}:${one.replicas.join(",")}`).join(" ");
}

/** The replicas by the name of the partition. */
function wantedBy(placement: string): ReadonlyMap<string, string> {
  return new Map(
    placement.split(" ").map((one) => {
      const colon = one.lastIndexOf(":");
      return [one.slice(0, colon), one.slice(colon + 1)] as const;
    }),
  );
}

/** Partitions that are not where a placement has them; one that was deleted since is nowhere, and needs no place. */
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

/** What a placement lays on each broker that has no copy yet. */
function laidOnEach(snapshot: KafkaSnapshot, placement: string): ReadonlyMap<number, number> {
  const wanted = wantedBy(placement);
  const laid = new Map<number, number>();
  for (const partition of placedIn(snapshot)) {
    const then = wanted.get(nameOfPartition(partition))?.split(",").map(Number) ?? [];
    for (const id of then) if (!partition.replicas.includes(id)) laid.set(id, (laid.get(id) ?? 0) + partition.bytes);
  }
  return laid;
}

/** Why a placement may not be copied now: a broker that is to get copies is out of service, or its disks have filled up. The others do not matter. */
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
