// Changes a variable on each server. MySQL 8 saves a dynamic one itself; every other goes into an option file of Evenkeel's.
import { getProblemText } from "../../../../contract/i18n/facts";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { quoteMysqlString } from "../../../remote/probe/parse/mysql-quote";
import { parseSqlRows } from "../../../remote/probe/parse/rows";
import type { PlanLookup, RecoveryStepCommand } from "../../api/recovery";
import { buildRewriteFileArgv } from "../../shared/plans/rewrite-file";
import {
  rejectUnknownSetting,
  requireLookup,
  type SavedEntries,
  type SettingKey,
  type SettingState,
} from "../../shared/settings/api";
import { describeRejection } from "../../shared/settings/check-value";
import { replaceLinesProgram } from "../../shared/settings/replace-lines";
import { createBootOptionsProbe, getPersistedOptionsFile, type BootOptions } from "../reading/option-files";
import { findHostPath } from "../recovery/host-files";
import { buildSqlEffect } from "../recovery/sql";
import { buildMysqlLogin, buildSqlStepCall, type MysqlSettings } from "../settings";
import type { MysqlServer } from "../snapshot";
import {
  buildVariablesStatement,
  checkVariable,
  findDialect,
  getOptionName,
  isSameVariable,
  parseVariables,
} from "./variables";

type Storage = Pick<SettingState, "saved" | "writes" | "refusal" | "restart">;

export function readVariableState(server: MysqlServer, key: SettingKey, lookUp: PlanLookup): SettingState {
  const { member, node, memberConfig } = server;
  const { settings } = memberConfig;
  const name = key.setting;
  const ask = (statement: string) => ({ kind: "mysql", login: buildMysqlLogin(settings), statement }) as const;
  const values = requireLookup(lookUp, node, {
    ask: ask(
      `SHOW GLOBAL VARIABLES WHERE Variable_name IN (${quoteMysqlString(name)}, 'version', 'persisted_globals_load')`,
    ),
    parse: (text) =>
      new Map(
        parseSqlRows("the variable", text).map((row) => [row.text("Variable_name"), row.textOrNull("Value") ?? ""]),
      ),
  });
  const running = values.get(name) ?? rejectUnknownSetting(member, key);
  const statement = buildVariablesStatement(findDialect(values.get("version") ?? ""), name);
  const variable = requireLookup(lookUp, node, { ask: ask(statement), parse: parseVariables }).get(name);
  if (variable === undefined) rejectUnknownSetting(member, key);

  const persists = values.get("persisted_globals_load") === "ON" && variable.applied === "now";
  const optionName = persists ? name : getOptionName(name);
  const boot = requireLookup(lookUp, node, createBootOptionsProbe({ ...settings, optionNames: [optionName] }));
  const option = boot.options[optionName];
  const needsRestart = variable.applied === "restart";
  const storage = persists ? describePersisted(server, name, lookUp) : describeOptionFile(server, name, boot, lookUp);
  const setNow = {
    sets: "running",
    build: ({ running: value }: { running: string }) => buildSet(server, "GLOBAL", name, value),
  } as const;
  const path = option?.file ? findHostPath(settings, option.file) : null;
  const isOutranked = !persists && (option?.file === null || option?.file === getPersistedOptionsFile(settings));
  const source = option?.file
    ? createMessage("setting/source.file", { file: option.file })
    : createMessage("setting/source.command-line");
  const fixed = variable.applied === "never" ? createMessage("setting/refused.fixed", { setting: name }) : null;
  return {
    ...storage,
    running,
    next: (persists ? storage.saved : null) ?? option?.value ?? null,
    needsRestart,
    source,
    refusal:
      fixed ??
      (isOutranked
        ? createMessage("setting/refused.outranked", { ...source.facts, member, setting: name, source: source.code })
        : null) ??
      storage.refusal,
    file: path === null ? undefined : { path, owner: settings.fileAccount },
    check: (value) =>
      checkVariable(name, value, running, variable) ??
      (needsRestart ? value : tryInSession(server, name, value, lookUp)),
    isSame: isSameVariable,
    writes: needsRestart ? storage.writes : [setNow, ...storage.writes],
  };
}

/** A numeric variable rejects a string. */
export function formatAssignment(name: string, value: string): string {
  return `${name} = ${/^-?\d+(\.\d+)?$/.test(value) ? value : quoteMysqlString(value)}`;
}

function buildSet(server: MysqlServer, scope: string, name: string, value: string): RecoveryStepCommand {
  return buildSqlEffect(server, [`SET ${scope} ${formatAssignment(name, value)}`]);
}

