// What single commands of a start script do to a server's role and data.
import { getFileName } from "../../paths";
import { getVariable, resolvePath, type ForcedRole, type ScriptState } from "./script-state";
import { isKnown, matchPattern, unknownText, type Truth } from "./shell-words";

export interface CommandContext {
  readonly where: string;
  readonly input: string;
  /** The server's data directory, if its engine names it. */
  readonly dataDirectory: string | undefined;
  readonly readFile: (path: string) => string;
}

const standbyFilePattern = /\/(standby\.signal|recovery\.conf)$/;
const dataFilePattern =
  /\/(PG_VERSION|pg_control|pg_wal|ibdata1|version-2|member|meta\.properties|nodes[^/]*\.conf|appendonly[^/]*|(?!temp)[^/]*\.(rdb|aof))$/;
const usualDirectoryPattern =
  /^\/(data|datalog|etcd-data|bitnami\/[\w-]+(\/data)?|var\/lib\/(mysql|redis|valkey|etcd|zookeeper|kafka|cassandra|postgresql|pgsql)(\/[\d.]+)?(\/(data|main|default))?)$/;
const directoryVariablePattern = /^(?!\w*(?:TE?MP|BACKUP|OLD))(PGDATA|\w*DATA_?DIR|KAFKA_(CFG_)?LOG_DIRS)$/;

