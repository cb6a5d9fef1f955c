import type { FindingCode } from "../../../contract/model/health";
import type { EngineFindings } from "../api/findings";
import { checkFileHolder } from "../shared/investigate/check-clients";
import { declareFindings } from "../shared/findings";
import { checkLogs } from "../shared/investigate/check-logs";
import { checkDisk, checkDiskBlock, checkUnindexedWrites, exitChecks, processCheck } from "./diagnostics";
import { checkAllocation } from "./diagnostics/allocation";
import { checkScrollHolders, checkShardHolders } from "./diagnostics/holders";
import { checkBusyIndices, checkHeapUse, checkPendingTasks, checkRebalancing } from "./diagnostics/load";
import { joinChecks, noMasterChecks } from "./diagnostics/membership";
import type messages from "./messages.en.json";
import type { SearchSnapshot } from "./snapshot";

const effectsOfLostNode: readonly FindingCode[] = [
  "elasticsearch/ReplicasUnassigned",
  "elasticsearch/ShardsRecovering",
];

const own: EngineFindings<keyof typeof messages, SearchSnapshot> = {
  "elasticsearch/AllocationDisabled": {
    level: "degraded",
    traits: ["maintenance-step", "run-effect"],
    consequences: ["replication-stops on-restart"],
    checks: "states-its-cause",
  },
  "elasticsearch/BreakerTripped": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkHeapUse],
  },
  "elasticsearch/CheckpointStuck": {
    level: "degraded",
    kind: "data",
    consequences: ["some-clients-refused eventually"],
    checks: "states-its-cause",
  },
  "elasticsearch/ClusterNotRead": { level: "unknown", consequences: [] },
  "elasticsearch/ClusterReadOnly": {
    level: "critical",
    consequences: ["clients-refused now"],
    checks: "states-its-cause",
  },
  "elasticsearch/DiskWatermark": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkDisk],
  },
  "elasticsearch/FilesNearLimit": {
    level: "degraded",
    consequences: ["some-clients-refused eventually"],
    checks: [checkFileHolder],
  },
  "elasticsearch/HeapPressure": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkHeapUse],
  },
  "elasticsearch/HotNode": { level: "watch", kind: "placement", consequences: [], checks: [checkBusyIndices] },
  "elasticsearch/IndicesBlockedByDisk": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: [checkDiskBlock],
  },
  "elasticsearch/IndicesWithoutReplica": {
    level: "watch",
    kind: "data",
    consequences: ["some-clients-refused on-failure", "data-lost on-failure"],
  },
  "elasticsearch/IndexCreationBlocked": {
    level: "degraded",
    consequences: ["some-clients-refused eventually"],
    checks: "states-its-cause",
  },
  // A numbered name does not prove a rotation, so it is a warning until it is accepted for those patterns.
  "elasticsearch/OldIndicesWriteBlocked": { level: "watch", consequences: [], checks: "states-its-cause" },
  "elasticsearch/IndicesWriteBlocked": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },
  "elasticsearch/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    checks: exitChecks,
  },
  "elasticsearch/MemberNotRead": { level: "unknown", consequences: [] },
  "elasticsearch/NoMaster": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["elasticsearch/NodeStopped", "elasticsearch/NodeHung"],
    checks: noMasterChecks,
  },
  "elasticsearch/NodeExcluded": { level: "watch", kind: "placement", consequences: [] },
  "elasticsearch/NodeHung": {
    level: "degraded",
    kind: "unresponsive",
    consequences: ["replication-stops now"],
    explains: effectsOfLostNode,
  },
  "elasticsearch/NodeLeft": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    explains: effectsOfLostNode,
    checks: [processCheck, checkLogs({ failure: /lang\.OutOfMemoryError|too many open files/i })],
  },
  "elasticsearch/NodeOutsideCluster": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    explains: effectsOfLostNode,
    checks: joinChecks,
  },
  "elasticsearch/NodePartlyRead": { level: "unknown", consequences: [] },
  "elasticsearch/NodeStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    explains: effectsOfLostNode,
    checks: exitChecks,
  },
  "elasticsearch/PrimariesUnassigned": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    checks: [checkAllocation("primary")],
  },
  "elasticsearch/ReplicasUnassigned": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect", "run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkAllocation("replica")],
  },
  "elasticsearch/ScrollsNearLimit": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkScrollHolders],
  },
  "elasticsearch/ShardLimitNear": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkShardHolders],
  },
  "elasticsearch/ShardsRecovering": {
    level: "watch",
    kind: "data",
    traits: ["run-effect"],
    consequences: [],
    checks: "states-its-cause",
  },
  "elasticsearch/ShardsUneven": { level: "watch", kind: "placement", consequences: [], checks: [checkRebalancing] },
  "elasticsearch/StateNotRecovered": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["elasticsearch/NodePartlyRead"],
    checks: "states-its-cause",
  },
  "elasticsearch/TasksPending": {
    level: "degraded",
    consequences: ["some-clients-refused eventually"],
    checks: [checkPendingTasks],
  },
  "elasticsearch/TooFewVoters": { level: "watch", consequences: ["clients-refused on-failure"] },
  "elasticsearch/TwoMasters": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    explains: ["elasticsearch/NodeOutsideCluster"],
    checks: "states-its-cause",
  },
  "elasticsearch/VotersExcluded": {
    level: "watch",
    traits: ["maintenance-step", "run-effect"],
    consequences: [],
    checks: "states-its-cause",
  },
  "elasticsearch/WorkRejected": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkBusyIndices],
  },
  "elasticsearch/WritesAwaitCopies": {
    level: "critical",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },

  // What differs here for the shared and the common findings.
  "assess/RequestsFailing": { checks: [checkUnindexedWrites] },
  "assess/RequestsSlow": { checks: [checkBusyIndices] },
};

export const findings = declareFindings<SearchSnapshot>("elasticsearch", own);
