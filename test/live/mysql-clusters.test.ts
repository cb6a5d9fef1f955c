import { describe, expect, it } from "vitest";
import { buildInsertRowsSql } from "../../tools/lab/clusters/mysql-host";
import { listAvailableTargets } from "../../tools/lab/console";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { findFacts, isHealthy, listRoles, shareMysqlCluster } from "./mysql-monitoring";

const whyNoGalera = checkLabRequirements("galera");
const whyNoGroup = checkLabRequirements("mysql-group");

const listLeaderChanges = (seen) =>
  ["switchover", "failover", "failover-on-attestation"].flatMap((action) =>
    listAvailableTargets(seen, `mysql/${action}`),
  );

describe.skipIf(whyNoGalera !== null)(`Galera on the lab ${whyNoGalera ?? ""}`, () => {
  const { seat, cleanUps, sql, change, startSession, recordCase, waitFor, waitForOnly } = shareMysqlCluster(
    "galera",
    "MariaDB 10.11 with Galera",
    "ga2",
  );

  it("live: mysql / galera: finds all members from one, and offers no asynchronous recovery", async () => {
    const seen = await seat.console.until(isHealthy);
    expect(listRoles(seen)).toEqual(["synced", "synced", "synced"]);
    expect([seen.tolerances.map(({ tolerates }) => tolerates), listLeaderChanges(seen)]).toEqual([[1, 1], []]);
    await recordCase("healthy-galera", "Nothing was changed.");
  });

  it(
    "live: mysql / galera: reports a desynced member, and the member that causes flow control",
    { tags: ["recording"] },
    async () => {
      await change("ga2", "SET GLOBAL wsrep_desync = ON", "SET GLOBAL wsrep_desync = OFF");
      await waitForOnly("watch MemberNotSynced");
      await startSession("ga3", "LOCK TABLES lab.t READ; DO SLEEP(60)");
      await startSession("ga1", `DO SLEEP(1); ${buildInsertRowsSql(1, 100)}`);
      expect(findFacts(await waitFor("degraded FlowControl"), "FlowControl")?.["members"]).toBe("ga3");
      await recordCase(
        "galera-flow-control",
        "One member is desynced, and a table lock holds up the applier of another.",
      );
    },
  );

  it(
    "live: mysql / galera: reports a member that is cut off, and the loss of the quorum",
    { tags: ["recording"] },
    async () => {
      await seat.lab.faults.partition(["ga1", "ga2"], ["ga3"]);
      cleanUps.push(() => seat.lab.faults.healPartitions());
      expect(listRoles(await waitForOnly("degraded MemberCutOff"))).toEqual(["synced", "synced", "minority"]);
      await recordCase("galera-member-cut-off", "One member is cut off from the other two.");
      await seat.lab.faults.partition(["ga1"], ["ga2"]);
      await waitForOnly("critical NoQuorum");
      await recordCase("galera-no-quorum", "All three members are cut off from each other.");
    },
  );

  it("live: mysql / galera: reports a member that was bootstrapped beside the cluster", async () => {
    await seat.lab.faults.partition(["ga1", "ga2"], ["ga3"]);
    cleanUps.push(async () => {
      await seat.lab.run("ga3", "systemctl stop mariadb; rm /var/lib/mysql/grastate.dat");
      await seat.lab.faults.healPartitions();
      await seat.lab.run("ga3", "systemctl start mariadb");
    });
    await waitForOnly("degraded MemberCutOff");
    await sql("ga3", "SET GLOBAL wsrep_provider_options = 'pc.bootstrap=YES'");
    await waitForOnly("critical ClusterSplit");
    await recordCase("galera-split", "A member that was cut off was made a primary component.");
  });
});

describe.skipIf(whyNoGroup !== null)(`Group Replication on the lab ${whyNoGroup ?? ""}`, () => {
  const { seat, cleanUps, sql, change, recordCase, waitForOnly } = shareMysqlCluster(
    "mysql-group",
    "MySQL 8.4 with Group Replication",
    "gr3",
  );

  it("live: mysql / group: finds all members from one, and offers no asynchronous recovery", async () => {
    const seen = await seat.console.until(isHealthy);
    expect(listRoles(seen)).toEqual(["primary", "secondary", "secondary"]);
    expect(seen.tolerances.map(({ tolerates }) => tolerates)).toEqual([1, 1]);
    // The group's own switchover is the only change of leader on offer.
    expect(listAvailableTargets(seen, "mysql/switchover")).toEqual(["gr2", "gr3"]);
    expect(listLeaderChanges(seen)).toEqual(["gr2", "gr3"]);
    await recordCase("healthy-group", "Nothing was changed.");
  });

  it(
    "live: mysql / group: reports a member that has left, and a group without a writer",
    { tags: ["recording"] },
    async () => {
      await change("gr3", "STOP GROUP_REPLICATION", "START GROUP_REPLICATION");
      await change("gr1", "SET GLOBAL super_read_only = ON", "SET GLOBAL read_only = OFF");
      expect(listRoles(await waitForOnly("critical NoWriter", "degraded MemberCutOff"))[2]).toBe("outside");
      await recordCase("group-without-writer", "One member left the group, and the primary was made read-only.");
    },
  );

  it("live: mysql / group: reports a member that takes writes outside the group", async () => {
    await change("gr3", "STOP GROUP_REPLICATION; SET GLOBAL read_only = OFF", "START GROUP_REPLICATION");
    await waitForOnly("critical WriterOutsideCluster");
    await recordCase("group-writer-outside", "One member left the group and was made writable.");
  });

  it(
    "live: mysql / group: does not believe a survivor without a majority that it is an online primary",
    { tags: ["recording"] },
    async () => {
      // The members must not expel each other, so that they come together again by themselves.
      for (const host of ["gr1", "gr2", "gr3"])
        await sql(host, "SET GLOBAL group_replication_member_expel_timeout = 600");
      for (const host of ["gr2", "gr3"]) {
        await seat.lab.faults.hang(host, "mysqld");
        cleanUps.push(() => seat.lab.faults.resume(host, "mysqld"));
      }
      const seen = await waitForOnly("critical NoQuorum");
      const own =
        "SELECT MEMBER_STATE, MEMBER_ROLE FROM performance_schema.replication_group_members WHERE MEMBER_ID = @@server_uuid";
      expect([await sql("gr1", own), listRoles(seen)]).toEqual(["ONLINE\tPRIMARY\n", ["minority", "hung", "hung"]]);
      await recordCase("group-no-quorum", "Both secondaries were stopped by SIGSTOP.");
    },
  );
});
