import type { SlotMap } from "../../../../contract/model/consistency";
import { createMessage } from "../../../../contract/i18n/message";
import { findGossipDataSizeBytes } from "../model/moves";
import { getReplicationFactor, computeEffectiveOwnership, type Ring } from "../model/ring";
import {
  listKeyspacesUsedByClients,
  type CassandraSnapshot,
  type RingMember,
  type DistributedKeyspace,
} from "../snapshot";

/** The number of slots into which the ring is divided for drawing. */
const ringSlotCount = 10_000;
/**
 * The maximum number of token ranges drawn individually. In a larger ring, each node's ranges are merged into one
 * segment.
 */
const maxDrawnRanges = 360;

/**
 * Builds the map of primary token ownership, with previews of how much data would move if a node joined, left or was
 * replaced.
 */
export function buildRingMap(snapshot: CassandraSnapshot, ring: Ring): SlotMap {
  const { ringMembers, nodes } = snapshot;
  return {
    name: "cassandra/map.ring",
    isShare: true,
    slotCount: ringSlotCount,
    owners: (ring.ranges.length > maxDrawnRanges ? layOutByNode(ring) : layOutByToken(ring)).map((ranges, at) => ({
      owner: ringMembers[at]?.name ?? "",
      ranges,
    })),
    marks: [],
    whatIf: previewTopologyChanges(snapshot, ring),
    complete: nodes.some(({ local }) => local.kind === "value"),
    evidence: nodes.map(({ readings: { peers } }) => peers.evidence.id),
  };
}

type Ranges = SlotMap["owners"][number]["ranges"];

function layOutByToken({ nodes, ranges }: Ring): readonly Ranges[] {
  const owned: Ranges[] = nodes.map(() => []);
  // The position on the drawn ring at which the next token range starts. Position 0 is the highest token, because the
  // ring's first range starts there and wraps around.
  let from = 0;
  for (const { owner, share } of ranges) {
    const to = from + share * ringSlotCount;
    if (Math.round(to) > Math.round(from)) owned[owner]?.push({ from: Math.round(from), to: Math.round(to) - 1 });
    from = to;
  }
  return owned;
}

function layOutByNode({ nodes, ranges }: Ring): readonly Ranges[] {
  const shares = nodes.map(() => 0);
  for (const { owner, share } of ranges) shares[owner] = (shares[owner] ?? 0) + share;
  let from = 0;
  return shares.map((share) => {
    const to = from + share * ringSlotCount;
    const range = { from: Math.round(from), to: Math.max(Math.round(from), Math.round(to) - 1) };
    from = to;
    return [range];
  });
}

/** The nodes across which a keyspace's replicas are distributed: one data centre or the whole ring. */
interface ReplicaGroup {
  /** The keyspace name, such as `shop`, or `shop (dc1)` if the keyspace spans several data centres. */
  readonly keyspace: string;
  readonly ringMembers: readonly RingMember[];
  readonly copies: number;
}

function listReplicaGroups(
  { ringMembers }: CassandraSnapshot,
  { name, replication }: DistributedKeyspace,
): readonly ReplicaGroup[] {
  if (replication.kind !== "by-data-centre")
    return [{ keyspace: name, ringMembers, copies: getReplicationFactor(replication) }];
  return [...replication.copies]
    .map(([centre, copies]) => ({
      keyspace: replication.copies.size > 1 ? `${name} (${centre})` : name,
      ringMembers: ringMembers.filter(({ details }) => details.dataCentre === centre),
      copies,
    }))
    .filter((one) => one.copies > 0 && one.ringMembers.length > 0);
}

type Preview = SlotMap["whatIf"][number];

/**
 * Estimates how many token ranges and bytes a new node would receive. Assumes an even share, because its tokens are
 * chosen only when it joins.
 */
function previewJoin(
  snapshot: CassandraSnapshot,
  ring: Ring,
  { keyspace, ringMembers, copies }: ReplicaGroup,
): Preview {
  const nodes = ringMembers.length + 1;
  const share = Math.min(copies, nodes) / nodes;
  const slotCount = Math.round(ringSlotCount * share);
  const loads = ringMembers.flatMap((ringMember) => findGossipDataSizeBytes(snapshot, ringMember) ?? []);
  const tokens = ringMembers[0]?.details.tokens.length ?? 0;
  const params = { keyspace, nodes, ranges: Math.round((ring.ranges.length + tokens) * share) };
  if (loads.length < ringMembers.length) return { change: createMessage("cassandra/what-if.joins", params), slotCount };
  const bytes = Math.round((loads.reduce((sum, load) => sum + load, 0) * share) / Math.min(copies, ringMembers.length));
  return { change: createMessage("cassandra/what-if.joins-with", { ...params, bytes }), slotCount };
}

/**
 * Estimates how much data is streamed if a node joins, leaves or is replaced, based on the keyspace with the most
 * replicas. Leaving is estimated only if there are more nodes than replicas, because otherwise no node can leave.
 */
function previewTopologyChanges(snapshot: CassandraSnapshot, ring: Ring): SlotMap["whatIf"] {
  const [widest] = listKeyspacesUsedByClients(snapshot)
    .filter(({ replicas }) => replicas.length > 0)
    .sort((one, other) => getReplicationFactor(other.replication) - getReplicationFactor(one.replication));
  if (widest === undefined) return [];
  const shares = computeEffectiveOwnership(ring, widest.replicas);
  const rangeCounts = ring.nodes.map(() => 0);
  for (const holder of widest.replicas.flat()) rangeCounts[holder] = (rangeCounts[holder] ?? 0) + 1;
  const previewDeparture = (ringMember: RingMember, how: "leaves" | "replaced"): Preview => {
    const [at, bytes] = [snapshot.ringMembers.indexOf(ringMember), findGossipDataSizeBytes(snapshot, ringMember)];
    const params = { keyspace: widest.name, member: ringMember.name, ranges: rangeCounts[at] ?? 0 };
    return {
      change:
        bytes === null
          ? createMessage(`cassandra/what-if.${how}`, params)
          : createMessage(`cassandra/what-if.${how}-with`, { ...params, bytes }),
      slotCount: Math.round((shares[at] ?? 0) * ringSlotCount),
    };
  };
  const all = listReplicaGroups(snapshot, widest);
  return [
    ...all.map((sharers) => previewJoin(snapshot, ring, sharers)),
    ...all.flatMap(({ ringMembers, copies }) =>
      ringMembers.map((ringMember) =>
        previewDeparture(ringMember, ringMembers.length > copies ? "leaves" : "replaced"),
      ),
    ),
  ];
}
