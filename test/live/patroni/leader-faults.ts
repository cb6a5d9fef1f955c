import { setTimeout as pause } from "node:timers/promises";
import { expect, it } from "vitest";
import { assessRunLoss } from "../../../contract/logic/data-loss";
import { findSavedWrites } from "../../../contract/logic/saved-writes";
import type { Assessment } from "../../../contract/model/assessment";
import { summarizeRun } from "../../../tools/lab/console";
import { watchTakeover } from "../why-takeover";
import {
  all,
  lab,
  console,
  cleanUps,
  listEngineFindings,
  leader,
  others,
  has,
  getFindingParams,
  waitForHealthyLeader,
  patch,
  sql,
  recordCase,
  isPromoted,
  repairOldLeader,
  takesWrites,
} from "./cluster";

const isOneLed = (seen: Assessment): boolean => !has("LeaderViewsDiffer")(seen) && !has("NoLeader")(seen);
const primariesNow = async (): Promise<readonly string[]> => {
  const answers = await Promise.all(all.map((one) => lab.attempt(one, takesWrites)));
  return all.filter((_, at) => answers[at]?.code === 0);
};

/**
 * Kills a hung Patroni so that its unit restarts it. If it were resumed instead, it would overwrite the new leader's
 * key (3.0.2, etcd3). The promoted member would then step down and lose the writes that it had accepted.
 */
const killHungPatroni = (host: string): Promise<unknown> =>
  lab.attempt(
    host,
    `pid=$(systemctl show -P MainPID patroni); case $(cut -d' ' -f3 /proc/$pid/stat) in T) kill -KILL $pid;; esac`,
  );

/**
 * Expects, for `forMs`, that neither the leader nor its server is reported as down, and that no recovery can kill or
 * replace the leader.
 */
async function expectNoFailoverOffered(first: string, forMs: number): Promise<void> {
  for (const end = Date.now() + forMs; Date.now() < end; await pause(3_000)) {
    const seen = await console.read();
    expect(listEngineFindings(seen).filter((one) => /^critical|Stopped|Hung/.test(one))).toEqual([]);
    expect(await console.plan("patroni/failover", others(first)[0] ?? "")).toMatchObject({ state: "refused" });
    for (const action of ["end-second-primary", "restart-patroni"])
      expect(await console.plan(`patroni/${action}`, first)).toMatchObject({ state: "refused" });
  }
  expect(await sql(first, "select pg_is_in_recovery()")).toBe("f\n");
}

/** Hangs the leader's Patroni until another server reports that it is also a primary. */
async function causeSplitBrain(): Promise<string> {
  const old = await waitForHealthyLeader();
  await lab.faults.hang(old, "patroni", { onlyMain: true });
  cleanUps.push(() => killHungPatroni(old));
  const anyOther = async (): Promise<boolean> => (await Promise.all(others(old).map(isPromoted))).includes(true);
  await expect.poll(anyOther, { timeout: 90_000 }).toBe(true);
  return old;
}

