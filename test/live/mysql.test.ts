import { setTimeout as pause } from "node:timers/promises";
import { describe, expect, it } from "vitest";
import { mariadbOptionFile } from "../../tools/lab/clusters/mariadb";
import { buildInsertRowsSql, mysqlLogins } from "../../tools/lab/clusters/mysql-host";
import { openLabConsole, summarizeFindings } from "../../tools/lab/console";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { freezeDisk } from "./frozen-disk";
import { findFacts, isHealthy, listFigures, listRoles, shareMysqlCluster } from "./mysql-monitoring";

const why = checkLabRequirements("mariadb");
const hosts = ["ma1", "ma2", "ma3"];
const service = "mariadb";

describe.skipIf(why !== null)(`Monitoring MariaDB on the lab ${why ?? ""}`, () => {
  const { seat, cleanUps, sql, change, startSession, recordCase, waitFor, waitForOnly } = shareMysqlCluster(
    "mariadb",
    "MariaDB 10.11",
  );
  let rowCount = 0;
  const buildInsert = (count = 1) => buildInsertRowsSql(rowCount + 1, (rowCount += count));
  const write = (count = 1) => sql("ma1", buildInsert(count));
  const buildFollow = (host: string) => `STOP SLAVE; CHANGE MASTER TO MASTER_HOST = '${seat.lab.host(host).address}',
MASTER_USER = '${mysqlLogins.replication.user}', MASTER_PASSWORD = '${mysqlLogins.replication.password}',
MASTER_USE_GTID = slave_pos, MASTER_CONNECT_RETRY = 1; START SLAVE`;
  const setGlobal = (host: string, name: string, value: string | number, before: string | number) =>
    change(host, `SET GLOBAL ${name} = ${value}`, `SET GLOBAL ${name} = ${before}`);

  async function changeSettings(member: string, settings) {
    const before = seat.console.cluster().members.find((one) => one.member === member)!.settings;
    await seat.console.change(member, settings);
    cleanUps.push(() => seat.console.change(member, before));
  }

  async function kill(host: string) {
    await seat.lab.faults.kill(host, service);
    cleanUps.push(() => seat.lab.faults.revive(host, service));
  }

  it("live: mysql / A: finds the primary and both replicas from a replica, without a password", async () => {
    const { clusters, problems } = await seat.console.discover("ma3");
    expect(problems).toEqual([]);
    expect(clusters.map(({ engine, members }) => [engine, members.map(({ member }) => member)])).toEqual([
      ["mysql", hosts],
    ]);
    expect(clusters[0]!.members[0]!.settings).toMatchObject({
      socket: "/run/mysqld/mysqld.sock",
      peerHost: seat.lab.host("ma1").address,
      control: "systemd:mariadb.service",
      dataDirectory: "/var/lib/mysql",
    });
    await seat.console.keep(clusters[0]!, "shop");
  });

  it("live: mysql / B: is green when healthy, and unknown when a server cannot be read", async () => {
    await write(3);
    const seen = await seat.console.until(isHealthy);
    expect([seen.level, listRoles(seen)]).toEqual(["ok", ["primary", "replica", "replica"]]);
    await recordCase("healthy", "Nothing was changed.");
    await changeSettings("ma2", { socket: "", port: 22 });
    await waitFor("unknown ServerNotRead");
    await recordCase("garbled", "One server is queried at the port of sshd.");
    await seat.console.change("ma2", { port: 3306, user: "stranger" });
    await waitForOnly("unknown ServerNotRead");
    await recordCase("refused", "One server is queried as a user that does not exist.");
  });

  it("live: mysql / C: reports each server's share of connections and statements", async () => {
    await seat.console.read();
    const { balances } = await seat.console.read();
    expect(balances.flatMap(({ shares }) => shares.map(({ amount }) => amount.state))).toEqual(Array(6).fill("known"));
  });

  it("live: mysql / D: all servers agree on the primary, and raise no alarm under constant writes", async () => {
    await startSession("ma1", buildInsert(1_000).replaceAll(";", "; DO SLEEP(0.02);"));
    await seat.console.until((seen) => Number(listFigures(seen, "commits")[0]) > 0);
    for (let polls = 0; polls < 20; polls += 1) {
      const { consistency } = await seat.console.read();
      expect(consistency.witnesses.map(({ verdict }) => verdict)).toEqual(["holds", "holds"]);
    }
  });

  it("live: mysql / E: two servers and two hosts may fail, and one replica without losing semi-sync", async () => {
    expect((await seat.console.read()).tolerances.map(({ tolerates }) => tolerates)).toEqual([2, 2, 1]);
  });

  it("live: mysql / G: reads and explains every server's log", async () => {
    expect(await seat.console.explained()).toContain("mysql/log.ready");
  });

  it("live: mysql / H: shows the buffer hit ratio, connections with their limit, and row lock waits", async () => {
    await write();
    const lock = `BEGIN; SELECT n FROM lab.t WHERE n = ${rowCount} FOR UPDATE; DO SLEEP(30)`;
    for (const _ of [1, 2]) await startSession("ma1", lock);
    const names = ["lockWaits", "connectionLimit", "hitRatio", "longestStatement"];
    const seen = await seat.console.until(async (now) => {
      await sql("ma1", "SELECT COUNT(*) FROM lab.t");
      return names.every((name) => Number(listFigures(now, name)[0]) > 0);
    }, 20_000);
    expect(names.slice(0, 2).map((name) => listFigures(seen, name)[0])).toEqual([1, 151]);
  });

  it("live: mysql / leader-killed: reports that there is no primary, and explains the replicas' logs", async () => {
    await write();
    await kill("ma1");
    const seen = await waitForOnly("critical NoPrimary");
    expect(listRoles(seen)).toEqual(["stopped", "replica", "replica"]);
    await recordCase("leader-killed", "The primary was killed.");
    expect(await seat.console.explained()).toEqual(expect.arrayContaining(["mysql/log.link-lost", "mysql/log.ready"]));
  });

  it(
    "live: mysql / leader-hung: does not believe the replicas of a frozen primary that their lag is 0",
    { tags: ["recording"] },
    async () => {
      await seat.lab.faults.hang("ma1", service);
      cleanUps.push(() => seat.lab.faults.resume("ma1", service));
      const seen = await waitForOnly("critical NoPrimary");
      expect(await seat.lab.run("ma2", "mysql -e 'SHOW SLAVE STATUS\\G'")).toContain("Seconds_Behind_Master: 0");
      expect([listRoles(seen)[0], ...listFigures(seen, "lagTime")]).toEqual(["hung", "missing", "missing", "missing"]);
      await recordCase("leader-hung", "The primary was stopped by SIGSTOP.");
    },
  );

  it("live: mysql / member-killed: reports a stopped replica, and finds its cluster while it is down", async () => {
    await kill("ma3");
    await waitForOnly("degraded ServerStopped");
    await recordCase("replica-stopped", "One replica was killed.");
    const { clusters, problems } = await seat.console.discover("ma3");
    expect(clusters.map(({ members }) => members.map(({ member }) => member))).toEqual([hosts]);
    expect(problems.map(({ code }) => code)).toEqual(["mysql/found-stopped", "mysql/login-guessed"]);
  });

  it(
    "live: mysql / host-gone: reports a replica on a powered-off host as unreadable, not as stopped",
    { tags: ["recording"] },
    async () => {
      // After the previous crash, relay-log.info can still name a deleted file, and a second crash would stop replication.
      await sql("ma3", "STOP SLAVE; START SLAVE");
      await seat.lab.faults.switchOff("ma3");
      cleanUps.push(() => seat.lab.faults.switchOn("ma3"));
      expect(listRoles(await waitFor("unknown ServerNotRead"))).toEqual(["primary", "replica", "missing"]);
      await recordCase("one-node-silent", "The host of one replica was switched off.");
    },
  );

  it(
    "live: mysql / threads: reports a stopped receiver, and an applier that failed",
    { tags: ["recording"] },
    async () => {
      await change("ma2", "STOP SLAVE IO_THREAD", "START SLAVE");
      await sql("ma3", `SET sql_log_bin = 0; ${buildInsertRowsSql(rowCount + 1)}`);
      const conflict = rowCount + 1;
      cleanUps.push(() => sql("ma3", `SET sql_log_bin = 0; DELETE FROM lab.t WHERE n = ${conflict}; START SLAVE`));
      await write(4);
      const seen = await waitForOnly("degraded ApplierStopped", "degraded ReceiverStopped");
      expect(findFacts(seen, "ApplierStopped")?.["error"]).toMatch(/^1062: /);
      expect(listFigures(seen, "lagTransactions")).toEqual(["none", 4, 4]);
      await recordCase(
        "threads-stopped",
        "One replica's receiver was stopped; the other's applier met a duplicate key.",
      );
    },
  );

  it("live: mysql / lag: reports an applier that waits for a lock", { tags: ["recording"] }, async () => {
    await startSession("ma2", "LOCK TABLES lab.t READ; DO SLEEP(50)");
    await pause(500);
    await sql("ma1", `SET timestamp = UNIX_TIMESTAMP() - 40; ${buildInsert()}`);
    expect(findFacts(await waitForOnly("watch ReplicaLagging"), "ReplicaLagging")?.["member"]).toBe("ma2");
    await recordCase("replica-lagging", "A table lock on one replica holds up its applier.");
  });

  it(
    "live: mysql / minority-partition: reports a replica that says it is connected but receives nothing",
    { tags: ["recording"] },
    async () => {
      await seat.lab.faults.partition(["ma1"], ["ma3"]);
      cleanUps.push(async () => {
        await seat.lab.faults.healPartitions();
        await sql("ma3", "STOP SLAVE; START SLAVE");
      });
      await write();
      expect(listFigures(await waitForOnly("degraded ReplicaSilent"), "lagTime")[2]).toBeGreaterThan(0);
      await recordCase("replica-silent", "Packets between the primary and one replica are dropped.");
    },
  );

  it(
    "live: mysql / semi-sync: reports missing replicas, hanging commits, and the silent fallback",
    { tags: ["recording"] },
    async () => {
      await setGlobal("ma1", "rpl_semi_sync_master_timeout", 3_600_000, 10_000);
      const setAcknowledging = (value: string) =>
        `STOP SLAVE; SET GLOBAL rpl_semi_sync_slave_enabled = ${value}; START SLAVE`;
      for (const replica of ["ma2", "ma3"]) await change(replica, setAcknowledging("OFF"), setAcknowledging("ON"));
      await waitForOnly("critical SemiSyncReplicasMissing");
      await startSession("ma1", buildInsert());
      // The replicas already have the transaction that the primary has not committed.
      await waitForOnly("critical CommitsHang");
      await recordCase("commits-hang", "No replica acknowledges, and a commit waits.");
      await sql(
        "ma1",
        "SET GLOBAL rpl_semi_sync_master_timeout = 100; SET GLOBAL rpl_semi_sync_master_enabled = OFF; SET GLOBAL rpl_semi_sync_master_enabled = ON",
      );
      await write();
      await waitForOnly("degraded SemiSyncFellBack");
      await recordCase("semi-sync-fell-back", "No replica acknowledged a commit within the timeout.");
      cleanUps.unshift(() => write());
    },
  );

  it("live: mysql / errant: reports a transaction that was written on a replica", { tags: ["recording"] }, async () => {
    await change(
      "ma3",
      `SET gtid_domain_id = 9; ${buildInsertRowsSql(900_000)}`,
      "STOP SLAVE; RESET MASTER; START SLAVE",
    );
    const seen = await waitForOnly("degraded ErrantTransactions");
    expect(findFacts(seen, "ErrantTransactions")).toMatchObject({ member: "ma3", gtids: "9-173-1" });
    expect(seen.consistency.witnesses.map(({ verdict }) => verdict)).toEqual(["holds", "broken"]);
    await recordCase("errant-transaction", "Root inserted a row on a read-only replica.");
  });

  it("live: mysql / settings: reports writable replicas, now and at the next start, and other risky settings", async () => {
    await setGlobal("ma2", "read_only", "OFF", "ON");
    await seat.lab.run("ma3", `printf '[mariadb]\\nloose-read-only = 0 # for a test\\n' > ${mariadbOptionFile}.cnf`);
    cleanUps.push(async () => {
      await seat.lab.run("ma3", `rm ${mariadbOptionFile}.cnf`);
      await seat.console.restart();
    });
    await setGlobal("ma1", "sync_binlog", 0, 1);
    await setGlobal("ma2", "binlog_format", "ROW", "MIXED");
    await setGlobal("ma2", "gtid_strict_mode", "OFF", "ON");
    await setGlobal("ma1", "rpl_semi_sync_master_enabled", "OFF", "ON");
    await setGlobal("ma3", "rpl_semi_sync_master_enabled", "ON", "OFF");
    const alter = (options: string) => `STOP SLAVE; CHANGE MASTER TO ${options}; START SLAVE`;
    await change("ma2", alter("MASTER_DELAY = 3600"), alter("MASTER_DELAY = 0"));
    await change(
      "ma3",
      `${alter("MASTER_USE_GTID = no")}; STOP SLAVE; SET GLOBAL replicate_ignore_db = 'tmp'; START SLAVE`,
      `STOP SLAVE; SET GLOBAL replicate_ignore_db = ''; ${alter("MASTER_USE_GTID = slave_pos")}`,
    );
    // The option files are read once a minute.
    await seat.console.restart();
    const names =
      "CommitsNotDurable GtidModesDiffer LogFormatsDiffer NoCandidate ReplicaStartsWritable ReplicaWritable ReplicationWithoutGtids SemiSyncOff";
    await waitForOnly(...names.split(" ").map((name) => `watch ${name}`));
    await recordCase("risky-settings", "Eight settings were changed, none of which stops replication.");
  });

  it("live: mysql / same-id: reports two replicas with one server ID", { tags: ["recording"] }, async () => {
    await change(
      "ma3",
      "STOP SLAVE; SET GLOBAL server_id = 172",
      "STOP SLAVE; SET GLOBAL server_id = 173; START SLAVE",
    );
    await waitFor("degraded DuplicateServerId");
    await recordCase("duplicate-server-id", "A replica whose threads are stopped has the server_id of the other.");
  });

  it("live: mysql / cascade: is green for a chain, and finds it from its end", { tags: ["recording"] }, async () => {
    await change("ma3", buildFollow("ma2"), buildFollow("ma1"));
    await write();
    await seat.console.until((seen) => isHealthy(seen) && listFigures(seen, "lagTransactions").join() === "none,0,0");
    await recordCase("healthy-cascade", "One replica replicates from the other.");
    const { clusters } = await seat.console.discover("ma3");
    expect(clusters.map(({ members }) => members.length)).toEqual([3]);
  });

  it(
    "live: mysql / ring: tells a standby master from a second writer and from a leftover source",
    { tags: ["recording"] },
    async () => {
      await change(
        "ma1",
        `SET GLOBAL gtid_slave_pos = @@gtid_binlog_pos; ${buildFollow("ma2")}`,
        "STOP SLAVE; RESET SLAVE ALL",
      );
      expect(listRoles(await seat.console.until(isHealthy))).toEqual(["primary", "replica", "replica"]);
      await recordCase("healthy-ring", "The primary also replicates from one of its read-only replicas.");
      await setGlobal("ma2", "read_only", "OFF", "ON");
      await waitFor("watch WritableRing");
      await recordCase("writable-ring", "Two servers replicate from each other, and both are writable.");
      await sql("ma2", "SET GLOBAL read_only = ON");
      await sql("ma1", "STOP SLAVE");
      await waitForOnly("watch PrimaryHasSource");
      await recordCase("primary-has-source", "The primary has a stopped channel to one of its replicas.");
    },
  );

  it("live: mysql / split-view: reports a detached replica, a second primary, and a primary that is read-only", async () => {
    await change("ma3", "STOP SLAVE; RESET SLAVE ALL", `SET GLOBAL read_only = ON; ${buildFollow("ma1")}`);
    await waitForOnly("degraded ReplicaDetached");
    await recordCase("replica-detached", "One replica's source was removed.");
    await sql("ma3", "SET GLOBAL read_only = OFF");
    await waitFor("critical TwoPrimaries");
    await recordCase("two-primaries", "One replica was promoted while the primary runs.");
    await setGlobal("ma1", "read_only", "ON", "OFF");
    await waitFor("degraded FollowsAnother");
    await recordCase("follows-another", "A replica still follows the former primary, which is read-only.");
    await sql("ma3", `SET GLOBAL read_only = ON; ${buildFollow("ma1")}`);
    await waitForOnly("critical NoPrimary");
    await recordCase("primary-read-only", "The primary was made read-only.");
  });

  it(
    "live: mysql / writes-locked: reports a backup lock that blocks the primary's writes",
    { tags: ["recording"] },
    async () => {
      await startSession("ma1", "FLUSH TABLES WITH READ LOCK; DO SLEEP(100)");
      await pause(500);
      await startSession("ma1", buildInsert());
      await waitForOnly("critical WritesLocked");
      await recordCase("writes-locked", "A session holds FLUSH TABLES WITH READ LOCK on the primary.");
    },
  );

  it("live: mysql / disk-frozen: reports a primary that answers but completes no writes, and leaks no connection", async () => {
    cleanUps.push(await freezeDisk(seat.lab, "ma1"));
    await startSession("ma1", `BEGIN; ${buildInsert()} COMMIT`);
    const [before] = listFigures(await waitFor("critical WritesStalled"), "connections");
    for (let polls = 0; polls < 3; polls += 1) await seat.console.read();
    expect(listFigures(await seat.console.read(), "connections")[0]).toBeLessThanOrEqual(Number(before));
    await recordCase("writes-stalled", "The primary's file system is frozen.");
  });

  it(
    "live: mysql / connections: reports a server that is near its connection limit",
    { tags: ["recording"] },
    async () => {
      await setGlobal("ma3", "max_connections", 10, 151);
      for (let count = 0; count < 7; count += 1) await startSession("ma3", "DO SLEEP(20)");
      await waitForOnly("watch ConnectionsNearLimit", "watch SuccessorDiffers");
      await recordCase("connections-near-limit", "Seven clients are connected to a replica that allows ten.");
    },
  );

  it("live: mysql / logins: works through sudo and with a password, and names the privileges that an account lacks", async () => {
    const admin = openLabConsole(seat.lab.adminSshConfigPath, "few-rights");
    cleanUps.push(() => admin.close());
    await admin.findAndKeep("ma2", "mysql");
    expect(admin.cluster().members[0]!.settings).toMatchObject({ user: "root", peerAccount: "root" });
    await admin.until(isHealthy);
    expect(admin.asked).toEqual([]);
    await change("ma1", "CREATE USER monitor@localhost IDENTIFIED BY 'few-rights'", "DROP USER monitor@localhost");
    const given = { user: "monitor", certFile: "", keyFile: "" };
    const discover = () => admin.ask("discovery:start", { discoveryId: "few", login: { host: "ma1" }, service: given });
    const [problem] = (await discover()).problems;
    expect(problem?.facts["grant"]).toBe(
      "GRANT PROCESS, BINLOG MONITOR, SLAVE MONITOR ON *.* TO 'monitor'@'localhost';",
    );
    await sql("ma1", "GRANT BINLOG MONITOR, SLAVE MONITOR ON *.* TO monitor@localhost");
    await admin.change("ma1", { user: "monitor", peerAccount: "", usesPassword: true });
    await admin.until((seen) => summarizeFindings(seen).join() === "unknown mysql/ServerPartlyRead", 30_000);
    await sql("ma1", String(problem?.facts["grant"]));
    await admin.restart();
    const { clusters, problems } = await discover();
    expect([problems, clusters.map(({ members }) => members.length)]).toEqual([[], [3]]);
    await admin.until(isHealthy);
  });

  it(
    "live: mysql / logs-purged: reports a replica whose source has purged the logs that it needs",
    { tags: ["recording"] },
    async () => {
      await sql("ma3", "STOP SLAVE");
      cleanUps.push(async () => {
        const position = (await sql("ma1", "SELECT @@gtid_binlog_pos")).trim();
        await sql("ma3", `STOP SLAVE; SET GLOBAL gtid_slave_pos = '${position}'; START SLAVE`);
      });
      await sql("ma1", `${buildInsert()} FLUSH BINARY LOGS; ${buildInsert()} FLUSH BINARY LOGS`);
      await expect
        .poll(() => sql("ma1", "PURGE BINARY LOGS BEFORE NOW() + INTERVAL 1 DAY; SHOW BINARY LOGS"), {
          timeout: 30_000,
        })
        .toMatch(/^[^\n]+\n$/);
      await sql("ma3", "START SLAVE");
      await waitForOnly("degraded BinaryLogsPurged");
      await recordCase("logs-purged", "The primary purged binary logs that a stopped replica had not read.");
    },
  );

  it("live: mysql / instances: tells apart several servers on one host, started by mariadbd-safe and by hand", async () => {
    const buildSetup = (port: number, start: string, option: string) => `mkdir -p /srv/${port} && cd /srv/${port} &&
printf '%s\\n' [mysqld] datadir=/srv/${port}/data socket=/srv/${port}/db.sock port=${port} server_id=${port} log_bin sync_binlog=1 ${option} \\
 innodb_buffer_pool_size=16M innodb_log_file_size=8M innodb_use_native_aio=0 user=mysql > my.cnf && chown mysql . &&
mariadb-install-db --defaults-file=/srv/${port}/my.cnf --skip-test-db > /dev/null &&
systemd-run --quiet --scope --unit db-${port} setsid -f ${start} --defaults-file=/srv/${port}/my.cnf > /dev/null 2>&1 < /dev/null`;
    const query = (port: number, statements: string) =>
      seat.lab.run("ma3", `mysql -S /srv/${port}/db.sock -Ne "${statements}"`);
    cleanUps.push(() =>
      seat.lab.attempt("ma3", "for port in 3307 3308; do mysql -S /srv/$port/db.sock -e SHUTDOWN; done"),
    );
    await seat.lab.run("ma3", buildSetup(3307, "mariadbd-safe", "log_slave_updates"));
    await seat.lab.run("ma3", buildSetup(3308, "/usr/sbin/mariadbd", "read_only"));
    for (const port of [3307, 3308]) await expect.poll(() => query(port, "SELECT 7"), { timeout: 30_000 }).toBe("7\n");
    await query(3307, "CREATE USER copy@localhost; GRANT REPLICATION SLAVE ON *.* TO copy@localhost");
    await query(
      3308,
      "CHANGE MASTER TO MASTER_HOST = '127.0.0.1', MASTER_PORT = 3307, MASTER_USER = 'copy', MASTER_USE_GTID = slave_pos; START SLAVE",
    );
    const app = openLabConsole(seat.lab.sshConfigPath);
    cleanUps.push(() => app.close());
    const { clusters, problems } = await app.discover("ma3");
    const listPorts = ({ members }) => members.map(({ settings }) => settings.port).toSorted();
    expect([problems, clusters.map(listPorts).toSorted()]).toEqual([
      [],
      [
        [3306, 3306, 3306],
        [3307, 3308],
      ],
    ]);
    const pair = clusters.find(({ members }) => members.length === 2)!;
    expect(pair.members.map(({ settings }) => String(settings["control"]).split(":")[0]).toSorted()).toEqual([
      "plain",
      "script",
    ]);
    await app.keep(pair, "pair");
    await app.until(isHealthy);
    await query(3308, "SHUTDOWN");
    await app.until((seen) => listRoles(seen).toSorted().join() === "primary,stopped");
  });

  it("live: mysql / leader-unseen: says that an unreachable primary still feeds its replicas, and gets none of them blocked", async () => {
    await setGlobal("ma1", "max_connect_errors", 2, 100);
    await seat.lab.faults.partition(["desktop"], ["ma1"]);
    cleanUps.push(() => seat.lab.faults.healPartitions());
    const seen = await seat.console.until(async (now) => {
      await write();
      return findFacts(now, "NoPrimary")?.["witness"] === "mysql/witness.feeding";
    });
    expect(seen.findings.filter(({ code, level }) => code.startsWith("mysql/") && level !== "unknown")).toEqual([]);
    await recordCase("leader-unseen", "The primary's host is cut off from Evenkeel but not from its replicas.", write);
    const watching = openLabConsole(seat.lab.sshConfigPath, undefined, true);
    cleanUps.push(() => watching.close());
    await seat.lab.faults.healPartitions();
    await watching.findAndKeep("ma2", "mysql");
    await watching.until(isHealthy);
    await seat.lab.faults.partition(["desktop"], ["ma1"]);
    const countTests = async () =>
      Number(await seat.lab.run("ma1", "journalctl -u mariadb | grep -c evenkeel_connection_test || true"));
    await watching.until(async () => (await countTests()) >= 6);
    const { user, password } = mysqlLogins.application;
    expect(
      await seat.lab.run("ma2", `mysql -h ${seat.lab.host("ma1").address} -u${user} -p${password} -Ne 'SELECT 7'`),
    ).toBe("7\n");
  });
});
