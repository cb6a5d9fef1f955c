import { setTimeout as pause } from "node:timers/promises";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import { waitForOutput } from "../../tools/lab/clusters/cluster-recipe";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import {
  runAllCleanups,
  openLabConsole,
  summarizeRun,
  summarizeFindings,
  type LabConsole,
} from "../../tools/lab/console";

const why = checkLabRequirements();
const redis = "redis-server";
const command = "/usr/bin/redis-server /etc/redis/redis.conf --daemonize no";

/** Each script moves a running master from systemd to another service manager. */
const supervisor = `cat >/etc/supervisor/conf.d/redis.conf <<END
[program:redis]
command=${command}
user=redis
autorestart=true
END
systemctl start supervisor`;
const runit = `mkdir -p /etc/sv/redis /etc/runit/runsvdir/default
rm -f /etc/runit/runsvdir/default/*
printf '#!/bin/sh\\nexec chpst -u redis ${command}\\n' >/etc/sv/redis/run
chmod 755 /etc/sv/redis/run
ln -s /etc/sv/redis /etc/runit/runsvdir/default/redis
systemd-run -q --unit=runit -p KillMode=mixed /usr/bin/runsvdir -P /etc/service`;
/**
 * Uses no service manager: a script starts the server after it has been down for the given time, as a cron job might.
 */
const buildRestartScript = (seconds: number): string => `cat >/usr/local/sbin/look-after-redis <<END
#!/bin/sh
setsid chpst -u redis ${command} &
while sleep 1; do pgrep -x ${redis} >/dev/null || { sleep ${seconds}; setsid chpst -u redis ${command} & }; done
END
chmod 755 /usr/local/sbin/look-after-redis
cd / && setsid --fork /usr/local/sbin/look-after-redis </dev/null >/dev/null 2>&1`;

/**
 * Only one server may accept a shard's writes, no matter what restarts the replaced master. These tests use Redis
 * Cluster with automatic failover disabled.
 */
