// Runs the built command line and the store's tests on the supported versions of Node, and on RHEL 8's C library. Both come
// from conda-forge, and stay in .cache/runtimes.
import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { connectToJournalHolder } from "../../../../main/app/cli/remote-core";
import { startFleetSshd, writeFleetSshConfig } from "../../../../tools/bench/watched-fleet";
import { findFreePort } from "../../../../tools/lab/free-port";
import { getRedisServerPath, startRedis } from "../../../../tools/lab/redis-process";
import { writeRecord } from "../../../../tools/lab/saved-state";

const run = promisify(execFile);
const versions = [22, 24, 26];
const hasMicromamba = (process.env.PATH ?? "").split(":").some((one) => existsSync(join(one, "micromamba")));
const canRun = process.platform === "linux" && process.arch === "x64" && hasMicromamba && getRedisServerPath() !== null;

async function install(name: string, version: number): Promise<string> {
  const prefix = resolve(`.cache/runtimes/${name}-${version}`);
  if (existsSync(join(prefix, "installed"))) return prefix;
  await run("micromamba", ["create", "-qy", "-p", prefix, "-c", "conda-forge", `${name}=${version}`]);
  writeFileSync(join(prefix, "installed"), "");
  return prefix;
}

/** Returns the command that starts this version of Node on glibc 2.28. */
async function findOnRhel8(version: number): Promise<string[]> {
  const [sysroot, node] = [await install("sysroot_linux-64", 2.28), await install("nodejs", version)];
  const libraries = join(sysroot, "x86_64-conda-linux-gnu/sysroot/lib64");
  return [
    join(libraries, "ld-linux-x86-64.so.2"),
    "--library-path",
    `${libraries}:${node}/lib`,
    join(node, "bin/node"),
  ];
}

/** Evenkeel then falls back on the binding, as on Node 20. */
const withoutOwnSqlite = "--no-experimental-sqlite";

async function findWithBinding(): Promise<string[]> {
  return [join(await install("nodejs", 22), "bin/node"), withoutOwnSqlite];
}

describe.runIf(canRun)("other runtimes", () => {
  const directory = mkdtempSync(join(tmpdir(), "evenkeel-runtimes-"));
  let redis, sshd, config, cluster;

  beforeAll(async () => {
    const [port, pidFile] = [await findFreePort(["127.0.0.1"]), join(directory, "redis.pid")];
    redis = await startRedis(join(directory, "redis"), port, ["--pidfile", pidFile]);
    sshd = await startFleetSshd(directory, "127.0.0.1");
    config = writeFleetSshConfig(directory, sshd, 0);
    const members = [{ member: "kv", node: "kv", settings: { port, pidFile, announced: `127.0.0.1:${port}` } }];
    const nodes = [{ node: "kv", login: { host: "127.0.0.1" } }];
    cluster = { clusterId: "kv", name: "kv", engine: "redis-replication", nodes, members, addedAt: 0 };
  });
  afterAll(async () => {
    await redis?.stop();
    await sshd?.stop();
    rmSync(directory, { recursive: true });
  });

  function createData(): string {
    const data = mkdtempSync(join(directory, "data-"));
    writeRecord(data, "inventory", [cluster]);
    return data;
  }

  function start([program, ...options]: string[], data: string, ...words: string[]) {
    const argv = [...options, "out/main/cli.cjs", ...words, "--data", data, "--ssh-config", config];
    const child = spawn(program, argv, { env: { PATH: process.env.PATH, HOME: directory } });
    onTestFinished(() => void child.kill("SIGKILL"));
    const output = { stdout: "", stderr: "" };
    for (const name of ["stdout", "stderr"]) child[name].on("data", (bytes) => (output[name] += String(bytes)));
    return { child, output, ended: once(child, "close").then(([code]) => ({ code, ...output })) };
  }

  /** Watches until a few polls are over, and returns what was printed on standard error. */
  async function watch(runtime: string[], data: string): Promise<string> {
    const { child, output, ended } = start(runtime, data, "watch", "--json");
    await expect.poll(() => output.stdout, { timeout: 90_000 }).toContain('"level"');
    const core = await connectToJournalHolder(data);
    for (let count = 0; count < 2; count += 1)
      expect(await core?.handle("cluster:refresh", { clusterId: "kv" })).toMatchObject({ ok: true });
    await core?.close();
    child.kill();
    return (await ended).stderr;
  }

  async function readWatchedMs(runtime: string[], data: string): Promise<number> {
    const path = join(data, "report.json");
    rmSync(path, { force: true });
    expect(await start(runtime, data, "report", "kv", "--out", path).ended).toMatchObject({ code: 0, stderr: "" });
    return JSON.parse(readFileSync(path, "utf8")).report.period.watchedMs;
  }

  it.each(versions)("Node %i keeps a history on glibc 2.28, and shares it with the binding", async (version) => {
    const [rhel8, withBinding, data] = [await findOnRhel8(version), await findWithBinding(), createData()];
    expect(await watch(rhel8, data)).toBe("");
    const firstMs = await readWatchedMs(withBinding, data);
    expect(firstMs).toBeGreaterThan(0);
    expect(await watch(withBinding, data)).toBe("");
    expect(await readWatchedMs(rhel8, data)).toBeGreaterThan(firstMs);
  });

  it("names the runtime, not the disk, if no SQLite can be loaded", async () => {
    const [runtime, data] = [[...(await findOnRhel8(22)), withoutOwnSqlite], createData()];
    await watch(runtime, data);
    const { stdout, stderr } = await start(runtime, data, "incidents").ended;
    expect(stdout + stderr).toMatch(/GLIBC_2\.29.*Node\.js\s+22\.16\s+or\s+later/s);
    expect(stdout + stderr).not.toContain("disk space");
  });

  it.each(versions)("the store's tests pass on Node %i", { timeout: 600_000 }, async (version) => {
    const node = join(await install("nodejs", version), "bin/node");
    const files = ["metrics", "metric-archive", "events", "assessments"].map(
      (name) => `test/unit/base/store/${name}.test.ts`,
    );
    const argv = ["node_modules/vitest/vitest.mjs", "run", "--maxWorkers", "1", ...files];
    const env = { PATH: process.env.PATH, HOME: directory, NO_COLOR: "1", VITE_CONFIG_NATIVE_IGNORE_WARNING: "true" };
    expect((await run(node, argv, { env })).stdout).toMatch(/Test Files +4 passed \(4\)/);
  });
});
