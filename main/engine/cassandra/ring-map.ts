import type { SlotMap } from "../../../contract/model/consistency";
import { sentence } from "../../../contract/i18n/message";
import { loadToldOf } from "./moves";
import { copiesOf, ownedShares, type Ring } from "./ring";
import { servedKeyspaces, type CassandraSnapshot, type Place, type Spread } from "./snapshot";

/** The number of slots into which the ring is divided for drawing. */
const parts = 10_000;
/** Above this count the ranges are too thin to draw, so each node's ranges are merged into one segment. */
const mostRanges = 360;

/**
 * Builds the map of primary token ownership, with previews of how much data would move if a node joined, left or was
 * replaced.
 */
export function ringMap(snapshot: CassandraSnapshot, ring: Ring): SlotMap {
  const { places, nodes } = snapshot;
  return {
    name: "cassandra/map.ring",
    isShare: true,
    slotCount: parts,
    owners: (ring.ranges.length > mostRanges ? folded(ring) : drawn(ring)).map((ranges, at) => ({
      owner: places[at]?.name ?? "",
      ranges,
    })),
    marks: [],
    whatIf: whatIf(snapshot, ring),
    complete: nodes.some(({ local }) => local.kind === "value"),
    evidence: nodes.map(({ readings: { peers } }) => peers.evidence.id),
  };
}

type Ranges = SlotMap["owners"][number]["ranges"];

function drawn({ nodes, ranges }: Ring): readonly Ranges[] {
  const owned: Ranges[] = nodes.map(() => []);
  // The drawing starts at the highest token, where the first range begins.
  let from = 0;
  for (const { owner, share } of ranges) {
    const to = from + share * parts;
    if (Math.round(to) > Math.round(from)) owned[owner]?.push({ from: Math.round(from), to: Math.round(to) - 1 });
    from = to;
  }
  return owned;
}

function folded({ nodes, ranges }: Ring): readonly Ranges[] {
  const shares = nodes.map(() => 0);
  for (const { owner, share } of ranges) shares[owner] = (shares[owner] ?? 0) + share;
  let from = 0;
  return shares.map((share) => {
    const to = from + share * parts;
    const range = { from: Math.round(from), to: Math.max(Math.round(from), Math.round(to) - 1) };
    from = to;
    return [range];
  });
}

/** The nodes across which a keyspace's replicas are distributed: one data centre or the whole ring. */
interface Sharers {
  /** The keyspace name, such as `shop`, or `shop (dc1)` if the keyspace spans several data centres. */
  readonly keyspace: string;
  readonly places: readonly Place[];
  readonly copies: number;
}

function sharersOf({ places }: CassandraSnapshot, { name, replication }: Spread): readonly Sharers[] {
  if (replication.kind !== "by-data-centre") return [{ keyspace: name, places, copies: copiesOf(replication) }];
  return [...replication.copies]
    .map(([centre, copies]) => ({
      keyspace: replication.copies.size > 1 ? `${name} (${centre})` : name,
      places: places.filter(({ told }) => told.dataCentre === centre),
      copies,
    }))
    .filter((one) => one.copies > 0 && one.places.length > 0);
}

type Preview = SlotMap["whatIf"][number];

/**
 * Previews adding a node. Assumes that the node gets an even share, because its tokens are chosen only when it joins.
 */
function joining(snapshot: CassandraSnapshot, ring: Ring, { keyspace, places, copies }: Sharers): Preview {
  const nodes = places.length + 1;
  const share = Math.min(copies, nodes) / nodes;
  const slotCount = Math.round(parts * share);
  const loads = places.flatMap((place) => loadToldOf(snapshot, place) ?? []);
  const tokens = places[0]?.told.tokens.length ?? 0;
  const facts = { keyspace, nodes, ranges: Math.round((ring.ranges.length + tokens) * share) };
  if (loads.length < places.length) return { change: sentence("cassandra/what-if.joins", facts), slotCount };
  const bytes = Math.round((loads.reduce((sum, load) => sum + load, 0) * share) / Math.min(copies, places.length));
  return { change: sentence("cassandra/what-if.joins-with", { ...facts, bytes }), slotCount };
}

/**
 * Previews topology changes for the keyspace with the most replicas. All of a departing node's replicas are streamed
 * again, to the other nodes or to its replacement. If every node already holds all rows, only a replacement is
 * previewed.
 */
function whatIf(snapshot: CassandraSnapshot, ring: Ring): SlotMap["whatIf"] {
  const [widest] = servedKeyspaces(snapshot)
    .filter(({ replicas }) => replicas.length > 0)
    .sort((one, other) => copiesOf(other.replication) - copiesOf(one.replication));
  if (widest === undefined) return [];
  const shares = ownedShares(ring, widest.replicas);
  const rangeCounts = ring.nodes.map(() => 0);
  for (const holder of widest.replicas.flat()) rangeCounts[holder] = (rangeCounts[holder] ?? 0) + 1;
  const going = (place: Place, how: "leaves" | "replaced"): Preview => {
    const [at, bytes] = [snapshot.places.indexOf(place), loadToldOf(snapshot, place)];
    const facts = { keyspace: widest.name, member: place.name, ranges: rangeCounts[at] ?? 0 };
    return {
      change:
        bytes === null
          ? sentence(`cassandra/what-if.${how}`, facts)
          : sentence(`cassandra/what-if.${how}-with`, { ...facts, bytes }),
      slotCount: Math.round((shares[at] ?? 0) * parts),
    };
  };
  const all = sharersOf(snapshot, widest);
  return [
    ...all.map((sharers) => joining(snapshot, ring, sharers)),
    ...all.flatMap(({ places, copies }) =>
      places.map((place) => going(place, places.length > copies ? "leaves" : "replaced")),
    ),
  ];
}
