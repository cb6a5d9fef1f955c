import {
  addChildGroup,
  addHostsToGroup,
  addInventoryProblem,
  createAnsibleInventory,
  getOrCreateGroup,
  setGroupVariable,
  type AnsibleInventory,
} from "./inventory";
import type { AnsibleValue } from "./value";
import { expandHostPattern } from "../host-pattern";
import { importCostPerGroup } from "../budget";
import { readYaml, type YamlFile } from "../yaml-reader";

/**
 * Parses a YAML inventory and adds it to `inventory`.
 * ```
 * all:
 *   children:
 *     db:
 *       hosts:
 *         db[01:12]:
 *           ansible_port: 2222
 *       vars:
 *         ansible_user: ops
 * ```
 */
export function readAnsibleYaml(text: string, file: string, inventory = createAnsibleInventory()): AnsibleInventory {
  const yaml = readYaml(text, file, inventory.budget);
  if ("what" in yaml) {
    inventory.problems.push(yaml);
    return inventory;
  }
  const groups = yaml.entries(yaml.root);
  if (groups === null || groups.length === 0)
    addInventoryProblem(inventory, { file, line: null }, "import/yaml-no-groups");
  else if (groups.some(({ key }) => key === "plugin"))
    addInventoryProblem(inventory, { file, line: null }, "import/yaml-plugin");
  else
    for (const { key, keyNode, value } of groups)
      if (key === null) addInventoryProblem(inventory, yaml.getNodePosition(keyNode), "import/yaml-key-no-text");
      else readGroup(inventory, yaml, key, value, keyNode, 0);
  return inventory;
}

const maxGroupDepth = 100;

/** Reads one group and returns its name, or null if the node is not a valid group. */
function readGroup(
  inventory: AnsibleInventory,
  yaml: YamlFile,
  name: string,
  body: unknown,
  keyNode: unknown,
  depth: number,
): string | null {
  // Count every visit to a group toward the import size limit, because YAML aliases can repeat one group under many
  // parents. The file position goes into the error if the limit is exceeded.
  const at = yaml.getNodePosition(keyNode);
  inventory.budget.spend(importCostPerGroup, at);
  const sections = yaml.entries(body);
  const isEmpty = isNullNode(yaml, body);
  if ((sections === null && !isEmpty) || depth > maxGroupDepth) {
    addInventoryProblem(inventory, at, "import/yaml-no-group", { group: name });
    return null;
  }
  getOrCreateGroup(inventory, name);
  for (const { key, keyNode: sectionKey, value } of sections ?? []) {
    if (isNullNode(yaml, value)) continue;
    const entries = yaml.entries(value) ?? readSingleName(yaml, value, key);
    if (entries === null || (key !== "vars" && key !== "children" && key !== "hosts"))
      addInventoryProblem(inventory, yaml.getNodePosition(sectionKey), "import/yaml-section", {
        section: key ?? "?",
        group: name,
      });
    else
      for (const entry of entries) {
        if (entry.key === null)
          addInventoryProblem(inventory, yaml.getNodePosition(entry.keyNode), "import/yaml-key-no-text");
        else if (key === "vars") setGroupVariable(inventory, name, entry.key, yaml.value(entry.value), at);
        else if (key === "hosts") readHost(inventory, yaml, name, entry.key, entry.value, entry.keyNode);
        else readChild(inventory, yaml, name, { ...entry, key: entry.key }, depth);
      }
  }
  return name;
}

function isNullNode(yaml: YamlFile, node: unknown): boolean {
  const value = yaml.value(node);
  return value.kind === "plain" && value.value === null;
}

/** Handles the shorthand `hosts: db01`, which defines a single host. */
function readSingleName(
  yaml: YamlFile,
  node: unknown,
  section: string | null,
): readonly { key: string; keyNode: unknown; value: unknown }[] | null {
  const value = yaml.value(node);
  if (section === "vars" || value.kind !== "plain" || typeof value.value !== "string") return null;
  return [{ key: value.value, keyNode: node, value: null }];
}

function readChild(
  inventory: AnsibleInventory,
  yaml: YamlFile,
  group: string,
  { key, keyNode, value }: { readonly key: string; readonly keyNode: unknown; readonly value: unknown },
  depth: number,
): void {
  const child = readGroup(inventory, yaml, key, value, keyNode, depth + 1);
  if (child !== null && !addChildGroup(inventory, group, child))
    addInventoryProblem(inventory, yaml.getNodePosition(keyNode), "import/group-in-itself", { group, child });
}

function readHost(
  inventory: AnsibleInventory,
  yaml: YamlFile,
  group: string,
  written: string,
  body: unknown,
  keyNode: unknown,
): void {
  const at = yaml.getNodePosition(keyNode);
  const found = expandHostPattern(written);
  const entries = isNullNode(yaml, body) ? [] : yaml.entries(body);
  if (found === null) addInventoryProblem(inventory, at, "import/host-pattern-broken", { pattern: written });
  else if (entries === null) addInventoryProblem(inventory, at, "import/yaml-host", { host: written });
  else {
    // Count the variables toward the import size limit, even if the host range expands to no hosts.
    inventory.budget.spend(entries.length, at);
    const variables = new Map<string, AnsibleValue>(entries.map(({ key, value }) => [key ?? "", yaml.value(value)]));
    addHostsToGroup(inventory, group, { ...found, variables, at });
  }
}
