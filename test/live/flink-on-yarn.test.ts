import { describe, expect, it } from "vitest";
import { getStatusAtLastPoll } from "../../contract/logic/verdicts";
import type { Assessment } from "../../contract/model/assessment";
import { flink } from "../../main/engines/flink";
import { flinkVersions } from "../../tools/lab/clusters/flink-host";
import {
  buildFlinkCommandScript,
  createYarnFlinkClient,
  listYarnApplications,
} from "../../tools/lab/clusters/flink-yarn";
import { openLabConsole, runAllCleanups, type LabConsole } from "../../tools/lab/console";
import { checkLabRequirements, startLab, type Lab } from "../../tools/lab/start-lab";
import { shareCluster } from "./between-scenarios";
import { addOtherClusters, findFacts, has, hasOnly, listBlamedEngines, readRow } from "./flink-views";
import { createCaseRecorder } from "./record-case";
import { driveRecoveries, getSavepointPath } from "./flink/recovery-console";

const why = checkLabRequirements("flink-yarn");
const submitCommand =
  '/opt/flink/bin/flink run-application -t yarn-application -Dyarn.application.name=count -s "$SAVEPOINT" -p "$PARALLELISM" /opt/flink/count.jar';

describe.skipIf(why !== null)(`Flink on YARN on the lab ${why ?? ""}`, { timeout: 400_000 }, () => {
  let lab: Lab;
  let console: LabConsole;
  const cleanUps: (() => Promise<unknown>)[] = [];

  shareCluster({
    start: async () => {
      lab = await startLab("flink-yarn");
      console = openLabConsole(lab.adminSshConfigPath);
      return { lab, console };
    },
    heal: () => runAllCleanups(cleanUps),
  });

  const isCheckpointing = (seen: Assessment): boolean =>
    hasOnly()(seen) && readRow(seen, "checkpoints", "count").size !== undefined;
  const recordCase = createCaseRecorder(flink, flinkVersions.usual, () => ({ lab, console }));
  const readFigure = ({ members }: Assessment, name: string): unknown => {
    const figure = members[0]?.figures.find((one) => one.name === `flink/figure.${name}`)?.figure;
    return figure?.state === "known" ? figure.value : null;
  };
  const { recover, readRefusal, keepState, readRestoredPath, readParallelism } = driveRecoveries(() => ({
    app: console,
    flink: createYarnFlinkClient(lab.run),
  }));
  async function suspend(service: string): Promise<void> {
    await lab.faults.hang("fy1", service);
    cleanUps.push(() => lab.faults.resume("fy1", service));
  }

  it("live: flink / A: finds a YARN application from a NodeManager's host, and dials its JobManager directly", async () => {
    const found = await console.discover("fy2");
    expect.soft(found.problems).toEqual([]);
    const cluster = found.clusters.find(({ engine }) => engine === "flink");
    expect.soft(cluster).toMatchObject({
      suggestedName: "count",
      members: [
        {
          member: "fy1:flink",
          settings: {
            mode: "application",
            applicationName: "count",
            followsName: true,
            account: "flink",
            zooKeepers: "fy1:2181",
            storage: "hdfs://fy1:8020",
          },
        },
      ],
    });
    await console.keep(cluster!, "count");
    const seen = await console.until((now) => isCheckpointing(now) && readRow(now, "jobs", "count").skew !== undefined);
    await recordCase("healthy-on-yarn", "Nothing; the job runs as a YARN application.");
    expect(getStatusAtLastPoll(seen)).toMatchObject({ health: "ok", consistency: "ok" });
    expect(readFigure(seen, "jobManager")).toBe((await listYarnApplications(lab.run))[0]?.amRPCAddress);
  });

  it("live: flink / G: the JobManager's log is read from its NodeManager", async () => {
    expect(await console.explained()).toContain("flink/log.became-leader");
  });

  it("live: flink / restart-job: on YARN, the operator's command starts a new application from the savepoint", async () => {
    expect(await readRefusal("restart-job", "count", { jar: "/opt/flink/count.jar" })).toMatch(
      /needs a new YARN application/,
    );
    const ended = await keepState(() => recover("restart-job", "count", { submitCommand, parallelism: 1 }));
    expect([await readRestoredPath(), await readParallelism()]).toEqual([getSavepointPath(ended), 1]);
    expect((await listYarnApplications(lab.run)).map(({ state }) => state).sort()).toEqual(["FINISHED", "RUNNING"]);
  });

  it("live: flink / resubmit-job: on YARN, only after the application has ended, and from the newest checkpoint in HDFS", async () => {
    await keepState(async () => {
      const { id } = (await listYarnApplications(lab.run)).find(({ state }) => state === "RUNNING")!;
      await console.read();
      const newer = await createYarnFlinkClient(lab.run).waitForCheckpoint();
      await lab.run("fy2", "kill -9 $(pgrep -u yarn -f 'java .*YarnApplicationClusterEntry[P]oint')");
      expect(await readRefusal("resubmit-job", "count", { submitCommand })).toMatch(
        /YARN may still run or restart count/,
      );
      await lab.run(
        "fy1",
        `curl -sSf -X PUT --json '{"state":"KILLED"}' 'fy1:8088/ws/v1/cluster/apps/${id}/state?user.name=flink'`,
      );
      await recover("resubmit-job", "count", { submitCommand });
      const readNumber = (path: string): number => Number(/\/chk-(\d+)$/.exec(path)?.[1]);
      expect(readNumber(await readRestoredPath())).toBeGreaterThanOrEqual(readNumber(newer));
    });
  });

  it(
    "live: flink / yarn-lost: the job is still read while the ResourceManager hangs, and the platform view blames YARN",
    { tags: ["recording"] },
    async () => {
      cleanUps.push(await addOtherClusters(console, "fy1"));
      await console.until(isCheckpointing);
      await suspend("hadoop-yarn-resourcemanager");
      const seen = await console.until(hasOnly("unknown flink/YarnNotRead"));
      expect(readRow(seen, "jobs", "count").state).toBe("RUNNING");
      await recordCase("yarn-lost", "The only ResourceManager was suspended.");
      await console.until(async () => (await listBlamedEngines(console)).join() === "yarn");
    },
  );

  it(
    "live: flink / hdfs-lost: checkpoints stop while the NameNode hangs, and the platform view blames HDFS",
    { tags: ["recording"] },
    async () => {
      await console.until(isCheckpointing);
      cleanUps.push(await addOtherClusters(console, "fy1"));
      await suspend("hadoop-hdfs-namenode");
      await console.until(has("degraded flink/CheckpointOverdue"), 150_000);
      await recordCase("hdfs-lost", "The only NameNode has been suspended for more than a minute.");
      await console.until(async () => (await listBlamedEngines(console)).join() === "hdfs");
    },
  );

  it(
    "live: flink / application-killed: reports the last checkpoint of a killed application, and that its resubmission did not restore it",
    { tags: ["recording"] },
    async () => {
      const id = readFigure(await console.until(isCheckpointing), "application");
      const isEnded = hasOnly("critical flink/ApplicationEnded", "critical flink/JobVanished");
      const killApplication = async (): Promise<void> => {
        await lab.run(
          "fy1",
          `curl -sSf -X PUT --json '{"state":"KILLED"}' 'fy1:8088/ws/v1/cluster/apps/${String(id)}/state?user.name=flink'`,
        );
        await console.until(isEnded);
      };
      await recordCase(
        "application-killed",
        "Between the two looks, the YARN application was killed.",
        killApplication,
      );
      await killApplication();
      await console.restart();
      const path = findFacts(await console.until(isEnded), "JobVanished")?.path;
      expect(path).toMatch(/^hdfs:\/\/fy1:8020\/flink\/checkpoints\/\w{32}\/chk-\d+$/);
      await lab.run(
        "fy1",
        buildFlinkCommandScript(
          "run-application -t yarn-application -Dyarn.application.name=count /opt/flink/count.jar",
        ),
      );
      const seen = await console.until(hasOnly("degraded flink/StartedWithoutState"), 240_000);
      expect(findFacts(seen, "StartedWithoutState")?.path).toBe(path);
      expect(readFigure(seen, "application")).not.toBe(id);
    },
  );
});
