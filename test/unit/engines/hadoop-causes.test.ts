import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { catalogues } from "../../../main/catalogue";
import { classifyException } from "../../../main/engines/flink/health/diagnostics/exceptions";
import { hdfs } from "../../../main/engines/hdfs";
import { parseLostFiles } from "../../../main/engines/hdfs/reading/lost-files";
import { checkJobLog } from "../../../main/engines/shared/investigate/check-job-log";
import { summarizeStackTrace } from "../../../main/engines/shared/logs/stack-trace";
import { spark } from "../../../main/engines/spark";
import { listBadDirectories } from "../../../main/engines/yarn/health/diagnostics/node-managers";
import { loadScript } from "../../../main/remote/ssh/script";
import { editCase, listBlockerCodes } from "../../support/field-cases";
import { createInquiry, createServer, diagnoseFinding } from "../../support/inquiry";

describe("safe mode", () => {
  const waiting = "The reported blocks 6 needs additional 2 blocks to reach the threshold 0.9990 of total blocks 9.";
  const inSafeMode = (text) =>
    editCase(hdfs, "healthy", (raw) => raw.replace('"Safemode" : ""', `"Safemode" : "Safe mode is ON. ${text}"`));
  const listBlockers = (cluster) => {
    const seen = cluster.assess();
    const { target } = seen.recoveries.find(({ action }) => action === "hdfs/leave-safe-mode").targets[0];
    return listBlockerCodes(seen, "hdfs/leave-safe-mode", target);
  };

  it("can be left without the blocks once every DataNode has reported, as a plan that may lose data", () => {
    const cluster = inSafeMode(waiting);
    expect(cluster.assess().findings[0].facts).toMatchObject({ cause: "gone", count: 3 });
    expect(listBlockers(cluster)).toEqual([]);
    expect(cluster.plan("hdfs/leave-safe-mode", "h1:namenode").effects).toMatchObject([{ kind: "possible-loss" }]);
  });

  it("is not left while a DataNode is stopped or unread", () => {
    expect(listBlockers(inSafeMode(waiting).kill(/h3:datanode/))).toEqual(["hdfs/blocks-awaited"]);
    expect(listBlockers(inSafeMode(waiting).fail(/h3:datanode/, ["dataNode"], "ssh/deadline"))).toContain(
      "hdfs/blocks-awaited",
    );
  });

  it("is never left if the metadata is older than the blocks", () => {
    const cluster = inSafeMode(`${waiting} Name node detected blocks with generation stamps in future.`);
    expect(listBlockers(cluster)).toEqual(["hdfs/safe-mode-has-reason"]);
  });

  it("lists the files from an fsck that was cut off as incomplete", () => {
    const text = "HTTP/1.1 200 OK\n\n..\n/a: b: MISSING 3 blocks of total size 9 B..\n/c:  Under replicated";
    expect(parseLostFiles(text)).toEqual({ paths: ["/a: b"], isComplete: false });
  });
});

describe.skipIf(process.platform !== "linux")("moving a DataNode's blocks aside", () => {
  const script = loadScript(new URL("../../../main/engines/hdfs/recovery/move-blocks-aside.sh", import.meta.url));
  function createDirectories(...clusterIds) {
    const root = mkdtempSync(join(tmpdir(), "blocks "));
    onTestFinished(() => rmSync(root, { recursive: true }));
    return clusterIds.map((id, at) => {
      mkdirSync(join(root, `${at}/current`), { recursive: true });
      writeFileSync(join(root, `${at}/current/VERSION`), `clusterID=${id}\n`);
      return join(root, String(at));
    });
  }
  const move = (directories) =>
    execFileSync("/bin/sh", ["-c", script, "sh", "old", "kept", ...directories, "--", "echo", "started"], {
      encoding: "utf8",
      stdio: "pipe",
    });

  it("keeps every directory's storage, and then starts the DataNode", () => {
    const directories = createDirectories("old", "old");
    expect(move(directories)).toBe("started\n");
    for (const one of directories) {
      expect(readFileSync(join(one, "kept/current/VERSION"), "utf8")).toBe("clusterID=old\n");
      expect(existsSync(join(one, "current"))).toBe(false);
    }
  });

  it("moves nothing if one directory belongs to another cluster by now", () => {
    const directories = createDirectories("old", "older");
    expect(() => move(directories)).toThrow("Nothing was moved");
    expect(existsSync(join(directories[0], "current/VERSION"))).toBe(true);
  });

  it("overwrites nothing that an earlier run has kept", () => {
    const [directory] = createDirectories("old");
    mkdirSync(join(directory, "kept/current"), { recursive: true });
    expect(() => move([directory])).toThrow("exists already");
  });
});

it.each([
  [
    "1/1 local-dirs are bad: /data/1/local,/data/2/local; 1/1 log-dirs are bad: /logs",
    ["/data/1/local", "/data/2/local", "/logs"],
  ],
  [
    "1/1 log-dirs usable space is below configured utilization percentage/no more usable space [ /logs : used space above threshold of 90.0% ] ",
    ["/logs"],
  ],
  ["ERROR /dev/sdb is slow", []],
])("the health report %s names its directories", (report, paths) => {
  expect(listBadDirectories(report)).toEqual(paths);
});

