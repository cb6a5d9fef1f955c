import { spawn, spawnSync, type ChildProcessWithoutNullStreams } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { createInterface } from "node:readline";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { stringify } from "yaml";
import {
  createInventoryLookup,
  type GroupAndHostVars,
  type AnsibleInventory,
} from "../../../main/fleet/import/ansible/inventory";
import { readAnsibleIni } from "../../../main/fleet/import/ansible/ini";
import type { AnsibleValue } from "../../../main/fleet/import/ansible/value";
import { readAnsibleYaml } from "../../../main/fleet/import/ansible/yaml";
import { readGroupAndHostVars } from "../../../main/fleet/import/ansible/variable-folders";

const hasAnsible = spawnSync("ansible-inventory", ["--version"]).status === 0;
const count = Number(process.env.EVENKEEL_INVENTORIES ?? 500);

interface Seen {
  /** Null if the inventory was rejected. */
  readonly hosts: Readonly<
    Record<string, { readonly variables: Readonly<Record<string, unknown>>; readonly groups: readonly string[] }>
  > | null;
}

let ansible: ChildProcessWithoutNullStreams;
let answers: AsyncIterator<string>;

/** Starts one Ansible process for all inventories, because starting it takes longer than reading any of them. */
function startAnsible(home: string): void {
  writeFileSync(join(home, "ansible.cfg"), "");
  const python = readFileSync(spawnSync("which", ["ansible-inventory"], { encoding: "utf8" }).stdout.trim(), "utf8");
  const [, interpreter = "python3"] = /^#!\s*(\S+)/.exec(python) ?? [];
  const environment = {
    PATH: process.env.PATH,
    HOME: home,
    LC_ALL: "C.UTF-8",
    ANSIBLE_CONFIG: join(home, "ansible.cfg"),
    ANSIBLE_INVENTORY_UNPARSED_FAILED: "true",
    ANSIBLE_INVENTORY_ENABLED: "yaml,ini",
  };
  ansible = spawn(interpreter, [join(import.meta.dirname, "list-inventories.py")], { env: environment });
  answers = createInterface({ input: ansible.stdout })[Symbol.asyncIterator]();
}

/** Returns the hosts, with their variables and groups, that the real `ansible-inventory` reads from a file. */
async function byAnsible(path: string): Promise<Seen> {
  ansible.stdin.write(`${path}\n`);
  const code = (await answers.next()).value as string | undefined;
  if (code === undefined) throw new Error("Ansible ended");
  if (code !== "0") return { hosts: null };
  type Listed = Record<string, { readonly hosts?: readonly string[]; readonly children?: readonly string[] }>;
  const { _meta, ...groups } = JSON.parse(readFileSync(`${path}.listed`, "utf8")) as Listed & {
    readonly _meta: { readonly hostvars: Record<string, Record<string, unknown>> };
  };
  const members = (name: string): readonly string[] => [
    ...(groups[name]?.hosts ?? []),
    ...(groups[name]?.children ?? []).flatMap(members),
  ];
  const names = new Set(Object.keys(groups).flatMap(members));
  const inGroups = Object.keys(groups).filter((name) => name !== "all" && name !== "ungrouped");
  const hosts = [...names].map((host) => [
    host,
    {
      variables: _meta.hostvars[host] ?? {},
      groups: inGroups.filter((name) => members(name).includes(host)).sort(),
    },
  ]);
  return { hosts: Object.fromEntries(hosts) as NonNullable<Seen["hosts"]> };
}

function shown(value: AnsibleValue): unknown {
  switch (value.kind) {
    case "plain":
      return value.value;
    case "vault":
      return "sealed";
    case "structure":
      return "structure";
  }
}

function byEvenkeel(inventory: AnsibleInventory, folders: GroupAndHostVars): Seen {
  // Ansible only warns about an invalid group section and continues reading.
  if (inventory.problems.some(({ what }) => what.code !== "import/yaml-section")) return { hosts: null };
  const lookup = createInventoryLookup(inventory, folders);
  const hosts = [...inventory.hosts.keys()].map((host) => {
    const variables = [...lookup.getHostVariables(host)].map(([name, value]) => [name, shown(value)]);
    return [host, { variables: Object.fromEntries(variables) as object, groups: lookup.listHostGroups(host) }];
  });
  return { hosts: Object.fromEntries(hosts) as NonNullable<Seen["hosts"]> };
}

/** Replaces vault values and nested structures with markers, so that only their presence is compared. */
function levelled(seen: Seen): Seen {
  return JSON.parse(
    JSON.stringify(seen, (_name, value: unknown) => {
      if (Array.isArray(value) && value.length > 0 && typeof value[0] === "number") return "structure";
      if (typeof value === "object" && value !== null && "__ansible_vault" in value) return "sealed";
      return typeof value === "object" && value !== null && "one" in value ? "structure" : value;
    }),
  ) as Seen;
}

