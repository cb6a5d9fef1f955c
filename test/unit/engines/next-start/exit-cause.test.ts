import { expect, it } from "vitest";
import { explainExit, selectExitCauseLines, summarizeStartFailure } from "../../../../contract/logic/exit-cause";
import type { ProcessExit } from "../../../../contract/model/logs";
import { engines } from "../../../../tools/setup/all-engines";
import { postgresqlLogMarks } from "../../../../main/engines/postgresql/server/health/log-marks";
import { parseLogLines } from "../../../../main/monitor/logs/explain-lines";
import { parseProcessExit } from "../../../../main/engines/shared/process/read-exit";

const origin = { member: "m", node: "m", kind: "file", clockOffsetMs: 0, zone: [] } as const;
const parse = (id: string, lines: readonly string[]) =>
  engines
    .find((engine) => engine.id === id)!
    .open(({ health }) => parseLogLines(lines.join("\n"), health.logs!, origin));
const pg = (pid: number, text: string) => `2026-12-17 09:14:02.118 UTC [${pid}] ${text}`;
const java = (text: string) => `2026-12-17 09:14:02,118 ${text}`;
const redis = (text: string, role = "M") => `7:${role} 17 Dec 2026 09:14:02.118 ${text}`;
const mysql = (text: string) => `2026-12-17T09:14:02.118000Z 0 ${text}`;
const cause = (text: string) => ({ text });
const ready = pg(1, "LOG:  database system is ready to accept connections");
const diskFull = pg(1, 'FATAL:  could not write lock file "postmaster.pid": No space left on device');
const starting = pg(2, "LOG:  starting PostgreSQL 17.2");

// The lines are written for this test in each server's format.
it.each<[string, string, readonly (string | { text: string })[]]>([
  [
    "postgresql",
    "logins",
    [
      pg(8, 'root@postgres FATAL:  role "root" does not exist'),
      pg(9, 'FATAL:  password authentication failed for user "x"'),
    ],
  ],
  ["postgresql", "a statement", [pg(8, 'ERROR:  could not extend file "base/1/2": No space left on device')]],
  ["postgresql", "a child", [ready, pg(8, "FATAL:  out of memory")]],
  [
    "postgresql",
    "the startup process",
    [ready, cause(pg(8, "FATAL:  recovery aborted")), pg(1, "LOG:  startup process (PID 8) exited with exit code 1")],
  ],
  ["postgresql", "a session's panic", [ready, cause(pg(8, "app@shop PANIC:  could not write to file"))]],
  ["postgresql", "an earlier run", [diskFull, starting]],
  ["postgresql", "a start after a kill", [ready, cause(pg(9, 'FATAL:  configuration file "/p.conf" contains errors'))]],
  [
    "patroni",
    "a traceback",
    [java("INFO: starting"), cause("Traceback (most recent call last):"), '  File "x.py"', cause("KeyError: 'name'")],
  ],
  ["mysql", "replication", [mysql("[ERROR] [MY-010584] [Repl] Replica I/O for channel '': error reconnecting")]],
  [
    "mysql",
    "an error before it served",
    [mysql("[ERROR] Can't open shared library"), mysql("[System] mysqld: ready for connections.")],
  ],
  ["redis-cluster", "the cluster's state", [redis("# Cluster state changed: fail")]],
  ["redis-sentinel", "another server's failure", [redis("# +odown master m 192.0.2.1 6379", "X")]],
  [
    "redis-replication",
    "a failed save",
    [redis("# Write error: No space left on device", "C"), redis("# Background saving error")],
  ],
  [
    "redis-replication",
    "a damaged file",
    [cause(redis("# Bad file format reading the append only file a.aof: make a backup"))],
  ],
  [
    "redis-replication",
    "a bad directive",
    [
      cause("*** FATAL CONFIG FILE ERROR (Redis 7.0.15) ***"),
      cause("Reading the configuration file, at line 3"),
      ">>> 'requirepas x'",
      cause("Bad directive"),
    ],
  ],
  ["etcd", "an alarm", ['{"level":"warn","msg":"alarm raised","alarm":"NOSPACE"}']],
  [
    "etcd",
    "the start limit",
    [
      "etcd[4]: panic: old",
      "systemd[1]: e.service: Failed with result 'exit-code'.",
      "systemd[1]: Started e.service.",
      cause("etcd[5]: panic: new"),
      "systemd[1]: e.service: Failed with result 'exit-code'.",
      "systemd[1]: e.service: Scheduled restart job",
    ],
  ],
  [
    "zookeeper",
    "a handled exception in the journal",
    [`java[4]: ${java("[myid:1] - WARN  Cannot open channel")}`, "java[4]: Caused by: java.net.ConnectException"],
  ],
  [
    "kafka",
    "an exception without a cause",
    [cause(java("ERROR Exiting Kafka")), cause("java.lang.IllegalStateException: no voters")],
  ],
  ["cassandra", "a warning", [`WARN  [main] ${java("Insufficient disk space for compaction")}`]],
  [
    "hdfs",
    "a warning with the detail",
    [
      java("WARN Failed to add storage"),
      cause("java.io.IOException: Incompatible clusterIDs in /d"),
      java("ERROR Initialization failed"),
    ],
  ],
  ["yarn", "an earlier run", [java("FATAL java.net.BindException"), "STARTUP_MSG: Starting ResourceManager"]],
  [
    "flink",
    "nested exceptions",
    [
      cause(java("ERROR Fatal error occurred in the cluster entrypoint.")),
      "a.CompletionException: x",
      "\tat a.b(C.java)",
      cause("Caused by: a.FlinkException: Could not retrieve JobResults"),
      cause("Caused by: a.InputException: No content"),
      "\t\tCaused by: a.SuppressedException",
    ],
  ],
])("%s: %s", (id, _, lines) => {
  const log = parse(
    id,
    lines.map((line) => (typeof line === "string" ? line : line.text)),
  );
  expect(selectExitCauseLines(log).map(({ text }) => ({ text }))).toEqual(
    lines.filter((line) => typeof line !== "string"),
  );
});

