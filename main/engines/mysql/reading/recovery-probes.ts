import { createMessage } from "../../../../contract/i18n/message";
import { parseSqlRows } from "../../../remote/probe/parse/rows";
import {
  ParseError,
  ValueUnavailableError,
  type Probe,
  type ProbeQuery,
  type Probes,
  type Readings,
} from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { type HaManager, createHaManagersProbe } from "../../shared/safety/other-managers";
import type { MemberData } from "../../api/safety";
import { buildMountCheckScript, parseUnmountedData } from "../../shared/start/next-start/mounts";
import {
  buildDataDirectoryCommand,
  fileNames,
  findHostPath,
  getDataAccount,
  getHostDataDirectory,
} from "../recovery/host-files";
import { listStoredLogsArguments, parseStoredLogs, storedLogsScript, type StoredLogs } from "../recovery/stored-logs";
import { buildMysqlLogin, isInContainer, type MysqlSettings } from "../settings";
import type { BinlogPosition, ReplicationChannel } from "./channels";
import { systemTime } from "./locks";
import { createBootOptionsProbe, type BootOptions } from "./option-files";
import { parseOnlyRow, type ServerVariables } from "./server-state";
import { getValue } from "./sql-probe";
import { createMaxscaleProbe } from "./maxscale";

export interface DataFiles {
  readonly isFenced: boolean;
  /** Set if the directory has no system tables. */
  readonly absence: Extract<MemberData, { kind: "empty" | "unmounted" }> | null;
  /** False if InnoDB keeps its files elsewhere, so that the fence would have no effect. */
  readonly hasInnodbFiles: boolean;
  /** True from MySQL 8.0, which has SET PERSIST and keeps a replica's source in a table. */
  readonly hasDataDictionary: boolean;
  /** True if a `master.info` file names a source. */
  readonly hasSourceFile: boolean;
  readonly copy: "absent" | "partial" | "complete";
  /** The first line of the saved replication login, which has everything but the password. */
  readonly savedLogin: string | null;
  /** The option files that the server's account may replace. Empty if they were read as root. */
  readonly writableOptionFiles: readonly string[];
}

/** The options of a channel that SHOW REPLICA STATUS lacks in some version. */
export interface ChannelOptions {
  readonly name: string;
  readonly heartbeatSeconds: number;
  /** Where MariaDB's applier is in the relay log. */
  readonly relayPosition?: BinlogPosition;
  /** By the suffix of the option's name in CHANGE MASTER. */
  readonly others: Readonly<Record<string, string | number>>;
}

export interface GlobalPrivilege {
  readonly user: string;
  readonly host: string;
  readonly privilege: string;
}

/** The database account that Evenkeel is logged in as. */
export interface OwnAccount {
  readonly user: string;
  readonly host: string;
  /** The global privileges that were granted to the account itself. */
  readonly privileges: readonly string[];
  readonly mayHaveRole: boolean;
}

export interface CopySettings {
  /** The server options that a copy must be created with, such as `--lower-case-table-names=0`. */
  readonly options: readonly string[];
  readonly hasClonePlugin: boolean;
}

export interface RecoveryProbes {
  readonly dataFiles: Probe<DataFiles>;
  /** The same in regular polls, for a server that does not respond. */
  readonly stoppedDataFiles: Probe<DataFiles>;
  readonly storedLogs: Probe<StoredLogs>;
  /** The options as the server's account reads them. The first SET PERSIST creates a file that only it may read. */
  readonly ownBootOptions: Probe<BootOptions>;
  readonly rootAccess: Probe<true>;
  readonly channelOptions: Probe<readonly ChannelOptions[]>;
  /** The channels whose login is in `mysql.slave_master_info`. The others have a `master.info` file. */
  readonly tableChannels: Probe<readonly string[]>;
  readonly managers: Probe<readonly string[]>;
  /** Whether the host's MaxScale leaves the roles alone, as the SSH account and as root can read it. */
  readonly maxscaleOnlyRoutes: Probe<boolean>;
  readonly maxscaleOnlyRoutesAsRoot: Probe<boolean>;
  /** The applier threads that are not waiting for work. It is read only for replicas without GTIDs. */
  readonly busyApplierCount: Probe<number>;
  readonly privileges: Probe<readonly GlobalPrivilege[]>;
  readonly ownAccount: Probe<OwnAccount>;
  /** The global privileges of that account's active roles. MariaDB reports an error if there is none. */
  readonly grants: Probe<readonly string[]>;
  /** The age in seconds of the oldest open transaction that has changed rows, or of the oldest schema change. */
  readonly longestWrite: Probe<number>;
  readonly copySettings: Probe<CopySettings>;
}

