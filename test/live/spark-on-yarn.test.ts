import { describe, expect, it } from "vitest";
import { createSparkJob, sparkVersions } from "../../tools/lab/clusters/spark";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { useSparkSite } from "./spark/site";

describe.skipIf(checkLabRequirements("spark-yarn") !== null)("Spark on YARN", { timeout: 400_000 }, () => {
  const site = useSparkSite("spark-yarn", sparkVersions.newest);
  const [oldest, newest] = ["oldest", "newest"].map((name) => createSparkJob(site.run, "sy1", name, "yarn"));

  it("live: spark / on-yarn: finds the applications of both versions from a NodeManager, and reads their drivers", async () => {
    await Promise.all([oldest.submit("", `/opt/spark-${sparkVersions.oldest}`), newest.submit()]);
    await Promise.all([oldest.waitForSum(), newest.waitForSum()]);
    await site.console.findAndKeep("sy2", "spark");
    expect(site.console.cluster().members.map(({ member }) => member)).toEqual(["sy1:history", "sy1:spark"]);
    await site.console.until(
      ({ consistency }) => consistency.tables[0]?.rows.filter(({ cells }) => cells.at(-1).value === 1).length === 2,
    );
    await site.waitUntilHealthy();
    await site.record("healthy-on-yarn", "Applications of Spark 2.4 and 4.3 in cluster mode, and a history server.");
  });

  it("live: spark / on-yarn-faults: reports a lost executor and a failed application, and kills another", async () => {
    await Promise.all([newest.injectFault("out-of-memory"), oldest.injectFault("exit")]);
    expect(await site.waitForFailedRun("oldest")).toMatchObject({
      failure: { error: expect.stringContaining("told to fail") },
    });
    await site.recover("restart-daemon", "sy1:history");
    expect(await newest.waitForSum()).toEqual(["500500"]);
    await site.record("faults-on-yarn", "One application failed, and an executor of the other ran out of heap.");
    await site.waitForFinding("ExecutorsOutOfMemory");
    await site.kill("newest");
  });

  it("live: spark / yarn-lost: is critical without a ResourceManager", { tags: ["recording"] }, async () => {
    await site.lab.faults.kill("sy1", "hadoop-yarn-resourcemanager");
    await site.waitForFinding("NoResourceManager");
    expect((await site.console.read()).level).toBe("critical");
    await site.record("yarn-lost", "The ResourceManager was killed.");
  });
});