const explain = (exit: ProcessExit, ...lines: string[]) =>
  explainExit({
    lines: [...parse("postgresql", lines)],
    exit,
  });

it.each([
  [1, 20, 1],
  [1, 60_000, 0],
  [143, 20, 0],
])("status %i, %i ms after a line without a level, gives %i causes", (status, at, count) => {
  const last = { at: 0, text: "etcd[7]: error listing data dir: /srv/kv", explanation: null };
  const exit = { ...last, at, text: `systemd[1]: kv.service: Main process exited, code=exited, status=${status}/n/a` };
  expect(selectExitCauseLines([last, { ...last, text: "etcd[7]: [WARNING] Deprecated" }, exit])).toHaveLength(count);
});

it("blames no logged error for a kill", () =>
  expect(explain("killed", diskFull)).toMatchObject({ lines: [], kill: { code: "logs/exit.killed" } }));

it("takes the previous run of a server that keeps restarting", () =>
  expect(explain("restarted", diskFull, starting).lines).toMatchObject([{ text: diskFull }]));

it.each([
  ["Result=oom-kill ExecMainCode=2 ExecMainStatus=9", "out-of-memory"],
  ["Result=timeout ExecMainCode=2 ExecMainStatus=9", "timed-out"],
  ["Result=exit-code ExecMainCode=1 ExecMainStatus=9", null],
  ["Result=exit-code ExecMainCode=2 ExecMainStatus=9", "killed"],
  ["Result=protocol ExecMainCode=2 ExecMainStatus=9", null],
  ["Status=exited ExitCode=137 OOMKilled=true", "out-of-memory"],
  ["Status=exited ExitCode=0 OOMKilled=true", null],
])("reads %s", (text, expected) => expect(parseProcessExit(text)).toBe(expected));

it("summarizes a failed start by its own run, without logins", () => {
  const lines = [pg(2, "LOG:  could not bind IPv4 address"), pg(2, "FATAL:  could not create any TCP/IP sockets")];
  const output = [diskFull, starting, pg(3, "FATAL:  the database system is starting up"), ...lines];
  expect(summarizeStartFailure(output.join("\n"), postgresqlLogMarks)).toBe(lines.join(" | "));
});

it("keeps the innermost exception of a long failure", () => {
  const wrappers = Array.from({ length: 6 }, () => `Caused by: a.WrapperException: ${"x".repeat(400)}`);
  expect(
    summarizeStartFailure([java("FATAL failed"), ...wrappers, "Caused by: a.RootException: gone"].join("\n"), []),
  ).toMatch(/RootException: gone$/);
});