/** Returns true if the path is the data directory, a directory above it, all that is in it, or a file that holds the data. */
export function holdsData(state: ScriptState, path: string, dataDirectory: string | undefined): boolean {
  const target = path.replace(/\/(\*|\{[^/]*\*[^/]*)$/, "");
  const covers = (directory: string): boolean =>
    `${directory}/`.startsWith(`${target}/`) || (target.includes("*") && matchPattern(directory, target) === true);
  if (target === "" || !isKnown(target)) return false;
  if (dataDirectory)
    return covers(dataDirectory) || (target.startsWith(`${dataDirectory}/`) && dataFilePattern.test(target));
  if (/^\/tmp\/.*\.\w+$|backup/.test(target)) return false;
  const named = [...state.variables].filter(([name]) => directoryVariablePattern.test(name));
  return named.some(([, value]) => covers(value)) || usualDirectoryPattern.test(target) || dataFilePattern.test(target);
}

/** Predicts whether a file exists, for a server that has data and has been prepared for `role`. */
export function predictFile(
  state: ScriptState,
  path: string,
  dataDirectory: string | undefined,
  role: ForcedRole["role"] | undefined,
): Truth {
  if (standbyFilePattern.test(path)) {
    const current = state.forcedRole?.role ?? role;
    if (current === "leader") return false;
    return current === "follower" && path.endsWith(".signal") ? true : null;
  }
  const isData =
    /\/(PG_VERSION|mysql)$/.test(path) || (holdsData(state, path, dataDirectory) && !dataFilePattern.test(path));
  return isData && state.wipe === undefined ? true : null;
}

export function writeFile(state: ScriptState, path: string, text: string, where: string): ScriptState {
  const next = { ...state, written: new Map(state.written).set(path, text) };
  if (!standbyFilePattern.test(path)) return next;
  return { ...next, forcedRole: { where, isCertain: true, role: "follower", source: state.forcedRole?.source } };
}

/** Returns true for a command that only works on an empty data directory, if the directory has data. */
export function failsOnData(state: ScriptState, argv: readonly string[], dataDirectory: string | undefined): boolean {
  const name = getFileName(argv[0] ?? "");
  if (state.wipe !== undefined || (name !== "pg_basebackup" && name !== "initdb")) return false;
  const target = findDirectoryOption(argv);
  return target !== undefined && holdsData(state, resolvePath(state, target), dataDirectory);
}

export function findDirectoryOption(argv: readonly string[]): string | undefined {
  return / (?:-D ?|--(?:pgdata|data-?dir|dir)[= ])(\/[^\s;'"]+)/.exec(argv.join(" "))?.[1];
}

export function applyCommand(state: ScriptState, argv: readonly string[], context: CommandContext): ScriptState {
  const { where, input } = context;
  const [program = "", ...args] = argv;
  const name = getFileName(program);
  const line = args.join(" ");
  const paths = args.filter((word) => word !== "" && !word.startsWith("-")).map((word) => resolvePath(state, word));
  const action = { where, isCertain: true };
  const force = (role: ForcedRole["role"], source?: string): ScriptState => ({
    ...state,
    forcedRole: { ...action, role, source },
  });
  if (name === "rm" || name === "unlink") return removePaths(state, paths, context);
  if (name === "mv") return removePaths(state, paths.slice(0, -1), context);
  if (name === "find" && /-delete|-exec(dir)? (\S*\/)?rm /.test(line)) {
    const selected = /(?<!(?:!|-not) )-i?(?:name|path|regex|[acm]time|[acm]min|empty) (\S+)/.exec(line)?.[1] ?? "*";
    return removePaths(state, [`${paths[0] ?? unknownText}/${selected}`], context);
  }
  if (name === "touch" || name === "tee")
    return paths.reduce((next, path) => writeFile(next, path, unknownText, where), state);
  if (name === "sed" && /(^| )-i/.test(line)) return writeFile(state, paths.at(-1) ?? "", unknownText, where);
  if (name === "cp" && line.endsWith(".conf") && !/(^| )-\w*[nu]/.test(line))
    return writeFile(state, paths.at(-1) ?? "", context.readFile(paths[0] ?? ""), where);
  if (name === "pg_basebackup" && state.wipe !== undefined)
    return force("follower", /(?:(?:^| )-h ?|\bhost[= ])(\S+)/.exec(line)?.[1]);
  if (name === "pg_ctl" && args.includes("promote")) return force("leader");
  if (/^(mysql|mariadb)$/.test(name) && /\bchange\s+(master|replication\s+source)\s+to/i.test(`${line} ${input}`))
    return force("follower", /_host\s*=\s*'([^']+)/i.exec(`${line} ${input}`)?.[1]);
  if (
    name === "hdfs" &&
    args.includes("-format") &&
    !args.includes("-nonInteractive") &&
    (args.includes("-force") || (input !== "" && !/^n/i.test(input)))
  )
    return { ...state, wipe: action };
  const isForced = name === "etcd" && getVariable(state, "ETCD_FORCE_NEW_CLUSTER") === "true";
  if (isForced || (/^(etcd|mysqld|mariadbd)/.test(name) && /--(wsrep|force)[-_]new[-_]cluster(=true)?( |$)/.test(line)))
    return { ...state, newCluster: isForced ? { ...action, where: "ETCD_FORCE_NEW_CLUSTER" } : action };
  if (!/^(redis|valkey)-(server|cli)$/.test(name) || args.includes("--sentinel")) return state;
  const found = findRedisRole(line, state.written.get(paths[0] ?? "") ?? unknownText);
  return found === null ? state : force(found.role, found.source);
}

/** `configuration` is what the start writes to the server's file, which replaces the role that the server saved there. */
export function findRedisRole(line: string, configuration: string): Pick<ForcedRole, "role" | "source"> | null {
  const source = (
    /(?:^|--| )(?:replica|slave)of (\S+)/i.exec(line) ?? /^[ \t]*(?:replica|slave)of (\S+)/im.exec(configuration)
  )?.[1];
  // A script that looks the master up, as from a sentinel, follows a role change.
  if (source !== undefined && !isKnown(source)) return null;
  if (source !== undefined) return /^no$/i.test(source) ? { role: "leader" } : { role: "follower", source };
  return isKnown(line + configuration) && !/^(include |cluster-enabled yes)/m.test(configuration)
    ? { role: "leader" }
    : null;
}

function removePaths(
  state: ScriptState,
  paths: readonly string[],
  { where, dataDirectory }: CommandContext,
): ScriptState {
  const action = { where, isCertain: true };
  if (paths.some((path) => holdsData(state, path, dataDirectory))) return { ...state, wipe: action };
  const promotes = paths.some((path) => /\/(standby|\*|\{[^/]*standby[^/]*\})\.signal$/.test(path));
  return promotes ? { ...state, forcedRole: { ...action, role: "leader" } } : state;
}
