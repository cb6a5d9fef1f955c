import { describe, expect, it, onTestFinished, vi } from "vitest";
import { startTestScheduler } from "../../../../main/operations/restore/scheduler";
import { putCopy } from "../../../../main/operations/restore/store";
import {
  ago,
  buildBackup,
  buildStatus,
  buildTable,
  copyOf,
  createSite,
  hourMs,
  latest,
  listCodes,
  say,
  test,
  toRecords,
} from "./site";

const ready = ["phase|files|0", "phase|replay|2000", "phase|ready|5000", "expires|9"];
const orders = ["reading|shop|public|orders", "rows|5"];
const ended = "ended|7000|success";
const dayMs = 24 * hourMs;
const only = (...status) => ({ statuses: [buildStatus(...status)] });
const refusal = (code) => ({ sentence: { code } });

/** A check that failed is marked with `!`. */
const listChecks = ({ checks }) =>
  checks.map(({ isMade, text }) => `${isMade ? "" : "!"}${text.code.replace(/.*[/.]/, "")}`);

async function restore(purpose, lines, change = {}, dialect = "postgres") {
  const site = createSite(dialect, { records: toRecords(...lines), ...change });
  const { copyId } = await site.start(purpose);
  return { site, copyId, copy: await site.readCopy() };
}

describe("a copy's start", () => {
  it("is approved once", async () => {
    const site = createSite("postgres");
    const plan = await site.plan(latest);
    await site.plan(test);
    await expect(site.ask("approve-rebuild", plan)).rejects.toMatchObject(refusal("recovery/plan-gone"));
    expect(await site.ask("approve", plan)).toMatchObject({ state: "restoring", isTest: false, copyNode: "n2" });
    await expect(site.ask("approve", plan)).rejects.toMatchObject(refusal("recovery/plan-gone"));
    expect([site.sent, (await site.readCopy()).isForRebuild]).toEqual([["copy"], undefined]);
  });

  it("that fails is recorded, and one in doubt is followed", async () => {
    const site = createSite("postgres", { outcome: { state: "failed", verdict: say("denied") } });
    await expect(site.start(latest)).rejects.toMatchObject(refusal("denied"));
    site.outcome.state = "in-doubt";
    await site.start(latest);
    expect((await site.ask("read")).copies.map(({ state }) => state)).toEqual(["restoring", "not-run"]);
  });
});

describe("a copy that has ended", () => {
  const damage = "problem|error|invalid page in block 7";
  const unread = "reading|shop|public|items";

  it.each([
    [[ended], "not-run", "problem.stopped"],
    [[damage, ...orders, ended], "failed", "problem.error"],
    [[damage, ...orders, unread, ended], "failed", "unreadable"],
    [["problem|error|No space left", unread, ended], "not-run", "problem.reserve"],
    [["problem|cut-short|", ended], "failed", "problem.cut-short"],
    [[damage, "ended|7000|oom-kill"], "not-run", "problem.memory"],
    [[damage, "cancelled", ended], "not-run", "problem.cancelled"],
    [[...ready, "ended|7000|timeout"], "removed", "problem.expired"],
    [[...ready, "installed", ended], "removed", "problem.installed"],
  ])("with %j is %s: %s", async (lines, state, code) => {
    const { copy } = await restore(latest, lines);
    expect(copy).toMatchObject({ state, problem: { code: `restore/${code}` }, endedAt: 7_000, checks: [] });
  });

  it("names the files that it could not remove", async () => {
    expect(listChecks((await restore(latest, ["left|/var/tmp/copy", ended])).copy)).toEqual(["!left"]);
  });
});

