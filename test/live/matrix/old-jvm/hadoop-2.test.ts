import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hdfs } from "../../../../main/engines/hdfs";
import { yarn } from "../../../../main/engines/yarn";
import { buildHadoopLoginScript, hadoop2Home, hadoop2Version } from "../../../../tools/lab/clusters/hadoop-2";
import {
  listAvailableTargets,
  openLabConsole,
  summarizeFindings,
  summarizeRun,
  type LabConsole,
} from "../../../../tools/lab/console";
import { checkLabRequirements, startLab, type Lab } from "../../../../tools/lab/start-lab";
import { createCaseRecorder } from "../../record-case";

const why = checkLabRequirements("hadoop-2");

describe.skipIf(why !== null)(`Hadoop 2 started by hand, with a sudo login ${why ?? ""}`, { timeout: 300_000 }, () => {
  let lab: Lab;
  let hdfsConsole: LabConsole;
  let yarnConsole: LabConsole;
  const recordHdfsCase = createCaseRecorder(hdfs, hadoop2Version, () => ({ lab, console: hdfsConsole }));
  const recordYarnCase = createCaseRecorder(yarn, hadoop2Version, () => ({ lab, console: yarnConsole }));
  const waitForFindings = (console: LabConsole, ...expected: string[]) =>
    console.until((now) => summarizeFindings(now).join() === expected.join(), 60_000);
  /** A DataNode's metrics show its first block report up to ten seconds late. */
  const waitForRollingRestartOffer = () =>
    hdfsConsole.until(
      (now) => summarizeFindings(now).length === 0 && listAvailableTargets(now, "hdfs/rolling-restart").length > 0,
    );
  const getPidFile = (daemon: string) => `/tmp/${daemon.endsWith("manager") ? "yarn" : "hadoop"}-hadoop-${daemon}.pid`;
  const kill = (host: string, daemon: string) => lab.run(host, `kill -KILL $(cat ${getPidFile(daemon)})`);
  /** The ResourceManager has no state store, as in most installations without high availability. */
  const noStateStore = "watch yarn/ApplicationsNotKept";

  beforeAll(async () => {
    lab = await startLab("hadoop-2");
    await lab.run("ho2", buildHadoopLoginScript(`${hadoop2Home}/bin/hdfs dfs -put /etc/services /`));
    hdfsConsole = openLabConsole(lab.adminSshConfigPath);
    yarnConsole = openLabConsole(lab.adminSshConfigPath);
    const { clusters, problems } = await hdfsConsole.discover("ho2");
    expect(problems).toEqual([]);
    for (const cluster of clusters)
      await (cluster.engine === "hdfs" ? hdfsConsole : yarnConsole).keep(cluster, cluster.engine);
  }, 900_000);
  afterAll(async () => {
    await Promise.all([hdfsConsole.close(), yarnConsole.close()]);
    await lab.stop();
  });

  it("live: hdfs / hadoop-2: every daemon is found from a worker, on the default ports of Hadoop 2, and is healthy", async () => {
    const { members } = hdfsConsole.cluster();
    expect(members.map(({ member, settings }) => `${member} ${settings.httpPort}`).sort()).toEqual([
      "ho1:datanode 50075",
      "ho1:namenode 50070",
      "ho1:secondarynamenode 50090",
      "ho2:datanode 50075",
    ]);
    expect((await waitForRollingRestartOffer()).level).toBe("ok");
    await recordHdfsCase("healthy-hadoop-2", "Nothing; Hadoop 2 without high availability, started by hand.");
  });

  it("live: yarn / hadoop-2: every daemon is found from a worker, and only the missing state store is reported", async () => {
    await recordYarnCase("single-hadoop-2", "Nothing; Hadoop 2 with one ResourceManager and no state store.");
    const { members } = yarnConsole.cluster();
    expect(members.map(({ member }) => member).sort()).toEqual([
      "ho1:nodemanager",
      "ho1:resourcemanager",
      "ho2:nodemanager",
    ]);
    await waitForFindings(yarnConsole, noStateStore);
  });

  it("live: hdfs / hadoop-2-datanode-killed: a killed DataNode is degraded, and hadoop-daemon.sh starts it as before", async () => {
    const describeProcess = () =>
      lab.run("ho2", `cd /proc/$(cat ${getPidFile("datanode")}); stat -c %U .; readlink cwd; xargs -0 < cmdline`);
    const before = await describeProcess();
    await kill("ho2", "datanode");
    const seen = await hdfsConsole.until((now) => summarizeFindings(now).includes("degraded hdfs/DataNodeStopped"));
    expect(seen.level).toBe("degraded");
    await recordHdfsCase("datanode-killed-hadoop-2", "The DataNode on ho2 was killed.");
    expect(summarizeRun(await hdfsConsole.recover("hdfs/restart-daemon", "ho2:datanode"))).toBe("done");
    expect(await describeProcess()).toBe(before);
    await waitForFindings(hdfsConsole);
  });

  it(
    "live: hdfs / hadoop-2-namenode-killed: the loss of the only NameNode is critical, and its start brings the files back",
    { tags: ["recording"] },
    async () => {
      await kill("ho1", "namenode");
      await waitForFindings(hdfsConsole, "critical hdfs/NoActiveNameNode");
      await recordHdfsCase("namenode-killed-hadoop-2", "The only NameNode was killed.");
      expect(summarizeRun(await hdfsConsole.recover("hdfs/restart-daemon", "ho1:namenode"))).toBe("done");
      await waitForFindings(hdfsConsole);
      await lab.run("ho2", "curl -sSfL 'ho1:50070/webhdfs/v1/services?op=OPEN&user.name=hadoop' | cmp - /etc/services");
    },
  );

  it("live: yarn / hadoop-2-nodemanager-killed: a killed NodeManager is degraded, and returns on another port", async () => {
    await kill("ho2", "nodemanager");
    await waitForFindings(yarnConsole, "degraded yarn/NodeManagerStopped", noStateStore);
    await recordYarnCase("nodemanager-killed-hadoop-2", "The NodeManager on ho2 was killed.");
    expect(summarizeRun(await yarnConsole.recover("yarn/restart-daemon", "ho2:nodemanager"))).toBe("done");
    await waitForFindings(yarnConsole, noStateStore);
    await recordYarnCase("nodemanager-moved-hadoop-2", "The NodeManager on ho2 was killed and started on a new port.");
  });

  it(
    "live: yarn / hadoop-2-resourcemanager-killed: the loss of the only ResourceManager is critical, and it is started",
    { tags: ["recording"] },
    async () => {
      await kill("ho1", "resourcemanager");
      await waitForFindings(yarnConsole, "critical yarn/NoActiveResourceManager");
      await recordYarnCase("resourcemanager-killed-hadoop-2", "The only ResourceManager was killed.");
      expect(summarizeRun(await yarnConsole.recover("yarn/restart-daemon", "ho1:resourcemanager"))).toBe("done");
      await waitForFindings(yarnConsole, noStateStore);
    },
  );
});
