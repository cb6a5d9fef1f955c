import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { once } from "node:events";
import { chmodSync, chownSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import pg from "pg";
import { afterAll, beforeAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { OutcomeUnknownError } from "../../../main/remote/probe/wire/service-login";
import { createServiceClient } from "../../../main/remote/probe/wire/wire";
import type { HostSshClient } from "../../../main/remote/ssh/access";
import { findPostgresBinaries } from "../../../tools/lab/embedded/binaries";
import { findFreePort } from "../../../tools/lab/free-port";
import { createFakePasswords, trustAllCertificates } from "../../support/wire-helpers";
import { createSshFixture, isSshdMissing, type SshFixture } from "../ssh/real-node";
import { parametersSql, parseParameters } from "../../../main/engines/postgresql/server/reading/parameters";
import { createWorkProbe } from "../../../main/engines/postgresql/server/recovery/work-in-flight";
import { loginIntervalMs } from "../../../main/remote/probe/wire/session-cache";

/** PostgreSQL refuses to run as root. */
const nobody = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};
const patiently = { timeout: 90_000, interval: 200 };

describe.skipIf(isSshdMissing)("the routine reads of PostgreSQL", () => {
  let ssh: SshFixture;
  let node: HostSshClient;
  let server: ChildProcess;
  let port: number;

  async function connect(): Promise<pg.Client> {
    const client = new pg.Client({ host: "127.0.0.1", port, user: "postgres" });
    await client.connect();
    return client;
  }

  function openWire(user = "postgres") {
    const wire = createServiceClient(createFakePasswords(), trustAllCertificates);
    onTestFinished(() => wire.close());
    const login = { target: { kind: "tcp", host: "127.0.0.1", port }, user, database: "postgres" } as const;
    const send = (statement: string, options = {}, deadlineMs = 5_000) =>
      wire
        .call(node, { kind: "postgres", login, statement, ...options }, deadlineMs)
        .catch((error: unknown) => (error instanceof OutcomeUnknownError ? error.problem : error).kind);
    const poll = (statement: string, deadlineMs?: number) =>
      send(statement, { reads: true, isRoutine: true }, deadlineMs);
    return { send, poll };
  }

  beforeAll(async () => {
    ssh = createSshFixture();
    chmodSync(ssh.directory, 0o755);
    node = ssh.node(ssh.login((await ssh.sshd()).port));
    const data = join(ssh.directory, "pg");
    mkdirSync(data);
    if (nobody.uid !== undefined) chownSync(data, nobody.uid, nobody.gid);
    const { directory } = findPostgresBinaries();
    const initdb = ["-D", data, "-U", "postgres", "--auth=trust", "--no-sync", "--no-locale"];
    execFileSync(join(directory, "initdb"), initdb, { stdio: "ignore", ...nobody });
    port = await findFreePort(["127.0.0.1"]);
    const options = ["-D", data, "-h", "127.0.0.1", "-p", String(port), "-k", "", "-c", "statement_timeout=1h"];
    server = spawn(join(directory, "postgres"), options, { stdio: "ignore", ...nobody });
    await node.ready();
  });
  afterAll(async () => {
    const exited = once(server, "exit");
    server.kill("SIGQUIT");
    await exited;
    await ssh.close();
  });

  it("are prepared once per session, and leave other statements the server's own timeout", async () => {
    const { send, poll } = openWire();
    await expect.poll(() => send("SELECT 1 AS n"), patiently).toBe('[{"n":"1"}]');
    const timeout = "SELECT current_setting('statement_timeout') AS value";
    expect(await Promise.all([poll(timeout), poll("SELECT missing"), poll(timeout), send(timeout)])).toEqual([
      '[{"value":"10s"}]',
      "statement-failed",
      '[{"value":"10s"}]',
      '[{"value":"1h"}]',
    ]);
    expect([await poll("SELECT missing"), await poll(timeout)]).toEqual(["statement-failed", '[{"value":"10s"}]']);
    expect(JSON.parse(await send("SELECT statement FROM pg_prepared_statements"))).toEqual([{ statement: timeout }]);
  });

  it("start three sessions at most behind a lock, and leave none waiting for it", async () => {
    const { send, poll } = openWire();
    await expect.poll(() => send("SELECT 1 AS n"), patiently).toBe('[{"n":"1"}]');
    const [holder, observer] = [await connect(), await connect()];
    onTestFinished(async () => void (await Promise.all([holder.end(), observer.end()])));
    await holder.query("CREATE TABLE locked ()");
    await holder.query("BEGIN; LOCK TABLE locked");
    const countWaiting = async () =>
      (await observer.query("SELECT FROM pg_locks WHERE relation = 'locked'::regclass AND NOT granted")).rowCount;

    const answers = await Promise.all([1, 2, 3, 4, 5, 6].map((n) => poll(`SELECT ${n} FROM locked`, 1_500)));
    expect(new Set(answers)).toEqual(new Set(["silent"]));
    expect(await countWaiting()).toBe(3);
    await expect.poll(countWaiting, patiently).toBe(0);
    expect(await poll("SELECT 1 AS n")).toBe('[{"n":"1"}]');
  });

  async function openSession(statement: string): Promise<pg.Client> {
    const client = await connect();
    onTestFinished(() => client.end());
    await client.query(statement);
    return client;
  }

  it("come to see what a new login gets, but keep their session while no other is to be had", async () => {
    const admin = await openSession("CREATE ROLE monitor LOGIN");
    const { poll } = openWire("monitor");
    const now = performance.now.bind(performance);
    let skippedMs = 0;
    const clock = vi.spyOn(performance, "now").mockImplementation(() => now() + skippedMs);
    onTestFinished(() => clock.mockRestore());
    const read = () => poll("SELECT current_setting('default_transaction_read_only') AS value FROM pg_sleep(0.2)");
    const readLater = () => {
      skippedMs += loginIntervalMs;
      return read();
    };
    expect(await read()).toContain('"off"');
    await admin.query(
      "ALTER ROLE monitor SET default_transaction_read_only = on; ALTER ROLE monitor CONNECTION LIMIT 0",
    );
    for (let count = 0; count < 3; count += 1) expect(await readLater()).toContain('"off"');
    await admin.query("ALTER ROLE monitor CONNECTION LIMIT -1");
    // The statement that is under way finishes in the old session.
    expect(await readLater()).toContain("value");
    await expect.poll(read, patiently).toContain('"on"');
    const countSessions = async () =>
      (await admin.query("SELECT FROM pg_stat_activity WHERE usename = 'monitor'")).rowCount;
    await expect.poll(countSessions, patiently).toBe(1);
    await admin.query("ALTER ROLE monitor NOLOGIN");
    await expect.poll(readLater, patiently).toBe("login-refused");
  });

  it("name the roles and databases that lower synchronous_commit, in any spelling", async () => {
    await openSession(`CREATE ROLE app LOGIN; CREATE ROLE owners; ALTER ROLE owners SET synchronous_commit = off;
      ALTER ROLE app IN DATABASE postgres SET synchronous_commit = 'False'; ALTER ROLE app SET synchronous_commit = local;
      ALTER DATABASE template1 SET synchronous_commit = 0`);
    expect(parseParameters(await openWire().poll(parametersSql))).toMatchObject({
      asynchronous_committers: "ROLE app IN DATABASE postgres, DATABASE template1",
      local_committers: "ROLE app",
    });
  });

  it("find the backups that a restart or a promotion would end, and no ordinary session", async () => {
    await openSession("CREATE ROLE stranger LOGIN");
    await openSession("BEGIN; SELECT 'pg_backup_start()'");
    await openSession("SET application_name = barman");
    await openSession("SET application_name = pg_dump; BEGIN");
    await openSession("SET application_name = nightly; SELECT pg_backup_start('label', true)");
    const list = async (event, user?) => {
      const { ask, parse } = createWorkProbe(null, null, event);
      return parse(await openWire(user).send(ask.statement))
        .map(({ kind, name }) => `${kind} ${name}`)
        .toSorted();
    };
    expect(await list("restart")).toEqual(["backup nightly, postgres@127.0.0.1", "backup pg_dump, postgres@127.0.0.1"]);
    expect(await list("promotion")).toEqual(["backup nightly, postgres@127.0.0.1"]);
    await expect(list("restart", "stranger")).rejects.toThrow("load/sessions-hidden");
  });
});
