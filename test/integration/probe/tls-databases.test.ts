import { execFileSync, spawn, type ChildProcess } from "node:child_process";
import { chmodSync, chownSync, copyFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { PromptResponse, Cluster } from "../../../contract/model/inventory";
import { listProcesses } from "../../../main/fleet/discover/processes";
import type { AnyEngine } from "../../../main/engines/api/engine";
import type { HostDiscoveryResult } from "../../../main/engines/api/discovery";
import { etcd } from "../../../main/engines/etcd";
import { postgresql } from "../../../main/engines/postgresql/replication";
import type { SshForwardedCall } from "../../../main/remote/probe/probe";
import { describeProbeError } from "../../../main/remote/probe/run-probes";
import { OutcomeUnknownError } from "../../../main/remote/probe/wire/service-login";
import type { ServiceClient } from "../../../main/remote/probe/wire/wire";
import type { HostSshClient } from "../../../main/remote/ssh/access";
import { createCertificateAuthority, type CertificateFiles } from "../../../tools/lab/certificates";
import { findPostgresBinaries } from "../../../tools/lab/embedded/binaries";
import { findFreePort } from "../../../tools/lab/free-port";
import { ensureRootFileSystem } from "../../../tools/lab/hosts/root-filesystem";
import { checkLabRequirements } from "../../../tools/lab/lab-requirements";
import { createFakeUser, createSecretAnswer, type FakeUser } from "../ssh/fake-user";
import { isSshdMissing, createSshFixture, type SshFixture } from "../ssh/real-node";
import { openWire } from "../../support/wire-helpers";
import "../../../tools/setup/all-engines";

const cluster: Cluster = { clusterId: "1", name: "orders", engine: "etcd", nodes: [], members: [], addedAt: 0 };
/** PostgreSQL refuses to run as root, so the tests use an unprivileged account. */
const nobody = process.getuid?.() === 0 ? { uid: 65_534, gid: 65_534 } : {};

describe.skipIf(isSshdMissing)("databases that require TLS, behind a real sshd", () => {
  let ssh: SshFixture;
  let node: HostSshClient;
  let issue: ReturnType<typeof createCertificateAuthority>;
  let files: CertificateFiles;
  let wire: ServiceClient;
  let fakeUser: FakeUser;
  let answer: PromptResponse = createSecretAnswer("right");
  const started: ChildProcess[] = [];

  beforeAll(async () => {
    ssh = createSshFixture();
    chmodSync(ssh.directory, 0o755);
    node = ssh.node(ssh.login((await ssh.sshd()).port));
    await node.ready();
    issue = createCertificateAuthority(join(ssh.directory, "tls"));
    files = issue("database");
    fakeUser = createFakeUser(() => answer);
    ({ wire } = openWire(join(ssh.directory, "kept"), fakeUser, cluster));
  });
  afterAll(async () => {
    wire.close();
    for (const child of started) {
      const ended = new Promise((done) => child.once("exit", done));
      child.kill("SIGQUIT");
      await ended;
    }
    await ssh.close();
  });

  const call = (asked: SshForwardedCall): Promise<string> => wire.call(node, asked, 10_000);
  /** Unrelated servers may also be running on this machine. */
  const look = async (engine: AnyEngine, name: string, user = ""): Promise<HostDiscoveryResult | undefined> =>
    engine.discovery?.detect(node, {
      address: "127.0.0.1",
      addresses: [],
      given: { user, certFile: "", keyFile: "" },
      processes: async () =>
        (await listProcesses(node, [name])).filter(({ pid }) => started.some((one) => one.pid === pid)),
      call,
      describeReason: (error) => describeProbeError(error, "node"),
    });
  async function until(work: () => Promise<unknown>): Promise<void> {
    for (let attempt = 0; attempt < 100; attempt += 1) {
      const isDone = await work().then(
        () => true,
        () => false,
      );
      if (isDone) return;
      await pause(100);
    }
    throw new Error("it does not come up");
  }

  it("reads a PostgreSQL server that allows only hostssl, and prompts for the password once", async () => {
    const binaries = findPostgresBinaries();
    if (binaries === null) throw new Error("PostgreSQL is missing");
    const data = join(ssh.directory, "pg", "data");
    const at = (file: string): string => join(ssh.directory, "pg", file);
    mkdirSync(at(""));
    writeFileSync(at("password"), "right");
    for (const [from, to] of [
      [files.cert, "server.crt"],
      [files.key, "server.key"],
    ] as const) {
      copyFileSync(from, at(to));
      chmodSync(at(to), 0o600);
    }
    if (nobody.uid !== undefined)
      for (const path of ["", "password", "server.crt", "server.key"]) chownSync(at(path), nobody.uid, nobody.gid);
    const initdb = ["-D", data, "-U", "postgres", `--pwfile=${at("password")}`, "--auth=scram-sha-256", "--no-sync"];
    execFileSync(join(binaries.directory, "initdb"), [...initdb, "--no-locale"], { stdio: "ignore", ...nobody });
    writeFileSync(join(data, "pg_hba.conf"), "hostssl all all all scram-sha-256\n");
    const port = await findFreePort(["127.0.0.1"]);
    const settings = {
      ...{ listen_addresses: "127.0.0.1", port, unix_socket_directories: "", dynamic_shared_memory_type: "mmap" },
      ...{ ssl: "on", ssl_cert_file: at("server.crt"), ssl_key_file: at("server.key") },
    };
    const words = Object.entries(settings).flatMap(([name, value]) => ["-c", `${name}=${value}`]);
    started.push(spawn(join(binaries.directory, "postgres"), ["-D", data, ...words], { stdio: "ignore", ...nobody }));
    const tls = { serverName: "", caFile: "", certFile: "", keyFile: "" };
    const login = { target: { kind: "tcp", host: "127.0.0.1", port }, user: "postgres", database: "postgres" } as const;
    const version = { kind: "postgres", login: { ...login, tls }, statement: "SHOW ssl" } as const;
    await until(() => call(version));
    expect(await call(version)).toBe('[{"ssl":"on"}]');
    expect(fakeUser.asked.length).toBe(1);
    // Each session first tries to connect without a password. That attempt's late close event must not close the
    // session that is kept.
    for (let look = 0; look < 5; look += 1) {
      await pause(100);
      await call(version);
    }
    const own = "SELECT count(*) AS own FROM pg_stat_activity WHERE application_name = 'evenkeel'";
    expect(await call({ ...version, statement: own })).toBe('[{"own":"1"}]');
    // Reads are sent together. One that fails, hangs or is too large must not take the others with it.
    const read = (statement: string, deadlineMs = 10_000) =>
      wire
        .call(node, { ...version, statement, reads: true }, deadlineMs, 100_000)
        .catch((error: unknown) => (error instanceof OutcomeUnknownError ? error.problem : error).kind);
    expect(
      await Promise.all([
        read("SELECT 1 AS n"),
        read("SELECT 1 / 0"),
        read("SELECT pg_sleep(0.6) AS n", 1_000),
        read("SELECT pg_sleep(0.6) AS n", 1_000),
        read("SELECT pg_sleep(3)", 300),
        read("SELECT 2 AS n"),
        read("SELECT repeat('x', 1000000)"),
        read("SELECT 3 AS n"),
      ]),
    ).toEqual([
      '[{"n":"1"}]',
      "statement-failed",
      '[{"n":""}]',
      '[{"n":""}]',
      "silent",
      '[{"n":"2"}]',
      "too-large",
      '[{"n":"3"}]',
    ]);
    // A statement that may change something waits for its turn, so it is not sent twice if the session ends before.
    await call({ ...version, statement: "CREATE SEQUENCE sent" });
    const counted = [read("SELECT pg_sleep(0.6)", 200), call({ ...version, statement: "SELECT nextval('sent')" })];
    await Promise.all([...counted, pause(1_000)]);
    expect(await read("SELECT last_value AS n FROM sent")).toBe('[{"n":"1"}]');
    await expect(call({ ...version, login })).rejects.toMatchObject({ kind: "takes-tls" });
    // Discovery finds every server on the machine, including this one.
    const found = await postgresql.discovery?.detect(node, {
      address: "127.0.0.1",
      addresses: [],
      given: { user: "postgres", certFile: "", keyFile: "" },
      processes: () => Promise.resolve([]),
      call: (asked) =>
        asked.kind === "postgres" && asked.login.target.kind === "tcp" && asked.login.target.port === port
          ? call(asked)
          : Promise.reject(new Error("another's")),
      describeReason: (error) => describeProbeError(error, "node"),
    });
    expect(found?.members.map(({ member }) => [member.settings.port, member.settings.tls])).toEqual([[port, true]]);
    expect(fakeUser.asked.length).toBe(1);
  });

  it.skipIf(checkLabRequirements() !== null && process.env.CI !== "true")(
    "reads an etcd that requires client certificates, and also a user and password once authentication is enabled",
    async () => {
      const program = join(await ensureRootFileSystem(console.log), "usr", "bin", "etcd");
      const [port, peerPort] = [await findFreePort(["127.0.0.1"]), await findFreePort(["127.0.0.1"])];
      const url = `https://127.0.0.1:${port}`;
      const words = Object.entries({
        name: "e1",
        "data-dir": join(ssh.directory, "etcd"),
        "listen-client-urls": url,
        "advertise-client-urls": url,
        "listen-peer-urls": `http://127.0.0.1:${peerPort}`,
        "initial-advertise-peer-urls": `http://127.0.0.1:${peerPort}`,
        "initial-cluster": `e1=http://127.0.0.1:${peerPort}`,
        "client-cert-auth": "true",
        "trusted-ca-file": files.ca,
        "cert-file": files.cert,
        "key-file": files.key,
      }).map(([name, value]) => `--${name}=${value}`);
      started.push(spawn(program, words, { stdio: "ignore" }));
      await until(async () => {
        const found = await look(etcd, "etcd");
        if (found?.problems.length !== 0) throw new Error(JSON.stringify(found?.problems));
      });
      const [member] = (await look(etcd, "etcd"))?.members ?? [];
      expect(member?.member.settings).toMatchObject({ tls: true, certFile: `host:${files.cert}`, name: "e1" });

      const unnamed = issue("unnamed", 400, "/O=console");
      const login = { service: "etcd", target: { kind: "tcp", host: "127.0.0.1", port } } as const;
      const ask = (
        path: string,
        body: object,
        account?: { user: string; by: "etcd-token" },
        { cert: certFile, key: keyFile } = unnamed,
      ): Promise<string> =>
        call({
          kind: "http",
          login: { ...login, tls: { serverName: "", caFile: "", certFile, keyFile }, ...(account && { account }) },
          method: "POST",
          path,
          body: JSON.stringify(body),
        });
      await ask("/v3/auth/user/add", { name: "root", password: "right" });
      await ask("/v3/auth/user/grant", { user: "root", role: "root" });
      await ask("/v3/auth/enable", {});
      const key = { key: Buffer.from("a").toString("base64") };
      expect(await ask("/v3/kv/range", key)).toMatch(/^HTTP\S+ 4/);
      const before = fakeUser.asked.length;
      const root = { user: "root", by: "etcd-token" } as const;
      expect(await ask("/v3/kv/range", key, root)).toMatch(/^HTTP\S+ 200/);
      expect(await ask("/v3/kv/put", { ...key, value: key.key }, root)).toMatch(/^HTTP\S+ 200/);
      expect(fakeUser.asked.length).toBe(before + 1);
      await expect(ask("/v3/kv/range", key, { ...root, user: "other" }, files)).rejects.toMatchObject({
        kind: "client-certificate-refused",
      });
      answer = createSecretAnswer("wrong");
      await expect(ask("/v3/kv/range", key, { ...root, user: "guest" })).rejects.toMatchObject({
        kind: "login-refused",
      });
    },
  );
});
