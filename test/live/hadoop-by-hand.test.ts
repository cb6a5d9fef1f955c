import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { hdfs } from "../../main/engines/hdfs";
import { startLab, checkLabRequirements, type Lab } from "../../tools/lab/start-lab";
import { openLabConsole, summarizeRun, summarizeFindings, type LabConsole } from "../../tools/lab/console";
import { createCaseRecorder } from "./record-case";
import { awaitCause } from "./causes/await-cause";

const blocks = "/data/1/hdfs";
const why = checkLabRequirements("hdfs-by-hand");

describe.skipIf(why !== null)(
  `HDFS on one host, started by hand, with a sudo login ${why ?? ""}`,
  { timeout: 300_000 },
  () => {
    let lab: Lab;
    let console: LabConsole;
    const recordCase = createCaseRecorder(hdfs, "3.4.3", () => ({ lab, console }));
    const waitForFindings = (...reported: string[]) =>
      console.until((now) => summarizeFindings(now).join() === reported.join(), 90_000);

    const runHdfs = (args: string) =>
      lab.run("hs1", `systemd-run -q --scope runuser -l hdfs -c 'hdfs --config /etc/hadoop/conf ${args}' 2>&1`);
    const killAll = () => lab.run("hs1", "kill -KILL $(pgrep -x java); while pgrep -x java; do sleep 0.2; done");

    beforeAll(async () => {
      lab = await startLab("hdfs-by-hand");
      console = openLabConsole(lab.adminSshConfigPath);
    }, 900_000);
    afterAll(async () => {
      await console.close();
      await lab.stop();
    });

    it("live: hdfs / by-hand: daemons without a systemd unit or HA are discovered, and one is restarted by Hadoop's script", async () => {
      await console.findAndKeep("hs1", "hdfs");
      expect(console.cluster().members.map(({ member }) => member)).toEqual([
        "hs1:datanode",
        "hs1:namenode",
        "hs1:secondarynamenode",
      ]);
      await waitForFindings();
      await recordCase("healthy-single", "Nothing; one host without high availability, started by hand.");
      const readPid = async () => (await lab.run("hs1", "cat /tmp/hadoop-hdfs-namenode.pid")).trim();
      const before = await readPid();
      expect(summarizeRun(await console.recover("hdfs/restart-daemon", "hs1:namenode"))).toBe("done");
      const pid = await readPid();
      expect(pid).not.toBe(before);
      const started = await lab.run(
        "hs1",
        `stat -c %U /proc/${pid}; readlink /proc/${pid}/cwd; grep -zc from.env.file /proc/${pid}/cmdline`,
      );
      expect(started).toBe("hdfs\n/home/hdfs\n1\n");
    });

    it("live: hdfs / adopt-datanodes: brings the DataNode into a formatted NameNode, and keeps its blocks", async () => {
      const listBlocks = (directory: string) =>
        lab.run("hs1", `cd ${directory} && find current -name 'blk_*' | sort | xargs -r md5sum`);
      await waitForFindings();
      await lab.run("hs1", "curl -sSfL -T /etc/services 'hs1:9870/webhdfs/v1/file?op=CREATE&user.name=hdfs'");
      await killAll();
      const before = await listBlocks(blocks);
      expect(before).toContain("blk_");
      await runHdfs("namenode -format -force");
      await runHdfs("--daemon start namenode");
      await awaitCause(console, "hdfs/cause.formatted", 120_000);

      await lab.run("hs1", `chmod 500 ${blocks}`);
      const refused = await console.plan("hdfs/adopt-datanodes", "hs1:datanode");
      await lab.run("hs1", `chmod 700 ${blocks}`);
      expect(refused.objections[0].code).toBe("investigate/path-denied");
      const answer = await console.plan("hdfs/adopt-datanodes", "hs1:datanode");
      expect(answer).toMatchObject({ plan: { risk: "R3" } });
      expect(summarizeRun(await console.ended(await console.approve(answer)))).toBe("done");
      expect(await listBlocks(`${blocks}/kept-CID-*`)).toBe(before);
      await waitForFindings("degraded hdfs/SecondaryStopped");
    });
  },
);
