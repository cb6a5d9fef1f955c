// Plans for states that are slow or impossible to produce in the lab.
import { describe, expect, it } from "vitest";
import { redact } from "../../../../contract/logic/redact";
import { mysqlRecoveries } from "../../../../main/engines/mysql/recovery";
import { checks } from "../../../../main/engines/mysql/recovery/conditions";
import { buildFinalStopStep } from "../../../../main/engines/mysql/recovery/fence";
import { countExtraTransactions, rememberPrimary } from "../../../../main/engines/mysql/recovery/history";
import type { UntypedValue } from "../../../support/field-cases";
import {
  read,
  files,
  semiSync,
  buildMember,
  running,
  stopped,
  unreachable,
  connected,
  receivingAt,
  open,
  refused,
} from "./model-cluster";

describe("the candidates for a failover", () => {
  it.each([
    ["candidate.delayed", { channel: { delaySeconds: 3600 } }],
    ["candidate.no-binary-log", { variables: { hasBinaryLog: false } }],
    ["innodb-restricted", { variables: { innodbRestriction: { setting: "innodb_force_recovery = 1" } } }],
    ["thread-failed", { channel: { applier: "stopped", applierError: { code: 1062, text: "Duplicate entry" } } }],
  ])("exclude a replica with %s, and the plan states what only that replica has", (reason, options) => {
    const cluster = open([
      stopped(1, "0-1-90"),
      running(2, "0-1-90", { source: 1, ...options }),
      running(3, "0-1-85", { source: 1 }),
    ]);
    expect(cluster.targets("failover")).toEqual(["db3", `db2 ${reason}`]);
    const plan = cluster.plan("failover", "db3");
    expect(plan.risk).toBe("R3");
    expect(plan.warnings).toContainEqual(
      expect.objectContaining({
        code: "mysql/warning.lacks",
        facts: { member: "db3", other: "db2", count: 5 },
      }),
    );
    expect(plan.titles).not.toContain("repoint db2");
  });

  it("include the last replica without a binary log, with a warning", () => {
    const last = running(2, "0-1-90", { source: 1, variables: { hasBinaryLog: false } });
    const cluster = open([stopped(1, "0-1-90"), last]);
    expect(cluster.targets("failover")).toEqual(["db2"]);
    expect(cluster.plan("failover", "db2").warnings).toContainEqual(
      expect.objectContaining({
        code: "mysql/candidate.no-binary-log",
        facts: { member: "db2" },
      }),
    );
  });

  it.each([
    ["only the process ended", { offsetBytes: 300, isWrittenSinceBoot: true }, []],
    ["the host may have crashed", { offsetBytes: 300, isWrittenSinceBoot: false }, ["mysql/warning.log-not-synced"]],
    [
      "the end of the log cannot be read",
      { offsetBytes: 200, isWrittenSinceBoot: true },
      ["mysql/warning.unsent-lost"],
    ],
  ])("warn of unsent transactions only as far as there may be some: %s", (_, { offsetBytes, ...logs }, expected) => {
    const replica = running(2, "0-1-90", { source: 1, channel: { readPosition: { file: "bin.2", offsetBytes } } });
    const { warnings } = open([stopped(1, "0-1-90", {}, logs), replica]).plan("failover", "db2");
    expect(warnings.map(({ code }) => code).filter((code) => /unsent-lost|not-synced/.test(code))).toEqual(expected);
  });

  it.each([
    ["has errant transactions", "0-1-90,0-2-91", {}],
    ["runs a newer release series", "0-1-90", { variables: { version: "11.4.2" } }],
    ["does not log what it replicates", "0-1-90", { variables: { logsReplicaUpdates: false } }],
  ])("put last a replica that %s", (_, gtids, options) => {
    const own = running(2, gtids, { source: 1, channel: { retrieved: "0-1-90" }, ...options });
    expect(open([stopped(1, "0-1-90"), own, running(3, "0-1-90", { source: 1 })]).targets("failover")).toEqual([
      "db3",
      "db2",
    ]);
  });

  it("do not move a replica that needs purged logs", () => {
    const target = running(2, "0-1-90", { source: 1, readings: { purgedGtids: read("0-1-80") } });
    const plan = open([stopped(1, "0-1-90"), target, running(3, "0-1-70", { source: 1 })]).plan("failover", "db2");
    expect([plan.titles.includes("repoint db3"), plan.codes.includes("warning.not-repointed")]).toEqual([false, true]);
  });
});

