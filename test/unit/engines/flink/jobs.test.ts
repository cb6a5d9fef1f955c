import { describe, expect, it } from "vitest";
import { getCheckpointPath, simulateFlinkCluster } from "../../../support/flink-cluster";

const minute = 60_000;
const hour = 60 * minute;
const list = ({ findings }) => findings.map(({ level, code }) => `${level} ${code.replace("flink/", "")}`).sort();
const readCell = ({ consistency }, table, column) => {
  const { columns, rows } = consistency.tables.find(({ name }) => name === `flink/table.${table}`);
  return rows[0].cells[columns.findIndex(({ name }) => name === `flink/column.${column}`)];
};

async function startJob(changes = {}, clockOffsetMs = 0) {
  const cluster = simulateFlinkCluster(clockOffsetMs);
  const job = cluster.addJob({ name: "orders", ...changes });
  expect(list(await cluster.poll(minute))).toEqual([]);
  return { cluster, job };
}

describe("a job that is no longer listed", () => {
  it("stays critical for weeks and across a restart of Evenkeel, with its last checkpoint", async () => {
    const { cluster, job } = await startJob();
    cluster.jobs = [];
    await cluster.poll();
    cluster.restartEvenkeel();
    const seen = await cluster.poll(30 * 24 * hour);
    expect(list(seen)).toEqual(["critical JobVanished"]);
    expect(seen.findings[0].facts.path).toBe(getCheckpointPath(job));
  });

  it("is not reported as vanished if the list of jobs could not be read", async () => {
    const { cluster } = await startJob();
    cluster.broken = /overview/;
    expect(list(await cluster.poll())).toEqual(["unknown JobsNotRead"]);
  });

  it("is only degraded if it could have ended and expired while Evenkeel was not running", async () => {
    const { cluster } = await startJob();
    cluster.jobs = [];
    expect(list(await cluster.poll(8 * hour))).toEqual(["degraded JobVanished"]);
  });

  it("can be dismissed, but its code does not hide a later failure", async () => {
    const { cluster, job } = await startJob();
    cluster.jobs = [];
    cluster.dismissedJobs = `other, ${(await cluster.poll()).findings[0].facts.dismissalCode}`;
    expect(list(await cluster.poll())).toEqual([]);
    cluster.jobs = [job];
    expect(list(await cluster.poll())).toEqual([]);
    cluster.setState(job, "FAILED");
    expect(list(await cluster.poll())).toEqual(["critical JobFailed"]);
  });

  it("is not replaced by a job of the same name that ran beside it, and one new job replaces only one", async () => {
    const { cluster, job } = await startJob();
    const [second, third] = [cluster.addJob({ name: "orders" }), cluster.addJob({ name: "orders" })];
    await cluster.poll(minute);
    cluster.jobs = [third];
    expect(list(await cluster.poll())).toEqual(["critical JobVanished", "critical JobVanished"]);
    cluster.addJob({ name: "orders", restored: { id: job.checkpoint.id, path: getCheckpointPath(job) } });
    expect((await cluster.poll()).findings.map(({ subject }) => subject.object)).toEqual([second.id]);
  });

  it("is replaced by a job of another name that restores its checkpoint", async () => {
    const { cluster, job } = await startJob();
    cluster.jobs = [];
    await cluster.poll();
    cluster.addJob({ name: "orders-v2", restored: { id: job.checkpoint.id, path: getCheckpointPath(job) } });
    expect(list(await cluster.poll())).toEqual([]);
  });

  it("is not replaced by a submission that fails at once, and the next one that runs replaces both", async () => {
    const { cluster, job } = await startJob();
    cluster.jobs = [];
    await cluster.poll();
    cluster.addJob({ name: "orders", state: "FAILED" });
    expect(list(await cluster.poll())).toEqual(["critical JobFailed", "critical JobVanished"]);
    cluster.addJob({ name: "orders", restored: { id: job.checkpoint.id, path: getCheckpointPath(job) } });
    expect(list(await cluster.poll())).toEqual([]);
  });

  it("is forgotten if it was only a submission that failed at once, but not if that was to continue a stopped job", async () => {
    const { cluster, job } = await startJob();
    job.savepoint = { id: 50, time: cluster.now() };
    cluster.setState(job, "FINISHED");
    await cluster.poll();
    for (const name of ["orders", "query"]) cluster.addJob({ name, state: "FAILED" });
    expect(list(await cluster.poll())).toEqual(["critical JobFailed", "degraded JobFailed"]);
    cluster.jobs = [];
    await cluster.poll(30 * 24 * hour);
    expect((await cluster.poll()).findings).toMatchObject([{ level: "critical", facts: { job: "orders" } }]);
  });

  it.each([
    ["FINISHED", false, [], []],
    ["CANCELED", false, ["watch JobCanceled"], []],
    ["FAILED", false, ["critical JobFailed"], ["critical JobFailed"]],
    ["FAILED", true, [], []],
  ])("after the state %s (batch: %s) gives %j, and after it expires %j", async (state, isBatch, atFirst, later) => {
    const { cluster, job } = await startJob({ isBatch });
    cluster.setState(job, state);
    expect(list(await cluster.poll())).toEqual(atFirst);
    cluster.jobs = [];
    expect(list(await cluster.poll(hour))).toEqual(later);
  });
});

