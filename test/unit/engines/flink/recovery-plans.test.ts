import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { flink } from "../../../../main/engines/flink";
import { parseProbeResponse } from "../../../../main/remote/probe/run-probes";
import { replacePlaceholders } from "../../../../main/recovery/runner/execute/placeholders";
import { storageSpaceProbe } from "../../../../main/engines/shared/storage/space";
import { replayCase } from "../../../../tools/record/case";
import { mayLoseData } from "../../../../contract/logic/plan-risk";

const engine = flink.open((opened) => opened);
const healthy = engine.reading.snapshot(replayCase(engine, "healthy"));
const [running] = healthy.report.value.jobs;
const [remembered] = healthy.rememberedJobs;
const noLeader = { endpoint: null, report: { kind: "missing", reason: { code: "flink/no-leader", facts: {} } } };
const ok = (body) => `HTTP/1.1 200 OK\n\n${JSON.stringify(body)}`;
const known = (value) => ({ kind: "value", value });
const withJobs = (jobs) => ({ report: { ...healthy.report, value: { ...healthy.report.value, jobs } } });
const stop = (members) => members.map((one) => ({ ...one, memberState: { kind: "stopped" } }));

/** Answers the lookups of a plan as a cluster without problems would. Checkpoints are listed by the real script. */
function respond({ kind, path, body, command }, action) {
  if (kind === "znode") return `{"error":${action === "resubmit-job" ? -101 : 0},"data":""}`;
  if (kind === "run")
    return command.argv[2].includes("_metadata")
      ? spawnSync(command.argv[0], command.argv.slice(1), { encoding: "utf8" }).stdout
      : "";
  if (path === "/jars") return ok({ files: [{ id: "1_count.jar", name: "count.jar", uploaded: 1 }] });
  if (/^\/jars.*\/plan$/.test(path))
    return ok({
      plan: {
        nodes: remembered.vertices.map(({ id, parallelism }) => ({
          id,
          parallelism: parallelism > 1 ? JSON.parse(body).parallelism : 1,
        })),
      },
    });
  if (path.endsWith("numRestarts")) return ok([]);
  if (path.startsWith("/taskmanagers/")) return ok({ allocatedSlots: [{ jobId: running.id }] });
  return path.endsWith("/checkpoints")
    ? ok({ counts: { restored: 2 } })
    : 'HTTP/1.1 404 Not Found\n\n{"errors":["not found"]}';
}

function plan(
  action,
  changes = {},
  options = {},
  override = (_ask): string | undefined => undefined,
  target = "count",
) {
  const snapshot = { ...healthy, ...changes };
  const recovery = engine.recovery.actions.find((one) => one.action === `flink/${action}`);
  const blockers = [
    ...recovery.blockers(snapshot),
    ...recovery.targets(snapshot).find((one) => one.target === target).blockers,
  ];
  const lookUp = (node, probe) =>
    parseProbeResponse(probe, override(probe.ask) ?? respond(probe.ask, action), () => ({ node }));
  const planned = blockers.length > 0 ? { blockers } : recovery.plan(snapshot, target, options, lookUp);
  return {
    ...planned,
    risk: mayLoseData(planned) ? "R3" : undefined,
    refusal: planned.blockers?.[0]?.code.replace("flink/", ""),
  };
}

const answerZnode =
  (error) =>
  ({ kind }) =>
    kind === "znode" ? JSON.stringify({ error, data: "" }) : undefined;
const listWarnings = ({ warnings }) => warnings.map(({ code }) => code);
const withOption = (name, value) => ({
  configuration: { ...healthy.configuration, options: new Map([...healthy.configuration.options, [name, value]]) },
});
const readBodies = ({ steps }) =>
  steps.flatMap(({ effect }) => (effect.body === undefined ? [] : [JSON.parse(effect.body)]));

