import { dirname, isAbsolute, join } from "node:path";
import { readFileBytes, readRegularFile } from "../../../base/files/regular-file";
import { getErrorText, SshError } from "../ssh-error";
import { parseConfigLine, type ConfigLine } from "./config-line";
import { expandGlob } from "./file-pattern";
import { expandHome, getSystemSshPath, isWindows, type LocalEnvironment } from "./local-environment";
import { parseMatchCriteria, type SshMatchCriterion } from "./match-criteria";
import { validateConfigLine, type SshConfigProblem } from "./setting-problem";

/** The blocks of the user's config followed by those of the system config, in the order that OpenSSH reads them. */
export interface SshConfig {
  readonly blocks: readonly SshConfigBlock[];
  readonly desktop: LocalEnvironment;
}

/** A location in a config file. Line numbers start at 1. */
export interface SshConfigLocation {
  readonly file: string;
  readonly line: number;
}

export interface SshConfigBlock {
  readonly condition: SshConfigBlockCondition;
  /** The location of the block's first line. */
  readonly at: SshConfigLocation;
  readonly entries: readonly SshConfigEntry[];
}
export type SshConfigBlockCondition =
  | { readonly kind: "always" }
  | { readonly kind: "host"; readonly patterns: readonly string[] }
  | { readonly kind: "match"; readonly criteria: readonly SshMatchCriterion[] };

/**
 * One entry in an ssh_config block: a setting, an Include, or an invalid line. An Include applies only if its enclosing
 * block does.
 */
export type SshConfigEntry = SshConfigSetting | IncludeEntry | InvalidConfigEntry;
export interface SshConfigSetting {
  readonly kind: "setting";
  readonly keyword: string;
  readonly words: readonly string[];
  readonly at: SshConfigLocation;
}
interface IncludeEntry {
  readonly kind: "include";
  readonly blocks: readonly SshConfigBlock[];
}
/**
 * An invalid ssh_config line or file. OpenSSH would fail for every host, but Evenkeel fails only for the hosts that the
 * entry could apply to.
 */
export interface InvalidConfigEntry extends SshConfigProblem {
  readonly kind: "broken";
  /**
   * The unrecognized keyword, or null if the line is invalid for another reason. `IgnoreUnknown` can suppress the error
   * for an unrecognized keyword.
   */
  readonly unknown: string | null;
  /** The location of the problem. `line` is null if it concerns the whole file. */
  readonly at: { readonly file: string; readonly line: number | null };
}

const maxIncludeDepth = 16;
const maxConfigBytes = 16 * 2 ** 20;

/**
 * Lists the config files in order of precedence. As with `ssh -F`, the system config is omitted if a custom file is
 * given.
 */
export function listSshConfigFiles(path: string | null, desktop: LocalEnvironment): readonly string[] {
  return path === null
    ? [join(desktop.homeDirectory, ".ssh", "config"), getSystemSshPath("ssh_config", desktop)]
    : [path];
}

/**
 * Reads the ssh_config files and their includes. Never rejects: an unreadable file or invalid line becomes an error
 * entry at its position.
 */
export async function readSshConfig(path: string | null, desktop: LocalEnvironment): Promise<SshConfig> {
  const blocks: SshConfigBlock[] = [];
  for (const file of listSshConfigFiles(path, desktop)) {
    // Like ssh, check the permissions of the default user config and included files, but not of a custom config file.
    const from = { desktop, depth: 0, isOwned: path === null && file !== getSystemSshPath("ssh_config", desktop) };
    try {
      for (const block of await readBlocks(file, from)) blocks.push(block);
    } catch (error) {
      if (!(error instanceof IncludeDepthError)) throw error;
      blocks.push(
        createGlobalBlock(error.at, [
          createInvalidEntry(error.at, "ssh/config.include-deep", { most: maxIncludeDepth }),
        ]),
      );
    }
  }
  return { blocks, desktop };
}

/**
 * Thrown when Include directives nest too deeply. The error also aborts every enclosing Include, because a file that
 * includes itself twice would otherwise be read 65,536 times.
 */
class IncludeDepthError extends Error {
  constructor(readonly at: SshConfigLocation) {
    super("ssh/config.include-deep");
  }
}

interface ReadContext {
  readonly desktop: LocalEnvironment;
  readonly depth: number;
  /** If true, the config file must be owned by the current user or root, and must not be writable by anyone else. */
  readonly isOwned: boolean;
}

/**
 * Caches the parsed blocks of each file that has no Include, because every login reads the config and it may list
 * thousands of hosts.
 */
const parseCache = new Map<string, { readonly text: string; readonly blocks: readonly SshConfigBlock[] }>();

async function readBlocks(file: string, from: ReadContext): Promise<readonly SshConfigBlock[]> {
  const text = await readConfigText(file, from);
  if (typeof text !== "string") return [createGlobalBlock({ file, line: 1 }, [text])];
  const last = parseCache.get(file);
  if (last?.text === text) return last.blocks;
  const blocks = await parseBlocks(text, file, from);
  if (/^\s*include\b/im.test(text)) parseCache.delete(file);
  else parseCache.set(file, { text, blocks });
  return blocks;
}

