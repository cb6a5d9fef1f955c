import { describe, expect, it } from "vitest";
import { listAvailableTargets, summarizeFindings, type LabConsole } from "../../../tools/lab/console";
import { startLedger } from "../redis-ledger";
import {
  addCluster,
  cli,
  cliWithPassword,
  findMember,
  installValkeySentinel,
  listMembersInRole,
  officialLayout,
  recover,
  valkey,
  waitForFinding,
  waitForSentinels,
  waitForTakeover,
  waitUntilGreen,
} from "./redis-setup";
import { dockerRun, openSite, siteSkipReason, type Site } from "./site";

const engine = "redis-sentinel";
const password = "secret";

/** Kills the master on the first host, lets the sentinels replace it, and starts it as a replica. */
async function killAndStart(site: Site, console: LabConsole, kill: string): Promise<void> {
  const [first] = site.hosts;
  const master = findMember(console, first.name, 6379);
  await site.run(first, kill);
  await waitForTakeover(console, master, 1);
  const replaced = await waitForFinding(console, "GhostCounted");
  expect(summarizeFindings(replaced)).toContain(`degraded ${engine}/NodeStopped`);
  await recover(console, "start-member", master);
  expect(listMembersInRole(await waitUntilGreen(console), "replica")).toContain(master);
}

const listAddresses = ({ hosts }: Site) => hosts.map(({ address }) => `${address}:6379`);
const readDownAfter = (site: Site) =>
  site.runOnAll(`${cli} -p 26379 sentinel master main | grep -A1 down-after | tail -1`);

