// Set-ups from the public bug reports of MHA, orchestrator, replication-manager and mariadb-operator.
import { describe, expect, it } from "vitest";
import { mariadbOptionFile } from "../../../tools/lab/clusters/mariadb";
import { buildInsertRowsSql } from "../../../tools/lab/clusters/mysql-host";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { mariadb, startRecoveryCluster } from "./recovery-cluster";

const why = checkLabRequirements();
const checksum = "CHECKSUM TABLE lab.t";

/** Starts a cluster with MariaDB's defaults: asynchronous, not strict, and without log_slave_updates. */
async function startPlainCluster() {
  const cluster = await startRecoveryCluster(mariadb);
  const script = `sed -Ei '/log_slave_updates|semi_sync|strict/d' ${mariadbOptionFile}; echo slave_parallel_threads = 2 >>${mariadbOptionFile}; systemctl restart mariadb`;
  for (const host of mariadb.hosts) await cluster.lab.run(host, script);
  await cluster.untilHealthy();
  return cluster;
}

describe.skipIf(why !== null)(`Reported cases ${why ?? ""}`, { timeout: 400_000 }, () => {
  it("live: mysql / switchover: there and back under writes, then a clean shutdown beside an errant replica", async () => {
    const { lab, sql, recover, startWriter, untilOffered, untilSql, describePlan } = await startPlainCluster();
    const writer = startWriter();
    await writer.untilWrittenOn("ma1");
    for (const host of ["ma2", "ma1"]) {
      await recover("switchover", host);
      await writer.untilWrittenOn(host);
    }
    await writer.finish(["ma1", "ma2", "ma1"]);
    for (const host of ["ma2", "ma3"]) await untilSql(host, checksum, await sql("ma1", checksum));

    await sql("ma3", `STOP SLAVE; ${buildInsertRowsSql(1)}`);
    await sql("ma2", "STOP SLAVE IO_THREAD");
    await sql("ma1", buildInsertRowsSql(2, 3));
    // A reader from another installation comes first on the PATH.
    await lab.run(
      "ma1",
      "for name in mysqlbinlog mariadb-binlog; do ln -s /bin/false /usr/local/bin/$name; done; systemctl stop mariadb",
    );
    await untilOffered("failover", "ma2");
    expect(await describePlan("failover", "ma2")).toEqual(
      expect.arrayContaining(["safety/salvage.planned-count", "mysql/warning.not-repointed"]),
    );
    await recover("failover", "ma2");
    await sql("ma2", buildInsertRowsSql(4));
    await recover("rejoin-as-replica", "ma1");
    await untilSql("ma1", checksum, await sql("ma2", checksum));
  });

  it("live: mysql / failover: by position, with a restarted replica, a slow transaction, a rotated log and stopped appliers", async () => {
    const { lab, sql, recover, untilOffered, untilSql, readStatus } = await startPlainCluster();
    for (const host of ["ma2", "ma3"])
      await sql(host, "STOP SLAVE; CHANGE MASTER TO master_use_gtid = no; START SLAVE");
    await lab.run("ma3", `echo skip_slave_start >>${mariadbOptionFile}; systemctl restart mariadb`);
    await recover("start-replication", "ma3");

    for (const host of ["ma2", "ma3"]) await sql(host, "STOP SLAVE SQL_THREAD");
    await sql(
      "ma1",
      `${buildInsertRowsSql(1)} FLUSH LOGS; SET binlog_format = STATEMENT; INSERT INTO lab.t VALUES (2, SLEEP(IF(@@read_only, 8, 0)))`,
    );
    const [, end] = (await sql("ma1", "SHOW MASTER STATUS")).split("\t");
    for (const host of ["ma2", "ma3"])
      await expect
        .poll(async () => Number(await readStatus(host, "Read_Master_Log_Pos")), { timeout: 30_000 })
        .toBeGreaterThanOrEqual(Number(end));
    await lab.faults.kill("ma1", "mariadb");
    await untilOffered("failover", "ma2");
    await recover("failover", "ma2");
    expect(await sql("ma2", `${buildInsertRowsSql(3)} SELECT COUNT(*) FROM lab.t`)).toBe("3");
    await untilSql("ma3", "SELECT COUNT(*) FROM lab.t", "3");
  });
});
