import { getMetricNumber } from "../../shared/metric-values";
import type { Repair } from "../parsers";
import { getLoadMetric } from "../members";
import { listSuccessfulRepairs } from "../repair-status";
import type { CassandraSnapshot, CassandraNode } from "../snapshot";
import { isSpanWithin, splitIntoSubranges, type TokenSpan } from "../subranges";

/** The token range repaired by one nodetool call, and the node that coordinates the repair. */
export interface RepairSubrange extends TokenSpan {
  readonly by: CassandraNode;
}

/**
 * The target size of a subrange, summed over all replicas. Smaller subranges stream less data for each differing row.
 */
const subrangeBytes = 4 * 2 ** 30;
/**
 * Limits the subranges, because each is listed in the plan and starts a nodetool JVM. A ring with more tokens than this
 * gets one subrange per token.
 */
const maxSubranges = 1_024;
/** By default, a node keeps its repair records for this long. */
const maxRoundMs = 3 * 24 * 3_600_000;
const minRoundMs = 3_600_000;

/**
 * Lists all subranges that have more than one replica. The target count is a power of two, so that the boundaries stay
 * stable when the data grows slightly.
 */
export function listSubrangesToRepair(
  { ring, places, keyspaces }: CassandraSnapshot,
  keyspace: string,
): readonly RepairSubrange[] {
  const replicas = keyspaces.find(({ name }) => name === keyspace)?.replicas;
  if (ring === null || replicas === undefined) return [];
  // Assume that a node of unknown size is large.
  const bytes = places.reduce((sum, { node }) => sum + ((node && getMetricNumber(getLoadMetric(node))) ?? Infinity), 0);
  const count = Math.min(maxSubranges, 2 ** Math.ceil(Math.log2(bytes / subrangeBytes)));
  return splitIntoSubranges(ring, count).flatMap((spans, at) => {
    const [by, ...others] = (replicas[at] ?? []).map((holder) => places[holder]?.node);
    return by == null || others.length === 0 ? [] : spans.map((span) => ({ ...span, by }));
  });
}

/**
 * Returns the subranges that the current repair round has not yet covered, regardless of who started the round. After a
 * completed round, returns all subranges.
 */
export function listRemainingSubranges(
  snapshot: CassandraSnapshot,
  keyspace: string,
  all: readonly RepairSubrange[],
): readonly RepairSubrange[] {
  const rest = listCurrentRoundRepairs(snapshot, keyspace).reduce((open, { ranges }) => {
    const left = open.filter((one) => !ranges.some((range) => isSpanWithin(one, range)));
    return left.length === 0 ? all : left;
  }, all);
  // If the first subrange is still open, the records are the expiring tail of a finished round and not an interrupted
  // round, so start again.
  const [first] = snapshot.nodes.flatMap(({ member }) => all.find(({ by }) => by.member === member) ?? []);
  return first !== undefined && rest.includes(first) ? all : rest;
}

/**
 * Lists the full repairs that count towards the current round, oldest first. A repair is ignored if it predates a
 * node's start (the node may have missed writes or joined since), a table's creation (even under a dropped table's
 * name) or a replication factor increase, or if its rows are soon due for repair again.
 */
function listCurrentRoundRepairs(snapshot: CassandraSnapshot, keyspace: string): readonly Repair[] {
  const tables = snapshot.tables.filter((table) => table.keyspace === keyspace);
  const graceMs = Math.min(...tables.map((table) => table.graceMs).filter((ms) => ms > 0));
  const withinMs = Math.min(maxRoundMs, Math.max(minRoundMs, graceMs / 2));
  const copies = snapshot.keyspaces.find(({ name }) => name === keyspace)?.replicas[0]?.length ?? Infinity;
  const since = Math.max(
    getLatestStartTime(snapshot),
    ...tables.map(({ createdAt }) => createdAt ?? 0),
    ...snapshot.nodes.map(({ readings: { repairs } }) => repairs.evidence.takenAt - withinMs),
  );
  return snapshot.nodes
    .flatMap((node) => listSuccessfulRepairs(node, keyspace))
    .filter((one) => one.copies >= copies)
    .filter((one) => one.isFull && one.startedAt > since && tables.every(({ table }) => one.tables.includes(table)))
    .sort((one, other) => one.startedAt - other.startedAt);
}

/**
 * Returns the most recent time at which any node started or joined. A node's gossip generation is its start time in
 * seconds.
 */
function getLatestStartTime({ nodes }: CassandraSnapshot): number {
  const gossipStates = nodes.flatMap(({ readings: { gossip } }) => (gossip.kind === "value" ? gossip.value : []));
  return gossipStates.length === 0
    ? Infinity
    : gossipStates.reduce((last, { generation }) => Math.max(last, generation), 0) * 1000;
}
