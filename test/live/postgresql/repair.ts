import { expect, it } from "vitest";
import { summarizeRun } from "../../../tools/lab/console";
import {
  unit,
  data,
  lab,
  console,
  cleanUps,
  listEngineFindings,
  listUnreadable,
  isHealthy,
  others,
  has,
  waitForHealthyPrimary,
  sql,
  offered,
  stepsOf,
  recordCase,
  overflowSlot,
  waitForReplay,
} from "./cluster";

const oddIds = ["it's; drop table kept_by_name; --", "\\' or \\\\'", "{{gid}} $1 $$ %s", "two\nlines", "预备'事务"];

const runScript = (host: string, text: string): Promise<string> =>
  lab.run(host, `cd / && runuser -u postgres -- psql -qAtX -v ON_ERROR_STOP=1 <<'END'\n${text}\nEND`);

/** A prepared transaction is offered only after a minute, so the scenario before the rollback's may prepare these. */
async function prepareTransactionsToRollBack(host: string): Promise<void> {
  if ((await sql(host, "select count(*) from pg_prepared_xacts where gid = 'half'")) === "1\n") return;
  for (const [at, name] of oddIds.entries())
    await runScript(
      host,
      `begin; create table of_name_${at} (); prepare transaction E'${name.replaceAll("\\", "\\\\").replaceAll("'", "''")}'`,
    );
  await runScript(
    host,
    "create database elsewhere;\n\\connect elsewhere\nbegin; create table half (); prepare transaction 'half'",
  );
}

