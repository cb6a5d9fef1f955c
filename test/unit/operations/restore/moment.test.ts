import { describe, expect, it } from "vitest";
import { ago, buildBackup, buildStatus, buildTable, copyOf, createSite, hourMs, logTime, toRecords, wal } from "./site";

const finds = (...lines) => ({ search: () => toRecords(...lines) });
const dumps = (backups) => ({ statuses: [buildStatus("dump", backups)] });
const atHour = (hours) => copyOf({ kind: "time", atMs: ago(hours) });
const before = (table, more = {}) => copyOf({ kind: "before", table, ...more });
const marker = (kind, table, hours, more = {}) => ({ member: "n1", kind, table, atMs: ago(hours), ...more });
const last = `last|0/200|${logTime(1.5)}`;

/** Leaves out what every plan says about its backup and host. */
const listNotes = ({ notes }) => notes.filter((code) => !code.startsWith("plan."));

describe("a time", () => {
  const serverSettings = [{ name: "", locale: "C/C", zone: "UTC", monetary: "C", next_transaction: "742" }];
  const gapped = { statuses: [buildStatus("barman", [buildBackup("b", 2, { wal: { ...wal, missing: "A1" } })])] };
  const ahead = { reference: { leaderNode: "n1", leaderPosition: "0-1-9" } };

  it.each([
    ["in the future", "postgres", {}, -1, ["future"]],
    ["before the oldest backup", "postgres", {}, 30, ["too-early"]],
    [
      "after a backup without a position",
      "postgres",
      { statuses: [buildStatus("barman", [buildBackup("b", 2)])] },
      1,
      ["no-position"],
    ],
    ["after the archive's end", "postgres", finds(last), 1, ["unreachable", "wal-ends"]],
    ["after a gap in the archive", "postgres", { ...gapped, ...finds("live") }, 1, ["unreachable", "gap"]],
    [
      "that a standby lacks",
      "postgres",
      { serverSettings, ...finds("live", "ended-transaction|740") },
      1,
      ["unreachable", "log-behind"],
    ],
    [
      "that a replica lacks",
      "mysql",
      { ...ahead, ...finds("live", "reached|0-1-8") },
      1,
      ["unreachable", "log-behind"],
    ],
    ["after the logs' end", "mysql", finds(last), 1, ["unreachable", "log-ends"]],
    ["without logs", "mysql", finds("no-logs"), 1, ["no-binary-logs"]],
    [
      "after the end of the logs that follow a dump",
      "mysql",
      { ...dumps(), ...finds(last) },
      1,
      ["unreachable", "log-ends"],
    ],
  ])("%s is refused", async (_, dialect, change, hours, refused) => {
    expect(await createSite(dialect, change).plan(atHour(hours), { node: "n2" })).toMatchObject({ refused });
  });

  const stopAtLast = { recovery_target: "recovery_target_lsn = 0/200 recovery_target_inclusive = on" };
  it.each([
    ["at the last commit before it", "postgres", finds(last, "later"), "n2", stopAtLast],
    [
      "on a standby that keeps up",
      "postgres",
      { serverSettings, ...finds(last, "live", "ended-transaction|741") },
      "n2",
      stopAtLast,
    ],
    ["on a standby if the primary is silent", "postgres", finds(last, "live", "ended-transaction|7"), "n2", stopAtLast],
    ["on the primary", "mysql", { ...ahead, ...finds("live", "reached|0-1-8") }, "n1", { until: logTime(1) }],
    [
      "at the backup's end if nothing follows",
      "postgres",
      finds("later"),
      "n2",
      { recovery_target: "recovery_target = immediate" },
    ],
    [
      "at the backup's end if the last commit is in it",
      "postgres",
      finds(`last|0/50|${logTime(2)}`, "later"),
      "n2",
      { recovery_target: "recovery_target = immediate" },
    ],
  ])("is reached %s", async (_, dialect, change, node, settings) => {
    const planned = await createSite(dialect, change).plan(atHour(1), { node });
    expect(planned).toMatchObject({ settings });
    expect(listNotes(planned)).toEqual(["title.time", "last-commit"]);
  });

  it("starts from the newest backup before it, and names the last commit", async () => {
    const { settings, warnings } = await createSite("postgres", finds(`last|0/200|${logTime(4)}`, "later")).plan(
      atHour(3),
    );
    expect([settings.backups, warnings[1].facts]).toEqual(["old", { atMs: ago(4) }]);
  });

  const several = [buildBackup("a", 2, { databases: ["shop"] }), buildBackup("b", 3, { databases: ["blog"] })];
  it.each([
    ["PostgreSQL's", "postgres", dumps(), [], 2],
    ["one without a position", "mysql", { ...dumps(), ...finds("no-position") }, ["no-log-position"], 2],
    ["one whose logs have a gap", "mysql", { ...dumps(), ...finds("gap|binlog.000007") }, ["gap"], 2],
    ["one of several", "mysql", dumps(several), ["several-dumps"], 3],
  ])("gets a dump as it is: %s", async (_, dialect, change, reasons, dataHours) => {
    const planned = await createSite(dialect, change).plan(atHour(1));
    expect([listNotes(planned), planned.warnings[0].facts]).toEqual([
      ["title.backup", ...reasons],
      { atMs: ago(dataHours) },
    ]);
  });
});