/** A session of its own shows whether the server takes the value, and how it spells it. Some variables are only global. */
function tryInSession(
  { node, memberConfig }: MysqlServer,
  name: string,
  value: string,
  lookUp: PlanLookup,
): string | Message {
  const reading = lookUp(node, {
    ask: buildSqlStepCall(memberConfig, `SELECT @@SESSION.${name} AS value`, [
      `SET SESSION ${formatAssignment(name, value)}`,
    ]),
    parse: (text) => parseSqlRows("the value", text)[0]?.textOrNull("value") ?? value,
  });
  if (reading === null || reading.kind === "value") return reading?.value ?? value;
  const problem = getProblemText(reading.reason.facts);
  if (reading.reason.code !== "wire/statement-failed") return reading.reason;
  return problem.includes("GLOBAL") ? value : describeRejection(name, value, problem);
}

function describePersisted(server: MysqlServer, name: string, lookUp: PlanLookup): Storage {
  const statement = `SELECT VARIABLE_VALUE AS value FROM performance_schema.persisted_variables WHERE VARIABLE_NAME = ${quoteMysqlString(name)}`;
  const build = ({ saved = null }: { saved: string | null | undefined }): RecoveryStepCommand =>
    saved === null
      ? buildSqlEffect(server, [`RESET PERSIST IF EXISTS ${name}`])
      : buildSet(server, "PERSIST_ONLY", name, saved);
  return {
    saved: requireLookup(lookUp, server.node, {
      ask: { kind: "mysql", login: buildMysqlLogin(server.memberConfig.settings), statement },
      parse: (text) => parseSqlRows("the saved value", text)[0]?.text("value") ?? null,
    }),
    refusal: null,
    writes: [{ sets: "saved", build }],
  };
}

function getGroupSuffix({ launchOptions }: MysqlSettings): string {
  return /--defaults[-_]group[-_]suffix=(\S+)/.exec(launchOptions)?.[1] ?? "";
}

/** The file is in the last included directory, and sorts after the packages' files. */
export function locateOwnFile(settings: MysqlSettings, { includeDirectories }: BootOptions): string | null {
  const instance = getGroupSuffix(settings).replaceAll(/[^\w-]/g, "_");
  const directory = includeDirectories.at(-1);
  return directory === undefined ? null : `${directory}/zz-evenkeel-settings${instance}.cnf`;
}

function describeOptionFile(server: MysqlServer, name: string, boot: BootOptions, lookUp: PlanLookup): Storage {
  const { member, node, memberConfig } = server;
  const { settings } = memberConfig;
  const file = locateOwnFile(settings, boot);
  const path = file && findHostPath(settings, file);
  const suffix = getGroupSuffix(settings);
  // Every instance that shares the files reads `[mysqld]`.
  if (file === null || path === null || (suffix === "" && boot.hasInstanceGroups)) {
    const facts = {
      member,
      setting: name,
      file: boot.options[getOptionName(name)]?.file ?? boot.files.at(-1) ?? "my.cnf",
    };
    return { saved: null, writes: [], refusal: createMessage("setting/refused.no-own-file", facts) };
  }
  const optionNames = [getOptionName(name), "defaults_group_suffix"];
  const own = requireLookup(
    lookUp,
    node,
    createBootOptionsProbe({ ...settings, optionFiles: file, dataDirectory: "", optionNames }),
  );
  const edit = (entries: SavedEntries): RecoveryStepCommand => buildFileEdit(path, suffix, entries);
  const unread = boot.unreadableFiles.filter((one) => one !== getPersistedOptionsFile(settings));
  return {
    saved: own.options[getOptionName(name)]?.value ?? null,
    refusal: unread.length === 0 ? null : createMessage("verify/drift.file-unread", { path: unread.join(", ") }),
    writes: [{ sets: "saved", build: ({ saved = null }) => edit(new Map([[name, saved]])) }],
    restart: { buildFallback: edit, show: buildSqlEffect(server, [`SELECT @@GLOBAL.${name}`]) },
  };
}

export function formatOptionLine(option: string, value: string): string {
  return `${option} = ${/^[\w.,-]+$/.test(value) ? value : `"${value.replace(/["\\]/g, "\\$&")}"`}`;
}

/** The server ignores an option file that everyone may write, and must be able to read this one. */
const createFileScript = `[ -e "$1" ] || (umask 022; printf '%s\\n' "$2" >"$1") || exit 1; shift 2; exec "$@"`;

/** With `loose-`, the server still starts if an upgrade or a plugin's removal ends the option. */
function buildFileEdit(path: string, suffix: string, entries: SavedEntries): RecoveryStepCommand {
  const lines = [...entries].map(([name, value]) => {
    const option = `loose-${getOptionName(name)}`;
    return [option, value === null ? "" : formatOptionLine(option, value)] as const;
  });
  const heading = `# The settings that were changed with Evenkeel.\n[mysqld${suffix}]`;
  const rewrite = buildRewriteFileArgv(path, replaceLinesProgram, lines.flat());
  return {
    kind: "run",
    command: { argv: ["/bin/sh", "-c", createFileScript, "sh", path, heading, ...rewrite], runAs: "root" },
    essence: lines.map(([option, line]) => (line === "" ? `${path}: -${option}` : `${path}: ${line}`)).join("\n"),
  };
}
