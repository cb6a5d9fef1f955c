import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { type LabConsole } from "../../../tools/lab/console";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { addCluster, recover, waitForNoPrimary, waitForProblems } from "./mysql-checks";
import { openCli, runPlanWithCli } from "./built-cli";
import {
  installMariadbInDocker,
  installTarball,
  killServer,
  mysqlSiteRecipe,
  replicateRow,
  rootPassword,
  killWithUnsentRow,
} from "./mysql-site";
import { expectNoTrace } from "./postgresql-checks";
import { openSite, type Site } from "./site";

const skipReason = checkLabRequirements(mysqlSiteRecipe);
/** Substrings of the replication password and of root's password that are the same under any quoting. */
const passwordStems = ["k33l", "r00t"];

async function expectNoPasswords(site: Site, app: LabConsole): Promise<void> {
  for (const stem of passwordStems) await expectNoTrace(site, app, stem);
}

describe.skipIf(skipReason !== null)("MySQL and MariaDB installations", { timeout: 480_000 }, () => {
  it("a MySQL 9.6 tarball that replicates over TLS, from the command line with a password file", async () => {
    const site = await openSite(mysqlSiteRecipe);
    const [first, second, third] = site.hosts;
    const cluster = await installTarball(site, "9.6");
    const app = site.openConsole({ account: "admin", password: rootPassword });
    await addCluster(site, app, second);
    const passwordFile = join(app.directory, "passwords");
    writeFileSync(passwordFile, `*:*:root:${rootPassword}\n`, { mode: 0o600 });
    const cli = openCli(site.writeSshConfig("admin"), { EVENKEEL_PASSWORD_FILE: passwordFile });
    await cli("add", second.name, "--name", "shop");
    await replicateRow(cluster, first);
    await cli("status", "shop");
    await killServer(cluster, first);
    await runPlanWithCli(cli, "failover", "shop", second.name);
    await runPlanWithCli(cli, "recover", "shop", "rejoin-as-replica", first.name);
    await runPlanWithCli(cli, "switchover", "shop", third.name);
    await runPlanWithCli(cli, "recover", "shop", "rebuild-from-primary", second.name);
    expect(await replicateRow(cluster, third)).toBe(2);
  });

  it("MariaDB in Docker with a published port, through a sudo account", async () => {
    const site = await openSite(mysqlSiteRecipe);
    const [first, second, third] = site.hosts;
    const cluster = await installMariadbInDocker(site);
    const app = site.openConsole({ account: "admin", password: rootPassword });
    await addCluster(site, app, first);
    await replicateRow(cluster, first);
    await killWithUnsentRow(cluster, first);
    await waitForNoPrimary(app);
    await recover(app, "failover", second);
    await recover(app, "rejoin-as-replica", first);
    await recover(app, "switchover", third);
    await recover(app, "rebuild-from-primary", second);
    await waitForProblems(app);
    expect(await replicateRow(cluster, third)).toBe(3);
    const policies = await site.runOnAll("docker inspect -f '{{.HostConfig.RestartPolicy.Name}}' db");
    expect(policies).toEqual(Array(3).fill("unless-stopped\n"));
    await expectNoPasswords(site, app);
  });
});