describe("a mistake in the binary logs", () => {
  const loss = (kind, place, hours, table = "shop.orders") =>
    `${kind}|${table}|${place}|${logTime(hours)}|0-1-${place}`;
  const deletes = (place, hours, rows, count = 1, lastHours = hours) =>
    `${loss("deletes", place, hours)}|${rows}|${count}|${rows / count}|${logTime(lastHours)}`;
  const gone = { tables: [] };
  const plan = (change, purpose = before("shop.orders"), request = {}) =>
    createSite("mysql", change).plan(purpose, request);

  it.each([
    ["a drop", gone, loss("drop", 7, 1), "shop.orders", { is_drop: "1", follows_cascades: "" }],
    ["a truncation", {}, loss("truncate", 7, 1), "shop.orders", { is_drop: "0", follows_cascades: "" }],
    ["a mass delete", {}, deletes(7, 1, 20_000), "shop.orders", { is_drop: "0", follows_cascades: "yes" }],
    ["the only delete without a count", {}, deletes(7, 1, 0), "shop.orders", { follows_cascades: "yes" }],
    [
      "the drop of its database",
      gone,
      loss("database", 7, 1, "shop"),
      "shop.orders",
      { lost_databases: "shop", table: "shop.orders" },
    ],
    [
      "the drop of some database",
      gone,
      loss("database", 7, 1, "shop"),
      "orders",
      { is_drop: "1", table: "shop.orders" },
    ],
    ["the drop of the named database", gone, loss("database", 7, 1, "shop"), "shop", { table: "shop" }],
  ])("that is %s ends the replay", async (_, change, line, table, settings) => {
    const planned = await plan({ ...change, ...finds(line, "later") }, before(table));
    expect(planned).toMatchObject({ settings: { stop_gtid: "0-1-7", backups: "new", ...settings } });
    expect(listNotes(planned)).toEqual(["title.before"]);
  });

  const two = finds(loss("truncate", 7, 1), loss("truncate", 9, 0.5), "later");
  const ten = finds(...Array.from({ length: 10 }, (_, at) => loss("truncate", at, 1)), "later");
  it.each([
    ["there are several", two, {}, ["several", "other-loss", "other-loss"]],
    ["there are several after a dump", { ...two, ...dumps() }, {}, ["several", "other-loss", "other-loss"]],
    [
      "there are several before a gap",
      { ...dumps(), ...finds(loss("truncate", 7, 1), loss("truncate", 9, 0.5), "gap|7") },
      {},
      ["several", "other-loss", "other-loss", "gap"],
    ],
    ["there are many", ten, {}, ["several", ...Array(8).fill("other-loss"), "more-losses"]],
    ["there is none", finds(), {}, ["not-found", "log-ends"]],
    ["there is none after a dump", { ...dumps(), ...finds("later") }, {}, ["not-found"]],
    ["there are only small deletes", finds(deletes(7, 1, 2), "later"), {}, ["not-found", "other-loss"]],
    ["another database was dropped", { ...gone, ...finds(loss("database", 7, 1, "blog"), "later") }, {}, ["not-found"]],
    ["the chosen transaction is not there", finds("later"), { transaction: "0-1-8" }, ["transaction-unknown"]],
    ["the newest backup has no logs", finds("no-logs"), {}, ["no-binary-logs"]],
    [
      "an older backup has no logs",
      { search: (_node, { backups }) => (backups === "new" ? "later" : "no-logs") },
      {},
      ["not-found", "no-binary-logs"],
    ],
  ])("is not guessed if %s", async (_, change, request, refused) => {
    expect(await plan(change, undefined, request)).toMatchObject({ refused });
  });

  it("is asked about once, whatever other sources there are", async () => {
    const statuses = [buildStatus("mariadb-backup"), buildStatus("xtrabackup", [])];
    expect(await plan({ ...two, statuses })).toMatchObject({ refused: ["several", "other-loss", "other-loss"] });
  });

  it("is the chosen transaction, and the plan names the others", async () => {
    const planned = await plan(two, undefined, { transaction: "0-1-9" });
    expect([planned.settings.stop_gtid, listNotes(planned)]).toEqual(["0-1-9", ["title.before", "other-loss"]]);
  });

  it("begins with the chosen transaction of a series", async () => {
    const series = finds(deletes(7, 1, 20_000), deletes(8, 0.99, 20_000), deletes(9, 0.98, 20_000), "later");
    const { settings, warnings } = await plan(series, undefined, { transaction: "0-1-8" });
    expect([settings.stop_gtid, warnings[0].facts.rowCount]).toEqual(["0-1-8", 40_000]);
  });

  it("is searched for after older backups too, but not before the given time", async () => {
    const search = (_node, { backups }) => toRecords(backups === "old" ? loss("truncate", 7, 5) : "", "later");
    expect(await plan({ search })).toMatchObject({ settings: { backups: "old", stop_gtid: "0-1-7" } });
    expect(await plan({ search }, before("shop.orders", { sinceMs: ago(1) }))).toMatchObject({
      refused: ["not-found"],
    });
  });

  describe("that is a series of deletes just after the backup", () => {
    const rest = deletes(8, 1.999, 20_000, 20, 1.9);
    const whole = deletes(3, 3, 90_000, 90, 1.9);
    const finding = (older) => ({
      search: (_node, { backups }) => toRecords(backups === "new" ? rest : older, "later"),
    });

    it.each([
      ["is followed to its start", finding(whole), {}, ["old", "0-1-3"], []],
      ["may begin there", finding(rest), {}, ["new", "0-1-8"], []],
      ["may be cut if the older logs are gone", finding("no-logs"), {}, ["new", "0-1-8"], ["series-cut"]],
      [
        "may be cut if they have only another series",
        finding(deletes(3, 3, 90_000, 90, 2.5)),
        {},
        ["new", "0-1-8"],
        ["series-cut"],
      ],
      [
        "may be cut without an older backup",
        { ...finding(whole), statuses: [buildStatus("mariadb-backup", [buildBackup("new", 2)])] },
        {},
        ["new", "0-1-8"],
        ["series-cut"],
      ],
      ["begins where the user says", finding(whole), { transaction: "0-1-8" }, ["new", "0-1-8"], ["series-cut"]],
    ])("%s", async (_, change, request, start, notes) => {
      const planned = await plan(change, undefined, request);
      expect([[planned.settings.backups, planned.settings.stop_gtid], listNotes(planned)]).toEqual([
        start,
        ["title.before", ...notes],
      ]);
    });
  });

  it("is searched for in the period of its marker", async () => {
    const periods = [];
    const search = (_node, { from, until }) => (periods.push([from, until]), two.search());
    const markers = [
      marker("rows-deleted", "shop.orders", 0.9, { sinceMs: ago(1.1) }),
      marker("rows-deleted", "shop.items", 1.5),
    ];
    const slack = 120_000 / hourMs;
    expect(await plan({ search, markers }, before("orders", { markerAtMs: ago(0.9) }))).toMatchObject({
      settings: { stop_gtid: "0-1-7" },
    });
    await plan({ search, markers }, before("orders"));
    expect(periods).toEqual([
      [logTime(1.1 + slack), logTime(0.9 - slack)],
      [logTime(1.1 + slack), ""],
    ]);
    expect(await plan({ markers }, before("orders", { markerAtMs: ago(1.5) }))).toMatchObject({
      refused: ["marker-unknown"],
    });
  });
});

