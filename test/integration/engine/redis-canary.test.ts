// Runs the canary's scripts on a real server.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, it } from "vitest";
import { computeSlot, findCanaryKey } from "../../../main/engines/redis/cluster/clients/canary-keys";
import { parseCommandTotals } from "../../../main/engines/redis/server/activity/commands";
import * as footprint from "../../../main/engines/redis/server/clients/canary/footprint";
import { createCanaryServer } from "../../../main/engines/redis/server/clients/canary/requests";
import { writeScript } from "../../../main/engines/redis/server/clients/canary/scripts";
import { parseRedisInfo } from "../../../main/remote/probe/parse/redis-info";
import { findFreePort } from "../../../tools/lab/free-port";
import { getRedisServerPath, startRedis, type RedisProcess } from "../../../tools/lab/redis-process";

const key = "evenkeel_canary";

describe.skipIf(getRedisServerPath() === null)("the canary of Redis", () => {
  const directory = mkdtempSync(join(tmpdir(), "redis-canary-"));
  let redis: RedisProcess;
  const ask = (...command: readonly string[]): string => redis.cli("-2", "--json", ...command).trim();
  const askText = (...command: readonly string[]): string => JSON.stringify(redis.cli(...command));
  const send = ({ command }) => Promise.resolve(ask(...command));
  const login = { target: { kind: "tcp", host: "127.0.0.1", port: 1 }, user: "" } as const;
  const server = createCanaryServer("redis-replication", { member: "r", node: "r", login, key, mayLead: () => true });
  const write = async (slot: number, token: string) => (await server.read(send, slot), server.write(send, slot, token));
  const countClientChanges = () =>
    footprint.countClientChanges(
      parseRedisInfo(askText("INFO")),
      footprint.parseTally(askText("GETRANGE", key, "0", "99")),
    );

  beforeAll(async () => {
    redis = await startRedis(directory, await findFreePort(["127.0.0.1"]), ["--replica-read-only", "no"]);
  });
  beforeEach(() => {
    for (const command of ["REPLICAOF NO ONE", "CONFIG SET maxmemory 0", "FLUSHALL", "SAVE", "CONFIG RESETSTAT"])
      redis.cli(...command.split(" "));
    redis.cli("EVAL", writeScript, "1", key, "0", "", "");
    redis.cli("CONFIG", "RESETSTAT");
  });
  afterAll(async () => {
    await redis.stop();
    rmSync(directory, { recursive: true });
  });

  it("keeps a token for each slot in one key", async () => {
    await write(7, "long-1798910000000");
    await write(0, "a-1");
    await write(7, "b-2");
    const readings = await Promise.all([0, 3, 7].map((slot) => server.read(send, slot)));
    expect(readings.map(({ token }) => token)).toEqual(["a-1", null, "b-2"]);
    expect(ask("DBSIZE")).toBe("1");
  });

  it("writes nothing on a writable replica, even if that was the master at the read", async () => {
    await server.read(send, 0);
    redis.cli("REPLICAOF", "127.0.0.1", "0");
    await expect(server.write(send, 0, "a-1")).rejects.toThrow("access/canary.read-only");
    expect(await server.read(send, 0)).toEqual({ token: null, acceptsWrites: false });
  });

  it("does not create its key again, even if that was there at the read", async () => {
    await server.read(send, 0);
    redis.cli("DEL", key);
    await expect(server.write(send, 0, "a-1")).rejects.toThrow("access/canary.object-missing");
    expect(ask("DBSIZE")).toBe("0");
  });

  it.each(["SET", "LPUSH"])("leaves alone a value of its name that %s has created", async (command) => {
    redis.cli("DEL", key);
    redis.cli(command, key, "mine");
    await expect(write(0, "a-1")).rejects.toThrow("canary.name-taken");
    await expect(server.write(send, 0, "a-1")).rejects.toThrow("canary.name-taken");
  });

  it("is refused like any client by a full server", async () => {
    redis.cli("CONFIG", "SET", "maxmemory", "1");
    await expect(write(0, "a-1")).rejects.toMatchObject({
      sentence: { facts: { problem: expect.stringMatching(/^OOM/) } },
    });
  });

  it("is neither a client's change nor a client's command", async () => {
    for (const token of ["a-1", "a-2"]) await write(1, token);
    expect(countClientChanges()).toBe(0);
    redis.cli("EVAL", "redis.call('SET', 'cart', 1)", "0");
    await write(1, "a-3");
    expect(countClientChanges()).toBe(1);
    const totals = parseCommandTotals(askText("INFO", "commandstats"));
    expect(footprint.countCanaryCalls(totals)).toBe(6);
    expect(footprint.omitCalls(totals, { EVAL: 6 }).find(({ name }) => name === "EVAL")?.requests).toBe(1);
  });
});

it("finds a key for a shard, outside a slot that is being moved", () => {
  // The example of the cluster specification.
  expect(computeSlot("123456789")).toBe(0x31c3);
  const ranges = [{ from: 10_923, to: 16_383 }];
  const openSlots = [{ slot: computeSlot("0"), direction: "migrating", peerId: "" } as const];
  expect(findCanaryKey({ ranges, openSlots: [] })).toBe("evenkeel_canary:{0}");
  expect(findCanaryKey({ ranges, openSlots })).toBe("evenkeel_canary:{4}");
});