describe.skipIf(why !== null)(`fencing a replaced master under different service managers ${why ?? ""}`, () => {
  let lab: Lab;
  let console: LabConsole;
  const cleanUps: (() => Promise<unknown>)[] = [];

  beforeAll(async () => {
    lab = await startLab("redis-cluster");
    await disableAutoFailover();
    for (const [host, keeper] of Object.entries({ r1: supervisor, r2: runit, r3: buildRestartScript(10) }))
      await lab.run(host, `systemctl stop ${redis}\n${keeper}`);
    for (const { name } of lab.hosts)
      await waitForOutput(
        lab.run,
        name,
        "redis-cli cluster nodes | grep -cw connected; redis-cli cluster info",
        /^6\n.*_state:ok/,
      );
    console = openLabConsole(lab.sshConfigPath);
    const found = await console.discover("r4");
    await console.keep(
      found.clusters.find(({ engine }) => engine === "redis-cluster")!,
      "shop",
    );
  });
  afterEach(() => runAllCleanups(cleanUps));
  afterAll(async () => {
    await console.close();
    await lab.stop();
  });

  /** Disables automatic failover on all servers. A server loses this setting when it restarts. */
  const disableAutoFailover = (): Promise<unknown> =>
    Promise.all(lab.hosts.map(({ name }) => cli(name, "config set cluster-replica-no-failover yes")));
  const isHealthy = (seen: Assessment): boolean => summarizeFindings(seen).every((one) => one.endsWith("/FailoverOff"));
  const has = (seen: Assessment, code: string): boolean =>
    seen.findings.some((one) => one.code === `redis-cluster/${code}` && one.level !== "unknown");
  const roleOf = (seen: Assessment, member: string): unknown => {
    const role = seen.members.find((one) => one.member === member)?.role;
    return role?.state === "known" ? String(role.value).replace("redis-cluster/role.", "") : role?.reason.code;
  };
  const cli = (host: string, words: string): Promise<string> => lab.run(host, `redis-cli ${words}`);

  /** Returns the master's replica and a key that belongs to their shard. */
  async function findShard(master: string): Promise<{ readonly replica: string; readonly key: string }> {
    await console.until(isHealthy);
    await disableAutoFailover();
    const reported = await cli(master, "role");
    const replica = lab.hosts.find(({ address }) => reported.includes(address))?.name ?? "";
    const find = 'for t in $(seq 99); do redis-cli set "{$t}" x 2>/dev/null | grep -q OK && break; done; echo $t';
    return { replica, key: `{${(await lab.run(master, find)).trim()}}` };
  }

  /** Lists the hosts that accept a write of this key. */
  async function listWritableHosts(key: string, hosts: readonly string[]): Promise<readonly string[]> {
    const answers = await Promise.all(hosts.map((host) => lab.attempt(host, `timeout 2 redis-cli set '${key}' x`)));
    return hosts.filter((_, at) => answers[at]?.stdout.trim() === "OK");
  }

  async function expectOneWriter(key: string, old: string, successor: string, forMs: number): Promise<void> {
    for (const until = Date.now() + forMs; Date.now() < until; await pause(500))
      expect(await listWritableHosts(key, [old, successor])).toEqual([successor]);
  }

  it.each([
    { keeper: "supervisor", old: "r1", control: /^supervisor:redis$/, becomes: "stopped", watchMs: 10_000 },
    { keeper: "runit", old: "r2", control: /^runit:\/etc\/sv\/redis$/, becomes: "stopped", watchMs: 10_000 },
    { keeper: "a script", old: "r3", control: /^plain:\["\/usr/, becomes: "replica", watchMs: 25_000 },
  ])(
    "live: redis-cluster / kept-down: a hung master that $keeper would restart accepts no writes after it is replaced",
    async ({ old, control, becomes, watchMs }) => {
      const member = console.cluster().members.find((one) => one.member === old);
      expect(member?.settings.control).toMatch(control);
      const { replica, key } = await findShard(old);
      await lab.faults.hang(old, redis);
      await console.until((seen) => has(seen, "NodeHung") && has(seen, "PeerFailed"));
      expect(summarizeRun(await console.recover("redis-cluster/forced-failover", replica))).toBe("done");
      await expectOneWriter(key, old, replica, watchMs);
      const after = await console.read();
      expect([roleOf(after, old), roleOf(after, replica)]).toEqual([becomes, "master"]);
      if (becomes === "stopped")
        expect(summarizeRun(await console.recover("redis-cluster/start-node", old))).toBe("done");
      await console.until((seen) => roleOf(seen, old) === "replica");
    },
  );

  it("live: redis-cluster / kept-down: if the login cannot stop a crashed master's unit, the plan warns of the restart and needs operator confirmation", async () => {
    const old = "r4";
    if ((await cli(old, "role")).startsWith("slave")) await cli(old, "cluster failover");
    await console.until((seen) => isHealthy(seen) && roleOf(seen, old) === "master");
    const { replica, key } = await findShard(old);
    // The account keeps one passwordless sudo rule, so sudo reports other commands as forbidden without asking for a
    // password.
    await lab.run(
      old,
      "mkdir /etc/sudoers.aside && mv /etc/sudoers.d/* /etc/sudoers.aside/ && echo 'admin ALL=(root) NOPASSWD: /usr/bin/true' >/etc/sudoers.d/little",
    );
    cleanUps.push(() =>
      lab.run(old, "rm /etc/sudoers.d/little; mv /etc/sudoers.aside/* /etc/sudoers.d/; rmdir /etc/sudoers.aside"),
    );
    const asAdmin = openLabConsole(lab.adminSshConfigPath);
    cleanUps.push(() => asAdmin.close());
    await asAdmin.keep(console.cluster(), "as admin");
    await asAdmin.until(isHealthy);
    const restartsAt = await lab.faults.crash(old, redis, 30);
    cleanUps.push(() => lab.faults.revive(old, redis));
    await asAdmin.until((seen) => has(seen, "ShardWithoutMaster") && has(seen, "PeerFailed"));
    const answer = await asAdmin.plan("redis-cluster/forced-failover", replica);
    expect(answer).toMatchObject({ state: "planned", plan: { risk: "R3" } });
    expect(JSON.stringify(answer)).toContain("redis-cluster/warning.restarts-by-itself");
    const run = asAdmin.recover("redis-cluster/forced-failover", replica);
    expect(summarizeRun(await run)).toBe("done");
    expect(Date.now()).toBeGreaterThan(restartsAt);
    await expectOneWriter(key, old, replica, 5_000);
    await asAdmin.until((seen) => roleOf(seen, old) === "replica");
  });
});

/**
 * Sentinel has no lock and no other masters that would demote a returning master immediately, so that master accepts
 * writes for a few seconds.
 */
describe.skipIf(why !== null)(
  `a replaced Sentinel master that a script restarts ${why ?? ""}`,
  { timeout: 300_000 },
  () => {
    let lab: Lab;
    let console: LabConsole;

    beforeAll(async () => {
      lab = await startLab("redis-sentinel");
      await lab.run("s1", `systemctl stop ${redis}\n${buildRestartScript(25)}`);
      await waitForOutput(lab.run, "s2", "redis-cli info replication", "master_link_status:up");
      console = openLabConsole(lab.sshConfigPath);
      const found = await console.discover("s2");
      await console.keep(
        found.clusters.find(({ engine }) => engine === "redis-sentinel")!,
        "shop",
      );
    });
    afterAll(async () => {
      await console.close();
      await lab.stop();
    });

    it("live: redis-sentinel / kept-down: the plan warns that a script restarts the master, the run is not reported as done, and one master remains", async () => {
      const master = async (): Promise<readonly string[]> => {
        const roles = await Promise.all(
          ["s1", "s2", "s3"].map((host) => lab.attempt(host, "timeout 2 redis-cli role")),
        );
        return ["s1", "s2", "s3"].filter((_, at) => roles[at]?.stdout.startsWith("master"));
      };
      await console.until((seen) => summarizeFindings(seen).length === 0);
      const old = console.cluster().members.find(({ node, settings }) => node === "s1" && settings.kind !== "sentinel");
      expect(old?.settings.control).toMatch(/^plain:/);
      for (const host of ["s1", "s2"]) await lab.faults.kill(host, "redis-sentinel");
      await lab.faults.hang("s1", redis);
      const target = old?.member ?? "";
      await console.until(({ recoveries }) =>
        recoveries.some(
          ({ action, objections, targets }) =>
            action === "redis-sentinel/failover-after-loss" &&
            objections.length === 0 &&
            targets.some((one) => one.target === target && one.objections.length === 0),
        ),
      );
      const plan = await console.plan("redis-sentinel/failover-after-loss", target);
      expect(plan).toMatchObject({ state: "planned", plan: { risk: "R3" } });
      expect(JSON.stringify(plan)).toContain("redis-sentinel/warning.restarts-by-itself");
      const run = await console.recover("redis-sentinel/failover-after-loss", target);
      expect(run.steps.map(({ state }) => state)).toEqual(["kept", "kept"]);
      expect(run.state).not.toBe("done");
      await expect.poll(master, { timeout: 60_000 }).toEqual([expect.stringMatching(/^s[23]$/)]);
    });
  },
);
