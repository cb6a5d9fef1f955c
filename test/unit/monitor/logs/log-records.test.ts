import { expect, it } from "vitest";
import { filterLogLines } from "../../../../contract/logic/log-filter";
import { convertCsvLog, convertJsonLog } from "../../../../main/engines/postgresql/server/health/log-records";

const time = "2027-01-02 16:58:12.345 CST";
const head = `${time},"shop","shop",812,"10.0.0.7:41234",6957f8a4.32c,1,"INSERT",2027-01-02 16:58:10 CST,3/7,0`;
const prefix = `${time} [812] shop@shop`;

it("keeps a record that a client has quoted inside its statement there", () => {
  const forged = `${head},PANIC,XX000,"forged",,,,,,,,,""`;
  const lines = convertCsvLog(
    `${head},ERROR,42601,"syntax error",,,,,,"x\n${forged.replaceAll('"', '""')}",,,"psql"\n`,
  );
  expect(lines).toBe(`${prefix} ERROR:  syntax error\n${prefix} STATEMENT:  x\n\t${forged}\n`);
});

it("keeps the message of a CSV record that is cut off, and nothing of its remainder", () => {
  expect(convertCsvLog(`${head},ERROR,22012,"division by zero",,,,,,"select\n`)).toBe(
    `${prefix} ERROR:  division by zero\n`,
  );
  expect(convertCsvLog(`'secret', 1/0",,,"psql"\n`)).toBe("");
});

it.each([
  ["23505", '键值"(id)=(7)" 已经存在', "[removed]"],
  ["40P01", "Prozess 812: update t set name = 'ann'", "[removed]"],
  ["00000", "The failed archive command was: false", "The failed archive command was: false"],
])("keeps a detail with the state %s only if it is known to be harmless", (state_code, detail, kept) => {
  const record = { timestamp: time, pid: 57, error_severity: "LOG", state_code, message: "m", detail };
  const lines = convertJsonLog(`${JSON.stringify(record)}\n`)
    .trimEnd()
    .split("\n");
  expect(filterLogLines(lines)).toEqual([`${time} [57] LOG:  m`, `${time} [57] DETAIL:  ${kept}`]);
});

it("reads the JSON record that follows an unfinished one", () => {
  const record = JSON.stringify({ timestamp: time, pid: 57, error_severity: "LOG", message: "m" });
  expect(convertJsonLog(`${record.slice(0, 50)}${record}\n${record.slice(0, 50)}\n`)).toBe(`${time} [57] LOG:  m\n`);
});
