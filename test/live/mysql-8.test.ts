import { describe, expect, it } from "vitest";
import { mysqlLogs } from "../../main/engines/mysql/health/logs";
import { buildLogQueries } from "../../main/monitor/logs/log-queries";
import { quoteShellArgs } from "../../main/remote/ssh/quote";
import { mysqlOptionFile } from "../../tools/lab/clusters/mysql";
import { buildInsertRowsSql, mysqlLogins } from "../../tools/lab/clusters/mysql-host";
import { openLabConsole } from "../../tools/lab/console";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { findFacts, isHealthy, listFigures, listRoles, shareMysqlCluster } from "./mysql-monitoring";

const why = checkLabRequirements("mysql");

describe.skipIf(why !== null)(`Monitoring MySQL 8.4 on the lab ${why ?? ""}`, () => {
  const { seat, cleanUps, sql, change, startSession, recordCase, waitFor, waitForOnly } = shareMysqlCluster(
    "mysql",
    "MySQL 8.4",
  );
  let rowCount = 0;
  const buildInsert = (count = 1) => buildInsertRowsSql(rowCount + 1, (rowCount += count));

  it("live: mysql / A: finds MySQL 8.4 from its primary", async () => {
    const { clusters, problems } = await seat.console.discover("my1");
    expect([problems, clusters.map(({ members }) => members.map(({ member }) => member))]).toEqual([
      [],
      [["my1", "my2", "my3"]],
    ]);
    expect(clusters[0]!.members[0]!.settings).toMatchObject({
      control: "systemd:mysqld.service",
      logFile: "/var/log/mysqld.log",
    });
    await seat.console.keep(clusters[0]!, "shop");
    await sql("my1", `${buildInsert(2)} SET gtid_next = 'AUTOMATIC:batch'; ${buildInsert()}`);
    const seen = await seat.console.until(
      (now) => isHealthy(now) && listFigures(now, "lagBytes").join() === "none,0,0",
    );
    expect(listRoles(seen)).toEqual(["primary", "replica", "replica"]);
    await recordCase("healthy-mysql-8", "One transaction has a tagged GTID.");
    expect(await seat.console.explained()).toContain("mysql/log.ready");
  });

  it("live: mysql / logs: reads the log that log_error_services writes to", async () => {
    const setSink = (sink) => sql("my2", `SET GLOBAL log_error_services = 'log_filter_internal; log_sink_${sink}'`);
    cleanUps.push(() => setSink("internal"));
    const readLog = async () => {
      const { clusters } = await seat.console.discover("my2");
      const member = clusters[0]!.members.find((one) => one.member === "my2")!;
      const [source] = mysqlLogs.sources({ settings: member.settings });
      if (source?.kind !== "file") return source?.kind;
      const [{ command, read }] = buildLogQueries(source, 50, null);
      return read(await seat.lab.run("my2", quoteShellArgs(command.argv))).text;
    };
    // The server cannot create a file in /var/log.
    await seat.lab.run("my2", "install -o mysql -m 640 /dev/null /var/log/mysqld.log.00.json");
    await setSink("json");
    await sql("my2", "STOP REPLICA; START REPLICA");
    await expect
      .poll(readLog, { timeout: 60_000 })
      .toMatch(/^20\S+Z \d+ \[System\] \[MY-0\d{5}\] \[Repl\] Replica receiver/m);
    await setSink("syseventlog");
    expect(await readLog()).toBe("journal");
  });

  it("live: mysql / logins: logs in with caching_sha2_password, without TLS and with it", async () => {
    const { user, password } = mysqlLogins.administrator;
    const app = openLabConsole(seat.lab.adminSshConfigPath, password);
    cleanUps.push(() => app.close());
    const discover = async () => {
      // Without its cache, the server needs the password itself.
      await sql("my1", "FLUSH NO_WRITE_TO_BINLOG PRIVILEGES");
      const given = { user, certFile: "", keyFile: "" };
      const { clusters, problems } = await app.ask("discovery:start", {
        discoveryId: "tls",
        login: { host: "my1" },
        service: given,
      });
      expect(problems).toEqual([]);
      return clusters[0]!;
    };
    expect((await discover()).members[0]!.settings).toMatchObject({ socket: "", usesPassword: true, tls: false });
    await change("my1", `ALTER USER ${user} REQUIRE SSL`, `ALTER USER ${user} REQUIRE NONE`);
    const secured = await discover();
    expect(secured.members[0]!.settings).toMatchObject({ socket: "", tls: true });
    await app.keep(secured, "secured");
    await app.until(isHealthy);
    expect(app.asked).toHaveLength(1);
    await seat.lab.run(
      "my1",
      `cd /var/lib/mysql && openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=renewed -keyout server-key.pem -out server-cert.pem 2>&1`,
    );
    await sql("my1", "ALTER INSTANCE RELOAD TLS");
    await app.restart();
    expect((await app.read()).members[0]!.role).toMatchObject({ reason: { code: "wire/certificate-changed" } });
  });

  it(
    "live: mysql / settings: takes SET PERSIST into account for the next start, and reports offline mode",
    { tags: ["recording"] },
    async () => {
      cleanUps.push(() => seat.console.restart());
      await change("my3", "SET PERSIST_ONLY super_read_only = OFF, PERSIST_ONLY read_only = OFF", "RESET PERSIST");
      await change("my1", "SET GLOBAL offline_mode = ON", "SET GLOBAL offline_mode = OFF");
      await seat.console.restart();
      await waitFor("critical OfflineMode");
      await waitFor("watch ReplicaStartsWritable");
      await recordCase(
        "offline-mode",
        "The primary is in offline mode, and one replica has persisted read_only = OFF.",
      );
    },
  );

  it(
    "live: mysql / semi-sync: does not call a replica errant that is ahead of a waiting primary",
    { tags: ["recording"] },
    async () => {
      const setWaiting = (count: number, timeoutMs: number) =>
        `SET GLOBAL rpl_semi_sync_source_timeout = ${timeoutMs}, GLOBAL rpl_semi_sync_source_wait_for_replica_count = ${count}`;
      await change("my1", setWaiting(3, 3_600_000), setWaiting(1, 10_000));
      await startSession("my1", buildInsert());
      await waitForOnly("critical CommitsHang");
      expect(await sql("my2", `SELECT COUNT(*) FROM lab.t WHERE n = ${rowCount}`)).toBe("1\n");
      await recordCase(
        "replicas-ahead-of-commit",
        "The primary waits for three acknowledgements and has two replicas.",
      );
    },
  );

  it(
    "live: mysql / force-recovery: reports a primary that was started for rescuing data and refuses writes",
    { tags: ["recording"] },
    async () => {
      const restartAfter = (script: string) => seat.lab.run("my1", `${script} && systemctl restart mysqld`);
      await restartAfter(`printf '[mysqld]\\ninnodb_force_recovery = 1\\n' >> ${mysqlOptionFile}`);
      cleanUps.push(() => restartAfter(`sed -i /innodb_force_recovery/d ${mysqlOptionFile}`));
      await expect(sql("my1", buildInsert())).rejects.toThrow(/innodb_force_recovery/i);
      expect(listRoles(await waitFor("critical InnodbRestricted"))[0]).toBe("primary");
      await recordCase("force-recovery", "The primary was restarted with innodb_force_recovery = 1.");
    },
  );

  it("live: mysql / leader-killed: reports a killed MySQL primary", { tags: ["recording"] }, async () => {
    await seat.lab.faults.kill("my1", "mysqld");
    cleanUps.push(() => seat.lab.faults.revive("my1", "mysqld"));
    await waitForOnly("critical NoPrimary");
    await recordCase("mysql-8-primary-killed", "The primary was killed.");
  });

  it(
    "live: mysql / errant: reports errant transactions, transactions that the primary has lost, and purged logs",
    { tags: ["recording"] },
    async () => {
      const readExecuted = async () => (await sql("my1", "SELECT @@gtid_executed")).replaceAll("\\n", "").trim();
      const [own = ""] = (await sql("my1", "SELECT @@server_uuid")).split("\n");
      for (const replica of ["my2", "my3"])
        cleanUps.push(async () =>
          sql(
            replica,
            `STOP REPLICA; RESET BINARY LOGS AND GTIDS; RESET REPLICA; SET GLOBAL gtid_purged = '${await readExecuted()}'; START REPLICA`,
          ),
        );
      const commit = (gtid: string) => `SET gtid_next = '${gtid}'; BEGIN; COMMIT; SET gtid_next = 'AUTOMATIC';`;
      const errant = "3e11fa47-71ca-11e1-9e33-c80aa9429562:9223372036854775806";
      await sql(
        "my2",
        `SET GLOBAL super_read_only = OFF; ${commit(errant)} ${commit(`${own}:5000`)} SET GLOBAL super_read_only = ON`,
      );
      await sql("my3", "STOP REPLICA");
      await sql(
        "my1",
        `${buildInsert()} FLUSH BINARY LOGS; DO SLEEP(1); PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY`,
      );
      const seen = await waitForOnly(
        "degraded ApplierStopped",
        "degraded BinaryLogsPurged",
        "degraded ErrantTransactions",
        "degraded ReplicaAhead",
      );
      expect([findFacts(seen, "ErrantTransactions")?.["gtids"], findFacts(seen, "ReplicaAhead")?.["gtids"]]).toEqual([
        errant,
        `${own}:5000`,
      ]);
      await recordCase(
        "mysql-8-diverged",
        "One replica has two transactions that the primary lacks; the other needs purged logs.",
      );
    },
  );
});
