import { describe, expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import type { PlanResponse } from "../../../contract/model/recovery";
import { summarizeFindings, summarizeRun, listAvailableTargets } from "../../../tools/lab/console";
import { addCluster, expectReplication, recover, waitForGreen, waitForNoPrimary } from "./postgresql-checks";
import { installLikeRpm, killServer, type PostgresqlInstallation } from "./postgresql-site";
import { openSite, siteSkipReason, type SiteHost } from "./site";

function summarize(answer: PlanResponse) {
  if (answer.state === "refused") throw new Error(JSON.stringify(answer.objections));
  return {
    risk: answer.plan.risk,
    warnings: answer.plan.warnings.map(({ code }) => code.replace("postgresql/warning.", "")),
  };
}

function findSuccessor({ ifGone }: Assessment, primary: SiteHost) {
  return ifGone.find(({ member }) => member === primary.name)?.outcome.facts.heir;
}

async function configure({ site, buildSql }: PostgresqlInstallation, host: SiteHost, setting: string): Promise<void> {
  await site.run(host, `${buildSql(`ALTER SYSTEM SET ${setting}`)}; ${buildSql("SELECT pg_reload_conf()")}`);
}

describe.skipIf(siteSkipReason !== null)("PostgreSQL incidents", { timeout: 480_000 }, () => {
  it("a second failover, after a standby missed the first, fences the real primary", { tags: ["core"] }, async () => {
    const site = await openSite();
    const [first, second, third] = site.hosts;
    const cluster = await installLikeRpm(site, 17, { settings: ["wal_keep_size = 128MB"] });
    await site.run(first, cluster.buildSql("ALTER ROLE repl SUPERUSER"));
    await expectReplication(cluster, first);
    const app = site.openConsole();
    await addCluster(app, first);
    await site.run(third, "systemctl stop postgresql-17");
    await killServer(cluster, first);
    await waitForNoPrimary(app);
    await recover(app, "failover", second);
    await site.run(third, "systemctl start postgresql-17");
    await expectReplication(cluster, second, []);
    await killServer(cluster, second);

    // A new Evenkeel instance has no saved state and must decide from the files on the hosts.
    const restarted = site.openConsole();
    await restarted.keep(app.cluster(), "again");
    const lost = await restarted.until((now) => listAvailableTargets(now, "postgresql/failover").length > 0);
    expect(listAvailableTargets(lost, "postgresql/start-primary")).toEqual([second.name]);
    const planned = await restarted.plan("postgresql/failover", third.name);
    expect(summarize(planned)).toEqual({ risk: "R3", warnings: expect.arrayContaining(["missed-timeline"]) });
    expect(summarizeRun(await restarted.ended(await restarted.approve(planned)))).toBe("done");

    await site.run(second, "systemctl start postgresql-17 || true");
    await site.waitFor(second, "systemctl is-failed postgresql-17");
    expect(await site.run(third, cluster.buildSql("SELECT timeline_id FROM pg_control_checkpoint()"))).toMatch(/^3$/m);
    await recover(restarted, "rewind-to-primary", second);
    await recover(restarted, "rewind-to-primary", first);
    await waitForGreen(restarted);
    await expectReplication(cluster, third);
  });

  it("synchronous commits complete after a switchover and a failover, under the standbys' own names", async () => {
    const site = await openSite();
    const [first, second, third] = site.hosts;
    const settings = ["synchronous_standby_names = 'ANY 1 (site_1, site_2, site_3)'"];
    const cluster = await installLikeRpm(site, 17, { settings, connection: "application_name=site_$N" });
    const listNames = cluster.buildSql(
      "SELECT string_agg(application_name, ' ' ORDER BY application_name) FROM pg_stat_replication",
    );
    const app = site.openConsole();
    await addCluster(app, first);
    await recover(app, "switchover", second);
    await expectReplication(cluster, second);
    expect(await site.run(second, listNames)).toContain("site_1 site_3");
    await killServer(cluster, second);
    await waitForNoPrimary(app);
    await recover(app, "failover", third);
    await expectReplication(cluster, third, [first]);
    await recover(app, "rejoin-as-standby", second);
    expect(await site.run(third, listNames)).toContain("site_1 site_2");

    // Starting one of two required standbys is a needed step, but commits still wait.
    await configure(cluster, third, "synchronous_standby_names = 'ANY 2 (site_1, site_2, site_3)'");
    for (const host of [first, second]) await site.run(host, "systemctl stop postgresql-17");
    await app.until((now) => listAvailableTargets(now, "postgresql/start-standby").length === 2);
    expect((await recover(app, "start-standby", first)).verdict).toMatchObject({
      code: "recovery/done-still-critical",
      facts: { finding: "postgresql/SynchronousStandbyMissing" },
    });
    expect((await recover(app, "start-standby", second)).verdict?.code).toBe("recovery/verified");
    await expectReplication(cluster, third);
  });

  it("a switchover finishes with a delayed standby, and names what does not carry over", async () => {
    const site = await openSite();
    const [first, second, third] = site.hosts;
    const cluster = await installLikeRpm(site, 17, { settings: ["wal_level = logical"] });
    await site.run(first, cluster.buildSql("SELECT pg_create_logical_replication_slot('feed', 'pgoutput')"));
    await configure(cluster, first, "synchronous_standby_names = '*'");
    await configure(cluster, second, "recovery_min_apply_delay = '1h'");
    await site.run(first, cluster.buildSql("CREATE UNLOGGED TABLE cache AS SELECT 1 AS n"));
    const app = site.openConsole();
    await app.findAndKeep(first.name, "postgresql");
    await app.until((now) => listAvailableTargets(now, "postgresql/switchover").includes(third.name));
    await app.until((now) => findSuccessor(now, first) === third.name);
    const planned = await app.plan("postgresql/switchover", third.name);
    expect(summarize(planned).warnings).toEqual(
      expect.arrayContaining(["delayed-follower", "unlogged-tables", "logical-slots-stay", "becomes-asynchronous"]),
    );
    expect(summarizeRun(await app.ended(await app.approve(planned)))).toBe("done");
    await expectReplication(cluster, third, [first]);
    expect(await site.run(second, cluster.buildSql("SHOW recovery_min_apply_delay"))).toContain("1h");
    expect(listAvailableTargets(await app.read(), "postgresql/rebuild-from-primary")).toEqual([]);
  });

  it("a primary that returns after a power cut is fenced and keeps its data", { tags: ["core"] }, async () => {
    const site = await openSite();
    const [first, second, third] = site.hosts;
    // With the timeout off, the receivers stay `streaming` and only the age of their last message shows the loss.
    const cluster = await installLikeRpm(site, 17, {
      settings: ["wal_receiver_timeout = 0", "wal_receiver_status_interval = 0"],
    });
    const app = site.openConsole();
    await addCluster(app, first);
    await site.run(first, "sync");
    await site.lab.faults.switchOff(first.name);
    await app.until((now) => listAvailableTargets(now, "postgresql/failover-on-attestation").includes(second.name));
    await recover(app, "failover-on-attestation", second);
    await site.lab.faults.switchOn(first.name);
    await site.waitFor(first, cluster.buildSql("INSERT INTO t VALUES (-1)"));
    const split = await app.until((now) => summarizeFindings(now).includes("critical postgresql/TwoPrimaries"));
    expect(listAvailableTargets(split, "postgresql/fence-primary")[0]).toBe(first.name);
    expect((await recover(app, "fence-primary", first)).risk).toBe("R2");
    await site.run(first, "systemctl start postgresql-17 || true");
    await site.waitFor(first, "systemctl is-failed postgresql-17");
    await expectReplication(cluster, second, [third]);
    expect(await app.plan("postgresql/rejoin-as-standby", first.name)).toMatchObject({
      objections: [{ code: "postgresql/has-diverged", facts: { member: first.name, timeline: 1 } }],
    });
    await site.run(first, `rm ${cluster.dataDirectory}/recovery.conf; systemctl start postgresql-17`);
    await site.waitFor(first, cluster.buildSql("SELECT n FROM t WHERE n < 0"), "-1");
  });
});
