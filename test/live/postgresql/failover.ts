import { setTimeout as pause } from "node:timers/promises";
import { expect, it } from "vitest";
import type { Assessment } from "../../../contract/model/assessment";
import { summarizeRun } from "../../../tools/lab/console";
import {
  unit,
  data,
  lab,
  console,
  cleanUps,
  listEngineFindings,
  isHealthy,
  inRole,
  primary,
  others,
  has,
  waitForHealthyPrimary,
  sql,
  listCandidates,
  offered,
  stepsOf,
  recordCase,
  waitForReplay,
  queryPrimaries,
} from "./cluster";

/**
 * Writes to a primary that has no connected standbys and then kills it, so that its WAL diverges from the rest of the
 * cluster.
 */
async function divergeAndKill(old: string): Promise<void> {
  await lab.faults.partition([old], others(old));
  cleanUps.push(() => lab.faults.healPartitions());
  await sql(old, "create table lost_in_the_cut as select 1 as one");
  await sql(old, "checkpoint");
  await lab.faults.kill(old, unit);
  cleanUps.push(() =>
    lab.run(old, `rm -f /run/systemd/system/${unit}.service.d/90-kept-dead.conf; systemctl daemon-reload`),
  );
  await lab.faults.healPartitions();
}

/** Makes systemd restart the primary after a failure, and commits 500 rows. */
async function preparePrimaryThatRestarts(delay: string): Promise<string> {
  const old = await waitForHealthyPrimary();
  const folder = `/run/systemd/system/${unit}.service.d`;
  await lab.run(
    old,
    `mkdir -p ${folder}; printf '[Service]\nRestart=on-failure\nRestartSec=${delay}\n' >${folder}/on-failure.conf; systemctl daemon-reload`,
  );
  cleanUps.push(() => lab.run(old, `rm -f ${folder}/on-failure.conf; systemctl daemon-reload`));
  await sql(old, "drop table if exists acknowledged");
  await sql(old, "create table acknowledged as select generate_series(1, 500) as n");
  return old;
}

/** Keeps starting the old primary for five seconds after the failover, and at least until systemd's own restart is due. */
async function failOverAndWatchFence(old: string, restartedByMs: number): Promise<void> {
  const [heir = ""] = await listCandidates();
  expect(summarizeRun(await console.recover("postgresql/failover", heir))).toBe("done");
  await lab.run(
    old,
    `systemd-run -q --unit=colleague sh -c 'while :; do systemctl reset-failed ${unit}; systemctl start ${unit}; sleep 0.5; done'`,
  );
  for (const until = Math.max(Date.now() + 5_000, restartedByMs); Date.now() < until; await pause(1_000))
    expect(await queryPrimaries()).toEqual([heir]);
  await lab.run(old, "systemctl stop colleague");
  await lab.attempt(old, `systemctl stop ${unit}`);
  expect(await sql(heir, "select count(*) from acknowledged")).toBe("500\n");
  await console.until((now) => inRole(now, "stopped").includes(old));
  expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", old))).toBe("done");
}

