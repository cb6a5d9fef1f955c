// How far the log is searched for a mistake, and what a plan says about the other losses in it.
import { describe, expect, it } from "vitest";
import { ago, buildBackup, buildStatus, buildTable, copyOf, createSite, hourMs, logTime, toRecords, wal } from "./site";

const seconds = (count) => (count * 1_000) / hourMs;

/** Every search finds `lines`. The result also has the settings of each search, and the other losses that it names. */
async function search(dialect, lines, { table = "shop.orders", transaction, ...change } = {}) {
  const searches = [];
  const answer = (_node, settings) => (searches.push(settings), toRecords(...lines, "later"));
  const site = createSite(dialect, { ...change, search: answer });
  const planned = await site.plan(copyOf({ kind: "before", table }), { transaction });
  const messages = planned.objections ?? planned.warnings;
  const others = messages.filter(({ code }) => code === "restore/other-loss").map(({ facts }) => facts.transaction);
  return { ...planned, searches, others, facts: messages[0].facts };
}

describe("in the binary logs", () => {
  const loss = (kind, place, hours, table = "shop.orders") => `${kind}|${table}|${place}|${logTime(hours)}|t${place}`;
  const deletes = (place, hours, rows, count = 1, lastHours = hours, table = "shop.orders") =>
    `${loss("deletes", place, hours, table)}|${rows}|${count}|${rows / count}|${logTime(lastHours)}`;
  const oneBackup = { statuses: [buildStatus("mariadb-backup", [buildBackup("new", 2)])] };

  it("each older backup's log is searched until the next backup, and a refusal says how far back that went", async () => {
    const { searches, facts } = await search("mysql", []);
    expect(searches).toMatchObject([
      { backups: "new", until: "" },
      { backups: "old", until: logTime(2 - seconds(120)) },
    ]);
    expect(facts.atMs).toBe(ago(26));
  });

  it.each([
    ["a truncation just after the backup", loss("truncate", 7, 2 - seconds(5)), {}],
    ["a series long after the backup", deletes(7, 1, 20_000, 20, 0.9), {}],
    ["a series just after the only backup", deletes(7, 2 - seconds(5), 20_000, 20, 1.9), oneBackup],
  ])("%s needs one search", async (_, line, change) => {
    expect((await search("mysql", [line], change)).searches).toHaveLength(1);
  });

  it.each([
    ["is faster than its distance from the backup", 100, 1],
    ["begins more than two minutes after the backup", 150, 100],
  ])("a series is whole if it %s", async (_, startSeconds, intervalSeconds) => {
    const line = deletes(7, 2 - seconds(startSeconds), 20_000, 20, 2 - seconds(startSeconds + 19 * intervalSeconds));
    expect((await search("mysql", [line], oneBackup)).notes).not.toContain("series-cut");
  });

  it.each([
    [1, "restore/loss.rows"],
    [20, "restore/loss.rows-series"],
  ])("deletes in %i transactions are described as %s", async (transactionCount, kind) => {
    const { facts } = await search("mysql", [deletes(7, 1, 20_000, transactionCount)]);
    expect(facts).toMatchObject({ loss: kind, transactionCount, rowCount: 20_000 });
  });

  it("an unknown transaction is refused with those that were found", async () => {
    expect(await search("mysql", [loss("truncate", 7, 1)], { transaction: "t8" })).toMatchObject({
      refused: ["transaction-unknown", "other-loss"],
      others: ["t7"],
    });
  });

  it("small deletes are offered once: the largest, then single statements, then the latest", async () => {
    const lines = [deletes(1, 1.8, 4), deletes(2, 1.6, 6, 3), deletes(3, 1.4, 4), deletes(4, 1.2, 4, 2)];
    expect((await search("mysql", lines)).others).toEqual(["t2", "t3", "t1", "t4"]);
  });

  it.each([
    ["an earlier mass delete", deletes(3, 1.5, 20_000), true],
    ["a later mass delete", deletes(9, 0.2, 20_000), true],
    ["a truncation during the series", loss("truncate", 8, 0.7), true],
    ["a dropped database, which may have had a namesake", loss("database", 9, 0.2, "blog"), true],
    ["a namesake's deletes during the series", deletes(8, 0.7, 20_000, 1, 0.7, "blog.orders"), false],
    ["a routine delete", deletes(9, 0.2, 2), false],
  ])("the plan for a chosen series names %s: %#", async (_, line, isNamed) => {
    const lines = [deletes(7, 1, 20_000, 20, 0.5), line];
    const { settings, others } = await search("mysql", lines, { table: "orders", transaction: "t7" });
    expect([settings.stop_gtid, others.length]).toEqual(["t7", Number(isNamed)]);
  });
});

