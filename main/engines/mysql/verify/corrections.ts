import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Instruction } from "../../../../contract/model/verification";
import { quoteMysqlString } from "../../../remote/probe/parse/mysql-quote";
import { parseSqlRows } from "../../../remote/probe/parse/rows";
import type { SendQuery, SettingChange, SettingFix, SettingValues } from "../../shared/verify/api";
import { runInClient, setInFile } from "../../shared/verify/instructions";
import { normalizeSettingValue } from "../../shared/verify/setting-values";
import { createBootOptionsProbe, type BootOptions } from "../readings/option-files";
import { buildMysqlLogin } from "../settings";
import type { MysqlServer } from "../snapshot";

/** MySQL has no table that says which variables are read-only. These are the ones that are commonly set. */
const mysqlReadOnlyPattern =
  /^(back_log|open_files_limit|table_open_cache_instances|thread_(handling|stack)|skip_\w+|performance_schema\w*|large_pages|max_digest_length|ft_\w+_len|disabled_storage_engines|secure_file_priv|default_authentication_plugin|binlog_gtid_simple_recovery|relay_log_(recovery|space_limit)|log_\w+_updates|(slave|replica)_skip_errors|innodb_(buffer_pool_(instances|chunk_size|load_at_startup)|log_file_size|log_files_in_group|flush_method|doublewrite(_\w+)?|(read|write)_io_threads|purge_threads|page_cleaners|autoinc_lock_mode|open_files|use_native_aio|numa_interleave|dedicated_server|rollback_on_timeout|sort_buffer_size|sync_array_size|force_recovery|adaptive_hash_index_parts|ft_\w+_size))$/;

export interface VariableFacts {
  readonly isMariadb: boolean;
  readonly isReadOnly: boolean;
  /** Whether `SET PERSIST` outlasts a restart. */
  readonly persists: boolean;
  readonly bootOptions: BootOptions;
}

export async function readVariableFacts(
  { node, memberConfig: { settings } }: MysqlServer,
  setting: string,
  running: SettingValues,
  send: SendQuery,
): Promise<VariableFacts> {
  const isMariadb = /mariadb/i.test(running.get("version") ?? "");
  const askMariadb = async (): Promise<boolean> => {
    const statement = `SELECT READ_ONLY FROM information_schema.SYSTEM_VARIABLES WHERE VARIABLE_NAME = ${quoteMysqlString(setting.toUpperCase())}`;
    const text = await send(node, { kind: "mysql", login: buildMysqlLogin(settings), statement });
    return parseSqlRows("the variable", text)[0]?.text("READ_ONLY") !== "NO";
  };
  const probe = createBootOptionsProbe({ ...settings, optionNames: [setting] });
  return {
    isMariadb,
    isReadOnly: isMariadb ? await askMariadb() : mysqlReadOnlyPattern.test(setting),
    persists: running.get("persisted_globals_load") === "ON",
    bootOptions: probe.parse(await send(node, probe.ask)),
  };
}

/** A numeric variable rejects a string. */
function formatSqlValue(value: string): string {
  return /^-?\d+(\.\d+)?$/.test(value) ? value : quoteMysqlString(value);
}

function formatOptionValue(value: string): string {
  return /^[\w.,-]+$/.test(value) ? value : `"${value.replace(/["\\]/g, "\\$&")}"`;
}

/** Returns no step if the files already have the value, and null if there is no file to put it into. */
function writeOption(
  node: string,
  setting: string,
  value: string,
  { options, files }: BootOptions,
): Instruction[] | null {
  const option = options[setting];
  if (option !== undefined && normalizeSettingValue(option.value) === normalizeSettingValue(value)) return [];
  const line = `${setting} = ${formatOptionValue(value)}`;
  if (option?.file != null) return [setInFile(node, option.file, line)];
  const file = files.at(-1);
  if (file === undefined) return null;
  return [
    { nodes: [node], place: createMessage("verify/place.append", { nodes: node, file }), text: `[mysqld]\n${line}` },
  ];
}

export function correctVariable(
  { member, node, memberConfig }: MysqlServer,
  { setting, value, isFileOnly, isInFile }: SettingChange,
  { isMariadb, isReadOnly, persists, bootOptions }: VariableFacts,
): SettingFix | Message {
  if (value === null) return createMessage("verify/correction.uncopied");
  const set = (scope: string): Instruction =>
    runInClient(node, isMariadb ? "mariadb" : "mysql", memberConfig.settings.port, [
      `SET ${scope} ${setting} = ${formatSqlValue(value)};`,
    ]);
  const setNow = isReadOnly || isFileOnly ? [] : [set("GLOBAL")];
  if (isInFile) return { steps: setNow, needsRestart: isReadOnly };
  if (persists) return { steps: [set(setNow.length > 0 ? "PERSIST" : "PERSIST_ONLY")], needsRestart: isReadOnly };
  if (bootOptions.options[setting]?.file === null) return createMessage("verify/correction.command-line", { member });
  const written = writeOption(node, setting, value, bootOptions);
  if (written === null) return createMessage("verify/drift.file-unknown");
  return { steps: [...setNow, ...written], needsRestart: isReadOnly };
}
