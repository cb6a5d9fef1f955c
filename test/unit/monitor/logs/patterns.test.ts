import { describe, expect, it } from "vitest";
import { findLogObscurity, groupLogEntries } from "../../../../contract/logic/log-patterns";
import { toLogTemplate } from "../../../../contract/logic/log-template";
import { redact } from "../../../../contract/logic/redact";
import { findEngineById } from "../../../../main/engines/registry";
import { parseLogLines } from "../../../../main/monitor/logs/explain-lines";
import { parseJournalEntries } from "../../../../main/monitor/logs/journal-entries";
import { parseLog } from "../../../support/inquiry";
import "../../../../tools/setup/all-engines";

const parse = (engine, ...lines) => parseLog(findEngineById(engine), "s1", lines.join("\n"));
const group = (engine, ...lines) => groupLogEntries(parse(engine, ...lines));
const pg = (text, pid = 57) => `2026-11-24 10:58:12.345 UTC [${pid}] ${text}`;

describe("a template", () => {
  it.each([
    ["Deleting block blk_1073 file /data/current/blk_1073", "Deleting block <*> file <*>"],
    ["Can't open table 'ann''s orders': it's in use", "Can't open table <*>: it's in use"],
    ["stored 3 KB in [orders] with state=OPEN", "stored <*> in [<*>] with state=<*>"],
    ["replicas are 10.0.0.1:9866, 10.0.0.2:9866, db.example.org", "replicas are <*>"],
    ['无法打开文件"base/5/16384"的第12块: 权限不够', "无法打开文件<*>的第<*>块: 权限不够"],
    ["Relation »kunden« existiert nicht", "Relation <*> existiert nicht"],
    ["la relation « clients » n'existe pas", "la relation <*> n'existe pas"],
    ['cut off at "ann@exam', "cut off at <*>"],
  ])("of %s is %s", (message, template) => expect(toLogTemplate(message)).toBe(template));
});

describe("the level and the message are found in the format of", () => {
  it.each([
    ["postgresql", pg("PANIC:  lost it")],
    ["postgresql", pg("比致命错误还过分的错误:  lost it")],
    ["patroni", "2026-11-24 12:07:13,204 ERROR: lost it"],
    ["mysql", "2026-11-24T10:58:12.345678Z 0 [ERROR] [MY-010584] [Repl] lost it"],
    ["mysql", "2026-11-24  9:58:12 0 [ERROR] lost it"],
    ["etcd", '{"level":"error","ts":"2026-11-24T11:05:42.459Z","caller":"a/b.go:1","msg":"lost it"}'],
    ["etcd", "2026-11-24 11:05:42.459052 E | lost it"],
    [
      "zookeeper",
      "2026-11-23 22:38:51,818 [myid:1] - ERROR [QuorumPeer[myid=1](plain=[0:0]:2181):Peer@1537] - lost it",
    ],
    ["zookeeper", "[main] ERROR org.apache.zookeeper.server.Learner - lost it"],
    ["kafka", "[2026-12-17 09:14:02,118] ERROR [ReplicaManager broker=1] lost it"],
    ["cassandra", "ERROR [GossipTasks:1] 2026-12-17T16:47:41,748 Gossiper.java:1352 - lost it"],
    ["hdfs", "2026-12-17 17:06:37,641 ERROR org.apache.hadoop.ha.NodeFencer: lost it"],
    ["hbase", "2026-12-30T13:05:11,747 ERROR [RS_OPEN_REGION-regionserver/hb2:16020-0] handler.Assign: lost it"],
    ["flink", "2026-12-17 17:06:37,641 ERROR org.apache.flink.runtime.taskmanager.Task     [] - lost it"],
    ["spark", "26/12/30 10:00:00 ERROR Master: lost it"],
    ["elasticsearch", "[2026-12-30T15:31:43,571][ERROR][o.e.n.Node               ] [es1] lost it"],
    ["elasticsearch", '{"@timestamp":"2026-12-30T07:31:43.571Z", "log.level":"ERROR", "message":"lost it"}'],
  ])("%s: %s", (engine, line) => expect(group(engine, line)).toMatchObject([{ template: "lost it", kind: "error" }]));

  it("a server that gives the journal its level apart", () => {
    const entry = (PRIORITY, MESSAGE) => ({
      __CURSOR: "c",
      __REALTIME_TIMESTAMP: "1795517995773221",
      PRIORITY,
      MESSAGE,
    });
    const entries = [entry("6", "elected leader"), entry("3", "cannot purge file")];
    const json = entries.map(
      (one) => `${JSON.stringify({ ...one, _TRANSPORT: "journal", _COMM: "etcd", _PID: "9" })}\n`,
    );
    const text = parseJournalEntries(json.join("")).map((one) => one.text);
    const origin = { member: "e1", node: "e1", kind: "journal", clockOffsetMs: 0, zone: [] };
    const lines = findEngineById("etcd").open(({ health }) => parseLogLines(text.join(""), health.logs, origin));
    expect(groupLogEntries(lines).map(({ kind }) => kind)).toEqual(["other", "error"]);
  });
});

