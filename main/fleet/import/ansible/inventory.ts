import type { ImportProblem } from "../../../../contract/model/hosts";
import type { MessageParam, MessageCode } from "../../../../contract/i18n/message";
import type { AnsibleValue, AnsibleVariables } from "./value";
import { createImportProblem, type FilePosition } from "../parse-result";
import {
  createImportWorkLimit,
  importCostPerGroupTraversal,
  importCostPerGroup,
  importCostPerHost,
  importCostPerProblem,
  importCostPerVariable,
  type ImportWorkLimit,
} from "../budget";

export interface AnsibleGroup {
  readonly name: string;
  readonly hosts: Set<string>;
  readonly children: Set<string>;
  readonly variables: Map<string, AnsibleValue>;
  priority: number;
}

/** An Ansible inventory as written, before host and group variables are merged. */
export interface AnsibleInventory {
  readonly groups: Map<string, AnsibleGroup>;
  /** Maps each host name to the variables that are set directly on that host. */
  readonly hosts: Map<string, Map<string, AnsibleValue>>;
  readonly problems: ImportProblem[];
  readonly budget: ImportWorkLimit;
}

export function createAnsibleInventory(): AnsibleInventory {
  const inventory: AnsibleInventory = {
    groups: new Map(),
    hosts: new Map(),
    problems: [],
    budget: createImportWorkLimit(),
  };
  getOrCreateGroup(inventory, "all");
  getOrCreateGroup(inventory, "ungrouped");
  return inventory;
}

/**
 * Records a parse problem in the inventory. Each problem counts toward the import size limit, because YAML aliases
 * could otherwise repeat one invalid entry until memory runs out.
 */
export function addInventoryProblem(
  inventory: AnsibleInventory,
  at: FilePosition,
  code: MessageCode,
  params: Readonly<Record<string, MessageParam>> = {},
): void {
  inventory.budget.spend(importCostPerProblem, at);
  inventory.problems.push(createImportProblem(at, code, params));
}

export function getOrCreateGroup(inventory: AnsibleInventory, name: string): AnsibleGroup {
  const known = inventory.groups.get(name);
  if (known !== undefined) return known;
  inventory.budget.spend(importCostPerGroup);
  const group: AnsibleGroup = { name, hosts: new Set(), children: new Set(), variables: new Map(), priority: 1 };
  inventory.groups.set(name, group);
  return group;
}

/**
 * Sets a group variable. As in Ansible, `ansible_group_priority` sets the group's priority instead, and must be an
 * integer.
 */
export function setGroupVariable(
  inventory: AnsibleInventory,
  group: string,
  name: string,
  value: AnsibleValue,
  at: FilePosition,
): void {
  const { variables } = getOrCreateGroup(inventory, group);
  inventory.budget.spend(importCostPerVariable, at);
  if (name !== "ansible_group_priority") {
    variables.set(name, value);
    return;
  }
  const priority = value.kind === "plain" ? parseInteger(value.value) : null;
  if (priority === null) addInventoryProblem(inventory, value.at, "import/priority-no-number", { group });
  else getOrCreateGroup(inventory, group).priority = priority;
}

function parseInteger(value: string | number | boolean | null): number | null {
  if (typeof value === "string")
    return /^\s*[+-]?\d+(?:_\d+)*\s*$/.test(value) ? Number(value.replaceAll("_", "")) : null;
  return value === null ? null : Math.trunc(Number(value));
}

/** The hosts defined by one inventory entry. */
export interface InventoryHostEntry {
  readonly names: readonly string[];
  /** The port written after the host name, if any. */
  readonly port: number | null;
  readonly variables: AnsibleVariables;
  readonly at: FilePosition;
}

/** Adds hosts to a group. As in Ansible, a port after the name applies only the first time the host appears. */
export function addHostsToGroup(
  inventory: AnsibleInventory,
  group: string,
  { names, port, variables, at }: InventoryHostEntry,
): void {
  inventory.budget.spend(names.length * (importCostPerHost + variables.size * importCostPerVariable), at);
  for (const name of names) {
    const known = inventory.hosts.get(name);
    const own = known ?? new Map<string, AnsibleValue>();
    if (known === undefined && port !== null) own.set("ansible_port", { kind: "plain", value: port, at });
    for (const [key, value] of variables) own.set(key, value);
    inventory.hosts.set(name, own);
    getOrCreateGroup(inventory, group).hosts.add(name);
  }
}

/** Adds a child group. Returns false if that would create a cycle. */
export function addChildGroup(inventory: AnsibleInventory, parent: string, child: string): boolean {
  const below = (name: string): Iterable<string> => inventory.groups.get(name)?.children ?? [];
  if (child === "all" || child === parent || findReachable([child], below, inventory.budget).has(parent)) return false;
  getOrCreateGroup(inventory, parent).children.add(child);
  return true;
}

/**
 * Returns the starting names and every name that is reachable from them in a graph. `next` returns the neighbors of a
 * name.
 */