describe("a job that has ended", () => {
  const listTargets = ({ recoveries }, name) =>
    recoveries
      .find(({ action }) => action === `flink/${name}`)
      .targets.map(({ target, objections }) => [target, ...objections]);

  it("is named with its ID beside a running namesake, and can be resubmitted", async () => {
    const { cluster, job } = await startJob();
    cluster.addJob({ name: "orders" });
    await cluster.poll(minute);
    await cluster.poll(minute);
    cluster.setState(job, "FAILED");
    const seen = await cluster.poll();
    expect(seen.findings).toMatchObject([{ facts: { job: "orders (00000001)" } }]);
    expect(listTargets(seen, "resubmit-job")).toEqual([["orders (00000001)"]]);
  });

  it("is not offered for resubmission if it finished between two polls and left no state", async () => {
    const { cluster } = await startJob();
    cluster.addJob({ name: "export", isBatch: true, state: "FINISHED" });
    expect(listTargets(await cluster.poll(), "resubmit-job")).toEqual([]);
  });

  it.each([
    [true, "kept"],
    [false, "none"],
  ])("has a remedy that fits its state (checkpoints: %s)", async (isCheckpointing, savedState) => {
    const cluster = simulateFlinkCluster();
    const job = cluster.addJob({ isCheckpointing });
    await cluster.poll(2 * minute);
    cluster.setState(job, "FAILED");
    expect((await cluster.poll()).findings).toMatchObject([{ code: "flink/JobFailed", facts: { savedState } }]);
  });
});

describe("a copy of a running job", () => {
  it("is reported if it restored that job's checkpoint, as an event that can be accepted", async () => {
    const { cluster, job } = await startJob();
    cluster.addJob({ name: "copy", restored: { id: job.checkpoint.id, path: getCheckpointPath(job) } });
    const { findings } = await cluster.poll();
    expect(findings).toMatchObject([{ code: "flink/DuplicateJobs", facts: { job: "copy", other: "orders" } }]);
    expect(findings[0].facts.dismissalCode).toMatch(/^copy-/);
  });

  it("is reported if both restored one savepoint, but a job that restored its own checkpoint is no copy", async () => {
    const restored = { id: 5, path: "file:/mnt/shared/flink/savepoints/savepoint-5f1c2a-8a68e674325b" };
    const { cluster, job } = await startJob({ restored });
    cluster.addJob({ name: "copy", restored });
    expect(list(await cluster.poll())).toEqual(["degraded DuplicateJobs"]);
    job.restored = { id: job.checkpoint.id, path: getCheckpointPath(job) };
    expect(list(await cluster.poll())).toEqual([]);
  });
});

describe("a job that starts again", () => {
  it("is reported without the savepoint that it was stopped with, and that finding fades", async () => {
    const { cluster, job } = await startJob();
    job.savepoint = { id: 50, time: cluster.now() };
    cluster.setState(job, "FINISHED");
    await cluster.poll();
    cluster.addJob({ name: "orders" });
    const seen = await cluster.poll();
    expect([list(seen), seen.findings[0].facts.path]).toEqual([
      ["degraded StartedWithoutState"],
      expect.stringContaining("savepoint-50"),
    ]);
    expect(list(await cluster.poll(2 * hour))).toEqual(["watch StartedWithoutState"]);
    expect(list(await cluster.poll(24 * hour))).toEqual([]);
  });

  it("needs no state if its last run reached the end of its input", async () => {
    const { cluster, job } = await startJob();
    cluster.setState(job, "FINISHED");
    await cluster.poll();
    cluster.addJob({ name: "orders" });
    expect(list(await cluster.poll())).toEqual([]);
  });

  it("is reported if it comes back under the same ID without state, as in an application cluster", async () => {
    const { cluster, job } = await startJob();
    await cluster.pollFor(5 * minute);
    Object.assign(job, { startTime: cluster.now(), changeTime: cluster.now(), checkpoint: null });
    const seen = await cluster.poll();
    expect(list(seen)).toEqual(["degraded StartedWithoutState"]);
    expect(readCell(seen, "checkpoints", "path").value).toMatch(/chk-1$/);
  });
});