describe("a failover", () => {
  const replicas = [running(2, "0-1-90", { source: 1 }), running(3, "0-1-90", { source: 1 })];

  it("fences before it promotes, and keeps the heartbeat period", () => {
    const plan = open([stopped(1, "0-1-90"), ...replicas]).plan("failover", "db2");
    expect(plan.titles).toEqual([
      "keepDown db1",
      "fence db1",
      "apply-relay-log db2",
      "save-login db2",
      "promote db2",
      "repoint db3",
      "save-primary-role db2",
    ]);
    expect(plan.sql).toContain("MASTER_HOST = '10.0.0.2', MASTER_PORT = 3306, MASTER_HEARTBEAT_PERIOD = 2.5");
  });

  it.each([
    ["0-1-90", "R2", []],
    ["0-1-91", "R3", [900]],
  ])("from a binary log at %s is %s, and loses %j bytes", (logged, risk, bytes) => {
    const plan = open([stopped(1, logged), ...replicas]).plan("failover", "db2");
    expect([plan.risk, plan.effects?.flatMap(({ lostBytes }) => lostBytes ?? [])]).toEqual([risk, bytes]);
  });

  it("states the loss in bytes if the binary log shows no GTIDs", () => {
    const old = stopped(1, "");
    Object.assign(old.readings.storedLogs.value, {
      gtids: null,
      newest: null,
      files: [{ file: "bin.1", sizeBytes: 9_400 }],
    });
    expect(open([old, ...replicas]).plan("failover", "db2").effects).toContainEqual(
      expect.objectContaining({ kind: "known-loss", lostBytes: 9_000 }),
    );
  });

  it("repoints only this cluster's channel of a multi-source replica, whose other transactions are no loss", () => {
    const reporting = running(3, "9-9-500,0-1-90", { source: 1 });
    reporting.readings.channels.value.unshift(
      ...running(3, "9-9-500", { source: 9, channel: { name: "other", receiver: "running" } }).readings.channels.value,
    );
    const cluster = open([stopped(1, "0-1-90"), replicas[0], reporting]);
    const { risk, titles, sql } = cluster.plan("failover", "db2");
    expect([cluster.blockers("failover"), risk, titles.includes("repoint db3"), sql.includes("other")]).toEqual([
      [],
      "R2",
      true,
      false,
    ]);
  });

  it("is not offered while the other master of a remembered pair takes writes", () => {
    const master = (id: number) => running(id, "0-1-90", { source: 3 - id, variables: { isReadOnly: false } });
    const memory = rememberPrimary(open([master(1), master(2), replicas[1]]).snapshot).value;
    const members = [stopped(1, "0-1-90", { hasSourceFile: true }), master(2), replicas[1]];
    expect(open(members, memory).blockers("failover")).toEqual(["is-the-primary-now"]);
    expect(open(members).targets("failover")).toEqual(["db2", "db3 second-master"]);
  });

  it("may lose data while another failover tool runs", () => {
    const target = running(2, "0-1-90", { source: 1, readings: { managers: read(["orchestrator"]) } });
    const { risk, codes } = open([stopped(1, "0-1-90"), target]).plan("failover", "db2");
    expect([risk, codes.includes("warning.other-managers")]).toEqual(["R3", true]);
  });

  it("finds the last primary by its GTIDs, although the replica and the memory name another", () => {
    const members = [stopped(1, "0-1-90"), stopped(2, "0-1-90,0-2-140"), running(3, "0-1-90", { source: 1 })];
    const cluster = open(members, { member: "db1", gtids: "0-1-90", semiSyncSource: null });
    expect(cluster.targets("start-primary")).toEqual(["db2"]);
    const plan = cluster.plan("failover", "db3");
    expect(plan.titles).toEqual(expect.arrayContaining(["fence db1", "fence db2"]));
    expect(plan.warnings).toContainEqual(
      expect.objectContaining({
        code: "mysql/warning.lacks",
        facts: { member: "db3", other: "db2", count: 50 },
      }),
    );
  });

  it("applies MariaDB's relay log by position only if both threads are stopped", () => {
    const planWith = (receiver: string) =>
      open([
        stopped(1, "0-1-90"),
        running(2, "0-1-80", { source: 1, channel: { name: "dc", receiver, applier: "stopped", retrieved: "0-1-90" } }),
      ]).plan("failover", "db2").sql;
    expect(planWith("stopped")).toContain(
      "CHANGE MASTER 'dc' TO MASTER_USE_GTID = no, RELAY_LOG_FILE = 'relay.000002', RELAY_LOG_POS = 615; START SLAVE 'dc' SQL_THREAD",
    );
    expect(planWith("connecting")).toMatch(/^START SLAVE 'dc' SQL_THREAD$/m);
  });

  it.each([
    [{ applier: "stopped" }, false],
    [{ receiver: "stopped" }, true],
  ])("with another replica in the state %j weakens semi-synchronous replication: %s", (channel, isWeakened) => {
    const memory = { member: "db1", gtids: "0-1-90", semiSyncSource: semiSync };
    const members = [stopped(1, "0-1-90"), replicas[0], running(3, "0-1-90", { source: 1, channel })];
    expect(open(members, memory).plan("failover", "db2").sql.includes("wait_no_slave = OFF")).toBe(isWeakened);
  });

  it("is refused before the fence if the database account may only monitor", () => {
    const objectTo = (privileges: string[], grants?: string[], version = "10.11.19") => {
      const ownAccount = read({ user: "monitor", host: "%", privileges, mayHaveRole: grants !== undefined });
      const readings = { ownAccount, ...(grants !== undefined && { grants: read(grants) }) };
      const target = running(2, "0-1-90", { source: 1, readings, variables: { version } });
      return open([stopped(1, "0-1-90"), target]).plan("failover", "db2").blockers?.[0]?.facts["privileges"];
    };
    expect(objectTo(["PROCESS"])).toBe("RELOAD, REPLICATION SLAVE ADMIN, READ_ONLY ADMIN");
    expect(objectTo(["RELOAD"], ["SUPER"])).toBe("READ_ONLY ADMIN");
    expect(objectTo(["RELOAD", "SUPER"], undefined, "10.6.18")).toBeUndefined();
    expect(objectTo(["USAGE"], ["ALL PRIVILEGES"])).toBeUndefined();
  });

  it("turns on the event scheduler if the old primary's options or the memory show that it ran there", () => {
    const turnsOn = (old: UntypedValue, memory?: unknown) =>
      open([old, ...replicas], memory)
        .plan("failover", "db2")
        .sql.includes("event_scheduler = ON");
    const configured = stopped(1, "0-1-90");
    configured.readings.bootOptions.value.options.event_scheduler = { value: "ON", file: "/etc/my.cnf" };
    const before = open([running(1, "0-1-90", { variables: { eventScheduler: "ON" } }), ...replicas]);
    const memory = JSON.parse(JSON.stringify(rememberPrimary(before.snapshot).value));
    expect([turnsOn(configured), turnsOn(unreachable(1), memory), turnsOn(stopped(1, "0-1-90"))]).toEqual([
      true,
      true,
      false,
    ]);
  });

  it("warns if a replica that verifies a host name is given an address", () => {
    const warnsWith = (sourceHost: string) => {
      const channel = { sourceHost, usesTls: true, tlsOptions: { SSL_VERIFY_SERVER_CERT: "Yes" } };
      const members = [stopped(1, "0-1-90"), replicas[0], running(3, "0-1-90", { source: 1, channel })];
      return open(members).plan("failover", "db2").codes.includes("warning.certificate-name");
    };
    expect(["db1", "10.0.0.1"].map(warnsWith)).toEqual([true, false]);
  });

  it("on attestation stops a primary that does not listen, and writes nothing on its disk", () => {
    const starting = buildMember(1, { liveness: read({ kind: "running", pid: 7 }), dataFiles: read(files) });
    const cluster = open([starting, ...replicas]);
    expect([cluster.blockers("failover")[0], cluster.blockers("failover-on-attestation")]).toEqual([
      "not-proven-down",
      [],
    ]);
    const plan = cluster.plan("failover-on-attestation", "db2");
    expect(plan.titles.filter((title) => title.endsWith("db1"))).toEqual(["stop db1"]);
    expect(plan.codes).toEqual(expect.arrayContaining(["warning.stops-starting-primary", "warning.left-alone"]));
  });

  it("takes the semi-synchronous settings of an unreachable primary from its memory", () => {
    const before = open([
      running(1, "0-1-90", { variables: { semiSyncSource: { ...semiSync, timeoutMs: 3_600_000 } } }),
      ...replicas,
    ]);
    const memory = JSON.parse(JSON.stringify(rememberPrimary(before.snapshot).value));
    const plan = open([unreachable(1), ...replicas], memory).plan("failover-on-attestation", "db2");
    expect(plan.sql).toContain("SET GLOBAL rpl_semi_sync_master_timeout = 3600000");
    expect([plan.attestedNode, plan.deferredFences]).toEqual([
      "db1",
      [{ action: "mysql/fence-primary", member: "db1", node: "db1" }],
    ]);
    expect(open([unreachable(1), ...replicas]).plan("failover-on-attestation", "db2").codes).toContain(
      "warning.becomes-asynchronous",
    );
    // Without a second replica, commits would wait for an hour.
    const alone = open([unreachable(1), replicas[0]], memory).plan("failover-on-attestation", "db2");
    expect([alone.attestedNode, alone.sql.includes("wait_no_slave = OFF")]).toEqual([undefined, true]);
  });

  it.each([
    ["not-proven-down", [unreachable(1), ...replicas]],
    ["may-be-primary", [stopped(1, "0-1-90"), replicas[0], unreachable(3)]],
    ["still-connected", [stopped(1, "0-1-90"), running(2, "0-1-90", connected)]],
    ["still-receives", [stopped(1, "0-1-90"), { ...receivingAt(900), previous: receivingAt(400).readings }]],
    ["primary-only-read-only", [running(1, "0-1-90", { variables: { isReadOnly: true } }), ...replicas]],
  ])("is refused with %s", (reason, members) => {
    const memory = { member: "db1", gtids: "0-1-90", semiSyncSource: null };
    expect(open(members, memory).blockers("failover")[0]).toBe(reason);
  });
});

