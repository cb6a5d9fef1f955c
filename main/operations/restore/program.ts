// Assembles the program that a host runs for a copy.
import { createMessage, type Message } from "../../../contract/i18n/message";
import { redact } from "../../../contract/logic/redact";
import type { BackupTool } from "../../../contract/model/backups";
import { maxKeepDays } from "../../../contract/model/restore";
import type { SqlDialect } from "../../engines/api/backups";
import { ValueUnavailableError, type Probe } from "../../remote/probe/probe";
import type { Command } from "../../remote/ssh/access";
import { quoteShellArgs } from "../../remote/ssh/quote";
import { loadScript } from "../../remote/ssh/script";
import { findProblem } from "./problems";
import { parseRecords, type Records } from "./records";

const common = loadScript(new URL("./host/common.sh", import.meta.url));
const confine = loadScript(new URL("./host/confine.sh", import.meta.url));
const inspect = loadScript(new URL("./host/inspect.sh", import.meta.url));
const job = loadScript(new URL("./host/job.sh", import.meta.url));
const files = loadScript(new URL("./host/files.sh", import.meta.url));
const postgres = loadScript(new URL("./host/postgres.sh", import.meta.url));
const postgresDump = loadScript(new URL("./host/postgres-dump.sh", import.meta.url));
const postgresReplay = loadScript(new URL("./host/postgres-replay.sh", import.meta.url));
const postgresService = loadScript(new URL("./host/postgres-service.sh", import.meta.url));
const mysqlService = loadScript(new URL("./host/mysql-service.sh", import.meta.url));
const searchWal = loadScript(new URL("./host/search-wal.sh", import.meta.url));
const pgBackRest = loadScript(new URL("./host/pgbackrest.sh", import.meta.url));
const baseBackup = loadScript(new URL("./host/base-backup.sh", import.meta.url));
const barman = loadScript(new URL("./host/barman.sh", import.meta.url));
const walArchive = loadScript(new URL("./host/wal-archive.sh", import.meta.url));
const mysql = loadScript(new URL("./host/mysql.sh", import.meta.url));
const mysqlDump = loadScript(new URL("./host/mysql-dump.sh", import.meta.url));
const mariadbBackup = loadScript(new URL("./host/mariadb-backup.sh", import.meta.url));
const xtrabackup = loadScript(new URL("./host/xtrabackup.sh", import.meta.url));
const series = loadScript(new URL("./host/series.sh", import.meta.url));
const binaryLogEvents = loadScript(new URL("./host/binary-log-events.sh", import.meta.url));
const binaryLogs = loadScript(new URL("./host/binary-logs.sh", import.meta.url));
const redis = loadScript(new URL("./host/redis.sh", import.meta.url));
const etcd = loadScript(new URL("./host/etcd.sh", import.meta.url));

/** Together, a source's scripts define `find_backup`, `fetch_backup`, `find_programs`, `restore` and `check`. */
function listSourceScripts({ tool, dialect }: Program): readonly string[] {
  const replaying = [mysql, series, binaryLogEvents, binaryLogs];
  const scripts: Partial<Record<BackupTool, readonly string[]>> = {
    pgbackrest: [postgres, postgresReplay, pgBackRest],
    barman: [postgres, postgresReplay, baseBackup, barman],
    "wal-archive": [postgres, postgresReplay, baseBackup, walArchive],
    "mariadb-backup": [...replaying, mariadbBackup],
    xtrabackup: [...replaying, mariadbBackup, xtrabackup],
    dump: dialect === "postgres" ? [files, postgres, postgresDump] : [files, ...replaying, mysqlDump],
    "redis-snapshot": [files, redis],
    "etcd-snapshot": [files, etcd],
  };
  const own = scripts[tool];
  if (own === undefined) throw new RangeError(`${tool} cannot be restored`);
  return own;
}

/** The shell variables of a program. A list becomes an array. */
export type ProgramSettings = Readonly<Record<string, string | number | readonly string[]>>;

export interface Program {
  readonly tool: BackupTool;
  readonly dialect: SqlDialect | undefined;
  readonly node: string;
  readonly settings: ProgramSettings;
}

export const stateDirectory = "/run/evenkeel-copies";
export const copyIdLength = 8;
export const maxRestoreMs = 48 * 3_600_000;
const maxSearchMs = 10 * 60_000;
/** Deletes that follow each other within this time are one series. */
export const seriesGapMs = 120_000;

export function formatAssignments(settings: ProgramSettings): readonly string[] {
  return Object.entries(settings).map(([name, value]) =>
    typeof value === "object" ? `${name}=(${quoteShellArgs(value)})` : `${name}=${quoteShellArgs([String(value)])}`,
  );
}

/** The program is kept in a variable, because each confined part runs it again. */
export function buildProgramCommand(program: Program, verb: "survey" | "search" | "start"): Command {
  const settings: ProgramSettings = {
    ...program.settings,
    state_directory: stateDirectory,
    copy_id_length: copyIdLength,
    series_gap_seconds: seriesGapMs / 1_000,
    max_restore_seconds: maxRestoreMs / 1_000,
    max_keep_seconds: maxKeepDays * 86_400,
    max_search_seconds: (verb === "start" ? maxRestoreMs : maxSearchMs) / 1_000,
  };
  const assignments = formatAssignments(settings);
  const isPostgres = program.dialect === "postgres";
  const service = settings["is_for_rebuild"] === 1 ? [isPostgres ? postgresService : mysqlService] : [];
  const ofVerb = { survey: [], search: isPostgres ? [series, searchWal] : [], start: [...service, job] }[verb];
  return {
    argv: ["/bin/bash", "-c", 'program=$(cat); (eval "$program") 3>&1; echo "exit $?"', "evenkeel-copy", verb],
    stdin: [...assignments, common, confine, inspect, ...listSourceScripts(program), ...ofVerb, '"$@"'].join("\n"),
    runAs: "root",
  };
}

/** Returns why a command of `buildProgramCommand` did not succeed. */
export function findCommandProblem(output: string, copyNode: string): Message | undefined {
  const reported = findProblem(parseRecords(output), copyNode)?.reason;
  if (reported !== undefined || /^exit 0$/m.test(output)) return reported;
  return createMessage("restore/problem.not-started", { copyNode, said: redact(output.trim().slice(-400)) });
}

export function createProgramProbe(program: Program, verb: "survey" | "search"): Probe<Records> {
  return {
    ask: { kind: "run", command: buildProgramCommand(program, verb) },
    deadlineMs: 120_000 + (verb === "search" ? maxSearchMs : 0),
    maxBytes: 32 << 20,
    parse: (text) => {
      const problem = findCommandProblem(text, program.node);
      if (problem !== undefined) throw new ValueUnavailableError(problem);
      return parseRecords(text);
    },
  };
}

/** Both of MySQL's dump programs name themselves in their first lines. */
export function createDumpDialectProbe(path: string): Probe<SqlDialect> {
  const script = `unpack ${quoteShellArgs([path])} 2>/dev/null | head -c 4096 | grep -aoE '^-- (MySQL|MariaDB) dump'; :`;
  return {
    ask: { kind: "run", command: { argv: ["/bin/bash", "-s"], stdin: `${common}\n${script}`, runAs: "root" } },
    parse: (text) => (text.includes("dump") ? "mysql" : "postgres"),
  };
}