describe("restarts", () => {
  const fail = (cluster, job) => {
    job.failureTimes.push(cluster.now());
    cluster.setState(job, "RUNNING");
    return cluster.poll(20_000);
  };

  it("count as a loop across a JobManager failover, at which Flink's own history starts again", async () => {
    const { cluster, job } = await startJob();
    job.isCheckpointing = false;
    expect(list(await fail(cluster, job))).toEqual([]);
    const restored = { id: job.checkpoint.id, path: getCheckpointPath(job) };
    Object.assign(job, {
      startTime: cluster.now(),
      changeTime: cluster.now(),
      failureTimes: [],
      checkpoint: null,
      restored,
    });
    expect(readCell(await cluster.poll(), "checkpoints", "checkpointAge").value).toBe(26_000);
    const seen = await fail(cluster, job);
    expect([list(seen), seen.findings[0].facts.error]).toEqual([
      ["critical RestartLoop"],
      "java.io.IOException: broken",
    ]);
    job.isCheckpointing = true;
    expect(list(await cluster.poll())).toEqual([]);
  });

  it("give RestartsOften instead if checkpoints complete in between", async () => {
    const { cluster, job } = await startJob();
    for (let count = 1; count < 5; count += 1) expect(list(await fail(cluster, job))).toEqual([]);
    expect(list(await fail(cluster, job))).toEqual(["watch RestartsOften"]);
    expect(list(await cluster.poll(10 * minute))).toEqual([]);
  });

  it("give JobNotRunning, which is critical once the job has waited a minute for slots", async () => {
    const { cluster, job } = await startJob();
    Object.assign(job, { runningTasks: 0, changeTime: cluster.now(), isCheckpointing: false });
    expect(list(await cluster.poll())).toEqual(["watch JobNotRunning"]);
    expect(list(await cluster.poll(minute))).toEqual(["critical JobNotRunning"]);
  });
});

describe("checkpoints", () => {
  it.each([0, 3 * hour, -3 * hour])(
    "have their true age if the JobManager's clock is off by %d ms",
    async (offsetMs) => {
      const { cluster, job } = await startJob({}, offsetMs);
      job.isCheckpointing = false;
      const seen = await cluster.poll(30_000);
      expect([list(seen), readCell(seen, "checkpoints", "checkpointAge").value]).toEqual([[], 31_000]);
      expect(list(await cluster.poll(minute))).toEqual(["degraded CheckpointOverdue"]);
      expect(list(await cluster.poll(20 * minute))).toEqual(["critical CheckpointOverdue"]);
    },
  );

  it("give CheckpointsFailing after three failures in a row, but not right after the start", async () => {
    const cluster = simulateFlinkCluster();
    const job = cluster.addJob({ isCheckpointing: false, failedCheckpoints: 3 });
    expect(list(await cluster.poll())).toEqual([]);
    job.checkpoint = { id: 4, time: cluster.now() };
    expect(list(await cluster.poll())).toEqual(["degraded CheckpointsFailing"]);
  });

  it("give CheckpointsSlow if one takes more than half of the timeout", async () => {
    const { cluster, job } = await startJob();
    job.checkpoint.durationMs = 6 * minute;
    expect(list(await cluster.poll())).toEqual(["watch CheckpointsSlow"]);
  });

  it.each([/checkpoints$/, /checkpoints\/config/, /exceptions/, /\w{32}$/, /subtasks/])(
    "are never green while %s fails",
    async (path) => {
      const cluster = simulateFlinkCluster();
      cluster.addJob();
      cluster.broken = path;
      expect(list(await cluster.poll(minute))).toEqual(["unknown JobPartlyRead"]);
      cluster.broken = null;
      expect(list(await cluster.poll(10_000))).toEqual([]);
    },
  );
});

