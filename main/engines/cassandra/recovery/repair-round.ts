import { getMetricNumber } from "../../shared/views/metric-values";
import type { CassandraRepair } from "../reading/parsers";
import { getDataSizeMetric } from "../views/metrics";
import { listSuccessfulRepairs } from "../model/repair/repair-status";
import type { CassandraSnapshot, CassandraNode } from "../snapshot";
import { isTokenSpanWithin, splitIntoSubranges, type TokenSpan } from "../model/repair/subranges";

/** The token range repaired by one nodetool call, and the node that coordinates the repair. */
export interface RepairSubrange extends TokenSpan {
  readonly by: CassandraNode;
}

/**
 * The target size of a subrange, summed over all replicas. Smaller subranges stream less data for each differing row.
 */
const subrangeBytes = 4 * 2 ** 30;
/**
 * The maximum number of subranges in a repair, because each one starts a nodetool JVM and is listed in the plan. A ring
 * with more tokens than this still gets one subrange per token.
 */
const maxSubranges = 1_024;
/**
 * The longest time for which an interrupted repair can be resumed. Resuming needs the nodes' repair records, which
 * Cassandra keeps for three days by default.
 */
const maxRoundMs = 3 * 24 * 3_600_000;
const minRoundMs = 3_600_000;

/**
 * Splits the ring into the token subranges to repair, omitting those with only one replica. The number of subranges is
 * rounded up to a power of two, so that their boundaries do not shift when the data grows slightly.
 */
export function listSubrangesToRepair(
  { ring, ringMembers, keyspaces }: CassandraSnapshot,
  keyspace: string,
): readonly RepairSubrange[] {
  const replicas = keyspaces.find(({ name }) => name === keyspace)?.replicas;
  if (ring === null || replicas === undefined) return [];
  // Sum the data sizes of the nodes. A node whose size is unknown is assumed to be large.
  const bytes = ringMembers.reduce(
    (sum, { node }) => sum + ((node && getMetricNumber(getDataSizeMetric(node))) ?? Infinity),
    0,
  );
  const count = Math.min(maxSubranges, 2 ** Math.ceil(Math.log2(bytes / subrangeBytes)));
  return splitIntoSubranges(ring, count).flatMap((spans, at) => {
    const [by, ...others] = (replicas[at] ?? []).map((holder) => ringMembers[holder]?.node);
    return by == null || others.length === 0 ? [] : spans.map((span) => ({ ...span, by }));
  });
}

/**
 * Returns the subranges that are still to be repaired, so that an interrupted keyspace repair can resume. If the last
 * repair finished, returns all subranges.
 */
export function listRemainingSubranges(
  snapshot: CassandraSnapshot,
  keyspace: string,
  all: readonly RepairSubrange[],
): readonly RepairSubrange[] {
  const rest = listCurrentRoundRepairs(snapshot, keyspace).reduce((open, { ranges }) => {
    const left = open.filter((one) => !ranges.some((range) => isTokenSpanWithin(one, range)));
    return left.length === 0 ? all : left;
  }, all);
  // Find the subrange that a keyspace repair does first. If even that subrange has no repair record, no repair is in
  // progress, so repair everything. The remaining records are then left over from a finished repair whose oldest
  // records have expired.
  const [first] = snapshot.nodes.flatMap(({ member }) => all.find(({ by }) => by.member === member) ?? []);
  return first !== undefined && rest.includes(first) ? all : rest;
}

/**
 * Lists, oldest first, the completed subrange repairs that a resumed keyspace repair can skip. A repair qualifies if it
 * was a full repair of all current replicas, and no node has started and no table has been created since. It must also
 * be younger than half of `gc_grace_seconds` (clamped to between one hour and three days), or it would soon be due
 * again.
 */
function listCurrentRoundRepairs(snapshot: CassandraSnapshot, keyspace: string): readonly CassandraRepair[] {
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
