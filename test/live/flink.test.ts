import { describe, expect, it } from "vitest";
import { getStatusAtLastPoll } from "../../contract/logic/verdicts";
import type { Assessment } from "../../contract/model/assessment";
import { flink } from "../../main/engines/flink";
import { flinkVersions, getCountingJobPath } from "../../tools/lab/clusters/flink-host";
import {
  buildSwitchScript,
  createFlinkClient,
  type FlinkClient,
  type JobSwitch,
} from "../../tools/lab/clusters/flink-job";
import { openLabConsole, runAllCleanups, type LabConsole } from "../../tools/lab/console";
import { checkLabRequirements, startLab, type Lab } from "../../tools/lab/start-lab";
import { shareCluster } from "./between-scenarios";
import {
  addOtherClusters,
  findFacts,
  has,
  hasOnly,
  listBlamedEngines,
  listFindings,
  listMembersInRole,
  readRow,
} from "./flink-views";
import { driveRecoveries, getSavepointPath } from "./flink/recovery-console";
import { createCaseRecorder } from "./record-case";
import { expectNoTracesOn } from "./traces/traces";
import { buildJarScript } from "./jobs/site";
import { awaitCause } from "./causes/await-cause";
import { listOpenDrift } from "./verify/helpers";

const why = checkLabRequirements("flink");

