import { expect, it } from "vitest";
import { buildEventTimeline } from "../../../contract/logic/timeline";
import { buildMysqlCommand } from "../../../tools/lab/clusters/mysql-host";
import { summarizeFindings } from "../../../tools/lab/console";
import {
  getClusterId,
  listExceptions,
  startWriter,
  verifyData,
  waitForVerification,
} from "../../../tools/lab/verification";
import { startDedicatedCluster } from "../own-cluster";
import { listOpenDrift, needsLab, runCli } from "./helpers";

const numbers =
  "(WITH RECURSIVE s (n) AS (SELECT 0 UNION ALL SELECT n + 1 FROM s WHERE n < 69) SELECT a.n * 70 + b.n + 1 AS n FROM s a, s b) numbers";
const createTables = `USE lab; INSERT INTO t SELECT n, CONCAT('canary', n) FROM ${numbers};
CREATE TABLE mixed (e ENUM('z', 'a'), s VARCHAR(20) CHARACTER SET latin1, b BINARY(2), at DATETIME(3), f FLOAT, x VARCHAR(9), y VARCHAR(9), j JSON, ts TIMESTAMP NULL, n INT, PRIMARY KEY (e, s, b, at));
INSERT INTO mixed SELECT 1 + n % 2, CONCAT(IF(n % 3, 'canary''', 'CANARY'), _latin1 x'E9', n % 7), x'FF00', '2020-01-01' + INTERVAL n SECOND, 1.0000001, 'a', NULL, '{"a": 1}', NOW(), n FROM ${numbers};
CREATE TABLE \`o'dd\` (id INT PRIMARY KEY); INSERT INTO \`o'dd\` VALUES (1);`;
const writes = (row: number): string =>
  buildMysqlCommand(
    `USE lab; ${`UPDATE t SET note = IF(note = 'a', 'b', 'a') WHERE n = ${row}; REPLACE t VALUES (-${row}, ''); DO SLEEP(0.01); DELETE FROM t WHERE n = -${row};`.repeat(100)}`,
  );
const plantRows = `USE lab; UPDATE t SET note = CONCAT('canary', 4001 - n) WHERE n IN (2000, 2001); DELETE FROM t WHERE n = 3000; INSERT INTO t VALUES (99999, '');
UPDATE mixed SET f = 1.0000002 WHERE n = 4000; UPDATE mixed SET x = NULL, y = 'a' WHERE n = 4001;
UPDATE mixed SET x = 'a ' WHERE n = 4002; UPDATE mixed SET x = 'A' WHERE n = 4003; UPDATE mixed SET y = '' WHERE n = 4004;`;

async function expectPlantedRowsFound(recipe: string, locally: string) {
  const { lab, console } = await startDedicatedCluster("mysql", { recipe, timeZone: "Asia/Kolkata" });
  const [first = "", second = "", third = ""] = lab.hosts.map(({ name }) => name);
  const sql = (host: string, text: string) => lab.run(host, buildMysqlCommand(text));
  expect.soft(await listOpenDrift(console)).toEqual([]);
  await sql(first, createTables);
  const writers = await Promise.all(
    (recipe === "galera" ? [first, third] : [first]).map((host, at) => startWriter(lab, host, writes(at + 1))),
  );
  for (let pass = 0; pass < 3; pass += 1) expect.soft(listExceptions(await verifyData(console))).toEqual([]);
  await sql(second, `${locally}; ${plantRows}`);
  await sql(first, `${locally}; DELETE FROM lab.\`o'dd\``);
  for (const isThrottled of [false, true]) {
    const status = await verifyData(console, { isThrottled });
    expect
      .soft(listExceptions(status))
      .toEqual([`lab.mixed ${second} different 5`, `lab.o'dd ${first} different 1`, `lab.t ${second} different 4`]);
    expect.soft(JSON.stringify(status)).not.toMatch(/canary|63616E617279/i);
  }
  for (const stop of writers) await stop();
  return { lab, console, sql };
}

