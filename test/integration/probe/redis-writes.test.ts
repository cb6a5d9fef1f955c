import { mkdirSync } from "node:fs";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { engines } from "../../../tools/setup/all-engines";
import { gradeProblem } from "../../../main/monitor/assess/thresholds";
import { pollClusterMembers } from "../../../main/fleet/inventory/gather";
import { createProbeRunner } from "../../../main/remote/probe/run-probes";
import { createServiceClient, type ServiceClient } from "../../../main/remote/probe/wire/wire";
import type { SshConnectionPool } from "../../../main/remote/ssh/access";
import { findFreePort } from "../../../tools/lab/free-port";
import { getRedisServerPath, startRedis, type RedisProcess } from "../../../tools/lab/redis-process";
import { createFakeClock } from "../../support/fake-clock";
import type { UntypedValue } from "../../support/field-cases";
import { createFakePasswords, trustAllCertificates } from "../../support/wire-helpers";
import { createSshFixture, isSshdMissing, type SshFixture } from "../ssh/real-node";

const isMissing = isSshdMissing || (getRedisServerPath() === null && process.env.CI !== "true");
const patiently = { timeout: 20_000 };
const writeFindingPattern = /Writes|BlockedClients|PersistenceFails|MemoryNearLimit/;

describe.skipIf(isMissing)("a real Redis master that responds but completes no writes", { timeout: 60_000 }, () => {
  let ssh: SshFixture;
  let access: SshConnectionPool;
  let wire: ServiceClient;
  let redis: RedisProcess;
  let directory: string;
  let serverCount = 0;
  const clients: Socket[] = [];

  beforeAll(async () => {
    ssh = createSshFixture();
    ({ access } = ssh.access(ssh.login((await ssh.sshd()).port)));
    await access.node("node").ready();
  });
  afterAll(() => ssh.close());

  beforeEach(async () => {
    wire = createServiceClient(
      createFakePasswords(
        () => null,
        () => undefined,
      ),
      trustAllCertificates,
    );
    directory = join(ssh.directory, `redis-${(serverCount += 1)}`);
    redis = await startRedis(directory, await findFreePort(["127.0.0.1"]));
  });
  afterEach(async () => {
    for (const client of clients.splice(0)) client.destroy();
    wire.close();
    await redis.stop();
  });

  const waitForInfo = (line: string) => expect.poll(() => redis.cli("INFO").split("\r\n"), patiently).toContain(line);
  const reportsPauses = () => redis.cli("INFO").includes("paused_actions");

  /** Sends each command on a new connection, and waits until all of them are blocked. */
  async function block(...commands: string[]): Promise<void> {
    for (const command of commands) {
      const client = connect(redis.port, "127.0.0.1");
      client.write(`${command}\r\n`);
      clients.push(client);
    }
    await waitForInfo(`blocked_clients:${clients.length}`);
  }

  async function disconnectClients(): Promise<void> {
    for (const client of clients.splice(0)) client.destroy();
    await waitForInfo("blocked_clients:0");
  }

  /** Returns a function that advances a fake clock and polls the server as the monitor does. */
  function monitor(engineId = "redis-replication") {
    const engine = engines.find(({ id }) => id === engineId)?.open((opened): UntypedValue => opened);
    const clock = createFakeClock();
    const deps = { access, take: createProbeRunner({ clock, wire }) };
    const identity = { kind: "data", masterName: "main", nodeId: "id", announced: `127.0.0.1:${redis.port}` };
    const members = [{ member: "m", node: "node", settings: { ...identity, port: redis.port } }];
    let last: UntypedValue = null;
    return async (afterSeconds = 0, purpose: "cycle" | "recovery" = "cycle") => {
      clock.pass(afterSeconds * 1000);
      last = await pollClusterMembers(deps, engine, members, last, purpose);
      const [{ readings }] = last.members;
      expect(readings.info.kind).toBe("value");
      const snapshot = engine.reading.snapshot(last.members);
      const findings = engine.health.rules
        .filter(({ code }: UntypedValue) => writeFindingPattern.test(code))
        .flatMap(({ code, level, find }: UntypedValue) =>
          find(snapshot)
            .flatMap((one) => gradeProblem(one, { settings: [], clusterId: null }) ?? [])
            .map((one: UntypedValue) => `${one.level ?? level} ${code.split("/")[1]}`),
        );
      return { findings, snapshot, hasListedClients: readings.pausedClients.kind === "value" };
    };
  }

  describe.each(["redis-replication", "redis-sentinel", "redis-cluster"])("%s", (engineId) => {
    it("is critical once a pause has outlasted any failover, even if clients keep reconnecting", async () => {
      const poll = monitor(engineId);
      await poll();
      redis.cli("CLIENT", "PAUSE", "600000", "WRITE");
      for (const [afterSeconds, command] of [
        [5, "SET a 1"],
        [12, "PUBLISH a 1"],
        [13, "MULTI\r\nINCR b\r\nEXEC"],
      ] as const) {
        await disconnectClients();
        await block(command);
        expect((await poll(afterSeconds)).findings).toEqual([]);
      }
      expect((await poll(10)).findings).toEqual(["critical WritesPaused"]);
      expect((await poll(1)).findings).toEqual(["critical WritesPaused"]);
      redis.cli("CLIENT", "UNPAUSE");
      await waitForInfo("blocked_clients:0");
      expect((await poll(1)).findings).toEqual([]);
    });

    it("is critical when it rejects writes with NOREPLICAS, OOM or MISCONF", async () => {
      const poll = monitor(engineId);
      redis.cli("CONFIG", "SET", "min-replicas-to-write", "1");
      expect(redis.cli("SET", "a", "1")).toMatch(/^NOREPLICAS/);
      expect((await poll()).findings).toEqual(["critical WritesRefused"]);
      redis.cli("CONFIG", "SET", "min-replicas-to-write", "0");

      redis.cli("CONFIG", "SET", "maxmemory", "1");
      expect(redis.cli("SET", "a", "1")).toMatch(/^OOM/);
      expect((await poll(60)).findings).toEqual(["critical MemoryNearLimit"]);
      redis.cli("CONFIG", "SET", "maxmemory", "0");

      mkdirSync(join(directory, "dump.rdb"));
      redis.cli("CONFIG", "SET", "save", "3600 1");
      redis.cli("BGSAVE");
      await waitForInfo("rdb_last_bgsave_status:err");
      expect(redis.cli("SET", "a", "1")).toMatch(/^MISCONF/);
      expect((await poll(60)).findings).toEqual(["critical PersistenceFails"]);
    });
  });

  it("is critical when it rejects writes just below maxmemory", async () => {
    const poll = monitor();
    redis.cli("SETRANGE", "large", "500000", "x");
    for (let at = 0; at < 30; at += 1) redis.cli("COPY", "large", `copy-${at}`);
    await poll();
    const usedBytes = Number(/used_memory:(\d+)/.exec(redis.cli("INFO"))?.[1]);
    redis.cli("CONFIG", "SET", "maxmemory", String(usedBytes + 400_000));
    expect((await poll(5)).findings).toEqual(["degraded MemoryNearLimit"]);
    const value = "x".repeat(100_000);
    expect(redis.cli("MSET", ...["a", "b", "c", "d", "e", "f", "g", "h"].flatMap((key) => [key, value]))).toMatch(
      /^OOM/,
    );
    expect((await poll(5)).findings).toEqual(["critical MemoryNearLimit"]);
  });

  it("does not add up separate short pauses", async () => {
    const poll = monitor();
    for (let round = 0; round < 3; round += 1) {
      redis.cli("CLIENT", "PAUSE", "600000", "WRITE");
      await block("PUBLISH a 1");
      expect([(await poll(20)).findings, (await poll(20)).findings]).toEqual([[], []]);
      redis.cli("CLIENT", "UNPAUSE");
      await disconnectClients();
      expect((await poll(20)).findings).toEqual([]);
    }
  });

  it("counts the time that a client has waited before the first poll", async () => {
    redis.cli("CLIENT", "PAUSE", "600000", "WRITE");
    await block("SET a 1");
    const readPausedMs = async () => (await monitor()()).snapshot.servers[0].writePause.pausedMs;
    await expect.poll(readPausedMs, patiently).toBeGreaterThanOrEqual(1000);
  });

  it("does not mistake clients that wait for data or replicas for a pause", async () => {
    const poll = monitor();
    await block(
      "BLPOP a 0",
      "BZPOPMIN b 0",
      "BLMOVE c d LEFT LEFT 0",
      "XREAD BLOCK 0 STREAMS e $",
      "SET f 1\r\nWAIT 1 0",
    );
    for (const afterSeconds of [0, 60, 60]) expect((await poll(afterSeconds)).findings).toEqual([]);
  });

  it("lists clients only if some are blocked and no write has completed, and never for a recovery", async () => {
    const poll = monitor();
    expect((await poll()).hasListedClients).toBe(false);
    await block("BLPOP a 0");
    redis.cli("SET", "b", "1");
    expect((await poll(60)).hasListedClients).toBe(false);
    expect((await poll(60)).hasListedClients).toBe(!reportsPauses());
    expect((await poll(60, "recovery")).hasListedClients).toBe(false);
  });

  it("is not green during a pause if the user may not list clients", async () => {
    const poll = monitor();
    await poll();
    redis.cli("CLIENT", "PAUSE", "600000", "WRITE");
    await block("SET a 1");
    redis.cli("ACL", "SETUSER", "default", "-client");
    await poll(5);
    expect((await poll(60)).findings).toEqual([
      reportsPauses() ? "critical WritesPaused" : "unknown BlockedClientsNotRead",
    ]);
  });

  it("uses the pause that Valkey reports, even if no client is waiting", async () => {
    const real = wire;
    const addPause = (reply: string) => reply.replace(/(?=blocked_clients:)/, String.raw`paused_actions:write\r\n`);
    redis.cli("CLIENT", "PAUSE", "600000", "WRITE");
    // The test server may be Redis, whose INFO lacks the field.
    wire = { ...real, call: async (...args) => addPause(await real.call(...args)) };
    const poll = monitor();
    expect([(await poll()).findings, (await poll(25)).findings]).toEqual([[], []]);
    expect((await poll(10)).findings).toEqual(["critical WritesPaused"]);
  });
});
