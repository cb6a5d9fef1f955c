import { expect, it } from "vitest";
import { lacksTransactions } from "../../../../main/operations/restore/binary-log";
import { identifyTable } from "../../../../main/operations/restore/lost-table";
import { joinSeries, listFittingLosses } from "../../../../main/operations/restore/mistakes";

const name = "shop.public.orders";
const table = { present: [{ root: name, rowCount: 50_000 }], production: {}, markers: [] };
const dropped = { ...table, present: [] };

function loss(kind, second, more = {}) {
  const atMs = second * 1_000;
  const counts = { transactionCount: 1, rowCount: 0, batchRowCount: 0 };
  return {
    kind,
    table: name,
    transaction: `${second}`,
    place: second,
    atMs,
    untilMs: atMs,
    taken: {},
    ...counts,
    ...more,
  };
}

function deletes(second, batchRowCount, transactionCount = 1, lastSecond = second) {
  const rowCount = batchRowCount * transactionCount;
  return loss("rows", second, { untilMs: lastSecond * 1_000, transactionCount, batchRowCount, rowCount });
}

const listFitting = (losses, lost = table) => listFittingLosses(joinSeries(losses), lost).map(({ place }) => place);

it("takes no routine delete for the mistake, even if those of a day add up", () => {
  expect(listFitting([deletes(1, 40_000), deletes(2, 3)])).toEqual([1]);
  expect(listFitting([deletes(2, 30)])).toEqual([]);
  expect(listFitting([deletes(0, 2, 40_000, 80_000), deletes(5_000, 20_000)])).toEqual([5_000]);
});

it("joins batches of different sizes, and begins with the first", () => {
  const runs = [
    deletes(0, 2, 900, 2_000),
    deletes(990, 37),
    deletes(991, 1_000, 60, 1_050),
    deletes(992, 980, 50, 1_051),
  ];
  expect(listFittingLosses(joinSeries(runs), table)).toMatchObject([
    { place: 990, rowCount: 109_037, transactionCount: 111 },
  ]);
});

it("lists several mistakes, and a namesake's", () => {
  expect(listFitting([deletes(1, 30_000), deletes(4_000, 20_000)])).toEqual([1, 4_000]);
  const namesake = { present: [{ root: "shop.staging.orders" }], production: {}, markers: [] };
  expect(listFitting([loss("truncate", 1, { table: "shop.staging.orders" }), loss("drop", 2)], namesake)).toEqual([
    1, 2,
  ]);
});

it("explains a missing table only by its last drop", () => {
  expect(listFitting([loss("drop", 1), loss("truncate", 2), loss("drop", 3)], dropped)).toEqual([3]);
  expect(listFitting([loss("truncate", 2)], dropped)).toEqual([]);
});

it("joins no other table's deletes to a series, and takes none that is far smaller", () => {
  const others = [loss("truncate", 2, { rowCount: 900 }), { ...deletes(3, 1_000), table: "shop.public.items" }];
  expect(joinSeries([deletes(1, 1_000, 20), ...others])).toHaveLength(3);
  expect(listFitting([deletes(1, 900_000), deletes(4_000, 20_000)])).toEqual([1]);
});

it("takes a small delete that a marker shows, preferably in the marker's own period", () => {
  const marker = { kind: "rows-deleted", sinceMs: 200_000, atMs: 210_000 };
  const near = [deletes(100, 5, 1), loss("some", 204), deletes(205, 1, 6)];
  expect(listFitting(near, { ...table, markers: [marker] })).toEqual([205]);
  const chosenMarker = { ...marker, kind: "table-dropped" };
  expect(listFitting([loss("truncate", 204), loss("drop", 205)], { ...table, chosenMarker })).toEqual([205]);
});

it("does not pass over a later DELETE whose size is not logged", () => {
  expect(listFitting([loss("some", 1), loss("truncate", 2), loss("some", 3)])).toEqual([2, 3]);
});

it("does not guess among statements without a count, or drops without a name", () => {
  expect(listFitting([loss("some", 1), loss("some", 2)])).toEqual([]);
  expect(listFitting([loss("unnamed", 1)], dropped)).toEqual([]);
  expect(listFitting([loss("database", 1)], dropped)).toEqual([1]);
});

it("takes the series of a chosen marker, however small", () => {
  const chosenMarker = { kind: "rows-deleted", sinceMs: 10_000, atMs: 20_000 };
  expect(
    listFitting([deletes(11, 2), deletes(12, 1_000, 2), deletes(900, 40_000)], { ...table, chosenMarker }),
  ).toEqual([12]);
});

it.each([
  ["0-171-9", "0-172-9", false],
  ["0-171-9", "0-171-9,1-172-1", true],
  ["3e11fa47-71ca-11e1-9e33-c80aa9429562:9", "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5:7-10", true],
  ["3e11fa47-71ca-11e1-9e33-c80aa9429562:batch:2", "3e11fa47-71ca-11e1-9e33-c80aa9429562:batch:1-2", false],
  ["3e11fa47-71ca-11e1-9e33-c80aa9429562:9:batch:2", "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-10:batch:1-2", true],
])("knows whether logs that end at %s lack some of %s", (reached, gtids, isBehind) => {
  expect(lacksTransactions([["reached", reached]], gtids)).toBe(isBehind);
});

it("gives a series its last commit and its largest batch", () => {
  expect(joinSeries([deletes(1, 1_000, 20, 50), deletes(60, 400, 2, 70)])).toMatchObject([
    { atMs: 1_000, untilMs: 70_000, batchRowCount: 1_000 },
  ]);
});

it("takes a fifth of the table for a mistake, unless a truncation hides how large the table was", () => {
  const small = { ...table, present: [{ root: name, rowCount: 400 }] };
  expect(listFitting([deletes(1, 100)], small)).toEqual([1]);
  expect(listFitting([deletes(1, 99)], small)).toEqual([]);
  expect(listFitting([deletes(1, 100), loss("truncate", 900)], small)).toEqual([900]);
  expect(listFitting([deletes(1, 10_000), loss("truncate", 900)], small)).toEqual([1, 900]);
});

it("lists both a long purge in small batches and one large statement", () => {
  expect(listFitting([deletes(1, 100, 9_000, 900), deletes(4_000, 20_000)])).toEqual([1, 4_000]);
});

it("takes the truncation in a marker's period, and not the routine deletes beside it", () => {
  const chosenMarker = { kind: "rows-deleted", sinceMs: 10_000, atMs: 20_000 };
  expect(listFitting([deletes(11, 30), loss("truncate", 12)], { ...table, chosenMarker })).toEqual([12]);
});

it("does not blame a dropped database for a table that is still there", () => {
  expect(listFitting([loss("database", 1)])).toEqual([]);
});

it("takes no partition from a clone of the database, whose tables have the same OIDs", () => {
  const tables = ["shop", "clone"].flatMap((database) => [
    { database, schema: "public", name: "orders", ids: { table: "99", parent: "" } },
    { database, schema: "public", name: "orders_1", ids: { table: "100", parent: "99" } },
  ]);
  expect(identifyTable({ table: name }, [], { tables }).present).toMatchObject(tables.slice(0, 2));
});