it("gives every job a target of its own", () => {
  const names = ["a", "b", "b", "b", "x".repeat(70)];
  const ids = ["11111111", "0000000022222222", "33333333aa", "33333333bb", "44444444"].map((id) => id.padEnd(32, "0"));
  const copy = (job) => ids.map((id, at) => ({ ...job, id, name: names[at] }));
  const snapshot = { ...healthy, ...withJobs(copy(running)), rememberedJobs: copy(remembered) };
  const { targets } = engine.recovery.actions.find(({ action }) => action === "flink/take-savepoint");
  expect(targets(snapshot).map(({ target }) => target)).toEqual([
    "a",
    "b (22222222)",
    `b (${ids[2]})`,
    `b (${ids[3]})`,
    `${"x".repeat(60)} (44444444)`,
  ]);
});

describe("restart-job", () => {
  it("neither drains nor drops state, and passes the arguments and the checkpoint settings unchanged", () => {
    const [stopBody, runBody] = readBodies(
      plan("restart-job", {}, { jar: "count.jar", arguments: `--sql 'a, "b"' $(id)` }),
    );
    expect(stopBody).toMatchObject({ drain: false, triggerId: "<unique-id>" });
    expect(runBody).toMatchObject({
      programArgsList: ["--sql", 'a, "b"', "$(id)"],
      parallelism: 2,
      savepointPath: "<savepoint-path>",
      allowNonRestoredState: false,
      flinkConfiguration: {
        "execution.checkpointing.interval": "3000 ms",
        "execution.checkpointing.externalized-checkpoint-retention": "RETAIN_ON_CANCELLATION",
        "execution.checkpointing.dir": "file:/mnt/shared/flink/checkpoints",
      },
    });
  });

  it("warns if the free space for the savepoint cannot be read", () => {
    const garble = (ask) =>
      ask === storageSpaceProbe.ask ? "df: cannot read table of mounted file systems" : undefined;
    expect(plan("restart-job", {}, { jar: "count.jar" }, garble).warnings).toContainEqual(
      expect.objectContaining({
        code: "safety/check-failed",
        facts: expect.objectContaining({ check: "safety/check.free-space" }),
      }),
    );
  });

  it("sends Flink 1.14 no field that it rejects", () => {
    const planned = plan("restart-job", { version: "1.14.6" }, { jar: "count.jar" });
    expect(
      readBodies(planned)
        .flatMap(Object.keys)
        .filter((name) => /triggerId|flinkConfiguration/.test(name)),
    ).toEqual([]);
    expect(planned.warnings.map(({ code }) => code)).toContain("flink/warning.cluster-settings");
  });

  it.each([
    [{ jar: "count.jar", submitCommand: 'run "$SAVEPOINT"' }, "jar-and-command"],
    [{ jar: "count.jar", arguments: "--name 'open" }, "open-quote"],
    [{ jar: "count.jar", arguments: "--db.password hunter2" }, "secret-in-option"],
    [{ jar: "count.jar", arguments: "<savepoint-path>" }, "reserved-text"],
    [{ jar: "count.jar", savepointDirectory: "savepoints" }, "bad-path"],
    [{ jar: "/opt/count.jar", submitHost: "elsewhere" }, "unknown-host"],
    [{ submitCommand: "flink run -d count.jar" }, "command-lacks-savepoint"],
    [{ submitCommand: 'flink run -d -s "$SAVEPOINT" count.jar', parallelism: 3 }, "command-lacks-parallelism"],
    [{ submitCommand: 'flink run -d -p 9 -s "$SAVEPOINT" count.jar' }, "command-other-parallelism"],
    [{ submitCommand: 'flink run -d "$JOB_OPTIONS" -s "$SAVEPOINT" count.jar' }, "command-loses-options"],
    [{ submitCommand: 'bin/flink run -s "$SAVEPOINT" count.jar' }, "command-attached"],
    [{ submitCommand: 'flink run -s "$SAVEPOINT" count.jar -d' }, "command-attached"],
    [{ submitCommand: 'flink run -d count.jar -s "$SAVEPOINT"' }, "command-loses-variable"],
    [{ submitCommand: "flink run -d -s '$SAVEPOINT' count.jar" }, "command-loses-variable"],
    [{ submitCommand: String.raw`./submit.sh "\$SAVEPOINT"` }, "command-loses-variable"],
    [{ submitCommand: "sudo -u flink sh -c 'flink run -d -s $SAVEPOINT count.jar'" }, "command-loses-variable"],
    [{ submitCommand: `sh -c 'flink run-application count.jar -s "$SAVEPOINT"'` }, "command-loses-variable"],
    [{ submitCommand: 'flink run -d -s "$SAVEPOINT" a.jar -p $PARALLELISM', parallelism: 3 }, "command-loses-variable"],
  ])("refuses %j", (options, expected) => expect(plan("restart-job", {}, options).refusal).toBe(expected));

  it.each([
    [`bash -lc 'flink run -d -s "$SAVEPOINT" count.jar'`, undefined],
    [`sh -c 'flink run -d -s "$1" count.jar' sh "$SAVEPOINT"`, undefined],
    [`flink run -d -C file:///lib/a.jar -Dpipeline.name="it's" -s "\${SAVEPOINT}" count.jar -n 'x'`, undefined],
    ['sudo -n flink run -d -j count.jar -s "$SAVEPOINT"', undefined],
    ['flink run -d -n -s "$SAVEPOINT" count.jar', "R3"],
    ['./submit.sh --allowNonRestoredState "$SAVEPOINT"', "R3"],
  ])("accepts the command %s with the risk %s", (submitCommand, risk) => {
    const planned = plan("restart-job", {}, { submitCommand });
    expect([planned.refusal, planned.risk]).toEqual([undefined, risk]);
  });

  it("warns if an uploaded jar names its job differently, and ends the run for a jar on a host", () => {
    const rename = (ask) => respond(ask).replace('"nodes"', '"name":"other","nodes"');
    expect(plan("restart-job", {}, { jar: "count.jar" }, rename).warnings).toContainEqual(
      expect.objectContaining({
        code: "flink/warning.other-name",
        facts: { name: "count", other: "other" },
      }),
    );
    const { effect } = plan("restart-job", {}, { jar: "/opt/count.jar" }).steps[1];
    expect(effect.readResult(rename(effect)).problem.code).toBe("flink/other-name");
  });

  it("refuses a parallelism that the program would ignore", () => {
    const fixed = (ask) => (ask.path?.endsWith("/plan") ? respond({ ...ask, body: '{"parallelism":2}' }) : undefined);
    expect(plan("restart-job", {}, { jar: "count.jar", parallelism: 3 }, fixed).refusal).toBe("parallelism-fixed");
  });

  it("gives a submit command the savepoint's path as data", () => {
    const { steps } = plan("restart-job", {}, { submitCommand: 'printf "<%s|%s>" "$SAVEPOINT" "$PARALLELISM"' });
    const path = "file:/a b/'$(echo x)`echo y`;*";
    const { argv, stdin } = replacePlaceholders(steps[1].effect.command, new Map([["<savepoint-path>", path]]));
    expect(spawnSync(argv[0], argv.slice(1), { input: stdin }).stdout.toString()).toContain(`<${path}|2>`);
  });
});

