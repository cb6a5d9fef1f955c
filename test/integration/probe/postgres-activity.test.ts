// EVENKEEL_TEST_POSTGRES names the bin directory of another version. EVENKEEL_LONG_RUNS=true uses 10,000 tables and 1,000 sessions.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { chownSync, mkdtempSync, rmSync } from "node:fs";
import { connect as dial } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import pg from "pg";
import { afterAll, beforeAll, expect, it, onTestFinished, vi } from "vitest";
import { createPostgresqlProbes } from "../../../main/engines/postgresql/replication/reading/probes";
import { postgresqlSettings } from "../../../main/engines/postgresql/replication/settings";
import { buildCancelSql } from "../../../main/engines/postgresql/server/activity/cancel-statements";
import { parseLoggedError } from "../../../main/engines/postgresql/server/activity/logged-errors";
import { createActivityProbes } from "../../../main/engines/postgresql/server/activity/record";
import { buildMemberConfig } from "../../../main/fleet/inventory/gather";
import { createProbeRunner } from "../../../main/remote/probe/run-probes";
import { createServiceClient } from "../../../main/remote/probe/wire/wire";
import { findPostgresBinaries } from "../../../tools/lab/embedded/binaries";
import { findFreePort } from "../../../tools/lab/free-port";
import { createFakePasswords, trustAllCertificates } from "../../support/wire-helpers";

vi.setConfig({ testTimeout: 600_000, hookTimeout: 180_000 });
const nobody = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
const patiently = { timeout: 90_000, interval: 300 };
const size =
  process.env.EVENKEEL_LONG_RUNS === "true" ? { tables: 10_000, sessions: 1_000 } : { tables: 600, sessions: 40 };
const data = mkdtempSync(join(tmpdir(), "evenkeel-activity-"));
const wire = createServiceClient(createFakePasswords(), trustAllCertificates);
let server;
let port: number;
let log = "";

async function connect(database: string, user = "postgres", application_name = "") {
  const client = new pg.Client({ host: "127.0.0.1", port, user, database, application_name });
  await client.connect();
  onTestFinished(() => client.end());
  return client;
}

async function createDatabase(name: string, statements: string) {
  await (await vi.waitFor(() => connect("postgres"), patiently)).query(`CREATE DATABASE ${name}`);
  const client = await connect(name);
  await client.query(statements);
  return client;
}

async function poll({ user = "postgres", readsShapes = true } = {}) {
  const login = { target: { kind: "tcp", host: "127.0.0.1", port }, user, database: "postgres" };
  const settings = { dataDirectory: data, control: "", binDirectory: "" };
  const { state } = createPostgresqlProbes(
    buildMemberConfig({ settings: postgresqlSettings }, { member: "m", node: "n", settings }),
  );
  const probes = {
    state: { ...state, ask: { ...state.ask, login } },
    ...createActivityProbes("postgresql", login, readsShapes),
  };
  const open = async () => {
    const socket = dial(port, "127.0.0.1");
    await once(socket, "connect");
    return socket;
  };
  const take = createProbeRunner({ wire, clock: { nowMs: Date.now, monotonicMs: () => performance.now() } });
  const results = await take({ node: "n", dial: open }, "m", probes, new Map());
  expect(Object.values(results).flatMap(({ reading }) => reading.reason ?? [])).toEqual([]);
  return {
    results,
    ...Object.fromEntries(Object.entries(results).map(([name, { reading }]) => [name, reading.value])),
  };
}

beforeAll(async () => {
  if (nobody.uid !== undefined) chownSync(data, nobody.uid, nobody.gid);
  const directory = process.env.EVENKEEL_TEST_POSTGRES ?? findPostgresBinaries().directory;
  execFileSync(join(directory, "initdb"), ["-D", data, "-U", "postgres", "--auth=trust", "-N", "--no-locale"], {
    stdio: "ignore",
    ...nobody,
  });
  port = await findFreePort(["127.0.0.1"]);
  const options = ["-D", data, "-h", "127.0.0.1", "-p", String(port), "-k", "", "-F", "-N", String(size.sessions + 60)];
  server = spawn(join(directory, "postgres"), options, { stdio: ["ignore", "ignore", "pipe"], ...nobody });
  server.stderr.on("data", (chunk) => (log += chunk));
});

