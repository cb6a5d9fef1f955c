import { createMessage } from "../../../../contract/i18n/message";
import { ParseError, ValueUnavailableError, type Probe } from "../../../remote/probe/probe";
import { quoteShellArgs } from "../../../remote/ssh/quote";
import { buildForEachProcessScript } from "../../shared/process/process-liveness";
import { getProcessMatcher, isInContainer, type MysqlSettings } from "../settings";

/** The only options that leave the host. Option files also hold passwords. */
const optionNames =
  `read_only super_read_only skip_slave_start skip_replica_start event_scheduler rpl_semi_sync_master_enabled
rpl_semi_sync_source_enabled rpl_semi_sync_slave_enabled rpl_semi_sync_replica_enabled init_rpl_role persisted_globals_load
rpl_semi_sync_master_timeout rpl_semi_sync_source_timeout rpl_semi_sync_master_wait_point rpl_semi_sync_source_wait_point
rpl_semi_sync_master_wait_for_slave_count rpl_semi_sync_source_wait_for_replica_count rpl_semi_sync_master_wait_no_slave
rpl_semi_sync_source_wait_no_replica log_bin relay_log innodb_data_home_dir innodb_temp_data_file_path
innodb_log_group_home_dir innodb_undo_directory default_storage_engine port socket datadir basedir bind_address log_error
server_id wsrep_on wsrep_cluster_name wsrep_cluster_address group_replication_group_name defaults_group_suffix
binlog_do_db binlog_ignore_db`.split(/\s/);

export interface BootOption {
  /** `ON` for an option that is given without a value. */
  readonly value: string;
  /** The file that sets the option; null for the command line. */
  readonly file: string | null;
}

/** What a server would start with, according to its option files, its command line and SET PERSIST. */
export interface BootOptions {
  /** The options of `optionNames` that are set, with underscores in their names. */
  readonly options: Readonly<Partial<Record<string, BootOption>>>;
  /** The option files that exist, in the order in which the server opens them. */
  readonly files: readonly string[];
  /** The directories of `!includedir` lines, in order. */
  readonly includeDirectories: readonly string[];
  /** True if the files have groups for named instances, such as `[mysqld.shop]` or `[mysqld2]`. */
  readonly hasInstanceGroups: boolean;
  /** The files that could not be read. They may override any option. */
  readonly unreadableFiles: readonly string[];
}

/** Turns `read_only` into `read[-_]only`, because the server accepts both spellings. */
const buildOptionPatterns = (names: readonly string[]): string =>
  names.map((name) => `*${name.replaceAll("_", "[-_]")}`).join("|");

/**
 * Defines the shell function `scan FILE DEPTH`, which uses only builtins. `$root` is the server's root directory.
 *
 * An absolute symbolic link in a container would resolve on the host. Debian's link to its alternatives is the only
 * common one, so its target is read directly.
 */
const buildScanFunction = (names: readonly string[]): string => `scan() {
 if [ "$root" ] && [ -h "$root$1" ]; then
  [ "$1" != /etc/mysql/my.cnf ] || for real in mariadb mysql; do [ ! -f "$root/etc/mysql/$real.cnf" ] || { scan "/etc/mysql/$real.cnf" "$2"; return; }; done
  echo "closed $1"; return
 fi
 if [ ! -e "$root$1" ]; then [ ! -d "$root\${1%/*}/" ] || [ -x "$root\${1%/*}/" ] || echo "closed $1"; return; fi
 [ -f "$root$1" ] && [ -r "$root$1" ] && [ "$2" -lt 10 ] || { echo "closed $1"; return; }
 echo "file $1"
 while read -r line || [ "$line" ]; do
  case $line in
   '#'*|';'*) ;;
   '['*) echo "group \${line%%]*}" ;;
   '!includedir'*) directory=/\${line#*/}; directory=\${directory%/}; echo "directory $directory"
    [ ! -d "$root$directory" ] || [ -r "$root$directory" ] || echo "closed $directory"
    for found in "$root$directory"/*.cnf; do scan "\${found#"$root"}" $(($2 + 1)); done ;;
   '!include'*) scan "/\${line#*/}" $(($2 + 1)) ;;
   *) case \${line%%[=#[:space:]]*} in ${buildOptionPatterns(names)}) echo "option $line" ;; esac ;;
  esac
 done <"$root$1"
 echo done
}`;

