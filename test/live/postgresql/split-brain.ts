import { setTimeout as pause } from "node:timers/promises";
import { expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { listAdvice } from "../../../tools/drill/operator";
import { summarizeRun } from "../../../tools/lab/console";
import { awaitCause } from "../causes/await-cause";
import {
  all,
  unit,
  data,
  lab,
  console,
  cleanUps,
  listEngineFindings,
  listUnreadable,
  inRole,
  primary,
  others,
  has,
  waitForHealthyPrimary,
  sql,
  offered,
  stepsOf,
  recordCase,
  overflowSlot,
  waitForReplay,
  queryPrimaries,
} from "./cluster";

/**
 * Expects that no server is reported as down, and that no recovery can kill or replace a server without an operator's
 * attestation.
 */
async function expectNoFailoverOffered(seen: Assessment, first: string): Promise<void> {
  expect(listEngineFindings(seen).filter((one) => /^critical|Stopped|Hung/.test(one))).toEqual([]);
  expect([inRole(seen, "stopped"), inRole(seen, "hung")]).toEqual([[], []]);
  for (const action of ["failover", "failover-on-attestation"]) expect(offered(seen, action)).toEqual([]);
  expect(await console.plan("postgresql/failover", others(first)[0] ?? "")).toMatchObject({ state: "refused" });
}

export function defineSplitBrainScenarios(): void {
  it("live: postgresql / split-view: reports two primaries caused by a network partition within one poll", async () => {
    const old = await waitForHealthyPrimary();
    const [second = "", third = ""] = others(old);
    await lab.faults.partition([old], [second, third]);
    cleanUps.push(() => lab.faults.healPartitions());
    await lab.run(second, `runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl promote -w -D ${data}`);
    // Waits for the first poll that reads all three servers.
    const seen = await console.until((now) => listUnreadable(now).length === 0);
    expect(listEngineFindings(seen)).toContain("critical postgresql/TwoPrimaries");
    expect(seen.findings.find(({ code }) => code === "postgresql/TwoPrimaries")?.facts).toEqual({
      members: [old, second].sort().join(", "),
    });
    for (const action of ["switchover", "failover", "point-at-primary", "rewind-to-primary", "drop-slot"])
      expect(offered(seen, action)).toEqual([]);
    await lab.run(old, `systemctl stop ${unit}`);
    await lab.faults.healPartitions();
    await console.until((now) => primary(now) === second && inRole(now, "stopped").includes(old));
    await console.until(has("postgresql/StandbyNotStreaming"));
    await sql(second, "checkpoint");
    expect(summarizeRun(await console.recover("postgresql/point-at-primary", third))).toBe("done");
    expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", old))).toBe("done");
  });

  it("live: postgresql / rewind-to-primary: is suggested for a standby that kept following the old primary after a promotion", async () => {
    const old = await waitForHealthyPrimary();
    const [heir = "", stray = ""] = others(old);
    await lab.run(heir, `runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl promote -w -D ${data}`);
    await sql(old, "create table after_the_fork as select 1 as one");
    await waitForReplay(stray, (await sql(old, "select pg_current_wal_lsn()")).trim());
    await lab.run(old, `systemctl stop ${unit}`);
    await console.until((now) => primary(now) === heir && inRole(now, "stopped").includes(old));
    expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", old))).toBe("done");
    expect(await console.plan("postgresql/point-at-primary", stray)).toMatchObject({
      objections: [{ code: "postgresql/has-diverged" }],
    });
    // The standby's log also says that its slot is gone, and a new slot would not help.
    await awaitCause(console, "postgresql/cause.diverged");
    const seen = await console.read();
    const findings = await console.ask("findings:investigate", { clusterId: seen.clusterId, maxAgeMs: 5_000 });
    // The app withdraws the refused `point-at-primary` after its trial plan.
    const advised = listAdvice({ ...seen, findings }, 0).map(({ action, target }) => `${action} ${target}`);
    expect.soft(advised.filter((one) => !one.includes("point-at"))).toEqual([`postgresql/rewind-to-primary ${stray}`]);
    expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", stray))).toBe("done");
    expect(await sql(stray, "select to_regclass('after_the_fork') is null")).toBe("t\n");
  });

  it(
    "live: postgresql / point-at-primary: repoints a cascading standby whose upstream is down, although its slot on the primary was invalidated",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyPrimary();
      const [standby = "", middle = ""] = others(first);
      const slot = `slot_${standby}`;
      const lostOn = ({ findings }: Assessment): readonly unknown[] =>
        findings.filter(({ code }) => code === "postgresql/SlotLost").map(({ facts }) => [facts.member, facts.slot]);
      await sql(middle, `select pg_create_physical_replication_slot('${slot}', true)`);
      // A slot on a standby must be dropped manually.
      cleanUps.push(() => sql(middle, `select pg_drop_replication_slot('${slot}')`));
      cleanUps.push(() => lab.attempt(middle, `systemctl start ${unit}`));
      const direct = (await sql(standby, "show primary_conninfo")).trim();
      const cascaded = direct.replace(/host=\S+/, `host=${lab.host(middle).address}`);
      await sql(standby, `alter system set primary_conninfo = '${cascaded.replaceAll("'", "''")}'`);
      await sql(standby, "select pg_reload_conf()");
      await console.until(has("postgresql/SlotInactive"));
      await lab.run(
        middle,
        `until [ "$(cd / && runuser -u postgres -- psql -qAtXc "select count(*) from pg_stat_replication where state = 'streaming'")" = 1 ]; do sleep 0.1; done`,
      );
      await overflowSlot(first, first);
      await waitForReplay(standby, (await sql(first, "select pg_current_wal_lsn()")).trim());
      expect(lostOn(await console.until(has("postgresql/SlotLost")))).toEqual([[first, slot]]);
      await lab.run(middle, `systemctl stop ${unit}`);
      await console.until(has("postgresql/StandbyNotStreaming"));
      await recordCase(
        "cascade-upstream-gone",
        "A standby received from another; its slot on the primary was lost; the other was stopped.",
      );
      expect(await console.plan("postgresql/point-at-primary", standby)).toMatchObject({
        state: "planned",
        plan: { warnings: [{ code: "postgresql/warning.lost-slot-left-over", facts: { slot, primary: first } }] },
      });
      const run = await console.recover("postgresql/point-at-primary", standby);
      expect(summarizeRun(run)).toBe("done");
      expect(stepsOf(run)).toEqual(["dropSlot", "createSlot", "pointAt"]);
      expect(run.undoObstacle).toBe(null);
      await lab.run(middle, `systemctl start ${unit}`);
      await console.until((now) => primary(now) === first && inRole(now, "standby").length === 2);
      // The standby's former slot on the primary is now inactive.
      await overflowSlot(first, middle);
      const seen = await console.until(has("postgresql/SlotLost"));
      expect(lostOn(seen)).toEqual([[middle, slot]]);
      await recordCase(
        "slot-of-standby-lost",
        "A standby kept a slot of one that no longer receives from it, and lost it.",
      );
    },
  );

  it("live: postgresql / majority-partition: servers beyond the partition are unreachable, not down, and failover is refused while a standby still streams", async () => {
    const first = await waitForHealthyPrimary();
    const [near = "", far = ""] = others(first);
    await lab.faults.partition(["desktop"], [first, far]);
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until((now) => listUnreadable(now).length === 2, 90_000);
    expect(listEngineFindings(seen).filter((one) => !one.startsWith("unknown"))).toEqual([]);
    expect(listEngineFindings(seen)).toContain("unknown postgresql/NoPrimary");
    expect(await console.plan("postgresql/failover", near)).toMatchObject({ state: "refused" });
    // Until the SSH connection times out, the primary's host counts as responding, and the failover is refused for that
    // reason too.
    const refusal = (now: Assessment): string =>
      now.recoveries.find(({ action }) => action === "postgresql/failover-on-attestation")?.objections[0]?.code ?? "";
    await console.until((now) => refusal(now) === "postgresql/standby-still-receives", 90_000);
    expect(await console.plan("postgresql/failover-on-attestation", near)).toMatchObject({ state: "refused" });
  });

  it("live: postgresql / leader-slow: a primary that blocks new connections but serves writes is not reported as hung, and no failover is offered", async () => {
    const first = await waitForHealthyPrimary();
    await sql(first, "drop table if exists at_work; create table at_work (n int)");
    const busy = "/run/at-work";
    await lab.run(first, `touch ${busy}`);
    const fed = (statements: string): Promise<string> =>
      lab.run(first, `cd /; { ${statements}; } | runuser -u postgres -- psql -qX`);
    const written = fed(
      `n=0; while [ -e ${busy} ]; do n=$((n+1)); echo "insert into at_work values ($n);"; sleep 0.1; done; echo "select max(n) = count(*) and count(*) > 100 from at_work; drop table at_work;"`,
    );
    // The writer must be connected before the lock keeps new clients out.
    await expect.poll(() => sql(first, "select count(*) > 0 from at_work"), { timeout: 60_000 }).toBe("t\n");
    // Locks pg_database as VACUUM FULL would, so every new connection waits, on the standbys too.
    const held = fed(
      `echo "begin; lock table pg_database in access exclusive mode;"; while [ -e ${busy} ]; do sleep 0.2; done; echo "commit;"`,
    );
    const over = async (): Promise<string> => {
      await lab.run(first, `rm -f ${busy}`);
      return (await Promise.all([written, held]))[0];
    };
    cleanUps.push(over);
    // A standby answers until it has replayed the lock, and a poll in that gap reports the primary as feeding it (silent.feeds).
    const isBlocked = "cd /; timeout 1 runuser -u postgres -- psql -qXc ''; pgrep -f 'startup [w]aiting'";
    for (const host of all)
      await expect.poll(async () => (await lab.attempt(host, isBlocked)).code, { timeout: 60_000 }).toBe(0);
    const reasons = new Set<unknown>();
    const atWork = "postgresql/silent.works";
    for (const until = Date.now() + 90_000; !reasons.has(atWork) && Date.now() < until; await pause(2_000)) {
      const seen = await console.read();
      await expectNoFailoverOffered(seen, first);
      for (const { code, reason } of seen.findings) if (code === "postgresql/ServerNotRead") reasons.add(reason?.code);
    }
    // The first poll may occur before there are two socket table samples to compare.
    reasons.delete("postgresql/silent.once");
    expect([...reasons]).toEqual([atWork]);
    expect(await over()).toContain(" t\n");
  });

  it("live: postgresql / leader-unseen: a primary that only Evenkeel cannot reach is not reported as down, and no failover is offered", async () => {
    const first = await waitForHealthyPrimary();
    await lab.faults.partition(["desktop"], [first]);
    cleanUps.push(() => lab.faults.healPartitions());
    await expectNoFailoverOffered(await console.until((now) => listUnreadable(now).length === 1, 90_000), first);
    // This lasts longer than the SSH timeout, and longer than the standbys would need to notice that they were cut off
    // too.
    for (const until = Date.now() + 25_000; Date.now() < until; await pause(2_000))
      await expectNoFailoverOffered(await console.read(), first);
    expect(await queryPrimaries()).toEqual([first]);
  });

  it("live: postgresql / leader-alone: a primary that only its standbys cannot reach keeps running, and no failover is offered", async () => {
    const first = await waitForHealthyPrimary();
    await lab.faults.partition([first], others(first));
    cleanUps.push(() => lab.faults.healPartitions());
    const seen = await console.until((now) => has("postgresql/StandbyNotStreaming")(now), 90_000);
    expect(primary(seen)).toBe(first);
    for (const until = Date.now() + 15_000; Date.now() < until; await pause(2_000))
      await expectNoFailoverOffered(await console.read(), first);
    expect(offered(await console.read(), "switchover")).toEqual([]);
  });

  it("live: postgresql / failover-on-attestation: replaces a powered-off primary after the operator's attestation, and reports it if it returns as a second primary", async () => {
    const old = await waitForHealthyPrimary();
    await lab.faults.switchOff(old);
    let isOff = true;
    cleanUps.push(async () => {
      if (isOff) await lab.faults.switchOn(old);
    });
    const seen = await console.until(
      (now) => now.unknowns > 0 && offered(now, "failover-on-attestation").length > 0,
      90_000,
    );
    expect(listUnreadable(seen)).toEqual(["unknown postgresql/ServerNotRead"]);
    expect(offered(seen, "failover")).toEqual([]);
    await recordCase("primary-host-gone", "The host of the primary was switched off.");
    const [heir = ""] = offered(seen, "failover-on-attestation");
    expect(summarizeRun(await console.recover("postgresql/failover-on-attestation", heir))).toBe("done");
    await lab.faults.switchOn(old);
    isOff = false;
    await console.until(has("postgresql/TwoPrimaries"), 180_000);
    await lab.run(old, `systemctl stop ${unit}`);
    await console.until((now) => primary(now) === heir && inRole(now, "stopped").includes(old));
    expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", old))).toBe("done");
  });
}
