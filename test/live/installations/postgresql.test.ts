import { describe, expect, it } from "vitest";
import { formatMessage } from "../../../contract/i18n/format-message";
import { catalogues } from "../../../main/catalogue";
import {
  addCluster,
  expectNoTrace,
  expectReplication,
  recover,
  waitForFindings,
  waitForGreen,
  waitForNoPrimary,
} from "./postgresql-checks";
import {
  installDebian,
  installInDocker,
  installLikeRpm,
  installStreaming,
  killServer,
  superuserPassword,
} from "./postgresql-site";
import { openSite, siteSkipReason } from "./site";

/** A substring of the replication password that is the same under any quoting. */
const passwordStem = "k33l";

describe.skipIf(siteSkipReason !== null)("PostgreSQL installations", { timeout: 480_000 }, () => {
  it("02: Docker with a published port, through a sudo account", async () => {
    const site = await openSite();
    const [first, second, third] = site.hosts;
    const cluster = await installInDocker(site, 15432);
    const app = site.openConsole({ account: "admin" });
    await addCluster(app, first);
    await site.run(first, "docker kill pg");
    await waitForNoPrimary(app);
    await recover(app, "failover", second);
    await recover(app, "rejoin-as-standby", first);
    await recover(app, "switchover", third);
    await site.run(third, "docker kill pg");
    await waitForNoPrimary(app);
    await recover(app, "failover", first);
    await recover(app, "rewind-to-primary", third);
    await site.run(second, "docker stop pg");
    await waitForFindings(app, "degraded postgresql/ServerStopped");
    await recover(app, "rebuild-from-primary", second);
    await waitForGreen(app);
    await expectReplication(cluster, first);
    const policies = await site.runOnAll("docker inspect -f '{{.HostConfig.RestartPolicy.Name}}' pg");
    expect(policies.map((text) => text.trim())).toEqual(Array(3).fill("unless-stopped"));
    await expectNoTrace(site, app, superuserPassword);
  });

  it("07: version 18 started by pg_ctl, cascaded, with the login postgres", async () => {
    const site = await openSite();
    const [, second, third] = site.hosts;
    const [bin, dataDirectory] = ["/opt/builds/postgresql-18/bin", "/usr/local/pgsql/data"];
    await site.addLogin("postgres");
    const start = `runuser -u postgres -- ${bin}/pg_ctl -s -D ${dataDirectory} -l ${dataDirectory}/logfile start`;
    const cluster = await installStreaming(site, { bin, dataDirectory, start, isCascaded: true, initdb: "-A trust" });
    const app = site.openConsole({ account: "postgres" });
    await addCluster(app, third);
    await recover(app, "switchover", second);
    await killServer(cluster, second);
    await waitForNoPrimary(app);
    await recover(app, "start-primary", second);
    await waitForGreen(app);
    await expectReplication(cluster, second);
  });

  it("16a: stock Debian through an account with full sudo, with no sudo call in a poll", async () => {
    const site = await openSite();
    const [first, second] = site.hosts;
    const cluster = await installDebian(site);
    const app = site.openConsole({ account: "admin" });
    await addCluster(app, first);
    const listSessions = (): Promise<string> =>
      site.run(first, "pgrep -x sudo; pgrep -f '^postgres: .* postgres postgres .local'");
    const before = await listSessions();
    for (let poll = 0; poll < 3; poll += 1) await app.read();
    expect(await listSessions()).toBe(before);
    await killServer(cluster, first);
    await waitForNoPrimary(app);
    await recover(app, "failover", second);
    const planned = await app.plan("postgresql/rewind-to-primary", first.name);
    const objections = planned.state === "refused" ? planned.objections : [];
    const grant = objections.find(({ code }) => code === "postgresql/rewind-cannot-log-in")?.facts["grant"];
    await site.run(second, cluster.buildSql(String(grant)));
    await recover(app, "rewind-to-primary", first);
    await waitForGreen(app);
    await expectReplication(cluster, second);
    await expectNoTrace(site, app, passwordStem);
  });

  it("16a: an account without sudo gets a GRANT statement and a sudoers line, and both work", async () => {
    const site = await openSite();
    const [first, second] = site.hosts;
    const cluster = await installLikeRpm(site, 17);
    await site.addLogin("ops");
    const { clusters, problems } = await site.openConsole({ account: "ops" }).discover(first.name);
    expect(clusters).toEqual([]);
    expect(problems).toContainEqual(expect.objectContaining({ code: "postgresql/rights-missing" }));
    const advice = problems.find(({ code }) => code === "postgresql/rights-missing")!;
    expect(formatMessage(catalogues.en, "en", advice)).toContain("ops ALL=(postgres) NOPASSWD: ALL");

    await site.run(first, cluster.buildSql(String(advice.facts["grant"])));
    await expectReplication(cluster, first);
    const monitoring = site.openConsole({ account: "ops" });
    await addCluster(monitoring, first);
    expect(await monitoring.plan("postgresql/switchover", second.name)).toMatchObject({ state: "refused" });

    await site.addLogin("ops", String(advice.facts["sudoers"]).replace(/^ops /, ""));
    const app = site.openConsole({ account: "ops" });
    await addCluster(app, first);
    expect(JSON.stringify(await app.plan("postgresql/switchover", second.name))).toMatch(
      /"refused".*ops ALL=\(root\) NOPASSWD: \S*systemctl stop postgresql-17/,
    );
  });

  it("23: pg_ctl with the port on the command line and a relative data directory", async () => {
    const site = await openSite();
    const [first, second, third] = site.hosts;
    const [bin, dataDirectory] = ["/opt/builds/postgresql-17/bin", "/data/pg"];
    const start = `cd /data; runuser -u postgres -- ${bin}/pg_ctl -s -D pg -l /tmp/pg.log -o '-p 5433 -c work_mem=7MB' start`;
    const cluster = await installStreaming(site, { bin, dataDirectory, start, port: 5433 });
    const app = site.openConsole();
    await addCluster(app, first);
    await killServer(cluster, first);
    await waitForNoPrimary(app);
    await recover(app, "start-primary", first);
    await killServer(cluster, first);
    await waitForNoPrimary(app);
    await recover(app, "failover", second);
    // This cluster has no slots, and a standby that is slow to receive must survive the checkpoint of the copy.
    await site.run(third, "pkill -STOP -f '^postgres: .*walreceiver'");
    await recover(app, "rebuild-from-primary", first);
    await site.run(third, "pkill -CONT -f '^postgres: .*walreceiver'");
    await waitForGreen(app);
    expect(await site.run(second, cluster.buildSql("SELECT count(*) FROM pg_replication_slots"))).toMatch(/^0$/m);
    expect(await site.run(first, cluster.buildSql("SHOW work_mem"))).toContain("7MB");
    await expectReplication(cluster, second);
  });
});
