import { expect, it } from "vitest";
import { describeCopyState } from "../../../../contract/logic/restore";
import { judgeCopy } from "../../../../main/operations/restore/judge-copy";
import { parseRecords } from "../../../../main/operations/restore/records";

const started = { copyId: "1", copyNode: "n1", isTest: false, checks: [] };
const expected = {
  dialect: "postgres",
  account: "postgres",
  directory: "/var/tmp",
  databases: [],
  table: "orders",
  backupAt: 0,
};
const table = "reading\tshop\tpublic\torders\torders\nrows\t5";
const production = (rowCount) => ({
  tables: [{ name: "shop.public.orders", rowCount, isEstimate: false }],
  missingSchemas: [],
  missingDatabases: [],
});

function judge(text, more = {}, rows = null) {
  return judgeCopy(started, { ...expected, ...more }, parseRecords(`${text}\nphase\tready\t1\nexpires\t9`), rows);
}

it("calls a copy ready that has the table", () => {
  expect(describeCopyState(judge(table, { mayFollowLoss: true }, production(1))).code).toBe("restore/state.ready");
});

it.each([
  ["no-table", "", {}],
  ["not-replayed", `no-logs\n${table}`, {}],
  ["log-behind", `live\nnext-transaction\t740\n${table}`, { leaderPosition: "741" }],
  ["log-behind", `live\nreached\t0-1-8\n${table}`, { leaderPosition: "0-1-9" }],
  ["after-loss", table, { mayFollowLoss: true }],
])("calls a copy incomplete: %s", (check, text, more) => {
  const copy = judge(text, more, production(5));
  expect([describeCopyState(copy).code, copy.checks[0].text.code]).toEqual([
    "restore/state.incomplete",
    `restore/check.${check}`,
  ]);
});

it("exports a dump's namesakes apart, the lost one first", () => {
  const copy = judge(`${table}\nreading\tshop\tsales\torders\torders\nrows\t9`, {}, production(5));
  expect(copy.commands.slice(1).map(({ text }) => text.replace(/.* -t /, ""))).toEqual([
    "sales.orders shop > shop.sales.orders.sql",
    "public.orders shop > shop.public.orders.sql",
  ]);
});

const read = (schema, name, root = name, flag = "") => `reading\tshop\t${schema}\t${name}\t${root}\t${flag}\nrows\t5`;
const having = (...tables) => ({
  ...production(0),
  tables: tables.map(([name, more]) => ({ name: `shop.${name}`, rowCount: 5, isEstimate: false, ...more })),
});
const lacking = (...schemas) => ({ ...having(), missingSchemas: schemas.map((schema) => `shop.${schema}`) });
const view = (schema, name) => `view\tshop\t${schema}\t${name}`;

it.each([
  [
    "a table with those of other schemas that went with it",
    [read("public", "orders"), read("sales", "items", "-")],
    having(),
    ["-t public.orders -t sales.items shop > shop.orders.sql"],
  ],
  [
    "a table with its partitions in other schemas",
    [read("public", "orders"), read("archive", "orders_1", "orders")],
    having(),
    ["-t public.orders -t archive.orders_1 shop > shop.orders.sql"],
  ],
  [
    "each namesake with its own partitions, into a file of its own",
    ["public", "sales"].flatMap((schema) => [read(schema, "orders"), read(schema, "orders_1", "orders")]),
    having(),
    [
      "-t public.orders -t public.orders_1 shop > shop.public.orders.sql",
      "-t sales.orders -t sales.orders_1 shop > shop.sales.orders.sql",
    ],
  ],
  [
    "the lost schemas of a table and of its partitions, into a file each",
    [read("sales", "orders"), read("archive", "orders_1", "orders")],
    lacking("sales", "archive"),
    ["-n sales shop > shop.sales.sql", "-n archive shop > shop.archive.sql"],
  ],
  [
    "the lost namesake first, beside other tables of production",
    [read("public", "orders"), read("sales", "orders"), read("sales", "items", "-")],
    having(["public.orders"], ["sales.items"]),
    [
      "-t sales.orders shop > shop.sales.orders.sql",
      "-t public.orders shop > shop.public.orders.sql",
      "-t sales.items shop > shop.sales.items.sql",
    ],
  ],
  [
    "each lost schema whole",
    [read("sales", "orders"), read("stock", "items", "-")],
    lacking("sales", "stock"),
    ["-n sales shop > shop.sales.sql", "-n stock shop > shop.stock.sql"],
  ],
  [
    "a lost schema, which has its own views",
    [read("sales", "orders"), view("sales", "totals")],
    lacking("sales"),
    ["-n sales shop > shop.sales.sql"],
  ],
  [
    "a lost schema, and then the views in other schemas that went with it",
    [view("public", "totals"), read("sales", "orders")],
    lacking("sales"),
    ["-n sales shop > shop.sales.sql", "-t public.totals shop > shop.public.totals.sql"],
  ],
  [
    "a lost database once, with its namesakes and views",
    [read("public", "orders"), read("sales", "orders"), view("public", "totals")],
    { ...lacking("public", "sales"), missingDatabases: ["shop"] },
    ["--create shop > shop.sql"],
  ],
])("exports %s", (_, lines, rows, commands) => {
  const copy = judge(["client\tpostgres\tpsql\tpg_dump", ...lines].join("\n"), {}, rows);
  expect(copy.commands.slice(1).map(({ text }) => text.replace(/.* -U postgres /, ""))).toEqual(commands);
});

it("counts the partitions in other schemas with their table, and not with a namesake in another database", () => {
  const namesake = "reading\tblog\tsales\torders\torders\nrows\t1";
  const { checks } = judge([namesake, read("archive", "orders_1", "orders"), table].join("\n"));
  expect(checks.map(({ text }) => text.facts)).toMatchObject([
    { table: "blog.sales.orders", rowCount: 1 },
    { table: "shop.public.orders", rowCount: 10 },
  ]);
});

it("knows no more of a table in production than of its least known partition", () => {
  const lines = [read("public", "a", "orders"), read("public", "b", "orders")];
  const rows = having(["public.a", { laterRowCount: 0 }], ["public.b", { isEstimate: true }]);
  expect(judge(lines.join("\n"), {}, rows).checks.map(({ text }) => text)).toMatchObject([
    { facts: { rowCount: 10, productionCount: 10, production: "restore/production.estimated" } },
    { code: "restore/check.later-unknown" },
  ]);
});

it.each([
  ["production cannot be asked", null],
  ["production lacks both tables", having()],
  [
    "one of the namesakes has more rows than in production",
    having(["public.orders"], ["sales.orders", { rowCount: 1 }]),
  ],
])("does not suspect a dump of following the loss if %s", (_, rows) => {
  const copy = judge(`${table}\n${read("sales", "orders")}`, { mayFollowLoss: true }, rows);
  expect(describeCopyState(copy).code).toBe("restore/state.ready");
});

it("says nothing of the log of a copy that stops at a moment", () => {
  expect(judge("reached\t0-1-8", { table: "" }).checks).toEqual([]);
});

it("has at least the data of its backup, whatever commit was replayed last", () => {
  expect(judge("point\t4", { backupAt: 9_000 }).pointAt).toBe(9_000);
});
