// States that the lab cannot produce on demand, made by editing recordings of real clusters.
import { describe, expect, it } from "vitest";
import { listExitedMembers } from "../../../../contract/logic/exit-cause";
import { listDownMembers } from "../../../../contract/logic/findings";
import { mysql } from "../../../../main/engines/mysql";
import { editCase, explainLogLine, listFindingLevels, readAdvice } from "../../../support/field-cases";

const edit = (name: string, who: string, probe: string, change: (raw: string) => string) =>
  editCase(mysql, name, (raw, asked, member) => (asked === probe && member === who ? change(raw) : raw));
const setValue = (name: string, value: string) => (raw: string) =>
  raw.replace(new RegExp(`("Variable_name":"${name}","Value":")[^"]*`), `$1${value}`);
const addValue = (name: string, value: string) => (raw: string) =>
  JSON.stringify([...JSON.parse(raw), { Variable_name: name, Value: value }]);
const buildMariadbGtids = (state: string, replicaPosition: string, binlogPosition = state.split(",").at(-1)) =>
  JSON.stringify([{ gtid_binlog_pos: binlogPosition, gtid_binlog_state: state, gtid_slave_pos: replicaPosition }]);
const sqlProbes = ["variables", "channels", "gtids", "sessions", "status"];

describe("errant transactions in MariaDB", () => {
  const assess = (primary: string, replica: string) =>
    listFindingLevels(
      editCase(mysql, "healthy")
        .answer(/^ma1$/, "gtids", primary)
        .answer(/^ma[23]$/, "gtids", buildMariadbGtids("0-171-900", "0-171-900"))
        .answer(/^ma3$/, "gtids", replica)
        .assess(),
    );

  it("are not reported for a replica that was read after a later write", () => {
    expect(assess(buildMariadbGtids("0-171-900", ""), buildMariadbGtids("0-171-905", "0-171-905"))).toEqual([]);
  });

  it("are not reported for an earlier primary that only the replica remembers", () => {
    expect(assess(buildMariadbGtids("0-171-900", ""), buildMariadbGtids("0-7-50,0-171-900", "0-171-900"))).toEqual([]);
  });

  it("are reported although the primary has since passed their sequence number", () => {
    expect(assess(buildMariadbGtids("0-171-900", ""), buildMariadbGtids("0-173-850,0-171-900", "0-171-900"))).toEqual([
      "degraded mysql/ErrantTransactions",
    ]);
  });
});

it.each([...sqlProbes, "binaryLog", "historyLength"])(
  "is not green if the reading %s of the primary fails",
  (probe) => {
    const seen = editCase(mysql, "healthy").fail(/^ma1$/, [probe], "wire/statement-failed").assess();
    expect(seen.level).toBe("unknown");
  },
);

it("names the GRANT that a monitoring account lacks", () => {
  const seen = editCase(mysql, "healthy-mysql-8")
    .fail(/^my2$/, ["channels"], "wire/permission-denied")
    .answer(/^my2$/, "account", '[{"account":"o\'brien@10.%"}]')
    .assess();
  expect(seen.findings.map(({ reason }) => reason?.facts["grant"])).toEqual([
    "GRANT PROCESS, REPLICATION CLIENT ON *.* TO 'o''brien'@'10.%';",
  ]);
});

it("reports ConnectionsUsedUp for the server's limit, but not for the limit of Evenkeel's own account", () => {
  const assess = (code: string) =>
    listFindingLevels(editCase(mysql, "healthy").fail(/^ma1$/, sqlProbes, "wire/too-many-clients", { code }).assess());
  expect(assess("1040")).toContain("critical mysql/ConnectionsUsedUp");
  expect(assess("1226")).not.toContain("critical mysql/ConnectionsUsedUp");
});

it("reports KeepsRestarting if two polls see different young processes", () => {
  const buildLiveness = (pid: number) => `process ${pid} (mariadbd) S ${"0 ".repeat(18)}9900 0\nuptime 100.00 100.00\n`;
  const seen = editCase(mysql, "healthy")
    .answer(/^ma3$/, "liveness", buildLiveness(7))
    .persist(/^ma3$/, "liveness", 5_000)
    .answer(/^ma3$/, "liveness", buildLiveness(8))
    .assess();
  expect(listFindingLevels(seen)).toEqual(["degraded mysql/KeepsRestarting"]);
});

