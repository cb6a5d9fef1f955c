import { afterEach, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { checkLabRequirements } from "../../../tools/lab/start-lab";
import { listRemains, queryCopy, runAsPostgres, summarize, useCluster } from "./support";

const why = checkLabRequirements("postgresql-backups");
const latest = { kind: "latest" };
const patient = { timeout: 120_000, interval: 500 };

/** Each of these would reach production from a copy that was simply started. */
const plantTraps = `createdb shop; createdb feed; mkdir ~/space; psql -q <<SQL
create table beat (n int);
create tablespace space location '/var/lib/postgresql/space';
create table spaced tablespace space as select 1 n;
create extension postgres_fdw;
create server production foreign data wrapper postgres_fdw options (host '/run/postgresql', dbname 'shop');
create user mapping for public server production;
create foreign table remote (n int) server production options (table_name 'beat');
select pg_create_physical_replication_slot('idle', true);
create subscription feed connection 'host=/run/postgresql dbname=feed' publication feed with (connect = false, slot_name = 'idle');
begin; insert into beat values (0); prepare transaction 'open';
SQL
archive; pgbackrest --stanza=main backup; pg_basebackup -c fast -X none -R -D base-1 -T ~/space=/mnt/shared/space
mkdir dumps; pg_dumpall --clean >dumps/all.sql; psql -qc 'insert into spaced values (2)'; archive
rm -r base-1/pg_wal; ln -s ~/15/main/pg_wal base-1/; ln -s ~/15/main base-1/live; cp ~/15/main/postmaster.pid base-1/
echo "data_directory = '/var/lib/postgresql/15/main'
primary_slot_name = idle
archive_mode = always
archive_command = 'cp %p /mnt/shared/wal/%f'
recovery_end_command = 'rm /mnt/shared/wal/*'" | tee base-1/postgresql.conf >>base-1/postgresql.auto.conf
printf '1\\t%s\\tstray\\n' $(sed -n 's/.*"End-LSN": "\\(.*\\)".*/\\1/p' base-1/backup_manifest) >wal/00000002.history`;

const readProduction = `psql -Atc 'table beat' -c 'table spaced' -c 'select pg_postmaster_start_time()' -c 'select gid from pg_prepared_xacts' \
 -c "select slot_name, active, restart_lsn from pg_replication_slots where slot_name = 'idle'"
find . -printf '%p %s %T@\\n' | sort | md5sum; find ~/space | sort`;

describe.skipIf(why !== null)(`A copy beside PostgreSQL ${why ?? ""}`, { timeout: 300_000 }, () => {
  const site = useCluster("postgresql-backups", "postgresql");
  const run = (script, host) => runAsPostgres(site, script, host);
  const onPrimary = { node: "p1", source: "wal-archive" };
  let production;

  /** Runs `script` before each call of a program on p1, until the test ends. */
  async function intercept(program, script) {
    const path = (
      await site.lab.run("p1", `PATH=/usr/lib/postgresql/15/bin:$PATH; readlink -f $(command -v ${program})`)
    ).trim();
    await site.lab.run(
      "p1",
      `mv ${path} ${path}.real; cat >${path} <<'END'\n#!/bin/bash\n${script}\nexec -a ${program} ${path}.real "$@"\nEND\nchmod 755 ${path}`,
    );
    onTestFinished(() => site.lab.run("p1", `mv ${path}.real ${path}`));
  }

  beforeAll(async () => {
    await run("mkdir ~/space", "p2");
    // With the lab's limit, a checkpoint would invalidate the idle slot after this file's own WAL switches.
    await run("psql postgres -c 'alter system set max_slot_wal_keep_size = -1' -c 'select pg_reload_conf()'");
    await run(plantTraps);
    await site.lab.run(
      "p1",
      "printf 'delta=y\\nlink-all=y\\ntablespace-map=space=/var/lib/postgresql/space\\nrecovery-option=primary_slot_name=idle\\n' >>/etc/pgbackrest.conf",
    );
    await site.addSource({ tool: "pgbackrest", node: "p1", location: "main", account: "postgres" });
    await site.addSource({
      tool: "wal-archive",
      node: "p1",
      location: "/mnt/shared/wal",
      baseBackups: "/mnt/shared/base-*",
      account: "postgres",
    });
    await site.addSource({ tool: "dump", node: "p1", location: "/mnt/shared/dumps" });
    production = await run(readProduction);
  }, 300_000);

  afterEach(async () => {
    expect(await run(readProduction)).toBe(production);
    await expect.poll(() => listRemains(site, "p1"), { timeout: 10_000 }).toBe("");
  }, 60_000);

  it.each(["pgbackrest", "wal-archive", "dump"])("keeps a copy from %s away from production", async (source) => {
    const copy = await site.copy({ node: "p1", source }, { kind: "latest", table: "spaced" });
    const attempt = (sql) => queryCopy(site, copy, `-Atc "${sql}" 2>&1; true`);
    expect.soft(await attempt("select count(*) from spaced")).toBe(source === "dump" ? "1" : "2");
    await queryCopy(
      site,
      copy,
      "-c 'delete from spaced' -c 'alter subscription feed enable' -c 'select pg_switch_wal()' -c checkpoint",
    );
    expect.soft(await attempt("insert into remote values (9)")).toContain("No such file");
    const byAddress = `alter server production options (set host '${site.lab.host("p1").address}'); table remote`;
    expect.soft(await attempt(byAddress)).toContain("Network is unreachable");
    expect.soft(await attempt("copy beat to '/mnt/shared/wal/export'")).toContain("Read-only file system");
    expect.soft(await attempt("select count(*) from pg_ls_dir('/var/lib/postgresql/15/main')")).toBe("0");
    await site.remove(copy);
  });

  it("is no member, blocks no recovery, and expires without Evenkeel", async () => {
    const copy = await site.copy(onPrimary, latest);
    const { clusters, problems } = await site.console.discover("p1");
    expect({ sizes: clusters.map(({ members }) => members.length), problems }).toEqual({ sizes: [2], problems: [] });
    expect(await site.console.ask("recovery:runs", { clusterId: site.clusterId })).toEqual([]);
    await site.console.ask("restore:keep", { clusterId: site.clusterId, copyId: copy.copyId, keepMs: 3_000 });
    await site.console.restart();
    await expect.poll(() => listRemains(site, "p1"), patient).toBe("");
    expect(summarize(await site.follow(copy))).toMatch(/^removed restore\/problem.expired/);
  });

  it.each([
    ["unshare", 'set -- "${@/#--net/--ipc}"', "isolation"],
    ["unshare", "echo not permitted >&2; exit 1", "isolation"],
    ["mount", "[[ $* != *remount*/mnt/shared ]] || exit 0", "writable"],
  ])("refuses the plan if %s does not isolate: %s", async (program, script, problem) => {
    await intercept(program, script);
    expect(await site.listRefusals(onPrimary)).toEqual([`restore/problem.${problem}`]);
  });

  it("refuses a directory that production uses", async () => {
    for (const directory of ["/var/lib/postgresql/15/main/base", "/mnt/shared/wal"])
      expect(await site.listRefusals({ ...onPrimary, directory })).toEqual(["restore/problem.used-directory"]);
  });

  it("cleans up if the unit does not start", async () => {
    await intercept("systemd-run", "exit 1");
    await expect(site.test(onPrimary)).rejects.toThrow("problem.not-started");
  });

  it.each([
    ["cp", "wal-archive"],
    ["postgres", "wal-archive"],
    ["pgbackrest", "pgbackrest"],
    ["psql", "dump"],
  ])("cleans up if %s fails for %s", async (program, source) => {
    await intercept(
      program,
      "[[ $PWD != *evenkeel-copy* || $1 = --version ]] || { echo 'ERROR: injected' >&2; exit 3; }",
    );
    expect(summarize(await site.test({ node: "p1", source }))).toMatch(/^not-run restore\/problem.error/);
  });

  it("can be cancelled or killed during the replay", async () => {
    await intercept("gzip", "[[ $PWD != *evenkeel-copy* ]] || { touch stalled; sleep 600; }");
    for (const end of [
      site.remove,
      ({ copyId }) => site.lab.run("p1", `systemctl kill --kill-who=main -s KILL evenkeel-copy-${copyId}`),
    ]) {
      const test = await site.start(onPrimary, { kind: "test" });
      await site.lab.run(
        "p1",
        "timeout 60 sh -c 'until [ -e /var/tmp/evenkeel-copy-*/work/stalled ]; do sleep 0.2; done'",
      );
      await end(test);
      expect(summarize(await site.follow(test))).toMatch(/^not-run restore\/problem.(cancelled|stopped)/);
    }
  });

  it("stops at the reserve of its disk, and then refuses to start", async () => {
    await site.lab.run("p1", "mkdir /srv/small; mount -t tmpfs -o size=250m small /srv/small");
    onTestFinished(() => site.lab.run("p1", "umount /srv/small"));
    const place = { ...onPrimary, directory: "/srv/small" };
    const copy = await site.copy(place, latest);
    await site.lab.run("p1", "fallocate -l $(($(stat -f -c '%a * %S' /srv/small) - 20000000)) /srv/small/other");
    expect(summarize(await site.follow(copy))).toMatch(/^removed restore\/problem.reserve/);
    expect(await site.lab.run("p1", "ls /srv/small")).toBe("other\n");
    expect(await site.listRefusals(place)).toEqual(["restore/no-space"]);
  });

  it("is removed by the next boot after a power failure", async () => {
    const copy = await site.copy({ node: "p2", source: "pgbackrest" }, latest);
    await site.lab.faults.switchOff("p2");
    await site.lab.faults.switchOn("p2");
    await expect.poll(() => listRemains(site, "p2"), patient).toBe("");
    expect(summarize(await site.follow(copy))).toMatch(/^removed restore\/problem.rebooted/);
  });

  it("does not replay a later tablespace into production's path", async () => {
    await run("mkdir ~/later", "p2");
    await run(`mkdir ~/later; psql -qc "create tablespace later location '/var/lib/postgresql/later'"; archive`);
    production = await run(readProduction);
    expect(summarize(await site.test(onPrimary))).toMatch(/^not-run restore\/problem.new-tablespace/);
  });

  it("does not take a link to a live tablespace for its backup", async () => {
    await run("ln -sfn ~/space base-1/pg_tblspc/*");
    production = await run(readProduction);
    expect(summarize(await site.test(onPrimary))).toMatch(/^failed restore\/problem.live-link/);
  });
});