function findReachable(
  names: Iterable<string>,
  next: (name: string) => Iterable<string>,
  budget: ImportWorkLimit,
): ReadonlySet<string> {
  const reached = new Set(names);
  // Iterating over a Set also visits the items added during the iteration.
  for (const name of reached)
    for (const one of next(name)) {
      budget.spend(importCostPerGroupTraversal);
      reached.add(one);
    }
  return reached;
}

/** Looks up the groups and variables of each host in a fully parsed inventory. */
export interface InventoryLookup {
  /** Returns the sorted names of the host's direct and inherited groups, excluding `all` and `ungrouped`. */
  listHostGroups(host: string): readonly string[];
  /**
   * Returns the host's effective variables. From lowest to highest precedence, they come from group variables in the
   * inventory file, group_vars, host variables in the inventory file, and host_vars. Groups start with `all` and are
   * ordered by depth, then by `ansible_group_priority`, then by name.
   */
  getHostVariables(host: string): AnsibleVariables;
}

export function createInventoryLookup(inventory: AnsibleInventory, folders: GroupAndHostVars): InventoryLookup {
  const { budget } = inventory;
  const parents = mapGroupParents(inventory);
  const depths = computeGroupDepths(inventory, parents);
  const direct = new Map<string, string[]>();
  for (const { name, hosts } of inventory.groups.values())
    if (name !== "all") for (const host of hosts) direct.set(host, [...(direct.get(host) ?? []), name]);

  /**
   * Returns all groups of a host, including inherited ones. As in Ansible, a host that belongs to a regular group is
   * not in the built-in group `ungrouped`, even if the inventory lists it there.
   */
  function listAllGroups(host: string): readonly string[] {
    const named = direct.get(host) ?? [];
    const grouped = named.filter((name) => name !== "ungrouped");
    const from = grouped.length === 0 ? ["ungrouped"] : grouped;
    const found = new Set(findReachable(from, (name) => parents.get(name) ?? [], budget));
    // A host that is listed in both `ungrouped` and another group is removed from `ungrouped`. Ansible does this even
    // if the other group is a child of `ungrouped`.
    if (grouped.length > 0 && grouped.length < named.length) found.delete("ungrouped");
    found.delete("all");
    budget.spend(found.size);
    return [...found].sort();
  }

  const priority = (name: string): number => inventory.groups.get(name)?.priority ?? 1;
  const own = (name: string): AnsibleVariables =>
    inventory.groups.get(name)?.variables ?? new Map<string, AnsibleValue>();
  return {
    listHostGroups: (host) => listAllGroups(host).filter((name) => name !== "ungrouped"),
    getHostVariables: (host) => {
      const ordered = [...listAllGroups(host)].sort(
        (one, other) =>
          (depths.get(one) ?? 1) - (depths.get(other) ?? 1) ||
          priority(one) - priority(other) ||
          (one < other ? -1 : one > other ? 1 : 0),
      );
      const layers = [
        own("all"),
        ...ordered.map(own),
        folders.group("all"),
        ...ordered.map((name) => folders.group(name)),
        inventory.hosts.get(host) ?? new Map<string, AnsibleValue>(),
        folders.host(host),
      ];
      const joined = new Map<string, AnsibleValue>();
      for (const layer of layers) {
        budget.spend(layer.size);
        for (const [name, value] of layer) joined.set(name, value);
      }
      return joined;
    },
  };
}

function mapGroupParents(inventory: AnsibleInventory): ReadonlyMap<string, readonly string[]> {
  const parents = new Map<string, string[]>();
  for (const { name, children } of inventory.groups.values())
    for (const child of children) {
      const known = parents.get(child);
      if (known === undefined) parents.set(child, [name]);
      else known.push(name);
    }
  return parents;
}

/**
 * Computes each group's depth as the longest path from `all`. Groups without a parent have depth 1. There are no
 * cycles, so each group is processed after its last parent.
 */
function computeGroupDepths(
  inventory: AnsibleInventory,
  parents: ReadonlyMap<string, readonly string[]>,
): ReadonlyMap<string, number> {
  const depths = new Map<string, number>();
  const waitsFor = new Map([...parents].map(([name, above]) => [name, above.length]));
  const ready = [...inventory.groups.keys()].filter((name) => !parents.has(name));
  for (const name of ready) {
    const depth = name === "all" ? 0 : Math.max(1, depths.get(name) ?? 1);
    depths.set(name, depth);
    for (const child of inventory.groups.get(name)?.children ?? []) {
      depths.set(child, Math.max(depths.get(child) ?? 1, depth + 1));
      const left = (waitsFor.get(child) ?? 1) - 1;
      waitsFor.set(child, left);
      if (left === 0) ready.push(child);
    }
  }
  return depths;
}

/** Variables from `group_vars/<name>` and `host_vars/<name>` next to the inventory. */
export interface GroupAndHostVars {
  readonly group: (name: string) => AnsibleVariables;
  readonly host: (name: string) => AnsibleVariables;
}