describe("a copy that is ready", () => {
  const ofOrders = copyOf({ kind: "latest", table: "orders" });
  const serverSettings = [{ name: "", locale: "C/C", zone: "UTC", monetary: "C", next_transaction: "742" }];
  const schema = buildTable("", "2200", { kind: "schema" });
  const client = "client|postgres|psql|pg_dump";
  const listCommands = ({ commands }) =>
    commands.map(({ text }) => text.replace(/.* -[Uu] \w+ /, "").replaceAll("'", ""));

  it("has its times, its size and its last commit", async () => {
    const { copy } = await restore(latest, [...ready, "size|800", `point|${ago(1) / 1_000}`, "live"]);
    expect(copy).toMatchObject({ state: "ready", sizeBytes: 800, expiresAt: 9_000, pointAt: ago(1), checks: [] });
    expect(copy.phasesMs).toEqual({ files: 2_000, replay: 3_000 });
  });

  it.each([
    [[], {}, ["only-archive"]],
    [["next-transaction|741"], { serverSettings }, ["archive-behind"]],
    [["next-transaction|742"], { serverSettings }, []],
    [["asked|000000010000000000000001", "live"], {}, ["!replay-ended"]],
    [["asked|000000010000000000000003", "live"], {}, []],
    [["gap|binlog.000007"], {}, ["!gap"]],
    [["live", "unavailable|postgis"], {}, ["unavailable"]],
    [[], only("dump"), []],
  ])("with %j says how far its log went: %#", async (lines, change, checks) => {
    expect(listChecks((await restore(latest, [...ready, ...lines], change)).copy)).toEqual(checks);
  });

  const large = { tables: [buildTable("orders", "100", { row_count: "3000000" }), schema] };
  it.each([
    ["counted", {}, 7, ["later-rows"]],
    ["counted", { counts: [{ total: "7", later: "0" }] }, 7, []],
    ["counted", { counts: [{ total: "7", later: null }] }, 7, ["later-unknown"]],
    ["estimated", { counts: null }, 50, ["later-unknown"]],
    ["estimated", large, 3_000_000, ["later-unknown"]],
    [
      "absent",
      { tables: [buildTable("orders", "100", { nspname: "staging" }), buildTable("orders", "7", { db: "blog" })] },
      0,
      [],
    ],
    ["unknown", { tables: null }, 0, []],
    ["unknown", { reference: {} }, 0, []],
  ])("gives production's rows as %s: %#", async (kind, change, productionCount, notes) => {
    const { copy } = await restore(ofOrders, [...ready, "live", ...orders], change);
    expect(copy.checks[0].text.facts).toMatchObject({
      rowCount: 5,
      productionCount,
      production: `restore/production.${kind}`,
    });
    expect(listChecks(copy)).toEqual(["rows", ...notes]);
  });

  it("counts production's rows once, in MySQL too", async () => {
    const { site } = await restore(ofOrders, [...ready, "live", "reading|shop||orders", "rows|5"], {}, "mysql");
    site.counts = [{ total: "8", later: null }];
    expect((await site.readCopy()).checks[0].text.facts).toMatchObject({ productionCount: 7 });
  });

  it("finds the table of a dump that names no database", async () => {
    const lines = [...ready, "reading|restored|public|orders", "rows|5"];
    const { copy } = await restore(ofOrders, lines, only("dump", [buildBackup("b", 2)]));
    expect(copy.checks[0].text.facts).toMatchObject({ table: "restored.public.orders", productionCount: 7 });
  });

  const others = Array.from({ length: 9 }, (_, at) => `reading|shop|public|t${at}|-\nrows|1`);
  it.each([
    [
      ["reading|shop|public|orders|orders|unlogged", "rows|0", "later-writes|0"],
      ["!unlogged", "rows"],
    ],
    [
      ["reading|shop|public|items|-|unlogged", "rows|0", ...orders, "later-writes|0"],
      ["rows", "other-rows"],
    ],
    [
      ["reading|shop|public|items|-", "rows|1"],
      ["!no-table", "other-rows"],
    ],
    [
      [...orders, "view|shop|public|totals", "referrer|items|items_order"],
      ["rows", "views", "referrers", "later-rows"],
    ],
    [
      [...orders, ...others, "later-writes|3"],
      ["rows", ...Array(7).fill("other-rows"), "more-tables", "later-writes"],
    ],
  ])("says what else concerns its tables: %#", async (lines, checks) => {
    expect(listChecks((await restore(ofOrders, [...ready, "live", ...lines])).copy)).toEqual(checks);
  });

  const elsewhere = (more) => ({ tables: [{ ...schema, ...more }] });
  it.each([
    [
      "a table with its views",
      "postgres",
      {},
      [...orders, "view|shop|public|Totals"],
      '-t public.orders -t public."Totals" shop > shop.orders.sql',
    ],
    [
      "what went with it",
      "postgres",
      {},
      ["reading|shop|public|items|-|unowned", "rows|1", ...orders],
      "--no-owner -t public.orders -t public.items shop > shop.orders.sql",
    ],
    [
      "a schema that is gone",
      "postgres",
      elsewhere({ nspname: "staging" }),
      orders,
      "-n public shop > shop.public.sql",
    ],
    ["a database that is gone", "postgres", elsewhere({ db: "blog" }), orders, "--create shop > shop.sql"],
    [
      "a table of MySQL",
      "mysql",
      {},
      ["reading|shop||orders", "rows|5"],
      "--hex-blob --skip-add-drop-table shop orders > shop.orders.sql",
    ],
    [
      "a database of MySQL",
      "mysql",
      { tables: [] },
      ["reading|shop||orders", "rows|5"],
      "--hex-blob --skip-add-drop-table --routines --events --databases shop > shop.sql",
    ],
  ])("exports %s", async (_, dialect, change, lines, command) => {
    const { copy } = await restore(ofOrders, [...ready, client, ...lines], change, dialect);
    expect(listCommands(copy)).toEqual(["shop", command]);
    expect(copy.commands[0].text).toMatch(dialect === "mysql" ? /-S \S+mysql.sock/ : /-p 5432/);
  });

  it("is kept for a week at most, and only while it is ready", async () => {
    const { site, copyId } = await restore(latest, []);
    const keep = (keepMs) => site.ask("keep", { copyId, keepMs });
    await expect(keep(hourMs)).rejects.toMatchObject(refusal("restore/not-ready"));
    site.records = toRecords(...ready);
    await expect(keep(8 * dayMs)).rejects.toMatchObject(refusal("restore/kept-too-long"));
    site.onSend = () => (site.records += "\nexpires\t20");
    expect([await keep(dayMs), site.sent]).toMatchObject([{ expiresAt: 20_000 }, ["copy", "keep"]]);
  });

  it("is removed when its host says so, whatever the command returned", async () => {
    const { site, copyId } = await restore(latest, ready);
    const remove = (id = copyId) => site.ask("remove", { copyId: id });
    await expect(remove("other")).rejects.toMatchObject(refusal("restore/copy-unknown"));
    site.outcome = { state: "failed", verdict: say("denied") };
    await expect(remove()).rejects.toMatchObject(refusal("denied"));
    site.onSend = () => (site.records = toRecords(...ready, "cancelled", ended));
    expect([await remove(), await remove()]).toMatchObject([{ state: "removed" }, { state: "removed" }]);
    expect(site.sent).toEqual(["copy", "remove", "remove"]);
  });
});

