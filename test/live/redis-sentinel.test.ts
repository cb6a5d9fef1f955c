import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { findSavedWrites } from "../../contract/logic/saved-writes";
import type { Assessment } from "../../contract/model/assessment";
import { redisSentinelEngine } from "../../main/engines/redis/sentinel";
import { shouldRecordCase, openRecorder } from "../../tools/record/recorder";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { shareCluster } from "./between-scenarios";
import {
  runAllCleanups,
  openLabConsole,
  summarizeRun,
  summarizeFindings,
  type LabConsole,
} from "../../tools/lab/console";
import { writeMany, startWriter } from "./redis-writer";
import { expectScriptStopped } from "./redis-script";
import { watchTakeover } from "./why-takeover";

const why = checkLabRequirements();
const redis = "redis-server";
const sentinel = "redis-sentinel";
const hosts = ["s1", "s2", "s3"];

describe.skipIf(why !== null)(`Redis Sentinel on the lab ${why ?? ""}`, () => {
  let lab: Lab;
  let console: LabConsole;
  const cleanUps: (() => Promise<unknown>)[] = [];
  /** These maps give the data server and the sentinel on each host. */
  const data = new Map<string, string>();
  const sentinels = new Map<string, string>();

  shareCluster({
    start: async () => {
      lab = await startLab("redis-sentinel");
      console = openLabConsole(lab.sshConfigPath);
      await Promise.all(hosts.map(speedUpSentinel));
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      if (console.hasCluster()) await console.until(isHealthy, 120_000);
    },
  });

  const isHealthy = (seen: Assessment): boolean => summarizeFindings(seen).length === 0;
  const has =
    (code: string) =>
    (seen: Assessment): boolean =>
      seen.findings.some((one) => one.code === `redis-sentinel/${code}` && one.level !== "unknown");
  const roleOf = (seen: Assessment, member: string): unknown => {
    const role = seen.members.find((one) => one.member === member)?.role;
    return role?.state === "known" ? role.value : role?.reason.code;
  };
  const figure = (seen: Assessment, member: string, name: string): unknown => {
    const found = seen.members
      .find((one) => one.member === member)
      ?.figures.find((one) => one.name === `redis-sentinel/figure.${name}`)?.figure;
    return found?.state === "known" ? found.value : null;
  };
  const at = (members: ReadonlyMap<string, string>, host: string): string => members.get(host) ?? "";
  const cli = (host: string, words: string): Promise<string> => lab.run(host, `redis-cli ${words}`);
  /**
   * Makes a sentinel poll servers every two seconds instead of ten, and keeps a busy machine from triggering TILT mode.
   */
  const speedUpSentinel = (host: string): Promise<string> =>
    cli(host, "-p 26379 sentinel debug info-period 2000 tilt-trigger 600000 tilt-period 10000");
  const killAndKeepDown = async (host: string, service: string): Promise<void> => {
    await lab.faults.kill(host, service);
    cleanUps.push(async () => {
      await lab.faults.revive(host, service);
      if (service === sentinel) await waitFor(() => speedUpSentinel(host).then(Boolean, () => false), 30_000);
    });
  };
  const offered =
    (action: string, target: string) =>
    ({ recoveries }: Assessment): boolean =>
      recoveries.some(
        (one) =>
          one.action === `redis-sentinel/${action}` &&
          one.objections.length === 0 &&
          one.targets.some((its) => its.target === target && its.objections.length === 0),
      );
  const setDownAfter = (ms: number): Promise<unknown> =>
    Promise.all(hosts.map((host) => cli(host, `-p 26379 sentinel set mymaster down-after-milliseconds ${ms}`)));
  const masterHost = (seen: Assessment): string =>
    hosts.find((host) => roleOf(seen, at(data, host)) === "redis-sentinel/role.master") ?? "";
  const others = (host: string): string[] => hosts.filter((one) => one !== host);
  async function waitForHealthySet(): Promise<{ master: string; replica: string; seen: Assessment }> {
    const seen = await console.until(isHealthy, 60_000);
    const master = masterHost(seen);
    return { master, replica: others(master)[0] ?? "", seen };
  }

  async function recordCase(
    name: string,
    what: string,
    change: Partial<ReturnType<LabConsole["cluster"]>> = {},
  ): Promise<void> {
    if (!shouldRecordCase("redis-sentinel", name)) return;
    const recorder = openRecorder(lab.sshConfigPath);
    await recorder.record(redisSentinelEngine, { ...console.cluster(), ...change }, name, {
      what,
      version: "Redis 7.0.15",
      origin: "the lab's redis-sentinel on hosts of Debian 12",
      withPrevious: name === "healthy" || name === "master-hung",
    });
  }
  const asked = (
    member: string,
    settings: Readonly<Record<string, string | number>>,
  ): Partial<ReturnType<LabConsole["cluster"]>> => ({
    members: console
      .cluster()
      .members.map((one) => (one.member === member ? { ...one, settings: { ...one.settings, ...settings } } : one)),
  });

  it("live: redis-sentinel / A: finds three data servers and three sentinels, their units and files, from one host", async () => {
    const found = await console.discover("s3");
    expect(found.problems).toEqual([]);
    const cluster = found.clusters.find(({ engine }) => engine === "redis-sentinel");
    for (const { member, node, settings } of cluster?.members ?? [])
      (settings.kind === "sentinel" ? sentinels : data).set(node, member);
    expect([[...data.keys()].sort(), [...sentinels.keys()].sort()]).toEqual([hosts, hosts]);
    const first = cluster?.members.find(({ member }) => member === at(sentinels, "s1"));
    expect(first?.settings).toMatchObject({
      port: 26_379,
      masterName: "mymaster",
      control: "systemd:redis-sentinel.service",
      logFile: "/var/log/redis/redis-sentinel.log",
    });
    await console.keep(cluster!, "shop");
  });

  it("live: redis-sentinel / B: a healthy set has no findings", async () => {
    const seen = await console.until(isHealthy, 60_000);
    expect([seen.level, seen.unknowns]).toEqual(["ok", 0]);
    expect(masterHost(seen)).toBe("s1");
    await recordCase("healthy", "A master, two replicas and three sentinels; looked at twice.");
    await recordCase(
      "garbled",
      "One data server is asked at the port of its host's SSH server.",
      asked(at(data, "s2"), { port: 22 }),
    );
    await cli("s3", "acl setuser nobody-here on");
    await recordCase(
      "refused",
      "One data server is queried as an ACL user whose password is unknown.",
      asked(at(data, "s3"), { user: "nobody-here" }),
    );
  });

  it("live: redis-sentinel / C: shows each data server's share of clients and commands", async () => {
    await console.read();
    const { balances } = await console.read();
    expect(balances.flatMap(({ shares }) => shares).every(({ amount }) => amount.state === "known")).toBe(true);
  });

  it("live: redis-sentinel / D: sentinels and servers agree on the master, failover, quorum and counts", async () => {
    const { consistency } = await console.read();
    expect(new Set(consistency.witnesses.map(({ verdict: said }) => said))).toEqual(new Set(["holds"]));
  });

  it("live: redis-sentinel / E: one sentinel, two servers and any one host may fail", async () => {
    expect(
      (await console.read()).tolerances.map(({ needs, has: there, tolerates }) => [needs, there, tolerates]),
    ).toEqual([
      [2, 3, 1],
      [1, 3, 2],
      [2, 3, 1],
    ]);
  });

  it("live: redis-sentinel / H: shows memory, clients, hits and forks of data servers, and what sentinels can reach", async () => {
    const seen = await console.read();
    for (const name of ["usedMemory", "clients", "forkTime", "commandRate"])
      expect(figure(seen, at(data, "s1"), name)).not.toBeNull();
    expect(figure(seen, at(sentinels, "s1"), "usable")).toBe(3);
  });

  it("live: redis-sentinel / failover: promotes a replica, all sentinels confirm it, and no acknowledged write is lost", async () => {
    const { master } = await waitForHealthySet();
    expect(JSON.stringify(await console.plan("redis-sentinel/restart-member", at(data, master)))).toContain(
      "redis-sentinel/fail-over-first",
    );
    const writer = await startWriter(lab, master);
    expect(summarizeRun(await console.recover("redis-sentinel/failover", at(data, master)))).toBe("done");
    const next = masterHost(await console.read());
    expect(next).not.toBe(master);
    const { acknowledged, missing } = await writer.missingOn(next);
    expect(acknowledged).toBeGreaterThan(0);
    expect(missing).toEqual([]);
    // A connection that is kept between two hosts could be dead by the next failover.
    for (const peer of others(master)) expect(await cli(peer, "-p 26379 client list")).not.toContain("sentinel|set");
    // Without this line, the old master would restart as a second master.
    expect(await lab.run(master, "cat /etc/redis/redis.conf")).toContain(`replicaof ${lab.host(next).address} 6379`);
  });

  it("live: redis-sentinel / config-read-only: a failover completes, and shows that the old master's role was not saved", async () => {
    const { master } = await waitForHealthySet();
    // The sticky bit keeps Redis from replacing root's file, while the sentinel can still replace its own.
    await lab.run(master, "cd /etc/redis && chown root . redis.conf && chmod g+w,+t .");
    cleanUps.push(() =>
      lab.run(master, "cd /etc/redis && chown redis . redis.conf && chmod -t . && redis-cli config rewrite"),
    );
    const run = await console.recover("redis-sentinel/failover", at(data, master));
    expect(run.state).toBe("done");
    const demotion = run.steps.find(({ step }) => step.title.code === "redis-sentinel/step.demote");
    expect(demotion?.reason?.facts["problem"]).toContain("Rewriting config file");
    expect(await cli(master, "role")).toMatch(/^slave/);
  });

  it("live: redis-sentinel / failover: if the run cannot continue midway, paused writes resume immediately", async () => {
    const { master, replica } = await waitForHealthySet();
    const runId = await console.begin("redis-sentinel/failover", at(data, master));
    const readHold = async () =>
      (await console.run(runId)).steps.find(({ step }) => step.title.code === "redis-sentinel/step.hold");
    while ((await readHold())?.startedAt === null) await pause(10);
    while ((await readHold())?.state === "checking") await pause(10);
    // Evenkeel loses access to a promotable replica, while the sentinels are unaffected.
    await lab.faults.stopSshd(replica);
    cleanUps.push(() => lab.faults.startSshd(replica));
    const run = await console.ended(runId);
    expect([run.state, ...run.steps.slice(-2).map(({ step, state }) => [step.title.code, state])]).toEqual([
      "undone",
      ["redis-sentinel/step.resume", "kept"],
      ["redis-sentinel/step.restoreDownAfter", "kept"],
    ]);
    expect(await lab.run(master, "timeout 2 redis-cli set after-the-pause 1")).toBe("OK\n");
  });

  it("live: redis-sentinel / leader-killed: reports the missing master immediately, and the stopped server after the sentinels fail over", async () => {
    const { master } = await waitForHealthySet();
    // With keys on the replicas, its start would be refused for another reason: it would erase them.
    await cli(master, "flushall");
    await killAndKeepDown(master, redis);
    const lost = await console.read();
    expect(summarizeFindings(lost)).toContain("critical redis-sentinel/NoMaster");
    const offered = lost.recoveries.find(({ action }) => action === "redis-sentinel/failover-after-loss");
    expect(offered?.objections.map(({ code }) => code)).toContain("redis-sentinel/votes-are-there");
    await recordCase("master-killed", "kill -9 of the master, before the sentinels have acted.");
    // Depending on how far the sentinels are, a start is refused or makes the server a replica.
    const early = JSON.stringify(await console.plan("redis-sentinel/start-member", at(data, master)));
    expect(early).toMatch(/redis-sentinel\/(replacing-master|masters-are)|REPLICAOF/);
    const seen = await console.until((now) => masterHost(now) !== "" && has("GhostCounted")(now), 60_000);
    expect(masterHost(seen)).not.toBe(master);
    await recordCase("after-master-killed", "kill -9 of the master, which the sentinels have replaced.");
    expect(has("SplitView")(seen)).toBe(false);
    // A plain start would bring the server back as a second master.
    expect(summarizeRun(await console.recover("redis-sentinel/start-member", at(data, master)))).toBe("done");
    expect(await cli(master, "role")).toMatch(/^slave/);
  });

  it("live: redis-sentinel / G: the sentinels' logs explain which of them marked the master as down and which replica was promoted", async () => {
    const { master, seen: before } = await waitForHealthySet();
    const expectExplained = await watchTakeover(lab, console, cleanUps);
    await killAndKeepDown(master, redis);
    /** Returns the events in each sentinel's log that belong to this failover and not to an earlier one. */
    const reported = async (): Promise<readonly ReadonlySet<string | undefined>[]> => {
      const { lines, sources } = await console.ask("logs:read", { clusterId: before.clusterId, mostLines: 3_000 });
      expect(new Set(sources.map(({ reason }) => reason))).toEqual(new Set([null]));
      const since = lines.filter(({ at: when }) => when !== null && when >= before.takenAt);
      return [...sentinels.values()].map(
        (one) => new Set(since.filter(({ member }) => member === one).map(({ explanation }) => explanation?.code)),
      );
    };
    const doAllReport = (code: string, of: Awaited<ReturnType<typeof reported>>): boolean =>
      of.every((codes) => codes.has(`redis-sentinel/log.${code}`));
    await waitFor(async () => doAllReport("switched", await reported()), 90_000);
    await expectExplained(at(data, master));
    const codes = await reported();
    expect(doAllReport("subjectively-down", codes)).toBe(true);
    const once = new Set(codes.flatMap((of) => [...of]));
    for (const code of ["objectively-down", "failover-begun", "promoted", "config-taken"])
      expect(once).toContain(`redis-sentinel/log.${code}`);
  });

  it("live: redis-sentinel / leader-hung: an unresponsive master is reported as hung, not stopped", async () => {
    const { master } = await waitForHealthySet();
    await lab.faults.hang(master, redis);
    cleanUps.push(() => lab.faults.resume(master, redis));
    const seen = await console.until(has("NodeHung"));
    expect(has("NodeStopped")(seen)).toBe(false);
    await recordCase("master-hung", "SIGSTOP to the master.");
    await console.until((now) => masterHost(now) !== "", 60_000);
  });

  /** Expects, for `forMs`, that the master is not reported as down, and that no recovery can kill or replace it. */
  async function expectNoFailoverOffered(master: string, forMs: number): Promise<void> {
    for (const end = Date.now() + forMs; Date.now() < end; await pause(3_000)) {
      const seen = await console.read();
      for (const code of ["NodeHung", "NodeStopped", "NoMaster", "SplitView"]) expect(has(code)(seen)).toBe(false);
      for (const action of ["failover", "failover-after-loss", "restart-member"])
        expect(await console.plan(`redis-sentinel/${action}`, at(data, master))).toMatchObject({ state: "refused" });
    }
    expect((await cli(master, "role")).startsWith("master")).toBe(true);
  }

  it("live: redis-sentinel / leader-slow: a master that has paused its clients is not reported as down or replaced", async () => {
    const { master } = await waitForHealthySet();
    // Otherwise the sentinels would replace the master automatically.
    await setDownAfter(60_000);
    cleanUps.push(() => setDownAfter(3_000));
    await cli(master, "client pause 25000 all");
    await console.until((now) => now.unknowns > 0, 20_000);
    await expectNoFailoverOffered(master, 10_000);
  });

  it("live: redis-sentinel / leader-unseen: a master that only Evenkeel cannot reach is not reported as down or replaced", async () => {
    const { master } = await waitForHealthySet();
    await lab.faults.partition(["desktop"], [master]);
    cleanUps.push(() => lab.faults.healPartitions());
    await console.until((now) => now.unknowns > 0, 60_000);
    await expectNoFailoverOffered(master, 25_000);
  });

  it("live: redis-sentinel / leader-alone: a master that only its replicas cannot reach is not replaced, and the replicas catch up later", async () => {
    const { master, replica } = await waitForHealthySet();
    // Breaks only the replication link: this address never responds, and the sentinel on the same host still reaches
    // the master.
    const unanswered = "192.0.2.1";
    for (const host of others(master)) {
      cleanUps.push(async () => {
        await cli(host, "config set bind-source-addr '' repl-timeout 60");
        await lab.run(host, `ip address del ${unanswered}/32 dev lo`);
      });
      await lab.run(host, `ip address add ${unanswered}/32 dev lo`);
      await cli(host, `config set bind-source-addr ${unanswered} repl-timeout 12`);
      await cli(host, "client kill type master");
    }
    await console.until(has("ReplicaLinkDown"));
    const countOn = await writeMany(lab, master);
    await expectNoFailoverOffered(master, 15_000);
    for (const host of others(master)) await cli(host, "config set bind-source-addr ''");
    expect((await waitForHealthySet()).master).toBe(master);
    await expect.poll(() => countOn(replica), { timeout: 30_000 }).toBe(500);
  });

  /** Returns true if no sentinel marks the master as down or replaces it. */
  async function isLeftAlone(): Promise<boolean> {
    const reported = await Promise.all(hosts.map((host) => cli(host, "-p 26379 sentinel master mymaster")));
    return reported.every((one) => /^flags\nmaster$/m.test(one));
  }

  it("live: redis-sentinel / leader-restarts: if a crashed master restarts after 0.1, 5 or 30 seconds, one master remains with all acknowledged writes", async () => {
    // Without AOF, a master that restarts before the sentinels react would lose its unsaved writes, and so would its
    // replicas.
    const setAppendOnly = (yesOrNo: string): Promise<unknown> =>
      Promise.all(
        hosts.map((host) => lab.run(host, `redis-cli config set appendonly ${yesOrNo} && redis-cli config rewrite`)),
      );
    cleanUps.push(() => setAppendOnly("no"));
    await setAppendOnly("yes");
    const logIsWhole = async (host: string): Promise<boolean> =>
      /aof_enabled:1[^]*aof_rewrite_in_progress:0[^]*aof_rewrite_scheduled:0/.test(await cli(host, "info persistence"));
    for (const delaySeconds of [0.1, 5, 30]) {
      const { master } = await waitForHealthySet();
      await waitFor(() => logIsWhole(master), 30_000);
      const countOn = await writeMany(lab, master);
      const restartsAt = await lab.faults.crash(master, redis, delaySeconds);
      cleanUps.push(() => lab.faults.revive(master, redis));
      await pause(Math.max(0, restartsAt - Date.now()));
      const seen = await console.until(async (now) => isHealthy(now) && (await isLeftAlone()), 120_000);
      const roles = await Promise.all(hosts.map((host) => cli(host, "role")));
      expect(hosts.filter((_, index) => roles[index]?.startsWith("master"))).toEqual([masterHost(seen)]);
      expect([delaySeconds, await countOn(masterHost(seen))]).toEqual([delaySeconds, 500]);
    }
  });

  it("live: redis-sentinel / failover-after-loss: without a quorum, one sentinel promotes a replica once the master is confirmed down", async () => {
    const { master } = await waitForHealthySet();
    const [first = "", second = ""] = others(master);
    await Promise.all([killAndKeepDown(master, sentinel), killAndKeepDown(first, sentinel)]);
    const seen = await console.until(has("NoQuorum"));
    expect(seen.findings.find(({ code }) => code === "redis-sentinel/NoQuorum")?.facts).toMatchObject({
      member: at(sentinels, second),
      usable: 1,
      missing: "redis-sentinel/missing.both",
    });
    expect(seen.tolerances[0]).toMatchObject({ needs: 2, has: 1, tolerates: -1 });
    await recordCase("no-quorum", "Two of three sentinels were killed.");
    // The master comes back from its snapshot below, and would otherwise lose the keys of earlier tests.
    await cli(master, "save");
    await killAndKeepDown(master, redis);
    await console.until((now) => has("NoMaster")(now) && offered("failover-after-loss", at(data, master))(now));
    await recordCase("no-quorum-master-killed", "Two of three sentinels and the master were killed.");
    expect(await console.plan("redis-sentinel/failover", at(data, master))).toMatchObject({ state: "refused" });
    await lab.faults.partition(["desktop"], [master]);
    cleanUps.push(() => lab.faults.healPartitions());
    const unreachable = await console.until(
      (now) => now.unknowns > 0 && has("SubjectivelyDown")(now) && has("ReplicaLinkDown")(now),
    );
    expect(unreachable.findings.map(({ code }) => code)).not.toContain("redis-sentinel/NoGoodReplica");
    await recordCase(
      "master-unseen",
      "Two of three sentinels and the master were killed; its host is cut off from this desktop.",
    );
    await lab.faults.healPartitions();
    await lab.faults.revive(master, redis);
    await console.until((now) => masterHost(now) === master);
    const restartsAt = await lab.faults.crash(master, redis, 30);
    await console.until(offered("failover-after-loss", at(data, master)), 60_000);
    const run = await console.recover("redis-sentinel/failover-after-loss", at(data, master));
    expect(summarizeRun(run)).toBe("done");
    expect(run.steps[0]?.step.title.code).toBe("redis-sentinel/step.keepDown");
    // Without fencing, the unit would have restarted the old master by now, and two masters would accept writes.
    await pause(Math.max(0, restartsAt - Date.now()) + 2_000);
    const after = await console.read();
    expect([masterHost(after), roleOf(after, at(data, master))]).toEqual([
      expect.not.stringMatching(master) as unknown,
      "redis-sentinel/role.stopped",
    ]);
  });

  it(
    "live: redis-sentinel / nobody-watches: reports that automatic failover is impossible when all sentinels are down, and starts one",
    { tags: ["recording"] },
    async () => {
      await waitForHealthySet();
      await Promise.all(hosts.map((host) => killAndKeepDown(host, sentinel)));
      const seen = await console.until(has("NobodyWatches"));
      expect(summarizeFindings(seen)).toContain("critical redis-sentinel/NobodyWatches");
      expect(has("NoMaster")(seen)).toBe(false);
      await recordCase("nobody-watches", "All three sentinels were killed.");
      expect(summarizeRun(await console.recover("redis-sentinel/start-member", at(sentinels, "s1")))).toBe("done");
    },
  );

  it("live: redis-sentinel / master-returns: expects a second master until the sentinels demote it", async () => {
    const { master } = await waitForHealthySet();
    await killAndKeepDown(master, redis);
    await console.until((now) => masterHost(now) !== "" && has("GhostCounted")(now), 60_000);
    await lab.faults.revive(master, redis);
    const splits: Assessment["findings"] = [];
    await console.until((now) => {
      splits.push(...now.findings.filter(({ code }) => code === "redis-sentinel/SplitView"));
      return isHealthy(now);
    }, 60_000);
    expect(new Set(splits.map(({ expected }) => expected?.during))).toEqual(new Set(["handover"]));
  });

  it("live: redis-sentinel / master-returns: expects no second master that a client writes to", async () => {
    const { master } = await waitForHealthySet();
    await killAndKeepDown(master, redis);
    await console.until((now) => masterHost(now) !== "" && has("GhostCounted")(now), 60_000);
    await lab.faults.revive(master, redis);
    await lab.run(master, "timeout 10 sh -c 'until redis-cli incr stray | grep -qx 5; do sleep 0.1; done'");
    const seen = await console.until(has("SplitView"), 10_000);
    expect(seen.findings.find(({ code }) => code === "redis-sentinel/SplitView")?.expected).toBeUndefined();
    await console.until(isHealthy, 60_000);
  });

  it("live: redis-sentinel / split-view: reports two masters with the same name within one poll", async () => {
    const { master } = await waitForHealthySet();
    await lab.faults.partition([master], others(master));
    cleanUps.push(() => lab.faults.healPartitions());
    let promoted = "";
    await waitFor(async () => {
      const reported = await Promise.all(others(master).map(async (host) => ({ host, role: await cli(host, "role") })));
      promoted = reported.find(({ role }) => role.startsWith("master"))?.host ?? "";
      return promoted !== "";
    }, 60_000);
    const seen = await console.read();
    expect(summarizeFindings(seen)).toContain("critical redis-sentinel/SplitView");
    expect(seen.findings.filter(({ facts }) => facts.isRejoining === "yes")).toEqual([]);
    await recordCase("split-view", "The master is cut off with its sentinel, and the others have promoted a replica.");
    await lab.faults.partition(["desktop"], [promoted]);
    const undetermined = await console.until(
      (now) => summarizeFindings(now).includes("critical redis-sentinel/MasterUntold"),
      60_000,
    );
    expect(undetermined.findings.find(({ code }) => code === "redis-sentinel/MasterUntold")).toMatchObject({
      facts: { member: at(data, master), told: at(data, promoted), standing: "redis-sentinel/told.unseen" },
    });
    await recordCase(
      "master-undetermined",
      "As in split-view, and the new master is cut off from this desktop as well.",
    );
  });

  it("live: redis-sentinel / fence-master: stops a replaced master that the sentinels cannot reach, and keeps its data", async () => {
    const { master } = await waitForHealthySet();
    const stale = at(data, master);
    const savePoints = (await cli(master, "config get save")).split("\n")[1];
    await cli(master, "config set save '3600 1'");
    await lab.faults.partition([master], others(master));
    cleanUps.push(async () => {
      await lab.faults.healPartitions();
      await lab.run(master, `systemctl start ${redis}; redis-cli config set save '${savePoints}'`);
    });
    const split = await console.until(offered("fence-master", stale), 90_000);
    for (const host of others(master)) expect(offered("fence-master", at(data, host))(split)).toBe(false);
    await recordCase("master-outvoted", "The master is cut off with its sentinel, and the others advertise a new one.");
    const directory = (await cli(master, "config get dir")).split("\n")[1];
    expect(await cli(master, "set only-here 1")).toBe("OK\n");
    const run = await console.recover("redis-sentinel/fence-master", stale);
    expect([summarizeRun(run), run.risk]).toEqual(["done", "R2"]);
    expect((await lab.attempt(master, "redis-cli set too-late 1")).code).not.toBe(0);
    await lab.run(master, `grep -rq only-here ${directory}`);
    await lab.faults.healPartitions();
    await console.until((now) => offered("start-member", stale)(now) && !has("SentinelsDisagree")(now), 90_000);
    const start = await console.recover("redis-sentinel/start-member", stale);
    expect([summarizeRun(start), start.risk]).toEqual(["done", "R3"]);
    await lab.run(master, `zgrep -q only-here ${findSavedWrites([start], stale).facts.path}`);
    const seen = await console.read();
    expect(masterHost(seen)).not.toBe(master);
    const losses = seen.findings.filter(({ code }) => code === "problem/DataLost").map(({ facts }) => facts);
    expect(losses).toMatchObject([{ predecessor: stale, extent: "problem/extent.bytes" }]);
    await console.ask("finding:dismiss", { clusterId: seen.clusterId, codes: [String(losses[0].dismissalCode)] });
  });

  it(
    "live: redis-sentinel / majority-partition: from the minority side, servers are reported as unreachable, not down",
    { tags: ["recording"] },
    async () => {
      const { replica } = await waitForHealthySet();
      await lab.faults.partition(["desktop", replica], others(replica));
      cleanUps.push(() => lab.faults.healPartitions());
      const seen = await console.until(
        (now) => now.unknowns >= 4 && (has("ObjectivelyDown")(now) || has("SubjectivelyDown")(now)),
        60_000,
      );
      const certain = seen.findings.filter(({ level }) => level !== "unknown").map(({ code }) => code);
      for (const code of ["NodeStopped", "NodeHung", "NoMaster", "NobodyWatches"])
        expect(certain).not.toContain(`redis-sentinel/${code}`);
      expect(certain).not.toContain("redis-sentinel/NoQuorum");
      expect(seen.tolerances.every(({ tolerates }) => tolerates === null)).toBe(true);
      await recordCase("desktop-with-minority", "This desktop and one host are on the small side of a cut.");
    },
  );

  it(
    "live: redis-sentinel / host-silent: an unresponsive host is reported as unreadable, not down",
    { tags: ["recording"] },
    async () => {
      const { replica } = await waitForHealthySet();
      lab.faults.freeze(replica);
      cleanUps.push(() => Promise.resolve(lab.faults.thaw(replica)));
      const seen = await console.until((now) => now.unknowns >= 2);
      expect(has("NodeStopped")(seen)).toBe(false);
      await recordCase(
        "one-node-silent",
        "Every process of one host is frozen: its kernel accepts connections, but no process responds.",
      );
    },
  );

  it("live: redis-sentinel / repoint-replica: points a replica that follows another replica at the master", async () => {
    const { master } = await waitForHealthySet();
    const [first = "", second = ""] = others(master);
    const { address } = lab.host(second);
    // The sentinels are paused, because they would eventually repoint the replica themselves and mask the result.
    await Promise.all(hosts.map((host) => lab.run(host, "kill -STOP $(pgrep -x redis-sentinel)")));
    await cli(first, `replicaof ${address} 6379`);
    await waitFor(async () => (await cli(first, "info replication")).includes("master_link_status:up"), 20_000);
    await Promise.all(hosts.map((host) => lab.run(host, "kill -CONT $(pgrep -x redis-sentinel)")));
    const seen = await console.until(has("ReplicaAstray"));
    expect(seen.findings.find(({ code }) => code === "redis-sentinel/ReplicaAstray")?.facts).toMatchObject({
      member: at(data, first),
      copies: at(data, second),
      told: at(data, master),
    });
    await recordCase("replica-astray", "A replica was pointed at another replica.");
    expect(summarizeRun(await console.recover("redis-sentinel/repoint-replica", at(data, first)))).toBe("done");
  });

  it(
    "live: redis-sentinel / tilt: reports TILT mode on a sentinel that was suspended for a while",
    { tags: ["recording"] },
    async () => {
      await waitForHealthySet();
      await cli("s2", "-p 26379 sentinel debug tilt-trigger 2000");
      cleanUps.push(() => speedUpSentinel("s2"));
      await lab.run("s2", "kill -STOP $(pgrep -x redis-sentinel); sleep 4; kill -CONT $(pgrep -x redis-sentinel)");
      const seen = await console.until(has("Tilt"));
      expect(summarizeFindings(seen)).toContain("degraded redis-sentinel/Tilt");
      await recordCase("tilt", "One sentinel was stopped for four seconds.");
    },
  );

  it(
    "live: redis-sentinel / no-good-replica: replicas that cannot be promoted do not count as failover candidates",
    { tags: ["recording"] },
    async () => {
      const { master } = await waitForHealthySet();
      for (const host of others(master)) {
        await cli(host, "config set replica-priority 0");
        cleanUps.push(() => cli(host, "config set replica-priority 100"));
      }
      const seen = await console.until(has("NoGoodReplica"));
      expect(seen.tolerances[1]).toMatchObject({ has: 1, tolerates: 0 });
      expect(await console.plan("redis-sentinel/failover", at(data, master))).toMatchObject({ state: "refused" });
      await recordCase("no-good-replica", "Both replicas have priority 0.");
    },
  );

  it(
    "live: redis-sentinel / disk-full: reports a master that rejects writes because it cannot save",
    { tags: ["recording"] },
    async () => {
      const { master } = await waitForHealthySet();
      await lab.faults.fillDisk(master, "/var/lib/redis");
      cleanUps.push(async () => {
        await lab.faults.freeDisk(master, "/var/lib/redis");
        await cli(master, "bgsave");
      });
      await cli(master, "set some thing");
      await lab.attempt(master, "redis-cli bgsave");
      const seen = await console.until(has("PersistenceFails"));
      expect(summarizeFindings(seen)).toContain("critical redis-sentinel/PersistenceFails");
      await recordCase("disk-full", "The data disk of the master is full and a save failed.");
    },
  );

  it("live: redis-sentinel / restart-member: restarts a sentinel and a replica while the other sentinels keep the quorum", async () => {
    const { replica } = await waitForHealthySet();
    cleanUps.push(() => speedUpSentinel(replica));
    expect(summarizeRun(await console.recover("redis-sentinel/restart-member", at(sentinels, replica)))).toBe("done");
    await waitForHealthySet();
    expect(summarizeRun(await console.recover("redis-sentinel/restart-member", at(data, replica)))).toBe("done");
  });

  it("live: redis-sentinel / stop-script: ends a script that blocks a replica", async () => {
    const { replica } = await waitForHealthySet();
    // A sentinel stops the script itself once it takes the server for down.
    await setDownAfter(120_000);
    cleanUps.push(() => setDownAfter(3_000));
    await expectScriptStopped(lab, console, replica);
  });

  it(
    "live: redis-sentinel / start-member: starts a stopped replica, which resumes replication",
    { tags: ["recording"] },
    async () => {
      const { replica } = await waitForHealthySet();
      await lab.run(replica, `systemctl stop ${redis}`);
      await console.until(has("NodeStopped"));
      await recordCase("replica-stopped", "A replica was stopped.");
      expect(summarizeRun(await console.recover("redis-sentinel/start-member", at(data, replica)))).toBe("done");
    },
  );

  it("live: redis-sentinel / forget-dead: removes a dead sentinel from the other sentinels, one at a time", async () => {
    const { replica } = await waitForHealthySet();
    await killAndKeepDown(replica, sentinel);
    await console.until(has("GhostCounted"), 60_000);
    expect(summarizeRun(await console.recover("redis-sentinel/forget-dead", "all that are dead"))).toBe("done");
    expect((await console.read()).tolerances[0]).toMatchObject({ needs: 2, has: 2, tolerates: 0 });
  });
});

async function waitFor(isSo: () => Promise<boolean>, withinMs: number): Promise<void> {
  for (const end = Date.now() + withinMs; !(await isSo()); await pause(200))
    if (Date.now() > end) throw new Error(`not so within ${withinMs} ms`);
}
