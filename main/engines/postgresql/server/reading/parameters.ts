import { parseSqlRows } from "../../../../remote/probe/parse/rows";
import { ParseError } from "../../../../remote/probe/probe";
import { isLoopback } from "../../../shared/network/loopback";

/** Each of these settings must be at least as high on a standby as on its primary. */
export const standbyLimitSettings = [
  "max_connections",
  "max_worker_processes",
  "max_wal_senders",
  "max_prepared_transactions",
  "max_locks_per_transaction",
];

/** A server's settings by name. A setting that the version lacks, or that the role may not read, is absent. */
export type ServerParameters = Readonly<Partial<Record<string, string>>>;

type Comparison = (own: string, leaders: string) => boolean;
const isLower: Comparison = (own, leaders) => Number(own) < Number(leaders);
const compareByRank =
  (...weakestFirst: readonly string[]): Comparison =>
  (own, leaders) =>
    weakestFirst.indexOf(own) < weakestFirst.indexOf(leaders);
const isTurnedOff = compareByRank("off", "on");
const lacksLibrary: Comparison = (own, leaders) =>
  parseLibraryNames(leaders).some((name) => !parseLibraryNames(own).includes(name));

/** For each setting, whether a successor's value does less than its leader's. */
const comparisons: Readonly<Record<string, Comparison>> = {
  ssl: isTurnedOff,
  fsync: isTurnedOff,
  full_page_writes: isTurnedOff,
  autovacuum: isTurnedOff,
  wal_level: compareByRank("minimal", "replica", "logical"),
  shared_preload_libraries: lacksLibrary,
  session_preload_libraries: lacksLibrary,
  "cron.launch_active_jobs": isTurnedOff,
  "cron.database_name": (own, leaders) => own !== leaders,
  max_replication_slots: isLower,
  max_logical_replication_workers: isLower,
  ...Object.fromEntries(standbyLimitSettings.map((name) => [name, isLower])),
};
const isCommitWeaker = compareByRank("off", "local", "remote_write", "on", "remote_apply");

export const comparedSettings = [
  ...Object.keys(comparisons),
  "listen_addresses",
  "hot_standby",
  "recovery_target_timeline",
  "archive_mode",
  "archive_library",
  "synchronous_commit",
  "synchronous_standby_names",
  "default_transaction_read_only",
];

/** Matches an archive_command that archives nothing. The command itself may hold a secret, so it never leaves its host. */
export const idleArchiveCommandPattern = "^ *((/usr)?(/bin/)?true|:|cd [.]|exit 0|[(]disabled[)])? *$";

/**
 * Lists the roles and databases that lower synchronous_commit, in a row for each of the two levels that is in use. The
 * catalog is replicated, so a standby answers for a failed primary. It keeps a value as it was spelled.
 */
const loweredCommitsSql = `SELECT CASE WHEN entry ~* '=local$' THEN 'local_committers' ELSE 'asynchronous_committers' END,
 string_agg(coalesce(nullif(concat_ws(' IN ', 'ROLE ' || r.rolname, 'DATABASE ' || d.datname), ''), 'ROLE ALL'), ', ' ORDER BY r.rolname, d.datname)
 FROM pg_db_role_setting s CROSS JOIN unnest(s.setconfig) entry LEFT JOIN pg_roles r ON r.oid = s.setrole LEFT JOIN pg_database d ON d.oid = s.setdatabase
 WHERE entry ~* '^synchronous_commit=(off|false|no|0|local)$' AND r.rolcanlogin IS NOT FALSE GROUP BY 1`;

export const parametersSql = `SELECT name, setting FROM pg_settings WHERE name IN ('${comparedSettings.join("', '")}')
UNION ALL SELECT 'has_archive_command', (current_setting('archive_command') !~ '${idleArchiveCommandPattern}')::text
UNION ALL SELECT name, setting FROM pg_settings WHERE name IN ('max_slot_wal_keep_size', 'log_destination', 'logging_collector', 'log_min_messages')
UNION ALL SELECT 'pending_restart', string_agg(name, ' ') FROM pg_settings WHERE pending_restart HAVING count(*) > 0
UNION ALL ${loweredCommitsSql}
UNION ALL SELECT 'commit_level_source', source FROM pg_settings WHERE name = 'synchronous_commit' AND source IN ('user', 'database', 'database user')
UNION ALL (SELECT 'repmgr_database', datname FROM pg_database WHERE datallowconn AND has_database_privilege(oid, 'CONNECT')
 AND (datname ~ 'repmgr' OR pg_get_userbyid(datdba) = 'repmgr' OR oid IN (SELECT datid FROM pg_stat_activity WHERE application_name = 'repmgrd'))
 ORDER BY oid IN (SELECT datid FROM pg_stat_activity WHERE application_name = 'repmgrd') DESC, datname <> 'repmgr', datname LIMIT 1)
UNION ALL SELECT 'may_read_archive_status', coalesce(has_function_privilege(to_regprocedure('pg_ls_archive_statusdir()'), 'EXECUTE'), false)::text
UNION ALL SELECT 'may_read_standby_login', (pg_is_in_recovery() AND current_setting('is_superuser')::bool AND current_setting('server_version_num')::int >= 120000)::text
UNION ALL SELECT 'may_read_' || v, (has_table_privilege(v, 'SELECT') AND has_function_privilege(f, 'EXECUTE'))::text
 FROM (VALUES ('pg_hba_file_rules', 'pg_hba_file_rules()'), ('pg_file_settings', 'pg_show_all_file_settings()')) views(v, f)`;

/** Parses rows such as `{"name":"wal_level","setting":"replica"}`. */
export function parseParameters(text: string): ServerParameters {
  const rows = parseSqlRows("the server's settings", text);
  if (rows.length === 0) throw new ParseError("the server's settings", text);
  return Object.fromEntries(rows.map((row) => [row.text("name"), row.text("setting")]));
}

/** Lists the settings with which a successor would do less than its leader. */
export function listWeakerSettings(own: ServerParameters, leaders: ServerParameters): readonly string[] {
  // Without synchronous standbys, every level of synchronous_commit but `off` means the same.
  const synchronous_commit: Comparison = (one, other) =>
    (one === "off" || waitsForStandbys(leaders)) && isCommitWeaker(one, other);
  return Object.entries({ ...comparisons, synchronous_commit }).flatMap(([name, isWeaker]) => {
    const [value, leaderValue] = [own[name], leaders[name]];
    return value !== undefined && leaderValue !== undefined && value !== leaderValue && isWeaker(value, leaderValue)
      ? [name]
      : [];
  });
}

export function waitsForStandbys({
  synchronous_standby_names: names = "",
  synchronous_commit: level = "off",
}: ServerParameters): boolean {
  return names !== "" && level !== "off" && level !== "local";
}

export function isSetUpToArchive({
  archive_mode: mode,
  archive_library: library = "",
  has_archive_command: hasCommand,
}: ServerParameters): boolean {
  return mode !== "off" && (library !== "" || hasCommand === "true");
}

export function listensOnlyLocally({ listen_addresses: addresses = "*" }: ServerParameters): boolean {
  return addresses.split(",").every((address) => address.trim() === "" || isLoopback(address.trim()));
}

/** Parses `pg_cron, "$libdir/auto_explain.so"`. */
function parseLibraryNames(setting: string): readonly string[] {
  return setting
    .split(",")
    .map((path) => path.replace(/["\s]/g, "").replace(/^.*\/|\.so$/g, ""))
    .filter((name) => name !== "");
}
