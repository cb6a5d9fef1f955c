import { createMessage } from "../../../../../contract/i18n/message";
import { parseJsonObject } from "../../../../remote/probe/parse/json";
import { parseNonNegativeInt } from "../../../../remote/probe/parse/key-values";
import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import { ValueUnavailableError, ParseError } from "../../../../remote/probe/probe";
import { quoteShellArgs } from "../../../../remote/ssh/quote";
import type { BufferCacheCounters } from "../../server/reading/blocks";
import {
  healthStatsSelectSql,
  parsePostgresqlHealthStats,
  type PostgresqlHealthStats,
} from "../../server/reading/health-indicators";
import { commitWaitCountSql } from "../../server/model/stalls";
import { buildReadCommandLineScript } from "../../../shared/control/portable-shell";
import type { TransactionCounter } from "../../server/reading/transaction-rate";
import { requestColumnsSql, requestSumsSql } from "../../server/activity/counters";
import { replayLagSql, type ReplayTiming } from "../../server/model/replay-lag";

/** The server's state, queried directly from PostgreSQL instead of through Patroni. */
export interface ServerState extends TransactionCounter, BufferCacheCounters, PostgresqlHealthStats, ReplayTiming {
  readonly isInRecovery: boolean;
  readonly timeline: number | null;
  readonly maxConnections: number;
  /** The age of the last message that a replica received. Null unless its WAL receiver is visible and streaming. */
  readonly receiverIdleMs: number | null;
  /** Whether recovery_min_apply_delay is set. Before PostgreSQL 12 it shows only while it holds a commit back, and is null otherwise. */
  readonly isDelayed: boolean | null;
  /** The number of statements older than three seconds that wait for a synchronous replica. Null if not visible. */
  readonly commitWaitCount: number | null;
  /** The WAL position that each replica has reported as flushed, by its name. Empty if the positions are not visible. */
  readonly acknowledgedBytes: ReadonlyMap<string, number>;
  /**
   * Session statistics from pg_stat_activity. Null if the database role lacks pg_read_all_stats and so cannot see other
   * roles' sessions.
   */
  readonly activity: {
    readonly connectionCount: number;
    /** The number of sessions that are waiting for a lock. */
    readonly lockWaitCount: number;
    readonly oldestIdleInTransactionMs: number | null;
  } | null;
}

/**
 * SQL that returns the server's recovery state, timeline, session counts and buffer statistics. It avoids
 * pg_control_checkpoint(), which still reports the old timeline right after a promotion. Session counts are null if the
 * role cannot see other sessions in pg_stat_activity.
 */
export const serverStateSql = `SELECT pg_is_in_recovery() AS in_recovery,
 CASE WHEN pg_is_in_recovery() THEN (SELECT received_tli FROM pg_stat_wal_receiver)
  ELSE ('x' || substr(pg_walfile_name(pg_current_wal_lsn()), 1, 8))::bit(32)::int END AS timeline,
 round(extract(epoch FROM pg_postmaster_start_time()) * 1000) AS started_at,
 (SELECT round(extract(epoch FROM clock_timestamp() - last_msg_receipt_time) * 1000) FROM pg_stat_wal_receiver
  WHERE status = 'streaming') AS receiver_silent_ms, a.commit_waits,
 current_setting('recovery_min_apply_delay', true) AS apply_delay, a.delay_waits,
 round(extract(epoch FROM current_setting('recovery_min_apply_delay', true)::interval) * 1000) AS delay_ms,
 (SELECT ${replayLagSql} FROM pg_stat_wal_receiver r) AS replay_lag_ms,
 (SELECT json_object_agg(application_name, flush_lsn - '0/0' ORDER BY flush_lsn) FROM pg_stat_replication
  WHERE flush_lsn IS NOT NULL) AS acknowledged,
 a.connections, current_setting('max_connections') AS max_connections, a.lock_waits, a.idle_in_transaction_ms, d.hit_blocks, d.read_blocks, d.transactions, ${requestColumnsSql},
 ${healthStatsSelectSql}
FROM (SELECT sum(blks_hit) AS hit_blocks, sum(blks_read) AS read_blocks,
  sum(xact_commit + xact_rollback) AS transactions, ${requestSumsSql} FROM pg_stat_database d) d
LEFT JOIN (SELECT count(*) FILTER (WHERE backend_type = 'client backend') AS connections,
  count(*) FILTER (WHERE wait_event_type = 'Lock') AS lock_waits,
  count(*) FILTER (WHERE wait_event = 'RecoveryApplyDelay') AS delay_waits,
  ${commitWaitCountSql} AS commit_waits,
  round(extract(epoch FROM max(clock_timestamp() - state_change) FILTER (WHERE state LIKE 'idle in transaction%')) * 1000)
   AS idle_in_transaction_ms
  FROM pg_stat_activity HAVING pg_has_role(current_user, 'pg_read_all_stats', 'USAGE')) a ON true`;

