// The backups and transactions that run on a server. Statements are matched on the server, because they can hold secrets.
import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { formatNameList } from "../../../../../contract/logic/verdicts";
import { parseSqlRows, type SqlRow } from "../../../../remote/probe/parse/rows";
import type { Probe } from "../../../../remote/probe/probe";
import { loadScript } from "../../../../remote/ssh/script";
import type { PlanLookup } from "../../../api/recovery";
import type { Interruption, WorkInFlight, WorkReading } from "../../../api/work-in-flight";
import { longTransactionMs } from "../../../shared/safety/work-in-flight";
import { formatSessions, listBackupSessions } from "../../model/locks";
import { systemTime } from "../../reading/locks";
import { createSqlProbe } from "../../reading/sql-probe";
import { findServer, isRunning, type MysqlSnapshot, type RunningServer } from "../../snapshot";

/**
 * A dump shows by its program's name, or by its way of selecting if the Performance Schema is off, as it is by default in
 * MariaDB. A schema change, or a statement on tables of another engine, has no InnoDB transaction.
 */
const buildSessionsStatement = (program: string): string =>
  `SELECT * FROM (SELECT p.ID AS id, CONCAT(p.USER, '@', p.HOST) AS account, COALESCE(${program}, '') AS program,
 COALESCE(p.INFO LIKE 'SELECT /_!40001 SQL_NO_CACHE%', 0) AS is_dumping,
 COALESCE(TIMESTAMPDIFF(SECOND, t.trx_started, ${systemTime}), IF(p.INFO REGEXP '^(ALTER|OPTIMIZE|CREATE|REPAIR|LOAD|INSERT|UPDATE|DELETE|CALL) ', p.TIME, NULL)) AS age
 FROM information_schema.PROCESSLIST p LEFT JOIN information_schema.INNODB_TRX t ON t.trx_mysql_thread_id = p.ID
 WHERE p.ID <> CONNECTION_ID() AND p.USER <> 'system user' AND p.COMMAND NOT LIKE 'Binlog Dump%') sessions
 WHERE program <> 'evenkeel' AND (is_dumping OR program IN ('${dumpPrograms.join("', '")}') OR age >= ${longTransactionMs / 1_000})`;
const programSql = `(SELECT MAX(ATTR_VALUE) FROM performance_schema.session_connect_attrs WHERE PROCESSLIST_ID = p.ID AND ATTR_NAME = 'program_name')`;
const dumpPrograms = ["mysqldump", "mariadb-dump", "mysqlpump", "mydumper"];

/** While such a backup copies InnoDB's files, the server sees only an idle session. */
const physicalBackupsProbe: Probe<readonly WorkInFlight[]> = {
  ask: {
    kind: "run",
    command: { argv: ["/bin/sh", "-c", loadScript(new URL("./backup-processes.sh", import.meta.url))] },
  },
  parse: (text) => (text.match(/\S+/g) ?? []).map((name) => ({ kind: "backup", name, ageMs: null })),
};

/** A change of role alone ends no session. A step that does so declares it. */
export function readWorkInFlight(
  snapshot: MysqlSnapshot,
  { member, kind }: Interruption,
  lookUp: PlanLookup,
): readonly WorkReading[] {
  const server = findServer(snapshot, member);
  if (server === null || !isRunning(server) || (kind !== "stop" && kind !== "disconnect")) return [];
  const readings = [readSessionWork(server, lookUp), lookUp(server.node, physicalBackupsProbe)];
  if (readings.some((one) => one?.kind === "value" && one.value.some((work) => work.kind === "backup")))
    return readings;
  // Any other backup, such as a snapshot of the volume, shows only by its lock.
  const holders = listBackupSessions(server).map((one): WorkInFlight => ({
    kind: "backup",
    name: formatSessions([one]),
    ageMs: null,
  }));
  return [...readings, { kind: "value", value: holders }];
}

/** Names the sessions behind the refusal of a switchover, which a long write would hold up. */
export function nameLongSessions(server: RunningServer, lookUp: PlanLookup): readonly Message[] {
  const work = readSessionWork(server, lookUp);
  if (work?.kind !== "value") return work === null ? [] : [work.reason];
  const sessions = formatNameList(work.value.filter(({ kind }) => kind === "transaction").map(({ name }) => name));
  return sessions === "" ? [] : [createMessage("mysql/long-writers", { member: server.member, sessions })];
}

function readSessionWork({ node, memberConfig }: RunningServer, lookUp: PlanLookup): WorkReading {
  const parse = (text: string) => parseSqlRows("the backups and transactions", text).map(parseSession);
  const read = (program: string) =>
    lookUp(node, createSqlProbe(memberConfig.settings, [buildSessionsStatement(program)], parse));
  const named = read(programSql);
  // The account may have no right to read the Performance Schema.
  return named === null || named.kind === "value" ? named : read("NULL");
}

/** `{"id":"31","account":"backup@10.0.0.3:40522","program":"mysqldump","is_dumping":"1","age":"64"}` */
function parseSession(row: SqlRow): WorkInFlight {
  const account = row.text("account").replace(/:\d+$/, "");
  const program = row.text("program");
  const ageSeconds = row.numberOrNull("age");
  const ageMs = ageSeconds === null ? null : ageSeconds * 1_000;
  if (row.number("is_dumping") === 1 || dumpPrograms.includes(program))
    return { kind: "backup", name: `${program || "mysqldump"}, ${account}`, ageMs };
  return { kind: "transaction", name: formatSessions([{ id: row.number("id"), account }]), ageMs };
}