const groupName = fc.constantFrom("db", "web", "zk", "prod", "east-1", "a", "b", "all", "ungrouped");
/** `all` and `ungrouped` have special membership rules and are never listed as children in practice. */
const childName = fc.constantFrom("db", "web", "zk", "prod", "east-1", "a", "b");
const hostName = fc.constantFrom(
  "db01",
  "db[01:03]",
  "web[a:c].example.org",
  "n[1:9:4]r[1:2]",
  "10.0.0.[1:3]",
  "10.0.0.9:2222",
  "db02:2022",
  "[2001:db8::5]:22",
  "zk_1",
  "host.example.org",
  "x[08:11]",
  "数据库",
);
const invalidHost = fc.constantFrom("bad[1]", "bad[3:]", "bad[01:100]", "late:", "---", "a[1:3", "c[z:a]");
const variableName = fc.constantFrom(
  "ansible_host",
  "ansible_user",
  "ansible_port",
  "ansible_ssh_common_args",
  "note",
  "rack",
);
/** Generates group variables. A non-numeric priority is invalid in both Ansible and Evenkeel. */
const groupVariable = fc.oneof(
  { weight: 20, arbitrary: variableName },
  { weight: 1, arbitrary: fc.constant("ansible_group_priority") },
);
const iniText = fc.constantFrom(
  "22",
  "0x16",
  "0o26",
  "022",
  "2_2",
  "1.5",
  "True",
  "yes",
  "None",
  '"quoted text"',
  "'single'",
  "plain",
  "{{ other }}",
  "[1, 2]",
  "a=b",
  "-J bastion",
  "10.0.0.1",
  "'a\\tb'",
  "-5",
  "007a",
  "é",
  "true",
  "1e3",
  "x # y",
  "22 # z",
);