export function defineRepairScenarios(): void {
  it(
    "live: postgresql / restart-storm: reports a server that crashes repeatedly",
    { tags: ["recording"] },
    async () => {
      const [storm = ""] = others(await waitForHealthyPrimary());
      const configure = (lines: string): Promise<string> =>
        lab.run(
          storm,
          `d=/run/systemd/system/${unit}.service.d; mkdir -p $d; printf '${lines}' >$d/storm.conf; systemctl daemon-reload`,
        );
      await configure("[Unit]\\nStartLimitIntervalSec=0\\n[Service]\\nRestart=always\\nRestartSec=100ms\\n");
      cleanUps.push(() => configure(""));
      const end = (): Promise<string> =>
        lab.run(
          storm,
          `was=$(systemctl show -P MainPID ${unit}); systemctl kill -s KILL ${unit}
        until now=$(systemctl show -P MainPID ${unit}); [ "$now" != 0 ] && [ "$now" != "$was" ] && pg_isready -q; do sleep 0.1; done`,
        );
      await end();
      await console.until((seen) => listUnreadable(seen).length === 0);
      await end();
      expect(listEngineFindings(await console.until((seen) => listUnreadable(seen).length === 0))).toContain(
        "degraded postgresql/KeepsRestarting",
      );
      await recordCase(
        "restart-storm",
        "The server on a standby's host was killed between two polls, and also shortly before the first.",
        end,
      );
    },
  );

  it("live: postgresql / commit-prepared: manually commits a prepared transaction that its transaction manager decided to commit", async () => {
    const first = await waitForHealthyPrimary();
    await sql(first, "create table orders (id int)");
    await sql(first, "begin; insert into orders values (17); prepare transaction 'order''17 \\\\x'");
    const gid = "order'17 \\x";
    await prepareTransactionsToRollBack(first);
    // The transaction manager may be about to resolve a transaction this recent.
    expect(await console.plan("postgresql/commit-prepared", gid)).toMatchObject({
      state: "refused",
      objections: [{ code: "postgresql/prepared-young" }],
    });
    await console.until((seen) => offered(seen, "commit-prepared").includes(gid), 150_000);
    const plan = await console.plan("postgresql/commit-prepared", gid);
    expect(plan.state === "planned" && plan.plan.confirmation).toEqual({
      kind: "type",
      text: `postgresql: commit-prepared ${gid}`,
    });
    expect(summarizeRun(await console.recover("postgresql/commit-prepared", gid))).toBe("done");
    expect(await sql(first, "select id from orders")).toBe("17\n");
  });

  it("live: postgresql / roll-back-prepared: the server receives exactly the displayed statement in the right database, whatever characters the ID contains", async () => {
    const first = await waitForHealthyPrimary();
    await sql(first, "create table kept_by_name ()");
    cleanUps.push(() => sql(first, "drop table kept_by_name"));
    await prepareTransactionsToRollBack(first);
    cleanUps.push(() => sql(first, "drop database elsewhere"));
    await sql(first, "alter system set log_statement = 'all'");
    cleanUps.push(async () => {
      await sql(first, "alter system reset log_statement");
      await sql(first, "select pg_reload_conf()");
    });
    await sql(first, "select pg_reload_conf()");
    await console.until((seen) => offered(seen, "roll-back-prepared").length === oddIds.length + 1, 150_000);
    expect(summarizeRun(await console.recover("postgresql/roll-back-prepared", "half"))).toBe("done");
    const shown: (string | undefined)[] = [];
    for (const name of oddIds) {
      const run = await console.recover("postgresql/roll-back-prepared", name);
      expect(summarizeRun(run)).toBe("done");
      shown.push(...run.steps.map(({ step }) => step.shown));
    }
    // A line feed in a statement is logged with a tab after it.
    const log = (await lab.run(first, "cat /var/log/postgresql/postgresql-15-main.log")).replaceAll("\n\t", "\n");
    expect(shown.filter((one) => !log.includes(`statement: ${one ?? "?"}\n`))).toEqual([]);
    expect(shown).toHaveLength(oddIds.length);
    expect(await sql(first, "select count(*) from pg_prepared_xacts")).toBe("0\n");
  });

  it("live: postgresql / rebuild-from-primary: reports a server with a corrupt page and rebuilds it from the primary", async () => {
    const first = await waitForHealthyPrimary();
    const [damaged = ""] = others(first);
    // The table is frozen and excluded from autovacuum. Otherwise a later hint bit update on the primary would send a
    // full page and overwrite the corrupt one.
    await sql(first, "create table pages with (autovacuum_enabled = off) as select generate_series(1, 1000) as n");
    await sql(first, "vacuum (freeze) pages");
    const file = (await sql(first, "select pg_relation_filepath('pages')")).trim();
    await sql(first, "checkpoint");
    const upTo = (await sql(first, "select pg_current_wal_lsn()")).trim();
    await console.until(isHealthy);
    await waitForReplay(damaged, upTo);
    // A standby restarts from the last primary checkpoint that it replayed, and rewrites the pages changed since then.
    await sql(damaged, "checkpoint");
    cleanUps.push(() => lab.attempt(damaged, `systemctl start ${unit}`));
    await lab.run(
      damaged,
      `systemctl stop ${unit} && cd / && runuser -u postgres -- /usr/lib/postgresql/15/bin/pg_checksums --enable -D ${data} &&
      printf 'damaged' | dd of=${data}/${file} bs=1 seek=5000 conv=notrunc status=none && systemctl start ${unit}`,
    );
    await console.until(isHealthy);
    expect((await lab.attempt(damaged, `cd /; runuser -u postgres -- psql -qXc 'select * from pages'`)).code).not.toBe(
      0,
    );
    const seen = await console.until(has("postgresql/ChecksumFailures"));
    expect(listEngineFindings(seen)).toEqual(["critical postgresql/ChecksumFailures"]);
    await lab.run(damaged, `systemctl stop ${unit}`);
    await console.until(has("postgresql/ServerStopped"));
    // The disk has space for only two copies of the data directory.
    cleanUps.push(() => lab.run(damaged, "rm -rf /var/lib/postgresql/15/main.before-timeline-*"));
    expect(summarizeRun(await console.recover("postgresql/rebuild-from-primary", damaged))).toBe("done");
    expect(await sql(damaged, "select count(*) from pages")).toBe("1000\n");
    expect(await lab.run(damaged, "ls /var/lib/postgresql/15")).toContain("main.before-timeline-");
  });

  it("live: postgresql / rebuild-from-primary: a standby whose slot was lost is rebuilt with a new one, and again on the same timeline", async () => {
    const first = await waitForHealthyPrimary();
    const [standby = ""] = others(first);
    const slot = `slot_${standby}`;
    cleanUps.push(() => lab.attempt(standby, `systemctl start ${unit}`));
    cleanUps.push(() => lab.run(standby, "rm -rf /var/lib/postgresql/15/main.before-timeline-*"));
    await lab.run(standby, `systemctl stop ${unit}`);
    await overflowSlot(first, first);
    const seen = await console.until((now) => has("postgresql/ServerStopped")(now) && has("postgresql/SlotLost")(now));
    expect([offered(seen, "rejoin-as-standby"), offered(seen, "rewind-to-primary")]).toEqual([[], []]);
    expect(await console.plan("postgresql/rejoin-as-standby", standby)).toMatchObject({
      state: "refused",
      objections: [{ code: "postgresql/slot-is-lost-for", facts: { slot, member: standby, primary: first } }],
    });
    const run = await console.recover("postgresql/rebuild-from-primary", standby);
    expect(summarizeRun(run)).toBe("done");
    expect(stepsOf(run)).toEqual(["dropSlot", "createSlot", "copy", "start"]);
    await lab.run(standby, `systemctl stop ${unit}`);
    await console.until(has("postgresql/ServerStopped"));
    expect(summarizeRun(await console.recover("postgresql/rebuild-from-primary", standby))).toBe("done");
    const kept = (await lab.run(standby, "cd /var/lib/postgresql/15; ls -d main.before-timeline-*")).trim().split("\n");
    expect(kept).toEqual([expect.stringMatching(/-\d+$/), `${kept[0] ?? ""}-2`]);
  });

  it("live: postgresql / G: the logs explain which server was promoted and which started after a crash", async () => {
    const { clusterId } = await console.read();
    const { lines, sources } = await console.ask("logs:read", { clusterId, mostLines: 3000 });
    expect(sources.map(({ reason }) => reason)).toEqual([null, null, null]);
    // This server's log file has a new name each day.
    expect(sources.find(({ member }) => member === "p3")?.ask).toContain("current_logfiles");
    expect(lines.some(({ member, explanation }) => member === "p3" && explanation !== null)).toBe(true);
    const explained = new Set(lines.map(({ explanation }) => explanation?.code));
    expect([...explained]).toEqual(expect.arrayContaining(["postgresql/log.ready", "postgresql/log.interrupted"]));
  });
}
