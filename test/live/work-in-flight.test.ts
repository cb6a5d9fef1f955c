import { describe, expect, it } from "vitest";
import { leadsTo } from "../../contract/logic/consequences";
import { listAvailableTargets } from "../../tools/lab/console";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { readWarnings } from "./causes/plans";
import { mysql8, startRecoveryCluster } from "./mysql/recovery-cluster";
import { startDedicatedCluster } from "./own-cluster";

const why = checkLabRequirements();
const patiently = { timeout: 60_000, interval: 2_000 };

async function listEndedWork(app, action: string, target: string): Promise<string> {
  const ended = (await readWarnings(app, action, target)).filter((one) => leadsTo(one, "work-ended now"));
  return ended.map(({ facts }) => `${facts.member}: ${facts.name ?? facts.names ?? JSON.stringify(facts)}`).join("; ");
}

describe.skipIf(why !== null)(`The work that a plan would end ${why ?? ""}`, () => {
  it("live: redis-replication / work-in-flight: a requested save and a download, but no routine save", async () => {
    const { lab, console: app } = await startDedicatedCluster("redis-replication");
    const listForRestart = () => listEndedWork(app, "redis-replication/restart-server", "g3");
    const isSaving = async () =>
      (await lab.run("g3", "redis-cli info persistence")).includes("rdb_bgsave_in_progress:1");
    // This signal ends a save without counting as its failure.
    const endSave = async () => {
      await lab.run(
        "g3",
        "p=$(redis-cli info server | grep -oP 'process_id:\\K\\d+'); kill -USR1 $(cat /proc/$p/task/$p/children)",
      );
      await expect.poll(isSaving, patiently).toBe(false);
    };
    await lab.run("g1", "{ seq 1000 | sed 's/.*/set key& x/'; echo wait 2 10000; } | redis-cli");
    await lab.run("g3", "redis-cli config set rdb-key-save-delay 500000 save '1 1'");
    await expect.poll(isSaving, patiently).toBe(true);
    expect(await listForRestart()).toBe("");
    await lab.run("g3", "redis-cli config set save '36000 1'");
    await endSave();

    const reviewed = await app.plan("redis-replication/restart-server", "g3");
    await lab.run("g3", "redis-cli bgsave");
    await expect(app.approve(reviewed)).rejects.toThrow(/backup.started|backup has started/);
    expect(await listForRestart()).toBe("g3: BGSAVE");
    await endSave();

    await lab.run("g3", "systemd-run -q redis-cli --rdb /var/tmp/copy.rdb");
    await expect
      .poll(() => listEndedWork(app, "redis-replication/switchover", "g2"), patiently)
      .toMatch(/^g3: redis-cli --rdb/);
  });

  it("live: mysql / work-in-flight: a dump of a replica", async () => {
    const { lab, console: app, sql } = await startRecoveryCluster(mysql8);
    const [, successor, replica] = mysql8.hosts;
    expect(await listEndedWork(app, "mysql/restart-server", replica)).toBe("");
    await sql(
      mysql8.hosts[0],
      `CREATE TABLE lab.wide (id serial, body mediumtext)${"; INSERT INTO lab.wide (body) VALUES (REPEAT('x', 500000))".repeat(8)}`,
    );
    await expect.poll(() => sql(replica, "SELECT COUNT(*) FROM lab.wide"), patiently).toBe("8");
    await lab.run(
      replica,
      "setsid sh -c 'mysqldump --single-transaction --skip-lock-tables lab | sleep 900' >/dev/null 2>&1 &",
    );
    await expect
      .poll(() => listEndedWork(app, "mysql/restart-server", replica), patiently)
      .toBe(`${replica}: mysqldump, root@localhost`);
    expect(await listEndedWork(app, "mysql/switchover", successor)).toBe("");
  });

  it("live: etcd / work-in-flight: a snapshot that is being saved", async () => {
    const { lab, console: app } = await startDedicatedCluster("etcd");
    const list = () => listEndedWork(app, "etcd/rolling-restart", "all");
    await lab.run(
      "e2",
      "for n in 1 2 3 4 5 6 7 8 9 10 11 12; do head -c 900000 /dev/zero | tr '\\0' x | ETCDCTL_API=3 etcdctl put big$n; done",
    );
    await lab.run("e2", "ETCDCTL_API=3 etcdctl snapshot save /var/tmp/done");
    expect(await list()).toBe("");
    // etcdctl writes to this name first, and stalls on a pipe that nobody reads.
    await lab.run(
      "e2",
      "cd /var/tmp; mkfifo slow.part; ETCDCTL_API=3 setsid etcdctl snapshot save slow 3<>slow.part >/dev/null 2>&1 &",
    );
    await expect.poll(list, patiently).toBe("e2: etcdctl snapshot save");
  });

  it("live: patroni / work-in-flight: a backup of the replica that would be restarted or promoted", async () => {
    const { lab, console: app, untilOffered } = await startDedicatedCluster("patroni");
    const [replica, other] = listAvailableTargets(await untilOffered("switchover"), "patroni/switchover");
    expect(await listEndedWork(app, "patroni/switchover", replica)).toBe("");
    await lab.run(
      replica,
      `systemd-run -q --uid postgres psql -c "SELECT pg_backup_start('night', true), pg_sleep(900)"`,
    );
    for (const action of ["patroni/switchover", "patroni/restart-server"])
      await expect.poll(() => listEndedWork(app, action, replica), patiently).toBe(`${replica}: psql, postgres`);
    expect(await listEndedWork(app, "patroni/switchover", other)).toBe("");
  });
});