it.each([
  ["has not been started yet", [], "absent", 60_000, "restoring", undefined],
  ["never arrived", [], "absent", hourMs, "not-run", "restore/problem.rebooted"],
  ["went with a reboot", ready, "absent", 0, "removed", "restore/problem.rebooted"],
  ["belongs to another login", ready, "closed", 0, "ready", "restore/other-login"],
  ["is on a silent host", ready, null, dayMs, "ready", "ssh/unreachable"],
  ["has outlived its unit on a silent host", ready, null, 10 * dayMs, "not-run", "ssh/unreachable"],
  ["has ended, and is not asked about again", [ended], null, 0, "not-run", "restore/problem.stopped"],
])("a copy that %s", async (_, lines, records, passedMs, state, code) => {
  const { site } = await restore(latest, lines);
  site.records = records;
  site.clock.pass(passedMs);
  const copy = await site.readCopy();
  expect([copy.state, copy.problem?.code]).toEqual([state, code]);
});

describe("a test", () => {
  const passed = [...ready, ...orders, ended];
  const point = `point|${ago(1) / 1_000}`;
  const withItems = (existed) => ({ tables: [buildTable("orders", "100"), buildTable("items", "90", { existed })] });
  const seconds = (hours) => String(ago(hours) / 1_000);

  it("has no result until its copy is gone", async () => {
    expect((await restore(test, ready)).copy.state).toBe("restoring");
  });

  it.each([
    [[point], {}, ["log", "read", "same"], 1],
    [[point, "live"], {}, ["live-log", "read", "same"], 2],
    [[], { tables: null }, ["!no-log", "read", "!not-compared"], 2],
    [[point, "asked|000000010000000000000003"], withItems(seconds(1)), ["log", "read", "!newer"], 1],
    [["asked|000000010000000000000003"], only("barman", [buildBackup("b", 2)]), ["!log-unplaced", "read", "same"], 2],
    [[point], { ...withItems(null), fileTimes: null }, ["log", "read", "!newer"], 1],
    [[point], withItems(null), ["log", "read", "!newer"], 1],
  ])("with %j passes, and says what it has shown: %#", async (lines, change, checks, pointHours) => {
    const { copy } = await restore(test, [...lines, ...passed], change);
    expect([copy.state, listChecks(copy), copy.pointAt]).toEqual(["passed", checks, ago(pointHours)]);
  });

  it("of a snapshot counts keys, and compares no tables", async () => {
    const site = createSite(undefined, { ...only("redis-snapshot"), records: toRecords(...ready, "keys|4", ended) });
    await site.start(test);
    expect(listChecks(await site.readCopy())).toEqual(["keys"]);
  });

  it.each([
    ["its replay ended early", ["asked|000000010000000000000001"], {}, "replay-ended"],
    ["its backup is known to be cut", [], only("dump", [buildBackup("b", 2, { state: "truncated" })]), "defective"],
    ["a table is older than the backup", [], withItems(seconds(3)), "lacks"],
    ["a table's file is older than the backup", [], { ...withItems(null), fileTimes: `0 ${seconds(3)}` }, "lacks"],
  ])("fails if %s", async (_, lines, change, code) => {
    expect((await restore(test, [...lines, ...passed], change)).copy).toMatchObject({
      state: "failed",
      problem: { code: `restore/${code}` },
    });
  });

  it("fails if a later backup still lacks a table of unknown age", async () => {
    const { site } = await restore(test, passed, withItems(null));
    site.clock.pass(dayMs);
    site.statuses = [buildStatus("pgbackrest", [buildBackup("next", -1)])];
    await site.start(test);
    expect(await site.readCopy()).toMatchObject({ state: "failed", problem: { code: "restore/lacks" } });
  });

  it("counts only for its own source and cluster, and a copy for none", async () => {
    const site = createSite("postgres", { statuses: [buildStatus("barman"), buildStatus("pgbackrest")] });
    await site.start(test, { source: "pgbackrest" });
    await site.start(latest, { source: "barman" });
    site.records = toRecords(...passed);
    const listResults = async (clusterId) =>
      (await site.deps.copies.listForPoll(clusterId, { isOneShot: true })).sources.map(
        ({ tests }) => tests && tests.last.state,
      );
    expect([await listResults("c"), await listResults("other")]).toEqual([
      [undefined, "passed"],
      [undefined, undefined],
    ]);
    expect(await site.deps.copies.refresh("other")).toEqual([]);
  });
});