describe("an entry is", () => {
  const statement = pg("STATEMENT:  select 'too many open files'");
  const java = (level, text) => `2026-12-17 17:06:37,641 ${level} org.apache.Server: ${text}`;
  const mysql = (text) => `2026-11-24T10:58:12.345678Z 7 ${text}`;
  const tornPage = "Database page corruption or a failed file read of page [page id: space=0, page number=540]";
  it.each([
    ["client-error", "postgresql", [pg("ERROR:  division by zero"), statement]],
    ["client-error", "postgresql", [pg("错误:  除以零"), pg("语句:  select 1/0")]],
    ["client-error", "postgresql", [pg('app@shop 致命错误:  用户 "app" Password 认证失败')]],
    ["client-error", "postgresql", [pg('ERROR:  could not open file "/x" for reading: Permission denied'), statement]],
    ["other", "postgresql", [pg("app@shop LOG:  statement: select 'no space left on device'")]],
    ["other", "postgresql", [pg("LOG:  statement: select 'no space left on device'")]],
    ["error", "postgresql", [pg("错误:  无法访问状态"), pg('上下文:  自动清理表"a.b"')]],
    ["error", "postgresql", [pg("ERROR:  function g(integer) does not exist"), pg("CONTEXT:  PL/pgSQL function f")]],
    ["client-error", "postgresql", [pg("ERROR:  no credit"), pg("CONTEXT:  PL/pgSQL function f() line 1 at RAISE")]],
    [
      "error",
      "redis-cluster",
      ["80:M 23 Nov 2026 21:54:59.675 # Possible SECURITY ATTACK detected. Connection aborted."],
    ],
    ["client-error", "mysql", ["2026-11-24  9:58:12 7 [Warning] Access denied for user 'a'@'b' (using password: YES)"]],
    ["client-error", "mysql", [mysql("[Note] Access denied for user 'a'@'b' (using password: YES)")]],
    [
      "client-error",
      "mysql",
      [mysql("[Note] Aborted connection 7 (Got a packet bigger than 'max_allowed_packet' bytes)")],
    ],
    ["other", "mysql", [mysql("[Note] Aborted connection 7 (Got an error reading communication packets)")]],
    ["other", "mysql", [mysql(`[Warning] InnoDB: ${tornPage}. Trying to recover it from the doublewrite buffer.`)]],
    ["error", "mysql", [mysql("[ERROR] InnoDB: Database page corruption on disk or a failed file read of page 5")]],
    [
      "error",
      "mysql",
      [
        "04:53:03 UTC - mysqld got signal 6 ;",
        "or one of the libraries it was linked against is corrupt, improperly built,",
        "collection process might fail.",
      ],
    ],
    ["monitoring", "mysql", ["2026-11-24  9:58:12 7 [ERROR] Invalid (old?) table or database name 'lost+found'"]],
    ["client-error", "zookeeper", [java("WARN", "Close of session 0x0"), "java.io.IOException: Len error 1195725856"]],
    [
      "client-error",
      "yarn",
      [java("ERROR", "Container exited with a non-zero exit code 1"), "java.lang.OutOfMemoryError: Java heap space"],
    ],
    ["client-error", "hive", [java("ERROR", "FAILED: SemanticException Table not found")]],
    ["other", "hdfs", [java("INFO", "IPC Server handler 1"), "java.io.FileNotFoundException: File does not exist"]],
    ["other", "hdfs", [java("WARN", "Only one storage directory is configured")]],
    ["error", "hdfs", [java("WARN", "Checkpoint"), "java.io.IOException: Inconsistent fields", "\tat a.B.c(B.java:1)"]],
    ["error", "redis-cluster", ["80:M 23 Nov 2026 21:54:59.675 # Error accepting a client connection"]],
  ])("%s in %s: %j", (kind, engine, lines) =>
    expect(group(engine, ...lines)).toMatchObject([{ kind, failsRequests: false }]),
  );

  it.each([
    ["postgresql", [pg("ERROR:  missing chunk number 0 for toast value 7 in pg_toast_9"), statement]],
    ["postgresql", [pg("错误:  XX001: 数据损坏"), pg("语句:  select 1")]],
    ["zookeeper", [java("WARN", "Close of session 0x1"), "java.io.IOException: Len error 1300035"]],
    ["zookeeper", [java("WARN", "Exception causing close of session 0x1: Len error 1300035")]],
    ["hdfs", [java("INFO", "IPC"), "java.io.IOException: File /a could only be written to 0 of the 1 minReplication"]],
  ])("a failed request in %s: %j", (engine, lines) =>
    expect(group(engine, ...lines)).toMatchObject([{ kind: "error", failsRequests: true }]),
  );

  it("grouped by its innermost exception, whose message is not kept", () => {
    const failure = (exception) => [java("ERROR", "Task failed"), "a.OuterException: x", `Caused by: a.b.${exception}`];
    const causes = ["IOException: ann is gone at 1", "IOException: ann is gone at 2", "TimeoutException"];
    expect(group("hdfs", ...causes.flatMap(failure)).map(({ summary, entries }) => [summary, entries.length])).toEqual([
      ["Task failed (IOException)", 2],
      ["Task failed (TimeoutException)", 1],
    ]);
  });
});

