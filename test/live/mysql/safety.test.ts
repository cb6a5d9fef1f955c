import { describe, expect, it } from "vitest";
import { mysql } from "../../../main/engines/mysql";
import { mariadbOptionFile } from "../../../tools/lab/clusters/mariadb";
import { mysqlOptionFile } from "../../../tools/lab/clusters/mysql";
import { buildInsertRowsSql, buildMysqlCommand, mysqlLogins } from "../../../tools/lab/clusters/mysql-host";
import { listAvailableTargets } from "../../../tools/lab/console";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { findFacts } from "../mysql-monitoring";
import { createCaseRecorder } from "../record-case";
import { mariadb, mysql8, startRecoveryCluster, removeLogReaderScript } from "./recovery-cluster";

const why = checkLabRequirements();

describe.skipIf(why !== null)(`MySQL's safety rules ${why ?? ""}`, { timeout: 400_000 }, () => {
  it("live: mysql / switchover: a pair of masters gets a standby, and keeps both directions", async () => {
    const [first, second] = mysql8.hosts;
    const { lab, sql, recover, startWriter, untilOffered, untilHealthy, readStatus } =
      await startRecoveryCluster(mysql8);
    const { user, password } = mysqlLogins.replication;
    await sql(
      first,
      `${mysql8.changeSource} source_host = '${lab.host(second).address}', source_user = '${user}', source_password = '${password}',
source_auto_position = 1, get_source_public_key = 1; START REPLICA`,
    );
    await sql(second, "SET GLOBAL read_only = OFF");
    await untilOffered("make-read-only", second);
    await recover("make-read-only", second);
    const writer = startWriter();
    await writer.untilWrittenOn(first);
    await recover("switchover", second);
    await writer.untilWrittenOn(second);
    await writer.finish([first, second]);
    await untilHealthy();
    expect(await readStatus(second, "REPLICA_IO_Running")).toBe("Yes");
  });

  it("live: mysql / restart-server: refuses valid options that would cost the server its data, clients or replicas", async () => {
    const [first, second] = mysql8.hosts;
    const { lab, console, describePlan } = await startRecoveryCluster(mysql8);
    const file = mysqlOptionFile;
    const intact = await describePlan("restart-server", first);
    const peerId = (await lab.run(second, `sed -n 's/^server_id = //p' ${file}`)).trim();
    await lab.run(first, `cp ${file} /root/intact`);
    for (const [edit, expected] of [
      ["$a max_connections = 90", null],
      ["$a port = 3306", null],
      ["$a datadir = /srv/new", /setting-changed.*srv.new/],
      ["$a innodb_page_size = 32k", /setting-changed.*32768/],
      ["$a port = 3307", /setting-disrupts.*port = 3307/],
      ["$a bind-address = 127.0.0.1", /setting-disrupts.*bind_address/],
      ["$a skip-networking", /setting-disrupts.*skip_networking/],
      ["$a innodb_force_recovery = 4", /setting-disrupts.*innodb_force_recovery/],
      ["$a skip-log-bin", /setting-disrupts.*log_bin = OFF/],
      [`$a server_id = ${peerId}`, /setting-disrupts.*server_id/],
      ["/^gtid_mode/d", /setting-disrupts.*= OFF/],
      ["$a ssl_cert = /etc/absent.pem", /file-missing.*absent.pem/],
      ["$a tmpdir = /tmp:/srv/absent", /file-missing.*srv.absent/],
    ] as const) {
      await lab.run(first, `sed '${edit}' /root/intact >${file}`);
      if (expected === null) expect.soft(await describePlan("restart-server", first), edit).toEqual(intact);
      else
        expect
          .soft(JSON.stringify((await console.plan("mysql/restart-server", first)).objections), edit)
          .toMatch(expected);
    }
    expect(intact[0]).toBe("R2");
  });

  it("live: mysql / end-session: sees bad options, differences, lock queues and backups, and still fails over", () =>
    failOverAmidLocks(mysql8));

  it("live: mysql / end-session: does the same on MariaDB", { tags: ["recording"] }, () => failOverAmidLocks(mariadb));
});

