import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { ParsedHosts } from "../../../main/fleet/import/parse-result";
import { readHostsFromFile } from "../../../main/fleet/import/read-hosts";
import { createWorkbook } from "./workbook";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "evenkeel-hostile-"));
});
afterEach(() => rmSync(directory, { recursive: true }));

function put(name: string, text: string | Buffer): string {
  const path = join(directory, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  return path;
}

async function read(path: string): Promise<ParsedHosts> {
  return (
    await readHostsFromFile(path, {}, { path: "/nowhere", read: () => Promise.resolve({ hosts: [], refused: [] }) })
  ).found;
}
const codes = (found: ParsedHosts): readonly string[] => found.unreadable.map(({ what }) => what.code);
const lines = (count: number, line: (at: number) => string): string =>
  Array.from({ length: count }, (_, at) => line(at)).join("\n");

/** Without limits, each of these inputs would take minutes, exhaust memory or crash the process. */
describe("a malicious import file", () => {
  it("does not block the import if it, or a variables file, is a pipe or a device", async () => {
    const pipe = join(directory, "pipe");
    execFileSync("mkfifo", [pipe]);
    for (const path of ["/dev/zero", pipe])
      expect([path, codes(await read(path))]).toEqual([path, ["import/no-plain-file"]]);
    const hosts = put("hosts", "db1\n");
    mkdirSync(join(directory, "group_vars"));
    for (const path of ["/dev/zero", pipe]) {
      symlinkSync(path, join(directory, "group_vars", "all"));
      const found = await read(hosts);
      expect([codes(found), found.hosts, found.unreadHosts]).toEqual([["import/no-plain-file"], [], ["db1"]]);
      rmSync(join(directory, "group_vars", "all"));
    }
  });

  it("yields no hosts if its variable folders contain symbolic link cycles or links to very many folders", async () => {
    const hosts = put("hosts", "db1\n");
    mkdirSync(join(directory, "group_vars", "all"), { recursive: true });
    for (const name of ["a", "b"]) symlinkSync(".", join(directory, "group_vars", "all", name));
    const circle = await read(hosts);
    expect([codes(circle), circle.hosts]).toEqual([["import/unreadable"], []]);
    rmSync(join(directory, "group_vars"), { recursive: true });
    for (let level = 0; level < 25; level += 1) {
      mkdirSync(join(directory, `level${level}`));
      for (const name of ["a", "b"]) symlinkSync(`../level${level + 1}`, join(directory, `level${level}`, name));
    }
    mkdirSync(join(directory, "level25"));
    mkdirSync(join(directory, "group_vars"));
    symlinkSync("../level0", join(directory, "group_vars", "all"));
    const many = await read(hosts);
    expect([codes(many), many.hosts, many.isPartial]).toEqual([["import/too-much"], [], true]);
  });

  it("is rejected if its YAML is deeply nested or exceeds the size limit", async () => {
    const nested = put("deep.yml", `a: ${"[".repeat(20_000)}${"]".repeat(20_000)}`);
    expect((await read(nested)).unreadable[0]?.what.facts).toEqual({ problem: "import/yaml.deep" });
    const itself = put("itself.yml", "all: &a\n  children:\n    b: *a\n    c: *a\n");
    expect(codes(await read(itself))).toEqual(["import/too-much"]);
    const level = (at: number): string => `g${at + 1}: &g${at + 1} {children: {a${at}: *g${at}, b${at}: *g${at}}}`;
    expect(codes(await read(put("levels.yml", `g0: &g0 {hosts: {x: }}\n${lines(40, level)}\n`)))).toEqual([
      "import/too-much",
    ]);
    expect(codes(await read(put("large.yml", `all: {hosts: {${"a: ,".repeat(2 ** 20)}}}`)))).toEqual([
      "import/too-large",
    ]);
  });

  it("is rejected at the line where aliases or ranges expand to too many variables", async () => {
    const variables = Array.from({ length: 20_000 }, (_, at) => `a${at}: 1`).join(", ");
    const refused = { code: "import/too-much", facts: { limit: "import/limit.inventory", most: 100_000 } };
    const groups = `g0: {vars: &v {${variables}}}\n${lines(300, (at) => `g${at + 1}: {vars: *v}`)}\n`;
    // The budget is 50 million steps. Each entry uses 400,000, plus one or two thousand of overhead.
    const ofGroups = put("groups.yml", groups);
    expect((await read(ofGroups)).unreadable).toEqual([{ file: ofGroups, line: 125, what: refused }]);
    const hosts = `all:\n  hosts:\n    h0: &v {${variables}}\n${lines(300, (at) => `    h${at + 1}: *v`)}\n`;
    const ofHosts = put("hosts.yml", hosts);
    expect((await read(ofHosts)).unreadable).toEqual([{ file: ofHosts, line: 121, what: refused }]);
    const ranged = put("hosts", `db1\nh[0:9999] ${lines(400, (at) => `a${at}=1`).replaceAll("\n", " ")}\n`);
    expect((await read(ranged)).unreadable).toEqual([{ file: ranged, line: 2, what: refused }]);
    const noText = `g0: {vars: &v {${"? [] : 1, ".repeat(5_000)}}}\n${lines(300, (at) => `g${at + 1}: {vars: *v}`)}\n`;
    expect((await read(put("no-text.yml", noText))).unreadable).toMatchObject([{ line: 1, what: refused }]);
  });

  it("is rejected if its YAML variable files together exceed the size or expansion limit", async () => {
    const hosts = put("hosts", "db1\n");
    const comment = (bytes: number): string => `# ${"x".repeat(bytes)}\n`;
    put("group_vars/all/a.yml", `${comment(3 * 2 ** 20)}ansible_user: ops\n`);
    expect((await read(hosts)).hosts[0]?.login.user).toBe("ops");
    const second = put("group_vars/all/b.yml", `${comment(2 ** 20)}ansible_port: 2222\n`);
    const large = await read(hosts);
    expect([large.hosts, large.unreadHosts]).toEqual([[], ["db1"]]);
    const what = { code: "import/folders-too-large", facts: { mostBytes: 4 * 2 ** 20 } };
    expect(large.unreadable).toEqual([{ file: second, line: null, what }]);
    rmSync(join(directory, "group_vars"), { recursive: true });
    // Each of these uses four million steps of the budget.
    const joined = `a: &v {${Array.from({ length: 2_000 }, (_, at) => `a${at}: 1`).join(", ")}}\n<<: [${"*v, ".repeat(2_000)}]\n`;
    for (let at = 0; at < 14; at += 1) put(`host_vars/db1/${String(at).padStart(2, "0")}.yml`, joined);
    const many = await read(hosts);
    expect([many.hosts, many.unreadable]).toMatchObject([
      [],
      [{ file: join(directory, "host_vars/db1/12.yml"), line: 2, what: { code: "import/too-much" } }],
    ]);
  });

  it("is read if one mapping is merged repeatedly, or many aliases refer to one mapping", async () => {
    const joined = (at: number): string => `    l${at + 1}: &l${at + 1} {<<: [${`*l${at}, `.repeat(10)}]}`;
    const text = `all:\n  hosts:\n    l0: &l0 {ansible_port: 22}\n${lines(12, joined)}\n`;
    const found = await read(put("joined.yml", text));
    expect([found.hosts.at(-1)?.login, codes(found)]).toEqual([{ host: "l12", port: 22 }, []]);
    const aliases = `all:\n  hosts:\n    h: &v {ansible_user: ops}\n${lines(5_000, (at) => `    h${at}: *v`)}\n`;
    const many = await read(put("aliases.yml", aliases));
    expect([many.hosts.length, many.hosts.every(({ login }) => login.user === "ops")]).toEqual([5_001, true]);
  });

  it("is rejected if a few lines expand to millions of hosts, or groups nest endlessly", async () => {
    expect(
      codes(
        await read(
          put(
            "hosts",
            lines(3_000, (at) => `h${at}x[0:9999]`),
          ),
        ),
      ),
    ).toEqual(["import/too-much"]);
    const upwards = `[g0]\nh\n${lines(20_000, (at) => `[g${at + 1}:children]\ng${at}`)}`;
    expect(codes(await read(put("hosts", upwards)))).toEqual(["import/too-much"]);
    const downwards = `${lines(10_000, (at) => `[g${at}:children]\ng${at + 1}`)}\n[g10000]\nh\n`;
    expect((await read(put("hosts", downwards))).hosts[0]?.groups.length).toBe(10_001);
    const side = await read(
      put(
        "hosts",
        lines(5_000, (at) => `[g${at}]\nh${at}`),
      ),
    );
    expect([side.hosts.length, codes(side)]).toEqual([5_000, []]);
  });

  it("is parsed quickly if a long line almost matches a pattern", async () => {
    const broken = ["import/host-pattern-broken"];
    expect(codes(await read(put("hosts", `[db]\ndb1\n[::${"a".repeat(60)}!]:22\n`)))).toEqual(broken);
    const ranges = await read(put("hosts", `[db]\ndb1\nh${"[0:0]".repeat(20_000)}\n`));
    expect(codes(ranges)).toEqual(broken);
    // The error quotes only a short excerpt of the line.
    expect(JSON.stringify(ranges.unreadable).length).toBeLessThan(1_000);
    const blanks = " ".repeat(200_000);
    expect(codes(await read(put("hosts", `[all:vars]\nx=a${blanks}b\n`)))).toEqual([]);
    expect(codes(await read(put("hosts", `db1 ansible_ssh_args="-o 'User=a${blanks}b'"\n`)))).toEqual([
      "import/login-wrong",
    ]);
  });

  it("is rejected if a table has too many rows, valid or not", async () => {
    for (const row of ["a\n", "a,1\n", '"a"b\n'])
      expect([row, codes(await read(put("table.csv", `name,port\n${row.repeat(120_000)}`)))]).toEqual([
        row,
        ["import/too-much"],
      ]);
  });

  it("is rejected if a table has a million columns", async () => {
    expect(codes(await read(put("wide.csv", `name${",c1".repeat(1e6)}\ndb1\n`)))).toEqual(["import/too-much"]);
  });

  // Each ends in a syntax error, which only a parser would find.
  it.each([
    ["<VanDyke>", '<key><string name="Hostname">h</string></key>'],
    ['<Connections Name="c">', '<Node Hostname="h"/>'],
    ["<ArrayOfSessionData>", '<SessionData Host="h"/>'],
    ["[", '{"session.target":"h"},'],
    ["[", '{"conection_type":100},'],
    ["[", '"h",'],
    ["all:\n", " h:\n"],
  ])("is rejected before it is parsed if %j has too many of %j", async (start, entry) => {
    expect(codes(await read(put("many", `${start}${entry.repeat(160_000)}{`)))).toEqual(["import/too-much"]);
  });

  it("is rejected if a sheet has a stray cell at its far end, unless another sheet is read", async () => {
    const editXml = (xml: string): string => xml.replace('r="3"', 'r="1048576"').replace('r="A3"', 'r="XFD1048576"');
    const Far = [["Host"], ["db2"], ["x"]];
    const far = await read(put("far.xlsx", Buffer.from(createWorkbook({ Far }, { editXml }))));
    expect(codes(far)).toEqual(["import/too-much"]);
    const both = createWorkbook({ Near: [["Host"], ["db1"]], Far }, { editXml });
    expect(await read(put("both.xlsx", Buffer.from(both)))).toMatchObject({
      hosts: [{ name: "db1" }],
      isPartial: true,
    });
  });

  it("reports the first 500 problems and the number of remaining ones", async () => {
    const { unreadable } = await read(put("hosts", `db ansible_port=22\n${"a b\n".repeat(3_000)}`));
    expect([unreadable.length, unreadable.at(-1)?.what]).toEqual([
      501,
      { code: "import/more-problems", facts: { count: 2_500 } },
    ]);
  });

  it("cannot create a host with an invalid name or map a column through a prototype property", async () => {
    const name = "x".repeat(300);
    const found = await read(
      put("names.yml", `all: {hosts: {"${name}": {ansible_host: a}, "a\\nb": {ansible_host: b}, db1: }}`),
    );
    expect([found.hosts.map((host) => host.name), codes(found)]).toEqual([["db1"], ["import/name-wrong"]]);
    const table = await read(put("table.csv", "host,constructor,__proto__\ndb1,x,y\n"));
    expect(table.hosts.map(({ login }) => login)).toEqual([{ host: "db1" }]);
    expect(table.notTaken.map(({ what }) => what.facts.column)).toEqual(["constructor", "__proto__"]);
  });
});