it.each([
  [null, [pg("LOG:  checkpoint starting: time"), "cp: cannot stat x"]],
  [null, [pg("ERROR:  deadlock detected"), pg('ERROR:  duplicate key value violates unique constraint "años"')]],
  [null, [pg("app@shop ERROR:  余额不足")]],
  ["language", [pg("ERROR:  error de sintaxis"), pg("SENTENCIA:  select")]],
  ["language", [pg("LOG:  データベースシステムの接続受け付け準備が整いました")]],
  ["language", [pg("日志:  数据库系统准备接受连接")]],
  ["language", [pg("LOG:  el sistema de bases de datos está listo")]],
  ["format", [pg("DZIENNIK:  system bazy danych jest gotowy"), pg("KATASTROFALNY:  brak pliku")]],
])("the obscurity of a log is %s: %j", (obscurity, lines) =>
  expect(findLogObscurity(parse("postgresql", ...lines))).toBe(obscurity),
);

it.each(["语句:  select 'ann'", '详细信息:  键值"(name)=(ann)" 已经存在', "INSTRUCTION :  select 'ann'"])(
  "the filter removes the values from %s",
  (text) => expect(redact(pg(text))).toMatch(/: {2}\[removed\]$/),
);

it("keeps a container's diagnostics with the entry that quotes them, as a job's error", () => {
  const groups = group(
    "yarn",
    "2026-11-24 10:58:12,345 WARN resourcemanager.RMAuditLogger: USER=etl OPERATION=Application Finished - Failed",
    "[2026-11-24 10:58:12.113]Container killed on request. Exit code is 143",
    "[2026-11-24 10:58:12.114]Container exited with a non-zero exit code 143. ",
    ". Failing the application.",
  );
  expect(groups.map(({ kind, entries }) => [kind, entries[0].length])).toEqual([["client-error", 4]]);
});
