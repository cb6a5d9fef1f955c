// The causes of what an application does to a server.
import { describe, expect, it } from "vitest";
import { formatMessage } from "../../../../contract/i18n/format-message";
import { groupLogEntries } from "../../../../contract/logic/log-patterns";
import { listSuggestedActions } from "../../../../contract/logic/suggested-actions";
import { catalogues } from "../../../../main/catalogue";
import { countDeniedLogins, measureRecentWork } from "../../../../main/engines/mysql/activity/counters";
import { checkAccountLimits } from "../../../../main/engines/mysql/health/diagnostics/account-limits";
import { checkClientErrors } from "../../../../main/engines/shared/investigate/check-client-errors";
import { findSignedCause } from "../../../../main/engines/shared/investigate/check-logs";
import { listClientErrorSigns } from "../../../../main/engines/postgresql/server/health/diagnostics/client-errors";
import { checkDeniedCommands, readRefusedLogins } from "../../../../main/engines/redis/server/activity/acl-log";
import { checkOpenFiles } from "../../../../main/monitor/investigate/examine/open-files";
import { engines } from "../../../../tools/setup/all-engines";
import { createInquiry, createServer, diagnoseFinding, parseLog } from "../../../support/inquiry";

const findEngine = (name) => engines.find(({ id }) => id === name);
const format = (message) => formatMessage(catalogues.en, "en", message);
const about = { subject: { kind: "member", member: "m" }, level: "degraded" };
const servers = [createServer("m")];
const counters = (values) => new Map(Object.entries(values));

describe("Redis's ACL log", () => {
  const server = { member: "m", node: "m", memberConfig: { settings: { port: 6379, host: "", user: "", tls: false } } };
  const entry = (count, reason, object, username, age = "0.1") => [
    ...["count", count, "reason", reason, "context", "toplevel", "object", object, "username", username],
    ...["age-seconds", age, "client-info", "id=6 addr=10.0.0.7:4100 laddr=10.0.0.1:6379 fd=8 name= cmd=auth"],
  ];
  const kept = [];
  const answer = (probe, entries) => {
    kept.push(probe.condense(JSON.stringify(entries)));
    return Promise.resolve({ kind: "value", value: probe.parse(kept.at(-1)) });
  };
  const check = async (entries, error = "NOPERM") => {
    const inquiry = { finding: { facts: { error } }, read: (_node, probe) => answer(probe, entries) };
    const { causes = [] } = await checkDeniedCommands("redis-replication", inquiry, server);
    return causes.flatMap(({ message, commands }) => [format(message), ...commands.map(({ text }) => text)]);
  };

  it("names the user and the commands, but not those of a monitor or of yesterday", async () => {
    const others = [entry(900, "command", "config|get", "monitor"), entry(900, "command", "del", "old", "86400")];
    const own = [entry(40, "command", "sadd", "app"), entry(9, "command", "srem", "app")];
    expect(await check([...others, ...own])).toEqual([
      "The ACL of m does not let the user app, last seen from 10.0.0.7, run SADD, SREM.",
      "ACL SETUSER app +sadd +srem",
    ]);
    expect(await check(others)).toEqual([]);
    expect(await check(own, "WRONGTYPE")).toEqual([]);
  });

  it("keeps neither a key nor what was sent as a user's name", async () => {
    const entries = [entry(30, "auth", "AUTH", "hunter2"), entry(30, "key", "mail:ann@example.org", "app")];
    expect(await check(entries)).toEqual([expect.stringContaining("use the keys that it asks for")]);
    const [{ parts }] = await readRefusedLogins({ read: (probe) => answer(probe, entries) }, server);
    expect(parts).toEqual([{ name: "10.0.0.7", amount: 30 }]);
    expect(kept.join()).not.toMatch(/hunter2|ann@/);
  });
});

describe("MySQL and MariaDB", () => {
  it.each([
    [5, ["The account app holds all 5 connections that max_user_connections allows it; 4 of them are idle."]],
    [4, []],
    [9, []],
  ])("blame an account's limit of 5 if it has %d sessions: %j", async (count, expected) => {
    const read = (_node, { ask, parse }) => {
      const row = JSON.stringify(ask).includes("mysql.user") ? { maximum: "5" } : { count: String(count), idle: "4" };
      return Promise.resolve({ kind: "value", value: parse(JSON.stringify([{ account: "app", ...row }])) });
    };
    const snapshot = { servers: [{ member: "m", node: "m", memberConfig: { settings: { socket: "/s" } } }] };
    const { causes = [] } = await checkAccountLimits({ finding: about, servers, snapshot, read });
    expect(causes.map(({ message }) => format(message))).toEqual(expected);
  });

  it("count no port check as a denied login", () => {
    expect(countDeniedLogins(counters({ Aborted_connects: 900, Aborted_connects_preauth: 880 }), null)).toBe(20);
    const aborted = counters({ Aborted_connects: 900 });
    expect(countDeniedLogins(aborted, counters({ ER_DUP_ENTRY: 0, ER_ACCESS_DENIED_ERROR: 20 }))).toBe(20);
    expect(countDeniedLogins(aborted, counters({ all: 3 }))).toBeUndefined();
  });

  it.each([
    ["duplicate keys", { COM_INSERT: 40, HANDLER_WRITE: 40, Handler_rollback: 40 }, 40],
    ["rollbacks on purpose", { COM_INSERT: 40, HANDLER_WRITE: 40, COM_ROLLBACK: 40, Handler_rollback: 80 }, 0],
    ["readers that disconnect in a transaction", { Handler_rollback: 40 }, 0],
  ])("without the Performance Schema, count the refused writes among %s", (_, growth, count) => {
    const { failures } = measureRecentWork(counters(growth), counters({}));
    expect(failures.find(({ kind }) => kind.includes("duplicate key"))?.count ?? 0).toBe(count);
  });
});

