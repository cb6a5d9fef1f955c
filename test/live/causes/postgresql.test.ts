import { describe, expect, it } from "vitest";
import { assessRunLoss } from "../../../contract/logic/data-loss";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { cleanUps, console as app, data, has, isHealthy, lab, sql, unit, useCluster } from "../postgresql/cluster";
import { openBackups } from "../backup-console";
import { awaitCause } from "./await-cause";
import { runRepair } from "./repairs";
import { expectRecovered, listSuggested, readRefusal } from "./plans";

const why = checkLabRequirements();
const rebuild = "postgresql/rebuild-from-primary";
const hba = "/etc/postgresql/15/main/pg_hba.conf";

const reload = (host) => sql(host, "select pg_reload_conf()");
const disconnect = (standby) =>
  sql("p1", `select pg_terminate_backend(pid) from pg_stat_replication where application_name = '${standby}'`);
const switchWal = () => sql("p1", "select txid_current(); select pg_switch_wal()");

async function set(host, name, value) {
  await sql(host, `alter system set ${name} = '${value}'`);
  await reload(host);
}

describe.skipIf(why !== null)(`Causes in PostgreSQL ${why ?? ""}`, { timeout: 240_000 }, () => {
  useCluster();

  it("live: postgresql / A: is discovered", async () => {
    await app.findAndKeep("p1", "postgresql");
    expect((await app.until(isHealthy)).members).toHaveLength(3);
  });

  it("live: postgresql / causes: a changed replication password is noticed while the standbys still stream", async () => {
    await sql("p1", "alter role replicator password 'rotated'");
    cleanUps.push(() => sql("p1", "alter role replicator password 'replicator'").then(() => app.restart()));
    await lab.run("p2", "sed -i 's/replicator$/rotated/' /var/lib/postgresql/.pgpass");
    cleanUps.push(() => lab.run("p2", "sed -i 's/rotated$/replicator/' /var/lib/postgresql/.pgpass"));
    await app.restart();
    const { findings } = await app.until(has("postgresql/ReplicationLoginStale"));
    expect(
      findings.filter(({ code }) => code === "postgresql/ReplicationLoginStale").map(({ facts }) => facts.member),
    ).toEqual(["p3"]);
    const listStale = async (action, target) =>
      JSON.parse(await readRefusal(app, `postgresql/${action}`, target))
        .filter(({ facts }) => facts.connectionCause === "postgresql/connection.stale-login")
        .map(({ facts }) => facts.members);
    expect(await listStale("switchover", "p2")).toEqual(["p3"]);
    expect(await listStale("restart-server", "p3")).toEqual(["p3"]);
    expect(await listStale("restart-server", "p2")).toEqual([]);
  });

  it("live: postgresql / drop-slot: a full disk names the slot, and dropping it frees the WAL", async () => {
    await set("p1", "max_slot_wal_keep_size", "-1");
    cleanUps.push(() => set("p1", "max_slot_wal_keep_size", "96MB"));
    await sql("p1", "select pg_create_physical_replication_slot('forgotten', true)");
    for (let count = 0; count < 16; count += 1) await switchWal();
    await lab.run(
      "p1",
      "cd /var/lib/postgresql; fallocate -l $(($(df -Pk . | awk 'NR == 2 { print $4 }') - 36000))K filler",
    );
    cleanUps.push(() => lab.run("p1", "rm /var/lib/postgresql/filler"));
    expect((await awaitCause(app, "postgresql/cause.wal-of-slot", 90_000)).cause).toContain("forgotten");
    expect(assessRunLoss(await expectRecovered(app, "postgresql/drop-slot", "forgotten")).answer).toBe("none");
    expect(Number.parseInt(await lab.run("p1", `du -sm ${data}/pg_wal`))).toBeLessThan(130);
  });

  it("live: postgresql / causes: a missing pg_hba.conf rule, which also blocks a rebuild", async () => {
    await lab.run("p1", `cp ${hba} /tmp/hba; sed -i '/replication replicator/d' ${hba}`);
    cleanUps.push(() => lab.run("p1", `cat /tmp/hba >${hba}`).then(() => reload("p1")));
    await reload("p1");
    await disconnect("p3");
    const { commands } = await awaitCause(app, "postgresql/cause.no-hba-rule");
    expect(commands).toEqual([
      { node: "p1", place: "elsewhere", text: `host replication replicator ${lab.host("p3").address}/32 md5` },
    ]);
    expect(await listSuggested(app)).not.toContain(`${rebuild} p3`);
    expect(await readRefusal(app, rebuild, "p3")).toMatch(/fails.join.*no pg_hba.conf entry/);
  });

  it("live: postgresql / causes: a standby that does not start, for its port or its directory's mode", async () => {
    await lab.run("p2", `systemctl stop ${unit}; systemd-run -q -u squatter python3 -m http.server --bind :: 5432`);
    cleanUps.push(() => lab.attempt("p2", `systemctl stop squatter; chmod 700 ${data}; systemctl start ${unit}`));
    await lab.run("p2", "until ss -ltn | grep -q :5432; do sleep 0.1; done");
    await lab.attempt("p2", `systemctl start ${unit}`);
    expect((await awaitCause(app, "postgresql/cause.port-taken")).cause).toMatch(/5432.*python3/);

    await lab.attempt("p2", `systemctl stop squatter; chmod 755 ${data}; systemctl start ${unit}`);
    await runRepair(lab, await awaitCause(app, "postgresql/cause.directory-mode"));
    await expectRecovered(app, "postgresql/start-standby", "p2");
  });

  it("live: postgresql / causes: a mistyped setting, which never reaches the logging collector's file", async () => {
    const file = "/etc/postgresql/15/main/postgresql.conf";
    cleanUps.push(() => lab.run("p3", `sed -i /shared_bufers/d ${file}; systemctl start ${unit}`));
    await lab.attempt("p3", `echo 'shared_bufers = 64MB' >>${file}; systemctl restart ${unit}`);
    const { cause, quotes } = await awaitCause(app, "postgresql/cause.file-rejected");
    expect([cause, quotes]).toEqual([expect.stringContaining(file), [expect.stringContaining("shared_bufers")]]);
  });

  it("live: postgresql / causes: a query whose lock holds up replay, ended by the given command", async () => {
    await sql("p1", "create table held as select 1 n");
    await set("p2", "max_standby_streaming_delay", "-1");
    cleanUps.push(() => set("p2", "max_standby_streaming_delay", "30s"));
    await expect.poll(() => sql("p2", "table held").catch(String), { timeout: 20_000 }).toBe("1\n");
    const query = sql("p2", "select pg_sleep(150) from held").catch(String);
    const countSleeping = () => sql("p2", "select count(*) from pg_stat_activity where wait_event = 'PgSleep'");
    await expect.poll(countSleeping, { timeout: 20_000 }).toBe("1\n");
    await sql("p1", "drop table held");
    for (let count = 0; count < 6; count += 1) await switchWal();
    const [command] = (await awaitCause(app, "postgresql/cause.replay-conflict")).commands;
    await sql(command.node, command.text);
    expect(await query).toContain("terminating connection");
  });

  it("live: postgresql / create-slot: creates the slot that a standby asks for", async () => {
    const slot = (await sql("p2", "show primary_slot_name")).trim();
    await set("p2", "primary_slot_name", "missing");
    cleanUps.push(async () => {
      await set("p2", "primary_slot_name", slot);
      await expect
        .poll(() => sql("p1", "select pg_drop_replication_slot('missing')").then(() => true), { timeout: 20_000 })
        .toBe(true);
    });
    await awaitCause(app, "postgresql/cause.slot-missing");
    expect(await listSuggested(app)).toContain("postgresql/create-slot p2");
    await expectRecovered(app, "postgresql/create-slot", "p2");
    expect(await sql("p1", "select active from pg_replication_slots where slot_name = 'missing'")).toBe("t\n");
  });

  it("live: postgresql / resume-replay: resumes a pause on request", async () => {
    await sql("p2", "select pg_wal_replay_pause()");
    await awaitCause(app, "postgresql/cause.paused-on-request");
    expect(await listSuggested(app)).toContain("postgresql/resume-replay p2");
    await expectRecovered(app, "postgresql/resume-replay", "p2");
  });

  it("live: postgresql / causes: used-up connections name the user and the host", async () => {
    await sql("p1", "create role app superuser login password 'app'");
    const client = `sleep 100 2>/dev/null | PGPASSWORD=app setsid /usr/lib/postgresql/15/bin/psql -h ${lab.host("p1").address} -U app postgres`;
    await lab.run("p3", `for n in $(seq 101); do ${client} >/dev/null 2>&1 & echo $! >>/tmp/clients; done`);
    cleanUps.push(() => lab.attempt("p3", "kill $(cat /tmp/clients)"));
    // If the last connection is taken before the first poll, ConnectionsUsedUp explains this finding.
    await app.until(({ findings }) => findings.some(({ code }) => code === "postgresql/ConnectionsNearLimit"));
    await expect.poll(() => sql("p1", "select 1").catch(String), { timeout: 30_000 }).toContain("too many clients");
    await app.restart();
    const { finding, cause, largest } = await awaitCause(app, "postgresql/cause.clients");
    expect(largest.join()).toContain(lab.host("p3").address);
    expect(`${finding} ${cause}`).toContain(`app@${lab.host("p3").address}`);
  });

  it("live: postgresql / causes: a backup timer whose account may not write its directory", async () => {
    await lab.run(
      "p1",
      String.raw`mkdir /srv/dumps; cd /etc/systemd/system
printf '[Service]\nType=oneshot\nUser=postgres\nExecStart=pg_dumpall -f /srv/dumps/all.sql\n' >dump.service
printf '[Timer]\nOnCalendar=daily\nOnActiveSec=1\nAccuracySec=1\n' >dump.timer; systemctl daemon-reload; systemctl start dump.timer
until systemctl -q is-failed dump; do sleep 0.2; done`,
    );
    const { discover, save, summarize } = await openBackups(app);
    await save((await discover()).find(({ tool }) => tool === "dump"));
    expect((await summarize()).dump).toContain("Failed");
    expect((await awaitCause(app, "investigate/cannot-create")).cause).toMatch(/postgres.*\/srv\/dumps is root/);
  });
});
