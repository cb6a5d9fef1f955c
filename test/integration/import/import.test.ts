import { chmodSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ImportedHost } from "../../../contract/model/hosts";
import type { Cluster, KnownHost } from "../../../contract/model/inventory";
import { runCommand } from "../../../main/app/cli/command";
import { systemClock } from "../../../main/base/clock";
import { readHostsFromFile } from "../../../main/fleet/import/read-hosts";
import type { ParsedHosts } from "../../../main/fleet/import/parse-result";
import { openJournal } from "../../../main/recovery/runner/journal/journal";
import { createRunnerHarness } from "../../unit/recovery/runner/runner-harness";
import { readRecord, writeRecord } from "../../../tools/lab/saved-state";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-import-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

function put(name: string, text: string | Buffer): string {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

const known = (alias: string): KnownHost => ({ alias, hostName: alias, user: null, port: 22 });

async function read(name: string, text: string | Buffer): Promise<ParsedHosts> {
  const own = {
    path: join(directory, "config"),
    read: () => Promise.resolve({ hosts: ["one", "two"].map(known), refused: [] }),
  };
  return (await readHostsFromFile(put(name, text), {}, own)).found;
}

const logins = (found: ParsedHosts): object => Object.fromEntries(found.hosts.map(({ name, login }) => [name, login]));
const describeOutput = (problems: ParsedHosts["unreadable"]): readonly (readonly [number | null, string])[] =>
  problems.map(({ line, what }) => [line, what.code]);

describe("hosts from Ansible inventories", () => {
  it("reads the address, user, port, key and jump host from the variables", async () => {
    const found = await read(
      "hosts",
      `[db]
db[01:02] ansible_host=10.0.0.1 ansible_port=2222
db03:2200 ansible_ssh_user=root ansible_user=ops
[db:vars]
ansible_user=ops
ansible_ssh_private_key_file=~/.ssh/fleet
ansible_ssh_common_args='-o ProxyCommand="ssh -W %h:%p -q ops@bastion" -o ControlMaster=auto -C'
[web]
web1 ansible_ssh_common_args="-J a@one:2200,two" ansible_ssh_extra_args='-o User=late -o Port=1'
`,
    );
    const ofDb = { user: "ops", identityFile: "~/.ssh/fleet", jump: "ops@bastion" };
    expect(logins(found)).toEqual({
      db01: { host: "10.0.0.1", port: 2222, ...ofDb },
      db02: { host: "10.0.0.1", port: 2222, ...ofDb },
      db03: { host: "db03", port: 2200, ...ofDb, user: "root" },
      web1: { host: "web1", user: "late", port: 1, jump: "a@one:2200,two" },
    });
    expect(found.hosts[0]?.groups).toEqual(["db"]);
    expect([found.unreadable, found.notTaken]).toEqual([[], []]);
  });

  it("reads a bastion from a ProxyCommand with arguments in any order, and reports what it ignores", async () => {
    const command = (words: string): string => `ansible_ssh_common_args='-o ProxyCommand="${words}"'`;
    const found = await read(
      "hosts",
      `key-first ${command("ssh -i /home/ops/ops.pem -W %h:%p ops@192.0.2.10")}
key-last ansible_ssh_common_args='-o StrictHostKeyChecking=no -o ProxyCommand="ssh -q -W %h:%p ops@192.0.2.10 -i ~/.ssh/ops"'
checks-off ${command("ssh -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null -W %h:%p -q ops@192.0.2.10")}
behind-host ${command("ssh -q ops@192.0.2.10 -o Port=2222 -W %h:%p")}
netcat ${command("ssh -o StrictHostKeyChecking=no ops@192.0.2.10 -A nc -w 1 %h %p")}
same-user ansible_user=dba ${command("/usr/bin/ssh -W [%h]:%p %r@192.0.2.10")}
two-hops ${command("ssh -J outer -W %h:%p ops@192.0.2.10")}
none ${command("none")}
proxy ${command("nc -X connect -x proxy:3128 %h %p")}
unclear ${command("ssh -W %h:%p %r@192.0.2.10")}
`,
    );
    const jumps = Object.fromEntries(found.hosts.map(({ name, login }) => [name, login.jump ?? null]));
    expect(jumps).toEqual({
      "key-first": "ops@192.0.2.10",
      "key-last": "ops@192.0.2.10",
      "checks-off": "ops@192.0.2.10",
      "behind-host": "ops@192.0.2.10:2222",
      netcat: "ops@192.0.2.10",
      "same-user": "dba@192.0.2.10",
      "two-hops": "outer,ops@192.0.2.10",
      none: null,
    });
    expect(describeOutput(found.unreadable)).toEqual([
      [9, "import/argument-unread"],
      [10, "import/argument-unread"],
    ]);
    expect(describeOutput(found.notTaken)).toEqual([
      [1, "import/jump-key"],
      [2, "import/argument-not-taken"],
      [2, "import/jump-key"],
      [3, "import/argument-not-taken"],
      [3, "import/argument-not-taken"],
      [5, "import/argument-not-taken"],
      [5, "import/argument-not-taken"],
    ]);
  });

  it("reads the user, key and inventory from the ansible.cfg that Ansible would use", async () => {
    const config = put(
      "ansible.cfg",
      "[defaults]\ninventory = inventories/hosts  ; ours\nremote_user: root\nprivate_key_file = keys/ops\n",
    );
    const found = await read("inventories/hosts", "db1 ansible_host=192.0.2.11\ndb2 ansible_user=ops\n");
    const identityFile = join(directory, "keys/ops");
    expect(logins(found)).toEqual({
      db1: { host: "192.0.2.11", user: "root", identityFile },
      db2: { host: "db2", user: "ops", identityFile },
    });
    const own = { path: "/nowhere", read: () => Promise.resolve({ hosts: [], refused: [] }) };
    expect((await readHostsFromFile(config, {}, own)).found).toEqual(found);
    put("ansible.cfg", "[defaults]\nremote_user = root\n");
    expect(describeOutput((await readHostsFromFile(config, {}, own)).found.unreadable)).toEqual([
      [null, "import/config-no-inventory"],
    ]);
  });

  it("merges all inventories named in an ansible.cfg, with later ones overriding earlier ones", async () => {
    const config = put("ansible.cfg", "[defaults]\ninventory = base/hosts, prod/hosts.yml\nremote_user = root\n");
    put("base/hosts", "[db]\ndb1 ansible_host=192.0.2.11\ndb2:2200\n[db:vars]\nansible_user=ops\n");
    put("base/group_vars/web.yml", "ansible_port: 2022\n");
    put("prod/group_vars/db.yml", "ansible_user: dba\n");
    put(
      "prod/hosts.yml",
      "db:\n  hosts:\n    db1:\n      ansible_host: 198.51.100.11\n    db2:2300:\nweb:\n  hosts:\n    web1:\n",
    );
    const own = { path: "/nowhere", read: () => Promise.resolve({ hosts: [], refused: [] }) };
    const { found } = await readHostsFromFile(config, {}, own);
    expect([found.unreadable, found.notTaken, found.isPartial]).toEqual([[], [], false]);
    expect(logins(found)).toEqual({
      db1: { host: "198.51.100.11", user: "dba" },
      db2: { host: "db2", user: "dba", port: 2200 },
      web1: { host: "web1", user: "root", port: 2022 },
    });
    expect(new Set(found.hosts.map(({ source }) => source))).toEqual(new Set([config]));
    rmSync(join(directory, "base/hosts"));
    expect((await readHostsFromFile(config, {}, own)).found).toMatchObject({
      hosts: [{ name: "db1" }, { name: "db2" }, { name: "web1" }],
      isPartial: true,
      unreadable: [{ file: join(directory, "base/hosts"), what: { code: "import/no-file" } }],
    });
  });

  it.each(["---\n# nothing is set here\n", "---\n...\n", "~\n", "null\n", "[]\n", "", "# none\n", "{}\n"])(
    "accepts a variables file with no variables: %j",
    async (text) => {
      put("group_vars/db.yml", text);
      expect(logins(await read("hosts.ini", "[db]\ndb1 ansible_host=192.0.2.11\n"))).toEqual({
        db1: { host: "192.0.2.11" },
      });
    },
  );

  it("skips ansible-vault and templated values, reporting the file, line and remedy", async () => {
    const found = await read(
      "hosts.yml",
      `all:
  hosts:
    sealed:
      ansible_user: !vault |
        $ANSIBLE_VAULT;1.1;AES256
        6162
    made:
      ansible_host: "{{ inventory_hostname }}.example.org"
    plain:
      note: "{{ free }}"
      ansible_password: !vault |
        $ANSIBLE_VAULT;1.1;AES256
        6162
`,
    );
    expect(Object.keys(logins(found))).toEqual(["plain"]);
    expect(found.unreadHosts).toEqual(["sealed", "made"]);
    expect(describeOutput(found.unreadable)).toEqual([
      [4, "import/variable-sealed"],
      [8, "import/variable-template"],
    ]);
    expect(describeOutput(found.notTaken)).toEqual([[11, "import/password"]]);
  });

  it("skips a login that it does not fully understand, and never weakens host key checking", async () => {
    const found = await read(
      "hosts",
      `a ansible_ssh_common_args='-o StrictHostKeyChecking=no -A'
b ansible_ssh_common_args='-o ProxyCommand="nc %h %p"'
c ansible_ssh_common_args='-F /etc/other'
d ansible_ssh_private_key_file=keys/d
e ansible_port=70000
f ansible_host=-oProxyCommand=x
g ansible_connection=local
h ansible_ssh_common_args='-J "un'"'"'closed'
i ansible_ssh_private_key_file=/k1 ansible_ssh_common_args='-i /k2'
j ansible_ssh_common_args='-J -oProxyCommand=x'
`,
    );
    expect(Object.keys(logins(found))).toEqual(["a"]);
    expect(describeOutput(found.unreadable)).toEqual([
      [2, "import/argument-unread"],
      [3, "import/argument-unread"],
      [4, "import/key-relative"],
      [5, "import/login-wrong"],
      [6, "import/login-wrong"],
      [8, "import/arguments-quote"],
      [9, "import/several-keys"],
      [10, "import/login-wrong"],
    ]);
    expect(describeOutput(found.notTaken)).toEqual([
      [1, "import/argument-not-taken"],
      [1, "import/argument-not-taken"],
      [7, "import/not-ssh"],
    ]);
  });

  it("continues after an unparsable line, and reports it without quoting its content", async () => {
    const found = await read("hosts", 'a\nb ansible_password="s3cret\n[web:nodes]\nx\n[late:vars]\nc=d\n');
    expect(logins(found)).toEqual({ a: { host: "a" } });
    expect(describeOutput(found.unreadable)).toEqual([
      [2, "import/quote-open"],
      [3, "import/section-unknown"],
      [4, "import/variable-broken"],
      [3, "import/group-undeclared"],
      [5, "import/group-undeclared"],
    ]);
    expect(found.isPartial).toBe(true);
    expect(JSON.stringify(found)).not.toContain("s3cret");
  });

  it("skips hosts whose variables are in an unreadable file", async () => {
    put("group_vars/db.yml", "ansible_port: [");
    put("host_vars/a/vault.yml", "$ANSIBLE_VAULT;1.1;AES256\n6162\n");
    const found = await read("hosts", "[db]\na\n");
    expect([found.hosts, found.unreadHosts]).toEqual([[], ["a"]]);
    expect(describeOutput(found.unreadable)).toEqual([[1, "import/yaml-broken"]]);
    expect(describeOutput(found.notTaken)).toEqual([[null, "import/file-sealed"]]);
  });

  it("imports the hosts that an unreadable variables file does not apply to", async () => {
    put("group_vars/web.yml", "ansible_port: [");
    put("host_vars/b.yml", "- none");
    const found = await read("hosts", "[db]\na\nb\n[web]\nc\n[east:children]\nweb\n[east]\nd\n");
    expect([found.hosts.map(({ name }) => name), found.unreadHosts]).toEqual([
      ["a", "d"],
      ["b", "c"],
    ]);
  });

  it("reports a missing or binary variables file, and imports no host", async () => {
    mkdirSync(join(directory, "host_vars"));
    symlinkSync("/nowhere", join(directory, "host_vars", "a.yml"));
    put("group_vars/db.yml", Buffer.from([0x61, 0x3a, 0x20, 0xff, 0x0a]));
    const found = await read("hosts", "[db]\na\n");
    expect([found.hosts, found.unreadHosts]).toEqual([[], ["a"]]);
    expect(found.unreadable.map(({ file, what }) => [file.slice(directory.length), what.code])).toEqual([
      ["/group_vars/db.yml", "import/not-text"],
      ["/host_vars/a.yml", "import/no-file"],
    ]);
  });

  it("rejects files that are not host lists, each with a specific error", async () => {
    const program = put("inventory.py", "#!/bin/sh\necho {}\n");
    chmodSync(program, 0o755);
    const own = { path: "/nowhere", read: () => Promise.resolve({ hosts: [], refused: [] }) };
    const codeOf = async (path: string): Promise<string> =>
      (await readHostsFromFile(path, {}, own)).found.unreadable.map(({ what }) => what.code).join();
    expect(await codeOf(program)).toBe("import/is-program");
    expect(await codeOf(directory)).toBe("import/is-program");
    expect(await codeOf(join(directory, "none"))).toBe("import/no-file");
    expect(await codeOf(put("picture.ini", Buffer.from("89504e470d0a1a0a0000000d", "hex")))).toBe("import/not-text");
    expect(await codeOf(put("sealed.yml", "$ANSIBLE_VAULT;1.1;AES256\n61\n"))).toBe("import/file-sealed");
    expect(await codeOf(put("plugin.yml", "plugin: aws_ec2\n"))).toBe("import/yaml-plugin");
    expect(await codeOf(put("ssh_config", "Host a\n"))).toBe("import/ssh-config-elsewhere");
  });
});

describe("hosts from tables and ssh_config", () => {
  it.each([
    ["UTF-16, as Excel saves Unicode text", Buffer.from("\ufeffname\taddress\r\ndb1\t192.0.2.11\r\n", "utf16le")],
    ["line ends of several programs", "name,address\r\ndb1,192.0.2.11\n\r\n"],
    ["rows of blanks and separators", "name,address\n , \n,\ndb1,192.0.2.11\n,\n"],
    ["a line that names the separator", "sep=;\r\nname;address\r\ndb1;192.0.2.11\r\n"],
  ])("reads a table with %s", async (_how, text) => {
    const found = await read("hosts.csv", text);
    expect([logins(found), found.unreadable]).toEqual([{ db1: { host: "192.0.2.11" } }, []]);
  });

  it("reads CSV with commas, semicolons or tabs, quotes, a byte order mark and Windows line endings", async () => {
    const expected = { "db 1": { host: "10.0.0.1", user: 'o"ps', port: 22 }, db2: { host: "db2" } };
    for (const separator of [",", ";", "\t"]) {
      const rows = [
        ["Name", "Address", "user", "Port", "group", "rack"],
        ['"db 1"', "10.0.0.1", '"o""ps"', "22", '"b, a"', "r1"],
        [],
        ["db2", "", "", "", "", '"two\r\nlines"'],
      ];
      const text = rows.map((row) => row.join(separator)).join("\r\n");
      const found = await read("hosts.csv", `\ufeff${text}\r\n`);
      expect(logins(found)).toEqual(expected);
      expect(found.hosts[0]?.groups).toEqual(["a", "b"]);
      expect(describeOutput(found.notTaken)).toEqual([[1, "import/csv-column"]]);
      expect(found.unreadable).toEqual([]);
    }
  });

  it("reports invalid table rows and imports the others", async () => {
    const text = 'name,port\na,22\nb,99999\nc\nd,22\nd,23\n-e,1\n,22\n"f"x,22\n';
    const found = await read("hosts.csv", text);
    expect(Object.keys(logins(found))).toEqual(["a"]);
    expect(describeOutput(found.unreadable)).toEqual([
      [9, "import/csv-broken"],
      [3, "import/port-invalid"],
      [4, "import/csv-row"],
      [6, "import/csv-name-twice"],
      [7, "import/address-invalid"],
      [8, "import/row-no-host"],
    ]);
    expect(describeOutput((await read("no.csv", "rack,user\nr1,ops\n")).unreadable)).toEqual([
      [1, "import/csv-no-name"],
    ]);
    expect(describeOutput((await read("two.csv", "host,ip,name\na.test,192.0.2.1,a\n")).unreadable)).toEqual([
      [1, "import/csv-column-twice"],
    ]);
  });

  it("imports only the aliases from the ssh_config in use, which continues to define their connection settings", async () => {
    expect(logins(await read("config", "Host one two\n"))).toEqual({ one: { host: "one" }, two: { host: "two" } });
  });
});

describe("evenkeel import", () => {
  let lines: string[];
  let readAs = "";
  const evenkeel = (...argv: readonly string[]): Promise<number> => {
    lines = [];
    const printLine = (line: string): void => void lines.push(line);
    return runCommand([...argv, "--data", join(directory, "data"), "--ssh-config", put("config", "Host own\n")], {
      version: "0",
      defaultDirectory: directory,
      out: printLine,
      err: (line) => void (line.startsWith("The file was read as ") ? (readAs = line) : printLine(line)),
    });
  };
  const kept = (): readonly ImportedHost[] => readRecord(join(directory, "data"), "hosts") as readonly ImportedHost[];

  it("shows what an import would change, and changes nothing until it is accepted", async () => {
    const path = put("hosts", "db1 ansible_user=ops\ndb2\n");
    expect(await evenkeel("import", path)).toBe(1);
    expect(readAs).toContain("ansible-ini, UTF-8");
    expect(lines).toEqual([
      "+ db1: ops@db1",
      "+ db2: db2",
      "Hosts: 2 new, 0 changed, 0 removed, 0 unchanged, 0 unreadable.",
      "Nothing was changed. Add --accept to apply these changes.",
    ]);
    expect(kept()).toBeNull();
    expect(await evenkeel("import", path, "--accept")).toBe(0);
    expect(lines.at(-1)).toBe("Applied: 2 new, 0 changed, 0 removed.");
    put("hosts", "db1 ansible_user=root ansible_port=2222\ndb3\n");
    expect(await evenkeel("import", path, "--accept")).toBe(0);
    expect(lines.slice(0, 3)).toEqual(["+ db3: db3", "~ db1: user ops -> root; port - -> 2222", "- db2"]);
    expect(kept().map(({ name }) => name)).toEqual(["db1", "db3"]);
    expect(await evenkeel("import", path)).toBe(0);
    expect(lines).toEqual(["Hosts: 0 new, 0 changed, 0 removed, 2 unchanged, 0 unreadable."]);
  });

  it("does not remove a host because part of the file was unreadable", async () => {
    const path = put("hosts", "a\nb\nc\n");
    expect(await evenkeel("import", path, "--accept")).toBe(0);
    put("hosts", "a\nb ansible_user={{x}}\nd 'open\n");
    expect(await evenkeel("import", path, "--accept")).toBe(1);
    expect(lines[0]).toContain(`! ${path}:3: `);
    expect(lines[1]).toContain(`! ${path}:2: `);
    expect(lines[2]).toBe("= c: host not removed, because part of the file could not be read");
    expect(kept().map(({ name }) => name)).toEqual(["a", "b", "c"]);
    expect(await evenkeel("import", join(directory, "none"))).toBe(3);
  });

  it("changes nothing while a recovery is running, and names the cluster", async () => {
    const here = createRunnerHarness([{ name: "a", undo: "by" }]);
    await here.run();
    const journal = openJournal(join(directory, "data", "journal.log"), systemClock);
    const cluster: Cluster = {
      clusterId: here.last().clusterId,
      name: "orders",
      engine: "postgresql",
      nodes: [{ node: "db1", login: { host: "db1" } }],
      members: [{ member: "db1", node: "db1", settings: {} }],
      addedAt: 0,
    };
    writeRecord(join(directory, "data"), "inventory", [cluster]);
    for (const run of here.journal.lines.filter(({ state }) => state === "running")) journal.write(run);
    const path = put("hosts", "db1 ansible_user=ops\n");
    expect(await evenkeel("import", path, "--accept")).toBe(3);
    expect(lines.at(-1)).toContain("A recovery is in progress on orders. Nothing was imported");
    expect(kept()).toBeNull();
    for (const run of here.journal.lines) journal.write(run);
    journal.close();
    expect(await evenkeel("import", path, "--accept")).toBe(0);
    expect(kept().map(({ name }) => name)).toEqual(["db1"]);
  });
});