const haManagers: readonly HaManager[] = [
  { name: "orchestrator" },
  { name: "maxscale" },
  { name: "replication-manager" },
  { name: "pacemakerd" },
  { name: "masterha_manager" },
  { name: "masterha_manager", interpreter: { name: "perl", argument: "masterha_manager" } },
];

const privilegesStatement = `SELECT GRANTEE AS grantee, PRIVILEGE_TYPE AS privilege FROM information_schema.USER_PRIVILEGES
 WHERE PRIVILEGE_TYPE IN ('SUPER', 'READ_ONLY ADMIN', 'REPLICATION SLAVE', 'RELOAD') ORDER BY 1, 2`;

/** Only MariaDB runs the comment. MySQL 5.7 has no CURRENT_ROLE(), so there the roles are always asked for. */
const ownAccountStatement = `SELECT CURRENT_USER() AS account, 1 /*M! AND CURRENT_ROLE() IS NOT NULL */ AS has_role, PRIVILEGE_TYPE AS privilege
 FROM information_schema.USER_PRIVILEGES WHERE BINARY REPLACE(GRANTEE, CHAR(39), '') = BINARY REPLACE(CURRENT_USER(), CHAR(39), '')`;

const longestWriteStatement = `SELECT GREATEST(
 (SELECT COALESCE(MAX(TIMESTAMPDIFF(SECOND, trx_started, ${systemTime})), 0) FROM information_schema.INNODB_TRX WHERE trx_rows_modified > 0),
 (SELECT COALESCE(MAX(TIME), 0) FROM information_schema.PROCESSLIST WHERE COMMAND = 'Query' AND (INFO LIKE 'ALTER %' OR INFO LIKE 'OPTIMIZE %' OR INFO LIKE 'CREATE %'))) AS seconds`;

/** MySQL's receivers have no command of their own, so their states are listed too. */
const busyAppliersStatement = `SELECT COUNT(*) AS busy FROM information_schema.PROCESSLIST WHERE USER = 'system user' AND COMMAND NOT IN ('Daemon', 'Slave_IO')
 AND LOWER(COALESCE(STATE, '')) NOT REGEXP 'has read all relay log|event from coordinator|work from sql thread|connect|(master|source) to send'`;

const copiedVariables = [
  "lower_case_table_names",
  "innodb_page_size",
  "innodb_data_file_path",
  "character_set_server",
  "collation_server",
];

const copySettingsStatement = `SELECT ${copiedVariables.map((name) => `@@global.${name} AS ${name}`).join(", ")},
 (SELECT GROUP_CONCAT(DISTINCT PLUGIN_LIBRARY ORDER BY PLUGIN_LIBRARY SEPARATOR ';') FROM information_schema.PLUGINS WHERE PLUGIN_STATUS = 'ACTIVE') AS plugins`;