/** Quotes a value as an INI host line requires. */
function onHostLine(text: string): string {
  return /[\s#"']/.test(text) ? `"${text.replaceAll("\\", "\\\\").replaceAll('"', '\\"')}"` : text;
}

const hostLine = fc
  .tuple(
    fc.oneof({ weight: 60, arbitrary: hostName }, { weight: 1, arbitrary: invalidHost }),
    fc.array(fc.tuple(variableName, iniText), { maxLength: 3 }),
    fc.constantFrom("", "   # said aside", "\t"),
  )
  .map(([host, variables, tail]) =>
    [host, ...variables.map(([name, text]) => `${name}=${onHostLine(text)}`)].join(" ").concat(tail),
  );
const section = fc.oneof(
  fc.tuple(groupName, fc.array(hostLine, { maxLength: 4 })).map(([name, lines]) => [`[${name}]`, ...lines]),
  fc
    .tuple(groupName, fc.array(fc.tuple(groupVariable, iniText), { maxLength: 3 }), fc.constantFrom("=", " = "))
    .map(([name, variables, middle]) => [`[${name}:vars]`, ...variables.map(([key, text]) => key + middle + text)]),
  fc
    .tuple(fc.oneof(childName, fc.constant("all")), fc.array(childName, { maxLength: 2 }))
    .map(([name, children]) => [`[${name}:children] # below`, ...children]),
);
/** Declares the groups, so that most generated files contain no undeclared group. */
const declarations = ["db", "web", "zk", "prod", "east-1", "a", "b"].map((name) => `[${name}]`);
const iniFile = fc
  .tuple(fc.array(hostLine, { maxLength: 3 }), fc.array(section, { maxLength: 8 }), fc.boolean())
  .map(([first, sections, isDeclared]) =>
    [...first, "; a remark", ...sections.flat(), ...(isDeclared ? declarations : [])].join("\n").concat("\n"),
  );

const yamlValue = fc.constantFrom<unknown>(
  22,
  "22",
  true,
  "yes",
  null,
  "plain",
  "{{ other }}",
  [1, 2],
  { one: 1 },
  "022",
  1.5,
);
/** A placeholder that is replaced by `<<: *common`, which cannot be serialized as a value. */
const merge = "JOINS-COMMON";
const mayMerge = <T>(variables: fc.Arbitrary<Record<string, T>>): fc.Arbitrary<Record<string, unknown>> =>
  fc.tuple(variables, fc.nat(5)).map(([own, at]) => (at === 0 ? { [merge]: 1, ...own } : own));
const common = "x-common: &common\n  ansible_user: shared\n  rack: 7\n";
const yamlVariables = mayMerge(fc.dictionary(variableName, yamlValue, { maxKeys: 3 }));
const yamlGroupVariables = mayMerge(fc.dictionary(groupVariable, yamlValue, { maxKeys: 3 }));
const yamlHosts = fc.dictionary(hostName, fc.option(yamlVariables), { maxKeys: 3 });
const { group: yamlGroup } = fc.letrec<{ group: unknown }>((tie) => ({
  group: fc.oneof(
    { maxDepth: 3, depthSize: "small" },
    fc.constant(null),
    fc.record(
      {
        hosts: fc.oneof(yamlHosts, fc.constant("db01")),
        vars: yamlGroupVariables,
        children: fc.dictionary(childName, tie("group"), { maxKeys: 2 }),
        note: fc.constantFrom("no section", { one: 1 }),
      },
      { requiredKeys: [] },
    ),
  ),
}));
const yamlFile = fc
  .dictionary(groupName, yamlGroup, { minKeys: 1, maxKeys: 3 })
  .map((groups) => common + stringify(groups, { version: "1.1" }).replaceAll(`${merge}: 1`, "<<: *common"));
const folderFiles = fc.dictionary(
  fc.constantFrom(
    "group_vars/all.yml",
    "group_vars/db/1.yml",
    "group_vars/db/2.yaml",
    "group_vars/db.yml",
    "group_vars/web.json",
    "group_vars/east-1",
    "host_vars/db01.yaml",
    "host_vars/db02",
    "host_vars/zk_1/main.yml",
  ),
  fc.oneof(
    {
      weight: 6,
      arbitrary: fc.dictionary(variableName, yamlValue, { maxKeys: 3 }).map((variables) => JSON.stringify(variables)),
    },
    // Common forms of a variables file that contains no variables.
    {
      weight: 1,
      arbitrary: fc.constantFrom("---\n# none\n", "---\n...\n", "~", "null\n", "[]", "", "{}", "# none\n", "false"),
    },
  ),
  { maxKeys: 4 },
);

/**
 * Compares Evenkeel's result with Ansible's. The generators above omit unrealistic values that PyYAML and JSON treat
 * differently.
 */
async function compare(
  file: string,
  text: string,
  files: Readonly<Record<string, string>>,
  read: (text: string, file: string) => AnsibleInventory,
): Promise<boolean> {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-ansible-"));
  try {
    for (const [name, content] of Object.entries({ ...files, [file]: text, "ansible.cfg": "" })) {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), content);
    }
    const path = join(directory, file);
    const inventory = read(text, path);
    const { groups, hosts, budget } = inventory;
    const folders = await readGroupAndHostVars(directory, [...groups.keys()], [...hosts.keys()], budget);
    // Ansible rejects an inventory without hosts here, while Evenkeel treats it as empty.
    if (inventory.hosts.size === 0 && byEvenkeel(inventory, folders.variables).hosts !== null) return false;
    const expected = levelled(await byAnsible(path));
    expect({ text, files, ...byEvenkeel(inventory, folders.variables) }).toEqual({ text, files, ...expected });
    return expected.hosts !== null;
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

const insideAndBelowUngrouped = stringify({
  a: { hosts: { db01: null } },
  ungrouped: {
    hosts: { db01: null, db02: null },
    vars: { ansible_user: "ops" },
    children: { a: { hosts: { db03: null } } },
  },
});

describe.skipIf(!hasAnsible)("inventory parsing compared with ansible-inventory", () => {
  const known = { numRuns: count, endOnFailure: true };
  let home: string;
  beforeAll(() => {
    home = mkdtempSync(join(tmpdir(), "evenkeel-ansible-home-"));
    startAnsible(home);
  });
  afterAll(() => {
    ansible.kill();
    rmSync(home, { recursive: true });
  });

  it(
    "reads INI inventories with their groups, ranges and variables as Ansible does",
    { timeout: 900_000 },
    async () => {
      let taken = 0;
      await fc.assert(
        fc.property(iniFile, folderFiles, async (text, files) => {
          if (await compare("hosts", text, files, readAnsibleIni)) taken += 1;
        }),
        known,
      );
      console.log(`${count} INI inventories read as ansible-inventory reads them, ${taken} of them accepted by it`);
      expect(taken).toBeGreaterThan(count / 4);
    },
  );

  it(
    "reads YAML inventories with their groups, ranges and variables as Ansible does",
    { timeout: 900_000 },
    async () => {
      let taken = 0;
      await fc.assert(
        fc.property(yamlFile, folderFiles, async (text, files) => {
          if (await compare("hosts.yml", text, files, readAnsibleYaml)) taken += 1;
        }),
        { ...known, examples: [[insideAndBelowUngrouped, {}]] },
      );
      console.log(`${count} YAML inventories read as ansible-inventory reads them, ${taken} of them accepted by it`);
      expect(taken).toBeGreaterThan(count / 4);
    },
  );
});
