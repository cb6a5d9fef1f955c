// Symptoms from public reports, replayed on the simulated JobManager. The expected findings are model-labelled.
import { expect, it } from "vitest";
import { simulateFlinkCluster } from "../../../support/flink-cluster";

const suppressed = "org.apache.flink.runtime.JobException: Recovery is suppressed\n\tat a.B\nCaused by: ";
const fullMetaspace = { "Memory.Metaspace.Used": 250 << 20, "Memory.Metaspace.Max": 256 << 20 };
const fail = (cause: string) => ({ state: "FAILED", failureTrace: `${suppressed}${cause}\n\tat a.C` });

it.each([
  ["flink-cdc 759: resubmissions fill the JobManager's metaspace", {}, fullMetaspace, /MetaspaceHigh.*jobmanager/i],
  ["paimon 9795: finished jobs fill a TaskManager's metaspace", {}, fullMetaspace, /MetaspaceHigh.*taskmanager/],
  [
    "beam 21094: too few network buffers",
    fail("java.io.IOException: Insufficient number of network buffers: required 17, but only 16 available."),
    {},
    /critical flink.JobFailed.*network buffers/,
  ],
  [
    "hesse 11: direct memory runs out",
    fail("java.lang.OutOfMemoryError: Direct buffer memory"),
    {},
    /critical flink.JobFailed.*Direct buffer/,
  ],
  [
    "seatunnel 11645: a missed heartbeat without a restart strategy",
    fail("java.util.concurrent.TimeoutException: Heartbeat of TaskManager with id a:1 timed out."),
    {},
    /critical flink.JobFailed.*Heartbeat/,
  ],
  [
    "a YARN container exits with code 239",
    fail("java.lang.Exception: Exception from container-launch.\nContainer id: container_1_1_01_7\nExit code: 239\n"),
    {},
    /critical flink.JobFailed.*Exit code: 239/,
  ],
  [
    "rocketmq-externals 129: a running job's tasks stay scheduled",
    { runningTasks: 0, isCheckpointing: false },
    {},
    /critical flink.JobNotRunning.*slots/,
  ],
  [
    "iceberg 3106: checkpoints end when a source finishes",
    { runningTasks: 3, finishedTasks: 1, isCheckpointing: false },
    {},
    /CheckpointOverdue.*finished/,
  ],
  [
    "pulsar-flink 263: checkpoints time out",
    { isCheckpointing: false, failedCheckpoints: 4 },
    {},
    /CheckpointsFailing.*expired/,
  ],
  ["FLINK-24401: a broken TaskManager does not exit", { state: "RESTARTING" }, {}, /critical flink.JobNotRunning/],
])("%s", async (_report, symptoms, jvmMetrics, expected) => {
  const cluster = simulateFlinkCluster();
  const job = cluster.addJob();
  await cluster.poll(90_000);
  Object.assign(
    job,
    symptoms,
    { changeTime: cluster.now() },
    "failureTrace" in symptoms && { failureTimes: [cluster.now()] },
  );
  cluster.jvmMetrics = jvmMetrics;
  await cluster.poll(30_000);
  const { findings } = await cluster.poll(360_000);
  expect(findings.map(({ level, code, facts }) => `${level} ${code} ${JSON.stringify(facts)}`).join("\n")).toMatch(
    expected,
  );
});
