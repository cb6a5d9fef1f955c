import type { EngineFindings } from "../api/findings";
import { addressCheckFindings } from "../shared/advertised-addresses/findings";
import { daemonFindings } from "../shared/daemons/findings";
import { declareFindings } from "../shared/findings";
import { hadoopFindings } from "../shared/hadoop/findings";
import { selectLeaders } from "../shared/investigate/causes";
import { checkHostReachable } from "../shared/investigate/check-host";
import { checkLogs } from "../shared/investigate/check-logs";
import { checkElectionLogs, exitChecks, selectResourceManagers } from "./diagnostics";
import { checkWaitingApplication } from "./diagnostics/applications";
import { checkHealthReport, checkRegistration } from "./diagnostics/node-managers";
import type messages from "./messages.en.json";
import type { YarnSnapshot } from "./snapshot";

const own: EngineFindings<keyof typeof messages, YarnSnapshot> = {
  "yarn/ApplicationsNotKept": {
    level: "watch",
    consequences: ["work-ended on-restart", "work-ended on-leader-change"],
  },
  "yarn/ApplicationsWait": { level: "watch", consequences: [], checks: [checkWaitingApplication] },
  "yarn/NoActiveResourceManager": {
    level: "critical",
    traits: ["interruption", "handover"],
    consequences: ["clients-refused now"],
    explains: ["yarn/ResourceManagerStopped", "yarn/NoZooKeeper"],
    checks: [checkElectionLogs],
  },
  "yarn/NoNodeManager": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: [
      "yarn/NodeManagerNotRegistered",
      "yarn/NodeManagerStopped",
      "yarn/NodeManagerLost",
      "yarn/NodeManagerUnhealthy",
      "yarn/ApplicationsWait",
    ],
    checks: "states-its-cause",
  },
  "yarn/NoZooKeeper": {
    level: "degraded",
    traits: ["blocks-takeover"],
    consequences: ["clients-refused on-failure"],
    checks: [checkLogs({ failure: /ClientCnxn: .{0,200}(?:error|Closing socket|timed out)/ })],
  },
  "yarn/NodeManagerEmptying": { level: "watch", traits: ["run-effect"], consequences: [] },
  "yarn/NodeManagerLost": {
    level: "degraded",
    consequences: ["work-ended now"],
    checks: [checkHostReachable, checkRegistration],
  },
  "yarn/NodeManagerNotRegistered": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: [],
    checks: [checkRegistration],
  },
  "yarn/NodeManagerStopped": { level: "degraded", kind: "stopped", consequences: [], checks: exitChecks },
  "yarn/NodeManagerUnhealthy": {
    level: "degraded",
    consequences: ["work-ended eventually"],
    checks: [checkHealthReport],
  },
  "yarn/QueueFull": { level: "watch", consequences: [] },
  "yarn/QueueStarved": { level: "watch", kind: "placement", consequences: [] },
  "yarn/QueuesRejectApplications": {
    level: "degraded",
    consequences: { usually: ["some-clients-refused now"], ifCritical: ["clients-refused now"] },
    checks: "states-its-cause",
  },
  "yarn/ResourceManagerStopped": { level: "degraded", kind: "stopped", consequences: [], checks: exitChecks },
  "yarn/TwoActiveResourceManagers": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["work-ended eventually"],
    checks: [checkLogs({ of: selectResourceManagers })],
  },
  "yarn/WritesStalled": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: ["yarn/ApplicationsWait"],
    checks: [checkLogs({ of: selectLeaders, failure: /RMStateStore: .{0,200}(?:Exception|Error|Retrying)/ })],
  },

  // What differs here for the shared and the common findings.
  "yarn/KeepsRestarting": { checks: exitChecks },
  "yarn/StillStarting": { checks: [checkRegistration, checkLogs({ of: selectResourceManagers })] },
  // The exclude files are edited one after the other.
  "safety/SuccessorDiffers": { traits: ["run-effect"] },
};

export const findings = declareFindings<YarnSnapshot>(
  "yarn",
  own,
  addressCheckFindings,
  daemonFindings,
  hadoopFindings,
);
