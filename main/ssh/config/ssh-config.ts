import { dirname, isAbsolute, join } from "node:path";
import { bytesOf, readPlainFile } from "../../files/plain-file";
import { problemOf, SshError } from "../ssh-error";
import { lineOf, type ConfigLine } from "./config-line";
import { filesLike } from "./file-pattern";
import { criteriaOf, type Criterion } from "./match-criteria";
import { settingProblem, type SettingProblem } from "./setting-problem";

/** The properties of the local computer that ssh_config can refer to. */
export interface Desktop {
  readonly homeDirectory: string;
  readonly user: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** The blocks of the user's config followed by those of the system config, in the order that OpenSSH reads them. */
export interface SshConfig {
  readonly blocks: readonly Block[];
  readonly desktop: Desktop;
}

/** A location in a config file. Line numbers start at 1. */
export interface Place {
  readonly file: string;
  readonly line: number;
}

export interface Block {
  readonly condition: Condition;
  /** The location of the block's first line. */
  readonly at: Place;
  readonly entries: readonly Entry[];
}
export type Condition =
  | { readonly kind: "always" }
  | { readonly kind: "host"; readonly patterns: readonly string[] }
  | { readonly kind: "match"; readonly criteria: readonly Criterion[] };

/**
 * An entry of a block. An Include applies only if its enclosing block does, and any blocks that it opens end with the
 * included file.
 */
export type Entry = Setting | Included | Broken;
export interface Setting {
  readonly kind: "setting";
  readonly keyword: string;
  readonly words: readonly string[];
  readonly at: Place;
}
interface Included {
  readonly kind: "include";
  readonly blocks: readonly Block[];
}
/**
 * An invalid line or file. OpenSSH would then fail for every host; Evenkeel fails only for the hosts that the entry
 * could apply to.
 */
export interface Broken extends SettingProblem {
  readonly kind: "broken";
  /** The keyword, if the problem is that it is unknown. `IgnoreUnknown` may suppress that problem. */
  readonly unknown: string | null;
  /** The location of the problem. `line` is null if it concerns the whole file. */
  readonly at: { readonly file: string; readonly line: number | null };
}

const systemConfig = "/etc/ssh/ssh_config";
const deepestInclude = 16;
const mostBytes = 16 * 2 ** 20;

/**
 * Lists the config files in order of precedence. As with `ssh -F`, the system config is omitted if a custom file is
 * given.
 */
export function configFiles(path: string | null, desktop: Desktop): readonly string[] {
  return path === null ? [join(desktop.homeDirectory, ".ssh", "config"), systemConfig] : [path];
}

/**
 * Reads the ssh_config files and their includes. Never rejects: an unreadable file or invalid line becomes an error
 * entry at its position.
 */
export async function readSshConfig(path: string | null, desktop: Desktop): Promise<SshConfig> {
  const blocks: Block[] = [];
  for (const file of configFiles(path, desktop)) {
    // Like ssh, check the permissions of the default user config and included files, but not of a custom config file.
    const from = { desktop, depth: 0, isOwned: path === null && file !== systemConfig };
    try {
      blocks.push(...(await readBlocks(file, from)));
    } catch (error) {
      if (!(error instanceof TooDeep)) throw error;
      blocks.push(always(error.at, [broken(error.at, "ssh/config.include-deep", { most: deepestInclude })]));
    }
  }
  return { blocks, desktop };
}

/**
 * Aborts reading a file and all files that include it. Otherwise a file that includes itself twice would be read 65,536
 * times.
 */
class TooDeep extends Error {
  constructor(readonly at: Place) {
    super("ssh/config.include-deep");
  }
}

interface From {
  readonly desktop: Desktop;
  readonly depth: number;
  /** If true, the file must not be writable by anyone except its owner or root. */
  readonly isOwned: boolean;
}

/**
 * Caches the parsed blocks of each file that has no Include, because every login reads the config and it may list
 * thousands of hosts.
 */
const lastRead = new Map<string, { readonly text: string; readonly blocks: readonly Block[] }>();

async function readBlocks(file: string, from: From): Promise<readonly Block[]> {
  const text = await textOf(file, from.isOwned);
  if (typeof text !== "string") return [always({ file, line: 1 }, [text])];
  const last = lastRead.get(file);
  if (last?.text === text) return last.blocks;
  const blocks = await blocksIn(text, file, from);
  if (/^\s*include\b/im.test(text)) lastRead.delete(file);
  else lastRead.set(file, { text, blocks });
  return blocks;
}

async function blocksIn(text: string, file: string, from: From): Promise<readonly Block[]> {
  let current: Block & { entries: Entry[] } = always({ file, line: 1 }, []);
  const blocks = [current];
  const begin = (condition: Condition, at: Place, entries: Entry[] = []): void =>
    void blocks.push((current = { condition, at, entries }));
  for (const [index, raw] of text.split("\n").entries()) {
    const line = lineOf(raw);
    if (line === null) continue;
    const at = { file, line: index + 1 };
    const { keyword, rest, words } = line;
    const problem = settingProblem(line);
    if (problem !== null) current.entries.push(brokenLine(line, problem, at));
    else if (keyword === "host") begin({ kind: "host", patterns: words ?? [] }, at);
    else if (keyword === "match") {
      const criteria = criteriaOf(rest);
      // An invalid `Match` could apply to any host, so the error applies to all of them.
      if ("problem" in criteria) begin({ kind: "always" }, at, [broken(at, criteria.problem, criteria.facts)]);
      else begin({ kind: "match", criteria }, at);
    } else if (keyword === "include")
      current.entries.push({ kind: "include", blocks: await readIncluded(words ?? [], at, from) });
    // ssh treats `ConnectTimeout none` as unset, so a later line can still set it.
    else if (keyword !== "connecttimeout" || words?.[0] !== "none")
      current.entries.push({ kind: "setting", keyword: sameAs[keyword] ?? keyword, words: valueOf(line), at });
  }
  return blocks;
}

/** Maps legacy keywords to their current names. */
const sameAs: Readonly<Partial<Record<string, string>>> = {
  identityfile2: "identityfile",
  smartcarddevice: "pkcs11provider",
};

/** Returns a setting's arguments. A command is the whole rest of the line, including quotes and `#`. */
function valueOf({ keyword, rest, words }: ConfigLine): readonly string[] {
  return /command$|^proxyjump$/.test(keyword) ? [rest.replace(/^[ \t=]+/, "")] : (words ?? []);
}

function always(at: Place, entries: Entry[]): Block & { entries: Entry[] } {
  return { condition: { kind: "always" }, at, entries };
}

function broken(at: Broken["at"], problem: string, facts: SettingProblem["facts"] = {}): Broken {
  return { kind: "broken", problem, facts, unknown: null, at };
}

function brokenLine({ keyword }: ConfigLine, { problem, facts }: SettingProblem, at: Place): Broken {
  return { ...broken(at, problem, facts), unknown: problem === "ssh/config.keyword-unknown" ? keyword : null };
}

async function readIncluded(patterns: readonly string[], at: Place, from: From): Promise<readonly Block[]> {
  if (from.depth >= deepestInclude) throw new TooDeep(at);
  const blocks: Block[] = [];
  for (const pattern of patterns) {
    const expanded = expandHome(pattern, from.desktop);
    // Per ssh_config(5), a relative path is resolved against ~/.ssh in a user config and /etc/ssh in the system config.
    const base = at.file === systemConfig ? dirname(systemConfig) : join(from.desktop.homeDirectory, ".ssh");
    const absolute = isAbsolute(expanded) ? expanded : join(base, expanded);
    const inside = { ...from, depth: from.depth + 1, isOwned: true };
    for (const file of await filesLike(absolute)) blocks.push(...(await readBlocks(file, inside)));
  }
  return blocks;
}

/** Reads a config file. A missing file is treated as empty; any other failure returns an error entry. */
async function textOf(file: string, isOwned: boolean): Promise<string | Broken> {
  const whole = { file, line: null };
  try {
    const found = await readPlainFile(file, mostBytes);
    if (found.kind !== "read") return (await bytesOf(file, mostBytes)).toString("utf8");
    const { uid, mode } = found.about;
    const own = process.getuid?.();
    const isOthers = own !== undefined && ((uid !== 0 && uid !== own) || (mode & 0o022) !== 0);
    return isOwned && isOthers && found.bytes.length > 0
      ? broken(whole, "ssh/config.others-write")
      : found.bytes.toString("utf8");
  } catch (error) {
    const isAbsent = ["ENOENT", "ENOTDIR"].includes((error as NodeJS.ErrnoException).code ?? "");
    return isAbsent ? "" : broken(whole, problemOf(error));
  }
}

/**
 * Creates the error for an invalid config. `problem` is either a message code with the parameters `facts`, or a system
 * error text.
 */
export function refused({ file, line }: Broken["at"], problem: string, facts: SettingProblem["facts"] = {}): SshError {
  return new SshError("config-unreadable", "", { where: line === null ? file : `${file}:${line}`, problem, ...facts });
}

export function expandHome(path: string, desktop: Desktop): string {
  return path === "~" || path.startsWith("~/") ? join(desktop.homeDirectory, path.slice(1)) : path;
}
