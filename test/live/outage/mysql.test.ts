import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { buildInsertRowsSql, buildMysqlCommand } from "../../../tools/lab/clusters/mysql-host";
import { openOutageSite, type OutageTarget } from "./site";

const describeTarget = (recipe: string): OutageTarget => ({
  engine: "mysql",
  recipe,
  units: ["mariadb", "mysqld"],
  write: (lab, host, id) => lab.run(host, buildMysqlCommand(buildInsertRowsSql(id))),
  read: (lab, host) => lab.run(host, buildMysqlCommand("SELECT n FROM lab.t")),
  emptyScript: "rm -r /var/lib/mysql/*",
});

describe.skipIf(checkLabRequirements("galera") !== null)("outages of mysql", { timeout: 600_000 }, () => {
  it("live: mysql / start-cluster: replication loses no write after a power cut", async () => {
    const site = await openOutageSite(describeTarget("mariadb"));
    await site.cutPower("ma1", ["ma2"]);
    expect.soft(await site.recover("start-cluster")).toMatch(/^R2 .*data.at\(ma2\).*first.last-leader\(ma1\)/);
    await site.expectNothingLost("ma1");

    await site.cutPower("ma1", ["ma2"], "ma3");
    await site.empty("ma1");
    expect.soft(await site.recover("start-cluster")).toContain("fail-over-next");
    await site.recover("failover", "ma3");
    await site.expectNothingLost("ma3");
  });

  it("live: mysql / start-cluster: Galera loses no write after a power cut", async () => {
    const site = await openOutageSite(describeTarget("galera"));
    await site.cutPower("ga3", ["ga1"]);
    expect.soft(await site.recover("start-cluster")).toMatch(/^R2 .*first.chosen-later/);
    await site.expectNothingLost("ga1");

    await site.cutPower("ga3", ["ga1"]);
    await site.empty("ga2");
    // A member that has started at boot waits for the emptied one for ever.
    await site.lab.run("ga3", "systemctl start --no-block mariadb; until ss -ltn | grep :4567; do sleep 0.5; done");
    expect.soft(await site.recover("start-cluster")).toMatch(/^R2 .*data.empty\(ga2\)/);
    await site.expectNothingLost("ga2");

    for (const host of ["ga1", "ga3", "ga2"]) await site.lab.run(host, "systemctl stop mariadb");
    expect.soft(await site.judge("start-member", "ga1")).toMatch(/^refused .*no-other-synced/);
    expect.soft(await site.judge("start-cluster"), "after clean stops").toMatch(/^R2 .*first.latest\(ga2\)/);
    await site.lab.run("ga1", "sed -i -E 's/(uuid: +).{8}/\\1ffffffff/' /var/lib/mysql/grastate.dat");
    expect.soft(await site.judge("start-cluster")).toMatch(/^refused outage.several-histories/);
  });

  it("live: mysql / continue-without-lost: Galera changes its writer, restarts, and goes on with one member", async () => {
    const site = await openOutageSite(describeTarget("galera"), true);
    expect.soft(await site.judge("switchover", "ga2")).toMatch(/^refused mysql.several-writers/);
    for (const host of ["ga2", "ga3"]) await site.lab.run(host, buildMysqlCommand("SET GLOBAL read_only = ON"));
    await site.recover("switchover", "ga3");
    await site.recover("rolling-restart");
    expect.soft(await site.lab.run("ga1", buildMysqlCommand("SELECT @@read_only"))).toBe("1\n");
    await site.lab.run("ga2", "systemctl stop mariadb; systemctl disable mariadb");
    await site.recover("start-member", "ga2");

    const readUuid = () => site.lab.run("ga3", buildMysqlCommand("SHOW STATUS LIKE 'wsrep_cluster_state_uuid'"));
    const before = await readUuid();
    await site.loseHosts("ga3", ["ga1", "ga2"]);
    expect.soft(await site.judge("start-cluster")).toMatch(/^refused outage.may-still-run/);
    await site.recover("continue-without-lost");
    expect.soft(await readUuid()).not.toBe(before);
    await site.expectFencedOnReturn(["ga2"]);
    await site.expectNothingLost("ga3");
  });

  it("live: mysql / start-cluster: a group survives a power cut, a restart and the loss of two hosts", async () => {
    const site = await openOutageSite(describeTarget("mysql-group"));
    await site.lab.run("gr1", buildMysqlCommand("SET PERSIST group_replication_start_on_boot = OFF"));
    await site.recover("switchover", "gr2");
    await site.cutPower("gr2", ["gr1"]);
    await site.lab.run("gr3", "mkdir /root/away; mv /var/lib/mysql/* /root/away");
    expect
      .soft(await site.recover("start-cluster"))
      .toMatch(/^R2 .*data.empty\(gr3\).*first.chosen-later.*group-member-empty/);
    await site.expectNothingLost("gr2");

    await site.lab.run("gr3", "mv /root/away/* /var/lib/mysql");
    await site.recover("start-member", "gr3");
    await site.recover("restart-server", "gr1");
    await site.untilHeld("gr1");

    await site.switchOff(["gr2", "gr3"]);
    await site.untilOffered("continue-without-lost");
    await site.recover("continue-without-lost");
    await site.expectNothingLost("gr1");
    expect(await site.lab.run("gr1", buildMysqlCommand("SELECT @@group_replication_group_name"))).not.toContain(
      "6c616200",
    );
  });
});
