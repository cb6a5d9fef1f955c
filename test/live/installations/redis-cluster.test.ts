import { describe, expect, it } from "vitest";
import { listAvailableTargets, type LabConsole } from "../../../tools/lab/console";
import {
  addCluster,
  cli,
  cliWithPassword,
  clusterSettings,
  createCluster,
  findMember,
  listMembersInRole,
  officialLayout,
  recover,
  redis6,
  redis8,
  waitForTakeover,
  waitUntilGreen,
} from "./redis-setup";
import { dockerRun, openSite, siteSkipReason, type Site } from "./site";

const engine = "redis-cluster";

/** Kills the master on the first host's port 7001, starts it again, and expects the same node ID. */
async function killAndStart(site: Site, console: LabConsole, kill: string, client = cli): Promise<void> {
  const [first] = site.hosts;
  const member = findMember(console, first.name, 7001);
  const readId = () => site.run(first, `${client} -p 7001 cluster myid`);
  const id = await readId();
  await site.run(first, kill);
  const { findings } = await waitForTakeover(console, member, 3);
  expect(findings).toContainEqual(expect.objectContaining({ code: `${engine}/NodeStopped`, facts: { member } }));
  await recover(console, "start-node", member);
  expect(await readId()).toBe(id);
  await console.until((now) => listMembersInRole(now, "replica").length === 3);
}

describe.skipIf(siteSkipReason !== null)(
  `Redis Cluster, as installed ${siteSkipReason ?? ""}`,
  { timeout: 300_000 },
  () => {
    it.each([
      ["03", "always"],
      ["03b", "no"],
    ])("%s: Redis 8 in Docker on the host network, restart policy %s", async (_, policy) => {
      const site = await openSite();
      const [first, second] = site.hosts;
      await site.removeDebianServers();
      await site.startDocker();
      await site.runOnAll(`for port in 7001 7002; do mkdir /srv/$port
printf '%s\\n' "port $port" 'protected-mode no' ${clusterSettings} > /srv/$port/redis.conf
${dockerRun} --name r$port --restart ${policy} --network host -v /srv/$port:/data ${officialLayout} base redis-server /data/redis.conf; done`);
      await createCluster(site);
      const console = site.openConsole();
      await addCluster(console, first.name, engine, 6);
      await recover(console, "restart-node", findMember(console, second.name, 7002));
      expect(
        await site.run(second, "docker inspect -f '{{.State.Running}} {{.HostConfig.RestartPolicy.Name}}' r7002"),
      ).toBe(`true ${policy}\n`);
      await waitUntilGreen(console);
      await killAndStart(site, console, "docker kill r7001");
    });

    it("04: Redis 6.2 started by hand with a relative configuration path, dir ./ and passwords", async () => {
      const site = await openSite();
      await site.removeDebianServers();
      await site.runOnAll(`for port in 7001 7002; do mkdir -p /usr/local/cluster/$port; cd /usr/local/cluster/$port
printf '%s\\n' "port $port" 'daemonize yes' 'dir ./' 'logfile redis.log' 'pidfile redis.pid' 'requirepass secret' 'masterauth secret' ${clusterSettings} > redis.conf
${redis6}/redis-server ./redis.conf >/dev/null; done`);
      await createCluster(site, cliWithPassword);
      const console = site.openConsole({ account: "admin", password: "secret" });
      await addCluster(console, site.hosts[0].name, engine, 6);
      await killAndStart(site, console, "kill -9 $(cat /usr/local/cluster/7001/redis.pid)", cliWithPassword);
      expect(await site.run(site.hosts[0], "find / -maxdepth 1 -name nodes.conf")).toBe("");
    });

    it("17: Redis 8 started from rc.local keeps its neighbours running", async () => {
      const site = await openSite();
      const [first, second] = site.hosts;
      await site.removeDebianServers();
      await site.runOnAll(`echo '#!/bin/sh' > /etc/rc.local; chmod +x /etc/rc.local
for port in 7001 7002; do mkdir -p /data/$port
printf '%s\\n' "port $port" 'daemonize yes' "dir /data/$port" 'protected-mode no' ${clusterSettings} > /data/$port/redis.conf
echo "${redis8}/redis-server /data/$port/redis.conf" >> /etc/rc.local; done
echo 'sleep 99999 &' >> /etc/rc.local; systemctl daemon-reload; systemctl start rc-local`);
      await createCluster(site);
      const console = site.openConsole();
      await addCluster(console, first.name, engine, 6);
      const listNeighbours = () => site.run(second, "pgrep -f '^/opt.*:7001'; pgrep -f '^sleep 99999'");
      const neighbours = await listNeighbours();
      await recover(console, "restart-node", findMember(console, second.name, 7002));
      expect(await listNeighbours()).toBe(neighbours);
      await waitUntilGreen(console);
      await killAndStart(site, console, "kill -9 $(pgrep -f '^/opt.*:7001')");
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
