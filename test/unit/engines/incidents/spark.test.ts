// Public incident reports, rebuilt by editing real responses. The expected answers are model-labelled.
import { describe, expect, it } from "vitest";
import { spark } from "../../../../main/engines/spark";
import { listCaseNames, readResponse } from "../../../../tools/record/case";
import { readSections } from "../../../../tools/record/case-file";
import { editCase, listFindingLevels, readAdvice } from "../../../support/field-cases";
import { readLogAdvice, readOverview } from "../../../support/incident";
import { simulateSparkCluster } from "../../../support/spark-cluster";

type Simulated = ReturnType<typeof simulateSparkCluster>;
type Incident = readonly [report: string, cause: (cluster: Simulated) => unknown, advice: RegExp];

const repeat = (count: number, act: () => unknown) => Array.from({ length: count }, act);

function starve(cluster: Simulated, changes: object = {}): void {
  Object.assign(cluster.application, { state: "WAITING", cores: 0 }, changes);
  cluster.bodies["/allexecutors"] = [];
  cluster.runStage(300_000);
}

function buildDriver({ master, application }: Simulated, state: string) {
  return {
    id: "driver-1",
    starttime: String(application.starttime),
    state,
    cores: 2,
    memory: 512,
    worker: state === "RUNNING" ? master.workers[0].id : "None",
    mainclass: "Orders",
  };
}

function runDriverAlone(cluster: Simulated): void {
  Object.assign(cluster.master, { activeapps: [], activedrivers: [buildDriver(cluster, "RUNNING")] });
}

async function submitBatches(cluster: Simulated, everyMs: number): Promise<void> {
  for (let elapsedMs = 0; elapsedMs < 600_000; elapsedMs += 30_000) {
    if (elapsedMs % everyMs === 0) cluster.setGauge("lastReceivedBatch_submissionTime", elapsedMs);
    await cluster.poll(30_000);
  }
}

async function assessAfter(cause: Incident[1]) {
  const cluster = simulateSparkCluster();
  await cause(cluster);
  await cluster.poll();
  return cluster.poll(90_000);
}

