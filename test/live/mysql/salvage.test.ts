import { describe, expect, it } from "vitest";
import { buildInsertRowsSql } from "../../../tools/lab/clusters/mysql-host";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { mariadb, mysql8, startRecoveryCluster } from "./recovery-cluster";

const why = checkLabRequirements();
const checksum = "CHECKSUM TABLE lab.t, lab.late";
const salvaged = "safety/salvage.planned-count";
const unsent = `CREATE TABLE lab.late (n INT PRIMARY KEY, b LONGBLOB); INSERT INTO lab.late VALUES (1, REPEAT(UNHEX('00ff27'), 700000));
FLUSH LOCAL BINARY LOGS; SET binlog_format = STATEMENT; UPDATE lab.t SET note = CONCAT(IFNULL(note, ''), 'confidential'); ${buildInsertRowsSql(20, 22)}`;

describe.skipIf(why !== null)(`Binary log salvage ${why ?? ""}`, { timeout: 400_000 }, () => {
  it("live: mysql / failover: keeps the commits that the primary never sent, and the old primary rejoins", async () => {
    const [first, second, third] = mysql8.hosts;
    const { lab, sql, recover, untilOffered, untilSql, describePlan } = await startRecoveryCluster(mysql8);
    await sql(first, `SET GLOBAL rpl_semi_sync_source_enabled = OFF; ${buildInsertRowsSql(1, 3)}`);
    for (const host of [second, third]) {
      await untilSql(host, "SELECT COUNT(*) FROM lab.t", "3");
      await sql(host, "STOP REPLICA IO_THREAD; SET GLOBAL max_allowed_packet = 1048576");
    }
    await sql(first, unsent);
    const before = await sql(first, checksum);
    await lab.faults.kill(first, "mysqld");
    for (const host of [second, third]) await sql(host, "START REPLICA IO_THREAD");
    await untilOffered("failover", second);

    const log = (await lab.run(first, "ls /var/lib/mysql/binlog.0* | tail -n 1")).trim();
    await lab.run(first, `cp ${log} /tmp/intact; LC_ALL=C sed s/confidential/CONFIDENTIAL/ /tmp/intact >${log}`);
    expect
      .soft(await describePlan("failover", second))
      .toEqual(expect.arrayContaining(["R3", "mysql/warning.lacks", "safety/salvage.impossible"]));
    await lab.run(first, `cat /tmp/intact >${log}`);

    expect(await describePlan("failover", second)).toEqual(expect.arrayContaining(["R2", salvaged]));
    expect(JSON.stringify(await recover("failover", second))).not.toContain("confidential");
    expect(await sql(second, `${checksum}; SELECT @@max_allowed_packet`)).toBe(`${before}\n1048576`);
    await recover("rejoin-as-replica", first);
    await sql(second, buildInsertRowsSql(30));
    for (const host of [first, third]) await untilSql(host, checksum, await sql(second, checksum));
  });

  it("live: mysql / failover: without GTIDs, switches over, resumes a failed salvage and brings a replica level", async () => {
    const [first, second, third] = mariadb.hosts;
    const { lab, console, sql, recover, startWriter, untilOffered, untilSql, describePlan, readStatus } =
      await startRecoveryCluster(mariadb);
    for (const host of [second, third])
      await sql(host, "STOP SLAVE; CHANGE MASTER TO master_use_gtid = no; START SLAVE");
    const writer = startWriter();
    await writer.untilWrittenOn(first);
    await recover("switchover", second);
    await writer.untilWrittenOn(second);
    await sql(third, "STOP SLAVE IO_THREAD");
    await writer.untilWrittenOn(second);
    await writer.finish([first, second]);
    await untilSql(first, "CHECKSUM TABLE lab.t", await sql(second, "CHECKSUM TABLE lab.t"));
    expect(await readStatus(first, "Using_Gtid")).toBe("No");

    await sql(first, "STOP SLAVE IO_THREAD");
    await sql(second, `SET GLOBAL rpl_semi_sync_master_enabled = OFF; ${unsent}`);
    const before = await sql(second, checksum);
    await lab.faults.kill(second, "mariadb");
    for (const host of [first, third]) await sql(host, "START SLAVE IO_THREAD");
    await untilOffered("failover", first);
    expect.soft(await describePlan("failover", third)).toEqual(["mysql/behind-by-position"]);
    const unlogged = (statement: string) => sql(first, `SET sql_log_bin = 0; ${statement}`);
    await unlogged(buildInsertRowsSql(21));
    const failed = await console.recover("mysql/failover", first);
    expect(failed.steps.map(({ output, reason }) => `${output} ${JSON.stringify(reason)}`).join("\n")).toContain(
      "ERROR 1062",
    );
    expect(await sql(first, "SELECT @@read_only + 0")).toBe("1");

    // The UPDATE before the conflict must not run a second time.
    await unlogged("DELETE FROM lab.t WHERE n = 21");
    await recover("failover", first);
    expect(await sql(first, checksum)).toBe(before);
    await recover("rejoin-as-replica", second);
    await sql(first, buildInsertRowsSql(30));
    for (const host of [second, third]) await untilSql(host, checksum, await sql(first, checksum));
  });
});
