import { readdir, stat } from "node:fs/promises";
import { extname, join } from "node:path";
import { isSeq } from "yaml";
import type { ImportProblem } from "../../../../contract/model/hosts";
import { runFileOperationWithTimeout } from "../../../base/files/directory-queue";
import { decodeText } from "../../../base/files/decode-text";
import { readRegularFile } from "../../../base/files/regular-file";
import type { GroupAndHostVars } from "./inventory";
import type { AnsibleValue, AnsibleVariables } from "./value";
import { createImportProblem } from "../parse-result";
import { describeReadError } from "../read-file";
import { importCostPerVariable, ImportLimitError, type ImportWorkLimit } from "../budget";
import { maxYamlBytes, readYaml, type YamlFile } from "../yaml-reader";

/** The extensions tried for a variables file, starting with none. The first file that exists is used. */
const variableFileExtensions = ["", ".yml", ".yaml", ".json"];
/** The maximum number of directory entries in group_vars and host_vars combined. */
const maxDirectoryEntries = 10_000;

export interface GroupAndHostVarsResult {
  readonly variables: GroupAndHostVars;
  /**
   * Returns true if a variables file of the host or of one of its groups could not be read. The caller need not list
   * `all` or `ungrouped` in `groups`.
   */
  readonly isUnsure: (host: string, groups: readonly string[]) => boolean;
  /** Files that could not be read, so their variables are unknown. */
  readonly unreadable: readonly ImportProblem[];
  /** Files that are entirely encrypted with Ansible Vault. */
  readonly sealed: readonly ImportProblem[];
}

/** Reads the `group_vars` and `host_vars` next to an inventory, for the given groups and hosts. */
export async function readGroupAndHostVars(
  directory: string,
  groups: readonly string[],
  hosts: readonly string[],
  budget: ImportWorkLimit,
  encoding: string,
): Promise<GroupAndHostVarsResult> {
  const reader = createReader(budget, encoding);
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
  readonly found: ReadonlyMap<string, AnsibleVariables>;
  /** The groups or hosts that have an unreadable variables file. */
  readonly unsure: ReadonlySet<string>;
}

interface Reader {
  readonly folder: (path: string, names: readonly string[]) => Promise<Folder>;
  readonly unreadable: ImportProblem[];
  readonly sealed: ImportProblem[];
}

function createReader(budget: ImportWorkLimit, encoding: string): Reader {
  const unreadable: ImportProblem[] = [];
  const sealed: ImportProblem[] = [];
  /**
   * The number of bytes that may still be read. All variables files share this limit and the limit on directory
   * entries, so that many small files cannot take longer to read than one large file.
   */
  let leftBytes = maxYamlBytes;
  let leftNames = maxDirectoryEntries;

  /**
   * Returns the path if it is a file, or the files of a directory sorted by name. Hidden files and backups are skipped.
   */
  async function listVariableFiles(path: string): Promise<readonly string[]> {
    if (!(await isDirectory(path))) return [path];
    const files: string[] = [];
    const names = [...(await runFileOperationWithTimeout(join(path, "."), () => readdir(path)))].sort();
    // Limit the total number of directory entries visited, because symbolic links can make the traversal arbitrarily
    // long.
    leftNames -= 1 + names.length;
    if (leftNames < 0)
      throw new ImportLimitError({ of: "files", most: maxDirectoryEntries }, { file: path, line: null });
    for (const name of names) {
      if (name.startsWith(".") || name.endsWith("~")) continue;
      const below = join(path, name);
      const isFolder = await isDirectory(below);
      if (isFolder ? extname(name) === "" : variableFileExtensions.includes(extname(name)))
        files.push(...(await listVariableFiles(below)));
    }
    return files;
  }

  /**
   * Runs a file read. If it fails, records an import problem and returns the fallback `otherwise`, so that the
   * remaining files are still read.
   */
  async function tryRead<T>(file: string, work: () => Promise<T>, otherwise: T): Promise<T> {
    try {
      return await work();
    } catch (error) {
      if (error instanceof ImportLimitError) throw error;
      unreadable.push(describeReadError(file, error));
      return otherwise;
    }
  }

  async function readFileVariables(file: string): Promise<AnsibleVariables> {
    const filePosition = { file, line: null };
    const found = await readRegularFile(file, leftBytes);
    if (found.kind !== "read") {
      const isTooLarge = found.kind === "too-large";
      const what = isTooLarge ? "import/folders-too-large" : "import/no-plain-file";
      unreadable.push(createImportProblem(filePosition, what, isTooLarge ? { mostBytes: maxYamlBytes } : {}));
      return new Map();
    }
    leftBytes -= found.bytes.length;
    const { text } = decodeText(found.bytes, file, encoding);
    if (text.startsWith("$ANSIBLE_VAULT;")) {
      sealed.push(createImportProblem({ file, line: null }, "import/file-sealed"));
      return new Map();
    }
    const yaml = readYaml(text, file, budget);
    if ("what" in yaml) {
      unreadable.push(yaml);
      return new Map();
    }
    const entries = isEmptyDocument(yaml) ? [] : yaml.entries(yaml.root);
    if (entries === null) unreadable.push(createImportProblem({ file, line: null }, "import/variables-no-mapping"));
    budget.spend((entries ?? []).length * importCostPerVariable, filePosition);
    return new Map((entries ?? []).map(({ key, value }): [string, AnsibleValue] => [key ?? "", yaml.value(value)]));
  }

  return {
    unreadable,
    sealed,
    folder: async (path, names) => {
      const found = new Map<string, AnsibleVariables>();
      const unsure = new Set<string>();
      const countBefore = unreadable.length;
      const present = new Set(await tryRead(path, () => listDirectory(path), []));
      if (unreadable.length > countBefore) return { found, unsure: new Set(names) };
      for (const name of names) {
        const end = variableFileExtensions.find((one) => present.has(`${name}${one}`));
        // Skip a group or host that has no variables file. Also skip a name that contains a slash, because Ansible
        // treats such a name as the path of a chroot directory.
        if (end === undefined || name.includes("/")) continue;
        const joined = new Map<string, AnsibleValue>();
        const knownCount = unreadable.length;
        const at = join(path, `${name}${end}`);
        for (const file of await tryRead(at, () => listVariableFiles(at), []))
          for (const [key, value] of await tryRead(file, () => readFileVariables(file), new Map()))
            joined.set(key, value);
        found.set(name, joined);
        if (unreadable.length > knownCount) unsure.add(name);
      }
      return { found, unsure };
    },
  };
}

function isDirectory(path: string): Promise<boolean> {
  return runFileOperationWithTimeout(path, async () => (await stat(path)).isDirectory());
}

/**
 * Returns true if the file's only value is falsy in Python, such as `null`, `[]` or `---` followed only by comments.
 * Ansible skips such files.
 */
function isEmptyDocument(yaml: YamlFile): boolean {
  const root = yaml.value(yaml.root);
  if (root.kind === "plain")
    return root.value === null || root.value === "" || root.value === 0 || root.value === false;
  return root.kind === "structure" && isSeq(yaml.root) && yaml.root.items.length === 0;
}

async function listDirectory(path: string): Promise<readonly string[]> {
  try {
    return await runFileOperationWithTimeout(join(path, "."), () => readdir(path));
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === "ENOENT" || code === "ENOTDIR") return [];
    throw error;
  }
}
