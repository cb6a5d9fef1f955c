import { expect, it } from "vitest";
import { redisClusterEngine as redis } from "../../../../main/engines/redis/cluster";
import { checkExit } from "../../../../main/engines/shared/investigate/check-exit";
import { findOutputBesideLog, listExitChecks } from "../../../../main/engines/shared/process/exit-checks";
import { yarn } from "../../../../main/engines/yarn";
import { diagnose } from "../../../../main/monitor/investigate/diagnose";
import { createInquiry, createServer, diagnoseFinding, parseLog, unchanged } from "../../../support/inquiry";

const shutdown = "85:S 30 Dec 2026 06:52:43.395 # User requested shutdown...";
const shutDownAtMs = Date.UTC(2026, 11, 30, 6, 52, 43, 395);

async function listCauses(engine, control, log, outputLines, options) {
  const servers = [createServer("a", { control })];
  const inquiry = createInquiry(engine, { subject: { kind: "member", member: "a" } }, { servers, logs: { a: log } });
  const readLog = (server, source) =>
    source === undefined ? inquiry.readLog(server) : Promise.resolve({ lines: outputLines, problem: null });
  const checks = listExitChecks(engine.id, [checkExit()], options);
  const { causes } = await diagnose({ ...inquiry, readLog }, checks, unchanged);
  return causes.map(({ message }) => message.code);
}

it.each([
  ["after", 1_000, "redis-cluster/log.bad-configuration"],
  ["before", -60_000, "investigate/shut-down"],
])("a start that failed %s the last line of the log", async (_when, offsetMs, code) => {
  const text = "*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***\nReading the configuration file, at line 9";
  const journal = parseLog(redis, "a", text).map((line) => ({ ...line, at: shutDownAtMs + offsetMs }));
  expect(await listCauses(redis, "systemd:redis-server.service", shutdown, journal)).toEqual([code]);
});

it("reads the output file of a daemon that was started by hand, unless its log has the cause", async () => {
  const output = parseLog(
    yarn,
    "a",
    "Unrecognized VM option 'UseNoSuchGC'\nError: Could not create the Java Virtual Machine.",
  );
  const options = { findOutputFile: () => findOutputBesideLog("/opt/hadoop/logs/nodemanager.log") };
  const stop = "2026-12-30 06:52:43,395 INFO NodeManager: SHUTDOWN_MSG: Shutting down";
  const crash = "2026-12-30 06:52:43,395 FATAL NodeManager: java.io.IOException: Too many open files";
  expect(await listCauses(yarn, "", stop, output, options)).toEqual(["yarn/log.java-option"]);
  const hook = parseLog(yarn, "a", 'Exception in thread "Thread-1" java.lang.NullPointerException');
  expect(await listCauses(yarn, "", crash, hook, options)).toEqual(["yarn/log.too-many-files"]);
  // Output is read only if it is newer than the log, and a JVM that did not start has logged nothing.
  expect(await listCauses(yarn, "", crash, output, options)).toEqual(["yarn/log.java-option"]);
});

async function diagnoseRedisExit(log, respond) {
  const files = { directories: [{ path: "/var/lib/redis" }], configuration: ["/etc/redis/redis.conf"] };
  const finding = { code: "redis-cluster/NodeStopped", subject: { kind: "member", member: "a" } };
  const world = { servers: [createServer("a", { files })], logs: { a: log }, respond };
  return (await diagnoseFinding(redis, finding, world)).causes;
}

const heading = "*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***";

it("does not call Redis's missing log directory a wrong setting", async () => {
  expect(await diagnoseRedisExit(`${heading}\nCan't open the log file: No such file or directory`)).toMatchObject([
    { message: { code: "redis-cluster/log.log-unopened" } },
  ]);
});

it("names the line that Redis rejects, and does not quote it", async () => {
  const causes = await diagnoseRedisExit(`${heading}
Reading the configuration file, at line 2280
>>> 'requirepas secret'
Bad directive or wrong number of arguments`);
  expect(causes).toMatchObject([{ message: { facts: { path: "/etc/redis/redis.conf", line: "2280" } } }]);
  expect(JSON.stringify(causes)).not.toContain("secret");
});

it("gives redis-check-aof the manifest", async () => {
  const manifest = "/var/lib/redis/appendonlydir/appendonly.aof.manifest";
  const log =
    "819:S 29 Dec 2026 17:22:45.335 # Bad file format reading the append only file appendonly.aof.1.incr.aof: make a backup of your AOF file, then use ./redis-check-aof --fix <filename.manifest>";
  expect(await diagnoseRedisExit(log, () => `${manifest}\n`)).toMatchObject([
    { commands: [{ text: `redis-check-aof --fix ${manifest}` }] },
  ]);
});

it("an error of an earlier run is not the cause of a start that never opened the log", async () => {
  const log = "85:S 30 Dec 2026 06:52:43.395 # Bad file format reading the append only file";
  const text = "systemd[1]: redis-server.service: Main process exited, code=exited, status=203/EXEC";
  const listAfter = (ms) =>
    listCauses(redis, "systemd:redis-server.service", log, [{ text, at: shutDownAtMs + ms, explanation: null }]);
  expect(await listAfter(100)).toEqual(["redis-cluster/log.file-damaged"]);
  expect(await listAfter(60_000)).toEqual([]);
});