describe.skipIf(why !== null)(`Flink on the lab ${why ?? ""}`, { timeout: 300_000 }, () => {
  let lab: Lab;
  let console: LabConsole;
  let client: FlinkClient;
  const cleanUps: (() => Promise<unknown>)[] = [];

  shareCluster({
    start: async () => {
      lab = await startLab("flink");
      console = openLabConsole(lab.sshConfigPath);
      client = createFlinkClient(lab.run, "f1");
      return { lab, console };
    },
    heal: async () => {
      await runAllCleanups(cleanUps);
      if (console.hasCluster()) await console.until(isCheckpointing, 180_000);
    },
  });

  const isHealthy = hasOnly();
  const isCheckpointing = (seen: Assessment): boolean =>
    isHealthy(seen) && readRow(seen, "checkpoints", "count").size !== undefined;
  const recordCase = createCaseRecorder(flink, flinkVersions.usual, () => ({ lab, console }));
  const findLeaderHost = async (): Promise<string> =>
    listMembersInRole(await console.until(isHealthy), "leader")
      .join()
      .replace(":jobmanager", "");
  const otherThan = (host: string): string => (host === "f1" ? "f2" : "f1");
  async function kill(host: string, service: string): Promise<void> {
    await lab.faults.kill(host, service);
    cleanUps.push(() => lab.faults.revive(host, service));
  }
  async function turnOn(name: JobSwitch): Promise<void> {
    await lab.run("f1", buildSwitchScript(name, true));
    cleanUps.push(() => lab.run("f1", buildSwitchScript(name, false)));
  }
  async function dismiss(code: unknown): Promise<void> {
    const { clusterId } = await console.read();
    await console.ask("finding:dismiss", { clusterId, codes: [String(code)] });
  }
  async function cancelJob(jobId: string): Promise<void> {
    await client.request(`/jobs/${jobId}?mode=cancel`, undefined, "PATCH");
  }

  it("live: flink / A: finds both JobManagers and both TaskManagers from a host that has no JobManager", async () => {
    const found = await console.discover("f3");
    expect(found.problems).toEqual([]);
    const cluster = found.clusters.find(({ engine }) => engine === "flink");
    expect(cluster?.members.map(({ member }) => member)).toEqual([
      "f1:jobmanager",
      "f2:jobmanager",
      "f2:taskmanager",
      "f3:taskmanager",
    ]);
    expect(cluster?.members[1]?.settings).toMatchObject({
      mode: "session",
      name: "f2",
      port: 8081,
      zooKeepers: "f3:2181",
      electionPath: "/flink/lab",
      account: "flink",
      control: "systemd:flink-jobmanager.service",
      logFile: expect.stringMatching(/^\/var\/log\/flink\/.*standalonesession.*\.log$/),
    });
    await console.keep(cluster!, "flink");
  });

  it("live: flink / B: a healthy cluster has no findings, and only ZooKeeper tells the leader from the standby", async () => {
    const seen = await console.until((now) => isCheckpointing(now) && readRow(now, "jobs", "count").skew !== undefined);
    expect(getStatusAtLastPoll(seen)).toMatchObject({ health: "ok", consistency: "ok" });
    expect(["leader", "standby", "registered"].map((role) => listMembersInRole(seen, role))).toEqual([
      ["f1:jobmanager"],
      ["f2:jobmanager"],
      ["f2:taskmanager", "f3:taskmanager"],
    ]);
    await recordCase("healthy", "Nothing; looked at twice.");
  });

  it("live: flink / C: shows the used slots of each TaskManager and the input of each subtask", async () => {
    const { balances } = await console.until((now) => now.balances.length === 2);
    expect(balances[0]?.shares).toMatchObject([
      { member: "f2:taskmanager", amount: { value: 1 } },
      { member: "f3:taskmanager", amount: { value: 1 } },
    ]);
    expect(balances[1]).toMatchObject({
      verdict: "no-goal",
      shares: [{ amount: { state: "known" } }, { amount: { state: "known" } }],
    });
  });

  it("live: flink / D: shows a checkpoint that exists on the shared file system, with its age", async () => {
    const row = readRow(await console.until(isCheckpointing), "checkpoints", "count");
    const { jobId } = await client.readCount();
    expect(row).toMatchObject({ interval: 3_000, retained: true, shared: true, start: "flink/start.empty" });
    expect(row.path).toMatch(new RegExp(`^file:/mnt/shared/flink/checkpoints/${jobId}/chk-\\d+$`));
    expect(row.checkpointAge).toBeLessThan(60_000);
    expect(await listOpenDrift(console)).toEqual([]);
  });

  it("live: flink / E: one JobManager and one TaskManager may fail", async () => {
    const { tolerances, ifGone } = await console.until(isHealthy);
    expect(tolerances.map(({ has: there, tolerates }) => [there, tolerates])).toEqual([
      [2, 1],
      [2, 1],
    ]);
    expect(ifGone.map(({ outcome }) => outcome.code.replace("flink/gone.", ""))).toEqual([
      "standby",
      "no-successor",
      "tasks-restart",
      "tasks-restart",
    ]);
  });

  it("live: flink / H: shows the checkpoint age, backpressure and heap usage", async () => {
    const listUnknown = ({ members }: Assessment): readonly string[] =>
      members.flatMap(({ figures }) =>
        figures.filter(({ figure }) => figure.state === "missing").map(({ name }) => name),
      );
    const { members } = await console.until((now) => listUnknown(now).length === 0);
    const figures = Object.fromEntries(
      members[0]!.figures.map(({ name, figure }) => [name.replace(/^.*\./, ""), figure]),
    );
    expect(figures).toMatchObject({
      runningJobs: { value: 1 },
      taskManagers: { value: 2 },
      freeSlots: { value: 2 },
      heap: { unit: "ratio" },
    });
  });

  it("live: flink / no-traces: watch, status, an examination and readiness cause no warning", async () => {
    await expectNoTracesOn(lab, "flink");
  });

  it("live: flink / job-throws: names the task and the line of the job's own code", async () => {
    await turnOn("fail");
    const { cause } = await awaitCause(console, "flink/cause.job-code", 120_000);
    expect(cause).toMatch(/count.*CountingJob\$Counter\.map\(CountingJob\.java:\d+\)/);
  });

  it(
    "live: flink / wrong-port: a JobManager configured with a closed port is reported as unreadable, not stopped",
    { tags: ["recording"] },
    async () => {
      await console.change("f2:jobmanager", { port: 9999 });
      cleanUps.push(() => console.change("f2:jobmanager", { port: 8081 }));
      await console.until(hasOnly("unknown flink/MemberNotRead"));
      await recordCase("refused", "The REST port of the standby JobManager is wrong.");
    },
  );

  it(
    "live: flink / garbled: another service on the port is not mistaken for Flink",
    { tags: ["recording"] },
    async () => {
      await console.change("f2:jobmanager", { port: 22 });
      cleanUps.push(() => console.change("f2:jobmanager", { port: 8081 }));
      await console.until(hasOnly("unknown flink/MemberNotRead"));
      await recordCase("garbled", "The REST port of the standby JobManager is that of its host's SSH service.");
    },
  );

  it(
    "live: flink / leader-unknown: if only Evenkeel cannot read ZooKeeper, the leader is unknown and the job is still shown",
    { tags: ["recording"] },
    async () => {
      for (const member of ["f1:jobmanager", "f2:jobmanager"]) {
        await console.change(member, { zooKeepers: "f3:22" });
        cleanUps.push(() => console.change(member, { zooKeepers: "f3:2181" }));
      }
      const seen = await console.until(hasOnly("unknown flink/LeaderUnknown"));
      expect([listMembersInRole(seen, "leader"), readRow(seen, "jobs", "count").state]).toEqual([[], "RUNNING"]);
      await recordCase("leader-unknown", "The ZooKeeper port in Evenkeel's settings is that of the SSH service.");
    },
  );

  it(
    "live: flink / host-gone: a leader that only Evenkeel cannot reach is not reported as down, and its job does not vanish",
    { tags: ["recording"] },
    async () => {
      await lab.faults.partition(["desktop"], [await findLeaderHost()]);
      cleanUps.push(() => lab.faults.healPartitions());
      const seen = await console.until(has("unknown flink/JobsNotRead"));
      expect(listFindings(seen).filter((finding) => !finding.startsWith("unknown"))).toEqual([]);
      expect(readRow(seen, "rememberedJobs", "count")).toMatchObject({
        outcome: "flink/outcome.active",
        restorePath: expect.stringContaining("/chk-"),
      });
      await recordCase("one-node-silent", "The desktop was cut off from the host of the leading JobManager.");
    },
  );

  it(
    "live: flink / member-killed: a killed TaskManager is reported, and the job restarts on the other one",
    { tags: ["recording"] },
    async () => {
      await kill("f3", "flink-taskmanager");
      const seen = await console.until(
        (now) =>
          hasOnly("degraded flink/TaskManagerStopped")(now) &&
          readRow(now, "checkpoints", "count").start === "flink/start.checkpoint",
      );
      expect(seen.tolerances[1]).toMatchObject({ has: 1, tolerates: 0 });
      await recordCase(
        "taskmanager-killed",
        "One of two TaskManagers was killed and kept dead, and the job restarted on the other.",
      );
    },
  );

  it("live: flink / leader-killed: no JobManager leads until the standby resumes the job from its checkpoint", async () => {
    const old = await findLeaderHost();
    const before = readRow(await console.read(), "jobs", "count");
    await kill(old, "flink-jobmanager");
    await console.until(has("critical flink/NoLeader"));
    await recordCase("no-leader", "The leading JobManager was just killed, and ZooKeeper still names it.");
    const seen = await console.until(
      (now) =>
        hasOnly("degraded flink/JobManagerStopped")(now) && readRow(now, "checkpoints", "count").size !== undefined,
    );
    expect(listMembersInRole(seen, "leader")).toEqual([`${otherThan(old)}:jobmanager`]);
    // Flink's own counters start again under the new leader.
    expect(readRow(seen, "jobs", "count").restarts).toBeGreaterThan(Number(before.restarts));
    await recordCase("leader-killed", "The leading JobManager was killed and kept dead, and the standby took over.");
  });

  it("live: flink / G: the logs explain the change of leader and the restored state", async () => {
    expect(await console.explained()).toEqual(
      expect.arrayContaining(["flink/log.became-leader", "flink/log.restored"]),
    );
  });

  it(
    "live: flink / restart-loop: a job that fails on every record is reported with its error",
    { tags: ["recording"] },
    async () => {
      await turnOn("fail");
      const seen = await console.until(
        (now) =>
          has("critical flink/RestartLoop")(now) && /switch|fail/i.test(String(findFacts(now, "RestartLoop")?.error)),
      );
      expect(findFacts(seen, "RestartLoop")).toMatchObject({ job: "count" });
      await console.until((now) => Number(readRow(now, "checkpoints", "count").checkpointAge) > 12_000);
      await recordCase("restart-loop", "The job throws an exception on every record.");
    },
  );

  it(
    "live: flink / job-failed: a failed job is reported with its last checkpoint until it is submitted from there",
    { tags: ["recording"] },
    async () => {
      await turnOn("fail-for-good");
      const seen = await console.until(hasOnly("critical flink/JobFailed"));
      await recordCase("job-failed", "The job threw an exception from which Flink does not recover.");
      await runAllCleanups(cleanUps);
      await client.submitJob(getCountingJobPath(), { savepointPath: String(findFacts(seen, "JobFailed")?.path) });
      const after = await console.until(isCheckpointing);
      expect(readRow(after, "rememberedJobs", "count").outcome).toBe("flink/outcome.replaced");
      expect((await client.readCount()).resumedAt).toBeGreaterThan(0);
      await recordCase("after-resubmission", "A failed job was submitted again from its last checkpoint.");
    },
  );

  it(
    "live: flink / state-lost: a job that is canceled and submitted without its state is reported until that is dismissed",
    { tags: ["recording"] },
    async () => {
      await cancelJob((await client.readCount()).jobId);
      await console.until(hasOnly("watch flink/JobCanceled"));
      await recordCase("job-canceled", "The job was canceled.");
      await client.submitJob(getCountingJobPath());
      const seen = await console.until(hasOnly("degraded flink/StartedWithoutState"));
      await recordCase("started-without-state", "A canceled job was submitted again without its checkpoint.");
      await dismiss(findFacts(seen, "StartedWithoutState")?.dismissalCode);
      await console.until(isHealthy);
    },
  );

  it(
    "live: flink / unsafe-checkpoints: reports checkpoints that are off, deleted on cancellation or on a local disk",
    { tags: ["recording"] },
    async () => {
      const submit = async (name: string, ...options: readonly string[]): Promise<void> => {
        const programArgsList = ["--name", name, ...options.flatMap((option) => ["--set", option])];
        const jobId = await client.submitJob(getCountingJobPath(), { parallelism: 1, programArgsList });
        cleanUps.push(() => client.request(`/jobs/${jobId}/stop`, { drain: false }));
      };
      await submit("unsaved", "execution.checkpointing.interval=9223372036854775807ms");
      await submit(
        "local",
        "execution.checkpointing.dir=file:///tmp/checkpoints",
        "execution.checkpointing.externalized-checkpoint-retention=NO_EXTERNALIZED_CHECKPOINTS",
      );
      await console.until(
        hasOnly(
          "watch flink/CheckpointingOff",
          "watch flink/CheckpointsNotRetained",
          "watch flink/CheckpointsNotShared",
          "watch flink/NoFreeSlots",
        ),
      );
      await recordCase(
        "unsafe-checkpoints",
        "Two more jobs fill the slots: one without checkpoints, and one that keeps them on a local disk and does not retain them.",
      );
    },
  );

  it(
    "live: flink / zookeeper-lost: the jobs are suspended, and the platform view blames ZooKeeper",
    { tags: ["recording"] },
    async () => {
      cleanUps.push(await addOtherClusters(console, "f3"));
      await kill("f3", "zookeeper");
      const seen = await console.until((now) =>
        now.findings.some(
          ({ code, explainedBy }) => code === "flink/NoLeader" && explainedBy === "flink/ZooKeeperUnavailable",
        ),
      );
      // Which of the two comes first depends on whether ZooKeeper's own cluster has been polled yet.
      expect(listFindings(seen).join()).toMatch(/^critical (flink\/ZooKeeperUnavailable|platform\/DependencyDown)$/);
      await console.until(async () => (await listBlamedEngines(console)).join() === "zookeeper");
      expect(listFindings(await console.read())).toEqual(["critical platform/DependencyDown"]);
      await recordCase("quorum-lost", "The only ZooKeeper server was killed.");
    },
  );

  it(
    "live: flink / leader-hung: a suspended leader is reported as hung, and the standby takes over",
    { tags: ["recording"] },
    async () => {
      const old = await findLeaderHost();
      await lab.faults.hang(old, "flink-jobmanager");
      cleanUps.push(async () => {
        await lab.faults.kill(old, "flink-jobmanager");
        await lab.faults.revive(old, "flink-jobmanager");
      });
      await console.until(
        (now) =>
          has("degraded flink/MemberHung")(now) &&
          listMembersInRole(now, "leader").join() === `${otherThan(old)}:jobmanager`,
      );
      await recordCase("leader-hung", "The leading JobManager was suspended, and the standby took over.", () =>
        Promise.resolve(),
      );
    },
  );

  it(
    "live: flink / job-vanished: a job lost with ZooKeeper's data stays reported after a restart of Evenkeel, until it is dismissed",
    { tags: ["recording"] },
    async () => {
      let isLost = false;
      const loseJob = async (): Promise<void> => {
        if (isLost) return;
        isLost = true;
        await Promise.all(["f1", "f2"].map((host) => lab.faults.kill(host, "flink-jobmanager")));
        await lab.run(
          "f3",
          "systemctl stop zookeeper && rm -r /var/lib/zookeeper/version-2 && systemctl start zookeeper",
        );
        await Promise.all(["f1", "f2"].map((host) => lab.faults.revive(host, "flink-jobmanager")));
        await lab.run("f2", "systemctl restart flink-taskmanager");
        await lab.run("f3", "systemctl restart flink-taskmanager");
        await console.until(hasOnly("critical flink/JobVanished"), 180_000);
      };
      await recordCase(
        "job-vanished",
        "Between the two looks, all processes were restarted with an empty ZooKeeper.",
        loseJob,
      );
      await loseJob();
      await console.restart();
      const facts = findFacts(await console.until(hasOnly("critical flink/JobVanished")), "JobVanished");
      expect(facts).toMatchObject({ job: "count", path: expect.stringContaining("/chk-") });
      await dismiss(facts?.dismissalCode);
      await console.until(isHealthy);
      const latest = await lab.run(
        "f1",
        `ls -dt /mnt/shared/flink/checkpoints/${String(facts?.id)}/chk-*/_metadata | head -1`,
      );
      await client.submitJob(getCountingJobPath(), { savepointPath: latest.trim() });
    },
  );

  const { recover, readRefusal, keepState } = driveRecoveries(() => ({ app: console, flink: client }));

  it(
    "live: flink / safety: the leader is not restarted if its configuration or a job's graph could not be loaded",
    { tags: ["core"] },
    async () => {
      const host = await findLeaderHost();
      await recordCase("healthy-with-files", "A healthy cluster, with its recovery files.");
      const [leader, file, storage] = [`${host}:jobmanager`, "/opt/flink/conf/config.yaml", "/mnt/shared/flink/ha/lab"];
      const listWarnings = async () => {
        const answer = await console.plan("flink/restart-daemon", leader);
        return answer.state === "refused" ? answer.objections : answer.plan.warnings.map(({ code }) => code);
      };
      expect.soft(await listWarnings()).toEqual(["flink/warning.jobs-restart", "flink/warning.jars-lost"]);
      await lab.run(host, `cp -p ${file} /root/config; echo 'password: [hunter2' >>${file}`);
      expect.soft(await readRefusal("restart-daemon", leader)).toMatch(/^(?!.*hunter2).*Flink rejects.*line \d+/);
      await lab.run(host, `sed 's|/lab|/other|' /root/config >${file}`);
      expect.soft(await listWarnings()).toContain("flink/high-availability-edited");
      await lab.run(host, `cp -p /root/config ${file}; mv ${storage}/submitted* /root/`);
      cleanUps.push(() =>
        lab.run(host, `rm -f ${storage}/submitted*; mv /root/submitted* ${storage}`).then(listWarnings),
      );
      expect.soft(await readRefusal("restart-daemon", leader)).toContain(storage);
      const { ifGone } = await console.until((now) => findFacts(now, "RecoveryFilesDamaged") !== undefined);
      expect.soft(ifGone.find(({ member }) => member === leader)?.level).toBe("critical");
      // The file of another job does not stand in for the missing one.
      await lab.run(host, `echo left >${storage}/submittedJobGraph0123`);
      expect(await readRefusal("restart-daemon", leader)).toContain("No new leader could recover count");
    },
  );

  it("live: flink / disk-full: a full checkpoint storage is named", { tags: ["recording"] }, async () => {
    await lab.attempt("f1", "cat /dev/zero >/mnt/shared/filler");
    cleanUps.push(() => lab.run("f1", "rm /mnt/shared/filler"));
    const seen = await console.until((now) => findFacts(now, "CheckpointsRestartJob") !== undefined, 60_000);
    expect(findFacts(seen, "CheckpointsRestartJob")?.directory).toBe("file:/mnt/shared/flink/checkpoints");
    await recordCase("disk-full", "The file system of the checkpoints is full.");
  });

  it("live: flink / restart-job: the job continues from the savepoint with which it was stopped", async () => {
    const run = await keepState(() => recover("restart-job", "count", { jar: getCountingJobPath() }));
    expect(getSavepointPath(run)).toMatch(/^file:\/mnt\/shared\/flink\/savepoints\/savepoint-/);
  });

  it("live: flink / resubmit-job: a job is resubmitted with its state, but never beside a running copy", async () => {
    const options = { jar: getCountingJobPath() };
    await keepState(async (jobId) => {
      await console.read();
      await cancelJob(jobId);
      await recover("resubmit-job", "count", options);
    });
    expect(await readRefusal("resubmit-job", "count", options)).not.toBe("planned");
  });

  it("live: flink / job-runs: lists the runs of batch jobs, with their input or their failure", async () => {
    await lab.run("f1", buildJarScript("BatchJob", "/opt/flink/lib"));
    const { clusterId } = await console.read();
    // Only the runs of an important job get a profile.
    await console.ask("jobs:mark", { clusterId, job: { name: "export" }, isImportant: true });
    const runToEnd = async (name: string, pause: string, expected: object) => {
      await client.submitJob("/mnt/shared/BatchJob.jar", { programArgsList: [name, pause] });
      const readNewest = async () => {
        await console.read();
        return (await console.ask("jobs:read", { clusterId, search: name })).jobs[0]?.runs[0];
      };
      await expect.poll(readNewest, { timeout: 150_000, interval: 2_000 }).toMatchObject(expected);
    };
    await runToEnd("export", "10", { outcome: "succeeded", profile: { input: { amount: 20, isWhole: true } } });
    await runToEnd("try", "ten", { outcome: "failed", failure: { sign: "code", side: "job" } });
  });
});
