import { expect, it } from "vitest";
import { findEngineById } from "../../../../main/engines/registry";
import { parseLogLines } from "../../../../main/monitor/logs/explain-lines";
import { parseLog } from "../../../support/inquiry";
import "../../../../tools/setup/all-engines";

const pg = (text) => `2026-11-24 10:58:12.345 UTC [57] app@shop ${text}`;
const read = (engine, text) => parseLog(findEngineById(engine), "s1", text).map((one) => one.text);

it.each([
  ["postgresql", pg("DETAIL:  Failing row contains (MARK, MARK\n\tMARK, -1).")],
  ["postgresql", pg("DETAIL:  Failing row contains (MARK (flat 2) MARK, cut off MARK")],
  ["postgresql", pg("DETAIL:  Key (address)=(MARK\n\tat MARK(1)\n\tMARK) already exists.")],
  ["postgresql", pg("DETAIL:  Partition key of the failing row contains (day) = (MARK).")],
  ["postgresql", pg("DETAIL:  the customer MARK\n\thas no credit in MARK")],
  ["postgresql", pg('ERROR:  invalid input syntax for type integer: "MARK\n\tMARK"')],
  ["postgresql", pg("STATEMENT:  select 1,\n\t'MARK'")],
  ["postgresql", pg("语句:  select 1,\n\t'MARK'")],
  ["postgresql", `\tMARK, -1).\n\tMARK\n${pg("LOG:  checkpoint starting")}`],
  [
    "mysql",
    "2026-11-24  9:58:12 7 [ERROR] Slave SQL: Duplicate entry 'MARK\nMARK' for key 'PRIMARY', Error_code: 1062",
  ],
  ["mysql", "2026-11-24  9:58:12 7 [ERROR] Slave SQL: Error 'x' on query. Query: 'insert into t\nvalues (MARK)'"],
  ["kafka", "[2026-12-17 09:14:02,118] ERROR Bad key -----BEGIN PRIVATE KEY-----\nMARK\n-----END PRIVATE KEY-----"],
  [
    "hive",
    '2026-12-17 17:06:37,641 ERROR a.B: Failed\njava.lang.NumberFormatException: For input string: "MARK\nMARK"',
  ],
])("no value is left in %s: %j", (engine, text) => {
  expect(read(engine, text).join("\n")).not.toContain("MARK");
  const journal = text.replace(/^/gm, "1795517995.773 - server[9]: ");
  const origin = { member: "s1", node: "s1", kind: "journal", clockOffsetMs: 0, zone: [] };
  const lines = findEngineById(engine).open(({ health }) => parseLogLines(journal, health.logs, origin));
  expect(JSON.stringify(lines)).not.toContain("MARK");
  expect(lines[0].text).toMatch(/^server\[9\]: /);
});

it("keeps what follows a value: a command's output, a harmless detail and a stack trace", () => {
  const kept = ["cp: cannot stat 'x'", pg("DETAIL:  The failed archive command was: cp x y")];
  expect(read("postgresql", [pg("STATEMENT:  select\n\t1"), ...kept].join("\n"))).toEqual([
    pg("STATEMENT:  [removed]"),
    ...kept,
  ]);
  const trace = ["\tat a.B.c(B.java:1)", 'Caused by: a.IOException: no "disk"', "\t... 3 more"];
  const failure = ["2026-12-17 17:06:37,641 ERROR a.B: Failed", 'a.NumberFormatException: For input string: "ann"'];
  expect(read("hive", [...failure, ...trace].join("\n")).slice(2)).toEqual(trace);
});
