import {
  addChildGroup,
  addHostsToGroup,
  addInventoryProblem,
  createAnsibleInventory,
  getOrCreateGroup,
  setGroupVariable,
  type AnsibleInventory,
} from "./inventory";
import { parseIniValue, type AnsibleValue } from "./value";
import type { FilePosition } from "../parse-result";
import { expandHostPattern } from "../host-pattern";
import { splitShellWords } from "../../../../contract/logic/shell-words";

type SectionType = "hosts" | "children" | "vars";

/**
 * A use of a group name in a `:children` or `:vars` section. After parsing, it is reported as an error if the group was
 * never declared.
 */
interface GroupReference {
  readonly name: string;
  readonly state: "children" | "vars";
  readonly at: FilePosition;
}

/**
 * Parses an INI inventory by Ansible's rules and adds it to `inventory`. A line that Ansible would reject is recorded
 * as a problem, and parsing continues.
 * ```
 * [db]
 * db[01:12] ansible_port=2222 ansible_user=ops # comment
 * [db:vars]
 * ansible_ssh_common_args='-J bastion'
 * [all_dbs:children]
 * db
 * ```
 */
export function readAnsibleIni(text: string, file: string, inventory = createAnsibleInventory()): AnsibleInventory {
  const declared = new Set(inventory.groups.keys());
  const pending: GroupReference[] = [];
  let group = "ungrouped";
  let state: SectionType = "hosts";
  for (const [index, raw] of text.split(/\r\n|[\n\r\v\f\u0085\u2028\u2029]/).entries()) {
    const line = raw.trim();
    const at = { file, line: index + 1 };
    if (line === "" || /^[#;]/.test(line)) continue;
    const section = /^\[([^:\]\s]+)(?::(\w+))?\]\s*(?:#.*)?$/.exec(line);
    if (section !== null) {
      group = section[1] ?? "";
      const found = parseSectionType(section[2]);
      // Report an unknown section type, such as `[db:foo]`. The lines of that section are not imported as hosts.
      if (found === null) addInventoryProblem(inventory, at, "import/section-unknown", { section: section[2] ?? "" });
      state = found ?? "vars";
      getOrCreateGroup(inventory, group);
      if (state === "vars") pending.push({ name: group, state, at });
      else declared.add(group);
    } else if (line.startsWith("[") && line.endsWith("]")) addInventoryProblem(inventory, at, "import/section-broken");
    else if (state === "hosts") readHost(inventory, group, line, at);
    else if (state === "vars") readVariable(inventory, group, line, at);
    else {
      const child = /^([^:\]\s]+)\s*(?:#.*)?$/.exec(line)?.[1];
      if (child === undefined) addInventoryProblem(inventory, at, "import/group-name-broken");
      else {
        if (!addChildGroup(inventory, group, child))
          addInventoryProblem(inventory, at, "import/group-in-itself", { group, child });
        pending.push({ name: child, state, at });
      }
    }
  }
  for (const { name, state: requestedState, at } of pending)
    if (!declared.has(name))
      addInventoryProblem(inventory, at, `import/group-undeclared`, { group: name, asked: requestedState });
  return inventory;
}

function parseSectionType(written: string | undefined): SectionType | null {
  if (written === undefined) return "hosts";
  return written === "hosts" || written === "children" || written === "vars" ? written : null;
}

function readVariable(inventory: AnsibleInventory, group: string, line: string, at: FilePosition): void {
  const middle = line.indexOf("=");
  if (middle < 0) addInventoryProblem(inventory, at, "import/variable-broken");
  else {
    const value = parseIniValue(line.slice(middle + 1).trim(), at);
    setGroupVariable(inventory, group, line.slice(0, middle).trim(), value, at);
  }
}

function readHost(inventory: AnsibleInventory, group: string, line: string, at: FilePosition): void {
  const words = splitShellWords(line, true);
  const [written, ...assignments] = words ?? [];
  if (written === undefined) {
    addInventoryProblem(inventory, at, "import/quote-open");
    return;
  }
  const found = expandHostPattern(written);
  const isBroken =
    found === null || (written.endsWith(":") && found.port === null) || written === "---" || /[,;]/.test(written);
  if (isBroken) {
    addInventoryProblem(inventory, at, "import/host-pattern-broken", { pattern: written });
    return;
  }
  const variables = new Map<string, AnsibleValue>();
  for (const assignment of assignments) {
    const middle = assignment.indexOf("=");
    if (middle < 0) {
      addInventoryProblem(inventory, at, "import/assignment-broken", { host: written });
      return;
    }
    variables.set(assignment.slice(0, middle), parseIniValue(assignment.slice(middle + 1), at));
  }
  addHostsToGroup(inventory, group, { ...found, variables, at });
}
