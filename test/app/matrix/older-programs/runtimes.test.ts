// Runs the built command line on RHEL 8's C library. That and Node come from conda-forge, and stay in .cache/runtimes.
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

  it("keeps a history on glibc 2.28", async () => {
    const [rhel8, data] = [await findOnRhel8(26), createData()];
    expect(await watch(rhel8, data)).toBe("");
    expect(await readWatchedMs(rhel8, data)).toBeGreaterThan(0);
  });
});
