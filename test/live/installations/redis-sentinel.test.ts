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
  recover,
  waitForFinding,
  waitForTakeover,
  waitUntilGreen,
} from "./redis-setup";
import { openSite, siteSkipReason, type Site } from "./site";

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
