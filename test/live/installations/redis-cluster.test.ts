import { describe, expect, it } from "vitest";
import { listAvailableTargets } from "../../../tools/lab/console";
import {
  addCluster,
  clusterSettings,
  createCluster,
  findMember,
  killAndStartNode,
  officialLayout,
  recover,
  redis8,
  waitUntilGreen,
} from "./redis-setup";
import { dockerRun, openSite, siteSkipReason } from "./site";

const engine = "redis-cluster";

describe.skipIf(siteSkipReason !== null)(
  `Redis Cluster, as installed ${siteSkipReason ?? ""}`,
  { timeout: 300_000 },
  () => {
    it("03: Redis 8 in Docker on the host network", async () => {
      const site = await openSite();
      const [first, second] = site.hosts;
      await site.removeDebianServers();
      await site.startDocker();
      await site.runOnAll(`for port in 7001 7002; do mkdir /srv/$port
printf '%s\\n' "port $port" 'protected-mode no' ${clusterSettings} > /srv/$port/redis.conf
${dockerRun} --name r$port --restart always --network host -v /srv/$port:/data ${officialLayout} base redis-server /data/redis.conf; done`);
      await createCluster(site);
      const console = site.openConsole();
      await addCluster(console, first.name, engine, 6);
      await recover(console, "restart-node", findMember(console, second.name, 7002));
      expect(
        await site.run(second, "docker inspect -f '{{.State.Running}} {{.HostConfig.RestartPolicy.Name}}' r7002"),
      ).toBe("true always\n");
      await waitUntilGreen(console);
      await killAndStartNode(site, console, "docker kill r7001");
    });

    it("refuses a planned failover to a replica whose link is silently cut", async () => {
      const site = await openSite();
      const [first, second] = site.hosts;
      await site.runOnAll(`for port in 7001 7002; do mkdir -p /data/$port; cd /data/$port
printf '%s\\n' "port $port" 'daemonize yes' 'protected-mode no' ${clusterSettings} > redis.conf
${redis8}/redis-server redis.conf >/dev/null; done`);
      await createCluster(site);
      const console = site.openConsole();
      await addCluster(console, first.name, engine, 6);
      const replica = findMember(console, second.name, 7002);
      const isOffered = (now: Parameters<typeof listAvailableTargets>[0]) =>
        listAvailableTargets(now, `${engine}/failover`).includes(replica);
      await console.until(isOffered);
      await site.run(second, "iptables -A OUTPUT -p tcp --dport 7001 ! -o lo -j DROP");
      await console.until((now) => !isOffered(now), 10_000);
      expect(await console.plan(`${engine}/failover`, replica)).toMatchObject({
        objections: [{ code: `${engine}/replica-silent` }],
      });
    });
  },
);