export function defineLeaderFaultsScenarios(): void {
  it("live: patroni / leader-killed: another member takes over from a dead leader, which follows after its Patroni is started", async () => {
    const old = await waitForHealthyLeader();
    const expectExplained = await watchTakeover(lab, console, cleanUps);
    const senders = (await sql(old, "select pid from pg_stat_replication")).replaceAll("\n", " ");
    await lab.run(old, `kill -STOP ${senders}`);
    await sql(old, "create table unsent as select 'only-here' as note");
    await lab.faults.kill(old, "patroni");
    cleanUps.push(() => lab.faults.revive(old, "patroni"));
    await console.until(
      (now) => leader(now) !== "" && leader(now) !== old && isOneLed(now) && has("PatroniStopped")(now),
      90_000,
    );
    await expectExplained(old);
    await recordCase("leader-killed", "Patroni and PostgreSQL of the leader were killed and kept dead; another leads.");
    expect(await console.plan("patroni/failover", others(old)[0] ?? "")).toMatchObject({ state: "refused" });
    const run = await console.recover("patroni/restart-patroni", old);
    expect([summarizeRun(run), run.risk, assessRunLoss(run).answer]).toEqual(["done", "R3", "lost"]);
    await lab.run(old, `zgrep -q only-here ${findSavedWrites([run], old).facts.path}`);
    const { clusterId, findings } = await console.read();
    const losses = findings.filter(({ code }) => code === "problem/DataLost").map(({ facts }) => facts);
    expect(losses).toMatchObject([{ predecessor: old, count: run.comparisons[0].count }]);
    await console.ask("finding:dismiss", { clusterId, codes: [String(losses[0].dismissalCode)] });
    await console.until((now) => now.level !== "critical");
    await repairOldLeader(old);
  });

  it("live: patroni / leader-restarts: if a crashed leader restarts after 0.1, 5 or 30 seconds, one leader remains with all replicated rows", async () => {
    await sql(await waitForHealthyLeader(), "create table restarts (delay numeric)");
    for (const delaySeconds of [0.1, 5, 30]) {
      const old = await waitForHealthyLeader();
      const count = `select count(*) from restarts where delay = ${delaySeconds}`;
      await sql(old, `insert into restarts select ${delaySeconds} from generate_series(1, 500)`);
      for (const one of others(old)) await expect.poll(() => sql(one, count), { timeout: 30_000 }).toBe("500\n");
      // The PostgreSQL server is killed too, as when the host runs out of memory.
      const restartsAt = await lab.faults.crash(old, "patroni", delaySeconds, { onlyMain: false });
      cleanUps.push(() => lab.faults.revive(old, "patroni"));
      for (; Date.now() < restartsAt + 3_000; await pause(500)) expect((await primariesNow()).length).toBeLessThan(2);
      await repairOldLeader(old);
      const first = await waitForHealthyLeader();
      expect(await primariesNow()).toEqual([first]);
      expect([delaySeconds, await sql(first, count)]).toEqual([delaySeconds, "500\n"]);
    }
    await sql(await waitForHealthyLeader(), "drop table restarts");
  });

  it("live: patroni / leader-unseen: a leader that only Evenkeel cannot reach is not reported as down or replaced", async () => {
    const first = await waitForHealthyLeader();
    await lab.faults.partition(["desktop"], [first]);
    cleanUps.push(() => lab.faults.healPartitions());
    await console.until(has("MemberNotRead"), 90_000);
    await expectNoFailoverOffered(first, 25_000);
  });

  it("live: patroni / leader-hung: reports that a hung Patroni's server still accepts writes, before another member is promoted", async () => {
    const old = await waitForHealthyLeader();
    // A longer ttl leaves time to poll before the leader key expires.
    await patch(old, { ttl: 60 });
    cleanUps.push(() => patch(old, { ttl: 20 }));
    const lease = (): Promise<string> =>
      lab.run(
        old,
        `export ETCDCTL_API=3; etcdctl lease timetolive $(printf %x $(etcdctl get /service/lab/leader -w json | sed 's/.*"lease":\\([0-9]*\\).*/\\1/'))`,
      );
    await expect.poll(lease, { timeout: 60_000 }).toContain("TTL(60s)");
    await lab.faults.hang(old, "patroni", { onlyMain: true });
    cleanUps.push(() => killHungPatroni(old));
    const unguarded = await console.until(has("PrimaryUnguarded"), 50_000);
    expect(listEngineFindings(unguarded)).toContain("critical patroni/PrimaryUnguarded");
    await recordCase("leader-hung", "SIGSTOP to the Patroni of the leader; its key has not expired yet.");
    await killHungPatroni(old);
    await repairOldLeader(old);
  });

  it("live: patroni / end-second-primary: kills a second primary whose Patroni hangs, and offers no other recovery until then", async () => {
    const old = await causeSplitBrain();
    const now = await console.until((one) => leader(one) !== "" && has("TwoPrimaries")(one));
    expect(listEngineFindings(now)).toContain("critical patroni/TwoPrimaries");
    expect(getFindingParams(now, "TwoPrimaries")).toMatchObject({ named: leader(now), others: old });
    await sql(old, "create table lost as select 'only-there' as note");
    await recordCase(
      "split-view",
      "The leader's Patroni hung until another was promoted; the old server still takes writes. Looked at twice.",
      { betweenLooks: () => pause(2_000) },
    );
    expect(await console.plan("patroni/restart-patroni", old)).toMatchObject({ state: "refused" });
    expect(await console.plan("patroni/switchover", others(old)[0] ?? "")).toMatchObject({ state: "refused" });
    const run = await console.recover("patroni/end-second-primary", old);
    expect(summarizeRun(run)).toBe("done");
    await lab.run(old, `zgrep -q only-there ${findSavedWrites([run], old).facts.path}`);
    expect(leader(await console.until((one) => leader(one) !== ""))).toBe(leader(now));
    await repairOldLeader(old);
  });
}