export function createRecoveryProbes(settings: MysqlSettings): RecoveryProbes {
  const getFlavor = (others: Readings<Probes>): string | undefined =>
    getValue<ServerVariables>(others, "variables")?.flavor;
  const isSilent = (others: Readings<Probes>): boolean => getFlavor(others) === undefined;
  const createSqlProbe = <T>(statement: string, parse: (text: string) => T, flavor?: string): Probe<T> => ({
    ask: { kind: "mysql", login: buildMysqlLogin(settings), statement },
    parse,
    asked: "for-recoveries",
    isNeeded: (others) => (flavor === undefined ? !isSilent(others) : getFlavor(others) === flavor),
  });
  const script = buildDataFilesScript(settings);
  const pollingAccount = isInContainer(settings) ? "root" : settings.fileAccount;
  return {
    dataFiles: {
      ask: { kind: "read", script, runAs: getDataAccount(settings) },
      parse: parseDataFiles,
      asked: "for-recoveries",
    },
    stoppedDataFiles: {
      ask: { kind: "read", script, ...(pollingAccount !== "" && { runAs: pollingAccount }) },
      parse: parseDataFiles,
      asked: "in-cycles",
      isNeeded: isSilent,
    },
    storedLogs: {
      ask: buildStoredLogsQuery(settings, null),
      buildQuery: (others) => buildStoredLogsQuery(settings, getValue<BootOptions>(others, "bootOptions")),
      parse: parseStoredLogs,
      asked: "for-recoveries",
      isNeeded: (others) => isSilent(others) && getValue(others, "dataFiles") !== null,
    },
    ownBootOptions: {
      ...createBootOptionsProbe({ ...settings, fileAccount: settings.account }),
      asked: "for-recoveries",
      isNeeded: (others) => (getValue<BootOptions>(others, "bootOptions")?.unreadableFiles.length ?? 0) > 0,
    },
    rootAccess: {
      ask: { kind: "read", script: "echo root", runAs: "root" },
      parse: (text) => {
        if (text.trim() !== "root") throw new ParseError("the test of sudo", text);
        return true;
      },
      asked: "for-recoveries",
      isNeeded: (others) => {
        const files = getValue<DataFiles>(others, "dataFiles");
        return files?.hasDataDictionary !== true && (files?.writableOptionFiles.length ?? 0) === 0;
      },
    },
    channelOptions: {
      ...createSqlProbe("SHOW ALL SLAVES STATUS", parseChannelOptions),
      buildQuery: (others) => ({
        kind: "mysql",
        login: buildMysqlLogin(settings),
        statement:
          getFlavor(others) === "mariadb"
            ? "SHOW ALL SLAVES STATUS"
            : "SELECT * FROM performance_schema.replication_connection_configuration",
      }),
    },
    tableChannels: createSqlProbe(
      "SELECT Channel_name AS name FROM mysql.slave_master_info WHERE Host <> ''",
      (text) => parseSqlRows("the stored channels", text).map((row) => row.text("name")),
      "mysql",
    ),
    managers: createHaManagersProbe(haManagers),
    maxscaleOnlyRoutes: createMaxscaleProbe(),
    maxscaleOnlyRoutesAsRoot: createMaxscaleProbe("root"),
    busyApplierCount: {
      ...createSqlProbe(busyAppliersStatement, (text) => parseOnlyRow("the applier threads", text).number("busy")),
      isNeeded: (others) =>
        getValue<readonly ReplicationChannel[]>(others, "channels")?.some(
          ({ positioning }) => positioning === "file",
        ) === true,
    },
    privileges: createSqlProbe(privilegesStatement, parsePrivileges),
    ownAccount: createSqlProbe(ownAccountStatement, parseOwnAccount),
    grants: {
      ...createSqlProbe("SHOW GRANTS", parseGlobalGrants),
      // MariaDB's SHOW GRANTS would include the account's password hash.
      buildQuery: (others) => ({
        kind: "mysql",
        login: buildMysqlLogin(settings),
        statement: getFlavor(others) === "mariadb" ? "SHOW GRANTS FOR CURRENT_ROLE" : "SHOW GRANTS",
      }),
    },
    longestWrite: createSqlProbe(longestWriteStatement, (text) =>
      parseOnlyRow("the open transactions", text).number("seconds"),
    ),
    copySettings: createSqlProbe(copySettingsStatement, parseCopySettings),
  };
}

/**
 * The fourth line of `master.info` is the source's host. A root login runs the script as itself, and its permissions say
 * nothing about those of the server's account.
 */
function buildDataFilesScript(settings: MysqlSettings): string {
  const optionFiles = isInContainer(settings) ? [] : settings.optionFiles.split(":").filter((file) => file !== "");
  return `d=${quoteShellArgs([getHostDataDirectory(settings)])}
if [ ! -d "$d/mysql" ] && { [ -x "$d" ] || [ ! -e "$d" ]; }; then
${buildMountCheckScript(getHostDataDirectory(settings))}
fi
if [ -r "$d" ] && [ -x "$d" ]; then
 [ -d "$d/mysql" ] || [ -e "$d/mysql.ibd" ] || echo empty
 [ ! -d "$d/${fileNames.fence}" ] || echo fenced
 [ ! -e "$d/ibdata1" ] || echo innodb
 [ ! -e "$d/mysql.ibd" ] || echo dictionary
 [ ! -e "$d/${fileNames.copy}" ] || echo partial
 [ ! -e "$d/${fileNames.copy}/complete" ] || echo complete
 for file in "$d"/master.info "$d"/master-*.info; do line=
  [ ! -r "$file" ] || { read -r _; read -r _; read -r _; read -r line; } <"$file"; [ -z "$line" ] || echo source; done
 [ ! -r "$d/${fileNames.login}" ] || { read -r line <"$d/${fileNames.login}"; printf 'login %s\\n' "$line"; }
 [ -O /proc/sys ] || for file in ${quoteShellArgs([...optionFiles, "/nonexistent/"])}; do [ ! -w "$file" ] || [ ! -w "\${file%/*}/" ] || printf 'writable %s\\n' "$file"; done
 echo end
else echo closed; fi`;
}

