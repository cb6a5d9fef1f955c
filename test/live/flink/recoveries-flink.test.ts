import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { getCountingJobPath } from "../../../tools/lab/clusters/flink-host";
import { buildSwitchScript, createFlinkClient, type FlinkClient } from "../../../tools/lab/clusters/flink-job";
import { openLabConsole, type LabConsole } from "../../../tools/lab/console";
import { checkLabRequirements, startLab, type Lab } from "../../../tools/lab/start-lab";
import { driveRecoveries, getSavepointPath, translate } from "./recovery-console";

const why = checkLabRequirements("flink");
const jar = getCountingJobPath();

describe.skipIf(why !== null)(
  `Recoveries of a standalone Flink cluster, through a login that is not root ${why ?? ""}`,
  { timeout: 400_000 },
  () => {
    let lab: Lab;
    let app: LabConsole;
    let flink: FlinkClient;
    let [first, second, third] = ["", "", ""];
    const { plan, run, recover, readRefusal, keepState, readRestoredPath, readParallelism } = driveRecoveries(() => ({
      app,
      flink,
    }));
    const findMember = (node: string, kind: string): string =>
      app.cluster().members.find((one) => one.node === node && one.settings.kind === kind)!.member;
    const waitForState = (jobId: string, state: string) =>
      expect
        .poll(async () => (await flink.listJobs()).find(({ jid }) => jid === jobId)?.state, {
          timeout: 90_000,
          interval: 700,
        })
        .toBe(state);

    beforeAll(async () => {
      lab = await startLab("flink");
      [first, second, third] = lab.hosts.map(({ name }) => name);
      flink = createFlinkClient(lab.run, second);
      app = openLabConsole(lab.adminSshConfigPath);
      await app.findAndKeep(first, "flink");
    }, 900_000);
    afterAll(async () => {
      await app.close();
      await lab.stop();
    });

    it("live: flink / take-savepoint: the run names a savepoint that exists, and a failed one is not reported as done", async () => {
      const { jobId } = await flink.readCount();
      const path = getSavepointPath(await recover("take-savepoint", "count"));
      expect(await lab.run(third, `ls ${path.replace("file:", "")}`)).toContain("_metadata");

      const failed = await run("take-savepoint", "count", { savepointDirectory: "file:///usr/savepoints" });
      expect([failed.state, translate(failed.verdict!)]).toEqual([
        "failed",
        expect.stringMatching(/^The savepoint of count failed: .*\/usr\/savepoints/),
      ]);
      expect(failed.steps[0].output).toMatch(/^HTTP\/1.1 200 [^]*COMPLETED/);
      expect((await flink.readCount()).jobId).toBe(jobId);
    });

    it("live: flink / restart-job: a restart that could not work is refused while the job still runs", async () => {
      const { jobId } = await flink.readCount();
      const command = '/opt/flink/bin/flink run -d -s "$SAVEPOINT"';
      const refusals = [
        [{}, /does not record how a job was submitted.*Uploaded jars: count\.jar/],
        [{ jar: "other.jar" }, /No JobManager has a jar named other\.jar/],
        [{ jar: "/opt/none.jar" }, /\/opt\/none\.jar does not exist on/],
        [{ jar: "count.jar", entryClass: "Missing" }, /could not build a job from this jar.*Missing/],
        [{ jar: "count.jar", arguments: "--wrong '$(id) a,b'" }, /unknown option or missing value: --wrong/],
        [{ jar: "count.jar", arguments: "--uid other" }, /does not build the same job as count/],
        [{ jar: "count.jar", parallelism: 5 }, /needs 5 slots, but the TaskManagers would have 4 slots/],
        [{ jar: "count.jar", parallelism: 129 }, /maximum parallelism of 128/],
        [{ jar: "count.jar", savepointDirectory: "/usr/savepoints" }, /flink cannot write to \/usr\/savepoints/],
        [{ jar: "count.jar", savepointDirectory: "/var/lib/flink/tmp/savepoints" }, /is not the same directory for/],
        [{ submitCommand: `${command} /opt/none.jar` }, /\/opt\/none\.jar does not exist on/],
        [{ submitCommand: `/opt/none/flink run -d -s "$SAVEPOINT" ${jar}` }, /\/opt\/none\/flink was not found/],
        [{ submitCommand: `${command} ${jar} )` }, /rejects the syntax/],
      ] as const;
      for (const [options, expected] of refusals)
        expect.soft(await readRefusal("restart-job", "count", options)).toMatch(expected);

      // A jar on a host can be compared only after it has been uploaded.
      const other = await run("restart-job", "count", { jar, arguments: "--uid other" });
      expect([other.state, other.verdict?.code]).toEqual(["failed", "flink/other-job"]);
      expect(await readRefusal("restart-job", "count", { jar: "count.jar" })).toMatch(
        /has been uploaded several times/,
      );
      expect((await flink.readCount()).jobId).toBe(jobId);
    });

    it("live: flink / restart-job: a job is rescaled with its state, and the journal has the request as it was sent", async () => {
      const { files } = await flink.request<{ files }>("/jars");
      const ended = await keepState(() => recover("restart-job", "count", { jar: files[0].id, parallelism: 3 }));
      const path = getSavepointPath(ended);
      expect([await readRestoredPath(), await readParallelism()]).toEqual([path, 3]);
      expect(JSON.parse(ended.steps[1].step.shown.split("\n")[1])).toMatchObject({
        savepointPath: path,
        jobId: (await flink.readCount()).jobId,
        allowNonRestoredState: false,
      });
      const refusals = await Promise.all(
        [second, third].map((node) => readRefusal("restart-daemon", findMember(node, "taskmanager"))),
      );
      expect(refusals).toEqual([
        expect.stringMatching(/could not run until it is back/),
        expect.stringMatching(/could not run until it is back/),
      ]);
    });

    it("live: flink / resubmit-job: after a failed submit command, the run names the savepoint and the job continues from it", async () => {
      await keepState(async () => {
        const failed = await run("restart-job", "count", { submitCommand: 'echo "no room for $SAVEPOINT"; exit 7' });
        const path = getSavepointPath(failed);
        expect([failed.state, translate(failed.verdict!)]).toEqual([
          "failed",
          expect.stringContaining(`no room for ${path}`),
        ]);
        await app.restart();
        await recover("resubmit-job", "count", { jar, parallelism: 1 });
        expect([await readRestoredPath(), await readParallelism()]).toEqual([path, 1]);
      });
    });

    it("live: flink / resubmit-job: a failed job continues from a checkpoint that is newer than the last one seen", async () => {
      await keepState(async (jobId) => {
        await app.read();
        await flink.waitForCheckpoint();
        await lab.run(first, buildSwitchScript("fail-for-good", true));
        await waitForState(jobId, "FAILED");
        await lab.run(first, buildSwitchScript("fail-for-good", false));
        const newest = (await lab.run(first, `ls /mnt/shared/flink/checkpoints/${jobId}/chk-*/_metadata`)).trim();
        await plan("resubmit-job", "count");
        expect(await readRefusal("resubmit-job", "count", { jar, checkpoint: "/mnt/shared/flink" })).toMatch(
          /finds no _metadata file/,
        );
        const answer = await plan("resubmit-job", "count", { jar });
        expect(answer).toMatchObject({
          plan: {
            risk: "R3",
            warnings: expect.arrayContaining([expect.objectContaining({ code: "flink/warning.state-age" })]),
          },
        });
        expect((await app.ended(await app.approve(answer))).state).toBe("done");
        expect(`${await readRestoredPath()}/_metadata`).toBe(`file:${newest}`);
      });
    });

    it("live: flink / restart-daemon: the job keeps its state through the restart of a TaskManager and of the leader", async () => {
      const { jobId } = await flink.readCount();
      const { taskmanagers } = await flink.request<{ taskmanagers }>("/taskmanagers");
      const busy = taskmanagers.find(({ freeSlots, slotsNumber }) => freeSlots < slotsNumber).id.split(":")[0];
      for (const member of [findMember(busy, "taskmanager"), findMember(first, "jobmanager")]) {
        const ended = await keepState(() => recover("restart-daemon", member));
        expect(ended.goal.filter(({ code }) => code === "flink/holds.job-recovered")).toMatchObject([
          { facts: { job: jobId } },
        ]);
      }
    });

    it("live: flink / resubmit-job: is refused while no JobManager runs, and starting one recovers the job", async () => {
      await keepState(async () => {
        await app.read();
        for (const node of [first, second]) await lab.faults.kill(node, "flink-jobmanager");
        await expect
          .poll(() => readRefusal("resubmit-job", "count", { jar }), { timeout: 60_000, interval: 1_000 })
          .toMatch(/may still be running or may be recovered/);
        await recover("restart-daemon", findMember(second, "jobmanager"));
      });
    });
  },
);
