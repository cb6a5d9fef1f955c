import { mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it, vi } from "vitest";
import { parse } from "yaml";
import { buildJsonSchema, parseConfig } from "../../../../main/app/config/schema";
import { parseConfigFile } from "../../../../main/app/config/yaml-file";
import { decodeText } from "../../../../main/base/files/decode-text";
import { openFixture, releases } from "../../base/migrations/fixture";
import { runCommand } from "../../../../main/app/cli/command";

vi.setConfig({ testTimeout: 120_000 });

function openInstallation(release = "3-e70f0a1d", { keepsOpenRun = false } = {}) {
  const fixture = openFixture(release);
  if (!keepsOpenRun)
    for (const name of readdirSync(fixture.data)) if (name.startsWith("journal")) rmSync(join(fixture.data, name));
  const path = join(fixture.work, "evenkeel.yaml");
  mkdirSync(join(fixture.work, "commands"));
  writeFileSync(join(fixture.work, "commands/fence"), "power-off --outlet 7\r\n");
  const apply = async (text, ...options) => {
    writeFileSync(path, text);
    const result = await fixture.evenkeel("config", "apply", path, ...options);
    return { ...result, out: result.out.replaceAll(`${fixture.work}/`, "") };
  };
  const exportText = async () => {
    expect(await fixture.evenkeel("config", "export", "--out", path)).toMatchObject({ code: 0 });
    return readFileSync(path, "utf8");
  };
  return { ...fixture, apply, exportText };
}

const bare = "clusters:\n  orders:\n    engine: postgresql\n    hosts: [keel-1]\n";
const full = `${bare}    login: {user: ops, relay: yes}
    environment: staging
    read-only: true
    settings: {fenceCommand: "file:commands/fence"}
    member-settings:
      keel-2: {port: "6432"}
    thresholds: {apply-lag: "60s, 1h"}
    verify-every: 1w
    backups:
      - {tool: dump, host: keel-2, location: /srv/*.sql, every: 24h}
    windows:
      - {days: [sun, sat], at: 2:00, time-zone: UTC, for: 2h, reason: dump}
      - {host: keel-3, at: 22:30, time-zone: Asia/Shanghai, for: 30m, reason: 备份}
    automatic: {start: on, rejoin: off, fail-over: dry-run, notice: 10, max-lag: 1024KiB}
hosts:
  keel-3: {rack: 01, user: dba, identity-file: /etc/key, address: db-3}
preferences: {poll-seconds: 10, quiet-hours: 22:00-7:00, read-only-environments: [production], automatic: off}
thresholds: {disk-use: "90%,95%,98%"}
channels:
  dba:
    kind: webhook
    url: file:/etc/evenkeel/url
    clusters: [orders]
    report: {frequency: weekly, time-zone: UTC}
`;

it.each(releases)("the export of release %s changes nothing when it is applied, even with --prune", async (release) => {
  const { apply, exportText } = openInstallation(release);
  const text = await exportText();
  expect(text).not.toMatch(/[\da-f]{8}-[\da-f]{4}-/);
  expect(await apply(text, "--prune")).toMatchObject({ code: 0, out: "No change." });
});

it("applies every kind of item once, keeps it without --prune, and removes it with", async () => {
  const { apply, exportText, read, work } = openInstallation();
  await apply(bare, "--prune");
  const before = await exportText();
  const checked = await apply(full, "--check");
  expect([checked.code, await exportText()]).toEqual([1, before]);

  const applied = await apply(full);
  expect(applied.out.split("\n").slice(0, -1)).toEqual(checked.out.split("\n").slice(0, -1));
  const text = await exportText();
  expect(parse(text, { version: "1.1" })).toMatchObject({
    preferences: { "poll-seconds": 10, "quiet-hours": "22:00-07:00", automatic: false },
    clusters: {
      orders: {
        login: { relay: true },
        "read-only": true,
        "member-settings": { "keel-2": { port: 6432 } },
        thresholds: { "apply-lag": "1m,1h" },
        "verify-every": "7d",
        backups: [{ every: "1d" }],
        windows: [
          { days: ["sat", "sun"], at: "02:00" },
          { at: "22:30", reason: "备份" },
        ],
        automatic: { start: "on", "fail-over": "dry-run", notice: 10, "max-lag": "1MiB" },
      },
    },
    hosts: { "keel-1": { user: "ops" }, "keel-3": { rack: "01", user: "dba", address: "db-3" } },
    channels: { dba: { clusters: ["orders"], report: { hour: 8 } } },
  });
  const commandPath = join(work, "commands/orders.fenceCommand");
  expect(readFileSync(commandPath, "utf8")).toBe("power-off --outlet 7\n");
  if (process.platform !== "win32") expect(statSync(commandPath).mode & 0o077).toBe(0);
  const log = read("changes.log");
  expect(log).toContain("automatic fail-over");
  expect(text + applied.out + log).not.toContain("outlet");

  for (const same of [full, text]) expect((await apply(same, "--prune")).out).toBe("No change.");
  expect((await apply(bare)).out).toMatch(/^No change.\nNot in the file/);
  expect(read("changes.log")).toBe(log);
  expect((await apply(bare, "--prune")).code).toBe(0);
  expect(await exportText()).toBe(before);
});