it("reports a long undo history", () => {
  const seen = editCase(mysql, "healthy").answer(/^ma1$/, "historyLength", '[{"history_length":"2000000"}]').assess();
  expect(listFindingLevels(seen)).toEqual(["watch mysql/UndoHistoryLong"]);
});

it("reports different release series, but not different patch releases", () => {
  const assess = (version: string) =>
    listFindingLevels(edit("healthy", "ma3", "variables", setValue("version", version)).assess());
  expect([assess("10.11.2-MariaDB"), assess("11.4.5-MariaDB-log")]).toEqual([[], ["watch mysql/VersionsDiffer"]]);
});

it("takes MariaDB 12's new values of read_only for read-only", () => {
  expect(
    listFindingLevels(edit("healthy", "ma3", "variables", setValue("read_only", "NO_LOCK_NO_ADMIN")).assess()),
  ).toEqual([]);
});

it("reports a replica that still receives, but lacks what its source had a poll ago", () => {
  const moved = (raw: string) => raw.replace(/"Read_Master_Log_Pos":"\d+"/, '"Read_Master_Log_Pos":"5"');
  const recorded: Record<string, string> = {};
  const seen = editCase(mysql, "replica-silent", (raw, probe, member) => (recorded[`${member} ${probe}`] = raw))
    .persist(/^ma1$/, "gtids", 15_000)
    .answer(/^ma3$/, "channels", moved(recorded["ma3 channels"]!))
    .assess();
  expect(listFindingLevels(seen)).toEqual(["watch mysql/ReceiverBehind"]);
});

it("finds a source behind a virtual address by its identity", () => {
  const seen = edit("healthy-mysql-8", "my3", "channels", (raw) =>
    raw.replace(/"Source_Host":"[^"]+"/, '"Source_Host":"db.example"'),
  ).assess();
  expect(listFindingLevels(seen)).toEqual([]);
});

it("says that the replicas have lost an unreachable primary too, without calling it down", () => {
  const seen = editCase(mysql, "leader-killed")
    .fail(/^ma1$/, [...sqlProbes, "liveness"], "ssh/deadline")
    .assess();
  expect(listFindingLevels(seen)).toContain("unknown mysql/NoPrimary");
  expect(seen.findings.find(({ code }) => code === "mysql/NoPrimary")?.facts["witness"]).toBe("mysql/witness.lost");
});

it("keeps the statement that failed, with its data, out of the finding", () => {
  const error = `"Last_SQL_Error":"Error 'Duplicate entry' on query. Default database: ''. Query: 'INSERT INTO t VALUES (4711)'"`;
  const seen = edit("threads-stopped", "ma3", "channels", (raw) =>
    raw.replace(/"Last_SQL_Error":"[^"]*"/, error),
  ).assess();
  expect(readAdvice(seen)).toContain("Duplicate entry");
  expect(readAdvice(seen)).not.toContain("4711");
});

it("counts a Galera arbitrator as a voter", () => {
  const withArbitrator = (raw: string) => raw.replace(/("wsrep_incoming_addresses","Value":")[^"]*/, "$1AUTO,AUTO,");
  const seen = editCase(mysql, "healthy-galera", withArbitrator)
    .keep(/^ga[12]$/)
    .assess();
  expect([listFindingLevels(seen), seen.tolerances[0]?.tolerates]).toEqual([[], 1]);
});

