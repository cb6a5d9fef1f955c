import { checkBy, defineEngine } from "../engine";
import { hadoopMessages } from "../shared/hadoop/messages";
import { withSharedMessages } from "../shared/messages";
import { hdfsBalance } from "./balance";
import { hdfsConsistency } from "./consistency";
import { hdfsDiscovery } from "./discovery";
import { hdfsDrawing } from "./drawing";
import { hdfsHealth } from "./health";
import { hdfsLogs } from "./logs";
import { hdfsMembers } from "./members";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { hdfsPreflight } from "./preflight";
import { hdfsProbes } from "./probes";
import { ticketsFirst } from "./recovery/admin";
import { startBalancer, stopBalancer } from "./recovery/balancer";
import { bootstrapStandby } from "./recovery/bootstrap";
import { forceActive, makeActive } from "./recovery/by-hand";
import { checkFiles } from "./recovery/check-files";
import { hdfsJudges } from "./recovery/conditions";
import { emptyDataNode, returnDataNode } from "./recovery/decommission";
import { startDiskBalancer, stopDiskBalancer } from "./recovery/disk-balancer";
import { failover } from "./recovery/failover";
import { limitInFederation } from "./recovery/federation";
import { renewJournal, rollEdits } from "./recovery/journals";
import { refreshNodes } from "./recovery/refresh-nodes";
import { restartDaemon } from "./recovery/restart";
import { restartDataNodes, rollingRestart } from "./recovery/rolling-restart";
import { leaveSafeMode } from "./recovery/safe-mode";
import { saveNamespace } from "./recovery/save-namespace";
import { takeOver } from "./recovery/take-over";
import { hdfsSettings } from "./settings";
import { snapshotHdfs } from "./snapshot";
import { hdfsIfGone } from "./if-gone";
import { hdfsTolerance } from "./tolerance";
import { hdfsVersions } from "./versions";

/**
 * The engine for HDFS with or without high availability. It monitors the daemons over JMX and Hadoop RPC, without
 * starting a JVM.
 */
export const hdfs = defineEngine({
  id: "hdfs",
  settings: hdfsSettings,
  messages: withSharedMessages("hdfs", { en, "zh-CN": zhCN }, hadoopMessages),
  discovery: hdfsDiscovery,
  versions: hdfsVersions,
  probes: hdfsProbes,
  snapshot: snapshotHdfs,
  members: hdfsMembers,
  drawing: hdfsDrawing,
  health: hdfsHealth,
  balance: hdfsBalance,
  consistency: hdfsConsistency,
  tolerance: hdfsTolerance,
  ifGone: hdfsIfGone,
  logs: hdfsLogs,
  recoveries: [
    restartDaemon,
    restartDataNodes,
    rollingRestart,
    failover,
    makeActive,
    forceActive,
    takeOver,
    leaveSafeMode,
    saveNamespace,
    rollEdits,
    bootstrapStandby,
    renewJournal,
    emptyDataNode,
    returnDataNode,
    refreshNodes,
    startBalancer,
    stopBalancer,
    startDiskBalancer,
    stopDiskBalancer,
    checkFiles,
  ]
    .map(limitInFederation)
    .map(ticketsFirst),
  preflight: hdfsPreflight,
  judge: checkBy(hdfsJudges),
});