/**
 * Parses the result of `serverStateSql`, for example:
 * `[{"in_recovery":"t","timeline":"1","started_at":"1795850106031","connections":"3","max_connections":"100","lock_waits":"0","hit_blocks":"3140","read_blocks":"224"}]`
 */
export function parseServerState(text: string): ServerState {
  const row = parseSqlRows("the server's state", text)[0];
  if (row === undefined) throw new ParseError("the server's state has no row", text);
  // Older recorded test fixtures lack some columns.
  const readOptional = (column: string): number | null => (row.has(column) ? row.numberOrNull(column) : null);
  const applyDelay = row.has("apply_delay") ? row.textOrNull("apply_delay") : null;
  const awaitsDelay = (readOptional("delay_waits") ?? 0) > 0;
  const connectionCount = row.numberOrNull("connections");
  return {
    isInRecovery: row.flag("in_recovery"),
    timeline: row.numberOrNull("timeline"),
    maxConnections: row.number("max_connections"),
    receiverIdleMs: readOptional("receiver_silent_ms"),
    isDelayed: awaitsDelay || (applyDelay === null ? null : applyDelay !== "0"),
    awaitsDelay,
    delayMs: readOptional("delay_ms") ?? 0,
    lagMs: readOptional("replay_lag_ms"),
    commitWaitCount: readOptional("commit_waits"),
    acknowledgedBytes: parseAcknowledgedBytes(row.has("acknowledged") ? row.textOrNull("acknowledged") : null),
    activity:
      connectionCount === null
        ? null
        : {
            connectionCount,
            lockWaitCount: row.number("lock_waits"),
            oldestIdleInTransactionMs: readOptional("idle_in_transaction_ms"),
          },
    ...parsePostgresqlHealthStats(row),
    startedAt: row.number("started_at"),
    hitBlocks: row.numberOrNull("hit_blocks"),
    readBlocks: row.numberOrNull("read_blocks"),
    transactionCount: readOptional("transactions"),
  };
}

/** Parses `{ "p2" : 50331984 }`. If a dead connection repeats a name, the higher position comes last and is kept. */
function parseAcknowledgedBytes(text: string | null): ReadonlyMap<string, number> {
  const positions = parseJsonObject("the positions of the replicas", text ?? "{}");
  return new Map(positions.names().map((name) => [name, positions.number(name)]));
}

/**
 * The state of the postmaster that Patroni started, read from the host's process list. It is available even if Patroni
 * and PostgreSQL do not respond.
 */
export type PostmasterState =
  | {
      readonly kind: "not-running";
      /** True while Patroni runs pg_rewind on the data directory, or the crash recovery that precedes it. */
      readonly isBeingRewound: boolean;
    }
  | {
      readonly kind: "running";
      readonly pid: number;
      readonly isStopped: boolean;
      /**
       * Whether the server accepts writes, or null if unknown. True if it has a WAL writer process (a primary), and
       * false if it has a startup process (in recovery).
       */
      readonly takesWrites: boolean | null;
      /** Whether the server streams WAL from another server. Null if the process titles do not show it. */
      readonly isReceiving: boolean | null;
      /**
       * The WAL file that the archiver last failed to archive. Null if archiving has succeeded since then, or if the
       * archiver's process title shows no failure.
       */
      readonly unarchivedFile: string | null;
      /** The WAL position of each commit that is waiting for a synchronous replica. */
      readonly awaitedPositions: readonly string[];
      /** True if the host has no watchdog device. False does not prove that Patroni uses the device. */
      readonly lacksWatchdog: boolean;
    };

