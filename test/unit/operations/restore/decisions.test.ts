import { describe, expect, it } from "vitest";
import { findUnreadLogStart, listRecoverableRanges } from "../../../../contract/logic/restore";
import { parseRestoreTime } from "../../../../contract/logic/restore-time";
import { findRoleRefusal } from "../../../../main/app/attach/roles";
import { listBackupSet } from "../../../../main/operations/restore/choose";
import { diffTables, listLackingTables } from "../../../../main/operations/restore/compare-tables";
import { findProblem } from "../../../../main/operations/restore/problems";
import { isTestDue, summarizeTests } from "../../../../main/operations/restore/schedule";

const hourMs = 3_600_000;

it("lets only administrators make, keep and remove copies", () => {
  const isAllowed = (name) => findRoleRefusal({ person: "ops", role: "operate" }, `restore:${name}`, {}) === null;
  expect(["read", "plan", "approve", "keep", "remove", "unschedule"].filter(isAllowed)).toEqual(["read"]);
});

it.each([
  ["2025-03-01T14:30:07.118Z", "2025-03-01T14:30:07.118Z"],
  ["2025-03-01 14:30:07.118204+08", "2025-03-01T06:30:07.118Z"],
  ["2025-03-01 4:30 UTC", "2025-03-01T04:30:00.000Z"],
  ["2025-02-30 14:30", null],
  ["25:00", null],
  ["yesterday", null],
])("reads the time %s", (text, expected) => {
  expect(parseRestoreTime(text, 0)).toBe(expected && Date.parse(expected));
});

it("draws no range across a gap in the log", () => {
  const backups = [
    [50, 60],
    [20, 30],
    [10, 30],
  ].map(([at, replaysUntil]) => ({ at, replaysUntil, state: "usable" }));
  expect(listRecoverableRanges([{ problem: null, reading: { backups } }])).toEqual([
    { fromMs: 10, untilMs: 30 },
    { fromMs: 50, untilMs: 60 },
  ]);
});

it("restores the newest dump of each database, without the roles and older runs", () => {
  const dump = (label, hour, ...databases) => ({ label, at: hour * hourMs, state: "usable", databases });
  const backups = [
    dump("/shop2", 30, "shop2"),
    dump("/roles", 30),
    dump("/shop1", 29, "shop1"),
    dump("/again", 28, "shop1"),
    dump("/old", 5, "old"),
  ];
  const known = { source: { tool: "dump", everyMs: 24 * hourMs }, reading: { backups } };
  expect(listBackupSet(known, backups[0]).map(({ label }) => label)).toEqual(["/shop2", "/shop1"]);
});

it.each([
  ['ERROR:  could not create unique index "locales_pkey"', true],
  ["ERROR: Table 'shop.preloads' doesn't exist in engine", true],
  ["gzip: stdin: unexpected end of file", true],
  ['ERROR:  extension "checksum" is not available', false],
  ["ERROR:  could not read block 7: No space left on device", false],
  ["/usr/bin/python3: No module named snappy", false],
])("blames a backup only for a known sign of damage: %s", (said, isBlamed) => {
  expect(findProblem([["problem", "error", said]], "p1").blamesBackup).toBe(isBlamed);
});

describe("a backup lacks", () => {
  const table = (name, existedAt = 1) => ({ database: "shop", schema: "", name, existedAt });
  const find = (copy, production, earlier) => listLackingTables(diffTables(copy, production, ["shop"]), 10, earlier);

  it("a table that is older than it", () => {
    expect(find([], [table("old"), table("new", 11), table("undated", null)])).toEqual(["shop.old"]);
  });

  it("a table of the database that shares most of its tables, if it names none", () => {
    const named = (database, ...names) => names.map((name) => ({ ...table(name), database }));
    const production = [...named("blog", "posts"), ...named("shop", "orders", "items")];
    const listMissing = (...copy) => diffTables(copy.flat(), production, []).missing.map(({ name }) => name);
    expect(listMissing(named("restored", "orders"), named("blog", "posts"))).toEqual(["items"]);
    expect(listMissing(named("restored", "other"), named("blog", "posts"))).toEqual([]);
  });

  it("a table of its own database, although a clone of that resembles the copy more", () => {
    const production = [table("orders"), table("items"), { ...table("orders"), database: "clone" }];
    expect(find([table("orders")], production)).toEqual(["shop.items"]);
  });

  it("no table that may have been renamed, until a later backup lacks it too", () => {
    expect(find([table("a")], [table("b")], { atMs: 11, names: ["shop.b"] })).toEqual([]);
    expect(find([table("a")], [table("b")], { atMs: 9, names: ["shop.b"] })).toEqual(["shop.b"]);
  });
});

