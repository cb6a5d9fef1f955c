import { parseSqlRows, type SqlRow } from "../../../../remote/probe/parse/rows";
import type { EngineComparison, SettingRules, SettingSource, SettingValues } from "../../../shared/verify/api";
import { correctParameter, type Parameter, type Parameters } from "./corrections";
import { listMissingPostgresqlGrants, planPostgresqlData } from "./data";
import type { ComparedServer } from "./session";

const settings: SettingRules = {
  hidden:
    /^(server_version|in_hot_standby|transaction_(read_only|isolation|deferrable)|shared_memory_size|recovery_target($|_(lsn|time|xid)$)|syslog_ident|num_os_semaphores)/,
  perRole: /^(synchronous_standby_names|synchronized_standby_slots|sync_replication_slots|recovery_target_timeline)$/,
  unsafeValues:
    /^((fsync|full_page_writes|synchronous_commit|wal_log_hints|hot_standby|autovacuum|track_counts|ssl|row_security|max_wal_senders|max_replication_slots)=0|(ignore_\w+|zero_damaged_pages|allow_system_table_mods|data_sync_retry)=1|wal_level=minimal|password_encryption=md5)$/,
  // Archiving needs its command, which is never read. A library that is not installed keeps the server from starting.
  uncopied: /^(recovery_min_apply_delay|archive_(mode|library)|\w+_preload_libraries|default_transaction_read_only)$/,
  consequences: {
    data: /^(fsync|full_page_writes|synchronous_commit|data_checksums|wal_sync_method|archive_\w+|ignore_\w+|zero_damaged_pages)$/,
    failover:
      /^(wal_(level|log_hints|keep_\w+)|hot_standby\w*|max_(connections|wal_senders|replication_slots|worker_processes|prepared_transactions|locks_per_transaction|slot_wal_keep_size)|recovery_\w+|\w+_preload_libraries)$/,
    security: /^(ssl|ssl_\w+_version|ssl_ciphers|password_encryption|row_security)$/,
    behaviour:
      /^(TimeZone|DateStyle|IntervalStyle|search_path|lc_\w+|default_\w+|standard_conforming_strings|\w+_timeout)$/,
    capacity: /_(mem|buffers|size|workers|cost)$|^autovacuum/,
  },
};

/** The value of a custom parameter can be an application's secret, but `pg_settings` lists only those of loaded modules. */
const runningStatement = `SELECT name, current_setting(name) AS value, context, source, sourcefile FROM pg_settings
WHERE source NOT IN ('client', 'session', 'user', 'database', 'database user') AND name !~ 'conninfo|command'`;

/**
 * Lists the last entry of each setting in the files, and the default of one that was removed from them. A bare number
 * is given its setting's unit. An enumeration's aliases, and values that the server computes, are left out.
 */
const fileStatement = `SELECT name, CASE WHEN wanted = setting THEN current_setting(name) WHEN wanted !~ '^[0-9.]+$' OR unit IS NULL THEN wanted
  ELSE concat(wanted::numeric * coalesce(substring(unit FROM '^[0-9]+')::int, 1), substring(unit FROM '[A-Za-z]+')) END AS value
FROM (SELECT s.*, coalesce(f.setting, CASE WHEN source = 'configuration file' THEN boot_val END) AS wanted FROM pg_settings s
  LEFT JOIN (SELECT DISTINCT ON (1) lower(name) AS name, setting FROM pg_file_settings ORDER BY 1, seqno DESC) f ON f.name = lower(s.name)) s
WHERE source <> 'command line' AND name !~ 'conninfo|command' AND wanted IS NOT NULL
  AND (vartype <> 'enum' OR lower(wanted) = ANY (enumvals)) AND NOT (name ~ '_buffers$' AND wanted IN ('-1', '0'))
  AND NOT (name = 'DateStyle' AND wanted !~ ',')`;

export function createPostgresqlComparison<S>(
  listServers: (snapshot: S) => readonly ComparedServer[],
): EngineComparison<S> {
  return {
    planData: (snapshot, io) => planPostgresqlData(listServers(snapshot), io),
    listMissingGrants: (snapshot, io) => listMissingPostgresqlGrants(listServers(snapshot), io),
    settings,
    listSettingSources: (snapshot, send) => {
      const parametersByMember = new Map<string, Parameters>();
      return listServers(snapshot).map((server): SettingSource => {
        const { member, node, login, isPrimary } = server;
        const read = async (statement: string) =>
          parseSqlRows("the settings", await send(node, { kind: "postgres", login, statement }));
        return {
          member,
          group: "server",
          isLeader: isPrimary,
          readRunning: async () => {
            const rows = await read(runningStatement);
            parametersByMember.set(member, new Map(rows.map((row) => [row.text("name"), toParameter(row)])));
            return toValues(rows);
          },
          readFile: async () => toValues(await read(fileStatement)),
          correct: (change) => correctParameter(server, change, parametersByMember),
        };
      });
    },
  };
}

function toValues(rows: readonly SqlRow[]): SettingValues {
  return new Map(rows.map((row) => [row.text("name"), row.text("value")]));
}

function toParameter(row: SqlRow): Parameter {
  return {
    value: row.text("value"),
    context: row.text("context"),
    source: row.text("source"),
    isAltered: row.textOrNull("sourcefile")?.endsWith("/postgresql.auto.conf") === true,
  };
}
