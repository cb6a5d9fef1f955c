import { describe, expect, it } from "vitest";
import { mariadbOptionFile } from "../../../tools/lab/clusters/mariadb";
import { buildInsertRowsSql, mysqlLogins } from "../../../tools/lab/clusters/mysql-host";
import { listAvailableTargets } from "../../../tools/lab/console";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { findFacts } from "../mysql-monitoring";
import { mariadb, startRecoveryCluster } from "./recovery-cluster";

const why = checkLabRequirements();
const { user, password } = mysqlLogins.replication;
const login = `master_user = '${user}', master_password = '${password}', master_connect_retry = 1`;

describe.skipIf(why !== null)(`MySQL topologies ${why ?? ""}`, { timeout: 400_000 }, () => {
  it("live: mysql / start-replication: two writable masters are repaired, switched over, and survive the death of one", async () => {
    const { lab, sql, recover, until, untilSql, untilOffered } = await startRecoveryCluster(mariadb);
    await sql(
      "ma1",
      `SET GLOBAL rpl_semi_sync_master_enabled = OFF; SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos;
CHANGE MASTER TO master_host = '${lab.host("ma2").address}', ${login}, master_use_gtid = slave_pos; START SLAVE`,
    );
    await sql("ma2", `SET GLOBAL read_only = OFF; SET sql_log_bin = 0; ${buildInsertRowsSql(1)}`);
    await sql("ma1", buildInsertRowsSql(1));
    const broken = await untilOffered("start-replication", "ma2");
    expect.soft(findFacts(broken, "ApplierStopped")?.["error"]).toContain("1062");
    expect.soft(findFacts(broken, "WritableRing")).toEqual({ members: "ma1, ma2", cause: "oneActive" });
    await sql("ma2", "SET sql_log_bin = 0; DELETE FROM lab.t");
    await recover("start-replication", "ma2");

    await recover("switchover", "ma2");
    expect(await sql("ma1", "SELECT @@read_only + 0")).toBe("1");
    await sql("ma2", "STOP SLAVE");
    await recover("start-replication", "ma2");

    await sql("ma2", "SET GLOBAL read_only = ON");
    expect
      .soft(listAvailableTargets(await untilOffered("start-primary", "ma2"), "mysql/start-primary"))
      .toEqual(["ma2"]);
    await recover("start-primary", "ma2");

    await sql("ma1", "SET GLOBAL read_only = OFF");
    await until((now) => findFacts(now, "WritableRing") !== undefined);
    await lab.faults.kill("ma2", "mariadb");
    await sql("ma1", buildInsertRowsSql(2));
    const seen = await untilOffered("point-at-primary", "ma3");
    expect([findFacts(seen, "NoPrimary"), listAvailableTargets(seen, "mysql/failover")]).toEqual([undefined, []]);
    await recover("point-at-primary", "ma3");
    await untilSql("ma3", "SELECT COUNT(*) FROM lab.t", "2");
  });

  it("live: mysql / failover: salvages what a replica had received before CHANGE MASTER deleted its relay log", async () => {
    const { lab, sql, recover, untilSql, untilOffered } = await startRecoveryCluster(mariadb);
    await sql("ma3", "STOP SLAVE");
    await sql("ma2", "STOP SLAVE SQL_THREAD");
    // The commit waits until ma2 has received it.
    await sql("ma1", buildInsertRowsSql(1));
    await sql("ma2", "STOP SLAVE; CHANGE MASTER TO master_connect_retry = 2");
    await lab.faults.kill("ma1", "mariadb");
    await untilOffered("failover", "ma2");
    await recover("failover", "ma2");
    await untilSql("ma2", "SELECT COUNT(*) FROM lab.t", "1");
  }, 120_000);

  it("live: mysql / failover: rates MaxScale, filters and skipped errors, and changes one channel of a multi-source replica", async () => {
    const { lab, sql, recover, until, untilSql, untilOffered, describePlan } = await startRecoveryCluster(mariadb);
    // The lab has no MaxScale. Evenkeel reads only the name and arguments of its process, and its files.
    const monitor = String.raw`[Monitor]\nmodule=mariadbmon\n`;
    await lab.run(
      "ma3",
      `printf '${monitor}' >/etc/proxy.cnf; cp /usr/bin/tail /usr/bin/maxscale; systemd-run --quiet --unit proxy maxscale -f /etc/proxy.cnf`,
    );
    expect.soft((await describePlan("switchover", "ma2"))[0]).toBe("R2");
    await lab.run(
      "ma3",
      `printf '${monitor}auto_failover=true' | install -D -m 600 /dev/stdin /var/lib/maxscale/maxscale.cnf.d/Monitor.cnf`,
    );
    expect
      .soft(await describePlan("switchover", "ma2"))
      .toEqual(expect.arrayContaining(["R3", "mysql/warning.other-managers"]));
    await lab.run("ma3", "systemctl stop proxy");

    const restartWith = (host: string, option: string) =>
      lab.run(host, `echo '${option}' >>${mariadbOptionFile}; systemctl restart mariadb`);
    await Promise.all([restartWith("ma1", "binlog_do_db = lab"), restartWith("ma3", "slave_skip_errors = all")]);
    await sql("ma3", `SET sql_log_bin = 0; ${buildInsertRowsSql(1)}`);
    // A statement is filtered by its default database.
    await sql("ma1", `CREATE DATABASE orders; USE lab; ${buildInsertRowsSql(1)}`);
    await until((now) => String(findFacts(now, "ConflictsHidden")?.["settings"]).includes("Slave_skipped_errors"));
    expect
      .soft(await describePlan("switchover", "ma3"))
      .toEqual(expect.arrayContaining(["R3", "mysql/primary-filters", "mysql/candidate.hides-conflicts"]));

    await sql(
      "ma3",
      `CHANGE MASTER 'other' TO master_host = '127.0.0.1', master_port = 3307, ${login}; START SLAVE 'other'`,
    );
    await lab.faults.kill("ma1", "mariadb");
    await untilOffered("failover", "ma2");
    await recover("failover", "ma2");
    await sql("ma2", buildInsertRowsSql(2));
    await untilSql("ma3", "SELECT MAX(n) FROM lab.t", "2");
    expect(await sql("ma3", "SHOW SLAVE 'other' STATUS")).toMatch(/127\.0\.0\.1\t.*\t3307\t.*\tConnecting\tYes/);
  });
});
