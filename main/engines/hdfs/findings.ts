import type { EngineFindings } from "../api/findings";
import { addressCheckFindings } from "../shared/advertised-addresses/findings";
import { daemonFindings } from "../shared/daemons/findings";
import { declareFindings } from "../shared/findings";
import { hadoopFindings } from "../shared/hadoop/findings";
import { stateUnderSummary } from "../shared/health/hidden-findings";
import { checkHostReachable } from "../shared/investigate/check-host";
import { checkLinks } from "../shared/investigate/check-link";
import { checkLogs } from "../shared/investigate/check-logs";
import {
  checkControllerLogs,
  checkCorruptionReports,
  checkElection,
  checkpointChecks,
  checkStartingMaster,
  exitChecks,
  failedDirectoryChecks,
  handlersBusyChecks,
  journalNodesSkippedChecks,
  listControllerLinks,
  listJournalLinks,
  storageExitChecks,
} from "./diagnostics";
import {
  checkAbsentReplicas,
  checkDataNodeDisk,
  checkLostBlocks,
  checkReplicationFactor,
  checkReservedSpace,
  checkSafeMode,
} from "./diagnostics/blocks";
import { checkClusterIds, checkRegistration, checkReportsToStandby } from "./diagnostics/data-nodes";
import { checkObjectHolder } from "./diagnostics/objects";
import { checkRefusedCalls } from "./diagnostics/refusals";
import type messages from "./messages.en.json";
import type { HdfsSnapshot } from "./snapshot";