async function parseBlocks(text: string, file: string, from: ReadContext): Promise<readonly SshConfigBlock[]> {
  let current: SshConfigBlock & { entries: SshConfigEntry[] } = createGlobalBlock({ file, line: 1 }, []);
  const blocks = [current];
  const startBlock = (
    condition: SshConfigBlockCondition,
    at: SshConfigLocation,
    entries: SshConfigEntry[] = [],
  ): void => void blocks.push((current = { condition, at, entries }));
  for (const [index, raw] of text.split("\n").entries()) {
    const line = parseConfigLine(raw);
    if (line === null) continue;
    const at = { file, line: index + 1 };
    const { keyword, rest, words } = line;
    const problem = validateConfigLine(line);
    if (problem !== null) current.entries.push(createInvalidLineEntry(line, problem, at));
    else if (keyword === "host") startBlock({ kind: "host", patterns: words ?? [] }, at);
    else if (keyword === "match") {
      const criteria = parseMatchCriteria(rest);
      // If a `Match` line cannot be parsed, there is no way to tell which hosts it was meant for, so report the error
      // for every host.
      if ("problem" in criteria)
        startBlock({ kind: "always" }, at, [createInvalidEntry(at, criteria.problem, criteria.facts)]);
      else startBlock({ kind: "match", criteria }, at);
    } else if (keyword === "include")
      current.entries.push({ kind: "include", blocks: await readIncluded(words ?? [], at, from) });
    // ssh treats `ConnectTimeout none` as unset, so a later line can still set it.
    else if (keyword !== "connecttimeout" || words?.[0] !== "none")
      current.entries.push({
        kind: "setting",
        keyword: keywordAliases[keyword] ?? keyword,
        words: getSettingArguments(line),
        at,
      });
  }
  return blocks;
}

/** Maps legacy keywords to their current names. */
const keywordAliases: Readonly<Partial<Record<string, string>>> = {
  identityfile2: "identityfile",
  smartcarddevice: "pkcs11provider",
};

/**
 * Returns a setting's arguments. For a setting that takes a command, such as ProxyCommand, the argument is the whole
 * rest of the line, including quotes and `#`.
 */
function getSettingArguments({ keyword, rest, words }: ConfigLine): readonly string[] {
  return /command$|^proxyjump$/.test(keyword) ? [rest.replace(/^[ \t=]+/, "")] : (words ?? []);
}

function createGlobalBlock(
  at: SshConfigLocation,
  entries: SshConfigEntry[],
): SshConfigBlock & { entries: SshConfigEntry[] } {
  return { condition: { kind: "always" }, at, entries };
}

function createInvalidEntry(
  at: InvalidConfigEntry["at"],
  problem: string,
  params: SshConfigProblem["facts"] = {},
): InvalidConfigEntry {
  return { kind: "broken", problem, facts: params, unknown: null, at };
}

function createInvalidLineEntry(
  { keyword }: ConfigLine,
  { problem, facts }: SshConfigProblem,
  at: SshConfigLocation,
): InvalidConfigEntry {
  return {
    ...createInvalidEntry(at, problem, facts),
    unknown: problem === "ssh/config.keyword-unknown" ? keyword : null,
  };
}

async function readIncluded(
  patterns: readonly string[],
  at: SshConfigLocation,
  from: ReadContext,
): Promise<readonly SshConfigBlock[]> {
  if (from.depth >= maxIncludeDepth) throw new IncludeDepthError(at);
  const systemConfigPath = getSystemSshPath("ssh_config", from.desktop);
  const blocks: SshConfigBlock[] = [];
  for (const pattern of patterns) {
    const expanded = expandHome(pattern, from.desktop);
    // Per ssh_config(5), a relative path is resolved against ~/.ssh in a user config and /etc/ssh in the system config.
    const base = at.file === systemConfigPath ? dirname(systemConfigPath) : join(from.desktop.homeDirectory, ".ssh");
    const absolute = isAbsolute(expanded) ? expanded : join(base, expanded);
    const inside = { ...from, depth: from.depth + 1, isOwned: true };
    for (const file of await expandGlob(absolute))
      for (const block of await readBlocks(file, inside)) blocks.push(block);
  }
  return blocks;
}

/** Reads a config file. A missing file is treated as empty; any other failure returns an error entry. */
async function readConfigText(file: string, { isOwned, desktop }: ReadContext): Promise<string | InvalidConfigEntry> {
  const fileLocation = { file, line: null };
  try {
    const found = await readRegularFile(file, maxConfigBytes);
    if (found.kind !== "read") return (await readFileBytes(file, maxConfigBytes)).toString("utf8");
    const { uid, mode } = found.about;
    const own = process.getuid?.();
    const hasUnsafePermissions = own !== undefined && ((uid !== 0 && uid !== own) || (mode & 0o022) !== 0);
    return isOwned && hasUnsafePermissions && found.bytes.length > 0
      ? createInvalidEntry(fileLocation, "ssh/config.others-write")
      : await decodeConfigText(found.bytes, file, desktop);
  } catch (error) {
    const isAbsent = ["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "");
    return isAbsent ? "" : createInvalidEntry(fileLocation, getErrorText(error));
  }
}

/** Like ssh, accepts any bytes, as in a comment. Only OpenSSH for Windows honours a byte order mark. */
async function decodeConfigText(
  bytes: Buffer,
  file: string,
  desktop: LocalEnvironment,
): Promise<string | InvalidConfigEntry> {
  if (isWindows(desktop)) return (await import("@exodus/bytes/encoding.js")).legacyHookDecode(bytes);
  const isUtf16 = ["fffe", "feff"].includes(bytes.toString("hex", 0, 2));
  return isUtf16 ? createInvalidEntry({ file, line: null }, "ssh/config.utf-16") : bytes.toString("utf8");
}

/**
 * Creates the error for an invalid config. `problem` is either a message code with the parameters `facts`, or a system
 * error text.
 */
export function createSshConfigError(
  { file, line }: InvalidConfigEntry["at"],
  problem: string,
  params: SshConfigProblem["facts"] = {},
): SshError {
  return new SshError("config-unreadable", "", { where: line === null ? file : `${file}:${line}`, problem, ...params });
}
