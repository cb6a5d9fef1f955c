import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { Certificate } from "../../../contract/model/certificates";
import type { PromptResponse, Cluster } from "../../../contract/model/inventory";
import { listRules } from "../../../main/engines/api/findings";
import type { CertificateStore } from "../../../main/fleet/credentials/certificates";
import type { PasswordCache } from "../../../main/fleet/credentials/passwords";
import { certificateFindings } from "../../../main/monitor/assess/certificates";
import { systemClock } from "../../../main/base/clock";
import { listProcesses } from "../../../main/fleet/discover/processes";
import type { DiscoveryContext } from "../../../main/engines/api/discovery";
import { redisClusterEngine } from "../../../main/engines/redis/cluster";
import type { RedisCall, TlsOptions } from "../../../main/remote/probe/probe";
import { parseCertificate } from "../../../main/remote/probe/certificates";
import { pollClusterMembers } from "../../../main/fleet/inventory/gather";
import { createProbeRunner, describeProbeError } from "../../../main/remote/probe/run-probes";
import type { ServiceClient } from "../../../main/remote/probe/wire/wire";
import type { SshConnectionPool, HostSshClient } from "../../../main/remote/ssh/access";
import { createCertificateAuthority, type CertificateFiles } from "../../../tools/lab/certificates";
import { findFreePort } from "../../../tools/lab/free-port";
import { startRedis, getRedisServerPath, type RedisProcess } from "../../../tools/lab/redis-process";
import { createFakeUser, createSecretAnswer, type FakeUser } from "../ssh/fake-user";
import { isSshdMissing, createSshFixture, type SshFixture } from "../ssh/real-node";
import { openWire } from "../../support/wire-helpers";
import "../../../tools/setup/all-engines";

const lacksRedis = getRedisServerPath() === null && process.env.CI !== "true";

