import { describe, expect, it } from "vitest";
import { summarizeStartFailure } from "../../../../contract/logic/exit-cause";
import { postgresqlLogMarks } from "../../../../main/engines/postgresql/server/health/log-marks";
import { groupLogEntries } from "../../../../contract/logic/log-patterns";
import { findEngineById } from "../../../../main/engines/registry";
import { checkExit } from "../../../../main/engines/shared/investigate/check-exit";
import { checkLogs } from "../../../../main/engines/shared/investigate/check-logs";
import { checkNewLogErrors } from "../../../../main/engines/shared/investigate/check-new-errors";
import { refineCauses } from "../../../../main/engines/shared/investigate/refine";
import { explainStartRefusal } from "../../../../main/engines/postgresql/server/health/diagnostics/start-refusal";
import { findRejection } from "../../../../main/monitor/investigate/rejected-file";
import { measureClientErrors } from "../../../../main/monitor/logs/client-errors";
import { createInquiry, createServer, diagnoseFinding, parseLog } from "../../../support/inquiry";
import "../../../../tools/setup/all-engines";

const engine = findEngineById("postgresql");
const line = (time, text, pid = 57) => `2026-11-24 ${time}.000 UTC [${pid}] ${text}`;
const finding = {
  code: "x/Y",
  subject: { kind: "member", member: "p1" },
  firstSeenAt: Date.parse("2026-11-24T12:00Z"),
};
const run = (check, lines, memory) =>
  check(createInquiry(engine, finding, { servers: [createServer("p1")], logs: { p1: lines.join("\n") }, memory }));
const listTexts = (quotes) => quotes.map(({ text }) => text);
const hba = "/etc/postgresql/15/main/pg_hba.conf";
const version = "PostgreSQL 15.14 (Debian 15.14-0+deb12u1) on x86_64-pc-linux-gnu, compiled by gcc 12.2.0, 64-bit";

describe("a log in Chinese", () => {
  const started = [line("11:00:00", `日志:  正在启动 ${version}`), line("11:00:01", "日志:  数据库系统准备接受连接")];
  const failedStart = [
    line("11:59:00", `日志:  正在启动 ${version}`, 70),
    line("11:59:00", '日志:  无效IP地址掩码"md5": 未知的名称或服务', 70),
    line("11:59:00", `上下文:  配置文件"${hba}"的第105行`, 70),
    line("11:59:00", "致命错误:  无法加载 pg_hba.conf", 70),
    line("11:59:00", "日志:  数据库系统已关闭", 70),
    "pg_ctl: 无法启动服务器进程",
  ];

  it("names the file and the line that a start rejected", async () => {
    const check = refineCauses(checkExit(), { "postgresql/log.bad-configuration": explainStartRefusal("postgresql") });
    const { causes } = await run(check, [...started, ...failedStart]);
    expect(causes).toMatchObject([{ message: { facts: { path: hba } } }]);
    expect(listTexts(causes[0].quotes)).toEqual(failedStart.slice(1, 3));
    expect(summarizeStartFailure(failedStart.join("\n"), postgresqlLogMarks)).toContain("无法加载 pg_hba.conf");
    const rejection = findRejection(parseLog(engine, "p1", failedStart.join("\n")), ["/etc/postgresql.conf", hba]);
    expect(rejection).toMatchObject({ path: hba, error: "无法加载 pg_hba.conf" });
  });

  it("does not blame an exit on a refused login", async () => {
    const refused = line(
      "11:58:00",
      '致命错误:  没有用于主机 "10.0.0.9", 用户 "a", 数据库 "b" 的 pg_hba.conf 记录',
      99,
    );
    const result = await run(checkExit(), [...started, refused, line("11:59:00", "日志:  接收到快速 (fast) 停止请求")]);
    expect(result).toMatchObject({ causes: [], ruledOut: [], unread: [{ code: "logs/not-understood.language" }] });
  });

  it("gives the last error of a running server, and is never ruled out", async () => {
    const error = line("11:59:00", "致命错误:  无法连接到主服务器", 80);
    expect(listTexts((await run(checkLogs(), [...started, error])).lastErrors)).toEqual([error]);
    expect(await run(checkLogs(), started)).toMatchObject({ ruledOut: [], unread: [expect.anything()] });
  });
});