it("starts a primary without waiting for a replica that has not noticed the end of its connection", () => {
  const waitsFor = (primary: UntypedValue) =>
    open([primary, running(2, "0-1-90", connected)])
      .plan("start-primary", "db1")
      .goal.some(({ code }) => code === "mysql/holds.follows");
  const readOnly = running(1, "0-1-90", { variables: { isReadOnly: true } });
  expect([stopped(1, "0-1-90"), readOnly].map(waitsFor)).toEqual([false, true]);
});

it.each([
  ["file", "db2 rebuild.followed-by-position"],
  ["slave_pos", "db2"],
])("rebuilds a server whose replica is positioned by %s: %s", (positioning, target) => {
  const follower = running(3, "0-1-90", { source: 2, channel: { positioning } });
  const cluster = open([running(1, "0-1-90"), running(2, "0-1-90", connected), follower]);
  expect(cluster.targets("rebuild-from-primary")).toEqual([target, "db3"]);
});

it("refuses to rebuild from a primary whose binary log is in InnoDB", () => {
  const primary = running(1, "0-1-90", { variables: { hasInnodbBinaryLog: true } });
  const { blockers } = open([primary, running(2, "0-1-90", connected)]).plan("rebuild-from-primary", "db2");
  expect(blockers?.map(({ code }) => code)).toEqual(["mysql/rebuild.innodb-binary-log"]);
});

