import { describe } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { useCluster } from "./hdfs/cluster";
import { defineDiscoveryScenarios } from "./hdfs/discovery";
import { defineStorageScenarios } from "./hdfs/storage";
import { defineFailoverScenarios } from "./hdfs/failover";
import { defineMaintenanceScenarios } from "./hdfs/maintenance";
import { definePartitionsScenarios } from "./hdfs/partitions";
import { defineFencingScenarios } from "./hdfs/fencing";
import { defineSafetyScenarios } from "./hdfs/safety";

const why = checkLabRequirements("hdfs");

describe.skipIf(why !== null)(`HDFS on the lab ${why ?? ""}`, { timeout: 300_000 }, () => {
  useCluster();
  // The order matters: later scenarios use the cluster that the first one discovers.
  defineDiscoveryScenarios();
  defineStorageScenarios();
  defineSafetyScenarios();
  defineFailoverScenarios();
  defineMaintenanceScenarios();
  definePartitionsScenarios();
  defineFencingScenarios();
});
