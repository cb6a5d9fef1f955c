import { createMessage, type Message } from "../../../../../contract/i18n/message";
import type { CassandraRepair, CassandraTable } from "../../reading/parsers";
import { findLastCompleteRepairTime } from "./repair-history";
import { getReplicationFactor } from "../ring";
import type { CassandraSnapshot, CassandraNode } from "../../snapshot";

/**
 * Lists the tables in which a replica could miss a deletion: replicated user tables with a non-zero `gc_grace_seconds`.
 */
export function listRepairableTables({ tables, keyspaces }: CassandraSnapshot): readonly CassandraTable[] {
  const copied = new Set(
    keyspaces
      .filter(({ isOwn, replication }) => !isOwn && getReplicationFactor(replication) > 1)
      .map(({ name }) => name),
  );
  return tables.filter(({ keyspace, graceMs }) => copied.has(keyspace) && graceMs > 0);
}

/**
 * Returns the time of the table's last complete repair. Returns null if it was never completely repaired, or a message
 * that explains why the time is unknown.
 */
export function getLastRepairTime(snapshot: CassandraSnapshot, table: CassandraTable): number | null | Message {
  const [history] = snapshot.nodes.flatMap(({ readings: { repairHistory } }) =>
    repairHistory.kind === "value" ? [repairHistory.value] : [],
  );
  const recent = getRecentRepairTime(snapshot, table);
  if (history === undefined) return recent ?? createMessage("cassandra/history-unread");
  const key = `${table.keyspace}.${table.table}`;
  const replication = snapshot.keyspaces.find(({ name }) => name === table.keyspace)?.replication;
  const [dataCentre, ...others] = new Set(
    snapshot.ringMembers
      .map(({ details }) => details.dataCentre)
      .filter((name) => replication?.kind !== "by-data-centre" || (replication.copies.get(name) ?? 0) > 0),
  );
  // Look up the table's last complete repair in the repair history. If all replicas are in one data centre, a repair
  // limited to that data centre also counts as complete.
  const old = (others.length === 0 ? history.get(`${key} ${dataCentre ?? ""}`) : null) ?? history.get(key) ?? null;
  return old === null || recent === null ? (old ?? recent) : Math.max(old, recent);
}

/** Lists the successful repairs that this node coordinated and that covered all replicas of their ranges. */
export function listSuccessfulRepairs(
  { readings: { repairs } }: CassandraNode,
  keyspace: string,
): readonly CassandraRepair[] {
  return repairs.kind === "value"
    ? repairs.value.filter((one) => one.isComplete && one.hasSucceeded && one.keyspace === keyspace)
    : [];
}

/**
 * Caches the last complete repair time for each set of repairs, because the tables of a keyspace usually share the same
 * repairs.
 */
const coverageCache = new WeakMap<CassandraSnapshot, Map<string, number | null>>();

/**
 * Computes a table's last repair time from each node's own list of recent repairs. These lists are polled more often
 * than the cluster-wide repair history, so they can be more up to date.
 */
function getRecentRepairTime(snapshot: CassandraSnapshot, { keyspace, table }: CassandraTable): number | null {
  const repairs = snapshot.nodes.flatMap((node) => listSuccessfulRepairs(node, keyspace));
  const isOwn = repairs.map(({ tables }) => tables.includes(table));
  const key = `${keyspace} ${isOwn.map(Number).join("")}`;
  const since = coverageCache.get(snapshot) ?? new Map<string, number | null>();
  coverageCache.set(snapshot, since);
  if (!since.has(key))
    since.set(
      key,
      findLastCompleteRepairTime(repairs.filter(({ ranges }, at) => isOwn[at] === true && ranges.length > 0)),
    );
  return since.get(key) ?? null;
}
