import type { SlotMap } from "../../../contract/model/consistency";
import { sentence } from "../../../contract/i18n/message";
import { loadToldOf } from "./moves";
import { copiesOf, ownedShares, type Ring } from "./ring";
import { servedKeyspaces, type CassandraSnapshot, type Place, type Spread } from "./snapshot";

/** The ring is drawn in ten thousand parts. */
const parts = 10_000;
/** More ranges than this are thinner than a line; each node's are then laid side by side. */
const mostRanges = 360;

/** Who owns which part of the ring first, and how much of the data would move when a node joins, leaves or is replaced. */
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
  // The turn begins at the highest token, where the first range does.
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

/** Nodes that share some copies of a keyspace among them: a data centre, or the whole ring. */
interface Sharers {
  /** `shop`, or `shop (dc1)` where it lies in several. */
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

/** Its tokens are chosen when it joins, so it is taken to get an even share. */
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
 * Of the keyspace with most copies. Every copy that a node keeps is made anew, be it on the others when it leaves or on the one that replaces it;
 * where all have all rows already, nobody could take over.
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
