import type { SqlRow } from "../../../../remote/probe/parse/rows";
import type { RequestCounters } from "../../../api/activity";
import { readRequestCounters } from "../activity/counters";
import { changeSignsSelectSql, readChangeSigns, type ChangeSigns } from "./change-signs";
import { readWalMarks, walMarksSelectSql, type WalMarks } from "../model/data-positions";
import { readWriteProgress, walFlushProgressSelectSql, type DiskWriteProgress } from "../model/stalls";

/**
 * Values that reveal serious PostgreSQL problems: approaching ID wraparound, checksum failures, read-only mode and
 * stalled writes.
 */
export interface PostgresqlHealthStats extends DiskWriteProgress {
  /** The age of the oldest unfrozen transaction ID, or null if it is not reported. */
  readonly oldestTransactionAge: number | null;
  /** The age of the oldest multixact ID, or null if it is not reported. */
  readonly oldestMultixactAge: number | null;
  /** The number of page checksum failures. Null if data checksums are disabled. */
  readonly checksumFailures: number | null;
  /** True if default_transaction_read_only is on, so sessions are read-only unless they override it. */
  readonly startsReadOnly: boolean;
  /** Set if the server's own configuration says so. A setting of one role or database may concern only Evenkeel. */
  readonly isReadOnlyForAll?: true;
  /** The databases and roles that have reached their own CONNECTION LIMIT, or null if there are none. */
  readonly exhaustedLimits: string | null;
  /** The slots of max_connections that an ordinary account cannot take. */
  readonly reservedConnections?: number;
  readonly requestCounters?: RequestCounters;
  readonly sessionCount?: number;
  readonly signs?: ChangeSigns;
  readonly walMarks?: WalMarks;
}

/**
 * SQL select-list columns that return the fields of `PostgresqlHealthStats`. The checksum failure count is null before
 * PostgreSQL 12. A connection limit of 1 is left out, because it is meant to be reached.
 */
export const healthStatsSelectSql = `(SELECT max(age(datfrozenxid)) FROM pg_database) AS transaction_age,
 (SELECT max(mxid_age(datminmxid)) FROM pg_database) AS multixact_age,
 (SELECT sum((to_jsonb(s) ->> 'checksum_failures')::bigint) FROM pg_stat_database s) AS checksum_failures,
 current_setting('default_transaction_read_only') = 'on' AS starts_read_only,
 CASE WHEN current_setting('default_transaction_read_only') = 'on' THEN (SELECT source IN ('configuration file', 'command line')
  FROM pg_settings WHERE name = 'default_transaction_read_only') ELSE false END AS read_only_for_all,
 (SELECT string_agg(name, ', ' ORDER BY name) FROM (
  SELECT 'DATABASE ' || datname FROM pg_database WHERE datconnlimit > 1 AND pg_stat_get_db_numbackends(oid) >= datconnlimit
  UNION ALL SELECT 'ROLE ' || rolname FROM pg_roles r WHERE rolconnlimit > 1 AND NOT (rolsuper OR rolreplication)
   AND rolconnlimit <= (SELECT count(*) FROM pg_stat_activity WHERE usesysid = r.oid AND backend_type = 'client backend')
 ) limits(name)) AS exhausted_limits,
 current_setting('superuser_reserved_connections')::int
  + coalesce(current_setting('reserved_connections', true)::int, 0) AS reserved_connections,
 ${changeSignsSelectSql},
 ${walMarksSelectSql},
 ${walFlushProgressSelectSql}`;

/**
 * Parses transaction ID age, checksum failures and the other `healthStatsSelectSql` from a row. Missing columns are
 * tolerated, because older recorded test fixtures lack some of them.
 */
export function parsePostgresqlHealthStats(row: SqlRow): PostgresqlHealthStats {
  const number = (column: string): number | null => (row.has(column) ? row.numberOrNull(column) : null);
  // These two columns were added together, so only a row that lacks both is from an older recording.
  const isReadOnlyExpected = row.has("starts_read_only") || row.has("multixact_age");
  return {
    ...readWriteProgress(row),
    ...readChangeSigns(row),
    ...readWalMarks(row),
    ...readRequestCounters(row),
    oldestTransactionAge: number("transaction_age"),
    oldestMultixactAge: number("multixact_age"),
    checksumFailures: number("checksum_failures"),
    exhaustedLimits: row.has("exhausted_limits") ? row.textOrNull("exhausted_limits") : null,
    ...(row.has("reserved_connections") && { reservedConnections: row.number("reserved_connections") }),
    startsReadOnly: isReadOnlyExpected && row.flag("starts_read_only"),
    ...(row.has("read_only_for_all") && row.flag("read_only_for_all") && { isReadOnlyForAll: true }),
  };
}
