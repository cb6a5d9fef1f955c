import { parseSqlRows } from "../../../../remote/probe/parse/rows";

/** The statements that wait, directly or through others, for a session that is not itself waiting for a lock. */
export interface LockQueue {
  /** 0 for a prepared transaction. */
  readonly pid: number;
  /** The blocker's user, database, application, address and state. Its query is not read, since it may hold a secret. */
  readonly session: string;
  readonly waiting: number;
  readonly waitedMs: number;
  /** The longest chain of PIDs from a waiting statement to the blocker. */
  readonly chain: string;
  /** Null unless the blocker is a client whose transaction can still be rolled back. */
  readonly transactionStartedAt: number | null;
  /** Whether Evenkeel's role may end the blocker. */
  readonly mayEnd: boolean;
}

export const transactionStartSql = "round(extract(epoch FROM xact_start) * 1000)";

/**
 * Advisory locks and the waits of CREATE INDEX CONCURRENTLY are long by design. Only the oldest waiters are followed,
 * because pg_blocking_pids briefly locks the lock manager. Before version 14, a wait is timed from its statement's start.
 */
export const lockQueuesSql = `WITH RECURSIVE waits AS (
 SELECT a.pid, clock_timestamp() - coalesce((to_jsonb(l) ->> 'waitstart')::timestamptz, query_start) AS waited
 FROM pg_locks l JOIN pg_stat_activity a USING (pid)
 WHERE NOT granted AND locktype NOT IN ('advisory', 'virtualxid') AND backend_type = 'client backend'
), chain(waiter, waited, pid, path) AS (
 (SELECT pid, waited, pid, ARRAY[]::int[] FROM waits WHERE waited > interval '10 s' ORDER BY waited DESC LIMIT 20)
 UNION SELECT waiter, waited, (pg_blocking_pids(pid))[1], path || pid FROM chain WHERE pid > 0 AND pid <> ALL (path))
SELECT pid, count(*) AS waiting, round(extract(epoch FROM max(waited)) * 1000) AS waited_ms,
 min(concat_ws(', ', usename || '@' || datname, nullif(application_name, ''), host(client_addr), coalesce(state, backend_type))) AS session,
 (array_agg(array_to_string(path || pid, ' ') ORDER BY cardinality(path) DESC, waited DESC))[1] AS chain,
 min(${transactionStartSql}) FILTER (WHERE backend_type = 'client backend' AND wait_event IS DISTINCT FROM 'SyncRep') AS started_at,
 bool_and(current_setting('is_superuser') = 'on' OR NOT (SELECT rolsuper FROM pg_roles r WHERE r.oid = usesysid)
  AND (pg_has_role('pg_signal_backend', 'USAGE') OR pg_has_role(usesysid, 'USAGE'))) AS may_end
FROM chain LEFT JOIN pg_stat_activity USING (pid) WHERE pid <> waiter AND cardinality(pg_blocking_pids(pid)) = 0
GROUP BY pid ORDER BY waiting DESC, waited_ms DESC`;

/** Parses rows such as `{"pid":"412","waiting":"3","waited_ms":"14020","session":"app@shop, psql, idle in transaction","chain":"430 425 412",…}`. */
export function parseLockQueues(text: string): readonly LockQueue[] {
  return parseSqlRows("the lock queues", text).map((row) => ({
    pid: row.number("pid"),
    session: row.text("session"),
    waiting: row.number("waiting"),
    waitedMs: row.number("waited_ms"),
    chain: row.text("chain").replaceAll(" ", " → "),
    transactionStartedAt: row.numberOrNull("started_at"),
    mayEnd: row.textOrNull("may_end") === "t",
  }));
}
