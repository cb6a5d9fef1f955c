import type { EngineFindings } from "../api/findings";
import { checkLogs } from "../shared/investigate/check-logs";
import { selectCoordinatorFirst, refusalSigns } from "./diagnostics";
import { explainUnexecuted } from "./diagnostics/rejections";
import { clientAddressFindings } from "./health/addresses";
import { defineNodeRule } from "./health/common";
import { keyspaceFindings } from "./health/keyspaces";
import { overloadFindings } from "./health/load";
import { nodeFindings } from "./health/nodes";
import { refusedRequestFindings } from "./health/refused-requests";
import { ringFindings } from "./health/ring";
import { clientAccessFindings } from "./health/service";
import { stalledWritesFindings } from "./health/stalled-writes";
import type { CassandraSnapshot } from "./snapshot";

export const findings: EngineFindings<"cassandra", CassandraSnapshot> = {
  ...ringFindings,
  ...nodeFindings,
  ...clientAccessFindings,
  ...clientAddressFindings,
  ...overloadFindings,
  ...refusedRequestFindings,
  ...stalledWritesFindings,
  ...keyspaceFindings,
  "cassandra/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    find: defineNodeRule(({ keepsRestarting }) => (keepsRestarting ? { of: "liveness" } : null)),
  },

  // What differs here for the common findings.
  "assess/RequestsRejected": { checks: [explainUnexecuted] },
  "assess/RequestsFailing": { checks: [checkLogs({ of: selectCoordinatorFirst, signs: refusalSigns })] },
};