afterAll(async () => {
  wire.close();
  server.kill("SIGQUIT");
  await once(server, "exit");
  rmSync(data, { recursive: true });
});

it("finds what ends each sequence, and gives statements that lift the limit", async () => {
  const admin = await createDatabase(
    "keys",
    `CREATE TABLE "Odd name" (id serial); SELECT setval('"Odd name_id_seq"', 2147483647);
    CREATE SEQUENCE wide; CREATE TABLE narrow (id int DEFAULT nextval('wide')); SELECT setval('wide', 2000000000);
    CREATE TABLE tiny (id smallint GENERATED ALWAYS AS IDENTITY); SELECT setval('tiny_id_seq', 30000);
    CREATE TABLE parent (id bigserial PRIMARY KEY); CREATE TABLE child (parent int REFERENCES parent); SELECT setval('parent_id_seq', 1900000000);
    CREATE SEQUENCE falling AS int INCREMENT -50; SELECT setval('falling', -2147483640);
    CREATE SEQUENCE ring MAXVALUE 10 CYCLE; SELECT setval('ring', 10);
    CREATE SEQUENCE ranged MINVALUE 9000 MAXVALUE 9999; SELECT setval('ranged', 9001);
    CREATE SEQUENCE spread; CREATE TABLE shards (n int DEFAULT nextval('spread') % 16); SELECT setval('spread', 3000000000);
    CREATE USER watcher IN ROLE pg_monitor`,
  );
  const listFull = async (user?: string) =>
    (await poll({ user })).catalogue.keys.filter(({ used, limit }) => used > limit / 2);
  const full = await listFull();
  expect(
    Object.fromEntries(full.map(({ subject, used, limit }) => [subject, Math.floor((100 * used) / limit)])),
  ).toEqual({
    'keys.public."Odd name".id': 100,
    "keys.public.falling": 100,
    "keys.public.narrow.id": 93,
    "keys.public.tiny.id": 91,
    "keys.public.child.parent": 88,
  });
  await admin.query((await poll({ user: "watcher" })).catalogue.unreadKeys[0].grant);
  expect(await listFull("watcher")).toEqual(full);
  for (const { command } of full) await admin.query(command);
  expect(await listFull()).toEqual([]);
});

it("reads indexes of a locked table, with definitions that restore them and hold no value", async () => {
  const admin = await createDatabase(
    "shop",
    `CREATE TABLE t (id int PRIMARY KEY, a text, "B" int); CREATE UNIQUE INDEX pair ON t (a, "B" DESC);
    CREATE INDEX part ON t (a) WHERE a <> 'planted'; CREATE INDEX computed ON t (id, (a || 'planted'))`,
  );
  const describeIndexes = async () =>
    (await admin.query("SELECT indexdef FROM pg_indexes WHERE tablename = 't' ORDER BY 1")).rows;
  const before = await describeIndexes();
  await admin.query("BEGIN; LOCK t");
  const { catalogue, results } = await poll();
  await admin.query("DROP INDEX pair; ALTER TABLE t DROP CONSTRAINT t_pkey; COMMIT");
  const { indexes } = catalogue.tables.find(({ name }) => name === "shop.public.t");
  expect(indexes).toHaveLength(4);
  for (const definition of indexes.flatMap((one) => one.definition ?? [])) await admin.query(definition);
  expect(await describeIndexes()).toEqual(before);
  expect(results.catalogue.raw).not.toContain("planted");
});

