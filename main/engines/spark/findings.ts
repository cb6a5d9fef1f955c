import type { EngineFindings } from "../api/findings";
import { daemonFindings } from "../shared/daemons/findings";
import { declareFindings } from "../shared/findings";
import { checkLinks } from "../shared/investigate/check-link";
import { checkLogs } from "../shared/investigate/check-logs";
import {
  checkFillingDirectory,
  checkLeaderAddress,
  checkMastersRun,
  checkWorkersRun,
  exitChecks,
  listStoreLinks,
  selectMasters,
  workerChecks,
} from "./diagnostics";
import {
  checkExecutorMemory,
  checkExecutorStart,
  checkLostExecutor,
  checkRunningExecutor,
  quoteDriver,
  stateDetail,
} from "./diagnostics/applications";
import type messages from "./messages.en.json";
import type { SparkSnapshot } from "./snapshot";

const own: EngineFindings<keyof typeof messages, SparkSnapshot> = {
  "spark/ApplicationDoesNotFit": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [stateDetail],
  },
  "spark/ApplicationStalled": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkRunningExecutor],
  },
  "spark/ApplicationWaits": {
    level: "degraded",
    traits: ["slowness"],
    consequences: ["some-clients-refused now"],
    checks: [checkExecutorStart, stateDetail],
  },
  "spark/ConfigurationInvalid": { level: "watch", consequences: ["start-fails on-restart"] },
  "spark/DaemonStopped": { level: "degraded", kind: "stopped", consequences: [], checks: exitChecks },
  "spark/DirectoryFilling": {
    level: "watch",
    consequences: ["some-clients-refused eventually"],
    checks: [checkFillingDirectory],
  },
  "spark/DriverWithoutApplication": { level: "watch", consequences: [] },
  "spark/DriversNotRead": { level: "unknown", consequences: [] },
  "spark/EventsDropped": { level: "watch", consequences: [] },
  "spark/ExecutorsFailing": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkExecutorStart],
  },
  "spark/ExecutorsLost": {
    level: "watch",
    traits: ["run-effect"],
    consequences: ["work-ended now"],
    checks: [quoteDriver, checkLostExecutor],
  },
  "spark/ExecutorsOrphaned": { level: "watch", consequences: [] },
  "spark/ExecutorsOutOfMemory": { level: "degraded", consequences: ["work-ended now"], checks: [checkExecutorMemory] },
  "spark/FetchFailures": {
    level: "degraded",
    consequences: ["work-ended eventually"],
    checks: [quoteDriver, checkLostExecutor],
  },
  "spark/GarbageCollectionHigh": { level: "watch", consequences: [] },
  "spark/HistoryEmpty": { level: "watch", consequences: [] },
  "spark/HistoryIncomplete": { level: "watch", consequences: [] },
  "spark/JobsFailing": { level: "watch", consequences: ["work-ended now"], checks: [quoteDriver] },
  "spark/MasterStuckInRecovery": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: ["spark/NoActiveMaster"],
    checks: [checkLogs({ isLoggedOnce: true })],
  },
  "spark/NoActiveMaster": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    checks: [checkMastersRun, checkLogs({ of: selectMasters })],
  },
  "spark/NoResourceManager": {
    level: "critical",
    consequences: ["clients-refused now"],
    explains: ["spark/DaemonNotRead"],
    checks: "states-its-cause",
  },
  "spark/NoWorker": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["spark/ApplicationWaits", "spark/WorkerNotRegistered", "spark/WorkerHeartbeatOld"],
    checks: [checkLeaderAddress, checkWorkersRun],
  },
  "spark/NoZooKeeper": {
    level: "degraded",
    traits: ["whole-cluster"],
    consequences: { usually: ["clients-refused eventually"], ifCritical: ["clients-refused now"] },
    explains: ["spark/NoActiveMaster"],
    checks: [checkLinks(listStoreLinks)],
  },
  "spark/RecoveryNotConfigured": { level: "watch", kind: "data", consequences: ["work-ended on-restart"] },
  "spark/StageNotAdvancing": { level: "watch", consequences: [] },
  "spark/StageSkewed": { level: "watch", kind: "placement", consequences: [] },
  "spark/StreamFallsBehind": { level: "degraded", consequences: [], checks: [checkRunningExecutor] },
  "spark/StreamStalled": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkRunningExecutor],
  },
  "spark/TwoActiveMasters": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["some-clients-refused now"],
    checks: "states-its-cause",
  },
  "spark/WorkerDecommissioned": { level: "watch", traits: ["run-effect"], consequences: [] },
  "spark/WorkerHeartbeatOld": { level: "degraded", traits: ["run-effect"], consequences: [], checks: workerChecks },
  "spark/WorkerLacksMaster": { level: "watch", kind: "data", consequences: ["start-fails on-leader-change"] },
  "spark/WorkerMiscounted": { level: "watch", kind: "data", consequences: [] },
  "spark/WorkerNotRegistered": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: [],
    checks: workerChecks,
  },

  // What differs here for the shared and the common findings.
  "spark/KeepsRestarting": { checks: exitChecks },
};

export const findings = declareFindings<SparkSnapshot>("spark", own, daemonFindings);
