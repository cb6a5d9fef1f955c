// Follows the commands that drift and verification print, on real servers.
import { expect, it } from "vitest";
import { buildMysqlCommand } from "../../../tools/lab/clusters/mysql-host";
import {
  buildDamageScript,
  buildPsqlScript,
  editTableFile,
  listExceptions,
  verifyData,
} from "../../../tools/lab/verification";
import { startDedicatedCluster } from "../own-cluster";
import { applyCorrections, findGuide, followGuide, listOpenDrift, needsLab } from "./helpers";

it(
  "live: postgresql / verify-data: the printed commands find a row and end a drift",
  needsLab("postgresql"),
  async () => {
    const { lab, console } = await startDedicatedCluster("postgresql", { timeZone: "Asia/Kolkata" });
    const sql = (host: string, text: string) => lab.run(host, buildPsqlScript(text));
    await sql(
      "p1",
      `CREATE TABLE "it's $x" WITH (autovacuum_enabled = off) AS SELECT n, 'note-' || n || '-end' AS t, now() AS at FROM generate_series(1, 500) n;
    ALTER TABLE "it's $x" ADD PRIMARY KEY (n); VACUUM FREEZE "it's $x";
    ALTER SYSTEM SET fsync = off; ALTER SYSTEM SET search_path = '$user', 'a, b'; ALTER SYSTEM SET log_line_prefix = 'it''s \\ %m '; SELECT pg_reload_conf()`,
    );
    await editTableFile(lab, "p2", `"it''s $x"`, buildDamageScript("note-321-end"));
    await sql(
      "p2",
      "ALTER SYSTEM SET timezone = 'Asia/Shanghai'; SELECT pg_reload_conf(); ALTER SYSTEM SET shared_buffers = 4096",
    );
    await console.until(({ findings }) => findings.every(({ level }) => level === "watch"));
    const status = await verifyData(console);
    expect.soft(JSON.stringify(status)).not.toContain("ote-321");
    expect
      .soft(await followGuide(lab, findGuide(status, "it's $x")))
      .toEqual([expect.stringMatching(/^<.*\t321\t/), expect.stringMatching(/^>.*\t321\t/)]);

    const settings = ["fsync", "search_path", "log_line_prefix", "TimeZone", "shared_buffers"];
    expect.soft(await listOpenDrift(console)).toHaveLength(settings.length + 1);
    expect
      .soft(await applyCorrections(lab, console, "cd /; runuser -u postgres -- psql -v ON_ERROR_STOP=1", settings))
      .toEqual([]);
    await expect.poll(() => listOpenDrift(console), { timeout: 20_000 }).toEqual(["between-servers logging_collector"]);
    expect(await sql("p1", "SHOW fsync")).toBe("on\n");
  },
);

it(
  "live: mysql / verify-data: the printed commands find rows and end a drift (mariadb)",
  needsLab("mariadb"),
  async () => {
    const { lab, console } = await startDedicatedCluster("mysql", { recipe: "mariadb", timeZone: "Asia/Kolkata" });
    const sql = (host: string, text: string) => lab.run(host, buildMysqlCommand(text));
    await sql(
      "ma1",
      "USE lab; CREATE TABLE `o'dd` (id INT PRIMARY KEY, f FLOAT) SELECT seq AS id, 1.0000001 AS f FROM seq_1_to_500; CREATE TABLE keyless SELECT seq FROM seq_1_to_9; CREATE TABLE altered (n INT)",
    );
    await expect.poll(() => sql("ma2", "SHOW TABLES FROM lab"), { timeout: 20_000 }).toContain("altered");
    await sql(
      "ma2",
      "SET sql_log_bin = 0; USE lab; UPDATE `o'dd` SET f = 1.0000002 WHERE id = 321; DELETE FROM keyless WHERE seq = 7; ALTER TABLE altered MODIFY n BIGINT; SET GLOBAL max_connections = 50, sql_mode = '', sync_binlog = 0",
    );
    await lab.run(
      "ma3",
      "printf '[mysqld]\\nback_log = 77\\n' >/etc/mysql/mariadb.conf.d/99-edit.cnf; systemctl restart mariadb",
    );
    await console.until(({ findings }) => findings.every(({ level }) => level === "watch"));
    const status = await verifyData(console);
    const follow = (unit: string) => followGuide(lab, findGuide(status, unit));
    expect.soft(await follow("o'dd")).toEqual([expect.stringMatching(/^< 321\t/), expect.stringMatching(/^> 321\t/)]);
    expect.soft(await follow("keyless")).toEqual([expect.stringMatching(/^< 7\t/)]);
    expect
      .soft(await follow("altered"))
      .toEqual([expect.stringContaining("` int"), expect.stringContaining("` bigint")]);

    const settings = ["max_connections", "sql_mode", "sync_binlog", "back_log"];
    expect.soft(await applyCorrections(lab, console, "mariadb", settings)).toEqual(["back_log"]);
    expect.soft(await listOpenDrift(console)).toEqual(["between-servers back_log"]);
    for (const host of ["ma2", "ma3"]) await lab.run(host, "systemctl restart mariadb");
    expect(await listOpenDrift(console)).toEqual([]);
  },
);

const fill = String.raw`for n = 1, 300 do redis.call('SET', '{b}' .. n, n); redis.call('HSET', '{b}hash', n, n); redis.call('SADD', '{b}set', 'm' .. n); redis.call('ZADD', '{b}zset', n / 10, n); redis.call('RPUSH', '{b}list', n); redis.call('XADD', '{b}stream', n .. '-1', 'f', n) end; redis.call('SET', '{b}a\\n\\255', 1)`;
const plant = String.raw`redis.set_repl(redis.REPL_NONE); redis.call('DEL', '{b}7'); redis.call('HSET', '{b}hash', 9, 0); redis.call('EXPIRE', '{b}a\\n\\255', 9000)`;

it(
  "live: redis-cluster / verify-data: the printed commands find keys, reload a replica and end a drift",
  needsLab("redis-cluster"),
  async () => {
    const { lab, console } = await startDedicatedCluster("redis-cluster");
    const [master, other] = lab.hosts.map(({ name }) => name);
    const send = (host: string, commands: string) => lab.run(host, `redis-cli <<'END'\n${commands}\nEND`);
    await send(master, `EVAL "${fill}" 1 {b}\nWAIT 1 20000`);
    // In a cluster, only a master can be written to.
    await send(master, `CONFIG SET replica-read-only no\nEVAL "${plant}" 1 {b}`);
    await send(other, 'CONFIG SET save "77 1"\nCONFIG SET hz 20\nCONFIG REWRITE');
    const status = await verifyData(console);
    const guide = findGuide(status, "db0");
    const keys = (await followGuide(lab, guide)).map((line) => line.split(" ")[1].slice(0, 7));
    expect.soft([...new Set(keys)].sort()).toEqual(['"{b}7"', '"{b}a\\n', '"{b}has']);

    const { nodes, text } = guide.steps.at(-1);
    const commands = text.split("\n");
    await send(nodes[0], commands.slice(0, -1).join("\n"));
    await expect.poll(() => send(nodes[0], commands.at(-1)), { timeout: 20_000 }).toBe("OK\n");
    await expect
      .poll(async () => listExceptions(await verifyData(console)), { timeout: 60_000, interval: 2_000 })
      .toEqual([]);

    expect.soft(await applyCorrections(lab, console, "redis-cli", ["save", "hz", "replica-read-only"])).toEqual([]);
    expect(await listOpenDrift(console)).toEqual([]);
  },
);
