import { describe, expect, it } from "vitest";
import {
  addCluster,
  expectReplication,
  recover,
  waitForGreen,
  waitForNoPrimary,
} from "../../installations/postgresql-checks";
import { installLikeRpm, killServer } from "../../installations/postgresql-site";
import { openSite, siteSkipReason } from "../../installations/site";

describe.skipIf(siteSkipReason !== null)("older versions of PostgreSQL", { timeout: 300_000 }, () => {
  it("version 11 with recovery.conf is healthy and can be started, but failover is refused", async () => {
    const site = await openSite();
    const [first, second] = site.hosts;
    const cluster = await installLikeRpm(site, 11);
    const app = site.openConsole();
    await addCluster(app, second);
    await killServer(cluster, first);
    await waitForNoPrimary(app);
    expect(await app.plan("postgresql/failover", second.name)).toMatchObject({
      state: "refused",
      objections: [{ code: "discover/version-not-recovered", facts: { version: "11", oldest: "12" } }],
    });
    await recover(app, "start-primary", first);
    await waitForGreen(app);
    await expectReplication(cluster, first);
  });

  it("version 12 fails over, although a new primary_conninfo needs a restart", async () => {
    const site = await openSite();
    const [first, second, third] = site.hosts;
    const cluster = await installLikeRpm(site, 12, { hasInlinePassword: true });
    const app = site.openConsole();
    await addCluster(app, first);

    await killServer(cluster, first);
    await waitForNoPrimary(app);
    await recover(app, "failover", second);
    await expectReplication(cluster, second, [third]);
  });
});
