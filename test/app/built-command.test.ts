// Checks what the built command line loads, and when: that decides how fast it starts, and whether it survives an upgrade.
import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { spawnSync } from "node:child_process";
import { tmpdir } from "node:os";
import { basename, join, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { afterAll, expect, it } from "vitest";
import { alertChannelDefaults } from "../../contract/model/alerts";
import { defaultPreferences } from "../../contract/model/preferences";
import { loadSqlite } from "../../main/base/store/sqlite-driver";
import { startBuiltWatch } from "../../tools/bench/built-watch";
import { startFleetSshd, writeFleetSshConfig } from "../../tools/bench/watched-fleet";
import { findFreePort } from "../../tools/lab/free-port";
import { getRedisServerPath, startRedis } from "../../tools/lab/redis-process";
import { startMailServer } from "../unit/reporting/alerts/mail-server";
import { writeRecord, readRecord } from "../../tools/lab/saved-state";
import { locateEngine } from "../../tools/setup/engine-folders";
import { engines } from "../../tools/setup/all-engines";

const directory = mkdtempSync(join(tmpdir(), "evenkeel-built-"));
afterAll(() => rmSync(directory, { recursive: true }));

const tracer = join(directory, "trace.cjs");
writeFileSync(
  tracer,
  `process.on("exit", () => require("node:fs").writeFileSync(__filename + ".txt", Object.keys(require.cache).join("\\n")));`,
);

const listChunks = (build = "out/main") => readdirSync(build).filter((name) => name.endsWith(".cjs"));
const readChunk = (name: string) => readFileSync(join("out/main", name), "utf8");

/** The bundler names only chunks, so each part of the program is recognised by a text that it contains. */
const markers = {
  "other engines": "patroni/title",
  mail: "X-Mailer",
  ssh2: "Handshake failed",
  core: "function createCore(",
  "other commands": 'name: "install-service"',
  "request schemas": "function defineRequest(",
  "report schemas": "reportFormatSchema",
  mcp: "notifications/initialized",
};

function listLoadedChunks() {
  const loaded = readFileSync(`${tracer}.txt`, "utf8").split("\n");
  return listChunks().filter((name) => loaded.includes(resolve("out/main", name)));
}

function run(...args: string[]) {
  const { stdout, status } = spawnSync(process.execPath, ["-r", tracer, "out/main/cli.cjs", ...args], {
    encoding: "utf8",
  });
  const code = listLoadedChunks().map(readChunk).join("");
  const parts = Object.entries(markers).flatMap(([part, marker]) => (code.includes(marker) ? part : []));
  return { stdout, status, parts };
}

it("--version loads no command", () => {
  expect(run("--version")).toEqual({ status: 0, stdout: run("--version", "--no-color").stdout, parts: [] });
});

it("knows its commit", () => {
  expect(JSON.parse(run("--version", "--json").stdout).commit).toMatch(/^[0-9a-f]{8}$/);
});

it("mcp loads its SDK, prints nothing unasked, and ends with its input", () => {
  expect(run("mcp")).toEqual({ status: 0, stdout: "", parts: Object.keys(markers) });
});

it.each([[["--help"]], [["list", "--data", directory]]])("%j loads no other command and no core", (args) => {
  expect(run(...args)).toMatchObject({ status: 0, parts: [] });
});

it("mcp has loaded every chunk that a core can need", () => {
  run("thresholds", "--data", directory);
  const needed = listLoadedChunks();
  run("mcp");
  expect(listLoadedChunks()).toEqual(expect.arrayContaining(needed));
});

it("a core that may run for long has loaded every chunk that it can need", () => {
  run("thresholds", "--data", directory);
  const unloaded = listChunks().filter((name) => !listLoadedChunks().includes(name));
  // Any other would be missing after an upgrade, in an app or `watch` that is still running. Those print no PDF
  // with this printer: the command that asks for one does. `build` and `replace-files` are a migration, which precedes the core.
  expect(new Set(unloaded.map((name) => name.replace(/(?:-[\w-]{8})?\.cjs$/, "")))).toEqual(
    new Set([
      // The proxy library would load this for a kind of login that Evenkeel does not turn on.
      "__vite-optional-peer-dep_kerberos_proxy-agent-negotiate",
      "build",
      "config-files",
      "core-process",
      "entries",
      "index",
      "mcp-server",
      "pdf-printer",
      "replace-files",
    ]),
  );
});

it("each engine can be loaded without the others", () => {
  // A chunk is named after the engine's folder, and two engines have a folder `replication`.
  const names = engines.map(({ id }) => basename(locateEngine(id)));
  const chunks = listChunks().filter((chunk) => names.includes(chunk.replace(/-[\w-]{8}\.cjs$/, "")));
  const load = (chunk) => spawnSync(process.execPath, [`out/main/${chunk}`], { encoding: "utf8" }).stderr || [];
  expect([chunks.length >= engines.length, chunks.flatMap(load)]).toEqual([true, []]);
});

it("has the text of every host script in place of the call that reads it", () => {
  expect(listChunks().filter((name) => /\bloadScript\(|import\.meta|\{\}\.url/.test(readChunk(name)))).toEqual([]);
});

it("watch goes on as it was when an upgrade replaces its files", async ({ onTestFinished }) => {
  const installed = mkdtempSync(join(directory, "installed-"));
  cpSync("out/main", installed, { recursive: true });
  symlinkSync(resolve("node_modules"), join(installed, "node_modules"));
  const config = join(directory, "closed_port_config");
  writeFileSync(config, "Host *\n  HostName 127.0.0.1\n  Port 9\n  IdentityAgent none\n", { mode: 0o600 });
  const nodes = [{ node: "kv", login: { host: "kv" } }];
  const members = [{ member: "kv", node: "kv", settings: { port: 6379, announced: "kv:6379" } }];
  const cluster = { clusterId: "kv", name: "kv", engine: "redis-replication", nodes, members, addedAt: 0 };
  const watch = await startBuiltWatch("test", config, [cluster], join(installed, "cli.cjs"));
  onTestFinished(() => watch.stop());
  const isReported = (...more: string[]) =>
    run("check", "--data", watch.directory, "--ssh-config", config, ...more).stdout.includes("has been replaced");
  cpSync("out/main", installed, { recursive: true });
  expect(isReported()).toBe(false);
  for (const name of listChunks(installed)) writeFileSync(join(installed, name), 'throw new Error("another version");');
  expect([isReported(), isReported("--server", `localhost${watch.directory}`)]).toEqual([true, true]);

  const mail = await startMailServer();
  const channel = { name: "mail", kind: "email", url: mail.url, from: "evenkeel@example.com", to: ["ops@example.com"] };
  await watch.ask("alerts:save", { channel: { ...alertChannelDefaults, ...channel }, replace: false });
  expect(await watch.ask("alerts:test", { name: "mail" })).toEqual({ problem: null });
  expect(mail.accepted).toEqual(["ops@example.com"]);
  expect(await watch.ask("catalogue:read", { language: "zh-CN" })).toHaveProperty(["mysql/title"]);
  expect(await watch.ask("discovery:start", { discoveryId: "one", login: { host: "db-1" } })).toMatchObject({
    problems: [{ code: "ssh/connection-refused" }],
  });
});

it("names the limit for an ssh_config with too many hosts", () => {
  const path = join(directory, "config");
  writeFileSync(path, Array.from({ length: 150_000 }, (_, at) => `Host h${at}\n`).join(""));
  expect(run("import", path, "--ssh-config", path, "--data", directory)).toMatchObject({
    status: 3,
    stdout: expect.stringContaining("exceeds the limit of 50,000 hosts"),
  });
});

/** A process that is stopped within a commit would keep the database locked. */
async function stopOutsideCommit({ pid, directory: data }) {
  const database = new (loadSqlite().DatabaseSync)(join(data, "state.sqlite"));
  database.exec("PRAGMA busy_timeout = 30000; BEGIN EXCLUSIVE");
  process.kill(pid, "SIGSTOP");
  await expect.poll(() => readFileSync(`/proc/${pid}/status`, "utf8")).toMatch(/^State:\s+T/m);
  database.close();
}

it.skipIf(getRedisServerPath() === null)(
  "check uses a running watch while its readings are current, and says when it is late",
  async ({ onTestFinished }) => {
    const [port, pidFile] = [await findFreePort(["127.0.0.1"]), join(directory, "redis.pid")];
    const redis = await startRedis(join(directory, "redis"), port, ["--pidfile", pidFile]);
    onTestFinished(() => redis.stop());
    const sshd = await startFleetSshd(directory, "127.0.0.1");
    onTestFinished(() => sshd.stop());
    const config = writeFleetSshConfig(directory, sshd, 0);
    const members = [{ member: "kv", node: "kv", settings: { port, pidFile, announced: `127.0.0.1:${port}` } }];
    const watch = await startBuiltWatch("test", config, [
      {
        clusterId: "kv",
        name: "kv",
        engine: "redis-replication",
        nodes: [{ node: "kv", login: { host: "127.0.0.1" } }],
        members,
        addedAt: 0,
      },
    ]);
    onTestFinished(() => watch.stop());
    const check = (...more: string[]) => run("check", "kv", "--data", watch.directory, "--ssh-config", config, ...more);
    const readCluster = () => JSON.parse(check("--json").stdout).clusters[0];

    // The first check discovers the server's settings, which needs the programs of all engines.
    check("--fresh");
    expect(check("--fresh").parts).toEqual(
      Object.keys(markers).filter((part) => !["other engines", "mail", "other commands", "mcp"].includes(part)),
    );
    const reused = check();
    expect(reused.stdout).toContain("come from the running Evenkeel");
    expect(reused.parts).toEqual([]);
    // The engine's texts come from the running process.
    const status = run("status", "kv", "--data", watch.directory, "--language", "zh-CN");
    expect(status).toMatchObject({ parts: [], stdout: expect.stringContaining("主节点") });

    // A stopped process misses its poll, as an overloaded one does.
    await watch.ask("cluster:refresh", { clusterId: "kv" });
    await stopOutsideCommit(watch);
    writeRecord(watch.directory, "preferences", { ...defaultPreferences, cycleSeconds: 20 });
    await pause(16_000).finally(() => process.kill(watch.pid, "SIGCONT"));
    const readRow = async () => (await watch.ask("fleet:read", undefined))[0];
    await expect.poll(async () => (await readRow()).pollDelayMs, { timeout: 30_000 }).toBeGreaterThan(10_000);
    await watch.ask("cluster:refresh", { clusterId: "kv", takesSamples: true });
    expect(check(), JSON.stringify(await readRow())).toMatchObject({
      status: 1,
      stdout: expect.stringContaining("cannot keep up"),
    });

    const { takenAt } = readCluster();
    expect(readCluster().takenAt).toBe(takenAt);
    writeRecord(watch.directory, "inventory", readRecord(watch.directory, "inventory"));
    expect(readCluster().takenAt).toBeGreaterThan(takenAt);
  },
);

it("names the version of Node to install if this one is too old", () => {
  const older = `data:text/javascript,Object.defineProperty(process.versions, "node", { value: "22.12.0" })`;
  const args = ["--import", older, "out/main/cli.cjs", "list", "--data", directory];
  expect(spawnSync(process.execPath, args, { encoding: "utf8" })).toMatchObject({
    status: 3,
    stdout: "EVENKEEL UNKNOWN - This is Node.js 22.12.0. Install Node.js 26 or later to run Evenkeel.\n",
  });
});

it("runs under a limit on its address space", () => {
  const list = join(directory, "hosts.csv");
  writeFileSync(list, "name,address\ndb1,192.0.2.11\n");
  const args = ["out/main/cli.cjs", "import", list, "--accept", "--data", join(directory, "limited")];
  const script = 'ulimit -v 8000000 && exec "$@"';
  expect(spawnSync("sh", ["-c", script, "sh", process.execPath, ...args], { encoding: "utf8" })).toMatchObject({
    status: 0,
    stdout: expect.stringContaining("Applied: 1 new"),
  });
});

it("ends mcp with an error after a request that is too large, and without one at the end of its input", () => {
  const serve = (input) =>
    spawnSync(process.execPath, ["out/main/cli.cjs", "mcp", "--data", directory], { input, encoding: "utf8" });
  expect(serve("x".repeat(11 * 2 ** 20))).toMatchObject({
    status: 3,
    stdout: "",
    stderr: expect.stringContaining("10 MiB"),
  });
  expect(serve('{"jsonrpc":"2.0","id":1,"method":"ping"}\n')).toMatchObject({ status: 0, stderr: "" });
});
