import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hdfs } from "../../main/engines/hdfs";
import { openLabConsole, summarizeFindings, summarizeRun, type LabConsole } from "../../tools/lab/console";
import { checkLabRequirements, startLab, type Lab } from "../../tools/lab/start-lab";
import { listOffered } from "./hdfs/cluster";
import { createCaseRecorder } from "./record-case";

const why = checkLabRequirements("hdfs-federated");

describe.skipIf(why !== null)(`HDFS with federation and an observer ${why ?? ""}`, { timeout: 300_000 }, () => {
  let lab: Lab;
  /** One console for each nameservice. */
  let main: LabConsole;
  let logs: LabConsole;
  const recordCase = createCaseRecorder(hdfs, "3.4.3", () => ({ lab, console: main }));
  const waitForFindings = (console: LabConsole, ...expected: string[]) =>
    console.until((now) => summarizeFindings(now).join() === expected.join(), 60_000);
  const listMembers = (console: LabConsole) =>
    console
      .cluster()
      .members.map(({ member }) => member)
      .sort();

  beforeAll(async () => {
    lab = await startLab("hdfs-federated");
    const request = (query: string) => `curl -sSfL -X PUT 'http://hf1:9870/webhdfs/v1/${query}&user.name=hdfs'`;
    await lab.run(
      "hf3",
      `${request("?op=ENABLEECPOLICY&ecpolicy=XOR-2-1-1024k")} && ${request("coded?op=MKDIRS")} &&
${request("coded?op=SETECPOLICY&ecpolicy=XOR-2-1-1024k")} &&
${request("coded/file?op=CREATE")} -T /opt/hadoop/lib/hadoop-hdfs-3.4.3.jar`,
    );
    main = openLabConsole(lab.adminSshConfigPath);
    logs = openLabConsole(lab.adminSshConfigPath);
    const { clusters } = await main.discover("hf3");
    for (const cluster of clusters.filter(({ engine }) => engine === "hdfs"))
      await (cluster.members[0]?.settings.nameservice === "lab" ? main : logs).keep(cluster, "hdfs");
  }, 900_000);
  afterAll(async () => {
    await Promise.all([main.close(), logs.close()]);
    await lab.stop();
  });

  it(
    "live: hdfs / federation: each nameservice is a healthy cluster, and the shared DataNodes are not restarted",
    { tags: ["recording"] },
    async () => {
      await recordCase("healthy-observer", "Nothing; an observer, an erasure-coded file and a second nameservice.");
      const dataNodes = ["hf1:datanode", "hf2:datanode", "hf3:datanode"];
      expect(listMembers(logs)).toEqual([...dataNodes, "hf4:namenode"]);
      expect(listMembers(main).filter((member) => !dataNodes.includes(member))).toEqual([
        "hf1:journalnode",
        "hf1:namenode",
        "hf1:zkfc",
        "hf2:namenode",
        "hf2:zkfc",
        "hf3:namenode",
      ]);
      for (const console of [main, logs]) {
        const seen = await waitForFindings(console);
        expect(seen.level).toBe("ok");
        expect(listOffered(seen).filter((offer) => offer.includes("datanode"))).toEqual([]);
      }
    },
  );

  it(
    "live: hdfs / erasure-coding: two stopped DataNodes put a file with one parity block in doubt, despite three replicas",
    { tags: ["recording"] },
    async () => {
      for (const host of ["hf1", "hf2"]) await lab.faults.kill(host, "hadoop-hdfs-datanode");
      await main.until(({ findings }) => findings.some(({ code }) => code === "hdfs/BlocksUnavailable"), 30_000);
      await recordCase("erasure-coded-group-lost", "Two of the three DataNodes that hold an XOR-2-1 file were killed.");
      for (const host of ["hf1", "hf2"])
        expect(summarizeRun(await main.recover("hdfs/restart-daemon", `${host}:datanode`))).toBe("done");
      await waitForFindings(main);
    },
  );
});