describe("a daily test", () => {
  const entry = { clusterId: "c", source: {}, schedule: { everyMs: 24 * hourMs, anchorMs: 3 * hourMs, approvedAt: 0 } };
  const test = (state, hour, expected) => ({
    ...entry,
    expected,
    copy: { isTest: true, state, startedAt: hour * hourMs, endedAt: hour * hourMs },
  });
  const store = (...copies) => ({ copies, schedules: [entry] });

  it("is due at its hour, and an hour after a refusal", () => {
    expect([26, 27].map((hour) => isTestDue(store(test("passed", 10, {})), entry, hour * hourMs))).toEqual([
      false,
      true,
    ]);
    expect([27.5, 28].map((hour) => isTestDue(store(test("not-run", 27)), entry, hour * hourMs))).toEqual([
      false,
      true,
    ]);
  });

  it("waits for a restore on its host, unless that has outlived its unit", () => {
    const isDue = (copyNode, hour) => {
      const other = {
        clusterId: "other",
        source: {},
        copy: { state: "restoring", copyNode, startedAt: hour * hourMs },
      };
      return isTestDue(store(other), { ...entry, schedule: { ...entry.schedule, copyNode: "n1" } }, 60 * hourMs);
    };
    expect([isDue("n1", 59), isDue("n2", 59), isDue("n1", 1)]).toEqual([false, true, true]);
  });

  it("has only the results of its own cluster and source, and none of a copy", () => {
    const passed = test("passed", 3);
    const others = [
      { ...passed, clusterId: "other" },
      { ...passed, source: { location: "/other" } },
      { ...passed, copy: { ...passed.copy, isTest: false, state: "removed" } },
    ];
    expect(summarizeTests(store(...others), entry, 0)).toEqual({ schedule: entry.schedule, isOverdue: false });
    expect(summarizeTests({ copies: others, schedules: [] }, entry, 0)).toBeUndefined();
    expect(summarizeTests({ copies: [passed], schedules: [] }, entry, 0).last).toBe(passed.copy);
  });

  it("is not overdue within a day of its last result", () => {
    expect(summarizeTests(store(test("passed", 27)), entry, 50 * hourMs).isOverdue).toBe(false);
  });

  it("loses its pass when it cannot run, unless it was cancelled", () => {
    const findLast = (problem) => {
      const later = test("not-run", 27);
      return summarizeTests(store({ ...later, copy: { ...later.copy, problem } }, test("passed", 3)), entry, 0).last;
    };
    expect(findLast({ code: "restore/problem.error" })).toBeUndefined();
    expect(findLast({ code: "restore/problem.cancelled" })).toMatchObject({ state: "passed" });
  });

  it("keeps its result, and is not overdue, while the next one runs", () => {
    const tests = summarizeTests(store(test("restoring", 33), test("passed", 3)), entry, 34 * hourMs);
    expect(tests).toMatchObject({ last: { state: "passed" }, isOverdue: false });
  });

  it("stays failed and becomes overdue while it cannot run", () => {
    expect(summarizeTests(store(test("not-run", 27), test("failed", 3)), entry, 34 * hourMs)).toMatchObject({
      last: { state: "failed" },
      notRun: { state: "not-run" },
      isOverdue: true,
    });
  });
});

it("the time after the recovery point may be restorable from the servers' log, unless the log has a gap", () => {
  const reading = { recoveryPointAt: 100, missingLog: null };
  const status = { source: { tool: "pgbackrest" }, problem: null, reading };
  expect(findUnreadLogStart([status])).toBe(100);
  for (const change of [
    { source: { tool: "etcd-snapshot" } },
    { problem: { code: "unreadable" } },
    { reading: null },
    { reading: { ...reading, recoveryPointAt: null } },
    { reading: { ...reading, missingLog: "00000001000000040000002B" } },
  ])
    expect(findUnreadLogStart([{ ...status, ...change }])).toBeNull();
});