it.each(["..", "app/../../etc", "*", ""])("no log is read below the ID %j", async (id) => {
  const server = createServer("w1");
  const inquiry = createInquiry(spark, {}, { servers: [server], logs: { w1: "ERROR secret" } });
  const read = (one) => checkJobLog(inquiry, server, { root: "/work", ids: [one], file: "stderr" }, {});
  expect(await read(id)).toEqual({});
  expect((await read("app-1-0")).lastErrors).toHaveLength(1);
});

it.each([
  ["Command exited with code 52", "spark/cause.heap"],
  ["Command exited with code 137", "spark/cause.killed"],
  ["Container killed by YARN for exceeding physical memory limits. Exit status: 137", "spark/cause.container-limit"],
])("the executor's exit %s decides the repair", async (said, code) => {
  const finding = { code: "spark/ExecutorsOutOfMemory", facts: { said, host: "w1" } };
  expect((await diagnoseFinding(spark, finding, { servers: [] })).causes[0].message.code).toBe(code);
});

it.each([
  ["java.io.IOException: Failed to connect to localhost/127.0.0.1:41234", "spark/cause.driver-on-loopback"],
  ["java.io.IOException: Failed to connect to laptop/198.18.0.9:41234", "spark/cause.driver-unreached"],
  ["java.net.UnknownHostException: laptop", "spark/cause.driver-unresolved"],
])("names spark.driver.host if an executor ends with %s", async (line, code) => {
  const cluster = editCase(spark, "executors-failing");
  const finding = { ...cluster.assess().findings.find((one) => one.code === "spark/ExecutorsFailing"), firstSeenAt: 0 };
  const stderr = `Exception in thread "main" java.lang.reflect.UndeclaredThrowableException\nCaused by: ${line}`;
  const servers = cluster.names().map((member) => createServer(member));
  const logs = Object.fromEntries(cluster.names().map((member) => [member, stderr]));
  const [cause] = (await diagnoseFinding(spark, finding, { servers, logs, snapshot: cluster.snapshot() })).causes;
  expect(cause.message.code).toBe(code);
  expect(catalogues.en[cause.repair.code]).toContain("spark.driver.host");
});

describe("a job's exception", () => {
  it.each([
    'java.io.IOException: Failed to deserialize JSON \'{"name":"ann"}\'.',
    "java.lang.RuntimeException: Could not write +I[7, ann]",
    'java.lang.NumberFormatException: For input string: "ann"',
    "java.time.format.DateTimeParseException: Text 'ann' could not be parsed at index 0",
    "java.lang.IllegalArgumentException: Invalid record: 7,ann",
    "java.lang.IllegalStateException: rejected Order(id=7, name=ann)",
    "java.sql.SQLException: Duplicate entry 'ann' for key 'PRIMARY'",
  ])("loses the row in %s", (line) => {
    const summary = summarizeStackTrace(`java.lang.Exception: outer\n\tat a.B.c(B.java:1)\nCaused by: ${line}`);
    expect(summary).toContain(line.split(":")[0]);
    expect(summary).not.toMatch(/\bann\b/);
  });

  it.each([
    ["java.io.IOException: Insufficient number of network buffers: required 9, but only 2 available.", /\d/g],
    [
      "org.apache.flink.configuration.IllegalConfigurationException: Could not parse value '2x' for key 'parallelism.default'.",
      /'2x'/g,
    ],
  ])("keeps all but the values of %s", (line, values) => {
    expect(summarizeStackTrace(line)).toBe(line.replace(values, "<*>"));
  });

  it.each([
    ["java.lang.OutOfMemoryError: Metaspace. The metaspace out-of-memory error has occurred.", "flink/cause.metaspace"],
    ["java.lang.ClassNotFoundException: org.postgresql.Driver", "flink/cause.class-missing"],
    ["java.net.ConnectException: Connection refused", "flink/cause.connection"],
    [
      "java.lang.NullPointerException\n\tat java.base/java.util.Objects.hash(Objects.java:1)\n\tat shop.Job.map(Job.java:9)",
      "flink/cause.job-code",
    ],
    ["java.lang.NullPointerException\n\tat org.apache.flink.table.Sink.write(Sink.java:9)", "flink/cause.task"],
  ])("%s is explained", (root, code) => {
    const trace = `java.lang.RuntimeException: outer\n\tat a.B.c(B.java:1)\nCaused by: ${root}`;
    expect(classifyException({ trace, task: "map (1/2)", location: "f2:4000" }).code).toBe(code);
  });

  it("finds the job's own code although Flink names no task for a failure that it does not restart", () => {
    const classify = (frame) =>
      classifyException({
        trace: `org.apache.flink.runtime.JobException: Recovery is suppressed\nCaused by: java.lang.NullPointerException\n\tat ${frame}`,
        task: "",
        location: "",
      });
    expect(classify("shop.Job.map(Job.java:9)").facts).toEqual({ frame: "shop.Job.map(Job.java:9)" });
    const wrapped = "shop.Job.map(Job.java:9)\nCaused by: java.lang.IllegalStateException\n\t... 14 more";
    expect(classify(wrapped).facts).toEqual({ frame: "shop.Job.map(Job.java:9)" });
    expect(classify("org.apache.flink.runtime.Scheduler.run(Scheduler.java:9)")).toBeNull();
  });
});
