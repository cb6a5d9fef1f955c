import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { openBackups, runCli } from "./backup-console";
import { startDedicatedCluster } from "./own-cluster";

const why = checkLabRequirements("postgresql-backups");

const functions = `set -e; cd /mnt/shared
archive() { psql -qc 'insert into t values (1)'; w=$(psql -Atc 'select pg_walfile_name(pg_switch_wal())')
  timeout 60 sh -c "until psql -Atc 'select last_archived_wal from pg_stat_archiver' | grep -q $w; do sleep 0.2; done"; echo $w; }
hide() { find pgbackrest/archive barman/orders/wals wal -type f -name "$1*" ! -name '*.backup*' | tar -cf /tmp/hidden.tar --remove-files -T -; }
unhide() { tar -xf /tmp/hidden.tar; }`;

describe.skipIf(why !== null)(`Backups of PostgreSQL ${why ?? ""}`, { timeout: 400_000 }, () => {
  it("reads pgBackRest, Barman, a WAL archive and dumps, and finds what their own status hides", async () => {
    const { lab, console, untilOffered } = await startDedicatedCluster("postgresql", { recipe: "postgresql-backups" });
    const run = async (script: string, host = "p1"): Promise<string> =>
      (await lab.run(host, `runuser -l postgres -c bash <<'END'\n${functions}\n${script}\nEND`)).trim();
    const { discover, save, summarize } = await openBackups(console);
    expect.soft(await console.read()).toMatchObject({ level: "ok", backups: { sources: [] } });
    expect.soft(await runCli(lab, console, "backups", "postgresql")).toMatchObject({ code: 3 });

    await lab.run(
      "p1",
      `cat >/etc/cron.d/backups <<'END'
0 1 * * 0 postgres pgbackrest --stanza=main --type=full backup
0 */6 * * * postgres pgbackrest --stanza=main --type=incr backup
30 2 * * * postgres PGPASSWORD=hunter2 pg_dump -Fc -f /var/tmp/dumps/db-$(date +\\%F).dump postgres
END`,
    );
    const found = (await discover()).filter(({ node }) => node === "p1");
    expect.soft(found).toMatchObject([
      { tool: "pgbackrest", location: "main", account: "postgres", everyMs: 6 * 3_600_000 },
      { tool: "dump", location: "/var/tmp/dumps/db-*.dump" },
      { tool: "barman", location: "orders", account: "postgres" },
    ]);
    for (const source of found) await save(source);
    await save({ tool: "wal-archive", node: "p1", location: "/mnt/shared/wal", baseBackups: "/var/tmp/base-*" });
    await run(`psql -qc 'create table t as select generate_series(1, 50000) n'; archive; barman -q archive-wal orders || barman check orders
      pgbackrest --stanza=main backup; barman backup orders --wait --wait-timeout 60 || barman check orders
      pg_basebackup -c fast -X none -D /var/tmp/base-1; mkdir /var/tmp/dumps; pg_dump -Fc -f /var/tmp/dumps/db-1.dump`);
    await run("psql -qc \"begin; insert into t values (2); prepare transaction 'left'\"");
    const segment = await run("archive; archive >/dev/null; barman -q archive-wal orders");
    const sound = { pgbackrest: "usable", barman: "usable", "wal-archive": "usable", dump: "usable" };
    const listFiles = (): Promise<string> =>
      run("find . /var/log/pgbackrest /var/log/barman -printf '%p %s %T@\\n' | md5sum");
    const before = await listFiles();
    expect.soft(await summarize()).toEqual(sound);
    expect.soft(await listFiles()).toBe(before);
    const readPoint = async (): Promise<number> =>
      (await console.read()).backups?.sources[0]?.reading?.recoveryPointAt ?? NaN;
    const pointAt = await readPoint();

    const askTools = "pgbackrest info | grep status:; barman show-backup orders latest | grep Status";
    expect.soft(await run(`hide ${segment}; ${askTools}`)).toMatch(/status: ok\s+Status +: DONE/);
    const gap = "usable LogGap";
    expect.soft(await summarize()).toEqual({ ...sound, pgbackrest: gap, barman: gap, "wal-archive": gap });
    expect.soft(await readPoint()).toBeLessThanOrEqual(pointAt);
    const shown = await runCli(lab, console, "backups", "postgresql");
    expect.soft(shown).toEqual({ code: 1, text: expect.stringContaining(`${segment} is missing`) });

    expect.soft(await run(`unhide; hide 0; ${askTools}`)).toMatch(/status: ok\s+Status +: DONE/);
    const broken = "broken NoneUsable ChainBroken";
    expect.soft(await summarize()).toEqual({ ...sound, pgbackrest: broken, barman: broken, "wal-archive": broken });
    const restored =
      await run(`pgbackrest --stanza=main --pg1-path=/var/tmp/restored --archive-mode=off restore; cd /var/tmp/restored
      touch postgresql.conf; echo 'local all all peer' >pg_hba.conf
      timeout 60 /usr/lib/postgresql/15/bin/postgres -D . -p 5999 -c fsync=off 2>&1 || true`);
    expect.soft(restored).toContain("could not locate required checkpoint record");

    await run(
      `unhide; tar -cPf /tmp/files.tar --remove-files {pgbackrest/backup/main/*F/pg_data,barman/orders/base/*/data,/var/tmp/base-1}/global/1262_fsm*`,
    );
    const truncated = "truncated NoneUsable Truncated";
    expect
      .soft(await summarize())
      .toEqual({ ...sound, pgbackrest: truncated, barman: truncated, "wal-archive": truncated });

    const afterFailure = await run(`tar -xPf /tmp/files.tar; ! pgbackrest --stanza=main --pg1-port=5999 backup 2>&1
      mv barman/orders/base/*/data barman/data; cd /var/tmp/dumps; head -c 60000 db-1.dump >db-2.dump; pg_restore -l db-2.dump
      touch -d '-2 days' db-1.dump; touch -d '-5 min' db-2.dump; ${askTools}`);
    expect.soft(afterFailure).toMatch(/status: ok\s+Status +: DONE/);
    expect.soft(await summarize()).toEqual({
      ...sound,
      pgbackrest: "failed usable Failed",
      barman: "truncated NoneUsable Truncated",
      dump: "truncated usable Overdue Truncated",
    });
    const failedAt = (await console.read()).backups?.sources[0]?.reading?.backups[0]?.at ?? 0;
    expect.soft(Math.abs(Date.now() - failedAt), "the local time of pgBackRest's log").toBeLessThan(600_000);
    await run("mv barman/data barman/orders/base/*/; rm /var/tmp/dumps/*; pg_dump -f /var/tmp/dumps/db-3.dump");

    // The old primary takes a backup after its standby has been promoted.
    await run("psql -Atc 'select pg_promote()'; archive", "p2");
    await run("pgbackrest --stanza=main --type=incr backup");
    await lab.run("p2", "systemctl stop postgresql@15-main");
    expect
      .soft(await summarize())
      .toMatchObject({ pgbackrest: "usable usable StrayTimeline", barman: "usable StrayTimeline" });
    await lab.run("p1", "systemctl stop postgresql@15-main");
    await lab.run("p2", "systemctl start postgresql@15-main");
    expect.soft(await summarize()).toEqual({
      ...sound,
      pgbackrest: "diverged usable OtherTimeline OnFormerPrimary",
      dump: "usable OnFormerPrimary",
    });

    const offer = (await untilOffered("roll-back-prepared")).recoveries.find(
      ({ action }) => action === "postgresql/roll-back-prepared",
    );
    const planned = await console.plan("postgresql/roll-back-prepared", offer?.targets[0]?.target ?? "");
    expect.soft(planned).toMatchObject({
      plan: {
        risk: "R3",
        backups: [{ code: "backup/plan.usable", facts: { label: expect.stringMatching(/F$/) } }, {}, {}, {}],
      },
    });

    await lab.run("p2", "pg_dropcluster --stop 15 main && pg_createcluster 15 main --start -- --no-sync");
    expect.soft(await summarize()).toMatchObject({
      pgbackrest: expect.stringContaining("foreign foreign NoneUsable OtherCluster"),
      barman: "foreign NoneUsable OtherCluster",
      "wal-archive": "foreign NoneUsable OtherCluster",
    });
    await save({ tool: "pgbackrest", node: "p1", location: "misspelt", account: "postgres" });
    expect.soft((await summarize())["pgbackrest-2"]).toMatch(/missing stanza.*Unreadable/);
  });
});
