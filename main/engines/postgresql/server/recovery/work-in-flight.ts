// The backups and transactions that run on a server. Statements are matched on the server, because they can hold secrets.
import { createMessage } from "../../../../../contract/i18n/message";
import { parseSqlRows, type SqlRow } from "../../../../remote/probe/parse/rows";
import { ValueUnavailableError, type PostgresLogin, type Probe } from "../../../../remote/probe/probe";
import type { WorkInFlight } from "../../../api/work-in-flight";
import { longTransactionMs } from "../../../shared/safety/work-in-flight";

const longAgo = `clock_timestamp() - interval '${longTransactionMs} ms'`;

/**
 * A physical backup is a sender in the state `backup`, or an idle session that keeps the backup mode on. Barman, WAL-G and
 * pg_probackup also connect briefly for other purposes. A dump under another name shows by its spelling of COPY.
 */
const sessionsSql = `SELECT pid, application_name AS program, concat(usename, '@' || host(client_addr)) AS account, kind,
 round(extract(epoch FROM clock_timestamp() - CASE kind WHEN 'transaction' THEN xact_start ELSE backend_start END) * 1000) AS age_ms
FROM (SELECT *, CASE
  WHEN backend_start IS NULL THEN 'hidden'
  WHEN pid IN (SELECT pid FROM pg_stat_replication WHERE state = 'backup') THEN 'physical'
  WHEN backend_type NOT IN ('client backend', 'pg_cron') THEN NULL
  WHEN application_name = 'pgBackRest [backup]' OR query ~* '^[^'']*pg_(backup_start|start_backup) *[(]' THEN 'physical'
  WHEN application_name ~* '^(barman|wal-?g|pg_probackup)' AND backend_start < ${longAgo} THEN 'physical'
  WHEN application_name IN ('pg_dump', 'pg_dumpall') OR (xact_start IS NOT NULL AND query LIKE 'COPY % TO stdout;') THEN 'dump'
  WHEN application_name = 'pg_restore' THEN 'restore'
  WHEN xact_start < ${longAgo} THEN 'transaction' END AS kind
 FROM pg_stat_activity WHERE usename IS NOT NULL AND application_name <> 'evenkeel') sessions WHERE kind IS NOT NULL`;

/** Before version 15, a backup can outlive the session that began it. A fast shutdown cancels it. */
const exclusiveBackupSql = `SELECT 0, 'pg_start_backup', '', 'physical',
 round(extract(epoch FROM clock_timestamp() - pg_backup_start_time()) * 1000) WHERE NOT pg_is_in_recovery() AND pg_is_in_backup()`;

/** A restart ends all work. A promotion keeps the sessions, but a physical backup of that standby fails at its end. */
export function createWorkProbe(
  login: PostgresLogin,
  versionNumber: number | null,
  event: "restart" | "promotion",
): Probe<readonly WorkInFlight[]> {
  const hasExclusiveBackups = versionNumber !== null && versionNumber < 150_000;
  const all = hasExclusiveBackups ? `${sessionsSql}\nUNION ALL ${exclusiveBackupSql}` : sessionsSql;
  const statement = event === "restart" ? all : `${sessionsSql} AND kind IN ('physical', 'hidden')`;
  return {
    ask: { kind: "postgres", login, statement, reads: true },
    parse: (text) => parseSqlRows("the backups and transactions", text).map(parseSession),
  };
}

/** `{"pid":"812","program":"pg_basebackup","account":"replicator@10.0.0.3","kind":"physical","age_ms":"64210"}` */
function parseSession(row: SqlRow): WorkInFlight {
  const kind = row.text("kind");
  if (kind === "hidden") throw new ValueUnavailableError(createMessage("load/sessions-hidden"));
  const client = [row.text("program"), row.text("account")].filter((part) => part !== "").join(", ");
  const ageMs = row.numberOrNull("age_ms");
  if (kind === "transaction") return { kind, name: `PID ${row.text("pid")} (${client})`, ageMs };
  return { kind: kind === "restore" ? "job" : "backup", name: client, ageMs };
}
