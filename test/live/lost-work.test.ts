import { setTimeout as sleep } from "node:timers/promises";
import { expect, it } from "vitest";
import { buildMysqlCommand } from "../../tools/lab/clusters/mysql-host";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { startDedicatedCluster } from "./own-cluster";

const calmMs = 65_000;
const listFailing = ({ findings }) => findings.filter(({ code }) => /RequestsFailing|RollbacksRose/.test(code));

/** One session sends the statements in /run/work five times a second. */
async function startClient(lab, host, client, statements) {
  const send = (next) => lab.run(host, `echo "${next}" >/run/work`);
  await send(statements);
  await lab.run(
    host,
    `systemd-run -q -u client -p StandardOutput=null sh -c 'while sleep 0.2; do cat /run/work; done | ${client}'`,
  );
  return send;
}

async function listBlindSpots(app) {
  const [{ risks }] = (await app.ask("readiness:check", { maxAgeMs: 0 })).clusters;
  return risks
    .filter(({ problem }) => problem.code === "readiness/risk.blind-spot")
    .flatMap(({ fix }) => fix.advice.map(({ code }) => code));
}

it.skipIf(checkLabRequirements("mariadb") !== null)(
  "live: mysql / lost-work: MariaDB with its defaults is silent at night, and critical when its table is gone",
  { timeout: 600_000 },
  async () => {
    const { lab, console: app } = await startDedicatedCluster("mysql", { recipe: "mariadb", watch: true });
    await lab.run("ma1", buildMysqlCommand("CREATE TABLE lab.orders (n int)"));
    const work = "INSERT INTO orders VALUES (1); SELECT n FROM orders LIMIT 1; SELECT n FROM orders WHERE n = 2;";
    const send = await startClient(lab, "ma1", "mariadb --force lab", work);
    await sleep(calmMs);
    expect(await listBlindSpots(app)).toEqual(["mysql/blind.no-instruments.remedy"]);

    await lab.run("ma1", buildMysqlCommand("RENAME TABLE lab.orders TO lab.old"));
    const failing = await app.until((now) => listFailing(now).some(({ level }) => level === "critical"), 120_000);
    expect(listFailing(failing)).toMatchObject([{ facts: { member: "ma1", table: "lab.orders" } }]);

    await lab.run("ma1", buildMysqlCommand("CREATE PROCEDURE lab.ping() SELECT 1 INTO @one"));
    await send("SELECT 1; CALL ping(); SELECT n INTO @n FROM old LIMIT 1;");
    await app.until((now) => listFailing(now).length === 0, 60_000);
    await sleep(calmMs);
    expect(listFailing(await app.read())).toEqual([]);
  },
);

it.skipIf(checkLabRequirements("patroni") !== null)(
  "live: patroni / lost-work: errors are read from the collector's csvlog, and readiness says when none is logged",
  { timeout: 600_000 },
  async () => {
    const psql = (sql) => `cd / && runuser -u postgres -- psql -XAt <<'SQL'\n${sql}\nSQL`;
    let leader;
    const { lab, console: app } = await startDedicatedCluster("patroni", {
      watch: true,
      prepare: async (started) => {
        const { members } = JSON.parse(await started.run("t1", "curl -s http://127.0.0.1:8008/cluster"));
        leader = members.find(({ role }) => role === "leader").name;
        const settings = "ALTER SYSTEM SET logging_collector = on; ALTER SYSTEM SET log_destination = csvlog;";
        await started.run(leader, psql(`${settings} CREATE TABLE orders (n int);`));
        await started.run(leader, "curl -sf -d {} http://127.0.0.1:8008/restart");
      },
    });
    await startClient(
      lab,
      leader,
      "runuser -u postgres -- psql -Xq",
      "INSERT INTO orders VALUES (1); TABLE orders LIMIT 1;",
    );
    await sleep(calmMs);
    expect(await listBlindSpots(app)).toEqual([]);

    await lab.run(leader, psql("ALTER TABLE orders ADD CONSTRAINT big CHECK (n > 1) NOT VALID"));
    expect(listFailing(await app.until((now) => listFailing(now).length > 0, 120_000))).toMatchObject([
      { code: "assess/RequestsFailing", facts: { error: expect.stringContaining('check constraint "big"') } },
    ]);
    await lab.run(
      leader,
      psql(
        "ALTER TABLE orders DROP CONSTRAINT big; ALTER SYSTEM SET log_min_messages = panic; SELECT pg_reload_conf();",
      ),
    );
    await app.until((now) => listFailing(now).length === 0, 60_000);
    expect(await listBlindSpots(app)).toEqual(["patroni/blind.log-level.remedy"]);
  },
);
