import { expect, it } from "vitest";
import { summarizeRun } from "../../../tools/lab/console";
import { changeSetting, expectChangeAndUndo, listSettingValues } from "../change-setting";
import {
  lab,
  console,
  cleanUps,
  isHealthy,
  inRole,
  leader,
  others,
  getFindingParams,
  waitForHealthyLeader,
  has,
  hasOnly,
  patch,
  recordCase,
  isPromoted,
  warned,
  sql,
  targetsOf,
} from "./cluster";

export function definePlannedWorkScenarios(): void {
  it("live: patroni / switchover: promotes the chosen replica, and all members follow it on a new timeline", async () => {
    const old = await waitForHealthyLeader();
    const [next = "", third = ""] = others(old);
    const run = await console.recover("patroni/switchover", next);
    expect(summarizeRun(run)).toBe("done");
    const seen = await console.until(isHealthy);
    expect(leader(seen)).toBe(next);
    expect([...inRole(seen, "replica")].sort()).toEqual([old, third].sort());
  });

  it("live: patroni / switchover-to-stalled: does not switch over until a replica whose connection has just stalled receives WAL again", async () => {
    const old = await waitForHealthyLeader();
    const [next = ""] = others(old);
    const port = await sql(old, `SELECT client_port FROM pg_stat_replication WHERE application_name = '${next}'`);
    await lab.faults.cutConnection(next, Number(port));
    cleanUps.push(() => lab.faults.healPorts(next));
    const run = await console.recover("patroni/switchover", next);
    expect(run.steps.map(({ state }) => state)).toEqual(["kept", "skipped"]);
    // An idle leader shows no lag, so the run may wait until wal_sender_timeout has ended the connection.
    const senders = await sql(old, `SELECT count(*) FROM pg_stat_replication WHERE client_port = ${Number(port)}`);
    const reasons = ["patroni/replication-stalled", ...(Number(senders) === 0 ? ["patroni/does-not-stream"] : [])];
    expect(reasons).toContain(run.steps[1]?.reason?.code);
    expect(leader(await console.read())).toBe(old);
    await lab.faults.healPorts(next);
    await console.until((now) => isHealthy(now) && targetsOf(now, "patroni/switchover").includes(next), 90_000);
    expect(summarizeRun(await console.recover("patroni/switchover", next))).toBe("done");
  });

  it("live: patroni / leader-changed: a plan made before the leader changed is refused at approval", async () => {
    const old = await waitForHealthyLeader();
    const [next = "", third = ""] = others(old);
    const answer = await console.plan("patroni/switchover", next);
    if (answer.state === "refused") throw new Error(JSON.stringify(answer));
    const asked = JSON.stringify({ leader: old, candidate: third });
    // Patroni refuses the switchover while it considers the candidate to be lagging, so the request is repeated.
    const leads = async (): Promise<boolean> => {
      if (await isPromoted(third)) return true;
      await lab.attempt(old, `curl -s -m 30 -X POST -d '${asked}' 127.0.0.1:8008/switchover`);
      return isPromoted(third);
    };
    await expect.poll(leads, { timeout: 90_000, interval: 1_000 }).toBe(true);
    await console.until((now) => isHealthy(now) && leader(now) === third, 90_000);
    const { planId, fingerprint, confirmation } = answer.plan;
    const typed = confirmation.kind === "type" ? confirmation.text : "";
    await expect(console.ask("recovery:approve", { planId, fingerprint, typed, reason: "a test" })).rejects.toThrow(
      "recovery:approve: refused",
    );
    expect(leader(await console.read())).toBe(third);
  });

  it("live: patroni / G: explains the change of leader from the journal", async () => {
    const { clusterId } = await console.read();
    const logs = () => console.ask("logs:read", { clusterId, mostLines: 3000 });
    await expect
      .poll(async () => (await logs()).lines.map(({ explanation }) => explanation?.code), { timeout: 30_000 })
      .toEqual(expect.arrayContaining(["patroni/log.promoted", "patroni/log.failover-request"]));
    const { sources } = await logs();
    expect(sources.map(({ reason }) => reason)).toEqual([null, null, null]);
    // Following each journal from its cursor yields a new line within Patroni's ten-second loop, and no old lines.
    const after = sources.flatMap(({ cursor }) => cursor ?? []);
    const readAt = Math.min(...after.map((one) => one.readAt));
    const followed = () => console.ask("logs:read", { clusterId, mostLines: 3000, after });
    await expect
      .poll(async () => new Set((await followed()).lines.map(({ member }) => member)).size, { timeout: 30_000 })
      .toBe(3);
    expect((await followed()).lines.filter(({ at }) => (at ?? 0) < readAt - 2_000)).toEqual([]);
  });

  it(
    "live: patroni / pause: reports a paused cluster and the impact, and a recovery resumes it",
    { tags: ["recording"] },
    async () => {
      await waitForHealthyLeader();
      expect(summarizeRun(await console.recover("patroni/pause", "lab"))).toBe("done");
      const seen = await console.until(hasOnly("watch patroni/Paused"));
      expect(seen.tolerances[0]?.tolerates).toBe(0);
      await recordCase("paused", "Patroni was paused.");
      expect(summarizeRun(await console.recover("patroni/resume", "lab"))).toBe("done");
    },
  );

  it("live: patroni / switchover-paused: promotes the chosen replica while Patroni is paused, and Patroni stays paused", async () => {
    const old = await waitForHealthyLeader();
    const [next = ""] = others(old);
    expect(summarizeRun(await console.recover("patroni/pause", "lab"))).toBe("done");
    cleanUps.push(() => patch(next, { pause: null }));
    expect(await warned("patroni/switchover", next)).toContain("patroni/warning.paused-meanwhile");
    expect(summarizeRun(await console.recover("patroni/switchover", next))).toBe("done");
    // The replicas reconnect to the leader within seconds.
    expect(leader(await console.until(hasOnly("watch patroni/Paused")))).toBe(next);
  });

  it("live: patroni / rolling-restart: the server of every member is restarted, the leader's last", async () => {
    const first = await waitForHealthyLeader();
    const run = await console.recover("patroni/rolling-restart", "all");
    expect([summarizeRun(run), run.steps.length, run.steps.at(-1)?.step.node]).toEqual(["done", 3, first]);
    expect(await waitForHealthyLeader()).toBe(first);
  });

  it(
    "live: patroni / synchronous: only a synchronous replica is offered, and it takes over",
    { tags: ["recording"] },
    async () => {
      const old = await waitForHealthyLeader();
      await patch(old, { synchronous_mode: true });
      cleanUps.push(() => patch(old, { synchronous_mode: null }));
      const seen = await console.until(
        (now) => isHealthy(now) && targetsOf(now, "patroni/switchover").length === 1,
        60_000,
      );
      const [next = ""] = targetsOf(seen, "patroni/switchover");
      await recordCase("healthy-synchronous", "Synchronous mode with one synchronous replica.");
      const refused = await console.plan("patroni/switchover", others(old).find((one) => one !== next) ?? "");
      expect(JSON.stringify(refused)).toContain("patroni/is-not-synchronous");
      expect(await warned("patroni/restart-server", next)).toContain("patroni/warning.not-synchronous-meanwhile");
      expect(summarizeRun(await console.recover("patroni/switchover", next))).toBe("done");
    },
  );

  it("live: patroni / synchronous-on: a replica becomes synchronous, and a switchover no longer warns of data loss", async () => {
    const first = await waitForHealthyLeader();
    cleanUps.push(async () => {
      await patch(first, { synchronous_mode: null });
      // The leader notices the change in its next loop. If the mode were enabled again before then, it would appear as
      // on, off and on.
      await console.until((now) => targetsOf(now, "patroni/switchover").length === 2, 60_000);
    });
    const [before = ""] = others(first);
    expect(await warned("patroni/switchover", before)).toContain("patroni/warning.link-may-break");
    expect(summarizeRun(await console.recover("patroni/synchronous-on", "lab"))).toBe("done");
    const [next = ""] = targetsOf(await console.read(), "patroni/switchover");
    expect(await warned("patroni/switchover", next)).not.toContain("patroni/warning.link-may-break");
  });

  it("live: patroni / synchronous-off: commits no longer wait for a replica", async () => {
    const first = await waitForHealthyLeader();
    await patch(first, { synchronous_mode: true });
    cleanUps.push(() => patch(first, { synchronous_mode: null }));
    await console.until((now) => isHealthy(now) && targetsOf(now, "patroni/switchover").length === 1, 60_000);
    expect(summarizeRun(await console.recover("patroni/synchronous-off", "lab"))).toBe("done");
    expect(targetsOf(await console.read(), "patroni/switchover").length).toBe(2);
    expect(await console.plan("patroni/synchronous-off", "lab")).toMatchObject({ state: "refused" });
  });

  it(
    "live: patroni / synchronous-count: reports fewer synchronous replicas than configured, before the last one is lost",
    { tags: ["recording"] },
    async () => {
      const first = await waitForHealthyLeader();
      const [one = ""] = others(first);
      await patch(first, { synchronous_mode: true, synchronous_node_count: 2 });
      cleanUps.push(() => patch(first, { synchronous_mode: null, synchronous_node_count: null }));
      await console.until((now) => isHealthy(now) && targetsOf(now, "patroni/switchover").length === 2, 60_000);
      await lab.run(one, "printf 'tags: {nosync: true}\n' >> /etc/patroni/config.yml; systemctl reload patroni");
      cleanUps.push(() => lab.run(one, "sed -i '/^tags:/d' /etc/patroni/config.yml; systemctl reload patroni"));
      const seen = await console.until(hasOnly("watch patroni/SynchronousTooFew"));
      expect(getFindingParams(seen, "SynchronousTooFew")).toMatchObject({ leader: first, has: 1, wanted: 2 });
      await recordCase(
        "synchronous-too-few",
        "Two synchronous replicas are asked for and one replica is tagged nosync.",
      );
    },
  );

  it("live: patroni / commits-hang: reports commits that wait for a frozen synchronous replica", async () => {
    const first = await waitForHealthyLeader();
    await patch(first, { synchronous_mode: true });
    cleanUps.push(() => patch(first, { synchronous_mode: null }));
    // Patroni may replace its first choice within a few cycles, so the choice must last.
    let [replica, chosenAtMs] = ["", 0];
    await console.until((now) => {
      const targets = isHealthy(now) ? targetsOf(now, "patroni/switchover") : [];
      if (targets.length !== 1 || targets[0] !== replica) [replica, chosenAtMs] = [targets.join(), Date.now()];
      return Date.now() - chosenAtMs >= 5_000;
    }, 60_000);
    await lab.run(replica, "kill -STOP $(pgrep -u postgres -f walreceiver)");
    const resume = () => lab.attempt(replica, "kill -CONT $(pgrep -u postgres -f walreceiver)");
    cleanUps.push(resume);
    await lab.run(first, "systemd-run -qG --uid=postgres psql -qc 'create table waits (id int); drop table waits'");
    const hung = await console.until(has("CommitsWaiting"));
    expect(hung.level).toBe("critical");
    expect(getFindingParams(hung, "CommitsWaiting")).toMatchObject({ member: first, waiting: 1 });
    await resume();
    await console.until(isHealthy);
  });

  it("live: patroni / restart-server: reports a pending restart and performs it through Patroni", async () => {
    const [replica = ""] = others(await waitForHealthyLeader());
    const config = "/etc/patroni/config.yml";
    await lab.run(replica, `sed -i '/shared_buffers/s/16MB/18MB/' ${config} && grep -q 18MB ${config}`);
    await lab.run(replica, "systemctl reload patroni");
    await console.until(hasOnly("watch patroni/PendingRestart"));
    await recordCase("pending-restart", "shared_buffers was changed on one replica.");
    expect(summarizeRun(await console.recover("patroni/restart-server", replica))).toBe("done");
    await console.until(isHealthy);
  });

  it("live: patroni / change-setting: raises and lowers max_connections, and takes back a value that stops a server", async () => {
    await waitForHealthyLeader();
    await expectChangeAndUndo(console, { setting: "max_connections", value: "150" });
    const tooMany = { setting: "max_locks_per_transaction", value: "2000000000" };
    expect((await changeSetting(console, tooMany)).state).toBe("undone");
    expect(await listSettingValues(console, tooMany)).toEqual(["64"]);
    await console.until(isHealthy);
  });
}