describe("in PostgreSQL's log", () => {
  const unlink = (removed, locked, created, catalogued) =>
    `unlink|0/200|${logTime(1)}|741|${removed}|${locked}|${created}|${catalogued}`;
  const schema = (db, db_id, nspname, relnamespace) =>
    buildTable("", relnamespace, { kind: "schema", db, db_id, nspname, relnamespace });
  const schemas = [
    schema("shop", "5", "public", "400"),
    schema("shop", "5", "staging", "300"),
    schema("blog", "6", "public", "2200"),
    schema("wiki", "7", "public", "2200"),
  ];
  const drop = (database, schemaId) => [
    `class|100|${schemaId}|100`,
    unlink(`base/${database}/100`, `${database}/100`, "", 1),
  ];

  it.each([
    ["in its schema", drop(5, 300), "orders", "shop.staging.orders"],
    ["in a public schema that was created again", drop(5, 2200), "orders", "shop.public.orders"],
    ["in its database", drop(6, 2200), "blog.public.orders", "blog.public.orders"],
    ["not in another database", drop(6, 2200), "shop.public.orders", undefined],
  ])("a dropped table is found %s", async (_, lines, table, found) => {
    expect((await search("postgres", lines, { tables: schemas, table })).settings?.table).toBe(found);
  });

  it("a migration that drops the table and creates it again is a drop", async () => {
    const lines = ["class|100|400|100", unlink("base/5/100", "5/100 5/105", "base/5/105", 1)];
    const tables = [...schemas, buildTable("orders", "105")];
    expect(await search("postgres", lines, { tables, table: "orders" })).toMatchObject({
      settings: { is_drop: "1", lost_ids: "5/100" },
    });
  });

  it("a truncation is found although its transaction also moved an index to another tablespace", async () => {
    const [removed, created] = ["base/5/100 pg_tblspc/7/PG_15/5/102", "base/5/101 pg_tblspc/8/PG_15/5/103"];
    const { facts } = await search("postgres", [unlink(removed, "5/100", created, 0)], { table: "orders" });
    expect(facts.loss).toBe("restore/loss.truncate");
  });

  it("a change of a table that is still among production's is no drop", async () => {
    const tables = [buildTable("customers", "90"), buildTable("orders", "100")];
    const lines = [unlink("base/5/100", "5/100", "base/5/101", 1)];
    expect(await search("postgres", lines, { tables, table: "orders" })).toMatchObject({ refused: ["not-found"] });
  });

  it("a dropped database is not named beside the loss of a table whose full name was given", async () => {
    const lines = [unlink("base/5/100", "5/100", "base/5/101", 0), `database|0/300|${logTime(0.5)}|742|6/1663`];
    expect(await search("postgres", lines, { table: "shop.public.orders" })).toMatchObject({
      settings: { is_drop: "0" },
      others: [],
    });
  });

  it("the search follows the timelines after the backup's", async () => {
    const status = { ...buildStatus("barman"), reading: { backups: [buildBackup("b", 2, { wal })], lastTimeline: 3 } };
    expect((await search("postgres", [], { statuses: [status] })).searches).toMatchObject([{ last_timeline: "3" }]);
  });
});
