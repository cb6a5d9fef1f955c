import { describe, expect, it } from "vitest";
import { listRunNotes } from "../../../contract/logic/run-caveat";
import type { RunRecord } from "../../../contract/model/recovery";
import { listAvailableTargets, summarizeRun } from "../../../tools/lab/console";
import { addCluster, expectNoTrace, expectReplication, recover, waitForNoPrimary } from "./postgresql-checks";
import {
  installDebian,
  installInDocker,
  installLikeRpm,
  killServer,
  type PostgresqlInstallation,
} from "./postgresql-site";
import { openSite, siteSkipReason } from "./site";

/** The start of any gzip stream in base64. */
const relayedDataMark = "H4sI";

/** Freezes the WAL senders, and commits three rows with `fillerKib` of other WAL before each. */
async function commitUnsentRows(cluster: PostgresqlInstallation, fillerKib: number): Promise<void> {
  const filler = `SELECT count(pg_logical_emit_message(true, 'filler', repeat(md5(n::text), 32))) FROM generate_series(1, ${fillerKib}) n`;
  await cluster.site.run(
    cluster.site.hosts[0],
    `kill -STOP $(pgrep -f '^postgres: .*walsender'); for row in 1 2 3; do ${cluster.buildSql(`${filler}; INSERT INTO t VALUES (-1)`)}; done`,
  );
}

async function expectSalvage(cluster: PostgresqlInstallation, run: RunRecord): Promise<void> {
  const { site } = cluster;
  expect(summarizeRun(run)).toBe("done");
  // The note on data loss comes first. It has a doubt here, because these servers run without fsync.
  const note = listRunNotes(run).find(([lead]) => lead.code === "recovery/note.salvaged");
  expect(note?.[1]).toMatchObject({ code: "safety/salvage.done", facts: { count: 3 } });
  const survivors = site.hosts.slice(1);
  await expectReplication(
    cluster,
    survivors.find(({ name }) => name === run.target)!,
    survivors,
  );
  for (const host of survivors)
    expect(await site.run(host, cluster.buildSql("SELECT count(*) FROM t WHERE n = -1"))).toBe("3\n");
}

describe.skipIf(siteSkipReason !== null)("PostgreSQL WAL salvage", { timeout: 300_000 }, () => {
  it("several segments reach both standbys, and the old primary rejoins without a rewind", async () => {
    const site = await openSite();
    const [first, second] = site.hosts;
    const cluster = await installLikeRpm(site, 17);
    const app = site.openConsole();
    await addCluster(app, first);
    await commitUnsentRows(cluster, 11_000);
    await killServer(cluster, first);
    await waitForNoPrimary(app);
    const run = await recover(app, "failover", second);
    expect(run.risk).toBe("R2");
    await expectSalvage(cluster, run);
    await recover(app, "rejoin-as-standby", first);
  });

  it("version 18 without pg_waldump: a failed copy promotes nobody, and the next plan tries again", async () => {
    const site = await openSite();
    const [first, second] = site.hosts;
    const cluster = await installLikeRpm(site, 18, { initdb: "-A trust --wal-segsize=1" });
    await site.run(first, "rm /usr/pgsql-18/bin/pg_waldump; chmod a-x /usr/bin/base64");
    const app = site.openConsole();
    await addCluster(app, first);
    await commitUnsentRows(cluster, 500);
    await killServer(cluster, first);
    await waitForNoPrimary(app);
    expect((await app.recover("postgresql/failover", second.name)).verdict?.code).toBe("safety/salvage.failed");
    await site.run(first, "chmod a+x /usr/bin/base64");
    const run = await recover(app, "failover", second);
    expect(run.risk).toBe("R3");
    await expectSalvage(cluster, run);
  });

  it("in Docker through a sudo account, leaving no data in any record", async () => {
    const site = await openSite();
    const [first, second] = site.hosts;
    const cluster = await installInDocker(site);
    const app = site.openConsole({ account: "admin" });
    await addCluster(app, first);
    await commitUnsentRows(cluster, 1);
    await site.run(first, "docker kill pg");
    await waitForNoPrimary(app);
    await expectSalvage(cluster, await recover(app, "failover", second));
    await expectNoTrace(site, app, relayedDataMark);
  });

  it("from a hung primary", async () => {
    const site = await openSite();
    const [first, second] = site.hosts;
    const cluster = await installDebian(site);
    const app = site.openConsole();
    await addCluster(app, first);
    await commitUnsentRows(cluster, 1);
    await site.run(first, "kill -STOP $(pgrep -x postgres)");
    await app.until((now) => listAvailableTargets(now, "postgresql/failover").includes(second.name), 120_000);
    await expectSalvage(cluster, await recover(app, "failover", second));
  });

  it("in an automatic failover", { tags: ["core"] }, async () => {
    const site = await openSite();
    const [first] = site.hosts;
    const cluster = await installDebian(site);
    await site.runOnAll(
      ["ALTER SYSTEM SET wal_retrieve_retry_interval = '5min'", "SELECT pg_reload_conf()"]
        .map((one) => cluster.buildSql(one))
        .join("\n"),
    );
    const app = site.openConsole({ watch: true });
    await addCluster(app, first);
    const { clusterId } = await app.read();
    await app.ask("automatic:allow", { clusterId, kind: "fail-over", mode: "on" });
    await commitUnsentRows(cluster, 1);
    await killServer(cluster, first);
    const listRuns = () => app.ask("recovery:runs", { clusterId });
    await expect.poll(listRuns, { timeout: 120_000 }).toHaveLength(1);
    await expectSalvage(cluster, await app.ended((await listRuns())[0]!.runId));
  });
});