it("refuses a file during a recovery only if one of its changes would be refused", async () => {
  const { apply } = openInstallation(1, { keepsOpenRun: true });
  expect((await apply("preferences: {poll-seconds: 9}")).out).toContain("Applied 1 change.");
  expect((await apply(full)).out).toMatch(/Nothing was applied.\norders has an unfinished/);
});

it("asks on a terminal before --prune deletes a cluster's history, and only then", async () => {
  const { data, work, apply, evenkeel } = openInstallation();
  const applyOnTerminal = async (text, answer, ...options) => {
    const prompts = [];
    const input = { isTerminal: true, read: (prompt) => (prompts.push(prompt), Promise.resolve(answer)) };
    writeFileSync(join(work, "asked.yaml"), text);
    const argv = ["config", "apply", join(work, "asked.yaml"), "--prune", ...options, "--data", data];
    const deps = { version: "1", defaultDirectory: work, out: () => {}, err: () => {}, input };
    return [await runCommand([...argv, "--ssh-config", join(work, "ssh_config")], deps), prompts];
  };
  const asked = [expect.stringContaining("not in the file: orders.")];
  expect(await applyOnTerminal(bare, null)).toEqual([0, []]);
  expect(await applyOnTerminal("clusters: {}", null, "--check")).toEqual([1, []]);
  for (const answer of ["", "no", null]) expect(await applyOnTerminal("clusters: {}", answer)).toEqual([1, asked]);
  expect((await apply(bare, "--prune")).out).toBe("No change.");
  expect(await applyOnTerminal("clusters: {}", "yes")).toEqual([0, asked]);
  expect((await evenkeel("list")).out).toBe("");
});

it("renames a cluster that is listed under another name, and prunes all only if the file says so", async () => {
  const { apply, evenkeel } = openInstallation();
  const listIds = async () => (await evenkeel("list", "--json")).out.match(/[\da-f-]{36}/g);
  const ids = await listIds();
  expect((await apply(bare.replace("orders", "shop"), "--prune")).out).toContain("~ clusters.shop: orders -> shop");
  expect((await apply("clusters:\n", "--prune")).code).toBe(3);
  expect([ids.length, await listIds()]).toEqual([1, ids]);
  await apply("clusters: {}", "--prune");
  expect(await listIds()).toBeNull();
});

it("passes a name on to another cluster, and refuses one that stays in use", async () => {
  const { apply, evenkeel, read, write } = openInstallation();
  const [all] = JSON.parse(read("inventory.json"));
  const keep = (isKept) => ({ nodes: all.nodes.filter(isKept), members: all.members.filter(isKept) });
  const moved = { ...all, ...keep(({ node }) => node === "keel-3"), clusterId: crypto.randomUUID(), name: "next" };
  const clusters = [{ ...all, ...keep(({ node }) => node !== "keel-3") }, moved];
  write("inventory.json", JSON.stringify(clusters));
  const list = (names) =>
    `clusters:\n${Object.entries(names)
      .map(([name, host]) => `  ${name}: {engine: postgresql, hosts: [${host}]}\n`)
      .join("")}`;
  const listNames = async () =>
    Object.fromEntries(
      JSON.parse((await evenkeel("list", "--json")).out).clusters.map((one) => [one.clusterId, one.name]),
    );

  for (const names of [{ orders: "keel-3" }, { orders: "keel-3", next: "keel-1" }])
    expect(await apply(list(names), "--prune")).toMatchObject({
      code: 3,
      out: expect.stringContaining("evenkeel rename orders"),
    });
  expect(await listNames()).toEqual({ [all.clusterId]: "orders", [moved.clusterId]: "next" });
  expect((await apply(list({ orders: "keel-3", old: "keel-1" }), "--prune")).code).toBe(0);
  expect(await listNames()).toEqual({ [all.clusterId]: "old", [moved.clusterId]: "orders" });
});

it("exports imported hosts that are in no cluster, and brings them back", async () => {
  const { apply, evenkeel, exportText, work, editRecord } = openInstallation();
  const path = join(work, "hosts.csv");
  writeFileSync(path, "name,address,user,port,groups\nspare-1,192.0.2.7,ops,2222,spares\n");
  expect(await evenkeel("import", path, "--accept")).toMatchObject({ code: 0 });
  const text = await exportText();
  const imported = parse(text)["imported-hosts"];
  expect(imported["spare-1"]).toEqual({
    address: "192.0.2.7",
    user: "ops",
    port: 2222,
    groups: ["spares"],
    source: path,
  });

  editRecord("hosts", (hosts) => hosts.splice(0));
  expect((await apply(text)).out).toContain("+ imported-hosts.spare-1");
  expect((await apply(text, "--prune")).out).toBe("No change.");
  await apply(bare, "--prune");
  expect(parse(await exportText())["imported-hosts"]).toEqual(imported);
});

