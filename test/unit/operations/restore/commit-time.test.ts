// Where a replay of binary logs stops for a time. The lines are in the formats of MariaDB 10.11 and MySQL 8.4.
import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, it } from "vitest";
import { ago, copyOf, createSite, logTime, toRecords } from "./site";

const scripts = ["series", "binary-log-events"].map((name) =>
  readFileSync(`main/operations/restore/host/${name}.sh`, "utf8"),
);

/** Each event is its second after 19:54, its text and its size. */
function summarize(transactions, { owner = 171, until = "2027-01-05 19:54:30.000", position = "0-171-1" } = {}) {
  let offset = 299;
  const events = transactions
    .flatMap((build, index) => build(index + 2))
    .map(([second, text, bytes = 50]) => {
      offset += bytes;
      return `#270105 19:54:${second} server id 171  end_log_pos ${offset} CRC32 0xc44bcae3 \t${text}`;
    });
  const start = `#270105 19:50:00 server id ${owner}  end_log_pos 256 CRC32 0xde96e320 \tStart: binlog v 4, server v 10.11.19`;
  const input = ["evenkeel-file binlog.000002", start, ...events, ""].join("\n");
  const program = `${scripts.join("\n")}\nposition=${position} until='${until}' table=a summarize_events reads-on`;
  const lines = execFileSync("bash", ["-c", program], { input, encoding: "utf8" }).split("\n");
  return lines
    .filter((line) => /^(last|doubt|later-writes|system-zone)\b/.test(line))
    .map((line) => line.replace("2027-01-05 19:", "").replaceAll("\t", " "));
}

const statement =
  (second, durationSeconds = 0, settings = "") =>
  (number) => [
    [second, `GTID 0-171-${number} trans`],
    [
      second,
      `Query\tthread_id=13\texec_time=${durationSeconds}\terror_code=0\txid=0\n${settings}update t.a set v = 1\n/*!*/;`,
    ],
    [second, "Xid = 70"],
  ];
const rows =
  (second, { kind = "Update", commitSecond = second, bytes = 70, table = "`t`.`a`" } = {}) =>
  (number) => [
    [commitSecond, `GTID 0-171-${number} trans`],
    [second, `Table_map: ${table} mapped to number 21`],
    [second, `${kind}_rows: table id 21 flags: STMT_END_F`, bytes],
    [commitSecond, "Xid = 57"],
  ];
const insert = (second) => rows(second, { kind: "Write" });

it.each([
  [
    "leaves out a statement that ran across it",
    [statement(10), statement(20, 15)],
    ["last 0-171-2 54:10", "later-writes 1"],
  ],
  ["leaves it out if it is the first", [statement(20, 15), statement(40)], ["later-writes 2"]],
  ["keeps one that ended before it", [statement(20, 9), statement(40)], ["last 0-171-2 54:29", "later-writes 1"]],
  ["keeps rows with a COMMIT before it", [rows(10, { commitSecond: 20 })], ["last 0-171-2 54:20"]],
  ["keeps a small insert", [insert(20)], ["last 0-171-2 54:20"]],
  ["keeps the canary's write", [rows(20, { table: "`evenkeel_canary`.`token`" })], ["last 0-171-2 54:20"]],
  ["keeps changed rows in steady traffic", [rows(29), rows(30)], ["last 0-171-2 54:29", "later-writes 1"]],
  ["doubts changed rows before a silence", [rows(20)], ["doubt 0-171-2 54:20 t.a", "last 0-171-2 54:20"]],
  [
    "doubts a large statement for which others may have waited",
    [rows(20, { bytes: 5e6 }), insert(21), insert(29)],
    ["doubt 0-171-2 54:20 t.a", "last 0-171-4 54:29"],
  ],
  ["has no doubt before a commit with a known time", [rows(20, { bytes: 5e6 }), statement(25)], ["last 0-171-3 54:25"]],
])("a replay to 19:54:30 %s", (_, transactions, records) => {
  expect(summarize(transactions)).toEqual(records);
});

it("does not take a replica's lag for the duration of a statement", () => {
  const transactions = [statement(10, 60), statement(29, 60), statement(30, 60)];
  expect(summarize(transactions, { owner: 172 })).toEqual(["last 0-171-3 54:29", "later-writes 1"]);
});

it("uses the commit times of MySQL 8", () => {
  const id = "3e11fa47-71ca-11e1-9e33-c80aa9429562";
  const commit = (micros) => (number) => [
    [
      10,
      `GTID\tlast_committed=0\toriginal_committed_timestamp=${micros}\nSET @@SESSION.GTID_NEXT= '${id}:${number}'/*!*/;`,
    ],
    ...rows(10)(number).slice(1),
  ];
  const records = summarize([commit(1799178870200000), commit(1799178870700000)], {
    until: "2027-01-05 19:54:30.500",
    position: `${id}:1`,
  });
  expect(records).toEqual([`last ${id}:2 54:30.200000`, "later-writes 1"]);
});

it("reports that replayed statements depend on the server's time zone", () => {
  const zoned = (second) => statement(second, 0, "SET @@session.time_zone='SYSTEM'/*!*/;\n");
  expect(summarize([zoned(10)])).toContain("system-zone");
  expect(summarize([insert(10), zoned(40)])).not.toContain("system-zone");
});

it("asks about a doubtful transaction, and does as the user chooses", async () => {
  const site = createSite("mysql", { search: () => toRecords("later", `doubt|0-1-7|${logTime(1.1)}|shop.orders`) });
  const plan = (transaction) => site.plan(copyOf({ kind: "time", atMs: ago(1) }), { transaction });
  expect((await plan()).refused).toEqual(["doubt", "doubt.leave", "doubt.keep"]);
  expect((await plan("0-1-8")).refused).toEqual(["doubt", "doubt.leave", "doubt.keep"]);
  expect((await plan("0-1-7")).settings).toMatchObject({ stop_gtid: "0-1-7" });
  expect((await plan("none")).settings).toMatchObject({ stop_gtid: "", until: logTime(1) });
  site.search = () => "later";
  expect((await plan("0-1-7")).refused).toEqual(["doubt.none"]);
});
