import { describe, expect, it } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { console, isHealthy, useCluster } from "./hdfs/cluster";
import { defineMaintenanceScenarios } from "./hdfs/maintenance";
import { defineStorageScenarios } from "./hdfs/storage";

const why = checkLabRequirements("hdfs");

describe.skipIf(why !== null)(`Maintenance of HDFS on the lab ${why ?? ""}`, { timeout: 300_000 }, () => {
  useCluster();

  it("live: hdfs / A: finds a healthy cluster from a NameNode's host", async () => {
    await console.findAndKeep("h1", "hdfs");
    expect((await console.until(isHealthy)).members).toHaveLength(10);
  });

  defineStorageScenarios();
  defineMaintenanceScenarios();
});