describe("a failover in a set-up from orchestrator's bug reports", () => {
  const withSource = { hasSourceFile: true };

  it("states the loss if a standby master's replication was stopped", () => {
    const standby = running(2, "0-1-80", { source: 1, channel: { receiver: "stopped", applier: "stopped" } });
    const { risk, codes } = open([stopped(1, "0-1-90", withSource), standby]).plan("failover", "db2");
    expect([risk, codes.includes("warning.lacks")]).toEqual(["R3", true]);
  });

  it("may lose data if the receiver had failed, and the primary's log cannot be read", () => {
    const old = stopped(1, "");
    old.readings.storedLogs = refused;
    const channel = { receiver: "stopped", receiverError: { code: 1236, text: "Could not find first log file" } };
    expect(open([old, running(2, "0-1-80", { source: 1, channel })]).plan("failover", "db2").risk).toBe("R3");
  });

  it("says why a replica is left behind without log_slave_updates", () => {
    const options = { source: 1, variables: { logsReplicaUpdates: false } };
    const { codes } = open([stopped(1, "0-1-90"), running(2, "0-1-90", options), running(3, "0-1-80", options)]).plan(
      "failover",
      "db2",
    );
    expect(codes).toContain("needs-purged-logs");
  });

  it("applies the relay log of writable replicas whose appliers are stopped", () => {
    const options = {
      source: 1,
      channel: { applier: "stopped", retrieved: "0-1-90" },
      variables: { isReadOnly: false },
    };
    const { risk, blockers, sql } = open([
      stopped(1, "0-1-90"),
      running(2, "0-1-89", options),
      running(3, "0-1-89", options),
    ]).plan("failover", "db2");
    expect([risk, blockers, sql.includes("START SLAVE SQL_THREAD")]).toEqual(["R2", [], true]);
  });

  it("replaces a primary that had a source outside the cluster", () => {
    const cluster = open([stopped(1, "9-9-5,0-1-90", withSource), running(2, "9-9-5,0-1-90", { source: 1 })]);
    expect([cluster.blockers("failover"), cluster.targets("failover")]).toEqual([[], ["db2"]]);
  });
});

