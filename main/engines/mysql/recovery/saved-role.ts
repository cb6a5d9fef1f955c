import { createMessage } from "../../../../contract/i18n/message";
import type { Command } from "../../../remote/ssh/access";
import type { CommandWithConditions, RecoveryStepCommand, Step } from "../../api/recovery";
import { findContainer } from "../../shared/control/container";
import { buildRewriteFileArgv } from "../../shared/plans/rewrite-file";
import { parseServiceControl } from "../../shared/control/service-control";
import { isOptionOn, startsReadOnly, type BootOptions } from "../reading/option-files";
import { isInContainer } from "../settings";
import { isRunning, type MysqlServer } from "../snapshot";
import { conditions } from "./conditions";
import { findDataFiles } from "./history";
import { buildDataDirectoryCommand, findHostPath } from "./host-files";
import {
  buildSetStatements,
  buildSqlEffect,
  getReadOnlyValues,
  isMysqlFrom,
  type Dialect,
  type GlobalValues,
} from "./sql";
import { buildFlushCommand, directoryOwner } from "../../shared/control/portable-shell";

export type SavedRole = "primary" | "replica";

/** The lines that hold a server's role, with the markers and the file name that set them apart from other instances'. */
interface RoleBlock {
  readonly text: string;
  readonly start: string;
  readonly end: string;
  readonly dropInName: string;
}

const buildReplaceBlockProgram = ({ start, end }: RoleBlock): string =>
  `/^${start}/ { skip = 1 } !skip; /^${end}/ { skip = 0 } END { print word[1] }`;
const writeDropInScript = `printf '%s\\n' "$2" >"$1.new" && chmod 644 "$1.new" && ${buildFlushCommand('"$1.new"')} && mv -f "$1.new" "$1"`;
/** A file that is mounted into a container must keep its inode, so it cannot be replaced by renaming. */
const buildRewriteInPlaceScript = ({
  start,
  end,
}: RoleBlock): string => `rest=$(sed '/^${start}/,/^${end}/d' "$1") && cp -p "$1" "$1.before-evenkeel" &&
printf '%s\\n%s\\n' "$rest" "$2" >"$1" && ${buildFlushCommand('"$1"')}`;

/**
 * Does for a stopped server what SET PERSIST would. The file has one of two layouts, and the server accepts only a
 * timestamp that needs 64 bits.
 */
const persistProgram = `{ text = text $0 }
END { entry = "\\"super_read_only\\":{\\"Value\\":\\"ON\\",\\"Metadata\\":{\\"Timestamp\\":1700000000000000,\\"User\\":\\"evenkeel\\",\\"Host\\":\\"\\"}}"
 if (text == "") text = "{\\"Version\\":1,\\"mysql_server\\":{}}"
 sub(/"read_only" *: *[{] *"Value" *: *"[^"]*"/, "\\"read_only\\":{\\"Value\\":\\"ON\\"", text)
 if (!sub(/"super_read_only" *: *[{] *"Value" *: *"[^"]*"/, "\\"super_read_only\\":{\\"Value\\":\\"ON\\"", text) &&
  !sub(/"mysql_(server|dynamic_variables)" *: *[{] *[}]/, (text ~ /"mysql_server"/ ? "\\"mysql_server" : "\\"mysql_dynamic_variables") "\\":{" entry "}", text) &&
  !sub(/"mysql_(server|dynamic_variables)" *: *[{]/, "&" entry ",", text) &&
  !sub(/"Version" *: *2/, "&,\\"mysql_dynamic_variables\\":{" entry "}", text)) exit 1
 print text }`;
const persistScript = `cd "$1" && umask 027 && file=mysqld-auto.cnf && { [ -e $file ] && awk "$2" $file || { [ ! -e $file ] && awk "$2" /dev/null; }; } >$file.new &&
{ [ -O . ] || chown ${directoryOwner} $file.new; } && ${buildFlushCommand("$file.new")} && mv -f $file.new $file`;

function findBootOptions({ bootOptions }: MysqlServer): BootOptions | null {
  return bootOptions.kind === "value" ? bootOptions.value : null;
}