describe("a state that must last", () => {
  it.each([
    ["degraded Backpressure", { backPressuredTimeMsPerSecond: 900 }, 5],
    ["watch SubtasksSkewed", { busyTimeMsPerSecond: 950, numRecordsInPerSecond: [100, 190] }, 5],
    ["watch NoRecords", { numRecordsOutPerSecond: 0 }, 10],
    ["degraded NoRecords", { numRecordsOutPerSecond: 0, "Source__orders.pendingRecords": 5 }, 11],
    ["watch WatermarkStalled", { currentInputWatermark: 1_790_000_000_000 }, 10],
  ])("gives %s only after its time, also across a restart of Evenkeel", async (finding, metrics, minutes) => {
    const { cluster, job } = await startJob();
    const usual = job.metrics;
    job.metrics = { ...usual, ...metrics };
    expect(list(await cluster.pollFor((minutes - 1) * minute))).toEqual([]);
    cluster.restartEvenkeel();
    expect(list(await cluster.pollFor(2 * minute))).toEqual([finding]);
    job.metrics = usual;
    expect(list(await cluster.poll(10_000))).toEqual([]);
  });

  it("takes the rate of a source that is chained to its sink from the operator, because the vertex counts 0", async () => {
    const { cluster, job } = await startJob({ isChained: true });
    job.metrics.numRecordsOutPerSecond = 0;
    expect(readCell(await cluster.poll(minute), "jobs", "records").state).not.toBe("known");
    job.metrics["Source__orders.numRecordsOutPerSecond"] = 5;
    expect(readCell(await cluster.poll(minute), "jobs", "records").value).toBe(20);
    expect(list(await cluster.pollFor(11 * minute))).toEqual([]);
    job.metrics["Source__orders.numRecordsOutPerSecond"] = 0;
    expect(list(await cluster.pollFor(11 * minute))).toEqual(["watch NoRecords"]);
  });

  it("does not count the time in which Evenkeel was not polling", async () => {
    const { cluster, job } = await startJob();
    job.metrics.backPressuredTimeMsPerSecond = 900;
    await cluster.poll(minute);
    expect(list(await cluster.poll(8 * hour))).toEqual([]);
  });

  it("does not report skew that costs nothing, or an idle source that has nothing pending", async () => {
    const { cluster, job } = await startJob();
    Object.assign(job.metrics, {
      numRecordsInPerSecond: [100, 190],
      numRecordsOutPerSecond: 0,
      "Source__orders.pendingRecords": 0,
    });
    expect(list(await cluster.pollFor(15 * minute))).toEqual([]);
  });

  it("gives SourceLagGrowing if a source's lag keeps rising", async () => {
    const { cluster, job } = await startJob();
    const growLag = (step) => {
      job.metrics["Source__orders.pendingRecords"] = step * 5_000;
      return cluster.poll(minute);
    };
    for (let step = 1; step <= 10; step += 1) expect(list(await growLag(step))).toEqual([]);
    expect(list(await growLag(11))).toEqual(["watch SourceLagGrowing"]);
  });

  it("makes a job unknown if its metrics never arrive", async () => {
    const { cluster } = await startJob({ metrics: null });
    expect(list(await cluster.pollFor(2 * minute))).toEqual(["unknown JobPartlyRead"]);
  });

  it("gives HeapHigh and GarbageCollectionHigh for the leader and each TaskManager", async () => {
    const { cluster } = await startJob();
    cluster.jvmMetrics = {
      "Memory.Heap.Used": 95,
      "Memory.Heap.Max": 100,
      "GarbageCollector.All.TimeMsPerSecond": 400,
    };
    expect(list(await cluster.pollFor(4 * minute))).toEqual([]);
    const seen = await cluster.pollFor(2 * minute);
    expect([...new Set(list(seen))]).toEqual(["degraded GarbageCollectionHigh", "watch HeapHigh"]);
    expect([...new Set(seen.findings.map(({ facts }) => facts.member))].sort()).toEqual([
      "f1:jobmanager",
      "f2:taskmanager",
      "f3:taskmanager",
    ]);
  });
});

it("renews a bounded number of responses for 300 jobs, reaches every job in turn, and reads a changed job at once", async () => {
  const cluster = simulateFlinkCluster();
  const jobs = Array.from({ length: 300 }, () => cluster.addJob());
  expect(list(await cluster.poll(minute))).toEqual([]);
  for (let count = 0; count < 45; count += 1) {
    await cluster.poll();
    expect(cluster.requests.length).toBeLessThanOrEqual(35);
  }
  expect(jobs.filter(({ checkpoint }) => checkpoint.id < 2)).toEqual([]);
  cluster.setState(jobs[150], "FAILED");
  expect((await cluster.poll()).findings).toMatchObject([
    { code: "flink/JobFailed", facts: { path: getCheckpointPath(jobs[150]) } },
  ]);
});
