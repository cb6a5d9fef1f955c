import { dirname } from "node:path";
import type { ImportedHost, ImportFormat, ImportProblem } from "../../contract/model/hosts";
import { configFor, type AnsibleConfig } from "./ansible-config";
import { readAnsibleList, readAnsibleToml } from "./ansible-groups";
import { ansibleHosts } from "./ansible-hosts";
import { readAnsibleIni } from "./ansible-ini";
import { emptyInventory, type FolderVariables, type Inventory } from "./ansible-inventory";
import { readAnsibleYaml } from "./ansible-yaml";
import { detectFormat } from "./detect-format";
import { nothingRead, problem, type FoundHosts } from "./found";
import { describeReadError, listInventoryFiles, readContent } from "./read-file";
import { readVariableFolders, type FoundFolders } from "./variable-folders";
import { mostYamlBytes } from "./yaml-reader";

/** Reads one inventory file, together with the group_vars and host_vars next to it. */
export async function readInventoryFile(text: string, path: string, format: ImportFormat): Promise<FoundHosts> {
  const inventory = emptyInventory();
  const refused = addInventory(text, path, format, inventory);
  return refused === null
    ? addVariables(inventory, path, [dirname(path)], await findConfig(path))
    : nothingRead(refused);
}

/**
 * Merges files and directories, in order, into one inventory, as Ansible does. `source` is saved as the origin of the
 * hosts.
 */
export async function readInventories(
  paths: readonly string[],
  source: string,
  config?: AnsibleConfig,
): Promise<FoundHosts> {
  const inventory = emptyInventory();
  const absent: ImportProblem[] = [];
  const variableDirectories: string[] = [];
  for (const path of paths) {
    const top = await readContent(path);
    const isDirectory = top.kind === "directory";
    variableDirectories.push(isDirectory ? path : dirname(path));
    for (const file of isDirectory ? await listInventoryFiles(path) : [path]) {
      const content = isDirectory ? await readContent(file) : top;
      let refused: ImportProblem | null = problem({ file, line: null }, "import/no-inventory");
      if (content.kind === "refused") refused = content.problem;
      if (content.kind === "text")
        refused = addInventory(content.text, file, detectFormat(file, content.text), inventory);
      // Like Ansible, continue if a file is missing. An unreadable file fails the import, because it might set
      // variables for hosts in the other files.
      if (refused?.what.code === "import/no-file") absent.push(refused);
      else if (refused !== null) return nothingRead(refused);
    }
  }
  const found = await addVariables(inventory, source, variableDirectories, config ?? (await findConfig(source)));
  return { ...found, isPartial: found.isPartial || absent.length > 0, unreadable: [...absent, ...found.unreadable] };
}

function findConfig(path: string): Promise<AnsibleConfig | ImportProblem | null> {
  return configFor(path).catch((error: unknown) => describeReadError(path, error));
}

/**
 * Parses the text into `inventory`. Returns a problem only if the whole file is rejected; problems in its content are
 * added to the inventory.
 */
function addInventory(text: string, path: string, format: ImportFormat, inventory: Inventory): ImportProblem | null {
  const whole = { file: path, line: null };
  if (format === "ansible-ini") readAnsibleIni(text, path, inventory);
  else if (format === "ansible-toml") readAnsibleToml(text, path, inventory);
  else if (format !== "ansible-yaml") return problem(whole, "import/no-inventory");
  else if (readAnsibleList(text, path, inventory)) return null;
  else if (text.length > mostYamlBytes) return problem(whole, "import/too-large", { mostBytes: mostYamlBytes });
  else readAnsibleYaml(text, path, inventory);
  return null;
}

async function addVariables(
  inventory: Inventory,
  source: string,
  directories: readonly string[],
  config: AnsibleConfig | ImportProblem | null,
): Promise<FoundHosts> {
  const [groups, hosts] = [[...inventory.groups.keys()], [...inventory.hosts.keys()]];
  const folders: FoundFolders[] = [];
  for (const directory of new Set(directories))
    folders.push(await readVariableFolders(directory, groups, hosts, inventory.budget));
  const isConfigRead = config === null || !("what" in config);
  const standard = isConfigRead ? config?.variables : undefined;
  const found = ansibleHosts(inventory, laterWins(folders.map(({ variables }) => variables)), source, standard);
  // Skip a host if an unreadable file might define its port or user.
  const isUnsure = ({ name, groups: own }: ImportedHost): boolean =>
    !isConfigRead || folders.some((folder) => folder.isUnsure(name, own));
  return {
    hosts: found.hosts.filter((host) => !isUnsure(host)),
    unreadHosts: [...found.unreadHosts, ...found.hosts.filter(isUnsure).map(({ name }) => name)],
    isPartial: found.isPartial,
    unreadable: [
      ...found.unreadable,
      ...folders.flatMap((folder) => folder.unreadable),
      ...(isConfigRead ? [] : [config]),
    ],
    notTaken: [...found.notTaken, ...folders.flatMap(({ sealed }) => sealed)],
  };
}

function laterWins(folders: readonly FolderVariables[]): FolderVariables {
  return {
    group: (name) => new Map(folders.flatMap((folder) => [...folder.group(name)])),
    host: (name) => new Map(folders.flatMap((folder) => [...folder.host(name)])),
  };
}