async function failOverAmidLocks(flavor) {
  const { unit, replica, source } = flavor;
  const [first, second, third] = flavor.hosts;
  const isMysql = flavor === mysql8;
  const cluster = await startRecoveryCluster(flavor);
  const { lab, console, sql, until, untilSql, untilOffered, describePlan, recover } = cluster;
  const record = createCaseRecorder(mysql, isMysql ? "MySQL 8.4" : "MariaDB 10.11", () => cluster, "recovery");
  const startSession = (host: string, statements: string) =>
    lab.run(host, `systemd-run --quiet --collect ${buildMysqlCommand(statements)}`);
  /** Runs statements in a session that then stays open, and returns its ID. */
  const hold = async (host: string, name: string, statements: string) => {
    await startSession(host, `${statements}; DO GET_LOCK('${name}', 0); DO SLEEP(400)`);
    await untilSql(host, `SELECT IS_FREE_LOCK('${name}')`, "0");
    return sql(host, `SELECT IS_USED_LOCK('${name}')`);
  };
  if (isMysql) await record("healthy-compared", "Nothing was changed.");

  await sql(first, `CREATE TABLE lab.other (n INT PRIMARY KEY); ${buildInsertRowsSql(1)}`);
  const rowHolder = await hold(first, "row", "BEGIN; UPDATE lab.t SET note = 'forgotten'");
  const tableHolder = await hold(first, "table", "BEGIN; SELECT * FROM lab.other");
  await startSession(first, "SET innodb_lock_wait_timeout = 400; UPDATE lab.t SET note = 'waited'");
  await startSession(first, "ALTER TABLE lab.other ADD COLUMN x INT");

  const file = isMysql ? mysqlOptionFile : mariadbOptionFile;
  await lab.run(third, `printf 'validate_password.length = 8\\nmax_conections = 5\\n' >>${file}`);
  expect
    .soft(await console.plan("mysql/restart-server", third))
    .toMatchObject({ objections: [{ code: "mysql/options-invalid", facts: { problem: "max_conections" } }] });
  await lab.run(third, `sed -i /max_conections/d ${file}`);
  expect.soft(await describePlan("restart-server", third)).toEqual(["R2"]);

  await until((now) => findFacts(now, "LockQueue")?.["count"] === 2);
  if (isMysql) await record("lock-queue", "Two open transactions block an UPDATE and an ALTER TABLE.");
  await recover("end-session", `${first}/${rowHolder}`);
  await untilSql(first, "SELECT note FROM lab.t", "waited");
  expect.soft(findFacts(await console.read(), "LockQueue")?.["sessions"]).toContain(`${tableHolder} (root@localhost)`);
  await (isMysql ? recover("end-session", `${first}/${tableHolder}`) : sql(first, `KILL ${tableHolder}`));

  await sql(second, "SET GLOBAL max_connections = 100, event_scheduler = OFF");
  const alterApp = (change: string) =>
    sql(
      second,
      `${isMysql ? "SET GLOBAL super_read_only = OFF;" : ""} SET sql_log_bin = 0; ALTER USER app ACCOUNT ${change};
          ${isMysql ? "SET GLOBAL super_read_only = ON" : ""}`,
    );
  await alterApp("LOCK");
  expect.soft(await describePlan("switchover", second)).toContain("mysql/differs.locked-accounts");
  await alterApp("UNLOCK");
  await sql(
    first,
    `SET GLOBAL event_scheduler = ON; CREATE EVENT lab.tick ON SCHEDULE EVERY 1 DAY DO DO 0; SET sql_log_bin = 0; CREATE USER shop`,
  );
  await untilSql(third, "SELECT COUNT(*) FROM information_schema.EVENTS", "1");
  expect
    .soft(await describePlan("switchover", second))
    .toEqual(expect.arrayContaining(["R2", "mysql/differs.setting", "mysql/differs.accounts"]));

  const lock = isMysql ? "LOCK INSTANCE FOR BACKUP" : "FLUSH TABLES WITH READ LOCK";
  await hold(second, "backup", lock);
  expect
    .soft(await describePlan("switchover", second))
    .toEqual([isMysql ? "mysql/backup-lock.held" : "mysql/backup-lock.holder-unknown"]);
  // The failover takes the primary's settings from this last routine poll.
  const seen = await console.read();
  if (isMysql) expect.soft(listAvailableTargets(seen, "mysql/switchover")).toEqual([third]);
  if (!isMysql) await sql(third, "INSTALL SONAME 'metadata_lock_info'");
  const backup = await hold(third, "backup", isMysql ? lock : "BACKUP STAGE START");
  expect.soft(await describePlan("switchover", third)).toEqual(["mysql/backup-lock.held"]);
  // Only MySQL can repoint a replica during its backup.
  if (!isMysql) await sql(third, `KILL ${backup}`);

  await sql(first, `SET GLOBAL rpl_semi_sync_${source}_timeout = 100`);
  for (const host of [second, third]) await sql(host, `STOP ${replica} IO_THREAD`);
  await sql(first, buildInsertRowsSql(2, 4));
  await lab.run(first, removeLogReaderScript);
  await lab.faults.kill(first, unit);
  for (const host of [second, third]) await sql(host, `START ${replica} IO_THREAD`);
  await untilOffered("failover", second);
  if (!isMysql)
    await record(
      "commits-unsent",
      "The primary was killed with three commits that no replica had. A backup is running.",
    );
  expect.soft(await console.plan("mysql/failover", second)).toMatchObject({
    plan: {
      risk: "R3",
      effects: expect.arrayContaining([expect.objectContaining({ kind: "known-loss", lostBytes: expect.any(Number) })]),
    },
  });
  // The account `shop` exists only on the old primary.
  await recover("failover", second, "recovery/done-refuses-clients");
  await sql(second, buildInsertRowsSql(5));
  await untilSql(third, "SELECT MAX(n) FROM lab.t", "5");
  expect(await sql(second, "SELECT @@event_scheduler")).toBe("ON");
  await until((now) => findFacts(now, "EventsIdle")?.["events"] === "lab.tick");
}
