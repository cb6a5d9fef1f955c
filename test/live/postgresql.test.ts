import { describe } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { useCluster } from "./postgresql/cluster";
import { defineDiscoveryScenarios } from "./postgresql/discovery";
import { defineSwitchoverAndLoginsScenarios } from "./postgresql/switchover-and-logins";
import { defineFailoverScenarios } from "./postgresql/failover";
import { defineSplitBrainScenarios } from "./postgresql/split-brain";
import { defineReplicationScenarios } from "./postgresql/replication";
import { defineRepairScenarios } from "./postgresql/repair";

const why = checkLabRequirements();

describe.skipIf(why !== null)(`PostgreSQL on the lab ${why ?? ""}`, { timeout: 400_000 }, () => {
  useCluster();
  // The order matters: later scenarios use the cluster that the first one discovers.
  defineDiscoveryScenarios();
  defineSwitchoverAndLoginsScenarios();
  defineFailoverScenarios();
  defineSplitBrainScenarios();
  defineReplicationScenarios();
  defineRepairScenarios();
});