describe("the last primary", () => {
  const remember = (...polls: UntypedValue[][]) =>
    polls.reduce(
      (memory, members) => JSON.parse(JSON.stringify(rememberPrimary(open(members, memory).snapshot).value)),
      null,
    );
  const straggler = running(3, "0-1-80", { source: 1 });
  const healthy = [running(1, "0-1-90"), running(2, "0-1-88", connected), straggler];

  it("is a replica that was promoted with a loss, even if no replica has connected to it", () => {
    const fenced = stopped(1, "0-1-90", { isFenced: true });
    const memory = remember(healthy, [fenced, running(2, "0-1-88,0-2-89"), straggler]);
    expect(open([fenced, stopped(2, "0-1-88,0-2-89"), straggler], memory).targets("start-primary")).toEqual(["db2"]);
  });

  it("is not a replaced primary that returns while its successor is down", () => {
    const replaced = [unreachable(1), running(2, "0-1-88,0-2-95"), straggler];
    expect(remember(healthy, replaced, [running(1, "0-1-90"), unreachable(2), straggler]).member).toBe("db2");
  });
});

describe("a switchover", () => {
  const members = [running(1, "0-1-90"), running(2, "0-1-90", connected), running(3, "0-1-90", connected)];

  it("saves the old primary's role before the promotion, and can be rolled back only while no other server leads", () => {
    const plan = open(members).plan("switchover", "db2");
    expect(plan.titles).toEqual([
      "save-login db2",
      "save-replica-role db1",
      "stop-writes db1",
      "promote db2",
      "repoint db3",
      "attach db1",
      "save-primary-role db2",
    ]);
    for (const { undo } of plan.steps.slice(1, 3))
      expect(undo).toMatchObject({
        preconditions: [{ code: "mysql/holds.no-other-primary" }],
        endedBy: [{ code: "mysql/holds.primary", facts: { member: "db2" } }],
      });
    expect(redact(plan.sql)).toBe(plan.sql);
  });

  it("warns if the old primary's command line makes it writable", () => {
    const { memberConfig } = members[0]!;
    const old = {
      ...members[0],
      memberConfig: { ...memberConfig, settings: { ...memberConfig.settings, launchOptions: "--read-only=0" } },
    };
    expect(open([old, ...members.slice(1)]).plan("switchover", "db2").codes).toContain("warning.role-not-saved");
  });

  it("saves the role of a named instance in its own group, and that of the default instance beside it nowhere", () => {
    const planWith = (launchOptions: string) => {
      const old = running(1, "0-1-90");
      Object.assign(old.memberConfig.settings, { launchOptions });
      Object.assign(old.readings.bootOptions.value, { hasInstanceGroups: true, includeDirectories: ["/etc/my.cnf.d"] });
      return open([old, ...members.slice(1)]).plan("switchover", "db2");
    };
    const { effect } = planWith("--defaults-group-suffix=.shop").steps[1]!;
    expect(effect.kind === "run" && effect.command.argv.slice(-2)).toEqual([
      "/etc/my.cnf.d/zz-evenkeel-shop.cnf",
      expect.stringMatching(/^# BEGIN instance shop, Evenkeel.*\n\[mysqld\.shop\]\nread_only = ON\n/),
    ]);
    expect(planWith("").titles).not.toContain("save-replica-role db1");
    expect(planWith("").codes).toContain("warning.role-not-saved");
  });

  it.each([
    ["running", false],
    ["stopped", true],
  ])("in a pair whose way back is %s erases the target's channel: %s", (receiver, isErased) => {
    const old = running(1, "0-1-90", { source: 2, channel: { receiver }, variables: { isReadOnly: false } });
    const { codes, sql } = open([old, ...members.slice(1)]).plan("switchover", "db2");
    expect([codes.includes("warning.ends-ring"), sql.includes("RESET")]).toEqual([isErased, isErased]);
  });

  it("reads the saved role as the server's account if the SSH user may not", () => {
    const options = { options: { read_only: { value: "ON" } }, files: [], includeDirectories: [], unreadableFiles: [] };
    const bootOptions = read({ ...options, options: {}, unreadableFiles: ["/data/mysqld-auto.cnf"] });
    const check = (readings: object) =>
      checks.startsReadOnly(open([running(1, "0-1-90", { readings })]).snapshot, { member: "db1" });
    expect(check({ bootOptions })?.code).toBe("mysql/would-start-writable");
    expect(check({ bootOptions, ownBootOptions: read(options) })).toBeNull();
  });

  it("gives the old primary the strict read_only of a MariaDB 12 replica, after replication has started", () => {
    const variables = { version: "12.1.2" };
    const planWith = (isSuperReadOnly: true | null) =>
      open([
        running(1, "0-1-90", { variables }),
        running(2, "0-1-90", { ...connected, variables: { ...variables, isSuperReadOnly } }),
      ]).plan("switchover", "db2").sql;
    expect(planWith(true)).toContain("START SLAVE; SET GLOBAL read_only = NO_LOCK_NO_ADMIN");
    expect(planWith(null)).not.toContain("NO_ADMIN");
  });

  it("needs more than SUPER to save a role in MySQL 8", () => {
    const variables = { flavor: "mysql", version: "8.4.2" };
    const readings = { ownAccount: read({ user: "dba", host: "%", privileges: ["SUPER", "RELOAD"] }) };
    const { blockers } = open([
      running(1, "0-1-90", { variables, readings }),
      running(2, "0-1-90", { ...connected, variables }),
    ]).plan("switchover", "db2");
    expect(blockers?.[0]?.facts["privileges"]).toBe("SYSTEM_VARIABLES_ADMIN, PERSIST_RO_VARIABLES_ADMIN");
  });

  it("is refused during a long transaction", () => {
    const old = running(1, "0-1-90", { readings: { longestWrite: read(600) } });
    expect(open([old, ...members.slice(1)]).plan("switchover", "db2").blockers).toEqual([
      { code: "mysql/has-long-write", facts: { member: "db1", ageMs: 600_000 } },
    ]);
  });
});

it("makes only the idle one of two masters read-only", () => {
  const master = (id: number, gtids: string) =>
    running(id, gtids, { source: 3 - id, channel: { receiver: "running" }, variables: { isReadOnly: false } });
  const members = [1, 2].map((id) => ({ ...master(id, "0-1-95"), previous: master(id, "0-1-90").readings }));
  expect(open(members).targets("make-read-only")).toEqual(["db2", "db1 master-is-active"]);
});

it.each([
  ["it still receives them", "db1", "running", "0-1-60,0-2-72", undefined],
  ["it receives them through another server", "db3", "running", "0-1-60,0-2-72", undefined],
  ["its receiver has stopped", "db1", "stopped", "0-1-60,0-2-72", "mysql/has-diverged"],
  ["its source's receiver has stopped", "db3", "stopped", "0-1-60,0-2-72", "mysql/has-diverged"],
  ["it has one of its own too", "db1", "running", "0-2-72,0-1-73", "mysql/has-diverged"],
])(
  "judges a server that shows more of the primary's writes than the primary: %s",
  (_, member, receiver, gtids, code) => {
    const { snapshot } = open([
      running(1, gtids, { source: 2, channel: { receiver } }),
      running(2, "0-1-60,0-2-71"),
      running(3, gtids, { source: 1, channel: { receiver: "running" } }),
    ]);
    expect(checks.notDiverged(snapshot, { member, primary: "db2" })?.code).toBe(code);
  },
);

it.each([
  ["they still flow to it", "running", []],
  ["its source no longer receives them", "stopped", ["warning.discards-relay-log"]],
])("judges a relay log with more of the primary's writes than the primary shows: %s", (_, receiver, expected) => {
  const cluster = open([
    running(1, "0-1-71"),
    running(2, "0-1-71", { source: 1, channel: { receiver } }),
    running(3, "0-1-70", { source: 2, channel: { receiver: "running", retrieved: "0-1-73" } }),
  ]);
  expect(cluster.plan("point-at-primary", "db3").codes).toEqual(expected);
});

it("runs no recovery for asynchronous replication on Galera", () => {
  const cluster = open(
    [1, 2].map((id) => running(id, "0-1-90", { variables: { galera: { name: "g", addresses: [] } } })),
  );
  for (const action of mysqlRecoveries
    .map((one) => one.action.replace("mysql/", ""))
    .filter((one) => !/^(end-session|cancel-statements|switchover|start-cluster|start-member)$|restart|lost/.test(one)))
    expect([cluster.blockers(action), cluster.targets(action)]).toEqual([["no-recovery.galera"], []]);
});

it.each([
  ["0-1-90", "db1"],
  ["0-1-93", "db1 has-diverged"],
])("a former primary at %s is a target for a rejoin as: %s", (gtids, expected) => {
  expect(
    open([stopped(1, gtids, { isFenced: true }), running(2, "0-1-90,0-2-500")]).targets("rejoin-as-replica"),
  ).toEqual([expected]);
});

it("fences a returned primary only if another server has taken over", () => {
  const planFence = (members: UntypedValue[]) => {
    const { find, snapshot } = open(members);
    return find("fence-primary").planDeferredFence!(snapshot, "db1").steps.length;
  };
  expect(planFence([running(1, "0-1-90"), running(2, "0-1-90,0-2-95")])).toBe(2);
  expect(planFence([running(1, "0-1-90"), stopped(2, "0-1-90,0-2-95")])).toBe(2);
  expect(planFence([running(1, "0-1-90"), running(2, "0-1-91", connected)])).toBe(0);
  expect(planFence([running(1, "0-1-90", { source: 2 }), running(2, "0-1-90,0-2-95")])).toBe(0);
});

const uuid = "b61947b2-0166-11f2-854a-02fc00000001";

it.each([
  ["0-1-105", "0-1-100,0-2-200", 5],
  ["0-1-100,0-2-110", "0-2-50,0-1-100", 10],
  ["0-9-50,0-1-100", "0-1-100", 0],
  ["0-1-100,1-1-7", "0-1-100", 7],
  [`${uuid}:1-20`, `${uuid}:1-5:8-19`, 3],
])("counts the transactions of %s that %s lacks", (gtids, held, count) => {
  expect(countExtraTransactions(gtids, held)).toBe(count);
});

it("of two read-only masters, only the one with every transaction may become the primary", () => {
  const cluster = open([running(1, "0-1-90", { source: 2 }), running(2, "0-1-85", { source: 1 })]);
  expect(cluster.targets("start-primary")).toEqual(["db1", "db2 is-behind"]);
  expect(cluster.plan("start-primary", "db1").titles[0]).toBe("make-writable db1");
});

it.each([
  ["waits an hour for a replica that it lacks", 3_600_000, 0, "kill-waiting"],
  ["gives up waiting after ten seconds", 10_000, 0, "stop"],
  ["has its replica", 3_600_000, 1, "stop"],
])("fences a master whose applier %s", (_, timeoutMs, replicaCount, step) => {
  const master = running(1, "0-1-90", {
    source: 2,
    variables: { isReadOnly: false, semiSyncSource: { ...semiSync, timeoutMs } },
    readings: { status: read({ semiSyncSource: { replicaCount } }) },
  });
  const [server] = open([master, running(2, "0-1-90")]).snapshot.servers;
  const { title, effect } = buildFinalStopStep(server, []);
  expect([title.code, JSON.stringify(effect).includes("-KILL")]).toEqual([`mysql/step.${step}`, step !== "stop"]);
});
