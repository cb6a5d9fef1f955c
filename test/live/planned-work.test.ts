import { describe, expect, it, vi } from "vitest";
import type { Assessment } from "../../contract/model/assessment";
import type { RunRecord } from "../../contract/model/recovery";
import { password, drillTargets } from "../../tools/drill/targets";
import { checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { summarizeRun, listAvailableTargets, type LabConsole } from "../../tools/lab/console";
import { startDedicatedCluster, listInvocationIds } from "./own-cluster";
import { writeMany } from "./redis-writer";

const why = checkLabRequirements();
const turnsOf = ({ steps }: RunRecord): readonly string[] => [...new Set(steps.map(({ step }) => step.turnOf ?? ""))];
const inRole = ({ members }: Assessment, wanted: string): readonly string[] =>
  members
    .filter(({ role }) => role.state === "known" && String(role.value).endsWith(`.${wanted}`))
    .map(({ member }) => member);
const postgres = { password, prepare: async (lab: Lab) => drillTargets["postgresql"]?.prepare(lab) };
const sql = (lab: Lab, host: string, text: string): Promise<string> =>
  lab.run(host, `cd / && runuser -u postgres -- psql -qAtX -v ON_ERROR_STOP=1 <<'END'\n${text}\nEND`);

/** Runs the action and expects that it restarted each of these units. */
async function expectRollingRestart(lab: Lab, console: LabConsole, units: string, action: string): Promise<RunRecord> {
  const before = await listInvocationIds(lab, units);
  const run = await console.recover(action, "all");
  expect(summarizeRun(run)).toBe("done");
  expect(new Set([...before, ...(await listInvocationIds(lab, units))]).size).toBe(2 * turnsOf(run).length);
  return run;
}

describe.skipIf(why !== null)(`Planned work on the lab ${why ?? ""}`, { timeout: 400_000 }, () => {
  it("live: postgresql / rolling-restart: restarts every server, the primary last and without changing its role", async () => {
    const { lab, console, untilOffered } = await startDedicatedCluster("postgresql", postgres);
    await untilOffered("rolling-restart");
    const run = await expectRollingRestart(lab, console, "postgresql@15-main", "postgresql/rolling-restart");
    expect([turnsOf(run), inRole(await console.read(), "primary")]).toEqual([["p2", "p3", "p1"], ["p1"]]);
    await lab.faults.kill("p3", "postgresql@15-main");
    expect(await console.plan("postgresql/rolling-restart", "all")).toMatchObject({ state: "refused" });
  });

  it("live: postgresql / impact-predicted: the failover has the predicted new primary and data loss, also with cascading replication", async () => {
    const { lab, console, untilOffered } = await startDedicatedCluster("postgresql", postgres);
    const link = (await sql(lab, "p3", "show primary_conninfo"))
      .trim()
      .replace(/host=\S+/, `host=${lab.host("p2").address}`);
    await sql(
      lab,
      "p3",
      `alter system set primary_conninfo = $$${link}$$; alter system set primary_slot_name = ''; select pg_reload_conf();`,
    );
    await expect
      .poll(() => sql(lab, "p2", "select state from pg_stat_replication"), { timeout: 60_000 })
      .toBe("streaming\n");
    await sql(lab, "p1", "insert into drill select generate_series(1, 500)");
    const { ifGone } = await console.until(
      (now) => now.ifGone[0]?.notes?.[0]?.code === "postgresql/gone.caught-up",
      30_000,
    );
    expect(ifGone[0]?.outcome.facts).toEqual({ heir: "p2" });
    await lab.faults.kill("p1", "postgresql@15-main");
    expect(listAvailableTargets(await untilOffered("failover"), "postgresql/failover")[0]).toBe("p2");
    expect(summarizeRun(await console.recover("postgresql/failover", "p2"))).toBe("done");
    expect(await sql(lab, "p2", "select count(*) from drill")).toBe("500\n");
  });

  it("live: postgresql / impact-predicted: standbys that stopped receiving WAL lose the predicted number of bytes", async () => {
    const { lab, console, untilOffered } = await startDedicatedCluster("postgresql", postgres);
    const written = async (): Promise<number> => Number(await sql(lab, "p1", "select pg_current_wal_lsn() - '0/0'"));
    await untilOffered("switchover");
    await lab.run("p1", "pkill -STOP -f '^postgres: .*walsender'");
    await sql(lab, "p1", "insert into drill select generate_series(1, 5000)");
    // A primary writes a little WAL even when it is idle.
    const [least, { ifGone }, most] = [await written(), await console.read(), await written()];
    const successor = String(ifGone[0]?.outcome.facts["heir"]);
    const predictedBytes = Number(ifGone[0]?.notes?.[0]?.facts["bytes"]);
    await lab.faults.kill("p1", "postgresql@15-main");
    // The prediction is for a lost disk, from which no WAL can be salvaged.
    await lab.run("p1", "chmod 0 /var/lib/postgresql/15/main/pg_wal/0*");
    expect(listAvailableTargets(await untilOffered("failover"), "postgresql/failover")[0]).toBe(successor);
    expect(summarizeRun(await console.recover("postgresql/failover", successor))).toBe("done");
    const fork = "split_part(pg_read_file('pg_wal/00000002.history'), E'\\t', 2)::pg_lsn - '0/0'";
    const keptBytes = Number(await sql(lab, successor, `select ${fork}`));
    expect(await sql(lab, successor, "select count(*) from drill")).toBe("0\n");
    expect(predictedBytes).toBeGreaterThanOrEqual(least - keptBytes);
    expect(predictedBytes).toBeLessThanOrEqual(most - keptBytes);
  });

  it("live: postgresql / by-itself: a killed primary is replaced automatically, but not while its standbys lag far behind", async () => {
    const { lab, console, untilOffered } = await startDedicatedCluster("postgresql", { ...postgres, watch: true });
    const { clusterId } = await untilOffered("switchover");
    const runs = (): Promise<readonly RunRecord[]> => console.ask("recovery:runs", { clusterId });
    const heldBy = async (): Promise<string | undefined> =>
      (await console.ask("automatic:read", { clusterId })).upcoming?.heldBy?.code;
    const lossBytes = ({ ifGone }: Assessment): number => ifGone[0]?.lossBytes ?? NaN;
    await console.ask("automatic:allow", { clusterId, kind: "fail-over", mode: "on" });
    await lab.run("p1", "pkill -STOP -f '^postgres: .*walsender'");
    await sql(lab, "p1", "insert into drill select generate_series(1, 400000); checkpoint");
    const isFarBehind = (now: Assessment): boolean => lossBytes(now) > 2 ** 24 || now.ifGone[0]?.level === "critical";
    const { cycle } = await console.until(isFarBehind);
    await console.until((now) => now.cycle > cycle + 1 && isFarBehind(now));
    await lab.faults.kill("p1", "postgresql@15-main");
    await console.until(async () => (await heldBy()) === "recovery/held.loss-unknown");
    const [target = ""] = listAvailableTargets(await untilOffered("failover"), "postgresql/failover");
    const answer = JSON.stringify(await console.plan("postgresql/failover", target));
    expect([answer.includes("safety/salvage."), await runs()]).toEqual([true, []]);

    await lab.faults.revive("p1", "postgresql@15-main");
    await console.until(
      (now) => lossBytes(now) === 0 && listAvailableTargets(now, "postgresql/switchover").length === 2,
    );
    await lab.faults.kill("p1", "postgresql@15-main");
    await console.until(async () => (await runs()).length > 0, 240_000);
    const run = await console.ended((await runs())[0]?.runId ?? "");
    expect([run.action, run.isAutomatic, summarizeRun(run)]).toEqual(["postgresql/failover", true, "done"]);
    expect(await sql(lab, run.target, "select count(*), pg_is_in_recovery() from drill")).toBe("400000|f\n");
  });

  it("live: patroni / fence-old-leader: a frozen, replaced leader is fenced automatically, and none of its processes remain", async () => {
    const { lab, console, untilOffered } = await startDedicatedCluster("patroni", { watch: true });
    const before = await untilOffered("rolling-restart-patroni");
    const [{ clusterId }, [old = ""]] = [before, inRole(before, "leader")];
    expect(JSON.stringify(before.ifGone)).toMatch(/patroni\/gone\.(no-watchdog|watchdog-unseen)/);
    await console.ask("automatic:allow", { clusterId, kind: "fence", mode: "on" });
    await lab.faults.hang(old, "patroni");
    const runs = (): Promise<readonly RunRecord[]> => console.ask("recovery:runs", { clusterId });
    await console.until(async () => (await runs()).length > 0, 180_000);
    const run = await console.ended((await runs())[0]?.runId ?? "");
    expect([run.action, run.target, summarizeRun(run)]).toEqual(["patroni/fence-old-leader", old, "done"]);
    expect((await lab.attempt(old, "pgrep -lx 'postgres|patroni'")).stdout).toBe("");
    const back = await console.recover("patroni/restart-patroni", old);
    // Autovacuum may have committed something on the old leader.
    const { count } = back.comparisons[0];
    expect([typeof count, back.risk, summarizeRun(back)]).toEqual(["number", count === 0 ? "R2" : "R3", "done"]);
  });

  it("live: patroni / rolling-restart-patroni: restarts each member, the leader last and after a switchover", async () => {
    const { lab, console, untilOffered } = await startDedicatedCluster("patroni");
    const [old] = inRole(await untilOffered("rolling-restart-patroni"), "leader");
    const run = await expectRollingRestart(lab, console, "patroni", "patroni/rolling-restart-patroni");
    expect(turnsOf(run).at(-1)).toBe(old);
    expect(inRole(await console.read(), "replica")).toContain(old);
  });

  it("live: redis-cluster / rolling-restart: restarts every server, each master after a failover, and loses no key", async () => {
    const { lab, console, untilOffered } = await startDedicatedCluster("redis-cluster");
    await writeMany(lab, "r1");
    await untilOffered("rolling-restart");
    const run = await expectRollingRestart(lab, console, "redis-server", "redis-cluster/rolling-restart");
    expect(turnsOf(run)).toEqual(["r4", "r5", "r6", "r1", "r2", "r3"]);
    expect(inRole(await console.read(), "master")).toEqual(["r4", "r5", "r6"]);
    expect(await lab.run("r1", "redis-cli keys '*many*' | wc -l")).toBe("500\n");
  });

  it("live: redis-sentinel / rolling-restart: restarts all members, the master last and as a replica", async () => {
    const { lab, console, untilOffered } = await startDedicatedCluster("redis-sentinel");
    const keptOn = await writeMany(lab, "s1");
    const [old] = inRole(await untilOffered("rolling-restart"), "master");
    const run = await expectRollingRestart(
      lab,
      console,
      "redis-server redis-sentinel",
      "redis-sentinel/rolling-restart",
    );
    expect([turnsOf(run).at(-1), await keptOn("s1")]).toEqual([old, 500]);
  });

  it("live: patroni / take-out: one plan moves the Patroni and etcd leaders off a host, and the original state is restored afterwards", async () => {
    const { lab, console, untilOffered } = await startDedicatedCluster("patroni");
    const [node = ""] = inRole(await untilOffered("switchover"), "leader");
    await console.findAndKeep(node, "etcd");
    if (inRole(await console.read(), "leader")[0] !== node) await console.recover("etcd/move-leader", node);
    const patient = { timeout: 180_000, interval: 1_000 };
    const expectState = (state) =>
      expect.poll(() => console.ask("patch:list", {}), patient).toMatchObject([{ state, problems: [] }]);
    const { planId, fingerprint } = await vi.waitFor(async () => {
      const plan = await console.ask("patch:plan-take-out", { node, forMs: 3_600_000, acceptsOutage: false });
      expect([plan.leftOut, plan.waves[0]?.moves.length]).toEqual([[], 2]);
      return plan;
    }, patient);
    const approval = { planId, fingerprint, reason: "a test" };
    await expect(console.ask("patch:approve", { ...approval, typed: "" })).rejects.toThrow("not-confirmed");
    await console.ask("patch:approve", { ...approval, typed: node });
    await expect(console.ask("patch:approve", { ...approval, typed: node })).rejects.toThrow("plan-gone");
    await expectState("out");
    const [begun] = await console.ask("maintenance:list", undefined);
    expect(begun?.roles.map(({ role }) => role)).toEqual(["patroni/role.leader", "etcd/role.leader"]);
    expect(await lab.run(node, "pgrep -c 'patroni|etcd|postgres' || :")).toBe("0\n");
    await console.ask("patch:return", { node, returnsRoles: true });
    await expectState("done");
    expect([inRole(await console.read(), "leader"), await sql(lab, node, "select pg_is_in_recovery()")]).toEqual([
      [node],
      "f\n",
    ]);
  });
});
