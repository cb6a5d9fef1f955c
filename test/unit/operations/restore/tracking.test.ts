// When a copy's host and production are asked, and what is stored of their answers.
import { setImmediate as turn } from "node:timers/promises";
import { describe, expect, it, onTestFinished } from "vitest";
import { runJob } from "../../../../main/operations/restore/job";
import { readProductionRows } from "../../../../main/operations/restore/production-rows";
import { addFileTimes, buildDatabaseCall } from "../../../../main/operations/restore/production-tables";
import { parseRecords } from "../../../../main/operations/restore/records";
import { buildTable, copyOf, createSite, hourMs, latest, test, toRecords } from "./site";

const ready = ["phase|ready|5000", "expires|9"];
const getStored = (site) => site.deps.copies.getStore().read().copies[0].copy;
const poll = (site, isOneShot) => site.deps.copies.listForPoll("c", { isOneShot });

async function start(purpose, lines) {
  const site = createSite("postgres", { records: toRecords(...lines) });
  await site.start(purpose);
  return Object.assign(site, { asked: [] });
}

function createGate() {
  let resolve;
  const promise = new Promise((open) => (resolve = open));
  onTestFinished(() => resolve({}));
  return { promise, resolve };
}

/** The hosts get each question at once, and answer when the returned function is called. */
function delayAnswers({ deps: { backups } }) {
  const { ask } = backups.access;
  const { promise, resolve } = createGate();
  backups.access.ask = (...args) => ask(...args).then((answer) => promise.then(() => answer));
  return resolve;
}

describe("the store", () => {
  it("gets a copy's new state, but not its progress", async () => {
    const site = await start(latest, ["phase|replay|2000"]);
    expect([(await site.readCopy()).phase, getStored(site).phase]).toEqual(["replay", undefined]);
    site.records = toRecords(...ready);
    await site.readCopy();
    expect(getStored(site).state).toBe("ready");
  });

  it("gets nothing after the tracking has been closed", async () => {
    const site = await start(latest, ready);
    site.deps.copies.close();
    expect([(await site.readCopy()).state, getStored(site).state]).toEqual(["ready", "restoring"]);
  });
});

describe("a poll", () => {
  it("follows a copy until it is ready", async () => {
    const site = await start(latest, []);
    await site.readCopy();
    site.records = toRecords(...ready);
    await poll(site, true);
    await poll(site, true);
    expect([getStored(site).state, site.asked.length]).toEqual(["ready", 2]);
  });

  it("asks no host for a cluster without sources", async () => {
    const site = Object.assign(await start(latest, []), { statuses: [] });
    await poll(site, true);
    expect(site.asked).toEqual([]);
  });

  it("neither waits for a slow host nor queues questions for it, while a request gets an answer of its own", async () => {
    const site = await start(latest, []);
    const release = delayAnswers(site);
    await poll(site, false);
    await poll(site, false);
    const requested = site.readCopy();
    await turn();
    expect(site.asked).toHaveLength(1);
    site.records = toRecords("phase|replay|2000");
    release();
    expect([(await requested).phase, site.asked.length]).toEqual(["replay", 2]);
  });
});

