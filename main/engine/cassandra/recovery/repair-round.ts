import { numberOf } from "../../shared/figure-of";
import type { Repair } from "../answers";
import { loadOf } from "../members";
import { goodRepairs } from "../repaired";
import type { CassandraSnapshot, Node } from "../snapshot";
import { isWithin, subrangesOf, type TokenSpan } from "../subranges";

/** What one call of nodetool repairs, and the node that is told to. */
export interface Subrange extends TokenSpan {
  readonly by: Node;
}

/** Of all copies together; the less is compared at once, the less is streamed for one row that differs. */
const subrangeBytes = 4 * 2 ** 30;
/** Each is named in the plan and starts a JVM. A ring with more tokens has one for each. */
const mostSubranges = 1_024;
/** For so long a node remembers its repairs, unless it is set otherwise. */
const roundMs = 3 * 24 * 3_600_000;
const leastRoundMs = 3_600_000;

/** All that has copies to compare. Their number is a power of two, so that it stays while the data grow a little. */
export function subrangesToRepair(
  { ring, places, keyspaces }: CassandraSnapshot,
  keyspace: string,
): readonly Subrange[] {
  const replicas = keyspaces.find(({ name }) => name === keyspace)?.replicas;
  if (ring === null || replicas === undefined) return [];
  // A node that does not tell its size may be large.
  const bytes = places.reduce((sum, { node }) => sum + ((node && numberOf(loadOf(node))) ?? Infinity), 0);
  const count = Math.min(mostSubranges, 2 ** Math.ceil(Math.log2(bytes / subrangeBytes)));
  return subrangesOf(ring, count).flatMap((spans, at) => {
    const [by, ...others] = (replicas[at] ?? []).map((holder) => places[holder]?.node);
    return by == null || others.length === 0 ? [] : spans.map((span) => ({ ...span, by }));
  });
}

/** What the round under way has left to do, whoever began it. With the last subrange a round is over, and the next one has all before it. */
export function leftOfRound(
  snapshot: CassandraSnapshot,
  keyspace: string,
  all: readonly Subrange[],
): readonly Subrange[] {
  const rest = repairsThatCount(snapshot, keyspace).reduce((open, { ranges }) => {
    const left = open.filter((one) => !ranges.some((range) => isWithin(one, range)));
    return left.length === 0 ? all : left;
  }, all);
  // Without its beginning it is the end of a round that is being forgotten, and none that was interrupted.
  const [first] = snapshot.nodes.flatMap(({ member }) => all.find(({ by }) => by.member === member) ?? []);
  return first !== undefined && rest.includes(first) ? all : rest;
}

/**
 * The oldest first. None counts from before some node started, which may have missed writes or have joined since, or from before a table was made,
 * be it under the name of a dropped one; nor one from before the keyspace got more copies, or so old that its rows are soon due again.
 */
function repairsThatCount(snapshot: CassandraSnapshot, keyspace: string): readonly Repair[] {
  const tables = snapshot.tables.filter((table) => table.keyspace === keyspace);
  const graceMs = Math.min(...tables.map((table) => table.graceMs).filter((ms) => ms > 0));
  const withinMs = Math.min(roundMs, Math.max(leastRoundMs, graceMs / 2));
  const copies = snapshot.keyspaces.find(({ name }) => name === keyspace)?.replicas[0]?.length ?? Infinity;
  const since = Math.max(
    lastStart(snapshot),
    ...tables.map(({ createdAt }) => createdAt ?? 0),
    ...snapshot.nodes.map(({ readings: { repairs } }) => repairs.evidence.takenAt - withinMs),
  );
  return snapshot.nodes
    .flatMap((node) => goodRepairs(node, keyspace))
    .filter((one) => one.copies >= copies)
    .filter((one) => one.isFull && one.startedAt > since && tables.every(({ table }) => one.tables.includes(table)))
    .sort((one, other) => one.startedAt - other.startedAt);
}

/** When the last node of the ring started, or joined it; a node counts its starts by their second. */
function lastStart({ nodes }: CassandraSnapshot): number {
  const heard = nodes.flatMap(({ readings: { gossip } }) => (gossip.kind === "value" ? gossip.value : []));
  return heard.length === 0 ? Infinity : heard.reduce((last, { generation }) => Math.max(last, generation), 0) * 1000;
}
