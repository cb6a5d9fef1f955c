import { expect, it } from "vitest";
import { buildInsertRowsSql, mysqlLogins } from "../../../tools/lab/clusters/mysql-host";
import { listAvailableTargets, summarizeRun } from "../../../tools/lab/console";
import { startRecoveryCluster, type Flavor, removeLogReaderScript } from "./recovery-cluster";

/** Defines the scenarios that MariaDB and MySQL share. Those tagged with `coreTags` guard against lost writes. */
export function defineRecoveryScenarios(flavor: Flavor, coreTags: string[]): void {
  const { unit, source, replica, changeSource } = flavor;
  const [first, second, third] = flavor.hosts;
  const checksum = "CHECKSUM TABLE lab.t";

  it(
    "live: mysql / switchover: loses no row, keeps the settings, and the roles survive a reboot",
    { tags: coreTags },
    async () => {
      const { sql, recover, reboot, startWriter, untilHealthy, untilSql, readStatus } =
        await startRecoveryCluster(flavor);
      await sql(
        first,
        "SET GLOBAL event_scheduler = ON; CREATE EVENT lab.purge_old ON SCHEDULE EVERY 1 DAY STARTS NOW() + INTERVAL 1 DAY DO DELETE FROM lab.t WHERE n < 0",
      );
      await sql(first, `SET GLOBAL rpl_semi_sync_${source}_timeout = 45000`);
      await sql(third, `STOP ${replica}; ${changeSource} ${source}_heartbeat_period = 2.5; START ${replica}`);
      await untilSql(second, "SELECT COUNT(*) FROM information_schema.EVENTS", "1");
      const writer = startWriter();
      await writer.untilWrittenOn(first);
      await recover("switchover", second);
      await writer.untilWrittenOn(second);
      await writer.finish([first, second]);
      await untilSql(first, "SELECT STATUS LIKE '%SIDE_DISABLED' FROM information_schema.EVENTS", "1");
      expect(await sql(second, "SELECT STATUS FROM information_schema.EVENTS")).toBe("ENABLED");
      const heartbeat =
        flavor.recipe === "mariadb"
          ? "SELECT VARIABLE_VALUE = 2.5 FROM information_schema.GLOBAL_STATUS WHERE VARIABLE_NAME = 'SLAVE_HEARTBEAT_PERIOD'"
          : "SELECT HEARTBEAT_INTERVAL = 2.5 FROM performance_schema.replication_connection_configuration";
      expect(await sql(third, heartbeat)).toBe("1");

      await Promise.all([reboot(first), reboot(second)]);
      const role = `SELECT @@read_only + 0, @@rpl_semi_sync_${source}_enabled + 0`;
      await untilSql(first, role, "1\t0");
      await untilSql(second, `${role}, @@rpl_semi_sync_${source}_timeout`, "0\t1\t45000");
      expect(await readStatus(second, `${source}_Host`)).toBeUndefined();
      await untilHealthy();
      await recover("switchover", first);
      await sql(first, buildInsertRowsSql(1));
      await untilSql(second, checksum, await sql(first, checksum));
    },
  );

  it(
    "live: mysql / failover: applies the relay log of stopped threads, and the old primary stays down across a reboot",
    { tags: coreTags },
    async () => {
      const { lab, sql, recover, reboot, startWriter, untilOffered, untilHealthy, untilSql, describePlan } =
        await startRecoveryCluster(flavor);
      const writer = startWriter();
      await writer.untilWrittenOn(first);
      await sql(third, `STOP ${replica} IO_THREAD`);
      await sql(second, `STOP ${replica} SQL_THREAD`);
      // These rows are acknowledged, and are only in the relay log of the second server.
      await writer.untilWrittenOn(first);
      await writer.finish([first]);
      const before = await sql(first, checksum);
      await lab.faults.kill(first, unit);
      await sql(second, `STOP ${replica}`);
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
      await startRecoveryCluster(flavor);
    await sql(first, `${buildInsertRowsSql(1, 5)} SET GLOBAL rpl_semi_sync_${source}_timeout = 100`);
    await untilSql(third, "SELECT COUNT(*) FROM lab.t", "5");
    await untilSql(second, "SELECT COUNT(*) FROM lab.t", "5");
    for (const host of [second, third]) await sql(host, `STOP ${replica} IO_THREAD`);
    await sql(first, buildInsertRowsSql(6, 8));
    await lab.run(first, removeLogReaderScript);
    await lab.faults.kill(first, unit);
    await sql(third, `START ${replica} IO_THREAD`);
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
    if (unit === "mariadb") {
      await sql(second, "CREATE TABLE lab.history (n INT PRIMARY KEY) WITH SYSTEM VERSIONING");
      expect(await describePlan("rebuild-from-primary", first)).toEqual(["mysql/rebuild.versioned-tables"]);
      await sql(second, "DROP TABLE lab.history");
    }

    await recover("rebuild-from-primary", first);
    await sql(second, buildInsertRowsSql(111));
    await untilSql(first, checksum, await sql(second, checksum));
    expect(await lab.run(first, "ls /var/lib/mysql/.evenkeel-old-1/lab")).toContain("t.ibd");
    for (const host of [first, second])
      expect(await sql(host, "SELECT COUNT(*) FROM mysql.user WHERE user = 'evenkeel_copy'")).toBe("0");
    await untilHealthy();
    await recover("switchover", first);
  });

  it("live: mysql / failover-on-attestation: a primary that lost power is fenced when it returns", async () => {
    const { lab, console, clusterId, recover, startWriter, until } = await startRecoveryCluster(flavor, {
      watch: true,
    });
    const writer = startWriter();
    await writer.untilWrittenOn(first);
    await console.read();
    await lab.faults.switchOff(first);
    const seen = await until((now) => listAvailableTargets(now, "mysql/failover-on-attestation").length > 0);
    expect(listAvailableTargets(seen, "mysql/failover")).toEqual([]);
    const heir = listAvailableTargets(seen, "mysql/failover-on-attestation")[0]!;
    await recover("failover-on-attestation", heir);
    await writer.untilWrittenOn(heir);
    await writer.finish([first, heir]);
    await lab.faults.switchOn(first);
    const findFence = async () =>
      (await console.ask("recovery:runs", { clusterId })).find(
        (run) => run.action === "mysql/fence-primary" && run.state === "done",
      );
    await expect.poll(findFence, { timeout: 90_000, interval: 500 }).toBeDefined();
    expect((await lab.attempt(first, `systemctl start ${unit}`)).code).not.toBe(0);
  });

  it("live: mysql / failover: salvages a transaction that was only partly received", async () => {
    const { lab, sql, recover, untilOffered, untilSql, readStatus } = await startRecoveryCluster(flavor);
    await sql(first, `SET GLOBAL rpl_semi_sync_${source}_timeout = 100; ${buildInsertRowsSql(1, 400)}`);
    for (const host of [second, third]) await untilSql(host, "SELECT COUNT(*) FROM lab.t", "400");
    const readPosition = async () => Number(await readStatus(second, `Read_${source}_Log_Pos`));
    const before = await readPosition();
    await lab.faults.limitRate(first, 8_000);
    await sql(first, "SET binlog_format = ROW; UPDATE lab.t SET note = REPEAT('x', 60000)");
    await expect.poll(readPosition, { timeout: 30_000 }).toBeGreaterThan(before + 200_000);
    await lab.faults.kill(first, unit);
    await lab.faults.removeRateLimit(first);
    await untilOffered("failover", second);
    await recover("failover", second);
    await sql(second, buildInsertRowsSql(401));
    await untilSql(third, "SELECT COUNT(*), COUNT(note) FROM lab.t", "401\t400");
  });

  it("live: mysql / point-at-primary: a replica that missed a failover does not mislead the next one", async () => {
    const { lab, console, sql, recover, untilOffered, untilSql, describePlan } = await startRecoveryCluster(flavor);
    await lab.run(third, `systemctl stop ${unit}`);
    await lab.faults.kill(first, unit);
    await untilOffered("failover", second);
    await recover("failover", second);
    await sql(second, buildInsertRowsSql(1, 30));
    await recover("start-replica", third);
    await lab.faults.kill(second, unit);
    await console.restart();
    const seen = await untilOffered("failover", third);
    expect(listAvailableTargets(seen, "mysql/start-primary")).toEqual([second]);
    expect(await describePlan("failover", third)).toEqual(expect.arrayContaining(["safety/salvage.planned-count"]));
    await recover("start-primary", second);
    // No replica is connected, so the login comes from the file that the failover saved.
    await recover("rejoin-as-replica", first);
    await recover("point-at-primary", third);
    for (const host of [first, third]) await untilSql(host, "SELECT COUNT(*) FROM lab.t", "30");

    // The primary's name leads nowhere, so only its address works.
    await lab.run(third, `hosts=$(sed '/ ${second}\\b/d' /etc/hosts); echo "$hosts" >/etc/hosts`);
    await sql(third, `STOP ${replica}; ${changeSource} ${source}_host = '${second}'; START ${replica}`);
    await untilOffered("point-at-primary", third);
    await recover("point-at-primary", third);
    await sql(second, buildInsertRowsSql(31));
    await untilSql(third, "SELECT COUNT(*) FROM lab.t", "31");
  });

  it("live: mysql / make-read-only: repairs a writable replica, a second primary, and restarts every server in its role", async () => {
    const { sql, recover, startWriter, untilOffered, untilHealthy, describePlan } = await startRecoveryCluster(flavor);
    await sql(second, "SET GLOBAL read_only = OFF");
    await recover("make-read-only", second);
    await sql(third, `STOP ${replica}; RESET ${replica} ALL; SET GLOBAL read_only = OFF`);
    await untilOffered("fence-primary", third);
    expect((await describePlan("fence-primary", first))[0]).toBe("R3");
    expect((await recover("fence-primary", third)).risk).toBe("R2");
    await recover("rejoin-as-replica", third);
    await untilHealthy();
    const writer = startWriter();
    await recover("rolling-restart", "all");
    await writer.untilWrittenOn(first);
    await writer.finish([first]);
  });

  it("live: mysql / switchover: is refused to an account that may only monitor, and not to one with an administrator's role", async () => {
    const { console, sql, untilSql, describePlan } = await startRecoveryCluster(flavor);
    const isMariadb = flavor.recipe === "mariadb";
    const account = "admin@localhost";
    await sql(
      first,
      `CREATE USER ${account} IDENTIFIED WITH ${isMariadb ? "unix_socket" : "auth_socket"};
GRANT PROCESS, ${isMariadb ? "BINLOG MONITOR, SLAVE MONITOR" : "REPLICATION CLIENT"} ON *.* TO ${account}; ${buildInsertRowsSql(1)}`,
    );
    for (const host of [second, third]) await untilSql(host, "SELECT COUNT(*) FROM lab.t", "1");
    for (const member of flavor.hosts) await console.change(member, { user: "admin", peerAccount: "" });
    await console.read();
    expect(await describePlan("switchover", second)).toContain("mysql/lacks-privileges");
    const planAfter = async (statements: string, rowCount: number) => {
      await sql(first, `${statements}; ${buildInsertRowsSql(rowCount)}`);
      for (const host of [second, third]) await untilSql(host, "SELECT COUNT(*) FROM lab.t", String(rowCount));
      await console.restart();
      await console.read();
      return describePlan("switchover", second);
    };
    const addRole = `CREATE ROLE boss; GRANT boss TO ${account}; SET DEFAULT ROLE boss ${isMariadb ? "FOR" : "TO"} ${account}`;
    expect(await planAfter(addRole, 2)).toContain("mysql/lacks-privileges");
    expect((await planAfter("GRANT ALL ON *.* TO boss", 3))[0]).toBe("R2");
  });

  it("live: mysql / switchover: is refused if the replication login does not work, and rolled back if the target cannot catch up", async () => {
    const { lab, console, sql, startWriter, describePlan } = await startRecoveryCluster(flavor);
    const unlogged = (host: string, statement: string) =>
      sql(
        host,
        flavor.recipe === "mysql"
          ? `SET sql_log_bin = 0; SET GLOBAL super_read_only = OFF; ${statement}; SET GLOBAL super_read_only = ON`
          : `SET sql_log_bin = 0; ${statement}`,
      );
    await unlogged(second, "ALTER USER repl ACCOUNT LOCK");
    expect(await describePlan("switchover", second)).toContain("connections/fails.promotion");
    await unlogged(second, "ALTER USER repl ACCOUNT UNLOCK");
    // A lock on the target holds up its applier, so it cannot catch up.
    await lab.run(second, `systemd-run --quiet --unit lock mysql -e 'LOCK TABLES lab.t READ; DO SLEEP(300)'`);
    const writer = startWriter();
    await writer.untilWrittenOn(first);
    const run = await console.recover("mysql/switchover", second);
    expect([run.state, run.steps.find(({ reason }) => reason !== null)?.reason?.code]).toEqual([
      "undone",
      "mysql/is-behind",
    ]);
    await writer.untilWrittenOn(first);
    await writer.finish([first]);
    await lab.run(first, `systemctl restart ${unit}`);
    expect(await sql(first, "SELECT @@read_only + 0")).toBe("0");
  });
}

