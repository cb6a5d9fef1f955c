import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { openBackups } from "./backup-console";
import { startDedicatedCluster } from "./own-cluster";

const why = checkLabRequirements("mariadb");

describe.skipIf(why !== null)(`Backups ${why ?? ""}`, { timeout: 300_000 }, () => {
  it("reads mariadb-backup and dumps, and finds those that ended well but cannot be restored", async () => {
    const { lab, console } = await startDedicatedCluster("mysql", { recipe: "mariadb" });
    const run = (script: string): Promise<string> =>
      lab.run("ma1", `set -e; mkdir -p /srv/copies /srv/dumps; cd /srv\n${script}`);
    const { discover, save, summarize } = await openBackups(console);
    await run(`cat >nightly <<'END'
#!/bin/sh
DIR="/srv/copies"
mariadb-backup --backup --user=nobody --password=hunter2 \\
  --target-dir="\${DIR}/$(date +%F)"
END
chmod +x nightly; cd /etc/systemd/system
printf '[Service]\\nType=oneshot\\nExecStart=/srv/nightly\\n' >nightly.service; printf '[Timer]\\nOnCalendar=weekly\\n' >nightly.timer
systemctl start nightly.timer`);
    const source = {
      tool: "mariadb-backup",
      node: "ma1",
      location: "/srv/copies/*",
      account: "root",
      everyMs: 7 * 86_400_000,
    } as const;
    expect.soft(await discover()).toEqual([source]);
    await save(source);
    await save({ tool: "dump", node: "ma1", location: "/srv/dumps" });
    await run(`mariadb -e 'create database kept; create table kept.t (n int primary key)'
      mariadb-backup --backup --target-dir=/srv/copies/0 2>&1
      for n in 1 2; do
        mariadb -e "insert into kept.t values ($n); set global innodb_max_dirty_pages_pct = 0; do sleep(2)"
        mariadb-backup --backup --target-dir=/srv/copies/$n --incremental-basedir=/srv/copies/$((n - 1)) 2>&1
      done
      mariadb-dump --master-data=2 --gtid kept | gzip >dumps/1.sql.gz; touch -d '-1 hour' dumps/1.sql.gz`);
    expect.soft(await summarize()).toEqual({ "mariadb-backup": "usable usable usable", dump: "usable" });
    // The tool writes local times, which were hours off when read as UTC.
    const readAgeMs = async (name: string): Promise<number> => {
      const { backups } = await console.read();
      return Date.now() - (backups?.sources.find(({ source }) => source.name === name)?.reading?.recoveryPointAt ?? 0);
    };
    expect.soft(Math.abs(await readAgeMs("mariadb-backup"))).toBeLessThan(600_000);

    await lab.run(
      "ma2",
      `set -e; mkdir /srv/west; mariadb-backup --backup --target-dir=/srv/west/whole 2>&1; sleep 1
      mariadb-backup --backup --compress --databases=kept --target-dir=/srv/west/partial 2>&1`,
    );
    await save({ tool: "xtrabackup", node: "ma2", location: "/srv/west/*", everyMs: 3_600_000 });
    expect.soft(await summarize()).toMatchObject({ xtrabackup: "unverified usable" });
    expect.soft(await readAgeMs("xtrabackup")).toBeLessThan(600_000);

    await run(
      "rm -r copies/1; mariadb-dump misspelt | gzip >dumps/2.sql.gz; gzip -t dumps/2.sql.gz; touch -d '-5 min' dumps/2.sql.gz",
    );
    expect
      .soft(await summarize())
      .toMatchObject({ "mariadb-backup": "broken usable ChainBroken", dump: "truncated usable Truncated" });
    const prepare = "mariadb-backup --prepare --target-dir=/srv/copies/0";
    expect
      .soft(await run(`${prepare} 2>/dev/null; ${prepare} --incremental-dir=/srv/copies/2 2>&1 || true`))
      .toContain("not to be proper for the target");
    await run("rm -r copies/2; zcat dumps/1.sql.gz | sed 's/0-171-/0-9-/' >dumps/3.sql; touch -d '-2 min' dumps/3.sql");
    expect
      .soft(await summarize())
      .toMatchObject({ "mariadb-backup": "usable", dump: "foreign truncated usable Truncated OtherCluster" });
    await run("truncate -s 20000 copies/0/kept/t.ibd; ! systemctl start nightly.service; rm -rf copies/2*");
    expect.soft(await summarize()).toMatchObject({ "mariadb-backup": "failed truncated NoneUsable Failed Truncated" });
  });

  it.each([
    { engine: "etcd", tool: "etcd-snapshot", node: "e1", command: "ETCDCTL_API=3 etcdctl snapshot save" },
    { engine: "redis-replication", tool: "redis-snapshot", node: "g1", command: "redis-cli --rdb" },
  ] as const)("tells a whole $tool from a damaged one", async ({ engine, tool, node, command }) => {
    const { lab, console } = await startDedicatedCluster(engine);
    const { discover, save, summarize } = await openBackups(console);
    await lab.run(
      node,
      `set -e; mkdir -p /srv/b /etc/cron.d; cd /srv/b; echo '@hourly root ${command} /srv/b/$(date +\\%s)' >/etc/cron.d/b
      ${command} 1; gzip <1 >2.gz; head -c -20 1 >3; cp 1 4; printf XX | dd of=4 bs=1 seek=22 conv=notrunc
      for file in *; do touch -d "-10 min +\${file%.gz} min" $file; done`,
    );
    for (const source of await discover()) await save(source);
    expect(await summarize()).toEqual({ [tool]: "truncated truncated usable usable Truncated" });
  });
});
