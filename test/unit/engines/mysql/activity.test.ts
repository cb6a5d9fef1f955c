import { expect, it } from "vitest";
import { measureRecentWork } from "../../../../main/engines/mysql/activity/counters";
import { parseKeyUse } from "../../../../main/engines/mysql/activity/limits";
import { parseSqlRows } from "../../../../main/remote/probe/parse/rows";

const measure = (before, now) => measureRecentWork(new Map(Object.entries(now)), new Map(Object.entries(before)));
const toRows = (...rows) => parseSqlRows("", JSON.stringify(rows.map((row) => ({ db: "shop", name: "t", ...row }))));

it("leaves out Evenkeel's own time, also when its session is replaced", () => {
  const before = { session: 1, "all.ms": 1_000, "own.ms": 900 };
  expect(measure(before, { session: 1, "all.ms": 1_030, "own.ms": 920 }).busyMs).toBe(10);
  expect(measure(before, { session: 2, "all.ms": 1_030, "own.ms": 20 }).busyMs).toBe(10);
});

it("does not take a replica's ended connection for a slow statement", () => {
  expect(
    measure({ "all.ms": 1_256_149, SLAVE_CONNECTIONS: 2 }, { "all.ms": 4_851_064, SLAVE_CONNECTIONS: 3 }).busyMs,
  ).toBeNull();
});

it("counts neither warnings nor refused logins as failed statements", () => {
  expect(measure({}, { all: 0, ER_DUP_ENTRY: 50 }).failures).toEqual([]);
  expect(measure({}, { Access_denied_errors: 9, Aborted_connects: 9 }).failures).toEqual([]);
  expect(measure({}, { all: 8, own: 1, ER_BAD_FIELD_ERROR: 5 }).failures).toEqual([
    { kind: "ER_BAD_FIELD_ERROR", count: 5 },
    { kind: "ERROR", count: 2 },
  ]);
});

it("tells deadlocks from duplicate keys on a server that counts no errors by number", () => {
  expect(measure({}, { all: 10, ER_LOCK_DEADLOCK: 7, Handler_rollback: 10 }).failures).toEqual([
    { kind: "ER_LOCK_DEADLOCK", count: 7 },
    { kind: "ERROR (duplicate key or other failed write)", count: 3, mayBeDeliberate: true },
  ]);
});

// What a hundred statements of each kind add to the counters of MariaDB 10.11.
const opened = { TABLE_OPEN_CACHE_HITS: 100 };
it.each([
  ["a missing table", { COM_SELECT: 75, COM_INSERT: 25 }, { ERROR: 100 }],
  ["updates of a missing table", { COM_UPDATE: 100 }, { ERROR: 100 }],
  ["a missing column", { COM_SELECT: 100, Handler_rollback: 100, ...opened }, { ERROR: 100 }],
  ["inserts that fail beside reads", { COM_SELECT: 75, ROWS_SENT: 900, COM_INSERT: 25, ...opened }, { ERROR: 25 }],
  [
    "failures beside Evenkeel's rows",
    { COM_SELECT: 103, ROWS_SENT: 90, "own.COM_SELECT": 3, "own.ROWS_SENT": 90 },
    { ERROR: 100 },
  ],
  [
    "duplicate keys",
    { COM_INSERT: 100, HANDLER_WRITE: 100, Handler_rollback: 100, ...opened },
    { "ERROR (duplicate key or other failed write)": 100 },
  ],
  [
    "duplicate keys in transactions",
    { COM_BEGIN: 100, COM_INSERT: 100, COM_ROLLBACK: 100, HANDLER_WRITE: 100, Handler_rollback: 200, ...opened },
    { ROLLBACK: 300 },
  ],
  ["statements that are only prepared", { COM_STMT_PREPARE: 100 }, { PREPARE: 100 }],
  ["SELECT INTO", { COM_SELECT: 100, ...opened }, {}],
  ["the SELECTs of a routine", { COM_SELECT: 200, QUERIES: 300, QUESTIONS: 100 }, {}],
  ["SELECT 1", { COM_SELECT: 100, ROWS_SENT: 100 }, {}],
  ["reads that find nothing", { COM_SELECT: 100, EMPTY_QUERIES: 100, ...opened }, {}],
  ["updates that match nothing", { COM_UPDATE: 100, HANDLER_READ_KEY: 100, ...opened }, {}],
  ["statements that still wait", { COM_SELECT: 100, THREADS_RUNNING: 101 }, {}],
])("without the Performance Schema, counts the failures of %s", (_, growth, expected) => {
  expect(Object.fromEntries(measure({}, growth).failures.map(({ kind, count }) => [kind, count]))).toEqual(expected);
});

it.each([
  ["syntax errors", { QUESTIONS: 300, COMMANDS: 200 }, 100],
  ["clients that connect for each statement", { QUESTIONS: 200, COMMANDS: 100, CONNECTIONS: 100 }, 0],
  ["a pool that closes", { QUESTIONS: 40, THREADS_CONNECTED: 10 }, 0],
  ["prepared statements and pings", { QUESTIONS: 100, COMMANDS: 400 }, 0],
])("without the Performance Schema, counts the statements that were not parsed among %s", (_, now, count) => {
  const before = { COMMANDS: 0, THREADS_CONNECTED: 50 };
  const kind = "ERROR (the statement could not be parsed)";
  expect(measure(before, { ...before, ...now }).failures).toEqual(count === 0 ? [] : [{ kind, count }]);
});

it("does not take the rows of Evenkeel's SHOW STATUS for answers to clients", () => {
  const growth = { COM_SELECT: 100, ROWS_SENT: 40, "own.COM_SHOW_STATUS": 1, THREADS_RUNNING: 3, SLAVES_CONNECTED: 2 };
  expect(measureRecentWork(new Map(Object.entries(growth)), new Map(), 40).failures).toEqual([
    { kind: "ERROR", count: 100 },
  ]);
});

it.each([
  ["int(11)", "2147483647", 2_147_483_647, 2_147_483_647],
  ["int unsigned", "2147483648", 2_147_483_647, 4_294_967_295],
  ["tinyint(4)", "128", 127, 127],
])("measures a key of the type %s", (type, next, used, limit) => {
  expect(parseKeyUse(toRows({ part: "id", type, source: null }), toRows({ next }), [])).toMatchObject([
    { used, limit },
  ]);
});

it.each([
  [{ next: "501", cache_size: "1000" }, [0]],
  [{ next: "501" }, [500]],
  [{ next: "100", increment: "-1" }, [400]],
  [{ next: "501", cycle_option: "1" }, []],
])("measures the sequence %o", (state, used) => {
  const sequence = {
    minimum_value: "1",
    maximum_value: "500",
    increment: "1",
    cache_size: "0",
    cycle_option: "0",
    ...state,
  };
  expect(parseKeyUse([], [], toRows(sequence)).map((one) => one.used)).toEqual(used);
});