it.each([
  [30, [expect.stringContaining('unique constraint "outbox_pkey"')]],
  [3, []],
])("quotes a client's error that was logged %d times in a minute: %j", async (count, expected) => {
  const line =
    '1970-01-01 00:00:00.000 UTC [7] app@shop ERROR:  duplicate key value violates unique constraint "outbox_pkey"\n';
  const inquiry = createInquiry(findEngine("postgresql"), about, { servers, logs: { m: line.repeat(count) } });
  expect((await checkClientErrors()(inquiry)).lastErrors.map(({ text }) => text)).toEqual(expected);
});

it.each([
  [
    ['FATAL:  password authentication failed for user "app"', 'DETAIL:  User "app" has an expired password.'],
    ["m refuses the logins of app: the password has expired."],
  ],
  [['FATAL:  password authentication failed for user "app"'], ["m refuses the logins of app: authentication fails."]],
  [['FATAL:  Peer authentication failed for user "app"'], []],
  [
    [
      "ERROR:  canceling statement due to conflict with recovery",
      "DETAIL:  User query might have needed to see row versions that must be removed.",
    ],
    [expect.stringContaining("has vacuumed rows")],
  ],
])("reads the cause from PostgreSQL's entry %j", (texts, expected) => {
  const entry = texts.map((text) => ({ member: "m", at: 0, text: `[7] app@shop ${text}` }));
  const cause = findSignedCause([entry], listClientErrorSigns("postgresql"), servers[0], {});
  expect(cause === null ? [] : [format(cause.message)]).toEqual(expected);
});

it.each([
  ["Java heap space", "zookeeper/cause.heap-full", []],
  ["unable to create native thread", "zookeeper/log.no-memory", undefined],
])("suggests no start of a ZooKeeper whose data fills its heap: %s", async (error, code, recoveries) => {
  const log = `2027-01-03 06:24:44,100 [myid:1] - ERROR [SyncThread:0:ZooKeeperCriticalThread@49] - Severe unrecoverable error\njava.lang.OutOfMemoryError: ${error}`;
  const finding = { ...about, code: "zookeeper/ServerStopped", kind: "stopped" };
  const world = { servers: [createServer("m", { isStopped: true })], logs: { m: log }, snapshot: { servers: [] } };
  const { causes } = await diagnoseFinding(findEngine("zookeeper"), finding, world);
  expect(causes.map((one) => [one.message.code, one.recoveries])).toEqual([[code, recoveries]]);
});

it.each([
  [[], []],
  [undefined, ["zookeeper/restart-server"]],
])("lets an outage suggest no start that the stopped server's cause rules out: %j", (recoveries, expected) => {
  const common = { facts: {}, level: "critical", firstSeenAt: 0, explainedBy: null };
  const outage = { ...common, code: "zookeeper/OnlyServerDown", subject: { kind: "cluster" } };
  const causes = [{ message: { code: "zookeeper/cause.heap-full", facts: {} }, repair: null, recoveries }];
  const cause = { explainedBy: outage.code, causedBy: outage, diagnosis: { causes } };
  const stopped = { ...common, ...about, ...cause, code: "zookeeper/ServerStopped", kind: "stopped" };
  const targets = [{ target: "m", objections: [] }];
  const offer = { action: "zookeeper/restart-server", answers: [outage.code, stopped.code], objections: [], targets };
  expect(listSuggestedActions(outage, [outage, stopped], [offer]).map(({ action }) => action)).toEqual(expected);
});

it.each([
  [1_000, 1_024, [expect.stringContaining("because 10.77.0.15 opened 1,000 connections to port 9042")]],
  [600, 1_024, []],
  [1_000, 64, []],
])(
  "blames a client with %d connections to a process with %d of 1,024 descriptors: %j",
  async (count, slots, expected) => {
    const server = createServer("m", { port: 9042, pid: 7 });
    const respond = () => `3 10004D0A\n${count} 0F004D0A\nunclosed 0\nLimitNOFILE=1024\nFDSize=${slots}\n`;
    const { causes = [] } = await checkOpenFiles(createInquiry(null, about, { servers: [server], respond }), server);
    expect(causes.map(({ message }) => format(message))).toEqual(expected);
  },
);

it.each(["postgresql", "patroni"])("a recovery conflict on %s is a failed request", (id) => {
  const line = "1970-01-01 00:00:00.000 UTC [7] app@shop ERROR:  canceling statement due to conflict with recovery\n";
  expect(groupLogEntries(parseLog(findEngine(id), "m", line))).toMatchObject([{ kind: "error", failsRequests: true }]);
});