describe.skipIf(siteSkipReason !== null)(
  `Redis Sentinel, as installed ${siteSkipReason ?? ""}`,
  { timeout: 300_000 },
  () => {
    it("05: Valkey 9 under systemd with passwords", async () => {
      const site = await openSite();
      await installValkeySentinel(site);
      const console = site.openConsole({ password });
      await addCluster(console, site.hosts[1].name, engine, 6);
      await killAndStart(site, console, "systemctl kill -s KILL valkey");
      const [master = ""] = listAvailableTargets(
        await console.until((now) => listAvailableTargets(now, `${engine}/failover`).length > 0),
        `${engine}/failover`,
      );
      const ledger = await startLedger(site.lab, site.hosts[0].name, listAddresses(site), { password });
      await recover(console, "failover", master);
      const [promoted = ""] = listMembersInRole(await console.read(), "master");
      expect(await ledger.findLost(promoted.replace(/:.*/, ""), cliWithPassword)).toEqual([]);
      expect(await readDownAfter(site)).toEqual(Array(3).fill("3000\n"));
    });

    it("16b: with hidepid=2, a sudo login finds and recovers Valkey, and a login without sudo finds nothing", async () => {
      const site = await openSite();
      await installValkeySentinel(site);
      await site.addLogin("ops");
      await site.runOnAll("mount -o remount,hidepid=2 /proc");
      const hidden = await site.openConsole({ account: "ops", password }).discover(site.hosts[0].name);
      expect(hidden.clusters).toEqual([]);
      const console = site.openConsole({ account: "admin", password });
      await addCluster(console, site.hosts[0].name, engine, 6);
      await killAndStart(site, console, "systemctl kill -s KILL valkey");
    });

    it("19: a login that may use sudo only for systemctl", async () => {
      const site = await openSite();
      await installValkeySentinel(site);
      await site.addLogin("ops", "ALL=(root) NOPASSWD: /usr/bin/systemctl");
      const console = site.openConsole({ account: "ops", password });
      await addCluster(console, site.hosts[0].name, engine, 6);
      await recover(console, "restart-member", findMember(console, site.hosts[1].name, 6379));
      await waitUntilGreen(console);
      await killAndStart(site, console, "systemctl kill -s KILL valkey");
    });

    it("21: Redis 8 in Docker on the bridge network, configured by options", async () => {
      const site = await openSite();
      await site.removeDebianServers();
      await site.startDocker();
      const run = `${dockerRun} --restart unless-stopped ${officialLayout}`;
      await site.runOnAll(`mkdir /srv/redis /srv/sentinel; [ $N = 1 ] || role="--replicaof $ADDRESS1 6379"
printf '%s\\n' "sentinel announce-ip $ADDRESS" "sentinel monitor main $ADDRESS1 6379 2" 'sentinel auth-pass main secret' \\
  'sentinel down-after-milliseconds main 3000' 'sentinel failover-timeout main 15000' > /srv/sentinel/sentinel.conf
${run} --name redis -p 6379:6379 -v /srv/redis:/data base redis-server --requirepass secret --masterauth secret --replica-announce-ip $ADDRESS $role`);
      await site.waitFor(site.hosts[0], `${cliWithPassword} info replication`, "connected_slaves:2");
      await site.runOnAll(
        `${run} --name sentinel -p 26379:26379 -v /srv/sentinel:/data base redis-server /data/sentinel.conf --sentinel`,
      );
      await waitForSentinels(site);
      const console = site.openConsole({ password });
      await addCluster(console, site.hosts[0].name, engine, 6);
      await killAndStart(site, console, "docker kill redis");
    });

    it("24: discovers a replica that no sentinel lists, and reports such a replica if it starts later", async () => {
      const site = await openSite();
      const [first, second, third] = site.hosts;
      await installValkeySentinel(site);
      const startReplica = (port: number, source: string) => `mkdir /tmp/${port}
printf '%s\\n' 'port ${port}' 'daemonize yes' 'dir /tmp/${port}' 'requirepass secret' 'masterauth secret' "replicaof ${source} 6379" > /tmp/${port}.conf
${valkey}/valkey-server /tmp/${port}.conf >/dev/null`;
      // Sentinel lists a new replica only after up to ten seconds and never lists a cascading replica, so cascading keeps
      // this replica unlisted.
      await site.run(second, startReplica(6380, "$ADDRESS3"));
      await site.waitFor(second, `${cliWithPassword} -p 6380 info replication`, "master_link_status:up");
      const console = site.openConsole({ password });
      await addCluster(console, first.name, engine, 7);
      await site.run(third, startReplica(6381, "$ADDRESS1"));
      const { findings, level } = await waitForFinding(console, "MemberNotMonitored");
      expect(level).not.toBe("ok");
      expect(findings.find(({ code }) => code === "discover/MemberNotMonitored")?.facts.address).toBe(
        `${third.address}:6381`,
      );
    });

    it("a planned failover with a silently cut replica makes no second master and loses no write", async () => {
      const site = await openSite();
      const [first, second, third] = site.hosts;
      await installValkeySentinel(site);
      await site.run(third, `${cliWithPassword} config set replica-priority 1`);
      const console = site.openConsole({ password });
      await addCluster(console, first.name, engine, 6);
      const master = findMember(console, first.name, 6379);
      const link = await site.run(third, `${cliWithPassword} client list type master`);
      const rule = `INPUT -p tcp --dport ${/laddr=\S+:(\d+)/.exec(link)?.[1] ?? ""} -j DROP`;
      const ledger = await startLedger(site.lab, second.name, listAddresses(site), { password });
      // Incoming data is dropped while the replica's queued acknowledgements may still arrive, so only the pause can reveal the cut.
      const runId = await console.begin(`${engine}/failover`, master);
      await site.run(third, `iptables -A ${rule}`);
      const run = await console.ended(runId);
      expect(run.state).toBe("undone");
      await console.until((now) => listAvailableTargets(now, `${engine}/failover`).length === 0);
      expect(JSON.stringify(await console.plan(`${engine}/failover`, master))).toContain("replica-silent");
      expect(listMembersInRole(await console.read(), "master")).toEqual([master]);
      expect(await ledger.findLost(first.name, cliWithPassword)).toEqual([]);
      expect(await readDownAfter(site)).toEqual(Array(3).fill("3000\n"));
    });
  },
);
