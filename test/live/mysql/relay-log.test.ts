// A replica whose relay log does not open at its start reports no error, and refuses to start or change its channel.
import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { awaitCause } from "../causes/await-cause";
import { listSuggested } from "../causes/plans";
import { mysql8, startRecoveryCluster } from "./recovery-cluster";

const why = checkLabRequirements();
const cause = "mysql/cause.relay-log-unopened";

async function start(flavor) {
  const cluster = await startRecoveryCluster(flavor);
  const { lab, sql, untilSql } = cluster;
  let id = 900_000;
  return {
    ...cluster,
    /** After a change of the host name, the server looks for files that do not exist. */
    loseRelayLog: (host) =>
      lab.run(host, `systemctl stop ${flavor.unit}; rm /var/lib/mysql/relay.*; systemctl start ${flavor.unit}`),
    expectToReplicate: async (primary, replica) => {
      await sql(primary, `INSERT INTO lab.t (n) VALUES (${(id += 1)})`);
      await untilSql(replica, `SELECT COUNT(*) FROM lab.t WHERE n = ${id}`, "1");
    },
  };
}

describe.skipIf(why !== null)(`A relay log that does not open ${why ?? ""}`, { timeout: 300_000 }, () => {
  it("live: mysql / start-replication: resets the channel with GTIDs, and rebuilds without", async () => {
    const flavor = mysql8;
    const cluster = await start(flavor);
    const { console: app, sql, recover, describePlan, readStatus, loseRelayLog, expectToReplicate } = cluster;
    const [primary, other, replica] = flavor.hosts;
    const change = (host, option) =>
      sql(host, `STOP ${flavor.replica}; ${flavor.changeSource} ${option}; START ${flavor.replica}`);

    await change(replica, `${flavor.source}_DELAY = 2`);
    await expectToReplicate(primary, replica);
    await loseRelayLog(replica);
    await expect(sql(replica, `START ${flavor.replica}`)).rejects.toThrow(/ERROR (1201|1872)/);
    await awaitCause(app, cause);
    expect(await listSuggested(app)).toEqual([`mysql/start-replication ${replica}`]);
    await recover("start-replication", replica);
    await expectToReplicate(primary, replica);
    expect(await readStatus(replica, "SQL_Delay")).toBe("2");

    await change(other, "SOURCE_AUTO_POSITION = 0");
    await expectToReplicate(primary, other);
    await loseRelayLog(other);
    await awaitCause(app, cause);
    expect(await describePlan("start-replication", other)).toEqual(["mysql/relay-log-unopened"]);
    expect(await listSuggested(app)).toEqual([`mysql/rebuild-from-primary ${other}`]);
    await recover("rebuild-from-primary", other);
    await expectToReplicate(primary, other);
  });
});
