// Reads the logs of a real server with the scripts that hosts get. EVENKEEL_TEST_POSTGRES names the bin directory of another version.
import { execFileSync, spawn, spawnSync } from "node:child_process";
import { appendFileSync, chownSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { groupLogEntries } from "../../../contract/logic/log-patterns";
import { findEngineById } from "../../../main/engines/registry";
import { postgresAccess } from "../../../main/engines/shared/network/postgresql-access";
import { listContendedTables, parseLoggedError } from "../../../main/engines/postgresql/server/activity/logged-errors";
import { readLogs } from "../../../main/monitor/logs/read-logs";
import { buildMemberConfig } from "../../../main/fleet/inventory/gather";
import { findPostgresBinaries } from "../../../tools/lab/embedded/binaries";
import "../../../tools/setup/all-engines";

vi.setConfig({ testTimeout: 180_000, hookTimeout: 180_000 });
const patiently = { timeout: 15_000, interval: 200 };
const nobody = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
const binaries = process.env.EVENKEEL_TEST_POSTGRES ?? findPostgresBinaries().directory;
const directory = mkdtempSync(join(tmpdir(), "evenkeel-logs-"));
const [data, output] = [join(directory, "data"), join(directory, "output.log")];
const run = (program, ...argv) =>
  execFileSync(join(binaries, program), argv, { encoding: "utf8", cwd: "/", ...nobody });
const hasJsonLog = Number(/\d+/.exec(run("postgres", "-V"))[0]) >= 15;
const destinations = ["stderr", "csvlog", "csvlog,stderr", ...(hasJsonLog ? ["jsonlog", "jsonlog,csvlog"] : [])];

function send(statement, user = "postgres") {
  spawnSync(join(binaries, "psql"), ["-X", "-h", directory, "-U", user, "-d", "postgres", "-c", statement]);
}

function start(settings) {
  const all = [`unix_socket_directories = '${directory}'`, "listen_addresses = ''", "fsync = off"];
  writeFileSync(
    join(data, "postgresql.conf"),
    [...all, "log_line_prefix = '%m [%p] %q%u@%d '", ...settings, ""].join("\n"),
  );
  run("pg_ctl", "-D", data, "-l", output, "-w", "start");
}
const stop = () => void run("pg_ctl", "-D", data, "-m", "fast", "-w", "stop");
const collect = (destination) => ["logging_collector = on", `log_destination = '${destination}'`];

function openLog(engine, settings = {}) {
  const host = {
    shown: () => "",
    state: () => ({ state: "ready", since: 1, isRoot: true }),
    run: ({ argv: [program, ...argv], stdin = "" }) => {
      const { status, stdout, stderr } = spawnSync(program, argv, { input: stdin, encoding: "utf8" });
      return Promise.resolve({ stdout, stderr, ending: { kind: "exited", code: status } });
    },
  };
  const deps = {
    access: { node: () => host },
    resolveMemberConfig: buildMemberConfig,
    clockOffsetMs: () => 0,
    nowMs: Date.now,
  };
  const identity = { binDirectory: binaries, control: "", scope: "c", name: "m", postgresHost: "h" };
  const member = {
    member: "m",
    node: "n",
    settings: { ...identity, dataDirectory: data, logFile: output, ...settings },
  };
  const read = (request) => readLogs(deps, findEngineById(engine), [member], { mostLines: 500, ...request });
  const followed = [];
  let after;
  return {
    read,
    /** Returns all lines so far. */
    follow: async () => {
      const { lines, sources } = await read({ after });
      after = [sources[0].cursor];
      followed.push(...lines);
      return followed;
    },
  };
}
const listErrors = (lines) => lines.flatMap(({ text }) => parseLoggedError(text) ?? []);

beforeAll(() => {
  if (nobody.uid !== undefined) chownSync(directory, nobody.uid, nobody.gid);
  run("initdb", "-D", data, "-U", "postgres", "--auth=trust", "-N", "--no-locale", "-E", "UTF8");
  start([]);
  send("CREATE TABLE t (name text PRIMARY KEY); INSERT INTO t VALUES ('ann'); CREATE ROLE locked NOLOGIN");
  stop();
});
afterAll(() => rmSync(directory, { recursive: true }));

it.each(destinations)("gives every reader the same lines from %s, across a rotation", async (destination) => {
  start([...collect(destination), `log_directory = '${destination}'`]);
  onTestFinished(stop);
  const log = openLog("postgresql");
  await log.follow();
  send(`INSERT INTO t -- "secret", on\n\n-- two lines\nVALUES ('ann')`);
  const list = readFileSync(join(data, "current_logfiles"), "utf8");
  await vi.waitFor(
    () => {
      send("SELECT pg_rotate_logfile()");
      expect(readFileSync(join(data, "current_logfiles"), "utf8")).not.toBe(list);
    },
    { timeout: 30_000, interval: 1_200 },
  );
  send("SELECT 1", "locked");
  send("SELECT 1/0");

  const errors = ['duplicate key value violates unique constraint "t_pkey"', "division by zero"];
  await expect.poll(async () => listErrors(await log.follow()), patiently).toEqual(errors);
  const lines = await log.follow();
  expect(lines.flatMap(({ mark }) => (["start", "ready"].includes(mark) ? mark : [])).at(-1)).toBe("ready");
  expect(lines.filter(({ at }) => Math.abs(at - Date.now()) > 120_000)).toEqual([]);
  expect(lines.flatMap(({ text }) => postgresAccess.parseRefusal(text)?.account ?? [])).toEqual(["locked"]);
  expect(
    groupLogEntries(lines)
      .filter(({ kind }) => kind !== "other")
      .map(({ kind }) => kind),
  ).toEqual(Array(3).fill("client-error"));
  expect(JSON.stringify(lines)).not.toMatch(/secret|two lines|\bann\b/);
});

it("names the table of a deadlock, and none of its values", async () => {
  start(["deadlock_timeout = 100ms", "log_lock_waits = on"]);
  onTestFinished(stop);
  const log = openLog("postgresql");
  await log.follow();
  send("CREATE TABLE stock AS SELECT generate_series(1, 2) id, '' note");
  // Each session goes on once both hold their first row.
  const awaitOther = `DO $$ BEGIN WHILE (SELECT count(*) FROM pg_locks WHERE locktype = 'advisory') < 2 LOOP PERFORM pg_sleep(0.05); END LOOP; END $$`;
  for (const [first, second] of [
    [1, 2],
    [2, 1],
  ]) {
    const update = (id) => `UPDATE stock\nSET note = 'secret' WHERE id = ${id}`;
    const statements = [update(first), `SELECT pg_advisory_lock(${first})`, awaitOther, update(second)];
    spawn(join(binaries, "psql"), ["-X", "-h", directory, "-U", "postgres", "-c", statements.join(";")]);
  }
  await expect.poll(async () => listContendedTables(await log.follow()), patiently).toEqual(["stock"]);
  expect(JSON.stringify(await log.follow())).not.toContain("secret");
});

it("drops a CSV record whose start was not read", async () => {
  start(collect("csvlog"));
  onTestFinished(stop);
  send(`SELECT 1/0 -- ${"\n-- ERROR:  syntax error".repeat(20)}`);
  send("TABLE gone");
  await expect
    .poll(async () => listErrors((await openLog("postgresql").read({ mostLines: 8 })).lines), patiently)
    .toEqual(['relation "gone" does not exist']);
});

it("does not take the output that a server has left for its log", async () => {
  start(["log_destination = 'syslog'"]);
  onTestFinished(stop);
  expect((await openLog("postgresql").read()).sources).toMatchObject([{ reason: { code: "logs/not-written" } }]);
});

it.each(["postgresql", "patroni"])("follows a server of %s that begins to use the collector", async (engine) => {
  start([]);
  onTestFinished(stop);
  const log = openLog(engine);
  const earlier = listErrors(await log.follow());
  stop();
  start([...collect("csvlog"), `log_directory = '${engine}'`]);
  await log.follow();
  send("SELECT 1/0");
  await expect.poll(async () => listErrors(await log.follow()), patiently).toEqual([...earlier, "division by zero"]);
});

it("merges Patroni's log with PostgreSQL's", async () => {
  start([...collect("csvlog"), "log_directory = 'merged'"]);
  onTestFinished(stop);
  const logFile = join(directory, "patroni.log");
  const say = (text) =>
    appendFileSync(logFile, execFileSync("date", [`+%F %T,%3N ERROR: ${text}`], { env: { PATH: process.env.PATH } }));
  say("Error communicating with DCS");
  const log = openLog("patroni", { logFile });
  await log.follow();
  send("SELECT 1/0");
  say("last");
  const listMessages = (lines) => lines.flatMap(({ text }) => /ERROR: +(.*)/.exec(text)?.[1] ?? []);
  const messages = ["Error communicating with DCS", "division by zero", "last"];
  await expect.poll(async () => listMessages((await log.read()).lines), patiently).toEqual(messages);
  expect(listMessages(await log.follow())).toEqual(messages);
});