it("gives the line of a mistake and what is expected, and applies nothing", async () => {
  const { apply, exportText } = openInstallation();
  const before = await exportText();
  for (const [right, wrong, expected] of [
    ["    engine: postgresql\n", "", /:2: clusters.orders.engine: This key is missing. Expected .*postgresql/],
    ["engine: postgresql", "engine: etcd", /:3: .* has the engine postgresql/],
    ["[keel-1]", "keel-1", /:4: .*Expected a list/],
    ["[keel-1]", "[keel-1, keel-9]", /:4: .*keel-\d/],
    ["    environment", "\tenvironment", /:6: .*tab/],
    ["environment:", "enviroment:", /:6: .*Did you mean environment\?/],
    ["staging", "*stage", /:6: .*alias/],
    ["staging", "!vault staging", /:6: .*tag/],
    ["read-only: true", "environment: production", /:7: This is given twice/],
    ['"file:commands/fence"', "fence -p swordfish", /:8: .*write file:PATH.$/],
    ["commands/fence", "commands/none", /:8: commands.none cannot be read/],
    ["keel-2: {port", "keel-7: {port", /:10: .*keel-1, keel-2, keel-3/],
    ['"6432"', "high", /:10: .*from 1 to 65535/],
    ["60s, 1h", "60", /:11: .*30s,5m/],
    ["tool: dump", "tool: medusa", /:14: .*pgbackrest/],
    ["for: 2h", "for: 2d", /:16: .*Expected 1m\.\./],
    ["host: keel-3", "host: keel-4", /:17: .*no host keel-4/],
    ["notice: 10", "notice: 1", /:18: .*Expected 3\.\.600/],
    ["hosts:\n", "    accepted: [{warning: Mistyped, reason: x}]\nhosts:\n", /:19: .*the name of a warning/],
    ["keel-3: {rack", "keel3: {rack", /:20: .*No cluster has this host/],
    ["rack: 01", `rack: ${"r".repeat(81)}`, /:20: .*80/],
    ["file:/etc/evenkeel/url", "https://localhost/swordfish", /:26: .*A secret cannot be/],
    ["[orders]", "[order]", /:27: .*no cluster order\./],
  ]) {
    const { code, out } = await apply(full.replace(right, wrong));
    expect.soft([code, out]).toEqual([3, expect.stringMatching(expected)]);
    expect(out).not.toContain("swordfish");
  }
  expect(await exportText()).toBe(before);
});

it.each([
  ["a byte order mark and CRLF", Buffer.from(`\uFEFF${full.replaceAll("\n", "\r\n")}`)],
  ["no-break spaces", Buffer.from(full.replace("    engine: ", "\u00a0 \u00a0 engine:\u00a0"))],
  ["UTF-16", Buffer.from(`\uFEFF${full}`, "utf16le")],
  ["a merge key", Buffer.from(`---\n${full.replace("kind: webhook", "<<: {kind: webhook}")}...\n`)],
])("reads a file with %s", (_form, bytes) => {
  const { text } = decodeText(bytes, "evenkeel.yaml");
  expect(parseConfig(parseConfigFile(text).document)).toEqual(parseConfig(parseConfigFile(full).document));
});

it("guesses no encoding, and names the limit of a file's size", async () => {
  const { apply, exportText, work } = openInstallation();
  const text = `${bare}    windows:\n      - {at: 2:00, time-zone: UTC, for: 2h, reason: Produção}\n`;
  const refusal = (pattern) => ({ code: 3, out: expect.stringMatching(pattern) });
  expect(await apply(Buffer.from(text, "latin1"))).toMatchObject(refusal(/evenkeel.yaml is not UTF-8.*--encoding/s));
  expect(await apply(text, "--encoding", "klingon")).toMatchObject(refusal(/--encoding.*windows-1252/s));
  expect(await apply(`${bare}#${" ".repeat(4 * 2 ** 20)}`)).toMatchObject(refusal(/larger than 4(\.0)? MiB/));
  writeFileSync(join(work, "commands/fence"), "echo Größe", "latin1");
  expect(await apply(full)).toMatchObject(refusal(/commands\/fence is not UTF-8/));

  expect(await apply(Buffer.from(text, "latin1"), "--encoding", "cp1252")).toMatchObject({ code: 0 });
  expect(await exportText()).toContain("Produção");
});

it("the manual's example is valid, and the shipped schema is current", () => {
  const [, example] = /```yaml\n([^]*?)```/.exec(readFileSync("docs/configuration.md", "utf8"));
  expect(parseConfig(parseConfigFile(example).document).clusters).toHaveProperty("orders");
  expect(JSON.parse(readFileSync("packaging/evenkeel.schema.json", "utf8"))).toEqual(buildJsonSchema());
});