/** Returns whether the server would refuse writes after a restart, or null if that is unknown. */
export function willStartReadOnly(server: MysqlServer): boolean | null {
  const boot = findBootOptions(server);
  if (boot !== null) return startsReadOnly(boot);
  // A stopped container's files cannot be read. Only SET PERSIST overrides the command line.
  return findDataFiles(server)?.hasDataDictionary === false ? isLaunchedReadOnly(server) : null;
}

function isLaunchedReadOnly({ memberConfig }: MysqlServer): boolean | null {
  const option = /--(?:super[-_])?read[-_]only(?:=(\S*))?/.exec(memberConfig.settings.launchOptions);
  return option === null ? null : isOptionOn({ value: option[1] ?? "ON", file: null });
}

const defaultValues = { _timeout: "10000", _count: "1", _wait_no_slave: "ON", _wait_no_replica: "ON" };

function isAlreadySaved({ flavor }: Dialect, boot: BootOptions | null, values: GlobalValues): boolean {
  if (boot === null || startsReadOnly(boot) !== (values["read_only"] !== "OFF")) return false;
  const defaults = Object.entries({
    ...defaultValues,
    _wait_point: flavor === "mysql" ? "AFTER_SYNC" : "AFTER_COMMIT",
  });
  return Object.entries(values).every(([name, value]) => {
    const option = boot.options[name];
    if (name === "read_only") return true;
    if (option === undefined) return value === (defaults.find(([suffix]) => name.endsWith(suffix))?.[1] ?? "OFF");
    return value === "ON" || value === "OFF"
      ? isOptionOn(option) === (value === "ON")
      : option.value.toUpperCase() === value;
  });
}

/**
 * Every instance that shares the option files reads `[mysqld]`. So a named instance gets the group with its suffix, and
 * the default instance beside it has no group to itself, in which case this returns null.
 */
function buildRoleBlock(server: MysqlServer, values: GlobalValues): RoleBlock | null {
  const suffix = /--defaults[-_]group[-_]suffix=(\S+)/.exec(server.memberConfig.settings.launchOptions)?.[1] ?? "";
  if (suffix === "" && findBootOptions(server)?.hasInstanceGroups === true) return null;
  const instance = suffix.replace(/^\W/, "").replaceAll(/[^\w-]/g, "_");
  const owner = suffix === "" ? "Evenkeel" : `instance ${instance}, Evenkeel`;
  const [start, end] = [`# BEGIN ${owner}`, `# END ${owner}`];
  const heading = `${start}: the role of this server. A switchover, failover or rejoin replaces these lines.`;
  // With `loose-`, the server still starts if a plugin is removed later.
  const lines = Object.entries(values).map(
    ([name, value]) => `${name.startsWith("rpl_") ? "loose-" : ""}${name} = ${value}`,
  );
  const dropInName = suffix === "" ? "zz-evenkeel.cnf" : `zz-evenkeel-${instance}.cnf`;
  return { text: [heading, `[mysqld${suffix}]`, ...lines, end].join("\n"), start, end, dropInName };
}

function buildDropInCommand(directory: string, { dropInName, text }: RoleBlock): Command {
  return { argv: ["/bin/sh", "-c", writeDropInScript, "sh", `${directory}/${dropInName}`, text], runAs: "root" };
}

function buildContainerFileCommand({ memberConfig: { settings } }: MysqlServer, block: RoleBlock): Command | null {
  const mounts = findContainer(parseServiceControl(settings.control))?.mounts ?? [];
  const find = (pattern: RegExp): string | undefined =>
    mounts.findLast(({ source, destination }) => source !== "" && pattern.test(destination))?.source;
  const directory = find(/^\/etc\/(?:mysql\/.*conf|my\.cnf)\.d\/?$/);
  const file =
    find(/^\/etc\/.*\.cnf$/) ??
    settings.optionFiles
      .split(":")
      .map((one) => findHostPath(settings, one))
      .findLast((one) => one !== null);
  if (directory !== undefined) return buildDropInCommand(directory, block);
  return file == null
    ? null
    : { argv: ["/bin/sh", "-c", buildRewriteInPlaceScript(block), "sh", file, block.text], runAs: "root" };
}

/**
 * The last setting of an option wins. A file of its own in the last included directory leaves the package's files
 * alone, but is certain to be read last only if the main files do not set these options.
 */
