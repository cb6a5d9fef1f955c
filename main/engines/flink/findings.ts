import type { EngineFindings } from "../api/findings";
import { addressCheckFindings } from "../shared/advertised-addresses/findings";
import { declareFindings } from "../shared/findings";
import { checkLinks } from "../shared/investigate/check-link";
import { checkLogs } from "../shared/investigate/check-logs";
import {
  checkCheckpointDisk,
  checkJobManagersRun,
  checkLeaderAddress,
  checkTaskManagerLog,
  exitChecks,
  listElectionLinks,
  listLeaderLinks,
  selectJobManagers,
  selectTaskManagers,
} from "./diagnostics";
import {
  checkCheckpoints,
  checkFailedJob,
  checkLastException,
  checkSlots,
  selectEndpoint,
  withoutRecords,
} from "./diagnostics/jobs";
import type messages from "./messages.en.json";
import type { FlinkSnapshot } from "./model";

const own: EngineFindings<keyof typeof messages, FlinkSnapshot> = {
  "flink/ApplicationEnded": { level: "critical", consequences: ["clients-refused now"], checks: "states-its-cause" },
  "flink/Backpressure": { level: "degraded", consequences: [], checks: "states-its-cause" },
  "flink/CheckpointOverdue": {
    level: "degraded",
    kind: "data",
    consequences: ["work-ended on-failure"],
    checks: [checkCheckpoints],
  },
  "flink/CheckpointStorageLow": {
    level: "watch",
    kind: "data",
    consequences: ["work-ended eventually"],
    checks: [checkCheckpointDisk],
  },
  "flink/CheckpointingOff": { level: "watch", kind: "data", consequences: ["data-lost on-failure"] },
  "flink/CheckpointsFailing": {
    level: "degraded",
    kind: "data",
    consequences: ["work-ended on-failure"],
    checks: [checkCheckpoints],
  },
  "flink/CheckpointsNotRetained": { level: "watch", kind: "data", consequences: ["data-lost on-failure"] },
  "flink/CheckpointsNotShared": { level: "watch", kind: "data", consequences: ["data-lost on-failure"] },
  "flink/CheckpointsRestartJob": {
    level: "degraded",
    kind: "data",
    consequences: ["some-clients-refused now"],
    checks: [checkCheckpoints],
  },
  "flink/CheckpointsSlow": { level: "watch", kind: "data", consequences: ["work-ended eventually"], checks: [] },
  "flink/ClusterPartlyRead": { level: "unknown", consequences: [] },
  "flink/DuplicateApplications": { level: "degraded", kind: "data", consequences: [], checks: "states-its-cause" },
  "flink/DuplicateJobs": { level: "degraded", kind: "data", consequences: [], checks: "states-its-cause" },
  "flink/GarbageCollectionHigh": { level: "degraded", consequences: [], checks: "states-its-cause" },
  "flink/HeapHigh": { level: "watch", consequences: ["work-ended eventually"] },
  "flink/JobCanceled": { level: "watch", consequences: ["work-ended now"] },
  "flink/JobFailed": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now", "work-ended now"],
    checks: [checkFailedJob],
  },
  "flink/JobManagerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: [],
    explains: ["flink/NoStandby"],
    checks: exitChecks,
  },
  "flink/JobNotRunning": {
    level: "critical",
    kind: "start-failure",
    traits: ["interruption", "run-effect"],
    consequences: ["some-clients-refused now"],
    checks: [checkSlots, checkLastException, withoutRecords(checkLogs({ of: selectEndpoint }))],
  },
  "flink/JobPartlyRead": { level: "unknown", consequences: [] },
  "flink/JobScaledDown": { level: "watch", traits: ["run-effect"], consequences: [] },
  "flink/JobVanished": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now", "work-ended now"],
    checks: "states-its-cause",
  },
  // If no JobManager can be read, the jobs may have stopped, so this counts as a possible outage.
  "flink/JobsNotRead": { level: "critical", consequences: [], checks: [] },
  "flink/KeepsRestarting": {
    level: "degraded",
    kind: "start-failure",
    consequences: ["start-fails now"],
    checks: exitChecks,
  },
  "flink/LeaderUnknown": { level: "unknown", consequences: [] },
  "flink/MemberHung": { level: "degraded", kind: "unresponsive", consequences: [], explains: ["flink/NoStandby"] },
  "flink/MemberNotRead": { level: "unknown", consequences: [] },
  "flink/MemberPartlyRead": { level: "unknown", consequences: [] },
  "flink/MetaspaceHigh": { level: "watch", consequences: ["work-ended eventually"] },
  "flink/NoFreeSlots": { level: "watch", traits: ["run-effect"], consequences: ["some-clients-refused on-failure"] },
  "flink/NoHighAvailability": { level: "watch", consequences: ["work-ended on-failure", "work-ended on-restart"] },
  "flink/NoLeader": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: [checkJobManagersRun, withoutRecords(checkLogs({ of: selectJobManagers }))],
  },
  "flink/NoRecords": {
    level: "watch",
    consequences: [],
    checks: [withoutRecords(checkLogs({ of: selectTaskManagers }))],
  },
  "flink/NoStandby": {
    level: "watch",
    traits: ["absence-effect", "run-effect"],
    consequences: ["clients-refused on-failure"],
  },
  "flink/NoTaskManagers": {
    level: "degraded",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: "states-its-cause",
  },
  "flink/RecoveryFilesDamaged": {
    level: "degraded",
    kind: "data",
    consequences: ["clients-refused on-leader-change", "start-fails on-restart"],
    checks: "states-its-cause",
  },
  "flink/RestartLoop": { level: "critical", consequences: ["some-clients-refused now"], checks: [checkLastException] },
  "flink/RestartsOften": { level: "watch", consequences: [], checks: [checkLastException] },
  "flink/SharedClusterId": {
    level: "critical",
    kind: "data",
    consequences: ["clients-refused now", "data-lost eventually"],
    checks: "states-its-cause",
  },
  "flink/SourceLagGrowing": { level: "watch", consequences: ["data-lost eventually"] },
  "flink/StartedWithoutState": {
    level: "degraded",
    kind: "data",
    consequences: ["data-lost now"],
    checks: "states-its-cause",
  },
  "flink/SubtasksSkewed": { level: "watch", kind: "placement", consequences: [] },
  "flink/TaskManagerNotRegistered": {
    level: "degraded",
    traits: ["run-effect"],
    consequences: [],
    checks: [checkLeaderAddress, checkTaskManagerLog, checkLinks(listLeaderLinks)],
  },
  "flink/TaskManagerStopped": {
    level: "degraded",
    kind: "stopped",
    consequences: [],
    explains: ["flink/NoFreeSlots"],
    checks: exitChecks,
  },
  "flink/TooFewAttempts": { level: "watch", consequences: ["clients-refused on-failure"] },
  "flink/WatermarkStalled": { level: "watch", consequences: [] },
  "flink/YarnNotRead": { level: "unknown", consequences: [] },
  "flink/ZooKeeperUnavailable": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: ["flink/NoLeader", "flink/LeaderUnknown", "flink/JobsNotRead"],
    checks: [checkLinks(listElectionLinks)],
  },
};

export const findings = declareFindings<FlinkSnapshot>("flink", own, addressCheckFindings);