export function defineFailoverScenarios(): void {
  it("live: postgresql / leader-killed: the host confirms that a killed primary is down, and a failover is offered", async () => {
    const old = await waitForHealthyPrimary();
    await lab.faults.kill(old, unit);
    cleanUps.push(() => lab.faults.revive(old, unit));
    const seen = await console.until((now) => listEngineFindings(now).includes("critical postgresql/NoPrimary"));
    expect(listEngineFindings(seen)).toEqual(["critical postgresql/NoPrimary"]);
    expect(seen.findings.find(({ code }) => code === "postgresql/NoPrimary")?.facts).toMatchObject({ gone: old });
    expect(offered(seen, "switchover")).toEqual([]);
    expect(offered(seen, "failover")).not.toEqual([]);
  });

  it("live: postgresql / kept-down: a crashed old primary stays fenced despite a unit restart after 30 s and repeated manual starts", async () => {
    const old = await preparePrimaryThatRestarts("30s");
    await lab.run(old, `systemctl kill -s KILL ${unit}`);
    await failOverAndWatchFence(old, Date.now() + 33_000);
  });

  it("live: postgresql / leader-hung: an unresponsive primary is reported as hung, not down; a failover kills it, and it stays fenced despite an immediate unit restart", async () => {
    const old = await preparePrimaryThatRestarts("100ms");
    await lab.faults.hang(old, unit);
    cleanUps.push(() => lab.attempt(old, `systemctl kill -s CONT ${unit}`));
    const seen = await console.until((now) => listEngineFindings(now).includes("critical postgresql/NoPrimary"));
    expect(inRole(seen, "hung")).toEqual([old]);
    expect(listEngineFindings(seen)).toEqual(["critical postgresql/NoPrimary"]);
    await failOverAndWatchFence(old, 0);
  });

  it("live: postgresql / leader-restarts: a failover that races with the restart of a crashed primary leaves one primary", async () => {
    for (const delaySeconds of [0.1, 5]) {
      const old = await waitForHealthyPrimary();
      const restartsAt = await lab.faults.crash(old, unit, delaySeconds);
      cleanUps.push(() =>
        lab.attempt(old, `rm /run/systemd/system/${unit}.service.d/90-kept-dead.conf; systemctl daemon-reload`),
      );
      const seen = await console.until((now) => primary(now) !== "" || offered(now, "failover").length > 0);
      const [heir] = offered(seen, "failover");
      // The primary may be back before the approval, in which case the plan is refused.
      const run = heir === undefined ? null : await console.recover("postgresql/failover", heir).catch(String);
      await pause(Math.max(0, restartsAt - Date.now()) + 3_000);
      const replaced = typeof run === "object" && run?.state === "done";
      expect(await queryPrimaries()).toEqual([replaced ? heir : old]);
      if (replaced) expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", old))).toBe("done");
    }
  });

  it("live: postgresql / switchover: if the replication link failed silently, no standby is promoted and the primary continues with all commits", async () => {
    const old = await waitForHealthyPrimary();
    const [next = ""] = others(old);
    const timeout = async (host: string, name: string, value: string): Promise<void> => {
      await sql(host, `alter system set ${name} = '${value}'`);
      await sql(host, "select pg_reload_conf()");
    };
    for (const one of others(old)) await timeout(one, "wal_receiver_timeout", "60s");
    await timeout(old, "wal_sender_timeout", "20s");
    cleanUps.push(async () => {
      for (const one of others(old)) await timeout(one, "wal_receiver_timeout", "5s");
      await timeout(old, "wal_sender_timeout", "5s");
    });
    // Only the open connections are cut, as by a firewall that has lost its state. The plan would notice a partition.
    const ports = (await sql(old, "select client_port from pg_stat_replication")).trim().split("\n");
    cleanUps.push(() => lab.faults.healPorts(old));
    for (const port of ports) await lab.faults.cutPort(old, Number(port));
    await sql(old, "create table behind_the_cut as select generate_series(1, 500) as n");
    const run = await console.recover("postgresql/switchover", next);
    expect([run.state, run.steps.map(({ state }) => state).filter((state) => state !== "skipped")]).toEqual([
      "undone",
      ["kept", "kept", "kept", "kept", "kept"],
    ]);
    expect(stepsOf(run).slice(0, 4)).toEqual(["checkpoint", "stop", "lock", "promote"]);
    expect(run.steps[3]?.reason?.code).toBe("postgresql/not-received-all");
    expect(stepsOf(run).slice(-2)).toEqual(["unlock", "start"]);
    expect(await queryPrimaries()).toEqual([old]);
    expect(await sql(old, "select count(*) from behind_the_cut")).toBe("500\n");
  });

  it("live: postgresql / switchover: if the target's host loses power midway, the old primary is restored", async () => {
    const old = await waitForHealthyPrimary();
    const [next = ""] = others(old);
    await sql(old, "create table before_the_cut as select generate_series(1, 500) as n");
    const runId = await console.begin("postgresql/switchover", next);
    while ((await console.run(runId)).steps[1]?.state !== "sent") await pause(20);
    await lab.faults.switchOff(next);
    cleanUps.push(() => lab.faults.switchOn(next));
    const run = await console.ended(runId);
    expect([run.state, run.verdict?.code, run.steps[3]?.state]).toEqual(["undone", "recovery/taken-back", "skipped"]);
    expect(await sql(old, "select count(*) from before_the_cut where not pg_is_in_recovery()")).toBe("500\n");
  });

  it("live: postgresql / switchover: detects from its downstream standby that an unreachable standby was promoted externally, and keeps the old primary down", async () => {
    const old = await waitForHealthyPrimary();
    const [next = "", third = ""] = others(old);
    const runId = await console.begin("postgresql/switchover", next);
    while ((await console.run(runId)).steps[1]?.state !== "sent") await pause(20);
    await lab.faults.partition(["desktop"], [next]);
    cleanUps.push(() => lab.faults.healPartitions());
    while ((await console.run(runId)).steps[1]?.state === "sent") await pause(20);
    await lab.run(next, `runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_ctl promote -w -D ${data}`);
    const slot = (await sql(third, "show primary_slot_name")).trim();
    await sql(next, `select pg_create_physical_replication_slot('${slot}', true)`);
    const connection = (await sql(third, "show primary_conninfo")).trim();
    const moved = connection.replace(/host=\S+/, `host=${lab.host(next).address}`).replaceAll("'", "''");
    await sql(third, `alter system set primary_conninfo = '${moved}'`);
    await sql(third, "select pg_reload_conf()");
    const run = await console.ended(runId);
    expect([run.state, run.verdict?.code]).toEqual(["failed", "recovery/way-back-ended"]);
    await lab.faults.healPartitions();
    const seen = await console.until((now) => primary(now) === next && inRole(now, "standby").length === 1);
    expect(inRole(seen, "stopped")).toEqual([old]);
    expect((await console.run(runId)).undoObstacle?.code).toBe("recovery/way-back-ended");
    expect(summarizeRun(await console.recover("postgresql/rejoin-as-standby", old))).toBe("done");
  });

  it("live: postgresql / switchover: changes nothing if a host's disk is too full to record a command", async () => {
    const old = await waitForHealthyPrimary();
    const [next = ""] = others(old);
    const records = "/var/lib/evenkeel";
    const startedAt = (): Promise<string> => lab.run(old, `systemctl show -P ActiveEnterTimestampMonotonic ${unit}`);
    const before = await startedAt();
    await lab.run(
      next,
      `mkdir -p ${records}; mount -t tmpfs -o size=64k tmpfs ${records}; dd if=/dev/zero of=${records}/full bs=1k 2>/dev/null || true`,
    );
    cleanUps.push(() => lab.run(next, `umount ${records}`));
    await expect(console.recover("postgresql/switchover", next)).rejects.toThrow("ssh/no-room");
    expect([await queryPrimaries(), await startedAt()]).toEqual([[old], before]);
  });

  it("live: postgresql / failover: the most advanced standby takes over and the other follows it", async () => {
    const old = await waitForHealthyPrimary();
    await lab.faults.kill(old, unit);
    cleanUps.push(() =>
      lab.run(old, `rm -f /run/systemd/system/${unit}.service.d/90-kept-dead.conf; systemctl daemon-reload`),
    );
    const [heir = ""] = await listCandidates();
    expect(summarizeRun(await console.recover("postgresql/failover", heir))).toBe("done");
    const left = (seen: Assessment): readonly string[] =>
      listEngineFindings(seen).filter((one) => !one.includes("Slot"));
    const seen = await console.until((now) => primary(now) === heir && !left(now).join().includes("unknown"));
    expect(left(seen)).toEqual(["degraded postgresql/ServerStopped"]);
    expect(summarizeRun(await console.recover("postgresql/rejoin-as-standby", old))).toBe("done");
  });

  it("live: postgresql / start-primary: restarts a killed primary with its unreplicated commits, and the standbys follow it", async () => {
    const old = await waitForHealthyPrimary();
    await divergeAndKill(old);
    const seen = await console.until((now) => offered(now, "start-primary").length > 0);
    expect([offered(seen, "start-primary"), offered(seen, "failover").length > 0]).toEqual([[old], true]);
    expect(summarizeRun(await console.recover("postgresql/start-primary", old))).toBe("done");
    expect(primary(await console.until(isHealthy))).toBe(old);
    await waitForReplay(others(old)[0] ?? "", (await sql(old, "select pg_current_wal_lsn()")).trim());
    for (const one of [old, others(old)[0] ?? ""]) expect(await sql(one, "select * from lost_in_the_cut")).toBe("1\n");
    await sql(old, "drop table lost_in_the_cut");
  });

  it("live: postgresql / start-primary: after a failover, refuses to start the old primary but starts the new primary after a crash", async () => {
    const old = await waitForHealthyPrimary();
    await lab.faults.kill(old, unit);
    const [heir = ""] = await listCandidates();
    expect(summarizeRun(await console.recover("postgresql/failover", heir))).toBe("done");
    await expect(console.recover("postgresql/start-primary", old)).rejects.toThrow("is-the-primary-now");
    await lab.faults.kill(heir, unit);
    cleanUps.push(() =>
      Promise.all(
        [old, heir].map((one) =>
          lab.run(one, `rm -f /run/systemd/system/${unit}.service.d/90-kept-dead.conf; systemctl daemon-reload`),
        ),
      ),
    );
    const seen = await console.until((now) => offered(now, "start-primary").length > 0);
    expect(offered(seen, "start-primary")).toEqual([heir]);
    expect(summarizeRun(await console.recover("postgresql/start-primary", heir))).toBe("done");
    expect(await queryPrimaries()).toEqual([heir]);
    expect(summarizeRun(await console.recover("postgresql/rejoin-as-standby", old))).toBe("done");
  });

  it("live: postgresql / start-standby: a killed standby is started again, also while there is no primary", async () => {
    const old = await waitForHealthyPrimary();
    const [standby = ""] = others(old);
    for (const host of [standby, old]) {
      await lab.faults.kill(host, unit);
      cleanUps.push(() => lab.faults.revive(host, unit));
    }
    await console.until((now) => offered(now, "start-standby").length > 0 && offered(now, "start-primary").length > 0);
    expect(summarizeRun(await console.recover("postgresql/start-standby", standby))).toBe("done");
    expect(summarizeRun(await console.recover("postgresql/start-primary", old))).toBe("done");
    expect(primary(await console.until(isHealthy))).toBe(old);
  });

  it("live: postgresql / rewind-to-primary: a diverged old primary is rewound and streams again", async () => {
    const old = await waitForHealthyPrimary();
    await divergeAndKill(old);
    // The WAL would otherwise be salvaged.
    await lab.run(old, `chmod 0 ${data}/pg_wal/0*`);
    const [heir = ""] = await listCandidates();
    expect(summarizeRun(await console.recover("postgresql/failover", heir))).toBe("done");
    await lab.run(old, `chmod 600 ${data}/pg_wal/0*`);
    await sql(heir, "create table after_the_cut as select 2 as two");
    await recordCase("old-primary-stopped", "A primary that had written alone was killed; a standby was promoted.");
    const run = await console.recover("postgresql/rewind-to-primary", old);
    expect(summarizeRun(run)).toBe("done");
    expect(run.steps.map(({ output }) => output).join("\n")).toContain("Done!");
    expect(await sql(old, "select to_regclass('lost_in_the_cut') is null, two from after_the_cut")).toBe("t|2\n");
  });

  it("live: postgresql / rewind-to-primary: a failed rewind is not mistaken for an earlier successful one", async () => {
    const first = await waitForHealthyPrimary();
    const [standby = ""] = others(first);
    const stop = async (): Promise<unknown> => {
      await lab.run(standby, `systemctl stop ${unit}`);
      return console.until(has("postgresql/ServerStopped"));
    };
    await stop();
    expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", standby))).toBe("done");
    await stop();
    // The plan tries the login and the other needs of pg_rewind, so the program itself has to fail.
    const program = "/usr/lib/postgresql/15/bin/pg_rewind";
    await lab.run(standby, `mv ${program} ${program}-aside; cp /bin/false ${program}`);
    cleanUps.push(() => lab.attempt(standby, `systemctl start ${unit}`));
    cleanUps.push(() => lab.attempt(standby, `mv ${program}-aside ${program}`));
    const failed = await console.recover("postgresql/rewind-to-primary", standby);
    await lab.run(standby, `mv ${program}-aside ${program}`);
    expect([failed.state, failed.steps.map(({ state }) => state)]).toEqual(["failed", ["kept", "broken", "skipped"]]);
    expect(summarizeRun(await console.recover("postgresql/rewind-to-primary", standby))).toBe("done");
  });
}
