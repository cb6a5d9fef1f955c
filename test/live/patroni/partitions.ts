import { setTimeout as pause } from "node:timers/promises";
import { expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { summarizeRun } from "../../../tools/lab/console";
import {
  all,
  lab,
  console,
  cleanUps,
  isHealthy,
  listEngineFindings,
  inRole,
  leader,
  others,
  has,
  getFindingParams,
  waitForHealthyLeader,
  hasOnly,
  patch,
  sql,
  recordCase,
  repairOldLeader,
  takesWrites,
} from "./cluster";
import { listOrdinaryOffers } from "../../support/whole-cluster";

const offered = (seen: Assessment): readonly string[] =>
  listOrdinaryOffers(seen)
    .filter(({ objections, targets }) => objections.length === 0 && targets.some((one) => one.objections.length === 0))
    .map(({ action }) => action);

export function definePartitionsScenarios(): void {
  it(
    "live: patroni / store-lost: without an etcd majority, reports no leader despite the stale member list, and offers no recovery",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyLeader();
      for (const one of others(first)) {
        await lab.faults.kill(one, "etcd");
        cleanUps.push(() => lab.faults.revive(one, "etcd"));
      }
      const seen = await console.until(
        (now) => hasOnly("critical patroni/StoreLost")(now) && leader(now) === "",
        90_000,
      );
      expect(getFindingParams(seen, "StoreLost")).toMatchObject({ kind: "etcd3", named: first, writing: "" });
      await recordCase("store-lost", "Two of three etcd members were killed: the leader has demoted itself.");
      expect(offered(seen)).toEqual([]);
    },
  );

  it("live: patroni / store-lost-midway: if the store fails during a switchover, the run's outcome matches the cluster's state after the store returns", async () => {
    const old = await waitForHealthyLeader();
    const [next = ""] = others(old);
    const signal = (name: string): Promise<unknown> =>
      lab.attempt(old, `kill -${name} $(pgrep -f 'lab: checkp[o]inter')`);
    // Patroni starts the demotion with a checkpoint, which cannot finish while the checkpointer is stopped.
    await signal("STOP");
    cleanUps.push(() => signal("CONT"));
    const run = console.recover("patroni/switchover", next);
    const request = (): Promise<string> => lab.run(old, "ETCDCTL_API=3 etcdctl get /service/lab/failover");
    await expect.poll(request, { timeout: 60_000 }).toContain(next);
    for (const one of others(old)) {
      await lab.faults.kill(one, "etcd");
      cleanUps.push(() => lab.faults.revive(one, "etcd"));
    }
    await signal("CONT");
    await console.until((now) => hasOnly("critical patroni/StoreLost")(now) && leader(now) === "", 90_000);
    for (const one of others(old)) await lab.faults.revive(one, "etcd");
    const ended = await run;
    const seen = await console.until(isHealthy, 90_000);
    expect([summarizeRun(ended), leader(seen)]).toEqual(["done", next]);
  });

  it(
    "live: patroni / failsafe: without an etcd majority, the leader stays while all members respond, and no recovery that stops a member is offered",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyLeader();
      await patch(first, { failsafe_mode: true });
      cleanUps.push(() => patch(first, { failsafe_mode: null }));
      // The leader saves the failsafe member list in the store in advance.
      const summarize = (): Promise<string> => lab.run(first, "ETCDCTL_API=3 etcdctl get /service/lab/failsafe");
      await expect.poll(summarize, { timeout: 60_000 }).toContain(first);
      for (const one of others(first)) {
        await lab.faults.kill(one, "etcd");
        cleanUps.push(() => lab.faults.revive(one, "etcd"));
      }
      const seen = await console.until(
        (now) => hasOnly("degraded patroni/StoreLost")(now) && getFindingParams(now, "FailsafeActive") !== undefined,
        90_000,
      );
      expect([leader(seen), offered(seen), seen.tolerances[0]?.tolerates]).toEqual([first, [], 0]);
      await recordCase("failsafe", "Failsafe mode; two of three etcd members were killed and the leader goes on.");
    },
  );

  it(
    "live: patroni / minority-partition: reports an isolated replica, and the cluster keeps its leader",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyLeader();
      const [cut = ""] = others(first);
      await lab.faults.partition([cut], others(cut));
      cleanUps.push(() => lab.faults.healPartitions());
      const seen = await console.until((now) => has("NotListed")(now) && has("StoreUnwell")(now), 90_000);
      expect(leader(seen)).toBe(first);
      expect(seen.level).toBe("degraded");
      expect(listEngineFindings(seen)).toContain("watch patroni/StoreUnwell");
      await recordCase("minority-partition", "One replica was cut off from the two others.");
    },
  );

  it("live: patroni / leader-alone: an isolated leader steps down, and only the new leader accepts writes", async () => {
    const old = await waitForHealthyLeader();
    await lab.faults.partition([old], others(old));
    cleanUps.push(() => lab.faults.healPartitions());
    await console.until((now) => inRole(now, "leader").join() !== old && leader(now) !== "", 90_000);
    expect((await lab.attempt(old, takesWrites)).code).not.toBe(0);
    await lab.faults.healPartitions();
    await repairOldLeader(old);
  });

  it("live: patroni / leader-slow: a leader that blocks new connections but still serves writes is not reported as stopped or hung", async () => {
    const first = await waitForHealthyLeader();
    // Locks pg_database as VACUUM FULL would, so every new connection waits.
    const held = sql(first, "begin; lock table pg_database in access exclusive mode; select pg_sleep(8); commit");
    for (const until = Date.now() + 6_000; Date.now() < until; await pause(1_000)) {
      const seen = await console.read();
      expect(listEngineFindings(seen).filter((one) => /Stopped|Hung|NoLeader/.test(one))).toEqual([]);
      expect(await console.plan("patroni/failover", others(first)[0] ?? "")).toMatchObject({ state: "refused" });
    }
    await held;
    expect(leader(await console.until(isHealthy, 90_000))).toBe(first);
  });

  it(
    "live: patroni / majority-partition: members that Evenkeel cannot reach are not reported as down",
    { tags: ["recording"] },
    async () => {
      await waitForHealthyLeader();
      const [near = ""] = all;
      await lab.faults.partition(["desktop"], others(near));
      cleanUps.push(() => lab.faults.healPartitions());
      const unread = (now: Assessment): number =>
        listEngineFindings(now).filter((one) => one === "unknown patroni/MemberNotRead").length;
      const seen = await console.until((now) => unread(now) === 2, 90_000);
      expect(listEngineFindings(seen).filter((one) => /Stopped|Hung|critical/.test(one))).toEqual([]);
      expect(seen.unknowns).toBeGreaterThanOrEqual(2);
      await recordCase("majority-partition", "The desktop cannot reach two of three hosts.");
    },
  );

  it("live: patroni / restart-patroni: a replica's Patroni is restarted and follows again", async () => {
    const [replica = ""] = others(await waitForHealthyLeader());
    expect(summarizeRun(await console.recover("patroni/restart-patroni", replica))).toBe("done");
  });

  it("live: patroni / failover: while Patroni is paused, a dead leader is replaced only by a manual failover", async () => {
    const old = await waitForHealthyLeader();
    expect(summarizeRun(await console.recover("patroni/pause", "lab"))).toBe("done");
    await lab.faults.kill(old, "patroni");
    cleanUps.push(() => lab.faults.revive(old, "patroni"));
    const seen = await console.until(
      (now) =>
        has("NoLeader")(now) &&
        getFindingParams(now, "NoLeader") !== undefined &&
        offered(now).includes("patroni/failover"),
      90_000,
    );
    expect(seen.level).toBe("critical");
    expect(getFindingParams(seen, "NoLeader")).toEqual({ named: "", hasError: "yes" });
    await recordCase("no-leader", "While Patroni was paused the leader was killed and kept dead; its key has expired.");
    // One replica may have received more WAL than the other, and only the most advanced replica is offered.
    const successor =
      seen.recoveries
        .find(({ action }) => action === "patroni/failover")
        ?.targets.find(({ objections }) => objections.length === 0)?.target ?? "";
    expect(summarizeRun(await console.recover("patroni/failover", successor))).toBe("done");
    expect(leader(await console.until((now) => leader(now) !== ""))).toBe(successor);
    expect(summarizeRun(await console.recover("patroni/resume", "lab"))).toBe("done");
    await lab.faults.revive(old, "patroni");
    await repairOldLeader(old);
  });
}