it("names who waits for whom, and cancels only the chosen client", async () => {
  const role = String.raw`o'b\x`;
  const admin = await createDatabase("locks", `CREATE TABLE t (a text); CREATE USER "${role}" SUPERUSER`);
  const [holder, waiter] = [await connect("locks", role, "night-job-7f9c"), await connect("locks", role, "api")];
  const held = holder
    .query("DO $$BEGIN LOCK t; PERFORM pg_sleep(600); END$$")
    .catch((error: unknown) => (error as { code: string }).code);
  await vi.waitFor(() => expect(admin.query("DO $$BEGIN LOCK t NOWAIT; END$$")).rejects.toThrow("lock"), patiently);
  const inserted = waiter.query("insert into t values ('planted')");
  await vi.waitFor(async () => expect((await poll()).sessions.longRunners).toHaveLength(2), patiently);
  const waiting = { client: `${role}/api`, wait: "lock", blockedBy: `${role}/night-job`, isInsert: true };
  expect((await poll()).sessions.active).toContainEqual(
    expect.objectContaining({ ...waiting, what: "INSERT INTO t VALUES (?)" }),
  );
  expect((await poll({ readsShapes: false })).sessions.active).toContainEqual(
    expect.objectContaining({ ...waiting, what: null }),
  );
  await admin.query(buildCancelSql(`${role}/night-job`));
  expect([await held, (await inserted).rowCount]).toEqual(["57014", 1]);
});

it("names logged errors without their values", async () => {
  const admin = await createDatabase("errors", "CREATE TABLE t (a text PRIMARY KEY); INSERT INTO t VALUES ('planted')");
  log = "";
  for (const statement of [
    "INSERT INTO t VALUES ('planted')",
    "SELECT 'planted\nERROR:  x'::int",
    "DO $$BEGIN RAISE 'planted'; END$$",
  ])
    await expect(admin.query(statement)).rejects.toBeInstanceOf(pg.DatabaseError);
  const expected = [
    'duplicate key value violates unique constraint "t_pkey"',
    expect.stringMatching(/^invalid input syntax for (type )?integer$/),
    "ERROR",
  ];
  await vi.waitFor(
    () => expect(log.split("\n").flatMap((line) => parseLoggedError(line) ?? [])).toEqual(expected),
    patiently,
  );
});

it("keeps its responses small with many tables and sessions", async () => {
  const admin = await createDatabase("large", "SELECT pg_advisory_lock(1)");
  for (let first = 1; first <= size.tables; first += 100)
    await admin.query(
      `DO $$BEGIN FOR n IN ${first}..${first + 99} LOOP EXECUTE format('CREATE TABLE t%s (id serial PRIMARY KEY)', n); END LOOP; END$$`,
    );
  await admin.query(`SELECT setval('t${size.tables}_id_seq', 2000000000)`);
  const waits: Promise<unknown>[] = [];
  for (let count = 0; count < size.sessions; count += 1) {
    const name = String(count).replaceAll(/\d/g, (digit) => "abcdefghij"[digit]);
    waits.push(
      (await connect("large")).query(`SELECT pg_advisory_xact_lock_shared(1) AS x${name}, '${"v".repeat(900)}'`),
    );
  }
  await vi.waitFor(async () => {
    const { sessions, catalogue, results } = await poll();
    expect(sessions.active.reduce((sum, { count }) => sum + count, 0)).toBe(size.sessions);
    expect(sessions.active.length).toBeLessThanOrEqual(32);
    expect(results.sessions.reading.evidence.rawBytes).toBeLessThan(10_000);
    expect(catalogue.tables.filter(({ name }) => name.startsWith("large."))).toHaveLength(200);
    expect(catalogue.keys.map(({ subject }) => subject)).toContain(`large.public.t${size.tables}.id`);
  }, patiently);
  await admin.query("SELECT pg_advisory_unlock(1)");
  await Promise.all(waits);
});

it("samples the age of statements, and the sessions that have just used a table", async () => {
  await createDatabase("ages", "CREATE TABLE t (n int)");
  const [sleeper, reader, checker] = await Promise.all(
    ["a", "b", "c"].map((name) => connect("ages", "postgres", name)),
  );
  const sleeping = expect(sleeper.query("SELECT pg_sleep(600)")).rejects.toMatchObject({ code: "57014" });
  const sample = async () => {
    await Promise.all([reader.query("SELECT * FROM gone").catch(() => null), checker.query("SELECT 1 FROM now()")]);
    return (await poll()).sessions;
  };
  await expect.poll(sample, patiently).toMatchObject({ justFinishedCount: 1, active: [{ client: "postgres/a" }] });
  const [{ meanMs, longestMs }] = (await sample()).active;
  expect(meanMs).toBe(longestMs);
  await reader.query("SELECT pg_cancel_backend($1)", [sleeper.processID]);
  await sleeping;
});