/** Prints the options that SET PERSIST has written to the one line of JSON in `$file`. */
const buildPersistedScript = (
  names: readonly string[],
): string => `if [ -r "$root$file" ]; then line=; read -r line <"$root$file"
 for name in ${names.join(" ")}; do case $line in *"\\"$name\\""*)
  rest=\${line#*\\""$name"\\"}; rest=\${rest#*\\"Value\\"}; rest=\${rest#*\\"}; echo "persisted $name=\${rest%%\\"*}" ;; esac; done
elif [ -e "$root$file" ] || [ ! -x "$root\${file%/*}/" ]; then echo "closed $file"; fi`;

export function getPersistedOptionsFile({ dataDirectory }: Pick<MysqlSettings, "dataDirectory">): string {
  return `${dataDirectory.replace(/\/$/, "")}/mysqld-auto.cnf`;
}

type OptionSources = Pick<MysqlSettings, "optionFiles" | "dataDirectory" | "launchOptions" | "processName"> & {
  /** The options to read in place of those that recoveries need. */
  readonly optionNames?: readonly string[];
};

/** Builds the script that prints the options. `root` is a shell word for the server's root directory. */
export function buildOptionScanScript(settings: OptionSources, root: string): string {
  const files = settings.optionFiles.split(":").filter((file) => file !== "");
  const names = settings.optionNames ?? optionNames;
  const hasPersisted = settings.dataDirectory !== "" && settings.processName !== "mariadbd";
  return [
    `root=${root}`,
    buildScanFunction(names),
    ...files.map((file) => `scan ${quoteShellArgs([file])} 0`),
    ...(hasPersisted
      ? [`file=${quoteShellArgs([getPersistedOptionsFile(settings)])}`, buildPersistedScript(names)]
      : []),
    "echo end",
  ].join("\n");
}

export function createBootOptionsProbe(settings: MysqlSettings & OptionSources): Probe<BootOptions> {
  const isContained = isInContainer(settings);
  const script = isContained
    ? `${buildForEachProcessScript(getProcessMatcher(settings), `${buildOptionScanScript(settings, '"$p/root"')}\nbreak`)}\n:`
    : buildOptionScanScript(settings, "");
  const runAs = isContained ? "root" : settings.fileAccount;
  return {
    ask: { kind: "read", script, ...(runAs !== "" && { runAs }) },
    parse: (text) => {
      if (isContained && text.trim() === "")
        throw new ValueUnavailableError(createMessage("mysql/container-not-running"));
      return parseBootOptions(text, settings);
    },
    everyMs: 60_000,
    isChangedByRecoveries: true,
  };
}

