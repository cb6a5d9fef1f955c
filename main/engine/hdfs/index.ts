import { createConditionEvaluator } from "../api/recovery";
import { defineEngine } from "../api/engine";
import { hadoopMessages } from "../shared/hadoop/messages";
import { withSharedMessages } from "../shared/messages";
import { assessHdfsBalance, listHdfsMoves } from "./balance";
import { assessHdfsConsistency } from "./consistency";
import { hdfsDiscovery } from "./discovery";
import { buildHdfsDiagram } from "./drawing";
import { hdfsHealthRules } from "./health";
import { hdfsLogs } from "./logs";
import { listHdfsMembers } from "./members";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { hdfsPreflight } from "./preflight";
import { createHdfsProbes } from "./probes";
import { addKerberosCheck } from "./recovery/admin";
import { startBalancer, stopBalancer } from "./recovery/balancer";
import { bootstrapStandby } from "./recovery/bootstrap";
import { forceActive, makeActive } from "./recovery/manual-failover";
import { checkFiles } from "./recovery/check-files";
import { hdfsEvaluators } from "./recovery/conditions";
import { decommissionDataNode, recommissionDataNode } from "./recovery/decommission";
import { startDiskBalancer, stopDiskBalancer } from "./recovery/disk-balancer";
import { failover } from "./recovery/failover";
import { limitInFederation } from "./recovery/federation";
import { reformatJournalNode, rollEdits } from "./recovery/journals";
import { refreshNodes } from "./recovery/refresh-nodes";
import { restartDaemon } from "./recovery/restart";
import { restartDataNodes, rollingRestart } from "./recovery/rolling-restart";
import { leaveSafeMode } from "./recovery/safe-mode";
import { saveNamespace } from "./recovery/save-namespace";
import { takeOver } from "./recovery/take-over";
import { hdfsSettings } from "./settings";
import { buildHdfsSnapshot } from "./snapshot";
import { assessHdfsFailureImpact } from "./failure-impact";
import { assessHdfsTolerance } from "./tolerance";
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
  probes: createHdfsProbes,
  snapshot: buildHdfsSnapshot,
  members: listHdfsMembers,
  drawing: buildHdfsDiagram,
  health: hdfsHealthRules,
  balance: assessHdfsBalance,
  moves: listHdfsMoves,
  consistency: assessHdfsConsistency,
  tolerance: assessHdfsTolerance,
  ifGone: assessHdfsFailureImpact,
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
    reformatJournalNode,
    decommissionDataNode,
    recommissionDataNode,
    refreshNodes,
    startBalancer,
    stopBalancer,
    startDiskBalancer,
    stopDiskBalancer,
    checkFiles,
  ]
    .map(limitInFederation)
    .map(addKerberosCheck),
  preflight: hdfsPreflight,
  judge: createConditionEvaluator(hdfsEvaluators),
});
