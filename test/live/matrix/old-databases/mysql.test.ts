import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../../tools/lab/start-lab";
import { addCluster, recover, waitForNoPrimary } from "../../installations/mysql-checks";
import {
  installMysqlInDocker,
  installTarball,
  killServer,
  mysqlSiteRecipe,
  replicateRow,
  rootPassword,
  tarballAccount,
} from "../../installations/mysql-site";
import { openSite } from "../../installations/site";

describe.skipIf(checkLabRequirements(mysqlSiteRecipe) !== null)("older versions of MySQL", { timeout: 480_000 }, () => {
  it.each([
    ["5.7 under mysqld_safe, through its owner", (site) => installTarball(site, "5.7"), tarballAccount],
    ["8.0 in Docker, through a sudo account", installMysqlInDocker, "admin"],
  ])("%s, fails over", async (_name, install, account) => {
    const site = await openSite(mysqlSiteRecipe);
    const [first, second, third] = site.hosts;
    const cluster = await install(site);
    const app = site.openConsole({ account, password: rootPassword });
    await addCluster(site, app, first);

    await replicateRow(cluster, first);
    await killServer(cluster, first);
    await waitForNoPrimary(app);
    await recover(app, "failover", second);
    expect(await replicateRow(cluster, second, [third])).toBe(2);
  });
});
