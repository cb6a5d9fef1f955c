import { declareConsequences, type FindingConsequences } from "../api/consequences";
import { daemonConsequences } from "../shared/daemons/consequences";
import type messages from "./messages.en.json";

const own: FindingConsequences<keyof typeof messages> = {
  "spark/ApplicationDoesNotFit": ["some-clients-refused now"],
  "spark/ApplicationStalled": ["some-clients-refused now"],
  "spark/ApplicationWaits": ["some-clients-refused now"],
  "spark/ApplicationsFailed": ["work-ended now"],
  "spark/ConfigurationInvalid": ["start-fails on-restart"],
  "spark/DaemonStopped": [],
  "spark/DirectoryFilling": ["some-clients-refused eventually"],
  "spark/DriverWithoutApplication": [],
  "spark/DriversNotRead": [],
  "spark/EventsDropped": [],
  "spark/ExecutorsFailing": ["some-clients-refused now"],
  "spark/ExecutorsLost": ["work-ended now"],
  "spark/ExecutorsOrphaned": [],
  "spark/ExecutorsOutOfMemory": ["work-ended now"],
  "spark/FetchFailures": ["work-ended eventually"],
  "spark/GarbageCollectionHigh": [],
  "spark/HistoryEmpty": [],
  "spark/HistoryIncomplete": [],
  "spark/JobsFailing": ["work-ended now"],
  "spark/MasterStuckInRecovery": ["clients-refused now"],
  "spark/NoActiveMaster": ["clients-refused now"],
  "spark/NoResourceManager": ["clients-refused now"],
  "spark/NoWorker": ["clients-refused now"],
  "spark/NoZooKeeper": { usually: ["clients-refused eventually"], ifCritical: ["clients-refused now"] },
  "spark/RecoveryNotConfigured": ["work-ended on-restart"],
  "spark/StageNotAdvancing": [],
  "spark/StageSkewed": [],
  "spark/StreamFallsBehind": [],
  "spark/StreamStalled": ["some-clients-refused now"],
  "spark/TwoActiveMasters": ["some-clients-refused now"],
  "spark/WorkerDecommissioned": [],
  "spark/WorkerHeartbeatOld": [],
  "spark/WorkerLacksMaster": ["start-fails on-leader-change"],
  "spark/WorkerMiscounted": [],
  "spark/WorkerNotRegistered": [],
};

export const consequences = declareConsequences("spark", own, daemonConsequences);
