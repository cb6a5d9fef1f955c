import { describe, expect, it } from "vitest";
import {
  chooseAccount,
  includeDefectiveBackup,
  listBackupSet,
  listRestorable,
} from "../../../../main/operations/restore/choose";
import { checkTables } from "../../../../main/operations/restore/copy-tables";
import { parseRecords } from "../../../../main/operations/restore/records";

const hourMs = 3_600_000;
const createSource = (tool, ...states) => ({
  source: { tool, everyMs: 24 * hourMs },
  reading: { backups: states.map((state, index) => ({ label: `b${index}`, at: (9 - index) * hourMs, state })) },
});

describe("a restore test", () => {
  it.each(["truncated", "broken"])("takes the newest backup although it is %s, and says so", (state) => {
    const known = includeDefectiveBackup(createSource("dump", "running", "failed", state, "usable"));
    expect([listRestorable(known)[0].label, known.defect.code]).toEqual(["b2", "restore/defective"]);
  });

  it.each([[["usable", "truncated"]], [["running"]], [[]]])("finds no defect in %j", (states) => {
    const known = createSource("dump", ...states);
    expect(includeDefectiveBackup(known)).toBe(known);
  });
});

it.each(["pgbackrest", "barman"])("%s is asked for one backup, even if another began just before it", (tool) => {
  const known = createSource(tool, "usable", "usable");
  expect(listBackupSet(known, known.reading.backups[0]).map(({ label }) => label)).toEqual(["b0"]);
});

it.each([
  [[0, 0], false],
  [[0, 3], true],
])("with %j rows in production's tables, a copy warns of later writes: %s", (rowCounts, warns) => {
  const names = ["orders", "items"];
  const records = parseRecords(
    `${names.map((name) => `reading\tshop\tpublic\t${name}\t${name}\nrows\t5\n`).join("")}later-writes\t2`,
  );
  const tables = names.map((name, at) => ({ name: `shop.public.${name}`, rowCount: rowCounts[at], isEstimate: false }));
  const checks = checkTables({ table: "orders" }, records, { tables, missingSchemas: [], missingDatabases: [] });
  expect(checks.some(({ text }) => text.code === "restore/check.later-writes")).toBe(warns);
});

it.each([
  ["whose contents are not known, of the same job", ["shop"], undefined],
  ["of one of its databases", ["shop", "blog"], ["shop"]],
])("a dump replaces an earlier one %s", (_, newer, older) => {
  const backups = [
    { label: "/dump-2", at: 2, state: "usable", databases: newer },
    { label: "/dump-1", at: 1, state: "usable", databases: older },
  ];
  expect(listBackupSet({ ...createSource("dump"), reading: { backups } }, backups[0])).toEqual([backups[0]]);
});

it.each([
  ["a server that runs as root", [{ node: "n1", settings: { account: "root" } }]],
  ["a backup without a cluster", []],
])("a copy of %s runs as nobody", (_, members) => {
  expect(chooseAccount({ source: { account: "root" }, cluster: { members } }, "n1")).toBe("nobody");
});