it("a log of an unknown language is quoted where it differs from the good period", async () => {
  const usual = (time) => line(time, "DZIENNIK:  punkt kontrolny 7");
  const unusual = line("11:59:00", "KATASTROFALNY:  brak pliku");
  const result = await run(checkLogs(), [usual("11:00:00"), unusual, usual("11:59:30")]);
  expect([listTexts(result.lastErrors), result.ruledOut]).toEqual([[unusual], []]);
  expect(listTexts((await run(checkExit(), [usual("11:00:00"), unusual])).lastErrors)).toContain(unusual);
});

describe("an error near the start of a finding", () => {
  const calm = line("11:00:00", "LOG:  checkpoint starting: time");
  const fail = (...times) => times.map((time) => line(time, "ERROR:  found a loop in index 7"));

  it("is its likely cause if it is new", async () => {
    const { causes } = await run(checkNewLogErrors(), [calm, ...fail("11:59:00", "11:59:30")]);
    expect(causes).toMatchObject([{ certainty: "likely", message: { facts: { error: "found a loop in index <*>" } } }]);
  });

  it.each([
    ["the log had it long before", [calm, ...fail("11:10:00", "11:59:30")]],
    ["it had stopped", [calm, ...fail("11:52:00", "11:53:00")]],
    ["nothing shows that it is new", fail("11:59:00", "11:59:30")],
  ])("is no cause if %s", async (_, lines) => expect((await run(checkNewLogErrors(), lines)).causes).toEqual([]));

  it("is no cause if it is remembered as usual", async () => {
    const lines = fail("11:59:00", "11:59:30");
    const [{ id }] = groupLogEntries(parseLog(engine, "p1", lines[0]));
    const memory = { patterns: [{ id, isUsual: true, lastAtMs: finding.firstSeenAt }] };
    expect((await run(checkNewLogErrors(), [calm, ...lines], memory)).causes).toEqual([]);
  });
});

it.each([
  [["Started", "Stopping", "Stopped"], ["investigate/shut-down"]],
  [["Stopping", "Stopped", "Started"], []],
])("a journal with only systemd's lines %j has the causes %j", async (verbs, codes) => {
  const logs = { p1: verbs.map((verb) => `systemd[1]: ${verb} postgresql.service`).join("\n") };
  const servers = [{ ...createServer("p1"), isStopped: true }];
  const inquiry = createInquiry(engine, { ...finding, kind: "stopped" }, { servers, logs });
  const log = await inquiry.readLog(servers[0]);
  const lines = log.lines.map((one) => ({ ...one, at: finding.firstSeenAt }));
  const { causes } = await checkExit()({ ...inquiry, readLog: () => Promise.resolve({ ...log, lines }) });
  expect(causes.map(({ message }) => message.code)).toEqual(codes);
});

it("blames no split brain on the errors of the failover before it", async () => {
  const errors = ["11:59:00", "11:59:05"].map((time) => line(time, "FATAL:  could not connect to the primary server"));
  const logs = { p1: [line("11:00:00", "LOG:  checkpoint starting: time"), ...errors].join("\n") };
  const countCauses = async (traits) =>
    (await checkNewLogErrors()(createInquiry(engine, { ...finding, traits }, { servers: [createServer("p1")], logs })))
      .causes.length;
  expect([await countCauses([]), await countCauses(["split-brain"])]).toEqual([1, 0]);
});