describe("a scheduled test", () => {
  const daily = { ...test, recurrence: { everyMs: dayMs, anchorMs: ago(1) } };
  const listSchedules = (site) => site.deps.copies.getStore().read().schedules;

  /** Returns what the scheduler has sent at its first check a day later, and the newest copy. */
  async function checkNextDay(change, node = "n2") {
    const site = createSite("postgres", { records: toRecords(...ready, ended) });
    await site.start(daily, { node });
    await site.readCopy();
    site.clock.pass(dayMs);
    Object.assign(site, { sent: [] }, change);
    // The scheduler cannot be awaited, so its writes are kept in memory, where they finish within one turn.
    let stored = site.deps.copies.getStore().read();
    const store = { read: () => stored, update: (apply) => Promise.resolve((stored = apply(stored))) };
    vi.useFakeTimers();
    onTestFinished(() => void vi.useRealTimers());
    const stop = startTestScheduler({ ...site.deps, copies: { getStore: () => store } });
    await vi.advanceTimersByTimeAsync(30_000);
    stop();
    return {
      sent: site.sent,
      problems: listCodes(stored.copies.slice(0, -1).flatMap(({ copy }) => copy.problem ?? [])),
    };
  }

  it.each([
    ["starts once when it is due", {}, "n2", ["test automatically"], []],
    ["runs on the primary's host if that was approved", {}, "n1", ["test automatically"], []],
    [
      "does not run on a host that has become the primary's",
      { reference: { leaderNode: "n2" } },
      "n2",
      [],
      ["now-leader"],
    ],
    ["does not take another SSH route", { route: "by a jump host" }, "n2", [], ["route-changed"]],
    ["waits for a recovery", { isRecovering: true }, "n2", [], []],
    ["waits while recoveries are barred", { barred: say("barred") }, "n2", [], []],
    ["waits while the data directory is blocked", { dataBlocker: say("blocked") }, "n2", [], []],
  ])("%s", async (_, change, node, sent, problems) => {
    expect(await checkNextDay(change, node)).toEqual({ sent, problems });
  });

  it("replaces only the schedule of its own source, and is ended by source or for all", async () => {
    const site = createSite("postgres", { statuses: [buildStatus("barman"), buildStatus("pgbackrest")] });
    const listNames = () => listSchedules(site).map(({ source }) => source.name);
    for (const source of ["barman", "pgbackrest", "barman"]) await site.start(daily, { source });
    await site.start(test, { source: "pgbackrest" });
    expect(listNames()).toEqual(["pgbackrest", "barman"]);
    await expect(site.ask("unschedule", { source: "other" })).rejects.toMatchObject(refusal("backup/source-unknown"));
    await site.ask("unschedule", { source: "barman" });
    expect(listNames()).toEqual(["pgbackrest"]);
    await site.ask("unschedule");
    expect(listNames()).toEqual([]);
  });
});

it("the store keeps 14 ended copies of each kind and all that run, and never reopens one", () => {
  const entry = (copyId, state) => ({ clusterId: "c", copy: { copyId, state, source: "s", isTest: true } });
  const many = (state) => Array.from({ length: 15 }, (_, at) => entry(`${state} ${at}`, state));
  const stored = [entry("first", "passed"), ...many("not-run"), ...many("restoring")].reduce(
    (all, one) => putCopy(all, one),
    { copies: [] },
  );
  const count = (state) => stored.copies.filter(({ copy }) => copy.state === state).length;
  expect(["passed", "not-run", "restoring"].map(count)).toEqual([1, 14, 15]);
  expect(putCopy(stored, entry("first", "restoring"))).toBe(stored);
});
