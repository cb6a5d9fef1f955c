import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import {
  cleanUps,
  console as app,
  getFindingParams,
  has,
  lab,
  others,
  sql,
  useCluster,
  waitForHealthyLeader,
} from "../patroni/cluster";
import { runCli } from "../backup-console";
import { awaitCause } from "./await-cause";
import { runRepair } from "./repairs";
import { expectRecovered, listSuggested, readRefusal } from "./plans";

const why = checkLabRequirements();
const data = "/var/lib/postgresql/15/patroni";
const reinitialize = "patroni/reinitialize";

const disconnect = (leader, replica) =>
  sql(leader, `select pg_terminate_backend(pid) from pg_stat_replication where application_name = '${replica}'`);
const expectRefusal = (replica, pattern) =>
  expect.poll(() => readRefusal(app, reinitialize, replica), { timeout: 40_000, interval: 2_000 }).toMatch(pattern);

describe.skipIf(why !== null)(`Causes in Patroni ${why ?? ""}`, { timeout: 240_000 }, () => {
  useCluster("admin");
  let leader = "";
  let replica = "";

  it("live: patroni / A: is discovered", async () => {
    await app.findAndKeep("t1", "patroni");
    leader = await waitForHealthyLeader();
    [replica] = others(leader);
    expect(replica).toBeDefined();
  });

  it("live: patroni / causes: a changed replication password is noticed early, named, and blocks a reinitialize", async () => {
    await sql(leader, "alter role replicator password 'ro:ta\\ted'");
    cleanUps.push(() => sql(leader, "alter role replicator password 'replicator'").then(() => app.restart()));
    await app.restart();
    await app.until(has("ReplicationLoginStale"));
    expect(await readRefusal(app, "patroni/switchover", replica)).toMatch(/fails.promotion.*connection.stale-login/);

    // A replica that keeps streaming does not rewrite its password file, but has loaded the new password.
    const [, streaming] = others(leader);
    const setPassword = (from, to) =>
      lab.run(
        streaming,
        `sed -i 's/password: ${from}/password: ${to}/' /etc/patroni/config.yml; systemctl reload patroni`,
      );
    const listStale = async () => {
      await app.restart();
      const { findings } = await app.read();
      return findings.filter(({ code }) => code === "patroni/ReplicationLoginStale").map(({ facts }) => facts.member);
    };
    await sql(leader, "alter role replicator password 'rotated'");
    await setPassword("replicator", "rotated");
    await expect.poll(listStale, { timeout: 30_000 }).toEqual([replica]);
    await setPassword("rotated", "replicator");
    await expect.poll(listStale, { timeout: 30_000 }).toEqual(others(leader));
    await sql(leader, "alter role replicator password 'ro:ta\\ted'");

    await disconnect(leader, replica);
    await awaitCause(app, "patroni/cause.wrong-password");
    expect(await listSuggested(app)).not.toContain(`${reinitialize} ${replica}`);
    await expectRefusal(replica, /fails.join.*password authentication failed/);

    // Patroni goes on with the password that it has loaded.
    await lab.run(
      replica,
      String.raw`sed -i 's/password: replicator/password: "ro:ta\\\\ted"/' /etc/patroni/config.yml`,
    );
    cleanUps.push(() =>
      lab.run(
        replica,
        `sed -i 's/password: "ro.*"/password: replicator/' /etc/patroni/config.yml; systemctl reload patroni`,
      ),
    );
    await expectRefusal(replica, /fails.join/);
    await lab.run(replica, "systemctl reload patroni");
    await expectRefusal(replica, /^\[\]$/);
  });

  it("live: patroni / reinitialize: is refused without pg_basebackup, and without room", async () => {
    const program = "/usr/lib/postgresql/15/bin/pg_basebackup";
    await lab.run(replica, `chmod -x ${program}`);
    await expectRefusal(replica, /refill.no-program/);
    await lab.run(replica, `chmod +x ${program}`);

    await sql(leader, "create unlogged table large as select repeat('x', 1000) from generate_series(1, 150000)");
    cleanUps.push(
      () => sql(leader, "drop table large"),
      () => lab.run(replica, "rm /var/lib/postgresql/filler"),
    );
    await lab.run(
      replica,
      "cd /var/lib/postgresql; fallocate -l $(($(df -Pk . | awk 'NR == 2 { print $4 }') - 40000))K filler",
    );
    await expectRefusal(replica, /refill.no-space/);
  });

  it("live: patroni / end-session: ends the head of a lock queue, and cancels another client's long statement", async () => {
    await sql(leader, "create table queue (n int)");
    const send = (name, statement) =>
      lab.run(leader, `systemd-run -qG --uid=postgres -E PGAPPNAME=${name} psql -c '${statement}'`);
    const listSleeping = () =>
      sql(leader, "select application_name from pg_stat_activity where wait_event = 'PgSleep' order by 1");
    await send("report", "select count(*), pg_sleep(200) from queue");
    await send("export", "select pg_sleep(200)");
    await expect.poll(listSleeping, { timeout: 20_000, interval: 500 }).toBe("export\nreport\n");
    await send("migration", "alter table queue add m int");
    await send("shop", "insert into queue values (1)");

    const seen = await app.until(has("QueuedBehindLock"));
    await expectRecovered(app, "patroni/end-session", `${getFindingParams(seen, "QueuedBehindLock").pid} (${leader})`);
    expect(await listSleeping()).toBe("export\n");
    await expectRecovered(app, "patroni/cancel-statements", `postgres/export (${leader})`);
    expect(await listSleeping()).toBe("");
  });

  it("live: patroni / causes: another cluster's data, over which Patroni keeps exiting", async () => {
    const initdb = `cd /; runuser -u postgres -- /usr/lib/postgresql/15/bin/initdb -N -D ${data}`;
    await lab.run(replica, `systemctl stop patroni; rm -r ${data}; ${initdb}; systemctl start patroni`);
    cleanUps.push(() =>
      lab.run(replica, `rm -r ${data}.other-cluster; systemctl reset-failed patroni; systemctl start patroni`),
    );
    // A command that polls once must wait for the next exit.
    const { text } = await runCli(lab, app, "status", app.name());
    expect(text).toContain("holds another database cluster");
    await runRepair(lab, await awaitCause(app, "patroni/cause.foreign-data"));
  });
});
