import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { flink } from "../../../../main/engines/flink";
import { flinkVersions } from "../../../../tools/lab/clusters/flink-host";
import { openLabConsole, type LabConsole } from "../../../../tools/lab/console";
import { checkLabRequirements, startLab, type Lab } from "../../../../tools/lab/start-lab";
import { hasOnly, listMembersInRole, readRow } from "../../flink-views";
import { createCaseRecorder } from "../../record-case";

const why = checkLabRequirements("flink-1");

describe.skipIf(why !== null)(`Flink 1.14 with ZooKeeper on the lab ${why ?? ""}`, { timeout: 300_000 }, () => {
  let lab: Lab;
  let console: LabConsole;
  beforeAll(async () => {
    lab = await startLab("flink-1");
    console = openLabConsole(lab.sshConfigPath);
  }, 900_000);
  afterAll(async () => {
    await console.close();
    await lab.stop();
  });

  it(
    "is found from a TaskManager's host without the list of masters, and reports a killed leader",
    { tags: ["recording"] },
    async () => {
      for (const host of ["fo1", "fo2", "fo3"])
        await lab.run(host, "rm -f /opt/flink/conf/masters /opt/flink/conf/workers");
      await console.findAndKeep("fo3", "flink");
      const seen = await console.until((now) => hasOnly()(now) && readRow(now, "jobs", "count").skew !== undefined);
      expect(["leader", "standby"].map((role) => listMembersInRole(seen, role))).toEqual([
        ["fo1:jobmanager"],
        ["fo2:jobmanager"],
      ]);
      expect(readRow(seen, "checkpoints", "count")).toMatchObject({ interval: 3_000, retained: true, shared: true });
      await createCaseRecorder(flink, flinkVersions.oldest, () => ({ lab, console }))("healthy-flink-1", "Nothing.");

      await lab.faults.kill("fo1", "flink-jobmanager");
      const after = await console.until(
        (now) =>
          hasOnly("degraded flink/JobManagerStopped")(now) &&
          readRow(now, "checkpoints", "count").start === "flink/start.checkpoint",
      );
      expect(listMembersInRole(after, "leader")).toEqual(["fo2:jobmanager"]);
      expect(await console.explained()).toContain("flink/log.became-leader");
    },
  );
});
