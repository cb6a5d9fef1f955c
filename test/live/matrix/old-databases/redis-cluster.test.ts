import { describe, expect, it } from "vitest";
import {
  addCluster,
  cliWithPassword,
  clusterSettings,
  createCluster,
  killAndStartNode,
  redis6,
} from "../../installations/redis-setup";
import { openSite, siteSkipReason } from "../../installations/site";

const engine = "redis-cluster";

describe.skipIf(siteSkipReason !== null)("older versions of Redis", { timeout: 300_000 }, () => {
  it("Redis 6.2 started by hand with a relative configuration path, dir ./ and passwords", async () => {
    const site = await openSite();
    await site.removeDebianServers();
    await site.runOnAll(`for port in 7001 7002; do mkdir -p /usr/local/cluster/$port; cd /usr/local/cluster/$port
printf '%s\\n' "port $port" 'daemonize yes' 'dir ./' 'logfile redis.log' 'pidfile redis.pid' 'requirepass secret' 'masterauth secret' ${clusterSettings} > redis.conf
${redis6}/redis-server ./redis.conf >/dev/null; done`);
    await createCluster(site, cliWithPassword);
    const console = site.openConsole({ account: "admin", password: "secret" });
    await addCluster(console, site.hosts[0].name, engine, 6);
    await killAndStartNode(site, console, "kill -9 $(cat /usr/local/cluster/7001/redis.pid)", cliWithPassword);
    expect(await site.run(site.hosts[0], "find / -maxdepth 1 -name nodes.conf")).toBe("");
  });
});