const incidents: readonly Incident[] = [
  [
    "SPARK-20305: the master never completes its recovery",
    ({ master }) => (master.status = "COMPLETING_RECOVERY"),
    /has been recovering/,
  ],
  [
    "SPARK-46346: a worker stays UNKNOWN after a takeover",
    ({ master }) => {
      master.status = "RECOVERING";
      master.workers[0].state = "UNKNOWN";
    },
    /has been recovering/,
  ],
  [
    "SPARK-26524: a bad work directory fails every executor",
    (one) => one.launch(0, "FAILED", "FAILED", "FAILED"),
    /keep failing on sp.:worker\./,
  ],
  ["SPARK-3736: a removed worker runs on", ({ master }) => (master.workers[0].state = "DEAD"), /not registered/],
  [
    "oshinko-cli 84: workers keep trying a replaced master",
    ({ master }) => (master.workers = []),
    /no worker in service/,
  ],
  [
    "bitnami-docker-spark 46: executors exit before they reach the driver",
    (one) => {
      starve(one, { state: "RUNNING", cores: 2 });
      one.launch(0, "EXITED", "EXITED", "EXITED", "RUNNING");
    },
    /keep failing[^]*before they reach the driver/,
  ],
  [
    "docker-hadoop-spark-workbench 72: a remote driver gets no executor",
    (one) => starve(one, { state: "RUNNING", cores: 2 }),
    /none has reached the driver/,
  ],
  [
    "spark-knowledgebase 9: a variable makes the executors too large",
    (one) => starve(one, { memoryperexecutor: 30_720 }),
    /needs 30/,
  ],
  [
    "TensorFlowOnSpark 282: YARN kills a container",
    (one) =>
      one.loseExecutor("Container killed by YARN for exceeding memory limits. 8.2 GB of 8 GB physical memory used."),
    /memoryOverhead/,
  ],
  [
    "Databricks knowledge base: executors miss their heartbeats",
    (one) => repeat(3, () => one.loseExecutor("Executor heartbeat timed out after 148564 ms")),
    /short of memory/,
  ],
  [
    "xgboost 2311: shuffle output is missing",
    (one) =>
      repeat(3, () =>
        one.failStage(
          "org.apache.spark.shuffle.MetadataFetchFailedException: Missing an output location for shuffle 15",
        ),
      ),
    /fetch shuffle data 3 times/,
  ],
  ["kafka-spark-consumer 26: batches queue up", (one) => one.setGauge("waitingBatches", 96), /falling behind/],
  [
    "delta 1223: one task has most of the data",
    (one) => {
      one.runStage(300_000);
      one.bodies["/taskList"].at(-1).duration = 300_000;
    },
    /task on sp. \(executor \d\)[^]*partition is much larger/,
  ],
  [
    "SPARK-27750: drivers take every core",
    (one) => {
      starve(one);
      one.master.activedrivers = one.master.workers.map((worker, at) => ({
        ...buildDriver(one, "RUNNING"),
        id: `driver-${at}`,
        worker: Object.assign(worker, { coresused: 2 }).id,
      }));
    },
    /largest user is Orders \(driver/,
  ],
  ["SPARK-24794: a relaunched driver knows only the standby", runDriverAlone, /no application/],
  ["project-fortis 27: a driver outlives its context", runDriverAlone, /no application/],
  [
    "SPARK-2154: a driver that fits is not scheduled",
    (one) => {
      for (const worker of one.master.workers) worker.coresused = 0;
      Object.assign(one.master, { activeapps: [], activedrivers: [buildDriver(one, "SUBMITTED")] });
    },
    /has waited[^]*although a worker has room/,
  ],
  [
    "SPARK-15865: exclusions leave a task nowhere to run",
    (one) => Object.assign(one.runStage(400_000)[0], { numActiveTasks: 0 }),
    /runs no task/,
  ],
  [
    "SPARK-12552: the master miscounts cores after a recovery",
    ({ master }) => (master.workers[0].coresused = -1),
    /miscounts/,
  ],
  [
    "sparkMeasure 7: the driver drops events",
    ({ bodies }) => {
      for (const [name, counter] of Object.entries(bodies["/metrics/json/"].counters))
        if (name.endsWith("appStatus.numDroppedEvents")) counter.count = 13_971;
    },
    /dropped/,
  ],
  [
    "spark-jobserver 149: one task loses four executors",
    (one) => repeat(4, () => one.loseExecutor("Remote RPC client disassociated.")),
    /lost 4 executors/,
  ],
  [
    "SPARK-2037: executors fail without end, and the application runs on",
    (one) => {
      starve(one, { state: "RUNNING", cores: 1 });
      repeat(6, () => one.loseExecutor("Container marked as failed. Exit status: 1."));
    },
    /lost 6 executors/,
  ],
  [
    "spark-redis 145: no task of a stage ever ends",
    (one) => {
      one.bodies["/metrics/json/"].gauges = {};
      Object.assign(one.runStage(7_200_000)[0], { numCompleteTasks: 0, numActiveTasks: 2 });
    },
    /completed no task/,
  ],
  [
    "azure-event-hubs-spark 56: receivers hold every core",
    (one) => {
      Object.assign(one.runStage(300_000)[0], { numCompleteTasks: 0, numActiveTasks: 10 });
      one.setGauge("lastCompletedBatch_totalDelay", -1);
      one.setGauge("waitingBatches", 30);
    },
    /falling behind/,
  ],
  [
    "SPARK-37347: a driver collects garbage and does not answer",
    ({ bodies }) => (bodies["/allexecutors"] = new Error("timed out")),
    /short of memory/,
  ],
  [
    "cudf-spark 15005: a third of a stage's tasks hang",
    (one) => {
      Object.assign(one.runStage(7_200_000)[0], { numCompleteTasks: 130, numActiveTasks: 70 });
      Object.assign(one.bodies["/taskList"].at(-1), {
        duration: 7_100_000,
        taskMetrics: one.bodies["/taskList"][0].taskMetrics,
      });
    },
    /held up by a task on sp[^]*not unusually large/,
  ],
  [
    "cudf-spark 9843: executors exit on one of two workers",
    (one) => one.launch(1, ...repeat(7, () => "EXITED"), "RUNNING"),
    /keep failing on sp.:worker\./,
  ],
  [
    "SPARK-21821: an executor outlives its application",
    ({ master, application, answer }) => {
      master.completedapps.push({ ...application, id: "app-old", state: "FINISHED", duration: 1_000 });
      answer(
        "sp3:worker",
        "executors",
        `executor 7 app-old\nexecutor 8 ${application.id}\nexecutor 9 app-other\nuptime 1.00 1.00`,
      );
    },
    /sp3:worker still runs 1 executor[^]*processes: 7\./,
  ],
  [
    "SPARK-35011: one executor misses its heartbeats",
    (one) => one.loseExecutor("Executor heartbeat timed out after 350149 ms"),
    /lost 1 executor/,
  ],
  [
    "metaspace 434: executors are lost, and then their worker",
    (one) => {
      for (const reason of ["Remote RPC client disassociated.", "worker lost", "worker lost"]) one.loseExecutor(reason);
      one.master.workers[0].state = "DEAD";
    },
    /not registered/,
  ],
  [
    "SPARK-13669: a host's shuffle service is down",
    (one) =>
      repeat(4, () => one.failStage("org.apache.spark.shuffle.FetchFailedException: Failed to connect to sp3:7337")),
    /Failed to connect to sp3:7337/,
  ],
  [
    "ldbc_snb_datagen_spark 381: containers are killed on several hosts",
    (one) =>
      repeat(3, () => one.loseExecutor("Container from a bad node. Container killed on request. Exit code is 137")),
    /3 executors[^]*lack of memory/,
  ],
  [
    "spark-knowledgebase 12: a driver leaves too little memory for its executor",
    (one) => {
      starve(one, { memoryperexecutor: 2_048 });
      one.master.activedrivers = [buildDriver(one, "RUNNING")];
    },
    /enough free cores and memory/,
  ],
  [
    "kyuubi 5136: the driver releases all executors before its last stage",
    (one) => {
      starve(one, { state: "RUNNING" });
      repeat(3, () => one.loseExecutor("Executor killed by driver.", 280_000));
    },
    /has waited/,
  ],
  [
    "SPARK-32734: a stream stops making batches",
    async (one) => {
      await submitBatches(one, 30_000);
      await one.poll(100_000);
    },
    /no batch/,
  ],
];

describe("incident reports", () => {
  it.each([
    [
      "spark-on-yarn-cluster 1: the application master never registers",
      "applications",
      "ACCEPTED",
      "AM container is launched, waiting for AM container to Register with RM",
    ],
    [
      "lambda-architecture 11: YARN has no NodeManager",
      "applications",
      "ACCEPTED",
      "Skipping AM assignment as cluster resource is empty.",
    ],
  ])("%s", (_report, probe, state, diagnostics) => {
    const [recorded] = JSON.parse(
      readResponse("spark", "healthy-on-yarn", "sy1:spark", "applications").replace(/^.*/, ""),
    ).apps.app;
    const app = [
      {
        ...recorded,
        id: "application_1_0009",
        state,
        diagnostics,
        elapsedTime: 600_000,
        allocatedVCores: Number(diagnostics.includes("launched")),
      },
    ];
    const cluster = editCase(spark, "healthy-on-yarn").answer(
      /:spark/,
      probe,
      `HTTP/1.1 200 OK\n\n${JSON.stringify({ apps: { app } })}`,
    );
    expect(readAdvice(cluster.assess())).toContain(diagnostics);
  });

  it.each([
    ["bitnami-docker-spark 62: the master dies", /master/, "spark/restart-daemon", "sp1:master"],
    ["What happens when Spark master fails: the workers give up too", /./, "spark/start-cluster", "all"],
  ])("%s", (_report, who, action, target) => {
    const seen = editCase(spark, "healthy").kill(who).assess();
    expect(seen.level).toBe("critical");
    expect(seen.recoveries.find((one) => one.action === action)).toMatchObject({
      objections: [],
      targets: expect.arrayContaining([expect.objectContaining({ target, objections: [] })]),
    });
  });

  it("docker-spark 43: the log has another time format", () => {
    expect(
      spark.open(({ health }) => health.logs.parseTime("2018-07-31 16:58:31 INFO  Master:2611 - Started daemon")),
    ).toBe("2018-07-31T16:58:31.000");
  });

  it("raysort 39: the history server shows nothing, because no event log is written", () => {
    const cluster = editCase(spark, "healthy-by-hand", (raw) => raw.replace(/"duration" : \d+/, '"duration" : 600000'));
    cluster.age(/history/, 600_000).answer(/history/, "hasHistory", "HTTP/1.1 200 OK\n\n[ ]");
    expect(readAdvice(cluster.assess())).toContain("spark.eventLog.enabled");
  });

  it("SPARK-21571: unfinished event logs are never removed", () => {
    const cluster = editCase(spark, "healthy").answer(/sp1/, "space", "nas:/spark 1000 950 50 95% /mnt/shared");
    expect(readOverview(cluster.assess()).headline).toContain("/mnt/shared/spark/events");
  });

  it.each(incidents)("%s", async (_report, cause, advice) => {
    const text = readAdvice(await assessAfter(cause));
    expect(text).toMatch(advice);
    expect(text).not.toMatch(/\{\{|not reported/);
  });

  it("phData: the history server runs out of heap", () => {
    expect(
      readOverview(
        editCase(spark, "healthy-by-hand")
          .kill(/history/)
          .assess(),
      ).offered,
    ).toContain("spark/restart-daemon sp1:history");
    expect(readLogAdvice(spark, "java.lang.OutOfMemoryError: Java heap space")).toMatch(/heap|memory/);
  });

  it("SPARK-29861: the standby waits for the stopped leader's session", () => {
    const { member } = simulateSparkCluster().leader.memberConfig;
    expect(editCase(spark, "healthy").kill(new RegExp(member)).assess().findings[0].code).toBe("spark/NoActiveMaster");
  });

  it("SPARK-20722, SPARK-43861: the history server is behind, or its cleaner deletes a log in progress", async () => {
    const { answer, application, poll } = simulateSparkCluster("healthy-by-hand");
    answer("sp1:history", "liveness", `process 5 (java) S${" 1".repeat(20)}\nuptime 9000.00 1.00`);
    const listAfter = async (logs: object[]) => {
      answer("sp1:history", "openLogs", `HTTP/1.1 200 OK\n\n${JSON.stringify(logs)}`);
      await poll();
      await poll(300_000);
      return listFindingLevels(await poll(310_000)).filter((one) => one.includes("History"));
    };
    expect([await listAfter([]), await listAfter([application]), await listAfter([])]).toEqual([
      ["watch spark/HistoryIncomplete"],
      [],
      ["watch spark/HistoryIncomplete"],
    ]);
  });

  it("SPARK-52124: finished applications fill the work directory", () => {
    const cluster = editCase(spark, "healthy").answer(/sp3/, "space", "/dev/sdb 1000 995 5 100% /var/lib/spark");
    expect(readOverview(cluster.assess())).toMatchObject({
      level: "degraded",
      remedy: expect.stringContaining("cleanup.enabled"),
    });
  });

  it("SPARK-23191: a worker exits after registering twice", () => {
    expect(readOverview(editCase(spark, "healthy").kill(/sp3/).assess()).offered).toContain(
      "spark/restart-daemon sp3:worker",
    );
    expect(readLogAdvice(spark, "ERROR Worker: Worker registration failed: Duplicate worker ID")).toContain(
      "register twice",
    );
  });
});

describe("a sound cluster has no finding", () => {
  it.each<[string, Incident[1]]>([
    [
      "with an idle application that has released its executors",
      (one) => {
        starve(one);
        one.bodies["/stages"] = [];
        repeat(5, () => one.loseExecutor("Executor killed by driver."));
      },
    ],
    ["with a stream that makes a batch every ten minutes", (one) => submitBatches(one, 600_000)],
    [
      "an hour after an executor ran out of memory",
      (one) => one.loseExecutor("Command exited with code 52", 3_600_000),
    ],
    [
      "with a driver that has no web server",
      ({ bodies }) => (bodies["/app/"] = bodies["/app/"].replace("http://sp1:4040", "")),
    ],
  ])("%s", async (_name, cause) => expect(listFindingLevels(await assessAfter(cause))).toEqual([]));
});

it.each<Incident>([
  [
    "jobs that keep failing",
    (one) => repeat(3, () => one.failStage("Job aborted due to stage failure: disk error")),
    /3 stages[^]*disk error/,
  ],
  [
    "an executor that mostly collects garbage",
    ({ bodies }) => Object.assign(bodies["/allexecutors"][0], { totalDuration: 900_000, totalGCTime: 500_000 }),
    /garbage collection/,
  ],
  [
    "a query that stays slower than its source",
    (one) => one.setGauge("inputRate-total", 10),
    /falling behind in ticks/,
  ],
  [
    "workers that have all gone silent",
    (one) => {
      one.silentWorkers = [0, 1];
      one.master.activeapps = [];
    },
    /no heartbeat/,
  ],
])("reports %s", async (_name, cause, advice) => expect(readAdvice(await assessAfter(cause))).toMatch(advice));

it.each([
  ["<html>Sign in</html>", "probe/answered-page"],
  ['[{"id":"dri', "probe/unreadable"],
])("takes %s for an unknown reading", async (body, code) => {
  const ofDriver = await assessAfter(({ bodies }) => (bodies["/allexecutors"] = body));
  const ofMaster = editCase(spark, "healthy")
    .answer(/sp2:master/, "master", `HTTP/1.1 200 OK\n\n${body}`)
    .assess();
  for (const { level, findings } of [ofDriver, ofMaster])
    expect([level, JSON.stringify(findings)]).toEqual(["unknown", expect.stringContaining(code)]);
});

it.each([
  ["WorkerLacksMaster", "sp3:worker", ",sp2:7077", ""],
  ["ConfigurationInvalid", "sp3:worker", "timeout 30", "timeout 30s"],
  ["VersionsDiffer", "sp3:worker", ">4.3.0<", ">4.1.4<"],
  ["DaemonPartlyRead", "sp1:master", "\ncomplete", "\nclosed /opt/spark/conf/spark-env.sh"],
])("reports %s on %s", (name, who, from, to) => {
  const { findings } = editCase(spark, "healthy", (raw, _probe, member) =>
    member === who ? raw.replaceAll(from, to) : raw,
  ).assess();
  expect(findings.map(({ code }) => code)).toEqual([`spark/${name}`]);
});

it("does not dial an unreachable driver in every poll", async () => {
  const cluster = simulateSparkCluster();
  cluster.bodies["/allexecutors"] = new Error("timed out");
  await cluster.poll();
  expect([(await cluster.poll()).level, cluster.requests]).toEqual(["unknown", ["/json/"]]);
});

it("has recorded nothing of the environment that the lab gives every executor", () => {
  const recorded = listCaseNames("spark").flatMap((name) => [...readSections("spark", name).values()]);
  expect(recorded.filter((text) => text.includes("lab-only-login"))).toEqual([]);
});