describe("a mistake in PostgreSQL's log", () => {
  /** Lists are separated by spaces. `catalogued` is how many rows it deleted from the catalogue. */
  const unlink = ({ lsn = "0/200", removed = "base/5/100", locked = "5/100", created = "", catalogued = 1 }) =>
    `unlink|${lsn}|${logTime(1)}|741|${removed}|${locked}|${created}|${catalogued}`;
  const truncation = { created: "base/5/101", catalogued: 0 };
  const schemas = [
    buildTable("", "2200", { kind: "schema" }),
    buildTable("", "300", { kind: "schema", nspname: "staging", relnamespace: "300" }),
  ];
  const gone = { tables: [...schemas, buildTable("customers", "90")] };
  const logged = "class|100|2200|100";
  const plan = (change, lines, table = "orders", request = {}) =>
    createSite("postgres", { ...change, ...finds(...lines, "later") }).plan(before(table), request);
  const partitions = {
    tables: [buildTable("orders", "99", { relfilenode: "0" }), buildTable("orders_1", "100", { parent: "99" })],
  };

  it.each([
    [
      "a truncation",
      {},
      [unlink(truncation)],
      { is_drop: "0", table: "shop.public.orders", lost_files: "5/100", lost_ids: "" },
    ],
    ["a truncation of a partition", partitions, [unlink(truncation)], { is_drop: "0", table: "shop.public.orders" }],
    [
      "a drop",
      gone,
      [logged, unlink({ locked: "5/100 5/90" })],
      { is_drop: "1", table: "shop.public.orders", lost_ids: "5/100" },
    ],
    [
      "a drop of a partitioned table",
      gone,
      ["class|99|2200|0", unlink({ locked: "5/99" })],
      { is_drop: "1", lost_ids: "5/99" },
    ],
    [
      "a drop while no server responds",
      { tables: null },
      [logged, unlink({ locked: "5/100 5/90" })],
      { table: "orders", lost_ids: "5/100" },
    ],
    [
      "a drop known from its marker",
      { ...gone, markers: [marker("table-dropped", "shop.public.orders", 0.9, { storageId: "5/100/100" })] },
      [unlink({})],
      { is_drop: "1" },
    ],
    [
      "a drop after a rewrite",
      gone,
      [logged, unlink({ lsn: "0/150", created: "base/5/101" }), unlink({ removed: "base/5/101" })],
      { is_drop: "1" },
    ],
    [
      "a mass delete",
      {},
      [`deletes|0|0/200|${logTime(1)}|741|20000|1|20000|${logTime(1)}|5/100`],
      { follows_cascades: "yes", lost_files: "5/100" },
    ],
    ["a dropped database", gone, [`database|0/200|${logTime(1)}|741|5/1663`], { lost_databases: "5 1663" }],
  ])("that is %s ends the replay", async (_, change, lines, settings) => {
    const recovery_target = "recovery_target_lsn = 0/200 recovery_target_inclusive = off";
    expect(await plan(change, lines)).toMatchObject({ settings: { recovery_target, ...settings } });
  });

  it.each([
    ["a truncation that the backup has", {}, [unlink({ ...truncation, lsn: "0/50" })], "orders"],
    ["a move to another tablespace", {}, [unlink({ ...truncation, created: "pg_tblspc/7/PG_15/5/101" })], "orders"],
    ["a change of a table that is still there", {}, [unlink({ created: "base/5/101" })], "orders"],
    ["a rewrite", gone, [logged, "transient|102|2200|101", unlink({ created: "base/5/101" })], "orders"],
    ["the drop of another table", {}, [unlink({ removed: "base/5/90", locked: "5/90" })], "orders"],
    [
      "a lock without the table's file",
      {},
      [unlink({ ...truncation, removed: "base/5/90", locked: "5/100 5/101" })],
      "orders",
    ],
    ["a truncation in another schema", gone, [logged, unlink(truncation)], "staging.orders"],
    ["a truncation in another database", gone, [logged, unlink(truncation)], "blog.public.orders"],
  ])("is not %s", async (_, change, lines, table) => {
    expect(await plan(change, lines, table)).toMatchObject({ refused: ["not-found"] });
  });

  it("is a drop without a name only if the user chooses it", async () => {
    expect(await plan(gone, [unlink({})])).toMatchObject({ refused: ["not-found", "other-loss"] });
    expect(await plan(gone, [unlink({})], "orders", { transaction: "741" })).toMatchObject({
      settings: { is_drop: "1" },
    });
  });

  it("is searched for by the table's files and name, and a time by neither", async () => {
    const searches = [];
    const site = createSite("postgres", { search: (_node, settings) => (searches.push(settings), "later") });
    await site.plan(before("orders", { sinceMs: ago(1) }));
    await site.plan(atHour(1));
    expect(searches).toMatchObject([
      {
        files: "5/100=0",
        name_pattern: String.raw`\x6f\x72\x64\x65\x72\x73\x00{58}`,
        since: logTime(2),
        last_segment: "3",
      },
      { files: "", name_pattern: "", since: logTime(1) },
    ]);
  });
});