export function defineMariadbScenarios(flavor: Flavor): void {
  const [first, second] = flavor.hosts;

  it("live: mysql / switchover: holds off an administrator who keeps writing to the old primary", async () => {
    const { lab, console, sql, startWriter, untilSql } = await startRecoveryCluster(flavor);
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
    const { lab, sql, recover, untilOffered, untilSql } = await startRecoveryCluster(flavor);
    const options = "[mysqld]\\nskip_networking\\nsocket = /run/mysqld/other.sock\\n";
    await lab.run(first, `printf '${options}' >/etc/mysql/mariadb.conf.d/99-deaf.cnf && systemctl restart mariadb`);
    await lab.faults.fillDisk(first);
    await untilOffered("failover-on-attestation", second);
    await recover("failover-on-attestation", second);
    expect((await lab.attempt(first, "pgrep -x mariadbd")).code).toBe(1);
    await sql(second, buildInsertRowsSql(1));
    await untilSql(flavor.hosts[2], "SELECT COUNT(*) FROM lab.t", "1");
  });

  it("live: mysql / by-itself: a crashed primary is replaced automatically, with the commits that it never sent", async () => {
    const { lab, console, clusterId, sql, startWriter, until } = await startRecoveryCluster(flavor, { watch: true });
    await console.ask("automatic:allow", { clusterId, kind: "fail-over", mode: "on" });
    const writer = startWriter();
    await writer.untilWrittenOn(first);
    await until(({ ifGone }) => ifGone.some(({ lossBytes }) => lossBytes !== undefined));
    await sql(first, "SET GLOBAL rpl_semi_sync_master_enabled = OFF");
    await lab.faults.partition([first], flavor.hosts.slice(1));
    await sql(first, buildInsertRowsSql(1, 10));
    await lab.faults.kill(first, flavor.unit);
    // The replicas would take a minute to notice.
    for (const host of flavor.hosts.slice(1))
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
}