for (const [recipe, locally] of Object.entries({
  mysql: "SET GLOBAL super_read_only = OFF; SET sql_log_bin = 0",
  galera: "SET wsrep_on = OFF",
}))
  it(
    `live: mysql / verify-data: changed, swapped, missing and extra rows are found under writes (${recipe})`,
    needsLab(recipe),
    async () => {
      await expectPlantedRowsFound(recipe, locally);
    },
  );

it(
  "live: mysql / verify-data: schemas, pausing, a change of leader and accepted differences (mariadb)",
  { ...needsLab("mariadb"), tags: ["core"] },
  async () => {
    const { lab, console, sql } = await expectPlantedRowsFound("mariadb", "SET sql_log_bin = 0");
    const clusterId = await getClusterId(console);
    await sql(
      "ma1",
      `CREATE DATABASE more; USE more; CREATE TABLE keyless SELECT 1 n; CREATE TABLE old (n INT PRIMARY KEY) ENGINE = MyISAM SELECT 1 n;
    CREATE TABLE altered (n INT); CREATE TABLE lost (n INT); CREATE SEQUENCE ids; DO NEXTVAL(ids)`,
    );
    expect.soft(listExceptions(await verifyData(console, { only: ["more.*"] }))).toEqual([]);
    await sql(
      "ma3",
      "SET sql_log_bin = 0; USE more; INSERT INTO keyless VALUES (1); DELETE FROM old; ALTER TABLE altered MODIFY n BIGINT; DROP TABLE lost; DO SETVAL(ids, 5000)",
    );
    expect
      .soft(listExceptions(await verifyData(console, { only: ["more.*"] })))
      .toEqual([
        "more.altered ma3 different verify/mysql.definition-differs",
        "more.ids ma3 different 1",
        "more.keyless ma3 different 1",
        "more.lost ma3 different verify/mysql.definition-differs",
        "more.old ma3 different 1",
      ]);

    await console.ask("verify:start", { clusterId, only: [] });
    const begun = await waitForVerification(
      console,
      ({ current }) => current?.state !== "running" || current.progress > 0,
    );
    await console.ask("verify:pause", { clusterId });
    await console.restart();
    expect.soft((await runCli(lab, console, "verify", "--last")).text).toContain("is paused");
    const resumed = await runCli(lab, console, "verify", "--unthrottled", "--json");
    expect
      .soft([resumed.code, JSON.parse(resumed.text)])
      .toMatchObject([2, { startedAt: begun.current?.startedAt, counts: { different: 8 } }]);

    expect.soft(await console.ask("verify:grants", { clusterId })).toEqual([]);

    await sql("ma2", "SET GLOBAL max_connections = 50");
    await lab.run("ma3", "printf '[mysqld]\\nsync_binlog = 0\\n' >/etc/mysql/mariadb.conf.d/99-edit.cnf");
    await console.restart();
    expect.soft(await listOpenDrift(console)).toEqual(["at-restart sync_binlog", "between-servers max_connections"]);
    expect.soft(summarizeFindings(await console.read())).toContain("watch safety/SuccessorDiffers");
    const { entries } = await console.ask("drift:read", { clusterId, isFresh: false });
    await runCli(
      lab,
      console,
      "accept",
      entries.find(({ setting }) => setting === "max_connections")?.code ?? "",
      "--reason",
      "serves reports",
    );
    expect.soft(summarizeFindings(await console.read())).not.toContain("watch safety/SuccessorDiffers");
    expect.soft(JSON.stringify(await console.plan("mysql/switchover", "ma2"))).toContain("mysql/differs.setting");
    expect
      .soft(buildEventTimeline(await console.ask("past:read", { clusterId, fromMs: 0, untilMs: Date.now() }), []))
      .toMatchObject([
        { kind: "configuration", member: "ma2", message: { facts: { setting: "max_connections", value: "50" } } },
      ]);

    await console.ask("verify:start", { clusterId, only: [] });
    await waitForVerification(console, ({ current, units }) => current?.state !== "running" || units.length > 0);
    await sql("ma1", "SET GLOBAL read_only = ON");
    expect
      .soft((await waitForVerification(console)).current)
      .toMatchObject({ state: "stopped", reason: { code: "verify/stopped.leader-changed" } });
  },
);
