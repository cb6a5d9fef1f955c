// The counters of pg_stat_database that the statement for a server's state reads too.
import type { SqlRow } from "../../../../remote/probe/parse/rows";
import type { RequestCounters } from "../../../api/activity";

/** For `pg_stat_database d`. active_time and sessions exist since PostgreSQL 14. */
export const requestSumsSql = `sum(xact_rollback) AS rollbacks, sum(deadlocks) AS deadlocks, sum(conflicts) AS conflicts,
  sum(tup_inserted + tup_updated + tup_deleted) AS written_rows, sum((to_jsonb(d) ->> 'sessions')::numeric) AS session_count,
  round(sum((to_jsonb(d) ->> 'active_time')::numeric), 3) AS active_ms`;

/** Selects those sums from a subquery `d`. */
export const requestColumnsSql = "d.rollbacks, d.deadlocks, d.conflicts, d.written_rows, d.session_count, d.active_ms";

/** Reads `{"transactions":"9120","rollbacks":"14","deadlocks":"0","conflicts":"0","active_ms":"811.204",…}`. Older recordings lack these. */
export function readRequestCounters(row: SqlRow): {
  readonly requestCounters?: RequestCounters;
  readonly sessionCount?: number;
} {
  if (!row.has("rollbacks")) return {};
  const [deadlocks, conflicts, misses] = [row.number("deadlocks"), row.number("conflicts"), row.number("read_blocks")];
  const sessionCount = row.has("session_count") ? row.numberOrNull("session_count") : null;
  return {
    ...(sessionCount !== null && { sessionCount }),
    requestCounters: {
      epoch: row.number("started_at"),
      requests: row.number("transactions"),
      busyMs: row.numberOrNull("active_ms"),
      ...(row.has("written_rows") && { writtenRows: row.number("written_rows") }),
      failures: [
        { kind: "ROLLBACK", count: row.number("rollbacks") - deadlocks - conflicts, mayBeDeliberate: true },
        { kind: "deadlock detected", count: deadlocks },
        { kind: "canceling statement due to conflict with recovery", count: conflicts },
      ],
      cache: { reads: row.number("hit_blocks") + misses, misses },
    },
  };
}