describe("the last error", () => {
  const usual = line("11:59:30", "FATAL:  lost track of slot 7");
  const remember = (firstReadAtMs) => {
    const [{ id }] = groupLogEntries(parseLog(engine, "p1", usual));
    return { firstReadAtMs, patterns: [{ id, isUsual: true, lastAtMs: finding.firstSeenAt }] };
  };

  it("is never a usual one", async () => {
    const unusual = line("11:59:00", "FATAL:  found a loop");
    expect(listTexts((await run(checkLogs(), [unusual, usual], remember(0))).lastErrors)).toEqual([unusual]);
    const result = await run(checkLogs(), [usual], remember(0));
    expect(result).toMatchObject({ lastErrors: [], ruledOut: [{ code: "logs/only-usual-errors" }] });
  });

  it("may be one that the first look found after the problem had begun", async () =>
    expect(listTexts((await run(checkLogs(), [usual], remember(finding.firstSeenAt + 1))).lastErrors)).toEqual([
      usual,
    ]));

  it("keeps the output before it and the detail after it", async () => {
    const failure = [
      "sh: 1: wal-g: not found",
      line("11:59:00", "FATAL:  archive command failed with exit code 127"),
      line("11:59:00", "DETAIL:  The failed archive command was: wal-g wal-push pg_wal/01"),
    ];
    const lines = [line("11:00:00", "LOG:  checkpoint starting: time"), ...failure];
    for (const check of [checkLogs(), checkLogs({ failure: /archive command failed/ })])
      expect(listTexts((await run(check, lines)).lastErrors)).toEqual(failure);
  });
});

it("counts Kafka's refused logins, which it logs at INFO, as errors of their client", () => {
  const line =
    "[2026-11-24 11:59:55,945] INFO [SocketServer listenerType=BROKER, nodeId=1] Failed authentication with /10.0.0.3 (channelId=10.0.0.1:9094-10.0.0.3:4100-7) (Authentication failed: Invalid username or password) (org.apache.kafka.common.network.Selector)\n";
  const [group] = groupLogEntries(parseLog(findEngineById("kafka"), "k1", line.repeat(20)));
  expect(group.kind).toBe("client-error");
  expect(measureClientErrors(group, {}, Array(20).fill(0))).toMatchObject({ address: "10.0.0.3" });
});

it("names the table that MariaDB finds damaged, whose requests fail", async () => {
  const mysql = findEngineById("mysql");
  const log =
    "2026-11-24 11:59:55 472 [ERROR] mariadbd: Index for table './shop/sessions.MYI' is corrupt; try to repair it";
  const [{ id, failsRequests }] = groupLogEntries(parseLog(mysql, "m", log));
  const reported = { code: "logs/NewError", subject: { kind: "object", object: id, member: "m" } };
  const { causes } = await diagnoseFinding(mysql, reported, { servers: [createServer("m")], logs: { m: log } });
  expect([failsRequests, causes[0].message.facts.table]).toEqual([true, "shop/sessions"]);
});

describe("an error that is a finding", () => {
  const zookeeper = findEngineById("zookeeper");
  const diagnose = (...lines) => {
    const log = lines.join("\n");
    const [{ id }] = groupLogEntries(parseLog(zookeeper, "z1", log));
    const reported = { code: "logs/NewError", subject: { kind: "object", object: id, member: "z1" } };
    return diagnoseFinding(zookeeper, reported, { servers: [createServer("z1")], logs: { z1: log } });
  };

  it("has its exception as evidence, and not as a cause", async () => {
    const lines = ["2026-11-24 11:59:55,945 - ERROR [main:Peer@7] - Cannot sync", "java.io.EOFException"];
    const { causes, lastErrors } = await diagnose(...lines);
    expect([causes, listTexts(lastErrors)]).toEqual([[], lines]);
  });

  it("names the client of an oversized request", async () => {
    const { causes } = await diagnose(
      "2026-11-24 11:59:55,945 - WARN  [NIOWorkerThread-1:NIOServerCnxn@380] - Close of session 0x1000",
      "java.io.IOException: Len error. A message from /10.0.0.3:4100 with advertised length of 1300035 is either a malformed message or too large to process (length is greater than jute.maxbuffer=1048575)",
    );
    expect(causes).toMatchObject([
      { message: { facts: { address: "10.0.0.3", length: "1300035", limit: "1048575" } } },
    ]);
  });
});