describe("markers", () => {
  const dropped = (hours, more = {}) => marker("table-dropped", "shop.public.orders", hours, more);

  it.each([
    ["a dump from before the loss", [dropped(3)], "old", "shop.public.orders", []],
    ["the newest dump if it is older than the loss", [dropped(1)], "new", "shop.public.orders", []],
    [
      "a doubtful dump if none is certain",
      [dropped(1, { sinceMs: ago(30) })],
      "new",
      "shop.public.orders",
      ["dump-unplaced"],
    ],
    ["no table among namesakes", [dropped(1), dropped(1.5, { table: "shop.staging.orders" })], "new", "orders", []],
    ["nothing if there are none", [], "new", "orders", ["dump-unplaced"]],
  ])("choose %s", async (_, markers, backups, table, notes) => {
    const planned = await createSite("postgres", { ...dumps(), markers }).plan(before("orders"));
    expect([planned.settings, listNotes(planned)]).toMatchObject([{ backups, table }, ["title.backup", ...notes]]);
  });

  it("list each loss once, newest first, although every replica notices it", async () => {
    const markers = [
      dropped(5),
      dropped(4.99, { member: "n2" }),
      dropped(4.98),
      dropped(3, { member: "n2" }),
      marker("restart", "", 1),
    ];
    const { losses } = await createSite("postgres", { markers }).ask("read");
    expect(losses.map(({ atMs }) => atMs)).toEqual([3, 4.98, 5].map(ago));
  });
});
