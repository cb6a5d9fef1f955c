import { describe, expect, it } from "vitest";
import { startHbaseWriter } from "../../tools/lab/clusters/hbase";
import { buildHiveSqlScript } from "../../tools/lab/clusters/hive";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { startPlatform } from "./platform-console";

const why = checkLabRequirements("hadoop-stack");
const inStartOrder = ["zookeeper", "mysql", "hdfs", "yarn", "hbase", "hive"];

describe.skipIf(why !== null)(`HBase and Hive in a platform ${why ?? ""}`, { timeout: 1_500_000 }, () => {
  it("live: hbase / start-cluster: one approval restores the whole platform and every acknowledged row", async () => {
    const { lab, console, run, getId, cutPower, listCauses } = await startPlatform("hadoop-stack", "hb3");
    expect(Object.keys(await listCauses()).sort()).toEqual(inStartOrder.toSorted());
    const answer = await console.ask("recovery:plan", {
      clusterId: getId("hdfs"),
      action: "hdfs/save-namespace",
      target: "hb1:namenode",
    });
    expect.soft(answer.state === "planned" && answer.plan.warnings).toContainEqual({
      code: "platform/warning.dependents",
      consequences: ["some-clients-refused during-run"],
      facts: expect.objectContaining({ names: "yarn, hbase, hive" }),
    });
    await lab.run("hb3", buildHiveSqlScript("hb1", "create database sales"));
    const writer = await startHbaseWriter(lab.run);
    await cutPower();
    expect.soft((await run("start")).toSorted()).toEqual(inStartOrder.map((name) => `${name} done`).toSorted());
    expect.soft(await writer.readBack()).toMatch(/^[1-9]\d+ acknowledged, 0 missing/);
    expect.soft(await lab.run("hb3", buildHiveSqlScript("hb1", "show databases"))).toContain("sales");
    const stopped = await run("stop");
    expect(stopped.filter((one) => /hbase|hive|hdfs/.test(one))).toEqual(["hive done", "hbase done", "hdfs done"]);
  });
});
