import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import type { RunRecord } from "../../contract/model/recovery";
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
const all = ["r1", "r2", "r3", "r4", "r5", "r6"];

describe.skipIf(why !== null)(`Redis Cluster on the lab ${why ?? ""}`, () => {
  let lab: Lab;
  let console: LabConsole;
  const cleanUps: (() => Promise<unknown>)[] = [];
  const ids = new Map<string, string>();

  shareCluster({
    start: async () => {
      lab = await startLab("redis-cluster");
      console = openLabConsole(lab.sshConfigPath);
      for (const host of all) ids.set(host, (await cli(host, "cluster myid")).trim());
      await lab.run("r1", "for i in $(seq 500); do echo set key:$i $i; done | redis-cli -c >/dev/null");
      // The slow log is read every 30 seconds. A key in another master's slots would get a MOVED reply and not count as
      // a call.
      await cli("r1", "config set slowlog-log-slower-than 0");
      await cli("r1", "echo secret-of-a-customer");
      await cli("r1", "config set slowlog-log-slower-than 10000");
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      if (console.hasCluster()) await console.until(isHealthy, 90_000);
    },
  });

  const isHealthy = (seen: Assessment): boolean => summarizeFindings(seen).length === 0;
  const has =
    (code: string) =>
    (seen: Assessment): boolean =>
      seen.findings.some((one) => one.code === `redis-cluster/${code}` && one.level !== "unknown");
  const cli = (host: string, words: string): Promise<string> => lab.run(host, `redis-cli ${words}`);
  const onAll = async (words: string): Promise<void> => {
    await Promise.all(all.map((host) => cli(host, words)));
  };
  const figure = (seen: Assessment, member: string, name: string): unknown => {
    const found = seen.members
      .find((one) => one.member === member)
      ?.figures.find((one) => one.name === `redis-cluster/figure.${name}`)?.figure;
    return found?.state === "known" ? found.value : null;
  };
  const roleOf = (seen: Assessment, member: string): unknown => {
    const role = seen.members.find((one) => one.member === member)?.role;
    return role?.state === "known" ? role.value : role?.reason.code;
  };
  const masters = (seen: Assessment): string[] =>
    all.filter((one) => roleOf(seen, one) === "redis-cluster/role.master");
  const copyOf = (seen: Assessment, master: string): string =>
    all.find((one) => figure(seen, one, "master") === master) ?? "";
  /** Returns a current master and its replica. */
  async function findMasterAndReplica(): Promise<{ master: string; replica: string; seen: Assessment }> {
    const seen = await console.until((now) => isHealthy(now) && masters(now).length === 3);
    const [master = ""] = masters(seen);
    return { master, replica: copyOf(seen, master), seen };
  }
  /** Waits until the replica can be promoted. After a failover, votes are refused for twice the node timeout. */
  const waitUntilOffered = (action: string, target: string): Promise<Assessment> =>
    console.until(
      (now) =>
        now.recoveries
          .find((one) => one.action === `redis-cluster/${action}`)
          ?.targets.some((one) => one.target === target && one.objections.length === 0) === true,
    );
  const keepFailoverOff = async (): Promise<void> => {
    await onAll("config set cluster-replica-no-failover yes");
    cleanUps.push(() => onAll("config set cluster-replica-no-failover no"));
  };
  const moveSlots = (from: string, to: string, count: number): Promise<string> =>
    lab.run(
      from,
      `redis-cli --cluster reshard 127.0.0.1:6379 --cluster-from ${ids.get(from) ?? ""} --cluster-to ${ids.get(to) ?? ""} --cluster-slots ${count} --cluster-yes >/dev/null`,
    );
  const killAndKeepDown = async (host: string): Promise<void> => {
    await lab.faults.kill(host, redis);
    cleanUps.push(() => lab.faults.revive(host, redis));
  };

  it("live: redis-cluster / A: finds all six servers, their unit and their files from one host", async () => {
    const found = await console.discover("r5");
    expect(found.problems).toEqual([]);
    const cluster = found.clusters.find(({ engine }) => engine === "redis-cluster");
    expect(cluster?.members.map(({ member }) => member)).toEqual(all);
    expect(cluster?.members[0]?.settings).toMatchObject({
      port: 6379,
      control: "systemd:redis-server.service",
      logFile: "/var/log/redis/redis-server.log",
      dataDirectory: "/var/lib/redis",
    });
    expect(new Map(cluster?.members.map(({ member, settings }) => [member, settings.nodeId]))).toEqual(ids);
    await console.keep(cluster!, "shop");
  });

  it("live: redis-cluster / B: a healthy cluster has no findings", async () => {
    const seen = await console.until(isHealthy);
    expect([seen.level, seen.unknowns]).toEqual(["ok", 0]);
    expect(masters(seen)).toEqual(["r1", "r2", "r3"]);
  });

  it("live: redis-cluster / C: shows each master's share of slots, data, keys, commands and clients", async () => {
    await console.read();
    const { balances } = await console.read();
    expect(balances.map(({ measure, verdict: said }) => [measure.split(".")[1], said])).toContainEqual([
      "slots",
      "balanced",
    ]);
    expect(balances.flatMap(({ shares }) => shares).every(({ amount }) => amount.state === "known")).toBe(true);
  });

  it("live: redis-cluster / D: all servers agree on slot owners, epoch and members, and the slot map is complete", async () => {
    const { consistency } = await console.read();
    expect(new Set(consistency.witnesses.map(({ verdict: said }) => said))).toEqual(new Set(["holds"]));
    const [map] = consistency.maps;
    expect(map).toMatchObject({ slotCount: 16_384, complete: true, marks: [] });
    expect(map?.owners.flatMap(({ ranges }) => ranges).reduce((sum, { from, to }) => sum + to - from + 1, 0)).toBe(
      16_384,
    );
    expect(map?.whatIf[0]?.slotCount).toBe(4_096);
  });

  it("live: redis-cluster / E: one voting master, one server of each shard and any one host may fail", async () => {
    expect((await console.read()).tolerances.map(({ has: there, tolerates }) => [there, tolerates])).toEqual([
      [3, 1],
      [2, 1],
      [6, 1],
    ]);
  });

  it("live: redis-cluster / H: shows hits, evictions, clients and forks, and slow calls without their arguments", async () => {
    await console.read();
    const slowCalls = (now: Assessment): string =>
      JSON.stringify(now.consistency.tables.find(({ name }) => name.endsWith("slowCalls"))?.rows);
    const seen = await console.until((now) => /"echo"/i.test(slowCalls(now)), 60_000);
    expect(slowCalls(seen)).not.toContain("secret-of-a-customer");
    for (const name of ["usedMemory", "clients", "forkTime", "evictionRate", "commandRate"])
      expect(figure(seen, "r1", name)).not.toBeNull();
  });

  it("live: redis-cluster / failover: promotes a replica without losing acknowledged writes, and refuses an immediate second failover", async () => {
    const { master, replica } = await findMasterAndReplica();
    await waitUntilOffered("failover", replica);
    const writer = await startWriter(lab, master);
    expect(summarizeRun(await console.recover("redis-cluster/failover", replica))).toBe("done");
    // The refusal lasts only a few seconds.
    expect(JSON.stringify(await console.plan("redis-cluster/failover", master))).toContain(
      "redis-cluster/linked-lately",
    );
    const { acknowledged, missing } = await writer.missingOn(replica);
    expect(acknowledged).toBeGreaterThan(0);
    expect(missing).toEqual([]);
    const seen = await console.read();
    expect([roleOf(seen, replica), figure(seen, master, "master")]).toEqual(["redis-cluster/role.master", replica]);
  });

  it("live: redis-cluster / leader-killed: reports the affected shard, and the other masters elect its replica", async () => {
    const { master, replica } = await findMasterAndReplica();
    await keepFailoverOff();
    await killAndKeepDown(master);
    const seen = await console.until(has("ShardWithoutMaster"));
    expect(summarizeFindings(seen)).toContain("critical redis-cluster/ShardWithoutMaster");
    await console.until((now) => has("ShardWithoutMaster")(now) && has("PeerFailed")(now));
    expect(await console.plan("redis-cluster/takeover", replica)).toMatchObject({ state: "refused" });
    expect(summarizeRun(await console.recover("redis-cluster/forced-failover", replica))).toBe("done");
    expect(roleOf(await console.read(), replica)).toBe("redis-cluster/role.master");
  });

  it("live: redis-cluster / forced-failover: a crashed master stays fenced beyond its unit's restart delay", async () => {
    const { master, replica } = await findMasterAndReplica();
    await keepFailoverOff();
    expect(await console.plan("redis-cluster/forced-failover", replica)).toMatchObject({ state: "refused" });
    const restartsAt = await lab.faults.crash(master, redis, 50);
    cleanUps.push(() => lab.faults.revive(master, redis));
    await console.until(has("ShardWithoutMaster"));
    const run = await console.recover("redis-cluster/forced-failover", replica);
    expect(summarizeRun(run)).toBe("done");
    expect(run.steps.map(({ step }) => step.title.code)).toEqual([
      "redis-cluster/step.keepDown",
      "redis-cluster/step.failover",
    ]);
    await pause(Math.max(0, restartsAt - Date.now()) + 2_000);
    const seen = await console.read();
    expect([masters(seen).length, roleOf(seen, master)]).toEqual([3, "redis-cluster/role.stopped"]);
  });

  it("live: redis-cluster / leader-restarts: if a crashed master restarts after 0.1, 5 or 30 seconds, one master remains with all acknowledged writes", async () => {
    for (const delaySeconds of [0.1, 5, 30]) {
      const { master, replica } = await findMasterAndReplica();
      const countOn = await writeMany(lab, master);
      const restartsAt = await lab.faults.crash(master, redis, delaySeconds);
      cleanUps.push(() => lab.faults.revive(master, redis));
      await pause(Math.max(0, restartsAt - Date.now()));
      const seen = await console.until((now) => isHealthy(now) && masters(now).length === 3, 120_000);
      const [leads = "", ...more] = masters(seen).filter((one) => [master, replica].includes(one));
      expect(more).toEqual([]);
      expect([delaySeconds, await countOn(leads)]).toEqual([delaySeconds, 500]);
      const follows = leads === master ? replica : master;
      expect(await console.plan("redis-cluster/forced-failover", follows)).toMatchObject({ state: "refused" });
    }
  });

  it("live: redis-cluster / leader-slow: a master that has paused its clients is not reported as down or replaced", async () => {
    const { master, replica } = await findMasterAndReplica();
    await keepFailoverOff();
    // The pause blocks clients, but replication and cluster heartbeats continue. It expires automatically.
    await cli(master, "client pause 25000 all");
    const reasons: unknown[] = [];
    for (let poll = 0; poll < 3; poll += 1) {
      const seen = await console.read();
      for (const code of ["NodeHung", "NodeStopped", "ShardWithoutMaster"]) expect(has(code)(seen)).toBe(false);
      reasons.push(seen.findings.find(({ code }) => code === "redis-cluster/NodeNotRead")?.reason?.code);
    }
    expect(reasons).toContain("redis-cluster/silent.feeds");
    expect(await console.plan("redis-cluster/forced-failover", replica)).toMatchObject({ state: "refused" });
    expect(await console.plan("redis-cluster/restart-node", master)).toMatchObject({ state: "refused" });
  });

  /**
   * Expects, for `forMs`, that the master is not reported as down, and that no recovery can kill it or promote its
   * replica.
   */
  async function expectNoFailoverOffered(master: string, replica: string, forMs: number): Promise<void> {
    for (const end = Date.now() + forMs; Date.now() < end; await pause(3_000)) {
      const seen = await console.read();
      for (const code of ["NodeHung", "NodeStopped", "ShardWithoutMaster", "ClusterDown"])
        expect(has(code)(seen)).toBe(false);
      for (const action of ["forced-failover", "takeover"])
        expect(await console.plan(`redis-cluster/${action}`, replica)).toMatchObject({ state: "refused" });
      expect(await console.plan("redis-cluster/restart-node", master)).toMatchObject({ state: "refused" });
    }
    expect((await cli(master, "role")).startsWith("master")).toBe(true);
  }

  it("live: redis-cluster / leader-unseen: a master that only Evenkeel cannot reach is not reported as down or replaced", async () => {
    const { master, replica } = await findMasterAndReplica();
    await lab.faults.partition(["desktop"], [master]);
    cleanUps.push(() => lab.faults.healPartitions());
    await console.until((now) => now.unknowns > 0, 60_000);
    await expectNoFailoverOffered(master, replica, 25_000);
  });

  it("live: redis-cluster / leader-alone: a master that only its replica cannot reach is not reported as down or replaced", async () => {
    const { master, replica } = await findMasterAndReplica();
    await lab.faults.partition([replica], [master]);
    cleanUps.push(() => lab.faults.healPartitions());
    await console.until(has("ReplicaLinkDown"), 90_000);
    await expectNoFailoverOffered(master, replica, 15_000);
  });

  it("live: redis-cluster / leader-hung: a hung master is killed before its replica takes over", async () => {
    const { master, replica } = await findMasterAndReplica();
    await keepFailoverOff();
    await lab.faults.hang(master, redis);
    cleanUps.push(() => lab.run(master, `systemctl start ${redis}`));
    const seen = await console.until((now) => has("NodeHung")(now) && has("PeerFailed")(now));
    expect(seen.findings.map(({ code }) => code)).not.toContain("redis-cluster/NodeStopped");
    const run = await console.recover("redis-cluster/forced-failover", replica);
    expect(summarizeRun(run)).toBe("done");
    expect(run.steps.map(({ step }) => step.title.code)).toEqual([
      "redis-cluster/step.kill",
      "redis-cluster/step.failover",
    ]);
  });

  it("live: redis-cluster / G: the logs of all servers explain which master failed and how its replica took over", async () => {
    const { master, replica } = await findMasterAndReplica();
    const before = await console.read();
    const expectReported = await watchTakeover(lab, console, cleanUps);
    await killAndKeepDown(master);
    await console.until((now) => roleOf(now, replica) === "redis-cluster/role.master", 60_000);
    await expectReported(master);
    const { lines, sources } = await console.ask("logs:read", { clusterId: before.clusterId, mostLines: 3_000 });
    expect(new Set(sources.map(({ reason }) => reason))).toEqual(new Set([null]));
    // Keeps only the lines of this failover, from both the promoted replica and the voting masters.
    const since = lines.filter(({ at }) => at !== null && at >= before.takenAt);
    const summarize = (members: readonly string[]): ReadonlySet<string | undefined> =>
      new Set(since.filter(({ member }) => members.includes(member)).map(({ explanation }) => explanation?.code));
    expect(summarize([replica])).toContain("redis-cluster/log.failover-won");
    const others = summarize(all.filter((one) => one !== master && one !== replica));
    for (const code of ["peer-failed", "vote-granted"]) expect(others).toContain(`redis-cluster/log.${code}`);
  });

  it("live: redis-cluster / takeover: without a majority, a replica takes over without a vote after a typed confirmation", async () => {
    const { master, replica, seen } = await findMasterAndReplica();
    const [second = ""] = masters(seen).filter((one) => one !== master);
    await keepFailoverOff();
    await Promise.all([killAndKeepDown(master), killAndKeepDown(second)]);
    const lost = await console.until((now) => has("ClusterDown")(now) && has("ShardWithoutMaster")(now));
    expect(lost.tolerances[0]?.tolerates).toBeLessThan(0);
    expect(await console.plan("redis-cluster/forced-failover", replica)).toMatchObject({ state: "refused" });
    expect(summarizeRun(await console.recover("redis-cluster/takeover", replica))).toBe("done");
  });

  it("live: redis-cluster / split-view: reports two masters for the same slots within one poll", async () => {
    const { master, replica } = await findMasterAndReplica();
    await lab.faults.partition(
      [master],
      all.filter((one) => one !== master),
    );
    cleanUps.push(() => lab.faults.healPartitions());
    await waitFor(async () => (await cli(replica, "role")).startsWith("master"), 40_000);
    const seen = await console.read();
    expect(summarizeFindings(seen)).toContain("critical redis-cluster/SplitView");
    expect(seen.findings.find(({ code }) => code === "redis-cluster/SplitView")?.facts.members).toContain(master);
    expect(seen.consistency.maps[0]?.marks[0]?.state).toBe("contested");
  });

  it("live: redis-cluster / majority-partition: from the minority side, servers are reported as unreachable, not down", async () => {
    const { replica } = await findMasterAndReplica();
    const rest = all.filter((one) => one !== replica);
    await lab.faults.partition(["desktop", replica], rest);
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until((now) => has("NodeCutOff")(now) && now.unknowns >= rest.length, 60_000);
    const certain = seen.findings.filter(({ level }) => level !== "unknown").map(({ code }) => code);
    for (const code of [
      "ClusterDown",
      "NodeStopped",
      "NodeHung",
      "ShardWithoutMaster",
      "ShardWithoutReplica",
      "PeerFailed",
    ])
      expect(certain).not.toContain(`redis-cluster/${code}`);
    expect(seen.tolerances.every(({ tolerates }) => tolerates === null)).toBe(true);
    const offered = seen.recoveries.flatMap(({ objections, targets }) =>
      objections.length > 0 ? [] : targets.filter((one) => one.objections.length === 0).map(({ target }) => target),
    );
    expect(offered.filter((target) => rest.includes(target))).toEqual([]);
  });

  it("live: redis-cluster / move-replica: moves a spare replica to a master that has none", async () => {
    const { master, replica, seen } = await findMasterAndReplica();
    const [second = ""] = masters(seen).filter((one) => one !== master);
    await onAll("config set cluster-allow-replica-migration no");
    cleanUps.push(() => onAll("config set cluster-allow-replica-migration yes"));
    await cli(replica, `cluster replicate ${ids.get(second) ?? ""}`);
    cleanUps.push(() => cli(replica, `cluster replicate ${ids.get(master) ?? ""}`));
    // The other master has a spare replica only after the replica has synced and the other servers have learned of it.
    await console.until(({ findings }) =>
      findings.some(
        ({ code, facts }) =>
          code === "redis-cluster/ShardWithoutReplica" && facts.member === master && facts.spare === second,
      ),
    );
    expect(summarizeRun(await console.recover("redis-cluster/move-replica", replica))).toBe("done");
    expect(figure(await console.read(), replica, "master")).toBe(master);
  });

  it("live: redis-cluster / assign-slots: reports unassigned slots, shows them on the slot map and assigns them to a master", async () => {
    const { master, seen } = await findMasterAndReplica();
    const from = seen.consistency.maps[0]?.owners.find(({ owner }) => owner === master)?.ranges[0]?.from ?? 0;
    await onAll(`cluster delslots ${from} ${from + 1}`);
    const gap = await console.until((now) => has("SlotsUnowned")(now));
    expect(gap.findings.find(({ code }) => code === "redis-cluster/SlotsUnowned")?.facts.slots).toBe(
      `${from}-${from + 1}`,
    );
    expect(gap.consistency.maps[0]?.marks).toMatchObject([{ from, to: from + 1, state: "unowned" }]);
    expect(summarizeRun(await console.recover("redis-cluster/assign-slots", master))).toBe("done");
  });

  it("live: redis-cluster / finish-open-slots: completes an interrupted migration of a slot that contains keys", async () => {
    const { seen } = await findMasterAndReplica();
    // redis-cli runs on the host of the first serving master, which in this test receives the keys.
    const [receiver = "", sender = ""] = masters(seen);
    const keys = (await cli(sender, "--scan")).split("\n").filter((key) => key !== "");
    const slot = (await cli(sender, `cluster keyslot ${keys[0] ?? ""}`)).trim();
    await cli(receiver, `cluster setslot ${slot} importing ${ids.get(sender) ?? ""}`);
    await cli(sender, `cluster setslot ${slot} migrating ${ids.get(receiver) ?? ""}`);
    const open = await console.until(has("SlotOpen"));
    expect(open.consistency.maps[0]?.marks.map(({ state }) => state).sort()).toEqual(["importing", "migrating"]);
    expect(summarizeRun(await console.recover("redis-cluster/finish-open-slots", "all masters"))).toBe("done");
    expect((await cli(receiver, `cluster getkeysinslot ${slot} 100`)).split("\n")).toContain(keys[0]);
    expect(masters(await console.read())).toEqual(masters(seen));
  });

  it("live: redis-cluster / rebalance-stopped: stopping between chunks keeps the moved slots, marks the rest as not sent and leaves no slot open", async () => {
    const { master, seen } = await findMasterAndReplica();
    const [second = ""] = masters(seen).filter((one) => one !== master);
    await moveSlots(master, second, 2_400);
    const skewed = await console.until((now) => now.balances[0]?.verdict === "skewed");
    const runId = await console.begin("redis-cluster/rebalance-by-slots", "all masters");
    await waitFor(async () => (await console.run(runId)).steps[0]?.state === "sent", 60_000);
    await console.ask("recovery:stop", { runId });
    const run = await console.ended(runId);
    const states = run.steps.map(({ state }) => state);
    expect([run.state, states[0], states.at(-1)]).toEqual(["stopped", "kept", "skipped"]);
    const after = await console.until((now) => now.balances[0]?.verdict === "skewed");
    expect(after.consistency.maps[0]?.marks).toEqual([]);
    expect(after.consistency.tables.find(({ name }) => name === "redis-cluster/table.openSlots")?.rows).toEqual([]);
    expect(after.consistency.maps[0]?.owners).not.toEqual(skewed.consistency.maps[0]?.owners);
    expect(summarizeRun(await console.recover("redis-cluster/rebalance-by-slots", "all masters"))).toBe("done");
    expect((await console.read()).balances[0]?.verdict).toBe("balanced");
  });

  it("live: redis-cluster / restart-node: a replica is restarted by its unit; a master is refused", async () => {
    const { master, replica } = await findMasterAndReplica();
    expect(JSON.stringify(await console.plan("redis-cluster/restart-node", master))).toContain(
      "redis-cluster/fail-over-first",
    );
    expect(summarizeRun(await console.recover("redis-cluster/restart-node", replica))).toBe("done");
  });

  it("live: redis-cluster / stop-script: ends a script that blocks a replica", async () => {
    const { replica } = await findMasterAndReplica();
    await expectScriptStopped(lab, console, replica);
  });

  it("live: redis-cluster / meet-node: starts a removed replica and adds it back", async () => {
    const { replica } = await findMasterAndReplica();
    await killAndKeepDown(replica);
    await console.until((now) => has("PeerFailed")(now) && has("NodeStopped")(now));
    expect(summarizeRun(await console.recover("redis-cluster/forget-node", replica))).toBe("done");
    const lists = await Promise.all(all.filter((one) => one !== replica).map((host) => cli(host, "cluster nodes")));
    expect(lists.filter((list) => list.includes(ids.get(replica) ?? ""))).toEqual([]);
    expect(summarizeRun(await console.recover("redis-cluster/start-node", replica))).toBe("done");
    await console.until(has("NodeForgotten"));
    expect(summarizeRun(await console.recover("redis-cluster/meet-node", replica))).toBe("done");
    await console.until(isHealthy);
  });

  it("live: redis-cluster / rebalance-by-bytes: moves slots according to their data size", async () => {
    const { master, seen } = await findMasterAndReplica();
    const ranges = seen.consistency.maps[0]?.owners.find(({ owner }) => owner === master)?.ranges ?? [];
    expect(ranges.length).toBeGreaterThan(0);
    // This master owns a third of these keys, or 5 MB. That is more than an empty server holds or than earlier tests
    // left on any server.
    await lab.run(master, "for i in $(seq 4000); do echo setrange data:$i 4000 x; done | redis-cli >/dev/null");
    const skewed = await console.until((now) => now.balances[1]?.verdict === "skewed");
    const before = Number(skewed.balances[1]?.skew.state === "known" ? skewed.balances[1].skew.value : 0);
    // Sizes vary between polls. A plan that changes before approval is refused, so it is created again.
    const balance = (): Promise<RunRecord> => console.recover("redis-cluster/rebalance-by-bytes", "all masters");
    expect(summarizeRun(await balance().catch(balance).catch(balance))).toBe("done");
    const { skew } = (await console.read()).balances[1]!;
    expect(skew.state === "known" ? Number(skew.value) : Infinity).toBeLessThan(before);
  });

  it("live: redis-cluster / give-up-lost-slots: reassigns the slots of a shard that lost all its servers, after a typed confirmation", async () => {
    const { master, replica, seen } = await findMasterAndReplica();
    await Promise.all([killAndKeepDown(master), killAndKeepDown(replica)]);
    await console.until((now) => has("ShardWithoutMaster")(now) && has("PeerFailed")(now));
    expect(summarizeRun(await console.recover("redis-cluster/give-up-lost-slots", master))).toBe("done");
    // The other masters keep all their slots, and the lost slots are divided among them.
    const owned = (now: Assessment, owner: string): readonly number[] =>
      (now.consistency.maps[0]?.owners.find((one) => one.owner === owner)?.ranges ?? []).flatMap(({ from, to }) =>
        Array.from({ length: to - from + 1 }, (_, at) => from + at),
      );
    const after = await console.until((now) => has("PeerFailed")(now) && !has("ClusterDown")(now));
    const gains = masters(seen)
      .filter((other) => other !== master)
      .map((one) => {
        expect(owned(after, one)).toEqual(expect.arrayContaining([...owned(seen, one)]));
        return owned(after, one).length - owned(seen, one).length;
      });
    expect(gains.reduce((sum, gain) => sum + gain, 0)).toBe(owned(seen, master).length);
    expect(Math.max(...gains) - Math.min(...gains)).toBeLessThanOrEqual(1);
  });
});

async function waitFor(isSo: () => Promise<boolean>, withinMs: number): Promise<void> {
  for (const end = Date.now() + withinMs; !(await isSo()); await pause(200))
    if (Date.now() > end) throw new Error(`not so within ${withinMs} ms`);
}
