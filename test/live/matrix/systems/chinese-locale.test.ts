import { describe, it } from "vitest";
import {
  addCluster,
  expectReplication,
  recover,
  waitForGreen,
  waitForNoPrimary,
} from "../../installations/postgresql-checks";
import { buildUnit, installStreaming, killServer } from "../../installations/postgresql-site";
import { openSite, siteSkipReason } from "../../installations/site";

describe.skipIf(siteSkipReason !== null)("PostgreSQL on Chinese hosts", { timeout: 300_000 }, () => {
  it("a Chinese locale for logins and for the server's messages", async () => {
    const site = await openSite();
    const [first, second] = site.hosts;
    const [bin, dataDirectory] = ["/usr/lib/postgresql/15/bin", "/var/lib/pgsql/data"];
    await site.runOnAll(`echo LANG=zh_CN.UTF-8 | tee /etc/default/locale >>/etc/environment
${buildUnit("postgresql-15", bin, dataDirectory, ["Environment=LANG=zh_CN.UTF-8"])}`);
    const initdb = "--locale=zh_CN.UTF-8 --auth-local=peer --auth-host=md5";
    const cluster = await installStreaming(site, {
      bin,
      dataDirectory,
      start: "systemctl start postgresql-15",
      initdb,
    });
    const app = site.openConsole();
    await addCluster(app, first);
    await killServer(cluster, first);
    await waitForNoPrimary(app);
    await recover(app, "failover", second);
    await recover(app, "rebuild-from-primary", first);
    await waitForGreen(app);
    await expectReplication(cluster, second);
  });
});
