import type { Row } from "../../../probe/parse/rows";
import type { Reading } from "../../../probe/probe";

/** Whether a primary's writes reach its disk. Both are null on a standby, and in recordings that predate them. */
export interface WriteProgress {
  /** How far the WAL is on disk. */
  readonly flushBytes: number | null;
  /** Statements older than three seconds that wait to write WAL or to extend a table. */
  readonly diskWaitCount: number | null;
}

/** Version 17 changed the case of the wait events' names. */
export const writeProgressColumns = `CASE WHEN NOT pg_is_in_recovery() THEN pg_wal_lsn_diff(pg_current_wal_flush_lsn(), '0/0') END AS flush_bytes,
 CASE WHEN NOT pg_is_in_recovery() THEN (SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'
  AND wait_event ~* '^(WAL(Write|Sync|Init|Insert|BufMapping)|DataFileExtend)' AND clock_timestamp() - query_start > interval '3 s') END AS disk_waits`;

export function readWriteProgress(row: Row): WriteProgress {
  const read = (column: string): number | null => (row.has(column) ? row.numberOrNull(column) : null);
  return { flushBytes: read("flush_bytes"), diskWaitCount: read("disk_waits") };
}

/** Sessions that waited for the disk in two polls between which the WAL stood still. A slow disk also makes sessions wait, but advances. */
export function countStalledWrites(before: Reading<WriteProgress> | undefined, now: Reading<WriteProgress>): number {
  if (before?.kind !== "value" || now.kind !== "value" || before.value.flushBytes !== now.value.flushBytes) return 0;
  return Math.min(before.value.diskWaitCount ?? 0, now.value.diskWaitCount ?? 0);
}