function buildOptionFileCommand(server: MysqlServer, values: GlobalValues, block: RoleBlock): Command | null {
  const { settings } = server.memberConfig;
  if (isInContainer(settings)) return buildContainerFileCommand(server, block);
  const boot = findBootOptions(server);
  const mainFiles = settings.optionFiles.split(":").filter((file) => boot?.files.includes(file));
  const [file, directory] = [mainFiles.at(-1), boot?.includeDirectories.at(-1)];
  if (file === undefined) return null;
  const argv = buildRewriteFileArgv(file, buildReplaceBlockProgram(block), [block.text]);
  if (findDataFiles(server)?.writableOptionFiles.includes(file) === true) return { argv, runAs: settings.account };
  if (server.rootAccess.kind === "failed") return null;
  const isSetInMainFile = Object.keys(values).some((name) => mainFiles.includes(boot?.options[name]?.file ?? ""));
  return directory === undefined || isSetInMainFile ? { argv, runAs: "root" } : buildDropInCommand(directory, block);
}

function buildSaveEffect(
  server: MysqlServer,
  dialect: Dialect,
  values: GlobalValues,
  serverState: "running" | "stopped",
): RecoveryStepCommand | null {
  const { settings } = server.memberConfig;
  // A server that is started with --no-defaults reads neither option files nor persisted variables.
  if (settings.optionFiles === "") return null;
  if (isMysqlFrom(dialect, "8.0") && isOptionOn(findBootOptions(server)?.options["persisted_globals_load"]) !== false)
    return serverState === "running"
      ? buildSqlEffect(server, buildSetStatements(values, "PERSIST_ONLY"))
      : {
          kind: "run",
          command: buildDataDirectoryCommand(settings, persistScript, persistProgram),
          essence: "<in mysqld-auto.cnf> read_only = ON, super_read_only = ON",
        };
  if (isLaunchedReadOnly(server) === (values["read_only"] === "OFF")) return null;
  const block = buildRoleBlock(server, values);
  const command = block === null ? null : buildOptionFileCommand(server, values, block);
  const options = Object.entries(values).map(([name, value]) => `${name} = ${value}`);
  return command === null ? null : { kind: "run", command, essence: `<in the option file> ${options.join(", ")}` };
}

/** Builds the operation that makes a role survive a restart. Returns null if Evenkeel has nowhere to write it. */
export function buildSaveRoleOperation(
  server: MysqlServer,
  dialect: Dialect,
  role: SavedRole,
  others: GlobalValues,
  serverState: "running" | "stopped" = isRunning(server) ? "running" : "stopped",
): CommandWithConditions | null {
  const { member, node, memberConfig } = server;
  const values = { ...getReadOnlyValues(dialect, role === "primary" ? "OFF" : "ON"), ...others };
  const effect = buildSaveEffect(server, dialect, values, serverState);
  if (effect === null) return null;
  // SET PERSIST creates a file that only the server's account may read.
  const staysReadable = effect.kind !== "mysql" || server.dataFiles.kind === "value";
  const isVisible =
    staysReadable &&
    (isInContainer(memberConfig.settings) ? serverState === "running" : willStartReadOnly(server) !== null);
  const saved = role === "primary" ? conditions.startsWritable(member) : conditions.startsReadOnly(member);
  return {
    title: createMessage(`mysql/step.save-${role}-role`, { member }),
    node,
    effect,
    deadlineMs: 15_000,
    preconditions: [],
    postconditions: isVisible ? [saved] : [],
  };
}

/** Returns no steps if the server already starts in this role, and null if the role cannot be saved. */
export function planSaveRole(...args: Parameters<typeof buildSaveRoleOperation>): readonly Step[] | null {
  const [server, dialect, role, others] = args;
  const values = { ...getReadOnlyValues(dialect, role === "primary" ? "OFF" : "ON"), ...others };
  if (isAlreadySaved(dialect, findBootOptions(server), values)) return [];
  const operation = buildSaveRoleOperation(...args);
  if (operation === null) return willStartReadOnly(server) === (role === "replica") ? [] : null;
  const undo = { kind: "needless", reason: createMessage("mysql/no-undo.role-saved") } as const;
  // If no reading can show the effect, the command's exit code must decide.
  return [{ ...operation, changes: operation.postconditions.length > 0, undo }];
}
