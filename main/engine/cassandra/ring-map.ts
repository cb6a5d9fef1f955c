import type { SlotMap } from "../../../contract/consistency";
import { sentence, type Sentence } from "../../../contract/sentence";
import { loadToldOf } from "./moves";
import { copiesOf, ownedShares, type Ring } from "./ring";
import { servedKeyspaces, type CassandraSnapshot } from "./snapshot";

/** The ring is drawn in ten thousand parts. */
const parts = 10_000;
/** More ranges than this are thinner than a line; each node's are then laid side by side. */
const mostRanges = 360;

/** Who owns which part of the ring first, and how much of the data would move when a node joins or leaves. */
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

/** Its tokens are chosen when it joins, so it is taken to get as many as the others have, and an even share. */
function joining(snapshot: CassandraSnapshot, ring: Ring, keyspace: string, copies: number): Sentence {
  const { places } = snapshot;
  const nodes = places.length + 1;
  const loads = places.flatMap((place) => loadToldOf(snapshot, place) ?? []);
  if (loads.length === 0 || loads.length < places.length)
    return sentence("cassandra/what-if.joins", { keyspace, nodes });
  const ranges = Math.round((ring.ranges.length / places.length) * Math.min(copies, nodes));
  const bytes = Math.round(loads.reduce((sum, load) => sum + load, 0) / nodes);
  return sentence("cassandra/what-if.joins-with", { keyspace, nodes, ranges, bytes });
}

/** Of the keyspace with most copies: every copy that a node keeps has to be made somewhere else before it may go. */
function whatIf(snapshot: CassandraSnapshot, ring: Ring): SlotMap["whatIf"] {
  const { places } = snapshot;
  const [widest] = servedKeyspaces(snapshot)
    .filter(({ replicas }) => replicas.length > 0)
    .sort((one, other) => copiesOf(other.replication) - copiesOf(one.replication));
  if (widest === undefined) return [];
  const keyspace = widest.name;
  const copies = copiesOf(widest.replication);
  const joins = {
    change: joining(snapshot, ring, keyspace, copies),
    slotCount: Math.round((parts * Math.min(copies, places.length + 1)) / (places.length + 1)),
  };
  if (places.length <= copies) return [joins];
  const shares = ownedShares(ring, widest.replicas);
  return [
    joins,
    ...places.map(({ name }, at) => ({
      change: sentence("cassandra/what-if.leaves", { keyspace, member: name }),
      slotCount: Math.round((shares[at] ?? 0) * parts),
    })),
  ];
}
