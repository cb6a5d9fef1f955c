import { describe, expect, it } from "vitest";
import { postgresql } from "../../../../../main/engines/postgresql/replication";
import { parseHbaFields } from "../../../../../main/engines/postgresql/server/reading/hba-rules";
import { compareSuccessor } from "../../../../../main/engines/postgresql/server/model/successor";
import { alterSettings } from "../../../../support/postgresql-settings";
import { observe } from "../../safety/rules";

const engine = postgresql.open((opened) => opened);
const archives = { archive_mode: "on", has_archive_command: "true" };
const planSwitchover = (p1, p2) =>
  observe(engine, {
    recording: "healthy-with-settings",
    alter: alterSettings({ p2, "*": p1 }),
    action: "switchover",
    target: "p2",
  });

describe("a successor's settings", () => {
  it.each([
    [{}, { fsync: "off", ssl: "off" }, ["fsync", "ssl"]],
    [{ fsync: "off" }, { wal_level: "logical" }, []],
    [{ wal_level: "logical" }, {}, ["wal_level"]],
    [{}, { synchronous_commit: "local" }, []],
    [{}, { synchronous_commit: "off" }, ["synchronous_commit"]],
    [{ shared_preload_libraries: "pg_cron" }, {}, ["shared_preload_libraries"]],
    [{ shared_preload_libraries: "a, b" }, { shared_preload_libraries: '"$libdir/b",c,a.so' }, []],
    [{ "cron.launch_active_jobs": "on" }, { "cron.launch_active_jobs": "off" }, ["cron.launch_active_jobs"]],
    [{}, { max_replication_slots: "2" }, ["max_replication_slots"]],
    [archives, { archive_mode: "on" }, ["archive_mode"]],
    [archives, { archive_mode: "on", archive_library: "basic_archive" }, []],
    [{}, archives, ["postgresql/PrimaryNotArchiving"]],
    [{}, { ...archives, archive_mode: "always" }, []],
  ])("%j against %j is reported as %j", (primary, standby, expected) => {
    const { findings } = planSwitchover(primary, standby).assessment;
    expect(findings.map(({ code, facts }) => facts.setting ?? code).sort()).toEqual(expected);
  });

  it("mentions a higher limit only in the plan", () => {
    const { assessment, plan } = planSwitchover({}, { max_connections: "200" });
    expect(assessment.findings).toEqual([]);
    expect(plan.warnings.find(({ code }) => code.endsWith("limit-higher")).facts.members).toBe("p1, p3");
  });
});

describe("a successor's pg_hba.conf", () => {
  const toSetup = (number, lines = "") => ({
    member: `db${number}`,
    addresses: [`db${number}`, `10.0.0.${number}`],
    parameters: null,
    hbaRules: lines.split("; ").flatMap((line) => parseHbaFields(line.split(" "))),
  });
  const listPeers = (database, ...numbers) => numbers.map((n) => `host ${database} repl 10.0.0.${n}/32 md5`).join("; ");

  it.each([
    [listPeers("replication", 2, 3), listPeers("replication", 1, 3), []],
    [listPeers("repmgr", 2, 3), listPeers("repmgr", 1, 3), []],
    ["host replication repl db2.example.com md5", "host replication repl db1.example.com md5", []],
    ["host replication repl 172.16.0.2/32 md5", "host replication repl 172.16.0.1/32 md5", []],
    ["host replication repl 10.0.0.0/24 md5", listPeers("replication", 1, 3), []],
    [listPeers("replication", 2, 3), listPeers("replication", 2, 3), ["db1"]],
    [listPeers("replication", 2, 3, 9), listPeers("replication", 1, 3), [listPeers("replication", 9)]],
    ["host replication repl samenet md5", "host all all all md5", ["db1, db3"]],
    ["host a,b app 10.1.0.0 255.255.0.0 md5", "host all all 10.0.0.0/8 scram-sha-256", []],
    ["host a,b app fd00:1::/64 md5", "host a app fd00::/16 md5", ["host b app fd00:1::/64 md5"]],
    [
      "host all all 0.0.0.0 0.0.0.0 md5",
      "host all app 10.1.0.0/16 reject; host all all all md5",
      ["host all app 10.1.0.0/16 md5"],
    ],
    ["host all all all md5", "host all all all md5; host all app all reject", []],
    ["host all app all ldap", "host all app all md5", ["host all app all ldap"]],
    ["host all app all md5", "hostssl all app all md5", ["host all app all md5"]],
    ["hostssl all app all md5", "host all app all md5", []],
  ])("%s against %s lacks %j", (leaders, candidates, expected) => {
    const servers = [toSetup(1, leaders), toSetup(2, candidates), toSetup(3)];
    const shortfalls = compareSuccessor("postgresql", servers[0], servers[1], servers);
    expect(shortfalls.map(({ message: { facts } }) => facts.rules ?? facts.members)).toEqual(expected);
  });
});

it("blames no standby for a lost logical slot", () => {
  const { findings } = observe(engine, {
    recording: "slot-lost",
    alter: (raw) => raw.replaceAll('"physical"', '"logical"'),
  }).assessment;
  expect(findings.map(({ code }) => code)).toEqual(["postgresql/LogicalSlotLost"]);
});

it.each([
  ["restart-server", "p2", "p2", (raw) => raw.replace(/^standby.*\n/m, ""), "would-start-as-primary"],
  ["switchover", "p2", "p2", (raw) => raw.replace(/^standby.*\n/m, ""), "signal-missing"],
  ["restart-server", "p1", "p1", (raw) => `${raw}\nstandby`, "would-start-as-standby"],
  ["restart-server", "p1", "p3", (raw) => `${raw}\npromote`, "promotion-pending"],
  ["switchover", "p2", "p2", (raw) => `${raw}\npromote`, "promotion-pending"],
])("refuses %s of %s if a signal file would change the role of %s", (action, target, changed, edit, cause) => {
  const alter = (raw, probe, member) => (probe === "liveness" && member === changed ? edit(raw) : raw);
  expect(observe(engine, { recording: "healthy-with-settings", alter, action, target }).blockers).toEqual([
    `postgresql/${cause}`,
  ]);
});

it("names the servers that could not follow a new timeline", () => {
  const { warnings } = planSwitchover({ recovery_target_timeline: "current" }, {}).plan;
  expect(warnings.filter(({ code }) => code.endsWith("cannot-follow")).map(({ facts }) => facts.member)).toEqual([
    "p1",
    "p3",
  ]);
});

it("tells the check of an entry script which server a restarted standby follows", () => {
  const { steps } = observe(engine, {
    recording: "healthy-with-settings",
    action: "restart-server",
    target: "p2",
  }).plan;
  expect(steps.at(-1).effect.prerequisites.find(({ kind }) => kind === "starts-as").leaderHosts).toContain("p1");
});