const own: EngineFindings<keyof typeof messages, HdfsSnapshot> = {
  "hdfs/BalancerRunning": { level: "watch", consequences: [] },
  "hdfs/BlocksCorrupt": { level: "degraded", kind: "data", consequences: [], checks: [checkCorruptionReports] },
  "hdfs/BlocksMisplaced": { level: "watch", kind: "placement", consequences: ["data-lost on-failure"] },
  "hdfs/BlocksMissing": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now", "data-lost now"],
    checks: [checkAbsentReplicas, checkLostBlocks],
  },
  "hdfs/BlocksUnavailable": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },
  "hdfs/BlocksUnderReplicated": {
    level: "watch",
    kind: "data",
    traits: ["absence-effect", "run-effect"],
    consequences: [],
    checks: [checkAbsentReplicas, checkReplicationFactor],
  },
  "hdfs/CheckpointOld": { level: "watch", consequences: [], checks: checkpointChecks },
  "hdfs/DataPortBlocked": {
    level: "degraded",
    consequences: { usually: ["some-clients-refused now"], ifCritical: ["clients-refused now"] },
    explains: ["hdfs/AdvertisedAddressUnreachable", "access/PortUnreachable"],
    checks: "states-its-cause",
  },
  // The level is low, because the address may belong to a NAT gateway.
  "hdfs/DataNodeAddressOutdated": { level: "watch", consequences: ["some-clients-refused unchecked"] },
  "hdfs/DataNodeDead": {
    level: "degraded",
    kind: "unresponsive",
    consequences: ["replication-stops now"],
    checks: [checkHostReachable, checkRegistration],
  },
  "hdfs/DataNodeEmptying": { level: "watch", traits: ["run-effect"], consequences: [] },
  "hdfs/DataNodeFull": {
    level: "watch",
    kind: "placement",
    consequences: ["some-clients-refused eventually"],
    checks: [checkDataNodeDisk],
  },
  "hdfs/DataNodeInMaintenance": { level: "watch", traits: ["run-effect"], consequences: [] },
  "hdfs/DataNodeNotRegistered": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkRegistration],
  },
  "hdfs/DataNodeOfOtherCluster": {
    level: "degraded",
    kind: "data",
    consequences: ["start-fails now"],
    checks: "states-its-cause",
  },
  "hdfs/DataNodeSilent": {
    level: "watch",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkHostReachable, checkRegistration],
  },
  "hdfs/DataNodeStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    checks: storageExitChecks,
  },
  "hdfs/DirectoryFailed": { level: "degraded", consequences: ["data-lost on-failure"], checks: failedDirectoryChecks },
  "hdfs/DiskBalancerRunning": { level: "watch", consequences: [] },
  "hdfs/EditsPileUp": {
    level: "degraded",
    consequences: ["clients-refused eventually"],
    explains: ["hdfs/CheckpointOld"],
    checks: checkpointChecks,
  },
  "hdfs/FailoverControllerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["clients-refused on-leader-change"],
    checks: exitChecks,
  },
  "hdfs/FencingCannotWork": {
    level: "degraded",
    traits: ["blocks-takeover"],
    consequences: ["clients-refused on-failure"],
    checks: "states-its-cause",
  },
  "hdfs/FencingKeyMissing": {
    level: "degraded",
    traits: ["blocks-takeover"],
    consequences: ["clients-refused on-failure"],
    checks: "states-its-cause",
  },
  "hdfs/FencingKeyNotListed": {
    level: "watch",
    consequences: ["clients-refused on-leader-change"],
    checks: "states-its-cause",
  },
  "hdfs/FencingNeedsHost": { level: "watch", consequences: ["clients-refused on-failure"] },
  "hdfs/HandlersBusy": { level: "watch", consequences: [], checks: handlersBusyChecks },
  "hdfs/HeapShort": { level: "watch", consequences: ["clients-refused eventually"], checks: "states-its-cause" },
  "hdfs/JournalEmpty": {
    level: "degraded",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
  },
  "hdfs/JournalNodeStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    checks: exitChecks,
  },
  "hdfs/JournalNodesSkipped": {
    level: "watch",
    kind: "data",
    traits: ["absence-effect", "run-effect"],
    consequences: ["replication-stops now"],
    checks: journalNodesSkippedChecks,
  },
  "hdfs/JournalQuorumLost": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["hdfs/JournalNodeStopped", "hdfs/NoActiveNameNode"],
    checks: "states-its-cause",
  },
  "hdfs/LastReplicas": {
    level: "degraded",
    kind: "data",
    traits: ["absence-effect"],
    consequences: ["data-lost on-failure"],
    checks: [checkAbsentReplicas, checkReplicationFactor],
  },
  "hdfs/MetadataInTmp": { level: "watch", consequences: ["data-lost on-restart"] },
  "hdfs/NameNodeStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: ["replication-stops now"],
    checks: storageExitChecks,
  },
  "hdfs/NoActiveNameNode": {
    level: "critical",
    traits: ["interruption", "handover"],
    consequences: ["clients-refused now"],
    explains: ["hdfs/NameNodeStopped", "hdfs/NoImage", "hdfs/StandbyNotReady", "hdfs/NoZooKeeper"],
    checks: [checkElection, checkControllerLogs],
  },
  "hdfs/NoDataNode": {
    level: "critical",
    kind: "data",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["hdfs/DataNodeNotRegistered", "hdfs/DataNodeOfOtherCluster", "hdfs/DataNodeStopped"],
    checks: [checkClusterIds, checkRegistration],
  },
  "hdfs/NoFencing": { level: "watch", consequences: [] },
  "hdfs/NoImage": { level: "degraded", consequences: ["start-fails now"], checks: [stateUnderSummary] },
  "hdfs/NoSpaceForBlocks": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: ["hdfs/SpaceShort", "hdfs/DataNodeFull"],
    checks: [checkReservedSpace, checkDataNodeDisk],
  },
  "hdfs/NoZooKeeper": {
    level: "degraded",
    traits: ["blocks-takeover"],
    consequences: ["clients-refused on-failure"],
    checks: [checkLinks(listControllerLinks), checkControllerLogs],
  },
  "hdfs/NobodyTookOver": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["hdfs/NoActiveNameNode"],
    checks: "states-its-cause",
  },
  "hdfs/ObjectLimitReached": { level: "critical", consequences: ["clients-refused now"], checks: [checkObjectHolder] },
  "hdfs/OfAnotherCluster": {
    level: "critical",
    kind: "data",
    consequences: ["replication-stops now"],
    checks: "states-its-cause",
  },
  "hdfs/SafeModeOn": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: [checkSafeMode],
  },
  "hdfs/SecondaryStopped": { level: "degraded", kind: "stopped", consequences: [], checks: exitChecks },
  "hdfs/SpaceShort": {
    level: "watch",
    consequences: ["clients-refused eventually"],
    explains: ["hdfs/DataNodeFull"],
    checks: [checkDataNodeDisk],
  },
  "hdfs/StandbyBehind": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: ["replication-stops now"],
    checks: [checkLinks(listJournalLinks), checkLogs({ failure: /EditLogTailer: (?:Error|Unable|Unknown)/ })],
  },
  "hdfs/StandbyLacksDataNodes": {
    level: "watch",
    traits: ["absence-effect", "run-effect"],
    consequences: ["some-clients-refused on-leader-change"],
    checks: [checkReportsToStandby],
  },
  "hdfs/StandbyNotReady": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: ["clients-refused on-leader-change"],
    checks: [stateUnderSummary],
  },
  "hdfs/TwoActiveNameNodes": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["some-clients-refused now"],
    checks: [checkControllerLogs],
  },
  // Deleting files frees no space until the upgrade is finalized.
  "hdfs/UpgradeNotFinalized": {
    level: "watch",
    consequences: ["clients-refused eventually"],
    explains: ["hdfs/SpaceShort"],
    checks: "states-its-cause",
  },
  "hdfs/VolumeFailed": { level: "degraded", kind: "data", consequences: [], checks: failedDirectoryChecks },
  "hdfs/WritesStalled": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: ["hdfs/DaemonNotRead", "hdfs/DaemonPartlyRead", "hdfs/HandlersBusy"],
    checks: "states-its-cause",
  },
  // It explains a stopped failover controller too, because a controller exits if it cannot re-establish its ZooKeeper session.
  "hdfs/ZooKeeperQuorumLost": {
    level: "degraded",
    traits: ["blocks-takeover"],
    consequences: ["clients-refused on-failure"],
    explains: ["hdfs/NoZooKeeper", "hdfs/FailoverControllerStopped"],
    checks: "states-its-cause",
  },

  // What differs here for the shared and the common findings.
  "hdfs/KeepsRestarting": { checks: storageExitChecks },
  "hdfs/StillStarting": { checks: [checkRegistration, checkStartingMaster] },
  "assess/RequestsFailing": { checks: [checkRefusedCalls] },
  // The exclude files are edited one after the other.
  "safety/SuccessorDiffers": { traits: ["run-effect"] },
};

export const findings = declareFindings<HdfsSnapshot>(
  "hdfs",
  own,
  addressCheckFindings,
  daemonFindings,
  hadoopFindings,
);
