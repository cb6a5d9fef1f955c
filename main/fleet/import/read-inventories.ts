import { dirname } from "node:path";
import type { ImportedHost, ImportFormat, ImportProblem } from "../../../contract/model/hosts";
import { findAnsibleConfig, type AnsibleConfig } from "./ansible/config";
import { readAnsibleJsonInventory, readAnsibleToml } from "./ansible/groups";
import { resolveAnsibleHosts } from "./ansible/hosts";
import { readAnsibleIni } from "./ansible/ini";
import { createAnsibleInventory, type GroupAndHostVars, type AnsibleInventory } from "./ansible/inventory";
import { readAnsibleYaml } from "./ansible/yaml";
import { inventoryLimit, limitMatches, maxInventoryKeys } from "./budget";
import { detectHostFileFormat } from "./detect-format";
import { createFailedImport, createImportProblem, type ParsedHosts } from "./parse-result";
import { describeReadError, listInventoryFiles, readImportFile } from "./read-file";
import { readGroupAndHostVars, type GroupAndHostVarsResult } from "./ansible/variable-folders";
import { maxYamlBytes } from "./yaml-reader";

/** Reads one inventory file, together with the group_vars and host_vars next to it. */
export async function readInventoryFile(
  text: string,
  path: string,
  format: ImportFormat,
  encoding: string,
): Promise<ParsedHosts> {
  const inventory = createAnsibleInventory();
  const refused = addInventory(text, path, format, inventory);
  return refused === null
    ? addVariables(inventory, path, [dirname(path)], await findConfig(path, encoding), encoding)
    : createFailedImport(refused);
}

/**
 * Merges files and directories, in order, into one inventory, as Ansible does. `source` is saved as the origin of the
 * hosts.
 */
export async function readInventories(
  paths: readonly string[],
  source: string,
  encoding: string,
  config?: AnsibleConfig,
): Promise<ParsedHosts> {
  const inventory = createAnsibleInventory();
  const absent: ImportProblem[] = [];
  const variableDirectories: string[] = [];
  for (const path of paths) {
    const top = await readImportFile(path, encoding);
    const isDirectory = top.kind === "directory";
    variableDirectories.push(isDirectory ? path : dirname(path));
    for (const file of isDirectory ? await listInventoryFiles(path) : [path]) {
      const content = isDirectory ? await readImportFile(file, encoding) : top;
      let refused: ImportProblem | null = createImportProblem({ file, line: null }, "import/no-inventory");
      if (content.kind === "refused") refused = content.problem;
      if (content.kind === "text")
        refused = addInventory(content.text, file, detectHostFileFormat(file, content.text), inventory);
      // As in Ansible, a missing inventory file is recorded and skipped. A file that exists but cannot be read fails
      // the whole import, because it might set variables for hosts in the other files.
      if (refused?.what.code === "import/no-file") absent.push(refused);
      else if (refused !== null) return createFailedImport(refused);
    }
  }
  const settings = config ?? (await findConfig(source, encoding));
  const found = await addVariables(inventory, source, variableDirectories, settings, encoding);
  return { ...found, isPartial: found.isPartial || absent.length > 0, unreadable: [...absent, ...found.unreadable] };
}

function findConfig(path: string, encoding: string): Promise<AnsibleConfig | ImportProblem | null> {
  return findAnsibleConfig(path, encoding).catch((error: unknown) => describeReadError(path, error));
}

/**
 * Parses the text into `inventory`. Returns a problem only if the whole file is rejected; problems in its content are
 * added to the inventory.
 */
function addInventory(
  text: string,
  path: string,
  format: ImportFormat,
  inventory: AnsibleInventory,
): ImportProblem | null {
  const filePosition = { file: path, line: null };
  if (format === "ansible-toml") limitMatches(text, /^\[/gm, inventoryLimit, maxInventoryKeys);
  if (format === "ansible-yaml" && text.length <= maxYamlBytes)
    limitMatches(text, /:\r?$/gm, inventoryLimit, maxInventoryKeys);
  if (format === "ansible-ini") readAnsibleIni(text, path, inventory);
  else if (format === "ansible-toml") readAnsibleToml(text, path, inventory);
  else if (format !== "ansible-yaml") return createImportProblem(filePosition, "import/no-inventory");
  else if (readAnsibleJsonInventory(text, path, inventory)) return null;
  else if (text.length > maxYamlBytes)
    return createImportProblem(filePosition, "import/too-large", { mostBytes: maxYamlBytes });
  else readAnsibleYaml(text, path, inventory);
  return null;
}

async function addVariables(
  inventory: AnsibleInventory,
  source: string,
  directories: readonly string[],
  config: AnsibleConfig | ImportProblem | null,
  encoding: string,
): Promise<ParsedHosts> {
  const [groups, hosts] = [[...inventory.groups.keys()], [...inventory.hosts.keys()]];
  const folders: GroupAndHostVarsResult[] = [];
  for (const directory of new Set(directories))
    folders.push(await readGroupAndHostVars(directory, groups, hosts, inventory.budget, encoding));
  const isConfigRead = config === null || !("what" in config);
  const defaults = isConfigRead ? config?.variables : undefined;
  const found = resolveAnsibleHosts(
    inventory,
    mergeFolderVariables(folders.map(({ variables }) => variables)),
    source,
    defaults,
  );
  // Returns true if a host_vars or group_vars file for this host could not be read. Such a host is not imported,
  // because the file might set its port or user.
  const hasUnreadableVariables = ({ name, groups: own }: ImportedHost): boolean =>
    !isConfigRead || folders.some((folder) => folder.isUnsure(name, own));
  return {
    hosts: found.hosts.filter((host) => !hasUnreadableVariables(host)),
    unreadHosts: [...found.unreadHosts, ...found.hosts.filter(hasUnreadableVariables).map(({ name }) => name)],
    isPartial: found.isPartial,
    unreadable: [
      ...found.unreadable,
      ...folders.flatMap((folder) => folder.unreadable),
      ...(isConfigRead ? [] : [config]),
    ],
    notTaken: [...found.notTaken, ...folders.flatMap(({ sealed }) => sealed)],
  };
}

function mergeFolderVariables(folders: readonly GroupAndHostVars[]): GroupAndHostVars {
  return {
    group: (name) => new Map(folders.flatMap((folder) => [...folder.group(name)])),
    host: (name) => new Map(folders.flatMap((folder) => [...folder.host(name)])),
  };
}
