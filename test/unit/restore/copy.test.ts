import { expect, it } from "vitest";
import { describeCopyState } from "../../../contract/logic/restore";
import { judgeCopy } from "../../../main/restore/judge-copy";
import { parseRecords } from "../../../main/restore/records";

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
