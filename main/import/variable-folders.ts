import { readdir, stat } from "node:fs/promises";
import { extname, join } from "node:path";
import { isSeq } from "yaml";
import type { ImportProblem } from "../../contract/model/hosts";
import { inTurn } from "../files/file-turns";
import { readPlainFile } from "../files/plain-file";
import type { FolderVariables } from "./ansible-inventory";
import type { Value, Variables } from "./ansible-value";
import { problem } from "./found";
import { stepsOfVariable, TooMuch, type Budget } from "./too-much";
import { mostYamlBytes, readYaml, type YamlFile } from "./yaml-reader";

/** The file's own name first, then with these ends; the first that is there is taken. */
const ends = ["", ".yml", ".yaml", ".json"];
/** In the directories of groups and hosts together. */
const mostNames = 10_000;

export interface FoundFolders {
  readonly variables: FolderVariables;
  /** Whether something of what holds for a host of these groups could not be read; the groups are without `all` and `ungrouped`. */
  readonly isUnsure: (host: string, groups: readonly string[]) => boolean;
  /** Files that could not be read: nobody knows what they would have said. */
  readonly unreadable: readonly ImportProblem[];
  /** Files that are sealed as a whole. */
  readonly sealed: readonly ImportProblem[];
}

/** Reads `group_vars` and `host_vars` beside an inventory, for these groups and hosts. */
export async function readVariableFolders(
  directory: string,
  groups: readonly string[],
  hosts: readonly string[],
  budget: Budget,
): Promise<FoundFolders> {
  const reader = createReader(budget);
  const ofGroups = await reader.folder(join(directory, "group_vars"), groups);
  const ofHosts = await reader.folder(join(directory, "host_vars"), hosts);
  const { unsure: unsureGroups, found: groupVariables } = ofGroups;
  const { unsure: unsureHosts, found: hostVariables } = ofHosts;
  return {
    variables: {
      group: (name) => groupVariables.get(name) ?? new Map(),
      host: (name) => hostVariables.get(name) ?? new Map(),
    },
    isUnsure: (host, own) =>
      unsureHosts.has(host) ||
      unsureGroups.has("all") ||
      (own.length === 0 && unsureGroups.has("ungrouped")) ||
      own.some((group) => unsureGroups.has(group)),
    unreadable: reader.unreadable,
    sealed: reader.sealed,
  };
}

interface Folder {
  readonly found: ReadonlyMap<string, Variables>;
  /** Those of its names of which a file could not be read. */
  readonly unsure: ReadonlySet<string>;
}

interface Reader {
  readonly folder: (path: string, names: readonly string[]) => Promise<Folder>;
  readonly unreadable: ImportProblem[];
  readonly sealed: ImportProblem[];
}

function createReader(budget: Budget): Reader {
  const unreadable: ImportProblem[] = [];
  const sealed: ImportProblem[] = [];
  /** Of all files together, so that many of them take no longer than one. */
  let leftBytes = mostYamlBytes;
  let leftNames = mostNames;

  /** A file, or the files of a directory in the order of their names, hidden ones and backups left out. */
  async function filesOf(path: string): Promise<readonly string[]> {
    if (!(await isDirectory(path))) return [path];
    const files: string[] = [];
    const names = [...(await inTurn(join(path, "."), () => readdir(path)))].sort();
    // Links to one another can make more of a few directories than there is time for.
    leftNames -= 1 + names.length;
    if (leftNames < 0) throw new TooMuch({ file: path, line: null });
    for (const name of names) {
      if (name.startsWith(".") || name.endsWith("~")) continue;
      const below = join(path, name);
      const isFolder = await isDirectory(below);
      if (isFolder ? extname(name) === "" : ends.includes(extname(name))) files.push(...(await filesOf(below)));
    }
    return files;
  }

  /** What cannot be read is told, and everything else is read all the same. */
  async function orUnreadable<T>(file: string, work: () => Promise<T>, otherwise: T): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (error instanceof TooMuch) throw error;
      unreadable.push(problem({ file, line: null }, "import/unreadable", { problem: (error as Error).message }));
      return otherwise;
    }
  }

  async function fileVariables(file: string): Promise<Variables> {
    const whole = { file, line: null };
    const found = await readPlainFile(file, leftBytes);
    if (found.kind !== "read") {
      const isTooLarge = found.kind === "too-large";
      const what = isTooLarge ? "import/folders-too-large" : "import/no-plain-file";
      unreadable.push(problem(whole, what, isTooLarge ? { mostBytes: mostYamlBytes } : {}));
      return new Map();
    }
    leftBytes -= found.bytes.length;
    // Bytes that are no text would be read as other characters, and a name with them as another name.
    const text = textIn(found.bytes);
    if (text === null) {
      unreadable.push(problem(whole, "import/not-text"));
      return new Map();
    }
    if (text.startsWith("$ANSIBLE_VAULT;")) {
      sealed.push(problem({ file, line: null }, "import/file-sealed"));
      return new Map();
    }
    const yaml = readYaml(text, file, budget);
    if ("what" in yaml) {
      unreadable.push(yaml);
      return new Map();
    }
    const entries = holdsNothing(yaml) ? [] : yaml.entries(yaml.root);
    if (entries === null) unreadable.push(problem({ file, line: null }, "import/variables-no-mapping"));
    budget.spend((entries ?? []).length * stepsOfVariable, whole);
    return new Map((entries ?? []).map(({ key, value }): [string, Value] => [key ?? "", yaml.value(value)]));
  }

  return {
    unreadable,
    sealed,
    folder: async (path, names) => {
      const found = new Map<string, Variables>();
      const unsure = new Set<string>();
      const countBefore = unreadable.length;
      const present = new Set(await orUnreadable(path, () => namesIn(path), []));
      if (unreadable.length > countBefore) return { found, unsure: new Set(names) };
      for (const name of names) {
        const end = ends.find((one) => present.has(`${name}${one}`));
        // A name with a slash is a chroot of Ansible's and has no folder.
        if (end === undefined || name.includes("/")) continue;
        const joined = new Map<string, Value>();
        const knownCount = unreadable.length;
        const at = join(path, `${name}${end}`);
        for (const file of await orUnreadable(at, () => filesOf(at), []))
          for (const [key, value] of await orUnreadable(file, () => fileVariables(file), new Map()))
            joined.set(key, value);
        found.set(name, joined);
        if (unreadable.length > knownCount) unsure.add(name);
      }
      return { found, unsure };
    },
  };
}

function isDirectory(path: string): Promise<boolean> {
  return inTurn(path, async () => (await stat(path)).isDirectory());
}

/** Ansible passes over a file whose one value is false to Python, such as `---` with comments alone, `null` or `[]`. */
function holdsNothing(yaml: YamlFile): boolean {
  const root = yaml.value(yaml.root);
  if (root.kind === "plain")
    return root.value === null || root.value === "" || root.value === 0 || root.value === false;
  return root.kind === "structure" && isSeq(yaml.root) && yaml.root.items.length === 0;
}

async function namesIn(path: string): Promise<readonly string[]> {
  try {
    return await inTurn(join(path, "."), () => readdir(path));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") return [];
    throw error;
  }
}

/** Null where the bytes are none of UTF-8. */
function textIn(bytes: Buffer): string | null {
  try {
    return new TextDecoder("utf-8", { fatal: true }).decode(bytes);
  } catch {
    // The one thing a fatal decoder throws for.
    return null;
  }
}
