import { describe, expect, it } from "vitest";
import { buildInsertRowsSql } from "../../../tools/lab/clusters/mysql-host";
import { listAvailableTargets } from "../../../tools/lab/console";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { mysql8, startRecoveryCluster } from "./recovery-cluster";

const why = checkLabRequirements();
const { unit } = mysql8;
const [first, second, third] = mysql8.hosts;

describe.skipIf(why !== null)(`MySQL recoveries on MySQL 8.4 ${why ?? ""}`, { timeout: 400_000 }, () => {
  it("live: mysql / failover-on-attestation: a primary that lost power is fenced when it returns", async () => {
    const { lab, console, clusterId, recover, startWriter, until } = await startRecoveryCluster(mysql8, {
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
    const { lab, sql, recover, untilOffered, untilSql, readStatus } = await startRecoveryCluster(mysql8);
    await sql(first, `SET GLOBAL rpl_semi_sync_source_timeout = 100; ${buildInsertRowsSql(1, 400)}`);
    for (const host of [second, third]) await untilSql(host, "SELECT COUNT(*) FROM lab.t", "400");
    const readPosition = async () => Number(await readStatus(second, "Read_source_Log_Pos"));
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
    const { lab, console, sql, recover, untilOffered, untilSql, describePlan } = await startRecoveryCluster(mysql8);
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
    await sql(third, `STOP REPLICA; CHANGE REPLICATION SOURCE TO source_host = '${second}'; START REPLICA`);
    await untilOffered("point-at-primary", third);
    await recover("point-at-primary", third);
    await sql(second, buildInsertRowsSql(31));
    await untilSql(third, "SELECT COUNT(*) FROM lab.t", "31");
  });

  it("live: mysql / make-read-only: repairs a writable replica, a second primary, and restarts every server in its role", async () => {
    const { sql, recover, startWriter, untilOffered, untilHealthy, describePlan } = await startRecoveryCluster(mysql8);
    await sql(second, "SET GLOBAL read_only = OFF");
    await recover("make-read-only", second);
    await sql(third, "STOP REPLICA; RESET REPLICA ALL; SET GLOBAL read_only = OFF");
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

  it("live: mysql / switchover: is refused if the replication login does not work, and rolled back if the target cannot catch up", async () => {
    const { lab, console, sql, startWriter, describePlan } = await startRecoveryCluster(mysql8);
    const unlogged = (host: string, statement: string) =>
      sql(host, `SET sql_log_bin = 0; SET GLOBAL super_read_only = OFF; ${statement}; SET GLOBAL super_read_only = ON`);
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
});
