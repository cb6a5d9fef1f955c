import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../contract/model/warning";
import {
  listKeyspacesLosingFaultTolerance,
  estimateStreaming,
  simulateNodeRemoval,
  type StreamingEstimate,
} from "../model/moves";
import { getReplicationFactor } from "../model/ring";
import {
  listKeyspacesUsedByClients,
  unknownTokenOwnershipMessage,
  type CassandraSnapshot,
  type RingMember,
  type DistributedKeyspace,
} from "../snapshot";
import type { NodeNameAndHostId } from "./ring-checks";

/** The timeout for streaming a node's data when it leaves or is replaced. Streaming a full disk can take days. */
export const streamingTimeoutMs = 7 * 24 * 3_600_000;

export const getNodeIdentity = ({ name, details }: RingMember): NodeNameAndHostId => ({
  member: name,
  hostId: details.hostId,
});

/** Returns a blocker if the ring or the keyspaces were not read, because both decide which rows lose a replica. */
export function listUnknownPlacementBlockers({ ring, keyspaces }: CassandraSnapshot): readonly Message[] {
  if (ring === null) return [unknownTokenOwnershipMessage];
  // Cassandra always has system keyspaces, so an empty list means that the keyspaces could not be read.
  return keyspaces.length === 0 ? [createMessage("cassandra/table.keyspaces.empty")] : [];
}

/**
 * Lists the keyspaces, including system keyspaces, that would have fewer nodes than replicas after this node leaves.
 */
export function listKeyspacesLeftUnderreplicated(
  snapshot: CassandraSnapshot,
  { details }: RingMember,
): readonly DistributedKeyspace[] {
  const { ringMembers, keyspaces } = snapshot;
  const inCentre = ringMembers.filter((one) => one.details.dataCentre === details.dataCentre).length;
  return keyspaces.filter(({ replication }) =>
    replication.kind === "by-data-centre"
      ? inCentre <= (replication.copies.get(details.dataCentre) ?? 0)
      : ringMembers.length <= getReplicationFactor(replication),
  );
}

/**
 * Returns a data loss warning if any keyspace has a replication factor of 1, because the dead node held the only copy
 * of some of its rows.
 */
export function listDataLossWarnings(snapshot: CassandraSnapshot, member: string): readonly Message[] {
  const keyspaces = listKeyspacesUsedByClients(snapshot)
    .filter(({ replication }) => getReplicationFactor(replication) === 1)
    .map(({ name }) => name)
    .join(", ");
  return keyspaces === "" ? [] : [createMessage("cassandra/warning.rows-lost", { member, keyspaces })];
}

/**
 * Previews a node leaving the ring: how much data is streamed and to which nodes, how fault tolerance drops, and which
 * receivers lack disk space.
 */
export function previewNodeRemoval(
  snapshot: CassandraSnapshot,
  ringMember: RingMember,
): { readonly warnings: readonly Warning[]; readonly blockers: readonly Message[] } {
  const after = simulateNodeRemoval(snapshot, ringMember);
  const moves = estimateStreaming(snapshot, ringMember, after);
  const weaker = listKeyspacesLosingFaultTolerance(snapshot, after);
  return {
    warnings: [
      describeStreamingEstimate(moves, ringMember.name),
      ...listUnknownDiskSpaceWarnings(
        moves.receivers.filter(({ name }) => getFreeBytes(snapshot, name) === null).map(({ name }) => name),
      ),
      ...(weaker.length === 0
        ? []
        : [
            createWarning("cassandra/warning.fewer-may-fail", ["some-clients-refused on-failure"], {
              levels: weaker.join(", "),
            }),
          ]),
    ],
    blockers: moves.receivers.flatMap(({ name, bytes }) => listDiskSpaceBlockers(snapshot, name, bytes)),
  };
}

function describeStreamingEstimate(
  { rangeCount: ranges, bytes, receivers: [largestReceiver] }: StreamingEstimate,
  member: string,
): Warning {
  if (largestReceiver === undefined) return createWarning("cassandra/warning.nothing-copied", [], { member });
  return bytes === null || largestReceiver.bytes === null
    ? createWarning("cassandra/warning.copies-ranges", [], { ranges, most: largestReceiver.name })
    : createWarning("cassandra/warning.copies", [], {
        ranges,
        bytes,
        most: largestReceiver.name,
        mostBytes: largestReceiver.bytes,
      });
}

/** Returns the free space on the node's data disk, or null if it was not read. */
function getFreeBytes({ ringMembers }: CassandraSnapshot, member: string): number | null {
  const storage = ringMembers.find(({ name }) => name === member)?.node?.readings.storage;
  return storage?.kind === "value" ? (storage.value.directories[0]?.availableBytes ?? null) : null;
}

/** Returns a warning that names the members whose free disk space could not be read, or nothing if there are none. */
export function listUnknownDiskSpaceWarnings(members: readonly string[]): readonly Warning[] {
  return members.length === 0
    ? []
    : [
        createWarning("cassandra/warning.room-unread", ["some-clients-refused unchecked"], {
          members: members.join(", "),
        }),
      ];
}

function listDiskSpaceBlockers(
  snapshot: CassandraSnapshot,
  member: string,
  neededBytes: number | null,
): readonly Message[] {
  const availableBytes = getFreeBytes(snapshot, member);
  return neededBytes === null || availableBytes === null || availableBytes >= neededBytes
    ? []
    : [createMessage("cassandra/no-room", { member, availableBytes, neededBytes })];
}
