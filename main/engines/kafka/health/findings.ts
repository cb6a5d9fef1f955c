import type { EngineFindings } from "../../api/findings";
import { failingRequestChecks, checkFollowerWait } from "./diagnostics/requests";
import { brokerAddressFindings } from "./addresses";
import { defineServerRule } from "./common";
import { consumerGroupFindings } from "./groups";
import { partitionFindings } from "./partitions";
import { quorumFindings } from "./quorum";
import { serverStateFindings } from "./servers";
import { availabilityFindings } from "./service";
import { configurationFindings } from "./setup";
import { stalledWritesFindings } from "./stalled-writes";
import type { KafkaSnapshot } from "../snapshot";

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
