import { sentence, type Sentence } from "../../../../contract/i18n/message";
import { levelsWeakened, movesFrom, withoutPlace, type Moves } from "../moves";
import { copiesOf } from "../ring";
import { servedKeyspaces, type CassandraSnapshot, type Place, type Spread } from "../snapshot";
import type { OfPlace } from "./ring-checks";

/** Streaming a full disk can take days. */
export const copyMs = 7 * 24 * 3_600_000;

export const identityOf = ({ name, told }: Place): OfPlace => ({ member: name, hostId: told.hostId });

/**
 * Lists the keyspaces, including system keyspaces, that would have fewer nodes than replicas after this node leaves.
 */
export function keyspacesTooWide(snapshot: CassandraSnapshot, { told }: Place): readonly Spread[] {
  const { places, keyspaces } = snapshot;
  const inCentre = places.filter((one) => one.told.dataCentre === told.dataCentre).length;
  return keyspaces.filter(({ replication }) =>
    replication.kind === "by-data-centre"
      ? inCentre <= (replication.copies.get(told.dataCentre) ?? 0)
      : places.length <= copiesOf(replication),
  );
}

/** Warns about keyspaces with a single replica, because the dead node's part of their data is lost. */
export function rowsLost(snapshot: CassandraSnapshot, member: string): readonly Sentence[] {
  const keyspaces = servedKeyspaces(snapshot)
    .filter(({ replication }) => copiesOf(replication) === 1)
    .map(({ name }) => name)
    .join(", ");
  return keyspaces === "" ? [] : [sentence("cassandra/warning.rows-lost", { member, keyspaces })];
}

/**
 * Previews a node leaving the ring: how much data is streamed and to which nodes, how fault tolerance drops, and which
 * receivers lack disk space.
 */
export function leavingPreview(
  snapshot: CassandraSnapshot,
  place: Place,
): { readonly warnings: readonly Sentence[]; readonly objections: readonly Sentence[] } {
  const after = withoutPlace(snapshot, place);
  const moves = movesFrom(snapshot, place, after);
  const weaker = levelsWeakened(snapshot, after);
  return {
    warnings: [
      copiedText(moves, place.name),
      ...roomUnread(moves.receivers.filter(({ name }) => roomOf(snapshot, name) === null).map(({ name }) => name)),
      ...(weaker.length === 0 ? [] : [sentence("cassandra/warning.fewer-may-fail", { levels: weaker.join(", ") })]),
    ],
    objections: moves.receivers.flatMap(({ name, bytes }) => noRoomFor(snapshot, name, bytes)),
  };
}

function copiedText({ rangeCount: ranges, bytes, receivers: [most] }: Moves, member: string): Sentence {
  if (most === undefined) return sentence("cassandra/warning.nothing-copied", { member });
  return bytes === null || most.bytes === null
    ? sentence("cassandra/warning.copies-ranges", { ranges, most: most.name })
    : sentence("cassandra/warning.copies", { ranges, bytes, most: most.name, mostBytes: most.bytes });
}

/** Returns the free space on the node's data disk, or null if it was not read. */
function roomOf({ places }: CassandraSnapshot, member: string): number | null {
  const storage = places.find(({ name }) => name === member)?.node?.readings.storage;
  return storage?.kind === "value" ? (storage.value.directories[0]?.availableBytes ?? null) : null;
}

/** Warns about members whose free disk space is unknown, because it cannot be assumed to be sufficient. */
export function roomUnread(members: readonly string[]): readonly Sentence[] {
  return members.length === 0 ? [] : [sentence("cassandra/warning.room-unread", { members: members.join(", ") })];
}

function noRoomFor(snapshot: CassandraSnapshot, member: string, neededBytes: number | null): readonly Sentence[] {
  const availableBytes = roomOf(snapshot, member);
  return neededBytes === null || availableBytes === null || availableBytes >= neededBytes
    ? []
    : [sentence("cassandra/no-room", { member, availableBytes, neededBytes })];
}
