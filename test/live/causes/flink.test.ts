import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { flinkVersions, getCountingJobPath } from "../../../tools/lab/clusters/flink-host";
import { buildSwitchScript, createFlinkClient } from "../../../tools/lab/clusters/flink-job";
import { openLabConsole } from "../../../tools/lab/console";
import { checkLabRequirements, startLab } from "../../../tools/lab/start-lab";
import { awaitCause } from "./await-cause";

const why = checkLabRequirements("flink");

describe.skipIf(why !== null)(`Causes in Flink ${why ?? ""}`, { timeout: 300_000 }, () => {
  let lab, app, client;
  beforeAll(async () => {
    lab = await startLab("flink");
    app = openLabConsole(lab.sshConfigPath);
    client = createFlinkClient(lab.run, "f1");
    await app.findAndKeep("f1", "flink");
    await app.read();
  }, 900_000);
  afterAll(async () => {
    await app?.close();
    await lab?.stop();
  });

  it("live: flink / job-throws: names the task and the line of the job's own code", async () => {
    await lab.run("f1", buildSwitchScript("fail", true));
    const shown = await awaitCause(app, "flink/cause.job-code", 120_000).finally(() =>
      lab.run("f1", buildSwitchScript("fail", false)),
    );
    expect(shown.cause).toMatch(/count.*CountingJob\$Counter\.map\(CountingJob\.java:\d+\)/);
    await client.waitForCheckpoint();
  });

  it("live: flink / checkpoints-denied: names the owner of the checkpoint directory", async () => {
    await lab.run("f1", "chown -R root: /mnt/shared/flink/checkpoints");
    const { commands } = await awaitCause(app, "investigate/own-path-denied", 120_000);
    await lab.run(commands[0].node, commands[0].text);
    await client.waitForCheckpoint();
  });

  it("live: flink / too-few-slots: compares the job's parallelism with the slots", async () => {
    const id = await client.submitJob(getCountingJobPath(flinkVersions.usual), {
      parallelism: 8,
      programArgsList: ["--name", "wide"],
    });
    expect((await awaitCause(app, "flink/cause.slots-too-few")).cause).toBe(
      "The job needs 8 slots, and the cluster has 4.",
    );
    await client.request(`/jobs/${id}?mode=cancel`, undefined, "PATCH");
  });

  it("live: flink / failed-for-good: gives the repair together with the way to submit the job again", async () => {
    await lab.run("f1", buildSwitchScript("fail-for-good", true));
    await app.until(({ findings }) => findings.some(({ code }) => code === "flink/JobFailed"));
    expect((await awaitCause(app, "flink/cause.job-code-ended")).repair).toMatch(/Correct that code.*evenkeel accept/);
  });

  it("live: flink / name-unresolved: names the host that a TaskManager cannot resolve", async () => {
    await lab.run(
      "f3",
      "grep -vw f1 /etc/hosts > /tmp/hosts; cat /tmp/hosts > /etc/hosts; systemctl restart flink-taskmanager",
    );
    expect((await awaitCause(app, "investigate/link.unresolved", 120_000)).cause).toBe(
      "f3 cannot resolve the name f1.",
    );
  });
});
