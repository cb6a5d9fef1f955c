import type { EngineFindings } from "../../api/findings";
import { addressCheckFindings } from "../../shared/advertised-addresses/findings";
import { declareFindings } from "../../shared/findings";
import { createRedisServerFindings } from "../server/findings";
import { checkLoggedErrors, checkRefusedCommands } from "../server/investigations";
import { busChecks, topology } from "./diagnostics";
import type messages from "./messages.en.json";
import type { ClusterSnapshot } from "./snapshot";

const own: EngineFindings<keyof typeof messages, ClusterSnapshot> = {
  "redis-cluster/AllNodesDown": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: "states-its-cause",
  },
  "redis-cluster/ClusterDown": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["redis-cluster/NodeCutOff"],
    checks: busChecks,
  },
  "redis-cluster/FailoverOff": {
    level: "degraded",
    consequences: ["some-clients-refused on-failure"],
    checks: "states-its-cause",
  },
  "redis-cluster/MasterBack": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    explains: ["redis-cluster/ClusterDown", "redis-cluster/NodeCutOff", "redis-cluster/PeerFailed"],
    checks: "states-its-cause",
  },
  "redis-cluster/NodeCutOff": {
    level: "degraded",
    kind: "data",
    consequences: ["some-clients-refused now"],
    checks: busChecks,
  },
  "redis-cluster/NodeForgotten": {
    level: "degraded",
    consequences: [],
    explains: ["redis-cluster/NodeCutOff", "redis-cluster/ViewsDiffer"],
    checks: "states-its-cause",
  },
  "redis-cluster/NodeOutside": {
    level: "degraded",
    consequences: ["replication-stops now"],
    explains: ["redis-cluster/NodeCutOff", "redis-cluster/ViewsDiffer", "redis-cluster/NodeUnwatched"],
    checks: "states-its-cause",
  },
  "redis-cluster/NodeUnwatched": { level: "watch", consequences: [] },
  "redis-cluster/PeerFailed": {
    level: "degraded",
    traits: ["absence-effect"],
    consequences: ["replication-stops now"],
    checks: busChecks,
  },
  "redis-cluster/PeerSuspected": { level: "watch", consequences: [], checks: busChecks },
  "redis-cluster/RedirectsToLoopback": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },
  "redis-cluster/ReplicaBesideMaster": {
    level: "watch",
    kind: "placement",
    consequences: ["some-clients-refused on-failure", "data-lost on-failure"],
  },
  "redis-cluster/ShardNotServed": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    explains: ["redis-cluster/NodeCutOff", "redis-cluster/PeerFailed"],
    checks: busChecks,
  },
  "redis-cluster/ShardWithoutMaster": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    explains: [
      "redis-cluster/NodeStopped",
      "redis-cluster/NodeHung",
      "redis-cluster/ReplicaLinkDown",
      "redis-cluster/PeerFailed",
      "redis-cluster/PeerSuspected",
    ],
    checks: "states-its-cause",
  },
  "redis-cluster/ShardWithoutReplica": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect"],
    consequences: ["some-clients-refused on-failure", "data-lost on-failure"],
    checks: "states-its-cause",
  },
  "redis-cluster/SlotOpen": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: [],
    checks: "states-its-cause",
  },
  "redis-cluster/SlotsUnowned": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now"],
    explains: ["redis-cluster/ClusterDown", "redis-cluster/NodeCutOff"],
    checks: "states-its-cause",
  },
  "redis-cluster/SplitView": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    explains: [
      "redis-cluster/NodeCutOff",
      "redis-cluster/PeerSuspected",
      "redis-cluster/PeerFailed",
      "redis-cluster/ViewsDiffer",
    ],
    checks: busChecks,
  },
  "redis-cluster/ViewsDiffer": { level: "watch", kind: "data", consequences: [], checks: [] },
  "redis-cluster/VotesOnOneHost": { level: "watch", kind: "placement", consequences: ["clients-refused on-failure"] },

  // What differs here for the shared and the common findings.

  // A master that refuses writes stops only its own slots.
  "redis-cluster/MemoryNearLimit": {
    consequences: { usually: ["some-clients-refused eventually"], ifCritical: ["some-clients-refused now"] },
  },
  "redis-cluster/PersistenceFails": {
    consequences: {
      usually: ["data-lost on-restart"],
      ifCritical: ["some-clients-refused now", "data-lost on-restart"],
    },
  },
  "redis-cluster/ScriptRuns": {
    consequences: { usually: ["replication-stops now"], ifCritical: ["some-clients-refused now"] },
  },
  "redis-cluster/WritesPaused": { consequences: ["some-clients-refused now"] },
  "redis-cluster/WritesRefused": { consequences: ["some-clients-refused now"] },
  "assess/RequestsFailing": { checks: [checkRefusedCommands(topology)] },
  "logs/NewError": { checks: [checkLoggedErrors(topology.engine)] },
};

export const findings = declareFindings<ClusterSnapshot>(
  "redis-cluster",
  own,
  addressCheckFindings,
  createRedisServerFindings(topology),
);