describe.skipIf(isSshdMissing || lacksRedis)("servers that require TLS, behind a real sshd", () => {
  let ssh: SshFixture;
  let node: HostSshClient;
  let issue: (name: string, days?: number) => CertificateFiles;
  let files: CertificateFiles;
  let servers: RedisProcess[];
  let wire: ServiceClient;
  let desk: CertificateStore;
  let passwords: PasswordCache;
  let fakeUser: FakeUser;
  let answer: PromptResponse = createSecretAnswer("right");

  beforeAll(async () => {
    ssh = createSshFixture();
    node = ssh.node(ssh.login((await ssh.sshd()).port));
    await node.ready();
    issue = createCertificateAuthority(join(ssh.directory, "tls"));
    files = issue("redis");
    const words = ["--cluster-enabled", "yes", "--requirepass", "right"];
    servers = [];
    for (const name of ["a", "b", "c"]) {
      const port = await findFreePort(["127.0.0.1"]);
      const place = ["--cluster-port", String(await findFreePort(["127.0.0.1"])), "--tls-cluster", "yes"];
      servers.push(await startRedis(join(ssh.directory, name), port, [...words, ...place], files));
    }
    mkdirSync(join(ssh.directory, "kept"));
    open();
  });
  afterAll(async () => {
    wire.close();
    await Promise.all(servers.map((one) => one.stop()));
    await ssh.close();
    rmSync(ssh.directory, { recursive: true, force: true });
  });

  function open(): void {
    fakeUser = createFakeUser(() => answer);
    ({ desk, passwords, wire } = openWire(join(ssh.directory, "kept"), fakeUser, cluster));
  }
  const cluster: Cluster = {
    clusterId: "1",
    name: "orders",
    engine: "redis-cluster",
    nodes: [],
    members: [],
    addedAt: 0,
  };
  const own = (): TlsOptions => ({
    serverName: "",
    caFile: "",
    certFile: `host:${files.cert}`,
    keyFile: `host:${files.key}`,
  });
  const call = ({ port }: { readonly port: number }, tls: TlsOptions | null = own(), user = ""): RedisCall => ({
    kind: "redis",
    login: { target: { kind: "tcp", host: "127.0.0.1", port }, user, tls },
    command: ["CLUSTER", "MYID"],
  });
  const failedLogins = (): number =>
    servers
      .flatMap((one) => [...one.cli("--no-auth-warning", "-a", "right", "ACL", "LOG").matchAll(/^count\n(\d+)$/gm)])
      .reduce((sum, [, count]) => sum + Number(count), 0);
  const first = (): RedisProcess => servers[0] as RedisProcess;

  it("reports that TLS is required, and then that a client certificate is required", async () => {
    await expect(wire.call(node, call(first(), null), 5_000)).rejects.toMatchObject({ kind: "takes-tls" });
    const bare = { serverName: "", caFile: "", certFile: "", keyFile: "" };
    await expect(wire.call(node, call(first(), bare), 5_000)).rejects.toMatchObject({
      kind: "client-certificate-missing",
    });
    const other = createCertificateAuthority(join(ssh.directory, "other"))("stranger");
    const strange = { ...bare, certFile: other.cert, keyFile: other.key };
    await expect(wire.call(node, call(first(), strange), 5_000)).rejects.toMatchObject({
      kind: "client-certificate-refused",
      facts: { problem: "wire/alert.unknown-authority" },
    });
    const none = { ...bare, certFile: "host:/nowhere/client.crt" };
    await expect(wire.call(node, call(first(), none), 5_000)).rejects.toMatchObject({ kind: "certificate-unreadable" });
  });

  it("distinguishes a missing client certificate from a cipher mismatch, also with TLS 1.2", async () => {
    const port = await findFreePort(["127.0.0.1"]);
    const old = await startRedis(join(ssh.directory, "old"), port, ["--tls-protocols", "TLSv1.2"], files);
    try {
      const bare = { serverName: "", caFile: "", certFile: "", keyFile: "" };
      await expect(wire.call(node, call(old, bare), 5_000)).rejects.toMatchObject({
        kind: "client-certificate-missing",
      });
      expect(JSON.parse(await wire.call(node, { ...call(old), command: ["PING"] }, 5_000))).toBe("PONG");
      old.cli("CONFIG", "SET", "tls-ciphers", "ECDHE-RSA-AES256-GCM-SHA384");
      await expect(wire.call(node, call(old, { ...bare }), 5_000)).rejects.toMatchObject({
        kind: "tls-refused",
        facts: { problem: "wire/alert.cipher" },
      });
    } finally {
      await old.stop();
    }
  });

  it("detects that a four-letter command was sent to a TLS-only port", async () => {
    const target = { kind: "tcp", host: "127.0.0.1", port: first().port } as const;
    const word = { kind: "words", service: "ZooKeeper", target, word: "srvr" } as const;
    await expect(wire.call(node, word, 5_000)).rejects.toMatchObject({ kind: "takes-tls" });
  });

  it("tries a wrong password on only one server, and prompts once for all three", async () => {
    answer = createSecretAnswer("wrong");
    const before = failedLogins();
    const all = (): Promise<readonly PromiseSettledResult<string>[]> =>
      Promise.allSettled(servers.map((one) => wire.call(node, call(one), 10_000)));
    expect((await all()).map(({ status }) => status)).toEqual(["rejected", "rejected", "rejected"]);
    // After two wrong passwords, no server is tried again.
    expect([fakeUser.asked.length, failedLogins() - before]).toEqual([2, 2]);
    await all();
    expect([fakeUser.asked.length, failedLogins() - before]).toEqual([2, 2]);
    answer = createSecretAnswer("right");
    passwords.askAgain();
    expect((await all()).map(({ status }) => status)).toEqual(["fulfilled", "fulfilled", "fulfilled"]);
    expect([fakeUser.asked.length, failedLogins() - before]).toEqual([3, 2]);
  });

  it("discovery detects TLS and uses the certificate named in the server's configuration", async () => {
    const ask: DiscoveryContext = {
      address: "127.0.0.1",
      addresses: [],
      given: { user: "", certFile: files.cert, keyFile: files.key },
      // Unrelated servers may also be running on this machine.
      processes: async () =>
        (await listProcesses(node, ["redis-server"])).filter(({ pid }) => servers.some((one) => one.pid === pid)),
      call: (asked) => wire.call(node, asked, 10_000),
      describeReason: (error) => describeProbeError(error, "node"),
    };
    const found = await redisClusterEngine.discovery?.detect(node, ask);
    // These servers were started by hand with flags only, so they are monitored but could not be started again.
    expect(found?.notes.map(({ code }) => code)).toEqual(servers.map(() => "redis-replication/launch.no-file"));
    expect(found?.members.map(({ member }) => [member.settings.port, member.settings.tls])).toEqual(
      servers.map(({ port }) => [port, true]).sort(([one], [other]) => Number(one) - Number(other)),
    );
    const unasked = await redisClusterEngine.discovery?.detect(node, {
      ...ask,
      given: { user: "", certFile: "", keyFile: "" },
    });
    expect(unasked?.problems.map(({ code }) => code)).toEqual(servers.map(() => "wire/client-certificate-missing"));
    for (const [at, { port }] of servers.entries())
      writeFileSync(
        join(ssh.directory, ["a", "b", "c"][at] ?? "", "redis.conf"),
        `port 0\ntls-port ${port}\ntls-cert-file "${files.cert}"\ntls-key-file ${files.key}\n`,
      );
    const ownFiles = await redisClusterEngine.discovery?.detect(node, {
      ...ask,
      given: { user: "", certFile: "", keyFile: "" },
    });
    expect(ownFiles?.members.map(({ member }) => member.settings.certFile)).toEqual(
      servers.map(() => `host:${files.cert}`),
    );
  });

  it("rejects a changed certificate until the operator accepts it, also after an app restart", async () => {
    const { port } = first();
    await first().stop();
    const renewed = issue("renewed", 20);
    servers[0] = await startRedis(join(ssh.directory, "a2"), port, ["--requirepass", "right"], renewed);
    wire.close();
    open();
    const asked = wire.call(node, call(first()), 5_000);
    await expect(asked).rejects.toMatchObject({ kind: "certificate-changed", facts: { subject: "CN=renewed" } });
    const present = async (): Promise<Certificate> =>
      parseCertificate(await wire.call(node, { kind: "certificate", of: call(first()) }, 5_000));
    const place = { node: "node", service: "Redis", target: `127.0.0.1:${port}` };
    const services = [{ ...place, member: "a", present }];
    const [seen] = await desk.read(services, describeProbeError);
    expect([seen?.known?.subject, seen?.presented?.subject]).toEqual(["CN=redis", "CN=renewed"]);
    const accepted = [
      { ...place, oldFingerprint: seen?.known?.fingerprint ?? "", newFingerprint: seen?.presented?.fingerprint ?? "" },
    ];
    const accept = (typed: string, reason = "renewed"): Promise<void> =>
      desk.accept(cluster, services, { typed, reason, accepted });
    await expect(accept("order")).rejects.toMatchObject({ sentence: { code: "request/certificate-name" } });
    await accept("orders");
    await expect(accept("orders")).rejects.toMatchObject({ sentence: { code: "request/certificate-moved" } });
    expect(JSON.parse(await wire.call(node, { ...call(first()), command: ["PING"] }, 5_000))).toBe("PONG");
  });

  it("reports a certificate's expiry date both before and after it expires", async () => {
    const { port } = first();
    const settings = { port, tls: true, certFile: files.cert, keyFile: files.key, nodeId: "a" };
    const dayMs = 86_400_000;
    const after = async (days: number): Promise<readonly (readonly [string, string | undefined])[]> =>
      redisClusterEngine.open(async (engine) => {
        const clock = { ...systemClock, nowMs: () => Date.now() + days * dayMs };
        const parts = {
          access: { node: () => node } as unknown as SshConnectionPool,
          take: createProbeRunner({ clock, wire }),
        };
        const { members } = await pollClusterMembers(parts, engine, [{ member: "a", node: "node", settings }], null);
        return listRules(certificateFindings).flatMap((rule) =>
          rule.find(members).map(({ level }) => [rule.code, level] as const),
        );
      });
    expect(await after(0)).toEqual([]);
    expect(await after(16)).toEqual([["assess/CertificateEnds", "watch"]]);
    expect(await after(19)).toEqual([["assess/CertificateEnds", "degraded"]]);
    expect(await after(21)).toEqual([["assess/CertificateEnded", undefined]]);
  });
});
