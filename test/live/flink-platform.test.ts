import { describe, expect, it } from "vitest";
import { buildScriptJvmOptions, flinkVersions, getCountingJobPath } from "../../tools/lab/clusters/flink-host";
import { createFlinkClient } from "../../tools/lab/clusters/flink-job";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { startPlatform } from "./platform-console";

const why = checkLabRequirements("flink");

describe.skipIf(why !== null)(`A Flink platform ${why ?? ""}`, { timeout: 590_000 }, () => {
  it("live: flink / stop-cluster: jobs keep their state through a power cut, and through a stop with a checkpoint or a savepoint", async () => {
    const { lab, console, run, getId, cutPower } = await startPlatform("flink");
    const clusterId = getId("flink");
    const client = createFlinkClient(lab.run, "f1");
    const beforeCut = await client.readCount();
    await client.waitForCheckpoint();
    await cutPower();
    expect(await run("start")).toEqual(["zookeeper done", "flink done"]);
    const afterCut = await client.readCount();
    expect(afterCut).toMatchObject({ startedAtMs: beforeCut.startedAtMs, mismatches: 0 });
    expect(afterCut.resumedAt).toBeGreaterThanOrEqual(beforeCut.count);

    const jar = getCountingJobPath(flinkVersions.usual);
    // Without a checkpoint, high availability would start this job at zero.
    const never = "execution.checkpointing.interval=9223372036854775807ms";
    await client.submitJob(jar, { parallelism: 1, programArgsList: ["--name", "rare", "--set", never] });
    const before = [await client.readCount(), await client.readCount("rare")];
    await client.waitForCheckpoint();
    await expect(run("stop")).rejects.toThrow("resumeCommand");

    const flink = `JAVA_TOOL_OPTIONS='${buildScriptJvmOptions(flinkVersions.usual)}' /opt/flink/bin/flink`;
    const resumeCommand = `${flink} run -d -s "$SAVEPOINT" -p "$PARALLELISM" ${jar} --name "$JOB_NAME" --set ${never}`;
    const members = (await console.ask("settings:read", { clusterId })).map(({ member }) => member);
    await console.ask("settings:change", { clusterId, members, change: { resumeCommand } });
    expect(await run("stop")).toEqual(["flink done", "zookeeper done"]);
    expect.soft(await lab.run("f1", "ls /mnt/shared/flink/savepoints/*/_metadata | wc -l")).toBe("2\n");
    await console.restart();
    await console.read();
    expect(await run("start")).toEqual(["zookeeper done", "flink done"]);
    const after = [await client.readCount(), await client.readCount("rare")];
    expect(after).toMatchObject(before.map(({ startedAtMs }) => ({ startedAtMs, mismatches: 0 })));
    for (const [at, { resumedAt }] of after.entries())
      expect(resumedAt).toBeGreaterThanOrEqual(before[at]?.count ?? Infinity);
  });
});
