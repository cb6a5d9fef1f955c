import { describe, expect, it } from "vitest";
import {
  findCheckpointDirectory,
  isSameStatePath,
  isUsableStatePath,
} from "../../../../main/engines/flink/recovery/paths";
import { parseRestartLimit } from "../../../../main/engines/flink/recovery/restart-strategy";
import { readSavepointResult } from "../../../../main/engines/flink/recovery/savepoint";
import { parseStateListing } from "../../../../main/engines/flink/recovery/state-listing";

const respond = (operation) => `HTTP/1.1 200 OK\n\n${JSON.stringify({ status: { id: "COMPLETED" }, operation })}`;
const fail = (...lines) =>
  respond({ "failure-cause": { class: "CompletionException", "stack-trace": lines.join("\n") } });

describe("the final status of a savepoint", () => {
  it("yields the path", () => {
    expect(readSavepointResult("count", "savepoint", respond({ location: "file:/s/savepoint-1" }))).toMatchObject({
      value: "file:/s/savepoint-1",
    });
  });

  it("is a failure with its root cause, although the status is 200 and COMPLETED", () => {
    const output = fail(
      "java.util.concurrent.CompletionException",
      "\tat a.b",
      "Caused by: java.io.IOException: disk full",
      "\tat c.d",
    );
    expect(readSavepointResult("count", "stop", output)).toEqual({
      problem: { code: "flink/savepoint-failed", facts: { name: "count", cause: "java.io.IOException: disk full" } },
    });
  });

  it("yields the path if only the stop failed", () => {
    const output = fail(
      "org.apache.flink.runtime.scheduler.stopwithsavepoint.StopWithSavepointStoppingException: A savepoint has been created at: hdfs://nn/a, b/savepoint-1, but the corresponding job 5f1c failed during stopping.",
    );
    expect(readSavepointResult("count", "stop", output)).toMatchObject({
      value: "hdfs://nn/a, b/savepoint-1",
      description: { code: "flink/result.stop-failed" },
    });
  });

  it.each([
    respond({}),
    "HTTP/1.1 200 OK\n\n<html>",
    'HTTP/1.1 400 Bad Request\n\n{"errors":["no directory"]}',
    respond({ location: 'file:/a"b' }),
  ])("yields no path for %j", (output) =>
    expect(readSavepointResult("count", "stop", output)).toHaveProperty("problem"),
  );
});

describe("a listing of checkpoints", () => {
  it("has the HDFS entries whose metadata is not empty", () => {
    const text = [
      "WARN util.NativeCodeLoader: Unable to load native-hadoop library",
      "-rw-r--r--   3 flink supergroup       4312 2026-12-17 16:57 hdfs://nn/a b/chk-9/_metadata",
      "-rw-r--r--   3 flink supergroup          0 2026-12-17 16:58 hdfs://nn/a b/chk-10/_metadata",
      "ls: `hdfs://nn/savepoint-5f1c2a-*/_metadata': No such file or directory",
      "listed",
    ].join("\n");
    expect(parseStateListing(text)).toEqual([
      { path: "hdfs://nn/a b/chk-9", writtenAtMs: Date.UTC(2026, 11, 17, 16, 57) },
    ]);
  });

  it.each([
    "",
    "found 1 /a/chk-1/_metadata",
    "ls: Permission denied: user=ops\nlisted",
    "ERROR: JAVA_HOME is not set\nlisted",
    "error: /a: Permission denied",
  ])("is not taken for complete after %j", (text) => expect(() => parseStateListing(text)).toThrow(/flink\/listing-/));
});

it.each([
  ["Restart deactivated.", {}, 0],
  ["Restart with fixed delay (PT2S). #3 restart attempts.", {}, 3],
  ["Failure rate restart with maximum of 5 failures within interval PT1M and fixed delay PT1S", {}, 5],
  ["Restart with exponential delay: starting at PT1S ms", {}, Infinity],
  ["A strategy of a later version", {}, null],
  ["Cluster level default restart strategy", {}, Infinity],
  ["Cluster level default restart strategy", { "restart-strategy": "disable" }, 0],
  ["Cluster level default restart strategy", { "restart-strategy.type": "fixed-delay" }, 1],
  [
    "Cluster level default restart strategy",
    { "restart-strategy": "fixeddelay", "restart-strategy.fixed-delay.attempts": "7" },
    7,
  ],
])("%s with the options %j allows %s restarts", (description, options, expected) => {
  expect(parseRestartLimit(description, new Map(Object.entries(options)))?.allowed ?? null).toBe(expected);
});

it("compares and checks the paths of checkpoints", () => {
  expect(
    ["file:///a/chk-1/", "/a/chk-1/_metadata", "file:/a/chk-10", null].map((one) =>
      isSameStatePath(one, "file:/a/chk-1"),
    ),
  ).toEqual([true, true, false, false]);
  expect(["s3a://b/c d", "/a", "a/b", '/a"', "/a\\b"].map(isUsableStatePath)).toEqual([
    true,
    true,
    false,
    false,
    false,
  ]);
  expect(findCheckpointDirectory(`hdfs://nn/c/${"5f".repeat(16)}/chk-9`)).toBe("hdfs://nn/c");
});
