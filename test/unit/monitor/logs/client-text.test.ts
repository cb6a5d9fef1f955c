// Text from clients and jobs is private unless it is known to be harmless.
import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { groupLogEntries } from "../../../../contract/logic/log-patterns";
import { redact } from "../../../../contract/logic/redact";
import { toTextPattern } from "../../../../contract/logic/text-pattern";
import { findEngineById } from "../../../../main/engines/registry";
import { explainDiagnostics, quoteWholeError } from "../../../../main/monitor/jobs/failure";
import { parseLogLines } from "../../../../main/monitor/logs/explain-lines";
import { parseLog } from "../../../support/inquiry";
import "../../../../tools/setup/all-engines";

describe("a pattern", () => {
  it.each([
    ["card 4111111111111111 of ann.lee@example.com was declined", "card <*> of <*> was declined"],
    ["customer Ann Lee is blocked", "customer <*> is blocked"],
    ["客户张三的余额不足", "<*>"],
    ["no account for 'O'Brien, Seán' on 1984-03-02", "no account for <*> on <*>"],
    ['column "bob.ray@example.com" does not exist', "column <*> does not exist"],
    ['user "ann" not found, state=active', "user <*> not found, state=<*>"],
    ["Failed to write +I[7, ann, 12.50]", "Failed to write <*>[<*>]"],
    [
      "No suitable driver found for jdbc:oracle:thin:etl/Se@cret@db:1521/shop",
      "No suitable driver found for jdbc:oracle:db:1521/shop",
    ],
    ["failed for jdbc:mysql://db/shop?user=etl&pwd=a@b", "failed for jdbc:mysql://<*>"],
    ["failed for jdbc:sqlserver://db:1433;pwd=secret", "failed for jdbc:sqlserver://db:1433<*>"],
    ["GET https://crm.example.com/customers/ann failed", "GET https://crm.example.com<*> failed"],
    ["spark-submit --conf spark.hadoop.fs.s3a.secret.key=table", "spark-submit --conf <*>=<*>"],
    ["Path does not exist: hdfs://nn:8020/in/mail=ann", "Path does not exist: hdfs://nn:8020/in/mail<*>"],
  ])("has no value of: %s", (text, pattern) => expect(toTextPattern(text)).toBe(pattern));

  it.each([
    'new row for relation "kunden_2027" violates check constraint "ck_iban"',
    "permission denied for table lohn",
    "Unrecognized VM option 'UseNoSuchGC'",
    "value too long for type character varying(10)",
    "org.postgresql.util.PSQLException: Connection to f3:5432 refused.",
    "java.net.ConnectException: Call From mr2/10.0.0.12 to mr1:8020 failed on connection exception",
    "java.lang.ClassNotFoundException: com.acme.Lohnlauf",
    'Permission denied: user=etl, access=<*>, inode="/warehouse/lohn"',
    "Container container_e01_17_0001_01_000002 exited with exit code 137, using 2.1 GB",
  ])("keeps the names and codes of: %s", (text) => expect(toTextPattern(text)).toBe(text));

  it("has nothing of a value, whatever stands around it", async () => {
    const words = fc.constantFrom("card", "was", "for", "user", "key", "id", "value", "of", "", "<*>", "KeyError");
    const signs = fc.constantFrom(
      " ",
      ": ",
      "=",
      " '",
      "' ",
      '"',
      " (",
      ") ",
      "[",
      "]",
      ", ",
      "\t",
      "{",
      "}",
      "-",
      "_",
    );
    const values = fc.constantFrom("Zx9Q", "zxq", "4111 1111", "zxq@mail.example", "张三");
    const around = fc.array(fc.tuple(words, signs), { maxLength: 4 }).map((parts) => parts.flat().join(""));
    const property = fc.property(around, values, around, (before, value, after) => {
      // These introduce the name of an account or an index.
      fc.pre(!/user=['"]?$|for (?:user|key)(?::? |=)[['"]?$/.test(before));
      // The value would be the end of such a name, as in `user=card_Zx9Q`.
      fc.pre(!/(?:user=|for (?:user|key)(?:=|:? \[))(?:[a-z]*[-_])+$/i.test(before));
      expect(toTextPattern(`${before}${value} ${after}`)).not.toMatch(/zx|4111|张/i);
    });
    await fc.assert(property, { numRuns: 2_000 });
  });
});

describe("a log", () => {
  const pg = (...texts) => texts.map((text) => `2026-11-24 10:58:12.345 UTC [57] ${text}`).join("\n");
  const raised = "CONTEXT:  PL/pgSQL function refuse() line 2 at RAISE";
  const read = (engine, text) => parseLog(findEngineById(engine), "s1", text);

  it.each([
    ["postgresql", pg("ERROR:  card of MARK was declined", "HINT:  Call MARK.", raised)],
    ["postgresql", pg("ERROR:  card of MARK was declined")],
    ["postgresql", pg("ERROR:  P0001: first line\n\tMARK", raised)],
    ["postgresql", pg("WARNING:  MARK is overdrawn", raised)],
    ["postgresql", pg("LOG:  audit: MARK", "DETAIL:  The transaction of MARK", raised)],
    ["postgresql", pg("ERROR:  No space left on device of MARK", raised)],
    ["postgresql", pg("ERROR:  division by zero", "CONTEXT:  remote SQL command: UPDATE t SET a = 'MARK'")],
    ["postgresql", pg("错误:  客户 MARK 余额不足", "上下文:  在RAISE的第2行的PL/pgSQL函数refuse()")],
    ["postgresql", pg("HINT:  Call MARK.", "LOG:  checkpoint starting")],
    ["patroni", pg("ERROR:  card of MARK was declined", raised)],
    ["mysql", "2026-11-24  9:58:12 7 [ERROR] Event Scheduler: [app@%][shop.nightly] card of MARK was declined"],
    [
      "mysql",
      "2026-11-24  9:58:12 7 [ERROR] Slave SQL: Error 'card of MARK was declined' on query. Default database: 'shop'.",
    ],
    ["hive", "2026-12-17 17:06:37,641 INFO ql.Driver: Compiling command(queryId=q): select * from t where a = MARK"],
    [
      "flink",
      "2026-12-17 17:06:37,641 WARN  a.Task [] - Map (1/1) switched from RUNNING to FAILED.\ncom.acme.OddException: MARK\nMARK\n\tat a.B.c(B.java:1)",
    ],
    [
      "elasticsearch",
      String.raw`{"log.level": "WARN", "message":"path: /o", "error.type":"a.DocumentParsingException", "error.message":"failed to parse field [age]. Preview of field's value: 'MARK'"}`,
    ],
  ])("of %s has no value of %j, except for an administrator who asks", (engine, text) => {
    expect(JSON.stringify(read(engine, text))).not.toContain("MARK");
    const origin = { member: "s1", node: "s1", kind: "file", clockOffsetMs: 0, zone: [], isWhole: true };
    const whole = findEngineById(engine).open(({ health }) => parseLogLines(text, health.logs, origin));
    expect(whole.map((line) => line.text).join("\n")).toBe(text);
  });

  it.each([
    pg("app@shop ERROR:  card <*> was declined", raised),
    pg('app@shop FATAL:  password authentication failed for user "ann"'),
    pg("LOG:  checkpoint complete: wrote 3 buffers (0.0%)"),
    pg('ERROR:  could not extend file "base/5/16384": No space left on device'),
    pg("FEHLER:  Division durch Null"),
  ])("keeps what the server itself has worded: %j", (text) => {
    expect(
      read("postgresql", text)
        .map((line) => line.text)
        .join("\n"),
    ).toBe(text);
  });

  it("has one pattern for an error that names a different person each time", () => {
    const log = ["Ann", "Bob Ray"].map((name) => pg(`ERROR:  customer ${name} is blocked`, raised)).join("\n");
    expect(groupLogEntries(read("postgresql", log))).toMatchObject([{ kind: "client-error", entries: { length: 2 } }]);
  });
});

it("a replica's error keeps its table, key and code, and nothing that a trigger has worded", () => {
  const error = (said) =>
    `Could not execute Write_rows event on table shop.o; ${said}, Error_code: 1644; handler error`;
  expect(redact(error("card of Ann was declined"))).toBe(error("card of <*> was declined"));
  expect(redact(error("Duplicate entry '7' for key 'PRIMARY'"))).toBe(
    error("Duplicate entry [removed] for key 'PRIMARY'"),
  );
});

it("a job's error is stored as its pattern, and read whole without its secrets", () => {
  const diagnostics = "java.io.IOException: no invoice for Ann Lee, password=hunter2\n\tat a.B.c(B.java:1)";
  expect(explainDiagnostics(diagnostics).error).toBe("java.io.IOException: no invoice for <*>, password=[removed]");
  expect(quoteWholeError(diagnostics, [])).toBe("java.io.IOException: no invoice for Ann Lee, password=[removed]");
});
