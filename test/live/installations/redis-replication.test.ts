import { describe, expect, it } from "vitest";
import { listAvailableTargets, summarizeFindings, type LabConsole } from "../../../tools/lab/console";
import { startLedger } from "../redis-ledger";
import {
  addCluster,
  cli,
  cliWithPassword,
  findMember,
  officialLayout,
  recover,
  redis8,
  valkey,
  waitForFinding,
  waitUntilGreen,
} from "./redis-setup";
import { dockerRun, openSite, siteSkipReason } from "./site";

const engine = "redis-replication";

async function failOver(console: LabConsole): Promise<string> {
  const down = await waitForFinding(console, "NoMaster");
  expect(summarizeFindings(down)).toEqual([`critical ${engine}/NoMaster`]);
  const [candidate = ""] = listAvailableTargets(down, `${engine}/failover`);
  await recover(console, "failover", candidate);
  return candidate;
}

describe.skipIf(siteSkipReason !== null)(
  `Redis without Sentinel, as installed ${siteSkipReason ?? ""}`,
  { timeout: 300_000 },
  () => {
    it("06: hand-started Redis 8 survives two failovers, the second to a replica that missed the first", async () => {
      const site = await openSite();
      const [first, second, third] = site.hosts;
      const start = `cd /data; ${redis8}/redis-server ./redis.conf >/dev/null`;
      await site.removeDebianServers();
      await site.runOnAll(`mkdir /data; printf '%s\\n' 'daemonize yes' 'dir ./' 'protected-mode no' 'repl-diskless-sync-delay 0' > /data/redis.conf
[ $N = 1 ] || echo "replicaof $ADDRESS1 6379" >> /data/redis.conf; ${start}`);
      await site.waitFor(first, `printf 'set a 1\\nwait 2 500\\n' | ${cli}`, "OK\n2");
      const console = site.openConsole();
      await addCluster(console, first.name, engine, 3);

      await site.run(third, `${cli} shutdown`);
      await site.run(first, "kill -9 $(cat /var/run/redis.pid)");
      await waitForFinding(console, "NoMaster");
      expect(await console.plan(`${engine}/start-server`, first.name)).toMatchObject({
        objections: [{ code: `${engine}/would-wipe` }, { code: `${engine}/start-other-first` }],
      });
      expect(await failOver(console)).toBe(second.name);

      await site.run(second, `${cli} set b 2; ${cli} shutdown`);
      await site.run(third, start);
      await waitForFinding(console, "NoMaster");
      const plan = await console.plan(`${engine}/failover`, third.name);
      expect(plan).toMatchObject({ plan: { risk: "R3" } });
      expect(JSON.stringify(plan)).toContain(`"members":"${second.name}"`);
      await recover(console, "failover", third.name);
      for (const host of [first, second]) {
        await site.run(host, start);
        await site.waitFor(host, `${cli} set stale 1`, "READONLY");
      }
      expect(await site.run(second, `${cli} get b`)).toBe("2\n");
      for (const host of [first, second]) await recover(console, "rejoin", host.name);
      await waitUntilGreen(console);
      expect(await site.run(first, `${cli} get a`)).toBe("1\n");
    });

    it("Valkey with a root-owned configuration and host names, through a sudo login", async () => {
      const site = await openSite();
      const [first, second, third] = site.hosts;
      await site.runOnAll(`echo "$ADDRESS1 cache-main" >> /etc/hosts; install -d -o redis /var/lib/valkey; mkdir /etc/valkey; cd /etc/valkey
printf '%s\\n' 'dir /var/lib/valkey' 'requirepass secret' 'repl-diskless-sync-delay 0' 'include /etc/valkey/role.conf' > valkey.conf; touch role.conf
[ $N = 1 ] || printf '%s\\n' 'masterauth secret' 'replicaof cache-main 6379' > role.conf; chgrp redis *; chmod 640 *
printf '%s\\n' [Service] User=redis 'ExecStart=${valkey}/valkey-server /etc/valkey/valkey.conf' > /etc/systemd/system/cache.service
systemctl daemon-reload; systemctl start cache`);
      await site.waitFor(first, `printf 'set a 1\\nwait 2 500\\n' | ${cliWithPassword}`, "OK\n2");
      const console = site.openConsole({ account: "admin", password: "secret" });
      await addCluster(console, third.name, engine, 3);
      expect(await console.plan(`${engine}/switchover`, second.name)).toMatchObject({
        objections: [
          { code: `${engine}/masterauth-missing` },
          { code: "connections/fails.promotion", facts: { member: first.name, peer: second.name } },
        ],
      });
      await site.run(
        first,
        `echo 'masterauth secret' > /etc/valkey/role.conf; ${cliWithPassword} config set masterauth secret`,
      );
      const addresses = site.hosts.map(({ address }) => `${address}:6379`);
      const ledger = await startLedger(site.lab, third.name, addresses, { password: "secret" });
      await recover(console, "switchover", second.name);
      expect(await ledger.findLost(second.name, cliWithPassword)).toEqual([]);
      await site.run(second, "systemctl kill -s KILL cache");
      await failOver(console);
      await recover(console, "rejoin", second.name);
      await waitUntilGreen(console);
    });

    it("two replication sets per host and a single server are discovered separately and restarted with their original options", async () => {
      const site = await openSite();
      const [first, second] = site.hosts;
      await site.runOnAll(`printf '%s\\n' 'daemonize yes' 'protected-mode no' > /etc/shared.conf
for port in 7001 7002; do mkdir -p /data/$port; cp /etc/shared.conf /data/$port.conf; cd /data
[ $N = 1 ] || echo "slaveof $ADDRESS1 $port" >> $port.conf
${redis8}/redis-server $port.conf --port $port --dir /data/$port --appendonly yes >/dev/null; done
[ $N != 1 ] || ${redis8}/redis-server --port 7003 --daemonize yes --dir /tmp >/dev/null`);
      for (const port of [7001, 7002])
        await site.waitFor(first, `printf 'set a 1\\nwait 2 500\\n' | ${cli} -p ${port}`, "OK\n2");
      const console = site.openConsole();
      const { clusters, problems, notes } = await console.discover(first.name);
      expect(clusters.map(({ members }) => members.map(({ settings }) => settings.port))).toEqual([
        [7001, 7001, 7001],
        [7002, 7002, 7002],
        [7003],
      ]);
      expect(problems).toEqual([]);
      expect(notes).toMatchObject([{ code: `${engine}/launch.no-file`, facts: { port: "7003" } }]);
      await console.keep(clusters[2]!, "single");
      await waitUntilGreen(console);
      expect(await console.plan(`${engine}/restart-server`, first.name)).toMatchObject({ state: "refused" });
      await console.keep(clusters[1]!, "second");
      await recover(console, "restart-server", findMember(console, second.name, 7002));
      expect(await site.run(second, `${cli} -p 7002 config get dir; ${cli} -p 7002 config get appendonly`)).toBe(
        "dir\n/data/7002\nappendonly\nyes\n",
      );
    });

    it("a master whose host loses power is replaced with a data-loss warning, and fenced when it returns", async () => {
      const site = await openSite();
      const [first, second] = site.hosts;
      await site.runOnAll(`printf '%s\\n' 'bind 0.0.0.0' 'protected-mode no' 'repl-diskless-sync-delay 0' 'repl-ping-replica-period 1' 'repl-timeout 8' >> /etc/redis/redis.conf
[ $N = 1 ] || echo "replicaof $ADDRESS1 6379" >> /etc/redis/redis.conf; systemctl --quiet add-wants multi-user.target redis-server; systemctl start redis-server`);
      await site.waitFor(first, `printf 'set a 1\\nwait 2 500\\n' | ${cli}`, "OK\n2");
      const console = site.openConsole();
      await addCluster(console, second.name, engine, 3);
      await site.lab.faults.switchOff(first.name);
      const down = await console.until((now) => listAvailableTargets(now, `${engine}/failover`).length > 0, 120_000);
      const [candidate = ""] = listAvailableTargets(down, `${engine}/failover`);
      const plan = await console.plan(`${engine}/failover`, candidate);
      expect(plan).toMatchObject({ plan: { risk: "R3" } });
      expect(JSON.stringify(plan)).toContain("warning.unfenced");
      await recover(console, "failover", candidate);
      await site.lab.faults.switchOn(first.name);
      expect(listAvailableTargets(await waitForFinding(console, "SeveralMasters"), `${engine}/fence`)[0]).toBe(
        first.name,
      );
      await recover(console, "fence", first.name);
      await recover(console, "rejoin", first.name);
      await waitUntilGreen(console);
      expect(await site.run(first, `${cli} get a`)).toBe("1\n");
    });

    it("containers with a published port that differs from the server's own", async () => {
      const site = await openSite();
      const [first, second, third] = site.hosts;
      await site.startDocker();
      await site.runOnAll(`mkdir /srv/redis; printf '%s\\n' 'protected-mode no' 'appendonly yes' 'repl-diskless-sync-delay 0' > /srv/redis/redis.conf
[ $N = 1 ] || echo "replicaof $ADDRESS1 16379" >> /srv/redis/redis.conf
${dockerRun} --name redis --restart always -p 16379:6379 -v /srv/redis:/data ${officialLayout} base redis-server /data/redis.conf`);
      await site.waitFor(first, `printf 'set a 1\\nwait 2 500\\n' | ${cli} -p 16379`, "OK\n2");
      const console = site.openConsole();
      await addCluster(console, second.name, engine, 3);
      const ledger = await startLedger(
        site.lab,
        third.name,
        site.hosts.map(({ address }) => `${address}:16379`),
      );
      await recover(console, "switchover", second.name);
      expect(await ledger.findLost(second.name, `${cli} -p 16379`)).toEqual([]);
      await site.run(second, "docker kill redis");
      await failOver(console);
      await site.run(second, "docker start redis");
      await site.waitFor(second, `${cli} -p 16379 set stale 1`, "READONLY");
      await recover(console, "rejoin", second.name);
      await waitUntilGreen(console);
    });
  },
);
