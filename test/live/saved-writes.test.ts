import { expect, it } from "vitest";
import { assessRunLoss } from "../../contract/logic/data-loss";
import { findSavedWrites } from "../../contract/logic/saved-writes";
import type { RunRecord } from "../../contract/model/recovery";
import { listAvailableTargets, summarizeRun } from "../../tools/lab/console";
import { checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { startDedicatedCluster } from "./own-cluster";

const bin = "/usr/lib/postgresql/15/bin";
const patiently = { timeout: 120_000, interval: 500 };
const sql = (lab: Lab, host: string, statement: string) =>
  lab.run(host, `cd / && runuser -u postgres -- psql -qAtX -c "${statement}"`);

/** Follows docs/restore.md, "Writes that only an old primary had". */
const querySavedRows = (lab: Lab, run: RunRecord, statement: string) =>
  lab.run(
    run.target,
    `cd / && runuser -u postgres -- sh -es <<'END'
    cd "$(mktemp -d -p ~)" && tar -xzf ${findSavedWrites([run], run.target).facts.path}
    mkdir pg_replslot
    echo 'local all all trust' >pg_hba.conf
    printf '%s\\n' "listen_addresses = ''" "unix_socket_directories = '$PWD'" 'autovacuum = off' \\
      'max_logical_replication_workers = 0' 'max_prepared_transactions = 1000' >postgresql.conf
    ${bin}/pg_ctl -s -D . -l log start || cat log
    psql -h "$PWD" -qAtXc "${statement}"
    ${bin}/pg_ctl -s -D . stop -m immediate && rm -r "$PWD"
END`,
  );

it.skipIf(checkLabRequirements("postgresql") !== null)(
  "live: postgresql / rewind-to-primary: saves the rows of a crashed primary and of the standby that followed it",
  { timeout: 360_000 },
  async () => {
    const { lab, console } = await startDedicatedCluster("postgresql");
    await sql(lab, "p1", "alter role replicator superuser");
    await expect.poll(() => sql(lab, "p2", "select count(*) from pg_user where usesuper"), patiently).toBe("2\n");
    await lab.run("p2", `runuser -u postgres -- ${bin}/pg_ctl promote -w -D /var/lib/postgresql/15/main`);
    await sql(lab, "p1", "create table unsent as select generate_series(1, 500) as id");
    await expect.poll(() => sql(lab, "p3", "select to_regclass('unsent')"), patiently).toBe("unsent\n");
    await lab.faults.kill("p1", "postgresql@15-main");
    await console.until((now) => listAvailableTargets(now, "postgresql/rewind-to-primary").length === 2);

    const saved = await console.recover("postgresql/save-lost-commits", "p1");
    const runs = [];
    for (const member of ["p1", "p3"]) {
      const run = await console.recover("postgresql/rewind-to-primary", member);
      expect([summarizeRun(run), assessRunLoss(run).answer]).toEqual(["done", "lost"]);
      expect(await sql(lab, member, "select to_regclass('unsent') is null")).toBe("t\n");
      expect(await querySavedRows(lab, run, "select count(*) from unsent")).toBe("500\n");
      runs.push(run);
    }
    expect(findSavedWrites(runs, "p1")).toEqual(findSavedWrites([saved], "p1"));
  },
);

it.skipIf(checkLabRequirements("patroni") !== null)(
  "live: patroni / reinitialize: saves the rows of a former leader that Patroni could not rewind",
  { timeout: 360_000 },
  async () => {
    const { lab, console } = await startDedicatedCluster("patroni");
    const { members } = await console.until((now) => listAvailableTargets(now, "patroni/switchover").length === 2);
    const old = members.find(({ role }) => role.value === "patroni/role.leader").member;
    await lab.run(old, `curl -sf -XPATCH -d '{"postgresql": {"use_pg_rewind": false}}' 127.0.0.1:8008/config`);
    await lab.run(
      old,
      `kill -STOP ${(await sql(lab, old, "select pid from pg_stat_replication")).replaceAll("\n", " ")}`,
    );
    await sql(lab, old, "create table unsent as select generate_series(1, 500) as id");
    await lab.faults.kill(old, "patroni");
    await console.until((now) => now.members.some(({ role }) => role.value === "patroni/role.leader"), 90_000);
    await lab.faults.revive(old, "patroni");
    await console.until((now) => listAvailableTargets(now, "patroni/reinitialize").includes(old), 120_000);

    const run = await console.recover("patroni/reinitialize", old);
    expect([summarizeRun(run), assessRunLoss(run).answer]).toEqual(["done", "lost"]);
    expect(await sql(lab, old, "select to_regclass('unsent') is null")).toBe("t\n");
    expect(await querySavedRows(lab, run, "select count(*) from unsent")).toBe("500\n");
  },
);

it.skipIf(checkLabRequirements("redis-replication") !== null)(
  "live: redis-replication / rejoin: reports and saves the keys of a fenced master whose successor has deleted a key",
  { timeout: 360_000 },
  async () => {
    const { lab, console, untilOffered } = await startDedicatedCluster("redis-replication");
    const old = (await console.read()).members.find(({ node }) => node === "g1").member;
    await lab.run("g1", "printf 'SET shared 1\\nSET deleted 1\\nWAIT 2 30000\\n' | redis-cli");
    await lab.run("g2", "redis-cli replicaof no one && redis-cli del deleted");
    await lab.run("g3", `redis-cli replicaof ${lab.hosts[1].address} 6379`);
    await lab.run("g1", "redis-cli set only-in-memory 1");
    await untilOffered("fence");
    expect(summarizeRun(await console.recover("redis-replication/fence", old))).toBe("done");
    const findStranded = async () => (await console.read()).findings.find(({ code }) => code === "team/StrandedWrites");
    await expect.poll(findStranded, patiently).toMatchObject({ level: "degraded", facts: { lostCount: 2 } });

    const run = await console.recover("redis-replication/rejoin", old);
    expect([summarizeRun(run), run.risk]).toEqual(["done", "R3"]);
    expect(await lab.run("g1", "redis-cli exists only-in-memory")).toBe("0\n");
    await lab.run("g1", `zgrep -q only-in-memory ${findSavedWrites([run], old).facts.path}`);
  },
);
