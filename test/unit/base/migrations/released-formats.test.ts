import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { inflateRawSync } from "node:zlib";
import { describe, expect, it } from "vitest";
import { listUnfilledPlaceholders } from "../../../../contract/i18n/format-message";
import { catalogues } from "../../../../main/catalogue";
import { currentFormatVersion } from "../../../../main/base/files/format-version";
import { listParts, openFixture, readReleased, readReleasedCodes, releases } from "./fixture";
import { listKeys } from "./json-keys";
import { loadSqlite } from "../../../../main/base/store/sqlite-driver";

const { DatabaseSync } = loadSqlite();

function listMessages(value) {
  if (typeof value !== "object" || value === null) return [];
  return typeof value.code === "string" && "facts" in value ? [value] : Object.values(value).flatMap(listMessages);
}

function readRows(path: string) {
  const database = new DatabaseSync(path);
  const tables = database.prepare("SELECT name FROM sqlite_master WHERE type = 'table'").all();
  const rows = tables.flatMap(({ name }) => database.prepare(`SELECT * FROM "${name}"`).all());
  database.close();
  return rows;
}

describe.each(releases)("data written by format %s", (format) => {
  const released = readReleased(format);
  const exportReport = async (fixture, ...flags: string[]) => {
    const path = join(fixture.work, "report");
    const { code, err } = await fixture.evenkeel("report", "orders", "--out", path, ...flags);
    expect([code, err]).toEqual([0, ""]);
    return readFileSync(path, "utf8");
  };

  it("loads completely: cluster, logins, hosts, preferences, runs and history", async () => {
    const fixture = openFixture(format);
    const [stored] = fixture.readInventory();
    const { clusterId } = stored;
    const { ask } = await fixture.openCore();
    expect(await ask("damage:read")).toEqual([]);
    expect(await ask("recovery:journal")).toMatchObject({ barred: null, problem: null });
    expect(await ask("logins:read", { clusterId })).toEqual(stored.nodes);
    expect(await ask("preferences:read")).toMatchObject({ colours: "dark", readOnly: false });
    expect(await ask("hosts:list")).toContainEqual(expect.objectContaining({ alias: "db01", user: "ops" }));

    const runs = await ask("recovery:runs", { clusterId });
    expect(runs.map(({ state }) => state)).toEqual(["done", "in-doubt"]);
    expect(runs.map((run) => ({ ...run, steps: run.steps.map(({ state }) => state) }))).toMatchObject(released.runs);
    expect(await ask("fleet:read")).toMatchObject([{ name: "orders", memberCount: 3, openRunId: runs[1].runId }]);
    const incomplete = listMessages(runs).filter(
      (one) => !(one.code in catalogues.en) || listUnfilledPlaceholders(catalogues.en, one).length > 0,
    );
    expect(incomplete).toEqual([]);

    const series = readRows(join(fixture.data, "history.sqlite")).flatMap(({ id, name }) => (id && name) ?? []);
    const history = await ask("history:read", {
      clusterId,
      series: series.slice(0, 5),
      fromMs: stored.addedAt - 60_000,
    });
    expect(history.problem).toBeNull();
    expect(history.series.map(({ points }) => points.length > 0)).toEqual([true, true, true, true, true]);
    expect(existsSync(join(fixture.data, "damaged"))).toBe(false);
  });

  it("keeps the run in doubt open while its hosts are unreachable, and appends to the same chain", async () => {
    const fixture = openFixture(format);
    const before = fixture.read("journal.log");
    const { ask } = await fixture.openCore();
    const [{ openRunId: runId }] = await ask("fleet:read");
    expect(await ask("recovery:acknowledge", { runId, note: "seen" })).toMatchObject({ state: "in-doubt" });
    expect(fixture.read("journal.log").startsWith(before)).toBe(true);
    expect(fixture.readLog("journal.log").at(-1).format).toBe(currentFormatVersion);
    const verified = await fixture.evenkeel(
      "verify-audit",
      join(fixture.data, "journal.log"),
      "--head",
      released.journalHead,
    );
    expect(verified.code).toBe(0);
  });

  it("has every key of its JSON report", async () => {
    const whole = JSON.parse(await exportReport(openFixture(format), "--format", "json"));
    const keys = new Set(listKeys(whole));
    const rename = (key) => key.replace(".stillSafe", ".preconditions").replace(".achieved", ".postconditions");
    // The manual has never shown `fearedMs`, or the keys under `traits`, which are message codes.
    const promised = released.reportKeys.filter((key) => !key.includes(".traits.") && !key.endsWith(".fearedMs"));
    expect(promised.filter((key) => !keys.has(rename(key)))).toEqual([]);
    expect(whole.report.schema).toBe("evenkeel-report/2");
    expect(whole.sha256).toBe(createHash("sha256").update(JSON.stringify(whole.report)).digest("hex"));
    expect(whole.report).toMatchObject({ journalHead: released.journalHead, journalProblem: null });
    expect(whole.report.runs[0].steps[0].step.postconditions.length).toBeGreaterThan(0);
  });

  it("shows its runs as translated text", async () => {
    const html = await exportReport(openFixture(format));
    expect(html).toContain("primary lost");
    expect(html).not.toMatch(/[a-z]\/[\w.-]+ \{(&#34;|&quot;|"|\})/);
  });

  it.each(listParts(format))("contains no key, password or path from the machine that recorded it, in %s", (part) => {
    const fixture = openFixture(format, part);
    const text = readdirSync(fixture.data, { recursive: true, encoding: "utf8" })
      // SQLite moves what these hold into the database when that is opened.
      .filter((name) => !/\.sqlite-(?:wal|shm)$/.test(name) && statSync(join(fixture.data, name)).isFile())
      .flatMap((name) =>
        name.endsWith(".sqlite")
          ? readRows(join(fixture.data, name))
              .flatMap((row) => Object.values(row))
              .map((cell) => (cell instanceof Uint8Array ? Buffer.from(cell) : String(cell)))
              .map((cell) => (name === "known.sqlite" && typeof cell !== "string" ? inflateRawSync(cell) : cell))
          : fixture.read(name),
      )
      .join("\n");
    expect(text).toContain(fixture.readInventory()[0].nodes[1].node);
    expect(text.match(/PRIVATE KEY|password=[^*\s]|(?<![\w-])\/(?:home|root|srv|work|Users)\/\S*/g)).toBeNull();
  });

  it("can fill every step title and condition from the parameters it stored", () => {
    const journalled = readReleasedCodes(format).filter(([code]) => /\/(?:step|holds|no-undo)\./.test(code));
    expect(journalled.length).toBeGreaterThan(100);
    const lacking = journalled.flatMap(([code, parameters]) => {
      const facts = Object.fromEntries(parameters.map((name) => [name, 1]));
      return listUnfilledPlaceholders(catalogues.en, { code, facts }).map((name) => `${code} needs {{${name}}}`);
    });
    // A message that needs a new parameter needs a new code.
    expect(lacking).toEqual([]);
  });
});

describe.each(releases.slice(1))("data that format %s has and format 1 lacked", (format) => {
  it("loads: environment, mute, permissions, maintenance, incident and past assessments", async () => {
    const fixture = openFixture(format);
    const [{ clusterId, addedAt }] = fixture.readInventory();
    const { ask } = await fixture.openCore();
    expect(await ask("fleet:read")).toMatchObject([{ environment: "staging", mute: { reason: "failover drill" } }]);
    const automatic = await ask("automatic:read", { clusterId });
    expect(automatic.allowed).toEqual({ start: "dry-run" });
    expect(automatic.records).toHaveLength(fixture.readLog("by-itself.log").length);
    expect(await ask("maintenance:list")).toMatchObject([{ node: "keel-3", reason: "kernel update" }]);
    const past = await ask("past:read", { clusterId, fromMs: addedAt, untilMs: Date.now() });
    expect(past.problem).toBeNull();
    expect(past.episodes.map(({ told }) => told.finding?.code)).toContain("postgresql/NoPrimary");
    const then = await ask("cluster:then", { clusterId, atMs: Number(addedAt) + 5_000 });
    expect(then).toMatchObject({ problem: null, assessment: { name: "orders" } });
  });

  it.each(["csv", "figures.csv"])("keeps the columns of the %s report first and in order", async (kind) => {
    const fixture = openFixture(format);
    const path = join(fixture.work, "report");
    expect((await fixture.evenkeel("report", "orders", "--format", kind, "--out", path)).code).toBe(0);
    const header = readReleased(format).csvHeaders[kind];
    expect(readFileSync(path, "utf8").slice(0, header.length)).toBe(header);
  });
});

it("keeps the last leader that format 3 stored in leaders.json, although no host responds", async () => {
  const fixture = openFixture(3);
  const [{ clusterId }] = fixture.readInventory();
  await fixture.evenkeel("status", "orders");
  expect(fixture.readRecord("engine-memory", clusterId)).toMatchObject({ member: "keel-2", timeline: 2 });
});

describe.each(releases.slice(3))("data that format %s added to format 3", (format) => {
  it("loads: verification, accepted difference, backup source, report schedule and incident note", async () => {
    const fixture = openFixture(format);
    const [{ clusterId }] = fixture.readInventory();
    const { ask } = await fixture.openCore();
    expect(await ask("verify:read", { clusterId })).toMatchObject({
      everyMs: 30 * 86_400_000,
      current: { state: "done", result: "equal" },
    });
    await ask("verify:schedule", { clusterId, everyMs: null });
    expect(fixture.readRecord("comparison", clusterId)).toMatchObject({ everyMs: null });
    expect((await fixture.evenkeel("accept", "orders", "--json")).out).toContain("serves reports");
    expect((await fixture.evenkeel("backups", "orders", "--json")).out).toContain("/orders-1.sql");
    expect((await fixture.evenkeel("alerts", "--json")).out).toContain('"weekly"');
    expect((await fixture.evenkeel("incidents", "show", "last")).out).toContain("电源故障: the power supply failed");
    expect(await ask("damage:read")).toEqual([]);
  });

  it("knows that a platform was stopped on purpose", async () => {
    const fixture = openFixture(format, "planned-stop");
    const platform = await fixture.evenkeel("platform", "locks", "--json");
    expect(JSON.parse(platform.out).run).toMatchObject({ direction: "stop", state: "done" });
    expect(platform.err).toBe("");
    const { clusters } = JSON.parse((await fixture.evenkeel("status", "--json")).out);
    expect(clusters[0].findings.map(({ code }) => code)).toContain("platform/PlannedStop");
  });
});
