import type { EngineFindings } from "../api/findings";
import { failingRequestChecks, checkFollowerWait } from "./diagnostics/requests";
import { brokerAddressFindings } from "./health/addresses";
import { defineServerRule } from "./health/common";
import { consumerGroupFindings } from "./health/groups";
import { partitionFindings } from "./health/partitions";
import { quorumFindings } from "./health/quorum";
import { serverStateFindings } from "./health/servers";
import { availabilityFindings } from "./health/service";
import { configurationFindings } from "./health/setup";
import { stalledWritesFindings } from "./health/stalled-writes";
import type { KafkaSnapshot } from "./snapshot";

export const findings: EngineFindings<"kafka", KafkaSnapshot> = {
  ...quorumFindings,
  ...partitionFindings,
  ...serverStateFindings,
  ...availabilityFindings,
  ...stalledWritesFindings,
  ...configurationFindings,
  ...brokerAddressFindings,
  ...consumerGroupFindings,
  "kafka/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    find: defineServerRule((server) => (server.keepsRestarting ? { of: "liveness" } : null)),
  },

  // What differs here for the common findings.
  "assess/RequestsFailing": { checks: failingRequestChecks },
  "assess/RequestsSlow": { checks: [checkFollowerWait] },
};
