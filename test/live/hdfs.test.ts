import { describe } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { useCluster } from "./hdfs/cluster";
import { defineDiscoveryScenarios } from "./hdfs/discovery";
import { defineFailoverScenarios } from "./hdfs/failover";
import { definePartitionsScenarios } from "./hdfs/partitions";
import { defineFencingScenarios } from "./hdfs/fencing";
import { defineSafetyScenarios } from "./hdfs/safety";

const why = checkLabRequirements("hdfs");

describe.skipIf(why !== null)(`HDFS on the lab ${why ?? ""}`, { timeout: 300_000 }, () => {
  useCluster();
  // The order matters: later scenarios use the cluster that the first one discovers.
  defineDiscoveryScenarios();
  defineSafetyScenarios();
  defineFailoverScenarios();
  definePartitionsScenarios();
  defineFencingScenarios();
});
