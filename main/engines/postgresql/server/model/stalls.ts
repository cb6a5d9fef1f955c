import type { SqlRow } from "../../../../remote/probe/parse/rows";
import type { Reading } from "../../../../remote/probe/probe";
import type { BlockedThreads } from "../../../shared/process/blocked-threads";

/** Shows whether a primary's writes are reaching its disk. A standby has no values. */
export interface DiskWriteProgress {
  /** The WAL position that has been flushed to disk. */
  readonly flushBytes: number | null;
  /** The number of statements older than three seconds that are waiting to write WAL or extend a table. */
  readonly diskWaitCount: number | null;
  /**
   * The other statements older than three seconds that may be stuck on the disk. Creating a file has no wait event, so only
   * the kernel can tell it from computing.
   */
  readonly busyPids: readonly string[];
}

/**
 * SQL select-list columns that return a primary's WAL flush position and the number of sessions waiting for disk
 * writes. Wait event names are matched case-insensitively, because PostgreSQL 17 changed their capitalization.
 */
export const walFlushProgressSelectSql = `CASE WHEN NOT pg_is_in_recovery() THEN pg_wal_lsn_diff(pg_current_wal_flush_lsn(), '0/0') END AS flush_bytes,
 CASE WHEN NOT pg_is_in_recovery() THEN (SELECT count(*) FROM pg_stat_activity WHERE backend_type = 'client backend'
  AND wait_event ~* '^(WAL(Write|Sync|Init|Insert|BufMapping)|DataFileExtend)' AND clock_timestamp() - query_start > interval '3 s') END AS disk_waits,
 (SELECT string_agg(pid::text, ' ') FROM pg_stat_activity WHERE NOT pg_is_in_recovery() AND backend_type = 'client backend'
  AND state = 'active' AND (wait_event IS NULL OR wait_event_type = 'IO' AND wait_event !~* '^WAL|^BufFile|Extend|Read|Prefetch|^Aio')
  AND clock_timestamp() - query_start > interval '3 s') AS busy_pids`;

/** A standby that lacks WAL and has received no message for this long is cut off, whatever its status says. */
const standbySilenceLimitMs = 10_000;

export interface StandbySilence {
  readonly silentMs: number;
  /** The amount of WAL that the standby lacks. */
  readonly bytes: number;
}

interface StandbyProgress {
  /** The primary's position at the previous poll. Its current one could be newer than the standby's reading. */
  readonly sentBytes: number | null;
  readonly receivedBytes: number | null;
  readonly silentMs: number | null;
}

/** Describes a standby that lacks WAL and has received nothing for too long. */
export function judgeStandbySilence({ sentBytes, receivedBytes, silentMs }: StandbyProgress): StandbySilence | null {
  if (sentBytes === null || receivedBytes === null || silentMs === null) return null;
  if (silentMs < standbySilenceLimitMs || receivedBytes >= sentBytes) return null;
  return { silentMs, bytes: sentBytes - receivedBytes };
}

export function readWriteProgress(row: SqlRow): DiskWriteProgress {
  const read = (column: string): number | null => (row.has(column) ? row.numberOrNull(column) : null);
  const busyPids = (row.has("busy_pids") ? row.textOrNull("busy_pids") : null)?.split(" ") ?? [];
  return { flushBytes: read("flush_bytes"), diskWaitCount: read("disk_waits"), busyPids };
}

/**
 * Counts the sessions that waited for the disk in two consecutive polls while the WAL flush position did not move. On a
 * disk that is only slow, the position still advances.
 */
export function countStalledWrites(
  before: Reading<DiskWriteProgress> | undefined,
  now: Reading<DiskWriteProgress>,
  blockedBefore: Reading<BlockedThreads> | undefined,
  blockedNow: Reading<BlockedThreads>,
): number {
  if (before?.kind !== "value" || now.kind !== "value" || before.value.flushBytes !== now.value.flushBytes) return 0;
  const blockedCount = now.value.busyPids.filter((pid) => {
    const [had, has] = [blockedBefore, blockedNow].map((one) =>
      one?.kind === "value" ? one.value.get(pid) : undefined,
    );
    return has !== undefined && has === had;
  }).length;
  return Math.min(before.value.diskWaitCount ?? 0, now.value.diskWaitCount ?? 0) + blockedCount;
}

/** Lists the PostgreSQL processes in uninterruptible sleep, with how often each has slept.
 * The last word of NSpid is the PID that a server in a container knows. Kernels before 4.1 have only Pid. */
export const blockedSessionsScript = `for p in /proc/[0-9]*; do while read -r key value; do case $key in
 Name:) case $value in postgres|postmaster) ;; *) break;; esac;;
 State:) case $value in D*) ;; *) break;; esac;;
 Pid:|NSpid:) pid=\${value##*[!0-9]};;
 voluntary_ctxt_switches:) echo "blocked $pid $value";;
 esac; done <"$p/status"; done; :`;

/** An SQL aggregate over pg_stat_activity that counts the commits that are waiting for a synchronous standby. */
export const commitWaitCountSql =
  "count(*) FILTER (WHERE wait_event = 'SyncRep' AND clock_timestamp() - query_start > interval '3 s')";
