import { spawnSync } from "node:child_process";
import { mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { listRedisStartChecks } from "../../../main/engines/redis/server/recovery/next-start/checks";
import { createFilesProbe } from "../../../main/engines/redis/server/recovery/next-start/server-files";
import { createSetupProbes } from "../../../main/engines/redis/server/recovery/takeover/probes";
import { findFreePort } from "../../../tools/lab/free-port";
import { getRedisServerPath, startRedis } from "../../../tools/lab/redis-process";

const run = ({ argv: [program, ...args] }) => spawnSync(program, args, { encoding: "utf8", timeout: 20_000 }).stdout;

function writeConfig(text: string): string {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-redis-"));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, "redis.conf"), text);
  return join(directory, "redis.conf");
}

function scan(file: string) {
  const { ask, condense, parse } = createFilesProbe(file, dirname(file), null);
  return parse(condense(run(ask.command)));
}

async function start(file: string, ...args: string[]) {
  const redis = await startRedis(dirname(file), await findFreePort(["127.0.0.1"]), args);
  onTestFinished(() => redis.stop());
  return redis;
}

describe.skipIf(getRedisServerPath() === null && process.env.CI !== "true")("a real Redis server", () => {
  it("has data files that show whether they hold keys, and the snapshot's offset", async () => {
    const file = writeConfig("");
    const redis = await start(
      file,
      "--appendonly",
      "yes",
      "--repl-diskless-sync-delay",
      "0",
      "--repl-ping-replica-period",
      "600",
    );
    redis.cli("save");
    expect(scan(file).dataFiles).toMatchObject({ snapshot: { hasKeys: false }, appendOnly: { hasKeys: false } });
    const replica = await start(writeConfig(""), "--replicaof", "127.0.0.1", String(redis.port));
    await expect.poll(() => replica.cli("role"), { timeout: 20_000 }).toContain("connected");
    // The master refuses SAVE until it has collected the child that served the replica.
    await expect.poll(() => redis.cli("info", "persistence")).toContain("rdb_bgsave_in_progress:0");
    for (const length of [1, 500, 50_000]) {
      redis.cli("set", "key", "x".repeat(length));
      expect(redis.cli("save")).toContain("OK");
      const offsetBytes = Number(redis.cli("role").split("\n")[1]);
      expect(scan(file).dataFiles).toMatchObject({
        snapshot: { hasKeys: true, offsetBytes },
        appendOnly: { hasKeys: true },
      });
    }
  });

  it("has its passwords compared without a password or a hash in the evidence", async () => {
    const file = writeConfig('masterauth "hunter2"\n');
    const redis = await start(file, "--masterauth", "hunter2", "--user", "app", "on", ">hunter2");
    const { users, runningSettings } = createSetupProbes(null, 0);
    for (const { ask, condense } of [users, runningSettings]) {
      const kept = condense(redis.cli("-2", "--json", ...ask.command));
      expect(kept).not.toMatch(/hunter|[0-9a-f]{64}/);
      expect(kept).toContain(scan(file).passwordLabels.get("master-login"));
    }
  });

  it.each([
    ["appendonly yes", /^$/],
    ["dir ./elsewhere", /^$/],
    ["appendonly maybe", /must be 'yes' or 'no'/],
    ["include /etc/evenkeel-missing.conf", /can't open config file/],
    ["maxmemroy 1gb", /line 2: Bad directive/],
    ["requirepass hunter 2", /line 2: wrong number/],
    ["user app on hunter2", /line 2: Error in user declaration/],
  ])("validates %s without starting", (line, complaint) => {
    const configFile = writeConfig(`bind 127.0.0.1\n${line}\n`);
    const settings = { configFile, control: "", programDirectory: dirname(getRedisServerPath()) };
    const [{ command }] = listRedisStartChecks({
      memberConfig: { settings },
      memberState: { kind: "stopped" },
      liveness: {},
    });
    expect(run(command)).toMatch(complaint);
    expect(run(command)).not.toContain("hunter");
    expect(readdirSync(dirname(configFile))).toEqual(["redis.conf"]);
  });
});
