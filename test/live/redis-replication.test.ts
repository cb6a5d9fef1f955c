import { describe, expect, it } from "vitest";
import { findSavedWrites } from "../../contract/logic/saved-writes";
import type { Assessment } from "../../contract/model/assessment";
import { redisReplicationEngine } from "../../main/engines/redis/replication";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { shareCluster } from "./between-scenarios";
import {
  runAllCleanups,
  openLabConsole,
  summarizeRun,
  listAvailableTargets,
  summarizeFindings,
  type LabConsole,
} from "../../tools/lab/console";
import { createCaseRecorder } from "./record-case";
import { startLedger } from "./redis-ledger";
import { expectScriptStopped } from "./redis-script";

const why = checkLabRequirements();
const service = "redis-server";
const hosts = ["g1", "g2", "g3"];
const qualify = (name: string) => `redis-replication/${name}`;

describe.skipIf(why !== null)(`Redis replication on the lab ${why ?? ""}`, () => {
  let lab: Lab;
  let console: LabConsole;
  const cleanUps: (() => Promise<unknown>)[] = [];
  const recordCase = createCaseRecorder(redisReplicationEngine, "Redis 7.0.15", () => ({ lab, console }), "recovery");
  const isHealthy = (assessment: Assessment) => summarizeFindings(assessment).length === 0;

  shareCluster({
    start: async () => {
      lab = await startLab("redis-replication");
      console = openLabConsole(lab.sshConfigPath);
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      if (console.hasCluster()) await console.until(isHealthy, 60_000);
    },
  });

  const cli = (host: string, command: string) => lab.run(host, `redis-cli ${command}`);
  const waitForFinding = (name: string) =>
    console.until(({ findings }) => findings.some(({ code }) => code.endsWith(`/${name}`)));
  const recover = async (action: string, target: string) =>
    expect(summarizeRun(await console.recover(qualify(action), target))).toBe("done");
  const plan = (action: string, target: string) => console.plan(qualify(action), target);
  const refusal = (name: string) => ({ state: "refused", objections: [{ code: qualify(name) }] });
  const listAddresses = () => hosts.map((host) => `${lab.host(host).address}:6379`);
  const readSavedRole = (host: string) => lab.run(host, "grep '^replicaof' /etc/redis/redis.conf || true");

  async function findRoles() {
    const { members } = await console.until(isHealthy);
    const master = members.find(({ role }) => role.state === "known" && role.value === qualify("role.master"))?.member;
    const [first = "", second = ""] = hosts.filter((host) => host !== master);
    return { master: master ?? "", first, second };
  }

  async function writeKey(master: string, key: string) {
    expect(await lab.run(master, `printf 'set ${key} x\\nwait 2 10000\\n' | redis-cli`)).toBe("OK\n2\n");
  }

  it("live: redis-replication / A: finds the master and both replicas from a replica", async () => {
    const { clusters, problems } = await console.discover("g3");
    expect(problems).toEqual([]);
    expect(clusters.map(({ engine, members }) => [engine, members.map(({ member }) => member)])).toEqual([
      ["redis-replication", hosts],
    ]);
    await console.keep(clusters[0]!, "cache");
  });

  it("live: redis-replication / B: is green when healthy, and unknown when a server cannot be read", async () => {
    await writeKey("g1", "first");
    expect((await console.until(isHealthy)).level).toBe("ok");
    await recordCase("healthy", "Nothing was changed.");
    await console.change("g2", { port: 22 });
    cleanUps.push(() => console.change("g2", { port: 6379, user: "" }));
    expect(summarizeFindings(await console.read())).toContain(`unknown ${qualify("NodeNotRead")}`);
    await recordCase("garbled", "One server is queried at the port of sshd.");
    await cli("g2", "acl setuser stranger on");
    await console.change("g2", { port: 6379, user: "stranger" });
    expect(summarizeFindings(await console.read())).toContain(`unknown ${qualify("NodeNotRead")}`);
    await recordCase("refused", "One server is queried as an ACL user without a password.");
  });

  it("live: redis-replication / C: reports each server's share of clients and commands", async () => {
    await console.read();
    const { balances } = await console.read();
    expect(balances.flatMap(({ shares }) => shares.map(({ amount }) => amount.state))).toEqual(Array(6).fill("known"));
  });

  it("live: redis-replication / D: all servers agree on the master and the replication ID", async () => {
    expect((await console.read()).consistency.witnesses.map((table) => table.verdict)).toEqual(["holds", "holds"]);
  });

  it("live: redis-replication / E: two servers and two hosts may fail", async () => {
    expect((await console.read()).tolerances.map(({ tolerates }) => tolerates)).toEqual([2, 2]);
  });

  it("live: redis-replication / switchover: loses no write and saves the new roles", async () => {
    const { master, first, second } = await findRoles();
    const ledger = await startLedger(lab, second, listAddresses());
    await recover("switchover", first);
    expect(await ledger.findLost(first)).toEqual([]);
    const line = `replicaof ${lab.host(first).address} 6379\n`;
    expect(await Promise.all([first, master, second].map(readSavedRole))).toEqual(["", line, line]);
  });

  it("live: redis-replication / switchover: aborts if the master cannot connect to the replica", async () => {
    const { master, first } = await findRoles();
    const rule = `to ${lab.host(first).address} ipproto tcp dport 6379 blackhole`;
    await lab.run(master, `ip rule add ${rule}`);
    cleanUps.push(() => lab.run(master, `ip rule delete ${rule}`));
    expect((await console.recover(qualify("switchover"), first)).state).toBe("undone");
    expect(await cli(master, "set after-abort x")).toBe("OK\n");
  });

  it("live: redis-replication / leader-killed: fails over, and the old master stays fenced after a reboot", async () => {
    const { master, first, second } = await findRoles();
    await writeKey(master, "before-crash");
    await lab.faults.kill(master, service);
    const down = await waitForFinding("NoMaster");
    expect(summarizeFindings(down)).toEqual([`critical ${qualify("NoMaster")}`]);
    await recordCase("leader-killed", "The master was killed.");
    const [candidate = ""] = listAvailableTargets(down, qualify("failover"));
    expect([first, second]).toContain(candidate);
    await recover("failover", candidate);
    expect(await cli(candidate, "get before-crash")).toBe("x\n");
    await recordCase("old-master-stopped", "A replica was promoted after the master was killed.");
    await lab.faults.switchOff(master);
    await lab.faults.switchOn(master);
    await lab.faults.revive(master, service);
    await waitForFinding("ServerFenced");
    expect(await cli(master, "set stale x")).toContain("READONLY");
    await recordCase("fenced", "The old master's host was rebooted after a failover.");
    await recover("rejoin", master);
    expect(await cli(master, "get before-crash")).toBe("x\n");
  });

  it("live: redis-replication / start-server: refuses a master without current data, and starts one that shut down cleanly", async () => {
    const { master, first } = await findRoles();
    await writeKey(master, "kept");
    await lab.run(master, `systemctl stop ${service}; mv /var/lib/redis/dump.rdb /tmp/`);
    await waitForFinding("NoMaster");
    expect(await plan("start-server", master)).toMatchObject(refusal("would-wipe"));
    await lab.run(master, "mv /tmp/dump.rdb /var/lib/redis/");
    await recover("start-server", master);
    expect(await cli(first, "get kept")).toBe("x\n");
  });

  it("live: redis-replication / leader-hung: kills and fences a hung master before it promotes a replica", async () => {
    const { master } = await findRoles();
    await lab.faults.hang(master, service);
    const hung = await console.until((now) => listAvailableTargets(now, qualify("failover")).length > 0);
    await recordCase("leader-hung", "The master was stopped with SIGSTOP.", () => Promise.resolve());
    await recover("failover", listAvailableTargets(hung, qualify("failover"))[0] ?? "");
    await recover("rejoin", master);
  });

  it("live: redis-replication / split-view: fences a second master and keeps its data", async () => {
    const { first } = await findRoles();
    await cli(first, "replicaof no one");
    await cli(first, "set only-here x");
    const split = await waitForFinding("SeveralMasters");
    await recordCase("split-view", "A replica was promoted by hand while the master was running.");
    expect(listAvailableTargets(split, qualify("fence"))[0]).toBe(first);
    await recover("fence", first);
    expect(await cli(first, "get only-here")).toBe("x\n");
    const save = await console.recover(qualify("save-lost-writes"), first);
    expect(summarizeRun(save)).toBe("done");
    await lab.run(first, `zgrep -q only-here ${findSavedWrites([save], first).facts.path}`);
    await recover("rejoin", first);
  });

  it("live: redis-replication / rejoin: repoints a replica that follows a server outside the cluster", async () => {
    const { first } = await findRoles();
    await cli(first, "replicaof 127.0.0.1 6390");
    await waitForFinding("ReplicaAstray");
    await recordCase("replica-astray", "A replica was pointed at an unused port.");
    await recover("rejoin", first);
  });

  it(
    "live: redis-replication / B: reports an unmonitored replica, disabled persistence and unpromotable replicas",
    { tags: ["recording"] },
    async () => {
      const { master, first, second } = await findRoles();
      const options = `--port 6390 --daemonize yes --dir /tmp --replicaof ${lab.host(master).address} 6379`;
      await lab.run(first, `redis-server ${options} >/dev/null`);
      cleanUps.push(() => cli(first, "-p 6390 shutdown nosave"));
      await cli(master, "config set save ''");
      cleanUps.push(() => cli(master, "config set save '3600 1'"));
      for (const host of [first, second]) {
        await cli(host, "config set replica-priority 0");
        cleanUps.push(() => cli(host, "config set replica-priority 100"));
      }
      for (const name of ["MemberNotMonitored", "NoCandidate", "MasterWithoutPersistence"]) await waitForFinding(name);
      await recordCase(
        "risky-settings",
        "A third replica was started, save points were removed, and priorities set to 0.",
      );
      expect(await plan("switchover", first)).toMatchObject(refusal("priority-zero"));
    },
  );

  it(
    "live: redis-replication / B: only removes its start check once a sentinel manages the servers",
    { tags: ["recording"] },
    async () => {
      const { master, first } = await findRoles();
      await lab.run(
        first,
        `echo 'sentinel monitor late ${lab.host(master).address} 6379 1' > /tmp/late.conf
redis-server /tmp/late.conf --sentinel --daemonize yes --dir /tmp >/dev/null`,
      );
      cleanUps.push(() => cli(first, "-p 26379 shutdown"));
      const managed = await waitForFinding("ManagedBySentinel");
      await recordCase("sentinel-added", "A sentinel was started after the cluster had been added.");
      const open = managed.recoveries.filter(({ action }) => listAvailableTargets(managed, action).length > 0);
      expect(open.map(({ action }) => action)).toEqual([qualify("remove-start-check")]);
    },
  );

  it("live: redis-replication / rolling-restart: restarts every server and loses no write", async () => {
    const { second } = await findRoles();
    const ledger = await startLedger(lab, second, listAddresses());
    await recover("rolling-restart", "all");
    expect(await ledger.findLost((await findRoles()).master)).toEqual([]);
  });

  it("live: redis-replication / restart-server: restarts a replica and refuses the master", async () => {
    const { master, first } = await findRoles();
    expect(await plan("restart-server", master)).toMatchObject(refusal("switch-over-first"));
    await recover("restart-server", first);
  });

  it("live: redis-replication / stop-script: ends a script that blocks a replica", async () => {
    const { first } = await findRoles();
    await expectScriptStopped(lab, console, first);
  });

  it("live: redis-replication / G: explains promotions and restarts in the logs", async () => {
    expect(await console.explained()).toEqual(expect.arrayContaining(["log.promoted", "log.started"].map(qualify)));
  });

  it("live: redis-replication / leader-unseen: does not fail over while replicas are still connected to the master", async () => {
    const { master, first } = await findRoles();
    await lab.faults.partition(["desktop"], [master]);
    cleanUps.push(() => lab.faults.healPartitions());
    await console.until(({ nodes }) => nodes.some(({ reachability }) => reachability.state !== "reachable"));
    await recordCase("one-node-silent", "The master's host is unreachable from this computer only.");
    expect(await plan("failover", first)).toMatchObject(refusal("source-alive"));
  });
});
