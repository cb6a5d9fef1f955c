import { describe } from "vitest";
import { checkLabRequirements } from "../../tools/lab/start-lab";
import { useCluster } from "./patroni/cluster";
import { defineDiscoveryScenarios } from "./patroni/discovery";
import { definePlannedWorkScenarios } from "./patroni/planned-work";
import { defineLeaderFaultsScenarios } from "./patroni/leader-faults";
import { defineReplicaFaultsScenarios } from "./patroni/replica-faults";
import { definePartitionsScenarios } from "./patroni/partitions";
import { defineConfigurationScenarios } from "./patroni/configuration";

const why = checkLabRequirements();

describe.skipIf(why !== null)(`Patroni on the lab ${why ?? ""}`, { timeout: 300_000 }, () => {
  useCluster();
  // The order matters: later scenarios use the cluster that the first one discovers.
  defineDiscoveryScenarios();
  definePlannedWorkScenarios();
  defineLeaderFaultsScenarios();
  defineReplicaFaultsScenarios();
  definePartitionsScenarios();
  defineConfigurationScenarios();
});
