import type { EngineFindings } from "../../api/findings";
import { checkLogs } from "../../shared/investigate/check-logs";
import { selectCoordinatorFirst, refusalSigns } from "./diagnostics";
import { explainUnexecuted } from "./diagnostics/rejections";
import { clientAddressFindings } from "./addresses";
import { defineNodeRule } from "./common";
import { keyspaceFindings } from "./keyspaces";
import { overloadFindings } from "./load";
import { nodeFindings } from "./nodes";
import { refusedRequestFindings } from "./refused-requests";
import { ringFindings } from "./ring";
import { clientAccessFindings } from "./service";
import { stalledWritesFindings } from "./stalled-writes";
import type { CassandraSnapshot } from "../snapshot";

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