/** Parses `name = value # comment`, `loose-name` or `skip-name`. Returns null for an option that is not of interest. */
function parseOption(
  text: string,
  names: readonly string[] = optionNames,
): readonly [name: string, value: string] | null {
  const [, key = "", rest] = /^([\w-]+)\s*(?:=\s*(.*))?/.exec(text) ?? [];
  const name = key.replaceAll("-", "_").replace(/^loose_/, "");
  const value = rest === undefined ? "ON" : (/^(["'])(.*?)\1/.exec(rest)?.[2] ?? rest.replace(/#.*/, "").trim());
  if (names.includes(name)) return [name, value];
  const [, prefix, bare = ""] = /^(skip|disable|enable)_(.+)/.exec(name) ?? [];
  return names.includes(bare) ? [bare, prefix === "enable" ? "ON" : "OFF"] : null;
}

/** Returns the arguments of a server's command line that `parseBootOptions` needs. */
export function selectLaunchOptions(argv: readonly string[]): readonly string[] {
  return argv.filter((arg) => arg.startsWith("--") && !/\s/.test(arg) && parseOption(arg.slice(2)) !== null);
}

/**
 * Parses the output of `buildOptionScanScript`, for example:
 * ```
 * file /etc/mysql/my.cnf
 * directory /etc/mysql/conf.d
 * file /etc/mysql/conf.d/replica.cnf
 * group [mysqld
 * option read-only = 1
 * done
 * done
 * persisted super_read_only=ON
 * end
 * ```
 * A later file overrides an earlier one, the command line overrides the files, and SET PERSIST overrides both.
 */
export function parseBootOptions(text: string, settings: OptionSources): BootOptions {
  const lines = text.trim().split(/\r?\n/);
  if (lines.at(-1) !== "end") throw new ParseError("the option files", text);
  const listValues = (word: string): readonly string[] =>
    lines.flatMap((line) => (line.startsWith(`${word} `) ? [line.slice(word.length + 1)] : []));
  const parseAll = (texts: readonly string[], file: string | null): readonly (readonly [string, BootOption])[] =>
    texts
      .map((one) => parseOption(one, settings.optionNames))
      .flatMap((option) => (option === null ? [] : [[option[0], { value: option[1], file }] as const]));
  const launch = parseAll(
    settings.launchOptions.split(" ").map((arg) => arg.slice(2)),
    null,
  );
  const suffix = Object.fromEntries(launch)["defaults_group_suffix"]?.value ?? "";
  const open: { readonly file: string; isServerGroup: boolean }[] = [];
  const fromFiles = lines.flatMap((line) => {
    const [, word, rest = ""] = /^(\w+) ?(.*)/.exec(line) ?? [];
    const current = open.at(-1);
    if (word === "file") open.push({ file: rest, isServerGroup: false });
    if (word === "done") open.pop();
    if (word === "group" && current !== undefined) current.isServerGroup = isServerGroup(rest.slice(1).trim(), suffix);
    return word === "option" && current?.isServerGroup === true ? parseAll([rest], current.file) : [];
  });
  const options = Object.fromEntries([...fromFiles, ...launch]);
  const persisted = parseAll(listValues("persisted"), getPersistedOptionsFile(settings));
  return {
    options: {
      ...options,
      ...(isOptionOn(options["persisted_globals_load"]) !== false && Object.fromEntries(persisted)),
    },
    files: listValues("file"),
    includeDirectories: listValues("directory"),
    hasInstanceGroups: listValues("group").some((group) => instanceGroupPattern.test(group.slice(1).trim())),
    unreadableFiles: listValues("closed"),
  };
}

const instanceGroupPattern = /^(?:mysqld(?:\d|[-_](?!safe|multi|\d+\.\d))|(?:mysqld|mariadbd?|server)[.@])/i;

/** A group for a particular version, such as `mysqld-8.0`, is assumed to be for the installed one. */
function isServerGroup(group: string, suffix: string): boolean {
  const name = suffix !== "" && group.endsWith(suffix) ? group.slice(0, -suffix.length) : group;
  return /^(?:server|client-server|galera|(?:mysqld|mariadbd?)(?:-\d+\.\d+)?)$/i.test(name);
}

/** Returns null if the option is not set. */
export function isOptionOn(option: BootOption | undefined): boolean | null {
  return option === undefined ? null : /^(?:1|on|true|no_lock\w*)$/i.test(option.value);
}

/** Returns whether the server would refuse writes after a restart, or null if a file could not be read. */
export function startsReadOnly({ options, unreadableFiles }: BootOptions): boolean | null {
  if (unreadableFiles.length > 0) return null;
  return isOptionOn(options["read_only"]) === true || isOptionOn(options["super_read_only"]) === true;
}
