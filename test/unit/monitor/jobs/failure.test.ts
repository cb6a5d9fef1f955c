import { expect, it } from "vitest";
import { describeRunEnd } from "../../../../contract/logic/jobs";
import { commonMessages } from "../../../../main/common-messages";
import { explainDiagnostics, explainLog } from "../../../../main/monitor/jobs/failure";

it.each([
  [
    "failed 2 times due to AM Container exited with  exitCode: -104\nFailing this attempt.Diagnostics: [2027-01-03 01:00:00.000]Container [pid=9] is running 512B beyond the 'PHYSICAL' memory limit.\nContainer killed on request. Exit code is 143",
    {
      sign: "memory-limit",
      side: "job",
      isProved: true,
      error: expect.stringMatching(/^Container \[pid=<\*>\] is running 512B/),
    },
  ],
  [
    "exited with  exitCode: -100\nFailing this attempt.Diagnostics: Container released on a *lost* node",
    { sign: "lost-node", side: "platform", isProved: true },
  ],
  [
    "exitCode: 1\nLast 4096 bytes of stderr :\n27/01/03 01:00:00 WARN Client: java.lang.ClassNotFoundException: Optional",
    { sign: null, side: "unknown" },
  ],
  // SPARK-27515
  ["HDFS_DELEGATION_TOKEN is expired", { error: "HDFS_DELEGATION_TOKEN is expired" }],
])("the diagnostics %j", (text, expected) => {
  const failure = explainDiagnostics(text);
  expect(failure).toMatchObject(expected);
  for (const { code } of describeRunEnd({ failure })) expect(commonMessages.en).toHaveProperty([code]);
});

it.each([
  ["AttemptID:attempt_1_m_0 Timed out after 600 secs", "task-timeout"],
  [
    "AttemptID:attempt_1_m_0 task timeout set: 15s, taskTimedOut: true; task stuck timeout set: 600s, taskStuck: false",
    "task-timeout",
  ],
  ["Too many fetch failures. Failing the attempt", null],
])("a task's report %j is quoted, although it is no exception", (report, sign) => {
  const start = "2027-01-03 01:00:05,000 INFO [Async] TaskAttemptImpl: Diagnostics report from attempt_1_m_0: ";
  const log = `${start}Container killed by the ApplicationMaster.\n${start}\n${start}${report}`;
  expect(explainLog(log)).toMatchObject({ sign, error: report });
});

it("an uncaught exception is found after a line at INFO", () => {
  const log = `27/01/03 01:00:00 INFO SparkContext: Created broadcast 0
Exception in thread "main" java.lang.reflect.InvocationTargetException
\tat DriverWrapper.main(DriverWrapper.scala)
Caused by: java.io.IOException: Input path does not exist: file:/in`;
  expect(explainLog(log)).toMatchObject({ sign: "input" });
});

it("a log gives the innermost cause of its first error, and proves nothing", () => {
  const log = `2027-01-03 01:00:00,000 WARN [main] Client: retrying
java.net.ConnectException: Call From a to b:8020 failed on connection exception
\tat Client.call(Client.java:1)
2027-01-03 01:00:05,000 INFO [Async] TaskAttemptImpl: Diagnostics report from attempt_1_m_0: Error: java.lang.RuntimeException: wrapper
\tat Task.run(Task.java:1)
Caused by: java.lang.OutOfMemoryError: Java heap space
2027-01-03 01:00:09,000 ERROR [main] MRAppMaster: java.lang.NullPointerException`;
  expect(explainLog(log)).toEqual({
    sign: "heap",
    side: "job",
    isProved: false,
    error: "java.lang.OutOfMemoryError: Java heap space",
  });
});

it("a Python traceback gives its last line, and a log without an error gives nothing", () => {
  expect(explainLog('Traceback (most recent call last):\n  File "job.py", line 1\nKeyError: 7')).toMatchObject({
    sign: "code",
    error: "KeyError: <*>",
  });
  expect(explainLog("27/01/03 01:00:00 INFO Master: done")).toBeNull();
});