describe("resubmit-job", () => {
  /** Creates `_metadata` files that are one minute apart, and a failed job whose last checkpoint seen is number 5. */
  function createDeadJob(names, job = {}) {
    const root = mkdtempSync(join(tmpdir(), "evenkeel flink-"));
    onTestFinished(() => rmSync(root, { recursive: true }));
    const id = job.id ?? running.id;
    const directory = join(root, id);
    for (const [at, name] of names.entries()) {
      mkdirSync(join(directory, name), { recursive: true });
      if (name.endsWith("99")) continue;
      writeFileSync(join(directory, name, "_metadata"), "state");
      utimesSync(join(directory, name, "_metadata"), 60 * at, 60 * at);
    }
    const checkpoint = {
      id: 5,
      path: `file:${directory}/chk-5`,
      isSavepoint: false,
      triggeredAtMs: healthy.nowMs - 90_000,
    };
    const dead = {
      ...remembered,
      outcome: "failed",
      endedAtMs: healthy.nowMs - 600_000,
      checkpoint,
      savepoint: null,
      ...job,
    };
    return { ...withJobs([{ ...running, id, state: "FAILED", hasEnded: true }]), rememberedJobs: [dead] };
  }
  const options = { jar: "count.jar" };
  const readPath = (planned) => readBodies(planned)[0].savepointPath.replace(/^.*\//, "");

  it("restores the newest checkpoint that has its metadata, and shows its age", () => {
    expect(readPath(plan("resubmit-job", createDeadJob(["chk-5", "chk-9", "chk-10", "chk-99"]), options))).toBe(
      "chk-10",
    );
    expect(plan("resubmit-job", createDeadJob(["chk-5"]), options).warnings[0]).toMatchObject({
      facts: { ageMs: 90_000 },
    });
  });

  it("takes an older state only if the operator names it", () => {
    const dead = createDeadJob(["chk-3"]);
    expect(plan("resubmit-job", dead, options).refusal).toBe("only-older-state");
    const checkpoint = dead.rememberedJobs[0].checkpoint.path.replace("chk-5", "chk-3/_metadata");
    expect(readPath(plan("resubmit-job", dead, { ...options, checkpoint }))).toBe("chk-3");
  });

  it("does not choose in a directory that jobs with the ID 0 share", () => {
    expect(plan("resubmit-job", createDeadJob(["chk-5", "chk-70"], { id: "0".repeat(32) }), options).refusal).toBe(
      "state-ambiguous",
    );
  });

  it("needs the path from the operator for storage that it cannot list", () => {
    const dead = createDeadJob([], {
      checkpoint: { id: 5, path: "s3://bucket/chk-5", isSavepoint: false, triggeredAtMs: 0 },
    });
    expect(plan("resubmit-job", dead, options).refusal).toBe("state-not-listable");
    expect(plan("resubmit-job", dead, { ...options, checkpoint: "s3://bucket/chk-6" }).warnings[0].code).toBe(
      "flink/warning.state-unchecked",
    );
  });

  it("continues the predecessor of a submission that failed while restoring", () => {
    const dead = createDeadJob(["chk-5"], { replacedBy: "f".repeat(32) });
    const stillborn = {
      ...remembered,
      id: "f".repeat(32),
      outcome: "failed",
      checkpoint: null,
      savepoint: null,
      vertices: [],
    };
    expect(
      readPath(plan("resubmit-job", { ...dead, rememberedJobs: [...dead.rememberedJobs, stillborn] }, options)),
    ).toBe("chk-5");
  });

  const onYarn = (applications) => ({
    ...noLeader,
    deployment: { on: "yarn", mode: "application" },
    yarn: { applications, application: null },
  });
  const asApplication = {
    ...noLeader,
    deployment: { on: "standalone", mode: "application" },
    jobManagers: stop(healthy.jobManagers),
  };
  it.each([
    ["no JobManager lists the jobs", { outcome: "active" }, noLeader, "end-unproven.no-leader"],
    [
      "the job vanished a moment ago",
      { outcome: "vanished", endedAtMs: healthy.nowMs },
      withJobs([]),
      "end-unproven.tasks",
    ],
    [
      "the TaskManagers have registered but not yet reported their slots",
      { outcome: "vanished", endedAtMs: healthy.nowMs },
      {
        ...withJobs([]),
        taskManagers: healthy.taskManagers.map((one) => ({
          ...one,
          registrations: one.registrations.map((entry) => ({ ...entry, slots: 0, freeSlots: 0 })),
        })),
      },
      "end-unproven.tasks",
    ],
    [
      "high availability would recover the application",
      { outcome: "active" },
      { ...asApplication, highAvailability: "custom" },
      "end-unproven.high-availability",
    ],
    ["YARN cannot be read", { outcome: "active" }, onYarn({ kind: "failed" }), "end-unproven.yarn-unread"],
    [
      "YARN may start another attempt",
      { applicationId: "a1" },
      onYarn(known([{ id: "a1", hasEnded: false }])),
      "end-unproven.application",
    ],
    [
      "a namesake is starting on YARN",
      { applicationId: "a1" },
      onYarn(known([{ id: "a2", hasEnded: false }])),
      "copy-application",
    ],
    ["a copy runs", {}, withJobs([{ ...running, id: "c".repeat(32) }]), "copy-runs"],
  ])("is refused while %s", (_, job, changes, expected) => {
    expect(plan("resubmit-job", { ...createDeadJob(["chk-5"], job), ...changes }, options).refusal).toBe(expected);
  });

  const submitCommand = 'start-job "$SAVEPOINT"';

  it("resubmits an application that ended between two polls, once its znode is known to be gone", () => {
    const dead = { ...createDeadJob(["chk-5"], { outcome: "active", lastActiveAtMs: 0 }), ...asApplication };
    expect(
      [-101, 0, -102].map((error) => plan("resubmit-job", dead, { submitCommand }, answerZnode(error)).refusal),
    ).toEqual([undefined, "end-unproven.high-availability", "end-unproven.high-availability"]);
  });

  it("is refused if a new YARN application would recover the job under a fixed cluster ID", () => {
    const dead = {
      ...createDeadJob(["chk-5"], { applicationId: "a1" }),
      ...onYarn(known([{ id: "a1", hasEnded: true }])),
    };
    expect(plan("resubmit-job", dead, { submitCommand }, answerZnode(0)).refusal).toBe("end-unproven.fixed-id");
  });

  it("looks for the job under the configured znode", () => {
    const dead = {
      ...createDeadJob(["chk-5"]),
      ...withOption("high-availability.zookeeper.path.jobgraphs", "/graphs"),
    };
    expect(plan("resubmit-job", dead, options, answerZnode(0)).blockers[0].facts.path).toBe(
      `/flink/lab/graphs/${running.id}`,
    );
  });

  it("does not choose among checkpoints whose paths name no job", () => {
    const dead = createDeadJob(["../chk-5", "../chk-70"]);
    const { checkpoint } = dead.rememberedJobs[0];
    checkpoint.path = checkpoint.path.replace(`/${running.id}`, "");
    expect(plan("resubmit-job", dead, options).refusal).toBe("state-ambiguous");
  });

  it("warns of a savepoint that the job's own restarts would have skipped", () => {
    const dead = createDeadJob(["chk-5", "savepoint-1"]);
    const checkpoint = dead.rememberedJobs[0].checkpoint.path.replace("chk-5", "savepoint-1");
    expect(listWarnings(plan("resubmit-job", dead, { ...options, checkpoint }))).toContain(
      "flink/warning.savepoint-skipped",
    );
  });

  it("warns of a namesake that ran beside the job or continues another one, and refuses for one that began later", () => {
    const dead = createDeadJob(["chk-5"]);
    const id = "c".repeat(32);
    const restored = known({ ...running.checkpoints.value, restored: { path: "file:/savepoints/other" } });
    const planBeside = (other, checkpoints = running.checkpoints) => {
      const changes = {
        ...withJobs([...dead.report.value.jobs, { ...running, id, checkpoints }]),
        rememberedJobs: [...dead.rememberedJobs, { ...remembered, id, ...other }],
      };
      const planned = plan("resubmit-job", changes, options, undefined, `count (${running.id.slice(0, 8)})`);
      return planned.refusal ?? planned.warnings.find(({ code }) => code === "flink/warning.siblings").facts.ids;
    };
    const later = { firstStartedAtMs: healthy.nowMs + 1 };
    expect([
      planBeside({ firstStartedAtMs: remembered.firstStartedAtMs - 1 }),
      planBeside({ ...later, replaces: "d".repeat(32) }, restored),
      planBeside({ ...later, replaces: "d".repeat(32) }),
      planBeside(later),
      planBeside({}, { kind: "missing" }),
    ]).toEqual([id, id, "copy-runs", "copy-runs", "copy-runs"]);
  });

  it("warns of a state that another job wrote, unless the job replaced that one", () => {
    const dead = createDeadJob(["chk-5"]);
    const other = { ...remembered, id: "c".repeat(32), name: "other", outcome: "canceled" };
    const isWarned = (checkpoint, replacedBy = null) =>
      plan(
        "resubmit-job",
        { ...dead, rememberedJobs: [...dead.rememberedJobs, { ...other, replacedBy }] },
        { ...options, checkpoint },
      ).warnings.some(({ code }) => code === "flink/warning.foreign-state");
    const path = `s3://bucket/${other.id}/chk-7`;
    expect([
      isWarned(path),
      isWarned("s3://bucket/savepoint-cccccc-8a68e674325b"),
      isWarned(path, running.id),
      isWarned(""),
    ]).toEqual([true, true, false, false]);
  });

  it("is refused if the job is only missing from the list, or is still in ZooKeeper", () => {
    const vanished = { ...createDeadJob(["chk-5"], { outcome: "vanished" }), ...withJobs([]) };
    const timesOut = ({ path }) =>
      path === `/jobs/${running.id}` ? "HTTP/1.1 500 Internal Server Error\n\n{}" : undefined;
    const isStored = ({ kind }) => (kind === "znode" ? '{"error":0,"data":"aced"}' : undefined);
    expect(
      [undefined, timesOut, isStored].map((override) => plan("resubmit-job", vanished, options, override).refusal),
    ).toEqual([undefined, "end-unproven.not-answering", "end-unproven.znode"]);
  });
});

describe("restart-daemon", () => {
  const leader = healthy.endpoint.member;
  const taskManager = healthy.taskManagers.find(({ registrations: [one] }) => one.freeSlots < one.slots).member;
  const restart = (member, changes) => plan("restart-daemon", changes, {}, undefined, member);
  const withStrategy = (restartStrategy, job = {}) =>
    withJobs([{ ...running, execution: known({ restartStrategy }), ...job }]);
  const attempts = (count) => `Restart with fixed delay (PT2S). #${count} restart attempts.`;

  it.each([
    [leader, { highAvailability: "none" }, "jobs-not-kept"],
    [leader, { highAvailability: "none", ...withJobs([]) }, "slots-in-use"],
    [leader, { nowMs: healthy.nowMs + 600_000 }, "checkpoint-too-old"],
    [taskManager, { nowMs: healthy.nowMs + 600_000 }, "checkpoint-too-old"],
    [taskManager, withJobs([{ ...running, checkpointConfiguration: known(null) }]), "checkpoints-off"],
    [taskManager, withStrategy("Restart deactivated."), "too-few-restarts"],
    [taskManager, withStrategy(attempts(3)), "too-few-restarts"],
    [taskManager, noLeader, "no-leader"],
  ])("refuses to stop %s, case %#", (member, changes, expected) =>
    expect(restart(member, changes).refusal).toBe(expected),
  );

  it("does not start a JobManager whose port another cluster has taken", () => {
    const configuration = { kind: "not-there", reason: { code: "flink/other-cluster", facts: {} } };
    const jobManagers = stop(healthy.jobManagers);
    expect(
      [jobManagers, jobManagers.map((one) => ({ ...one, configuration }))].map(
        (each) => restart(leader, { ...noLeader, jobManagers: each }).refusal,
      ),
    ).toEqual([undefined, "port-taken"]);
  });

  it("takes the strategy from the log if Flink does not report the job's own, or warns that it is assumed", () => {
    const planWithLog = (version, strategy) => {
      const line = `INFO  JobMaster [] - Using restart back off time strategy ${strategy} for count (${running.id}).`;
      const changes = { ...withStrategy("Cluster level default restart strategy"), version };
      const answer = ({ kind }) => (kind === "run" && strategy !== "" ? line : undefined);
      const { refusal, warnings } = plan("restart-daemon", changes, {}, answer, taskManager);
      return refusal ?? warnings.some(({ code }) => code === "flink/warning.strategy-assumed");
    };
    expect([
      planWithLog("1.20.5", "NoRestartBackoffTimeStrategy"),
      planWithLog("1.19.0", "FixedDelayRestartBackoffTimeStrategy(maxNumberRestartAttempts=3, backoffTimeMS=1000)"),
      planWithLog("1.20.5", "ExponentialDelayRestartBackoffTimeStrategy(attemptsBeforeResetBackoff=2147483647)"),
      planWithLog("1.20.5", ""),
      planWithLog("2.0.0", ""),
    ]).toEqual(["too-few-restarts", "too-few-restarts", false, true, false]);
  });

  it("may lose data if a job with few restarts left does not retain its checkpoints", () => {
    const checkpointConfiguration = known({ ...running.checkpointConfiguration.value, isRetainedOnFailure: false });
    expect(
      [{}, { checkpointConfiguration }].map((job) => restart(taskManager, withStrategy(attempts(9), job)).risk),
    ).toEqual([undefined, "R3"]);
  });

  it("is refused until every TaskManager has reported its slots", () => {
    const unreported = healthy.report.value.taskManagers.value.map((one) => ({ ...one, slots: 0, freeSlots: 0 }));
    const report = known({ ...healthy.report.value, jobs: [], taskManagers: known(unreported) });
    const changes = { report, slots: { total: 0, free: 0 }, highAvailability: "none" };
    expect([leader, taskManager].map((member) => restart(member, changes).refusal)).toEqual([
      "slots-unread",
      "slots-unread",
    ]);
  });

  it("is not verified by a job that still runs as it did before", () => {
    for (const member of [leader, taskManager])
      expect(engine.recovery.evaluateCondition(healthy, restart(member).goal[1])).toMatchObject({
        code: "flink/not-recovered",
      });
  });

  it("may lose data if it starts an application that high availability does not recover", () => {
    const jobManagers = stop(healthy.jobManagers).map((one) => ({
      ...one,
      memberConfig: { ...one.memberConfig, settings: { ...one.memberConfig.settings, mode: "application" } },
    }));
    expect(
      ["none", "zookeeper"].map(
        (highAvailability) =>
          restart(leader, { ...noLeader, jobManagers, members: jobManagers, highAvailability }).risk,
      ),
    ).toEqual(["R3", undefined]);
    expect(plan("restart-daemon", { ...noLeader, jobManagers }, {}, answerZnode(-101), leader).risk).toBe("R3");
  });

  it("counts failures that restored nothing, and those within the interval of a failure rate", () => {
    const failedAgo = (...agesMs) => ({ failures: known(agesMs.map((ageMs) => ({ atMs: healthy.nowMs - ageMs }))) });
    const rate = "Failure rate restart with maximum of 3 failures within interval PT5M and fixed delay PT1S";
    const cases = [
      withStrategy(attempts(5), failedAgo(1, 2, 3, 4)),
      withStrategy(rate, failedAgo(1, 200_000)),
      withStrategy(rate, failedAgo(1, 400_000)),
    ];
    expect(cases.map((changes) => restart(taskManager, changes).refusal)).toEqual([
      "too-few-restarts",
      "too-few-restarts",
      undefined,
    ]);
  });

  it("applies the limit of an exponential delay, which Flink 2 does not describe", () => {
    const limit = withOption("restart-strategy.exponential-delay.attempts-before-reset-backoff", "1");
    expect(
      restart(taskManager, { ...withStrategy("Restart with exponential delay"), ...limit, version: "2.3.0" }).refusal,
    ).toBe("too-few-restarts");
  });
});

describe("stopping a job for a restart", () => {
  const jar = "count.jar";

  it.each(["named", "unnamed"])("needs slots for each of two %s slot sharing groups", (kind) => {
    const vertices = ["a", "b"].map((id) => ({
      id,
      parallelism: 1,
      maxParallelism: 128,
      group: kind === "named" ? id : null,
    }));
    const changes = { rememberedJobs: [{ ...remembered, parallelism: 1, vertices }] };
    const submitCommand = 'start-job "$SAVEPOINT" "$PARALLELISM"';
    expect(
      [2, 3].map((parallelism) => plan("restart-job", changes, { submitCommand, parallelism }).blockers),
    ).toMatchObject([[], [{ code: "flink/too-few-slots", facts: { needed: 6, available: 4 } }]]);
  });

  it("refuses run-application on Flink 2", () => {
    const submitCommand = 'flink run-application -s "$SAVEPOINT" count.jar';
    expect(["1.20.5", "2.0.0"].map((version) => plan("restart-job", { version }, { submitCommand }).refusal)).toEqual([
      undefined,
      "command-removed",
    ]);
  });

  it("may lose data if a failed stop would fail the job and delete its checkpoints", () => {
    const execution = known({ restartStrategy: "Restart deactivated.", parallelism: 2 });
    const checkpointConfiguration = known({ ...running.checkpointConfiguration.value, isRetainedOnFailure: false });
    const jobs = [{ execution }, { checkpointConfiguration }, { execution, checkpointConfiguration }];
    expect(jobs.map((job) => plan("restart-job", withJobs([{ ...running, ...job }]), { jar }).risk)).toEqual([
      undefined,
      undefined,
      "R3",
    ]);
  });

  it("warns if the checkpoints have not shown whether they are incremental", () => {
    const checkpointConfiguration = {
      ...remembered.checkpointConfiguration,
      stateBackend: "EmbeddedRocksDBStateBackend",
    };
    const changes = { rememberedJobs: [{ ...remembered, checkpointConfiguration, isIncremental: null }] };
    expect(listWarnings(plan("restart-job", changes, { jar }))).toContain("flink/warning.incremental");
  });

  it.each([
    ["Restart deactivated.", ["none"]],
    ["Restart with fixed delay (PT1M30S). #3 restart attempts.", ["fixed-delay", "3", "90000 ms"]],
    [
      "Failure rate restart with maximum of 2 failures within interval PT1H and fixed delay PT0.5S.",
      ["failure-rate", "2", "3600000 ms", "500 ms"],
    ],
  ])("gives the new job the strategy: %s", (restartStrategy, values) => {
    const jobs = withJobs([{ ...running, execution: known({ restartStrategy, parallelism: 2 }) }]);
    const options = Object.entries(readBodies(plan("restart-job", jobs, { jar }))[1].flinkConfiguration);
    expect(options.filter(([name]) => name.startsWith("restart")).map(([, value]) => value)).toEqual(values);
  });

  it.each([
    [63, undefined],
    [64, "too-few-buffers"],
  ])("compares a shuffle at parallelism %i with the 4,096 network buffers", (parallelism, refusal) => {
    const vertices = remembered.vertices.map((one) => ({ ...one, parallelism: 2, maxParallelism: 128 }));
    const changes = { rememberedJobs: [{ ...remembered, vertices }], slots: { total: 100, free: 98 } };
    const nodes = [{ id: vertices[1].id, inputs: [{ id: vertices[0].id, ship_strategy: "HASH" }] }];
    const answer = ({ path }) => (path === `/jobs/${running.id}/plan` ? ok({ plan: { nodes } }) : undefined);
    expect(plan("restart-job", changes, { jar, parallelism }, answer).refusal).toBe(refusal);
  });
});