describe("production", () => {
  it.each([
    ["is still being restored", copyOf({ kind: "latest", table: "orders" }), []],
    ["was not made for a table", latest, ready],
  ])("is not asked about a copy that %s", async (_, purpose, lines) => {
    const site = await start(purpose, lines);
    await site.readCopy();
    expect(site.asked).toMatchObject([{ kind: "read" }]);
  });

  it("is not compared with a test whose cluster has been removed", async () => {
    const site = await start(test, [...ready, "ended|7000|success"]);
    site.deps.findCluster = () => null;
    expect([(await site.readCopy()).state, site.asked.length]).toEqual(["passed", 1]);
  });

  it("is polled before a request only if it never was", async () => {
    const site = createSite("postgres");
    await site.ask("read");
    expect(site.polled).toEqual([]);
    site.deps.monitor.latest = () => null;
    await site.ask("read");
    expect(site.polled).toEqual(["c"]);
  });

  const schema = (db, nspname) => buildTable("", "1", { kind: "schema", db, nspname });
  function count(tables, names, expected = {}) {
    const { deps, reference } = createSite("postgres", { tables });
    const records = parseRecords(toRecords(...names.map((name) => `reading|${name.replaceAll(".", "|")}`)));
    return readProductionRows(deps, reference, expected, records);
  }

  it("counts twenty tables, and estimates the rest", async () => {
    const tables = Array.from({ length: 21 }, (_, at) => buildTable(`t${at}`, `${at}`));
    const rows = await count(
      tables,
      tables.map(({ name }) => `shop.public.${name}`),
    );
    expect(rows.tables.map(({ rowCount }) => rowCount)).toEqual([...Array(20).fill(7), 50]);
  });

  it.each([
    ["shop.public.orders", {}, [], []],
    ["shop.sales.orders", {}, ["shop.sales"], []],
    ["wiki.public.orders", {}, ["wiki.public"], ["wiki"]],
    ["restored.public.orders", { hasUnnamedDatabase: true }, [], []],
    ["restored.sales.orders", { hasUnnamedDatabase: true }, ["restored.sales"], []],
  ])("says whether it has the schema and database of %s", async (name, expected, missingSchemas, missingDatabases) => {
    const rows = await count([schema("shop", "public"), schema("blog", "public")], [name], expected);
    expect(rows).toEqual({ tables: [], missingSchemas, missingDatabases });
  });

  it("keeps no session in another database than its login's, which would block a drop", () => {
    const endsSession = (database) => buildDatabaseCall({ database: "postgres" }, database, "SELECT 1").endsSession;
    expect([endsSession("postgres"), endsSession("shop")]).toEqual([undefined, true]);
  });

  it("dates a table by the earliest sign of it, on the host of the server that was asked", async () => {
    const { deps, cluster, asked } = createSite("postgres", { fileTimes: "4 6\n0 9\n" });
    const date = (node, tables) => addFileTimes(deps, cluster, { postgres: { node } }, tables);
    const tables = [5_000, 7_000, null].map((existedAt) => ({ path: "base/5/100", existedAt }));
    expect([await date("n2", []), await date("other", tables), asked]).toEqual([[], tables, []]);
    expect((await date("n2", tables)).map(({ existedAt }) => existedAt)).toEqual([4_000, 7_000, null]);
    expect(asked[0].command.argv.at(-1)).toBe("/data/n2");
  });
});

describe("a request", () => {
  it("cannot approve a plan that has expired and been dropped, or was never made", async () => {
    const site = createSite("postgres");
    const gone = { sentence: { code: "recovery/plan-gone" } };
    const plan = await site.plan(latest);
    site.clock.pass(2 * hourMs);
    await site.plan(latest);
    await expect(site.ask("approve", plan)).rejects.toMatchObject(gone);
    await expect(site.ask("approve-rebuild", { planId: "other" })).rejects.toMatchObject(gone);
  });

  it("to keep a copy for too long learns how much of the week is left", async () => {
    const site = await start(latest, ready);
    site.clock.pass(24 * hourMs);
    await expect(site.ask("keep", { copyId: getStored(site).copyId, keepMs: 7 * 24 * hourMs })).rejects.toMatchObject({
      sentence: { facts: { leftMs: 6 * 24 * hourMs } },
    });
  });

  it("sends its command when the cluster's previous one has ended", async () => {
    const approved = [];
    const { promise, resolve } = createGate();
    const runner = { approve: (planId) => ({ runId: approved.push(planId) }), ended: () => promise };
    const jobs = ["first", "second"].map((planId) => runJob({ runner }, { planId, clusterId: "c" }, {}));
    await turn();
    expect(approved).toEqual(["first"]);
    resolve({});
    await Promise.all(jobs);
    expect(approved).toEqual(["first", "second"]);
  });
});