/** Parses lines such as `fenced`, `innodb` and `writable /etc/my.cnf`, followed by `end`. */
export function parseDataFiles(text: string): DataFiles {
  const lines = text.trim().split("\n");
  if (lines[0] === "closed") throw new ValueUnavailableError(createMessage("mysql/data-directory-closed"));
  const unmounted = parseUnmountedData(text);
  if (lines.at(-1) !== "end" && unmounted === null) throw new ParseError("the files in the data directory", text);
  const listValues = (word: string): readonly string[] =>
    lines.flatMap((line) => (line.startsWith(`${word} `) ? [line.slice(word.length + 1)] : []));
  return {
    isFenced: lines.includes("fenced"),
    absence: unmounted ?? (lines.includes("empty") ? { kind: "empty" } : null),
    hasInnodbFiles: lines.includes("innodb"),
    hasDataDictionary: lines.includes("dictionary"),
    hasSourceFile: lines.includes("source"),
    copy: (["complete", "partial"] as const).find((state) => lines.includes(state)) ?? "absent",
    savedLogin: listValues("login")[0] ?? null,
    writableOptionFiles: listValues("writable"),
  };
}

function buildStoredLogsQuery(settings: MysqlSettings, boot: BootOptions | null): ProbeQuery {
  const locate = (option: string): string => {
    const path = boot?.options[option]?.value ?? "";
    return path.startsWith("/") ? (findHostPath(settings, path) ?? "") : path;
  };
  const args = listStoredLogsArguments(locate("log_bin"), locate("relay_log"));
  return { kind: "run", command: buildDataDirectoryCommand(settings, storedLogsScript, ...args) };
}

function parseChannelOptions(text: string): readonly ChannelOptions[] {
  return parseSqlRows("the channel's options", text).map((row) => {
    if (row.has("Connection_name"))
      return {
        name: row.text("Connection_name"),
        heartbeatSeconds: row.number("Slave_heartbeat_period"),
        relayPosition: { file: row.text("Relay_Log_File"), offsetBytes: row.number("Relay_Log_Pos") },
        others: {},
      };
    const texts = {
      TLS_VERSION: "TLS_VERSION",
      PUBLIC_KEY_PATH: "PUBLIC_KEY_PATH",
      COMPRESSION_ALGORITHMS: "COMPRESSION_ALGORITHM",
    };
    const others = Object.entries(texts).flatMap(([option, column]) => {
      const value = row.has(column) ? (row.textOrNull(column) ?? "") : "";
      return value === "" || value === "uncompressed" ? [] : [[option, value] as const];
    });
    return {
      name: row.text("CHANNEL_NAME"),
      heartbeatSeconds: row.number("HEARTBEAT_INTERVAL"),
      others: { ...Object.fromEntries(others), RETRY_COUNT: row.number("CONNECTION_RETRY_COUNT") },
    };
  });
}

/** Parses rows such as `{"grantee":"'repl'@'10.0.%'","privilege":"REPLICATION SLAVE"}`. */
function parsePrivileges(text: string): readonly GlobalPrivilege[] {
  return parseSqlRows("the accounts' privileges", text).map((row) => {
    const [, user, host] = /^'(.*)'@'(.*)'$/s.exec(row.text("grantee")) ?? [];
    if (user === undefined || host === undefined) throw new ParseError("an account's name", row.text("grantee"));
    return { user, host, privilege: row.text("privilege") };
  });
}

/** Parses rows such as `{"account":"monitor@%","has_role":"0","privilege":"PROCESS"}`. Every account has at least USAGE. */
function parseOwnAccount(text: string): OwnAccount {
  const rows = parseSqlRows("the account's privileges", text);
  const [, user, host] = /^(.*)@(.*)$/s.exec(rows[0]?.text("account") ?? "") ?? [];
  if (user === undefined || host === undefined) throw new ParseError("the account's privileges", text);
  const privileges = rows.map((row) => row.text("privilege"));
  return { user, host, privileges, mayHaveRole: rows[0]?.number("has_role") === 1 };
}

/** Parses rows such as `{"Grants for dba@%":"GRANT RELOAD, SUPER ON *.* TO `dba`@`%`"}`. */
function parseGlobalGrants(text: string): readonly string[] {
  return [...text.matchAll(/"GRANT ([A-Z_, ]+) ON \*\.\* TO /g)].flatMap(([, names = ""]) => names.split(/, ?/));
}

function parseCopySettings(text: string): CopySettings {
  const row = parseOnlyRow("the settings for a copy", text);
  const plugins = row.textOrNull("plugins");
  return {
    options: [
      ...copiedVariables.map((name) => `--${name.replaceAll("_", "-")}=${row.text(name)}`),
      ...(plugins === null ? [] : [`--plugin-load=${plugins}`]),
    ],
    hasClonePlugin: plugins?.split(";").includes("mysql_clone.so") === true,
  };
}