it("reports a group member whose queue makes the group slow down", () => {
  const queued = (raw: string) => raw.replaceAll(/("COUNT_TRANSACTIONS_REMOTE_IN_APPLIER_QUEUE":")\d+/g, "$130000");
  const seen = edit("healthy-group", "gr3", "groupMembers", queued).assess();
  expect(seen.findings.map(({ code, facts }) => [code, facts["members"]])).toEqual([["mysql/FlowControl", "gr3"]]);
});

it.each([
  [
    "2026-11-24T10:58:12.345678Z 0 [System] [MY-010931] [Server] /usr/sbin/mysqld: ready for connections.",
    "2026-11-24T10:58:12.345Z",
    "ready",
  ],
  [
    "2026-11-24  9:58:12 31 [Warning] Timeout waiting for reply of binlog (file: binlog.000002, pos: 900)",
    "2026-11-24T09:58:12",
    "fell-back",
  ],
])("explains the log line %s", (line, time, name) => {
  expect([mysql.open(({ health }) => health.logs?.parseTime(line)), explainLogLine(mysql, line)]).toEqual([
    time,
    `mysql/log.${name}`,
  ]);
});

it("does not wait for transactions that were added to the source's gtid_purged, which no replica is sent", () => {
  const added = "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-5,";
  const seen = edit("healthy-mysql-8", "my1", "gtids", (raw) =>
    raw.replaceAll(/(?<="gtid_(?:executed|purged)":")/g, added),
  )
    .persist(/^my1$/, "gtids", 15_000)
    .assess();
  expect(listFindingLevels(seen)).toEqual([]);
});

it("takes a writable server that is alone and outside its former group for a primary", () => {
  const offline = '[{"MEMBER_ID":"","MEMBER_HOST":"","MEMBER_PORT":null,"MEMBER_STATE":"OFFLINE"}]';
  const { members } = editCase(mysql, "healthy-group").keep(/^gr1$/).answer(/^gr1$/, "groupMembers", offline).assess();
  expect(members[0]?.role).toMatchObject({ value: "mysql/role.primary" });
});

it("does not list a replica as down because a replication thread has stopped", () => {
  const { findings } = editCase(mysql, "leader-killed").assess();
  expect([listDownMembers(findings), listExitedMembers(findings)]).toEqual([["ma1"], ["ma1"]]);
  expect(listDownMembers(editCase(mysql, "threads-stopped").assess().findings)).toEqual([]);
});

it.each([
  ["healthy", "ma1", "innodb_force_recovery", "4", "degraded"],
  ["healthy", "ma1", "innodb_force_recovery", "5", "critical"],
  ["healthy", "ma1", "innodb_read_only", "ON", "critical"],
  ["healthy-mysql-8", "my2", "innodb_force_recovery", "1", "degraded"],
])("in %s, reports %s with %s = %s as %s", (name, member, variable, value, level) => {
  const seen = edit(name, member, "variables", addValue(variable, value)).assess();
  expect(listFindingLevels(seen)).toEqual([`${level} mysql/InnodbRestricted`]);
});

it("reports offline mode as critical on the only writer of a group", () => {
  const assess = (member: string) =>
    listFindingLevels(edit("healthy-group", member, "variables", setValue("offline_mode", "ON")).assess());
  expect([assess("gr1"), assess("gr2")]).toEqual([["critical mysql/OfflineMode"], ["watch mysql/OfflineMode"]]);
});

it("reports a Galera member whose replication has been turned off", () => {
  const seen = edit("healthy-galera", "ga3", "variables", setValue("wsrep_on", "OFF")).assess();
  expect(listFindingLevels(seen)).toContain("critical mysql/WriterOutsideCluster");
});

it.each([
  ["healthy-mysql-8", /^my1$/, "Waiting for backup lock", []],
  ["healthy-mysql-8", /^my1$/, "Waiting for binlog lock", ["critical mysql/WritesLocked"]],
  ["healthy", /^ma1$/, "Waiting for backup lock", ["critical mysql/WritesLocked"]],
])("tells whether a lock blocks all writes: %s, %s, %s", (name, primary, state, expected) => {
  const sessions = JSON.stringify([{ reader: null, state, waiting: "1", longest_seconds: "20" }]);
  const seen = editCase(mysql, name).answer(primary, "sessions", sessions).persist(primary, "sessions", 5_000).assess();
  expect(listFindingLevels(seen)).toEqual(expected);
});

it("says that the replicas of an idle, unreachable primary still report a connection", () => {
  const seen = editCase(mysql, "healthy-mysql-8")
    .fail(/^my1$/, [...sqlProbes, "liveness"], "ssh/deadline")
    .assess();
  expect(seen.findings.find(({ code }) => code === "mysql/NoPrimary")?.facts).toMatchObject({
    witness: "mysql/witness.connected",
    replicas: "my2, my3",
  });
});

it("does not ask for sync_binlog if InnoDB keeps the binary log", () => {
  const assess = (engine: string) =>
    listFindingLevels(
      edit("healthy", "ma1", "variables", (raw) =>
        addValue("binlog_storage_engine", engine)(setValue("sync_binlog", "0")(raw)),
      ).assess(),
    );
  expect([assess(""), assess("innodb")]).toEqual([["watch mysql/CommitsNotDurable"], []]);
});

it.each(["5.7.44-48-log", "8.0.36-28", "8.4.11-11"])("takes Percona Server %s for a supported MySQL", (version) => {
  const seen = editCase(mysql, "healthy-mysql-8", setValue("version", version)).assess();
  const shown = seen.members[0]?.figures.find(({ name }) => name === "mysql/figure.version")?.figure;
  expect([listFindingLevels(seen), shown]).toMatchObject([[], { value: `MySQL ${version.split("-")[0]}` }]);
});

it.each([
  ["galera-member-cut-off", "writable", [true, true, false]],
  ["healthy", "adminWritable", [true, true, true]],
  ["healthy-mysql-8", "adminWritable", [true, false, false]],
])("shows who can write in %s: %s", (name, column, expected) => {
  const table = editCase(mysql, name).assess().consistency.tables.at(-1)!;
  const at = table.columns.findIndex((one) => one.name === `mysql/column.${column}`);
  expect(table.rows.map(({ cells }) => cells[at])).toMatchObject(expected.map((value) => ({ value })));
});

it.each([
  ["[ERROR] InnoDB: The data file './ibtmp1' is not a regular file.", "mysql/log.fenced"],
  [
    "[ERROR] [MY-012272] [InnoDB] The innodb_temporary data file 'ibtmp1' is not a regular InnoDB data file.",
    "mysql/log.fenced",
  ],
  ["[ERROR] [MY-010020] [Server] Data Dictionary initialization failed.", undefined],
  ["[ERROR] [MY-013129] [Server] MY-001158 - Got an error reading communication packets", "mysql/log.client-lost"],
])("does not take the fence or a lost client for damage: %s", (line, code) => {
  expect(explainLogLine(mysql, line)).toBe(code);
});

it("does not advise starting a server that it has fenced", () => {
  const advise = (files: string) =>
    readAdvice(editCase(mysql, "replica-stopped").answer(/^ma3$/, "dataFiles", `${files}innodb\nend\n`).assess());
  expect(advise("")).toContain("then start the server");
  expect(advise("fenced\n")).toContain("Evenkeel fenced this former primary");
});

it.each([
  ["4.10", "probe/just-started"],
  ["600.00", "mysql/not-listening"],
])("says that a server whose process runs but does not listen may be starting, at uptime %s", (uptime, expected) => {
  const age = (raw: string, probe: string) =>
    probe === "liveness" ? raw.replace(/uptime \S+/, `uptime ${uptime}`) : raw;
  const { findings } = editCase(mysql, "healthy", age).fail(/^ma3$/, sqlProbes, "ssh/dial-refused").assess();
  expect(findings.map(({ code, reason }) => [code, reason?.code])).toEqual([["mysql/ServerNotRead", expected]]);
});

it.each([
  ["slave_skip_errors", "ALL"],
  ["slave_exec_mode", "IDEMPOTENT"],
  ["sql_slave_skip_counter", "2"],
])("reports a replica with %s = %s, and does not count it", (name, value) => {
  const seen = edit("healthy", "ma3", "variables", addValue(name, value)).assess();
  expect([listFindingLevels(seen), seen.tolerances[0]?.tolerates]).toEqual([["watch mysql/ConflictsHidden"], 1]);
});

it("reports a server that can prepare no more statements", () => {
  const seen = editCase(mysql, "healthy", (raw, probe, member) =>
    member === "ma1" && ["variables", "status"].includes(probe)
      ? addValue(probe === "status" ? "Prepared_stmt_count" : "max_prepared_stmt_count", "50")(raw)
      : raw,
  ).assess();
  expect(listFindingLevels(seen)).toEqual(["degraded mysql/PreparedStatementsUsedUp"]);
});

it("counts no replica below one that filters", () => {
  const seen = edit("healthy-cascade", "ma2", "channels", (raw) =>
    raw.replace('"Replicate_Do_DB":"', "$&shop"),
  ).assess();
  expect(seen.tolerances[0]?.tolerates).toBe(0);
});

it("weighs Galera's votes", () => {
  const { tolerances, ifGone } = editCase(mysql, "healthy-galera")
    .answer(/^ga1$/, "voteWeight", '[{"weight":"3"}]')
    .assess();
  expect([tolerances[0]?.tolerates, ifGone.map(({ level }) => level)]).toEqual([0, ["critical", "ok", "ok"]]);
});

it("reports the stopped applier of a second master, and no split brain", () => {
  const seen = edit("writable-ring", "ma2", "channels", (raw) =>
    raw.replace('"Slave_SQL_Running":"Yes', '"Slave_SQL_Running":"No'),
  ).assess();
  expect(listFindingLevels(seen).toSorted()).toEqual(["degraded mysql/ApplierStopped", "watch mysql/WritableRing"]);
});

it("keeps a group whose members are all offline, although it has an asynchronous replica", () => {
  let channels = "";
  edit("healthy-mysql-8", "my3", "channels", (raw) => (channels = raw));
  const seen = editCase(mysql, "healthy-group", setValue("read_only", "ON"))
    .answer(/^gr/, "groupMembers", '[{"MEMBER_ID":"","MEMBER_HOST":"","MEMBER_PORT":null,"MEMBER_STATE":"OFFLINE"}]')
    .answer(/^gr3$/, "channels", channels)
    .set(/^gr3$/, { clustering: "" })
    .assess();
  expect(listFindingLevels(seen)).toContain("critical mysql/NoQuorum");
  expect(readAdvice(seen)).toContain("bootstrap");
});

it.each([
  ["Do", "lab", 2],
  ["Do", "shop", 0],
  ["Ignore", "mysql,test", 2],
  ["Ignore", "lab", 0],
])("with Binlog_%s_DB=%s and only the database lab, tolerates %i failures", (kind, names, count) => {
  const seen = editCase(mysql, "healthy-compared", (raw) =>
    raw.replace(`"Binlog_${kind}_DB":"`, `$&${names}`),
  ).assess();
  expect([listFindingLevels(seen), seen.tolerances[0]?.tolerates]).toEqual([
    count === 0 ? ["watch safety/SuccessorLacksData"] : [],
    count,
  ]);
});

it("reports a replica below one that passes nothing on", () => {
  const seen = edit("healthy-cascade", "ma2", "variables", setValue("log_slave_updates", "OFF")).assess();
  expect(listFindingLevels(seen)).toContain("degraded mysql/SourceDoesNotForward");
});

it("shows the active side of a pair, and each direction", () => {
  const seen = edit("writable-ring", "ma2", "channels", (raw) =>
    raw.replace('SQL_Running":"Yes', 'SQL_Running":"No'),
  ).assess();
  const describeSide = (name: string) =>
    seen.members
      .find(({ member }) => member === name)
      ?.figures.slice(0, 2)
      .map(({ figure }) => figure.state === "known" && figure.value);
  expect(["ma1", "ma2"].map(describeSide)).toEqual([
    ["mysql/pair.active", "mysql/pair.replicating"],
    ["mysql/pair.writable-standby", "mysql/pair.not-applying"],
  ]);
});

it.each([
  ["10000", "degraded"],
  ["3600000", "critical"],
])("an idle primary without semi-synchronous replicas and with a timeout of %s ms is %s", (timeoutMs, level) => {
  const seen = editCase(mysql, "healthy", (raw) =>
    setValue("rpl_semi_sync_master_timeout", timeoutMs)(setValue("Rpl_semi_sync_master_clients", "0")(raw)),
  );
  expect(listFindingLevels(seen.assess())).toContain(`${level} mysql/SemiSyncReplicasMissing`);
});
