import { describe, expect, it } from "vitest";
import { findSavedWrites } from "../../../contract/logic/saved-writes";
import { buildInsertRowsSql, mysqlLogins } from "../../../tools/lab/clusters/mysql-host";
import { summarizeRun } from "../../../tools/lab/console";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { mariadb, startRecoveryCluster, removeLogReaderScript } from "./recovery-cluster";

const why = checkLabRequirements();
const { unit } = mariadb;
const [first, second, third] = mariadb.hosts;
const checksum = "CHECKSUM TABLE lab.t";

describe.skipIf(why !== null)(`MySQL recoveries on MariaDB ${why ?? ""}`, { timeout: 400_000 }, () => {
  it(
    "live: mysql / switchover: loses no row, keeps the settings, and the roles survive a reboot",
    { tags: ["core"] },
    async () => {
      const { sql, recover, reboot, startWriter, untilHealthy, untilSql, readStatus } =
        await startRecoveryCluster(mariadb);
      await sql(
        first,
        "SET GLOBAL event_scheduler = ON; CREATE EVENT lab.purge_old ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY DO DELETE FROM lab.t WHERE n < 0",
      );
      await sql(first, "SET GLOBAL rpl_semi_sync_master_timeout = 45000");
      await sql(third, `STOP SLAVE; CHANGE MASTER TO master_heartbeat_period = 2.5; START SLAVE`);
      await untilSql(second, "SELECT COUNT(*) FROM information_schema.EVENTS", "1");
      const writer = startWriter();
      await writer.untilWrittenOn(first);
      await recover("switchover", second);
      await writer.untilWrittenOn(second);
      await writer.finish([first, second]);
      await untilSql(first, "SELECT STATUS LIKE '%SIDE_DISABLED' FROM information_schema.EVENTS", "1");
      expect(await sql(second, "SELECT STATUS FROM information_schema.EVENTS")).toBe("ENABLED");
      const heartbeat =
        "SELECT VARIABLE_VALUE = 2.5 FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'SLAVE_HEARTBEAT_PERIOD'";
      expect(await sql(third, heartbeat)).toBe("1");

      await Promise.all([reboot(first), reboot(second)]);
      const role = `SELECT @@read_only + 0, @@rpl_semi_sync_master_enabled + 0`;
      await untilSql(first, role, "1\t0");
      await untilSql(second, `${role}, @@rpl_semi_sync_master_timeout`, "0\t1\t45000");
      expect(await readStatus(second, `master_Host`)).toBeUndefined();
      await untilHealthy();
      await recover("switchover", first);
      await sql(first, buildInsertRowsSql(1));
      await untilSql(second, checksum, await sql(first, checksum));
    },
  );

  it(
    "live: mysql / failover: applies the relay log of stopped threads, and the old primary stays down across a reboot",
    { tags: ["core"] },
    async () => {
      const { lab, sql, recover, reboot, startWriter, untilOffered, untilHealthy, untilSql, describePlan } =
        await startRecoveryCluster(mariadb);
      const writer = startWriter();
      await writer.untilWrittenOn(first);
      await sql(third, "STOP SLAVE IO_THREAD");
      await sql(second, "STOP SLAVE SQL_THREAD");
      // These rows are acknowledged, and are only in the relay log of the second server.
      await writer.untilWrittenOn(first);
      await writer.finish([first]);
      const before = await sql(first, checksum);
      await lab.faults.kill(first, unit);
      await sql(second, "STOP SLAVE");
      await untilOffered("failover", second);
      expect(await describePlan("failover", third)).toEqual(["mysql/is-behind"]);
      await recover("failover", second);
      expect(await sql(second, checksum)).toBe(before);

      await recover("start-replication", third);
      await reboot(first);
      expect((await lab.attempt(first, `systemctl start ${unit}`)).code).not.toBe(0);
      await lab.attempt(first, `systemctl stop ${unit}; systemctl reset-failed ${unit}`);
      await untilOffered("rejoin-as-replica", first);
      await recover("rejoin-as-replica", first);
      await sql(second, buildInsertRowsSql(1));
      for (const host of [first, third]) await untilSql(host, checksum, await sql(second, checksum));
      await untilHealthy();
    },
  );

  it("live: mysql / rebuild-from-primary: an old primary with transactions of its own cannot rejoin, and keeps its old data", async () => {
    const { lab, console, sql, recover, untilOffered, untilHealthy, untilSql, describePlan } =
      await startRecoveryCluster(mariadb);
    await sql(first, `${buildInsertRowsSql(1, 5)} SET GLOBAL rpl_semi_sync_master_timeout = 100`);
    await untilSql(third, "SELECT COUNT(*) FROM lab.t", "5");
    await untilSql(second, "SELECT COUNT(*) FROM lab.t", "5");
    for (const host of [second, third]) await sql(host, "STOP SLAVE IO_THREAD");
    await sql(first, buildInsertRowsSql(6, 8));
    await lab.run(first, removeLogReaderScript);
    await lab.faults.kill(first, unit);
    await sql(third, "START SLAVE IO_THREAD");
    // Only the old primary's binary log can show the three transactions.
    await console.restart();
    await untilOffered("failover", second);
    const lacks = { code: "mysql/warning.lacks", facts: { member: second, other: first, count: 3 } };
    expect(await console.plan("mysql/failover", second)).toMatchObject({
      plan: { risk: "R3", warnings: expect.arrayContaining([expect.objectContaining(lacks)]) },
    });
    await recover("failover", second);
    await sql(second, buildInsertRowsSql(101, 110));
    expect(await describePlan("rejoin-as-replica", first)).toEqual(["mysql/has-diverged"]);
    const { path } = findSavedWrites([await recover("save-lost-commits", first)], first).facts;
    await lab.run(first, `zgrep -q 'INSERT INTO lab.t' ${path}`);

    await sql(second, "CREATE TABLE lab.history (n INT PRIMARY KEY) WITH SYSTEM VERSIONING");
    expect(await describePlan("rebuild-from-primary", first)).toEqual(["mysql/rebuild.versioned-tables"]);
    await sql(second, "DROP TABLE lab.history");

    await recover("rebuild-from-primary", first);
    await sql(second, buildInsertRowsSql(111));
    await untilSql(first, checksum, await sql(second, checksum));
    expect(await lab.run(first, "ls /var/lib/mysql/.evenkeel-old-1/lab")).toContain("t.ibd");
    for (const host of [first, second])
      expect(await sql(host, "SELECT COUNT(*) FROM mysql.user WHERE user = 'evenkeel_copy'")).toBe("0");
    await untilHealthy();
    await recover("switchover", first);
  });

  it("live: mysql / switchover: holds off an administrator who keeps writing to the old primary", async () => {
    const { lab, console, sql, startWriter, untilSql } = await startRecoveryCluster(mariadb);
    const writer = startWriter(mysqlLogins.administrator, first);
    await writer.untilWrittenOn(first);
    const answer = await console.plan("mysql/switchover", second);
    expect(JSON.stringify(answer)).toContain("mysql/warning.privileged-writers");
    // The lock keeps the target behind, and so the switchover waits before the promotion.
    await lab.run(second, `systemd-run --quiet --unit lock mysql -e 'LOCK TABLES lab.t READ; DO SLEEP(300)'`);
    const runId = await console.approve(answer);
    await untilSql(first, "SELECT @@read_only + 0", "1");
    await expect(sql(first, buildInsertRowsSql(1))).rejects.toThrow("READ ONLY transaction");
    await writer.stop();
    await lab.run(second, "systemctl stop lock");
    expect(summarizeRun(await console.ended(runId))).toBe("done");
    await writer.finish([first], second);
  });

  it("live: mysql / failover-on-attestation: stops a primary that runs on a full disk and does not listen", async () => {
    const { lab, sql, recover, untilOffered, untilSql } = await startRecoveryCluster(mariadb);
    const options = "[mysqld]\\nskip_networking\\nsocket = /run/mysqld/other.sock\\n";
    await lab.run(first, `printf '${options}' >/etc/mysql/mariadb.conf.d/99-deaf.cnf && systemctl restart mariadb`);
    await lab.faults.fillDisk(first);
    await untilOffered("failover-on-attestation", second);
    await recover("failover-on-attestation", second);
    expect((await lab.attempt(first, "pgrep -x mariadbd")).code).toBe(1);
    await sql(second, buildInsertRowsSql(1));
    await untilSql(mariadb.hosts[2], "SELECT COUNT(*) FROM lab.t", "1");
  });

  it("live: mysql / by-itself: a crashed primary is replaced automatically, with the commits that it never sent", async () => {
    const { lab, console, clusterId, sql, startWriter, until } = await startRecoveryCluster(mariadb, { watch: true });
    await console.ask("automatic:allow", { clusterId, kind: "fail-over", mode: "on" });
    const writer = startWriter();
    await writer.untilWrittenOn(first);
    await until(({ ifGone }) => ifGone.some(({ lossBytes }) => lossBytes !== undefined));
    await sql(first, "SET GLOBAL rpl_semi_sync_master_enabled = OFF");
    await lab.faults.partition([first], mariadb.hosts.slice(1));
    await sql(first, buildInsertRowsSql(1, 10));
    await lab.faults.kill(first, unit);
    // The replicas would take a minute to notice.
    for (const host of mariadb.hosts.slice(1))
      await sql(
        host,
        "SET GLOBAL rpl_semi_sync_slave_kill_conn_timeout = 1; STOP SLAVE IO_THREAD; START SLAVE IO_THREAD",
      );
    const findRun = async () =>
      (await console.ask("recovery:runs", { clusterId })).find(({ endedAt }) => endedAt !== null);
    await expect.poll(findRun, { timeout: 120_000, interval: 500 }).toBeDefined();
    const run = (await findRun())!;
    expect([run.action, run.isAutomatic, summarizeRun(run)]).toEqual(["mysql/failover", true, "done"]);
    await writer.untilWrittenOn(run.target);
    await writer.finish([first, run.target]);
    expect(await sql(run.target, "SELECT COUNT(*) FROM lab.t WHERE n <= 10")).toBe("10");
  });
});