/**
 * Builds a shell script, using only builtins, that prints a data directory's postmaster and the titles of its child
 * processes. The postmaster is recognized by the arguments that Patroni passes, `-D <directory> --config-file=…`. The
 * script matches them joined together, because the shell's `read` drops the NUL bytes between arguments. It
 * prints `rewinding` for pg_rewind and for the single-user crash recovery that Patroni runs first.
 */
export function buildFindPostmasterScript(dataDirectory: string): string {
  return `for p in /proc/[0-9]*; do
 name=; read -r name <"$p/comm" || continue
 case $name in postgres|postmaster|pg_rewind) ;; *) continue;; esac
 ${buildReadCommandLineScript("$p")}; case $line in
  *${quoteShellArgs([`-D${dataDirectory}--source-server`])}*|*${quoteShellArgs([`--single-D${dataDirectory}-c`])}*) echo rewinding; continue;;
  *${quoteShellArgs([`-D${dataDirectory}--config-file=`])}*) ;; *) continue;; esac
 read -r line <"$p/stat" && echo "postmaster $line"
 children=; read -r children <"$p/task/\${p#/proc/}/children"
 for c in $children; do ${buildReadCommandLineScript("/proc/$c")}
  case $line in *startup*|*walwriter*|*"wal writer"*|*walreceiver*|*"wal receiver"*|*archiver*) echo "child $line";;
   *" waiting for "*/*) echo "commit \${line##* waiting for }";; esac; done
done 2>/dev/null
set -- /dev/watchdog*; [ -e "$1" ] || echo no-watchdog
[ -r /proc/1/stat ] && echo seen || echo hidden`;
}

/**
 * Parses the output of `buildFindPostmasterScript`:
 * ```
 * postmaster 183 (postgres) S 1 183 183 0 -1 4194560 …
 * child postgres: lab: walwriter
 * no-watchdog
 * seen
 * ```
 * A standby shows `startup recovering 000000010000000000000003` and, while streaming, `walreceiver streaming
 * 0/3000148`. The archiver shows `archiver last was 000000010000000000000003` or `archiver failed on …`. A
 * session that waits for a synchronous replica is printed as `commit 0/3000148`. If `update_process_title` is off, the
 * titles show no activity.
 */
export function parsePostmasterState(text: string): PostmasterState {
  const lines = text.trim().split("\n");
  const found = lines.map((line) => /^postmaster (\d+) \(.*\) (\w) /.exec(line)).find((one) => one !== null);
  if (!lines.includes("seen") && !lines.includes("hidden")) throw new ParseError("whether PostgreSQL runs", text);
  if (found == null) {
    if (lines.includes("hidden")) throw new ValueUnavailableError(createMessage("probe/processes-hidden"));
    return { kind: "not-running", isBeingRewound: lines.includes("rewinding") };
  }
  const hasChild = (pattern: RegExp): boolean => lines.some((line) => line.startsWith("child ") && pattern.test(line));
  return {
    kind: "running",
    pid: parseNonNegativeInt("process id", found[1]),
    isStopped: found[2] === "T" || found[2] === "t",
    takesWrites: hasChild(/: wal ?writer\b/) ? true : hasChild(/: startup\b/) ? false : null,
    isReceiving: hasChild(/: wal ?receiver +streaming/) ? true : hasChild(/: startup +\w/) ? false : null,
    unarchivedFile: /^child .*: archiver +failed on (\S+)/m.exec(text)?.[1] ?? null,
    awaitedPositions: lines.flatMap((line) => /^commit ([0-9A-F]+\/[0-9A-F]+)/.exec(line)?.[1] ?? []),
    lacksWatchdog: lines.includes("no-watchdog"),
  };
}
