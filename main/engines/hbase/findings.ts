import type { EngineFindings } from "../api/findings";
import { daemonFindings } from "../shared/daemons/findings";
import { declareFindings } from "../shared/findings";
import { selectLeaders } from "../shared/investigate/causes";
import { checkLinks } from "../shared/investigate/check-link";
import { checkLogs } from "../shared/investigate/check-logs";
import {
  checkAllStopped,
  checkElectionWait,
  checkReplayInTime,
  checkSessionWait,
  checkStoreFiles,
  exitChecks,
  hdfsSigns,
  listZooKeeperLinksOfSubject,
  longPauseChecks,
  masterStartingChecks,
  regionChecks,
  regionServerDeadChecks,
  regionServerNotRegisteredChecks,
  replicationBehindChecks,
  selectRunning,
} from "./diagnostics";
import type messages from "./messages.en.json";
import type { HbaseSnapshot } from "./snapshot";

const own: EngineFindings<keyof typeof messages, HbaseSnapshot> = {
  "hbase/BalancerOff": {
    level: "watch",
    kind: "placement",
    traits: ["run-effect"],
    consequences: [],
    explains: ["hbase/RegionsUneven"],
  },
  "hbase/CallsRejected": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkLogs({ signs: hdfsSigns, failure: /responseTooSlow/ })],
  },
  "hbase/CompactionBehind": { level: "watch", consequences: ["some-clients-refused eventually"], checks: [] },
  "hbase/DaemonStopped": { level: "degraded", kind: "stopped", consequences: [], checks: exitChecks },
  "hbase/DeadServerListed": { level: "watch", consequences: [] },
  "hbase/HotRegion": { level: "watch", kind: "placement", consequences: [] },
  "hbase/LongPause": { level: "degraded", consequences: [], checks: longPauseChecks },
  "hbase/MasterStarting": {
    level: "degraded",
    traits: ["interruption", "run-effect"],
    consequences: ["some-clients-refused now"],
    checks: masterStartingChecks,
  },
  "hbase/NoActiveMaster": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["some-clients-refused now"],
    checks: [checkAllStopped("masters"), checkElectionWait, checkLogs({ of: selectRunning("master") })],
  },
  "hbase/NoRegionServer": {
    level: "critical",
    traits: ["interruption"],
    consequences: ["clients-refused now"],
    explains: ["hbase/RegionsRecovering", "hbase/RegionsStuck", "hbase/MasterStarting"],
    checks: [checkAllStopped("servers"), checkLogs({ of: selectRunning("regionserver") })],
  },
  "hbase/NoZooKeeper": {
    level: "critical",
    traits: ["whole-cluster"],
    consequences: ["some-clients-refused now", "clients-refused eventually"],
    explains: ["hbase/NoActiveMaster", "hbase/MasterStarting"],
    checks: [checkLinks(listZooKeeperLinksOfSubject)],
  },
  "hbase/OldWalsLarge": { level: "watch", consequences: ["clients-refused eventually"] },
  "hbase/PeerDisabled": {
    level: "watch",
    consequences: ["replication-stops now", "clients-refused eventually"],
    explains: ["hbase/OldWalsLarge"],
  },
  "hbase/RegionHoles": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now"],
    checks: [checkLogs({ of: selectLeaders, failure: /CatalogJanitor: .{0,40}hole=/ })],
  },
  "hbase/RegionOverlaps": {
    level: "degraded",
    kind: "data",
    consequences: ["data-lost eventually"],
    checks: [checkLogs({ of: selectLeaders, failure: /CatalogJanitor: .{0,2000}overlap=/ })],
  },
  "hbase/RegionServerDead": { level: "degraded", kind: "other", consequences: [], checks: regionServerDeadChecks },
  "hbase/RegionServerDraining": { level: "watch", traits: ["run-effect"], consequences: [] },
  "hbase/RegionServerNotRegistered": {
    level: "degraded",
    kind: "data",
    traits: ["run-effect"],
    consequences: [],
    checks: regionServerNotRegisteredChecks,
  },
  "hbase/RegionsClosed": { level: "critical", consequences: ["some-clients-refused now"], checks: "states-its-cause" },
  "hbase/RegionsNotChecked": { level: "watch", consequences: [] },
  "hbase/RegionsOnUnknownServers": {
    level: "critical",
    kind: "data",
    consequences: ["some-clients-refused now"],
    explains: ["hbase/MasterStarting"],
    checks: "states-its-cause",
  },
  "hbase/RegionsRecovering": {
    level: "degraded",
    traits: ["absence-effect", "interruption", "run-effect"],
    consequences: ["some-clients-refused now"],
    checks: [checkSessionWait, ...regionChecks, checkReplayInTime],
  },
  "hbase/RegionsStuck": { level: "degraded", consequences: ["some-clients-refused now"], checks: regionChecks },
  "hbase/RegionsUneven": { level: "watch", kind: "placement", traits: ["run-effect"], consequences: [] },
  "hbase/ReplicationBehind": {
    level: "degraded",
    consequences: ["replication-stops now"],
    explains: ["hbase/OldWalsLarge"],
    checks: replicationBehindChecks,
  },
  "hbase/TooManyRegions": { level: "watch", consequences: [] },
  "hbase/TwoActiveMasters": {
    level: "critical",
    kind: "data",
    traits: ["split-brain"],
    consequences: ["data-lost eventually"],
    checks: "states-its-cause",
  },
  "hbase/WritesBlocked": {
    level: "degraded",
    consequences: ["some-clients-refused now"],
    checks: [checkLogs({ signs: hdfsSigns, failure: /Over memstore limit|Blocking updates/ }), checkStoreFiles],
  },

  // What differs here for the shared and the common findings.
  "hbase/KeepsRestarting": { checks: exitChecks },
};

export const findings = declareFindings<HbaseSnapshot>("hbase", own, daemonFindings);
