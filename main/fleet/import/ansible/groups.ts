// Reads a TOML inventory. Its groups list their hosts and children by name, like the JSON output of `ansible-inventory
// --list`.
import { parse, TomlError } from "smol-toml";
import { isRecord } from "../../../base/files/format-version";
import {
  addChildGroup,
  addHostsToGroup,
  addInventoryProblem,
  getOrCreateGroup,
  setGroupVariable,
  type AnsibleInventory,
} from "./inventory";
import type { AnsibleValue } from "./value";
import type { FilePosition } from "../parse-result";
import { expandHostPattern } from "../host-pattern";

export function readAnsibleToml(text: string, file: string, inventory: AnsibleInventory): void {
  try {
    readGroups(parse(text), { file, line: null }, inventory);
  } catch (error) {
    if (!(error instanceof TomlError)) throw error;
    addInventoryProblem(inventory, { file, line: error.line }, "import/toml-broken");
  }
}

/**
 * Reads the output of `ansible-inventory --list` or of an inventory script. Returns false, without changing the
 * inventory, if the text is in another format.
 */
export function readAnsibleJsonInventory(text: string, file: string, inventory: AnsibleInventory): boolean {
  if (!text.trimStart().startsWith("{")) return false;
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch (error) {
    // The text is not JSON, but may be flow-style YAML. Return false so that the YAML parser tries it and reports any
    // error with a line number.
    if (error instanceof SyntaxError) return false;
    throw error;
  }
  const listsNames = (group: unknown): boolean =>
    Array.isArray(group) || (isRecord(group) && [group["hosts"], group["children"]].some(Array.isArray));
  if (!isRecord(json) || !("_meta" in json || Object.values(json).some(listsNames))) return false;
  const { _meta: meta, ...groups } = json;
  readGroups(groups, { file, line: null }, inventory, isRecord(meta) ? meta["hostvars"] : undefined);
  return true;
}

function readGroups(groups: object, at: FilePosition, inventory: AnsibleInventory, hostVariables?: unknown): void {
  for (const [group, body] of listEntries(groups)) {
    getOrCreateGroup(inventory, group);
    if (!isRecord(body) && !Array.isArray(body)) addInventoryProblem(inventory, at, "import/yaml-no-group", { group });
    for (const [section, content] of Array.isArray(body) ? [["hosts", body] as const] : listEntries(body)) {
      if (typeof content !== "object" || isListOfRecords(content) || !["vars", "hosts", "children"].includes(section))
        addInventoryProblem(inventory, at, "import/yaml-section", { section, group });
      else
        for (const [name, value] of listEntries(content)) {
          if (section === "vars") setGroupVariable(inventory, group, name, toValue(value, at), at);
          else if (section === "hosts")
            addHost(inventory, group, name, value ?? (isRecord(hostVariables) ? hostVariables[name] : null), at);
          else if (!addChildGroup(inventory, group, name))
            addInventoryProblem(inventory, at, "import/group-in-itself", { group, child: name });
        }
    }
  }
}

function addHost(
  inventory: AnsibleInventory,
  group: string,
  pattern: string,
  variables: unknown,
  at: FilePosition,
): void {
  const found = expandHostPattern(pattern);
  if (found === null) return addInventoryProblem(inventory, at, "import/host-pattern-broken", { pattern });
  const values = listEntries(variables).map(([name, value]) => [name, toValue(value, at)] as const);
  addHostsToGroup(inventory, group, { ...found, variables: new Map(values), at });
}

/** Other tools, such as Ambari, describe each host by a record. Ansible lists only names. */
function isListOfRecords(value: unknown): boolean {
  return Array.isArray(value) && value.some((entry) => typeof entry === "object" && entry !== null);
}

/** Returns the entries of a mapping. A list of names is treated as a mapping without values. */
function listEntries(value: unknown): readonly (readonly [string, unknown])[] {
  if (Array.isArray(value)) return value.map((name) => [String(name), undefined]);
  return isRecord(value) ? Object.entries(value) : [];
}

function toValue(value: unknown, at: FilePosition): AnsibleValue {
  if (value === null || typeof value === "string" || typeof value === "number" || typeof value === "boolean")
    return { kind: "plain", value, at };
  if (isRecord(value) && "__ansible_unsafe" in value) return toValue(value["__ansible_unsafe"], at);
  return { kind: isRecord(value) && "__ansible_vault" in value ? "vault" : "structure", at };
}
