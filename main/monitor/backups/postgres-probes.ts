import { defaultBackupIntervalMs, type BackupSourceSettings } from "../../../contract/model/backups";
import { parseSqlRows } from "../../remote/probe/parse/rows";
import { ParseError, type PostgresLogin, type Probe } from "../../remote/probe/probe";
import { parseLsn, type TimelineEnd, type WalPosition } from "./wal-chain";
import type { BackupPart } from "../../engines/api/backups";

type SqlRow = ReturnType<typeof parseSqlRows>[number];

function createRowProbe<T>(login: PostgresLogin, statement: string, read: (row: SqlRow) => T): Probe<T> {
  return {
    ask: { kind: "postgres", login, statement },
    parse: (text) => {
      const [row] = parseSqlRows("the state of the WAL archive", text);
      if (row === undefined) throw new ParseError("the state of the WAL archive", text);
      return read(row);
    },
  };
}

const positionSql = `SELECT (pg_control_system()).system_identifier::text AS system_id,
 current_setting('server_version_num')::int / 10000 AS version,
 pg_size_bytes(current_setting('wal_segment_size')) AS segment_bytes,
 CASE WHEN pg_is_in_recovery() THEN greatest((pg_control_checkpoint()).timeline_id, (pg_control_recovery()).min_recovery_end_timeline)
  ELSE ('x' || left(pg_walfile_name(pg_current_wal_lsn()), 8))::bit(32)::int END AS timeline,
 CASE WHEN NOT pg_is_in_recovery() THEN pg_current_wal_lsn() - '0/0' END AS write_bytes,
 substring(last_archived_wal FROM '^[0-9A-F]{24}$') AS last_archived,
 has_function_privilege('pg_read_file(text, bigint, bigint, boolean)', 'execute') AS may_read_files
FROM pg_stat_archiver`;

export function createWalPositionProbe(login: PostgresLogin): Probe<WalPosition & { readonly mayReadFiles: boolean }> {
  return createRowProbe(login, positionSql, (row) => ({
    systemId: row.text("system_id"),
    version: row.number("version"),
    segmentBytes: row.number("segment_bytes"),
    timeline: row.number("timeline"),
    writeBytes: row.numberOrNull("write_bytes"),
    lastArchived: row.textOrNull("last_archived"),
    switches: row.number("timeline") === 1 ? [] : null,
    mayReadFiles: row.flag("may_read_files"),
  }));
}

/** Reads a history file, whose lines are like `1	0/401BEB8	no recovery target specified`. */
export function createTimelineHistoryProbe(
  login: PostgresLogin,
  timeline: number,
): Probe<readonly TimelineEnd[] | null> {
  const statement = `SELECT pg_read_file('pg_wal/' || upper(lpad(to_hex(${timeline}), 8, '0')) || '.history', 0, 1000000, true) AS history`;
  return createRowProbe(login, statement, (row) => {
    const lines = [...(row.textOrNull("history") ?? "").matchAll(/^(\d+)\t(\S+)/gm)];
    return lines.length === 0
      ? null
      : lines.map(([, own, lsn]) => ({ timeline: Number(own), endBytes: parseLsn(lsn) }));
  });
}

/** The command may hold a secret, so the server picks out the names and paths. */
const archiveCommandSql = `SELECT substring(c FROM 'pgbackrest.*--stanza[= ]([[:alnum:]_.-]+)') AS stanza,
 substring(c FROM '(?:--config[= ]|envdir +)(/[^ ;]+)') AS config, c ~ 'wal-g' AS is_wal_g,
 substring(c FROM 'barman-wal-archive.* ([[:alnum:]_.-]+ +[[:alnum:]_.-]+) +%p') AS barman,
 substring(c FROM '[ @]([[:alnum:]_.-]+):/[^/ ][^ ]*/%f') AS host, substring(c FROM '[ :>](/[^/ ][^ ]*)/%f') AS directory
FROM translate(current_setting('archive_command'), '"''', '') c`;

/** Finds the source that archive_command writes to, if it is one that Evenkeel can read. */
export function createArchiveCommandProbe(
  login: PostgresLogin,
  node: string,
  account: string,
): Probe<BackupSourceSettings | null> {
  return createRowProbe(login, archiveCommandSql, (row): BackupSourceSettings | null => {
    const base = { node, account, everyMs: defaultBackupIntervalMs };
    const [stanza, config, barman, host, directory] = ["stanza", "config", "barman", "host", "directory"].map(
      (name) => row.textOrNull(name) ?? undefined,
    );
    if (stanza !== undefined)
      return { ...base, tool: "pgbackrest", location: stanza, ...(config !== undefined && { configFile: config }) };
    if (row.flag("is_wal_g")) return { ...base, tool: "wal-g", location: config ?? "default" };
    const [barmanHost = node, server] = barman?.split(/ +/) ?? [host, /([^/]+)\/incoming$/.exec(directory ?? "")?.[1]];
    if (server !== undefined) return { ...base, tool: "barman", node: barmanHost, account: "barman", location: server };
    if (directory === undefined) return null;
    return {
      ...base,
      tool: "wal-archive",
      location: directory,
      ...(host !== undefined && { node: host, account: "" }),
    };
  });
}

/** The maintenance databases count only if there is no other, since the data must then be in them. */
export function createDatabasesProbe(login: PostgresLogin): Probe<readonly BackupPart[]> {
  const statement = "SELECT datname FROM pg_database WHERE datallowconn AND NOT datistemplate ORDER BY 1";
  return {
    ask: { kind: "postgres", login, statement },
    parse: (text) => {
      const all = parseSqlRows("the databases", text).map((row) => ({ name: row.text("datname") }));
      const own = all.filter(({ name }) => name !== "postgres" && name !== "repmgr");
      return own.length > 0 ? own : all.filter(({ name }) => name === "postgres");
    },
  };
}
