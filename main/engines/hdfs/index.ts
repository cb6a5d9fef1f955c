import { createConditionEvaluator } from "../api/recovery";
import { defineEngine } from "../api/engine";
import { compareBackupsWithCounter } from "../api/backups";
import { hadoopMessages } from "../shared/hadoop/messages";
import { listLinksToActiveMaster } from "../shared/hadoop/peer-links";
import { mergeWithSharedMessages } from "../shared/messages";
import { addressCheckMessages, withAddressCheck } from "../shared/advertised-addresses/with-address-check";
import { daemonMessages } from "../shared/daemons/messages";
import { listHdfsActivity } from "./activity/record";
import { listHdfsLimits } from "./activity/limits";
import { hdfsCanary } from "./clients/canary";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import { assessHdfsBalance, listRunningHdfsBalancerJobs } from "./views/balance";
import { assessHdfsConsistency } from "./views/consistency";
import { listNameNodePorts } from "./clients/ports";
import { hdfsDiagnostics } from "./health/diagnostics";
import { hdfsDiscovery } from "./discovery";
import { buildHdfsDiagram } from "./views/drawing";
import { hdfsLogs } from "./health/logs";
import { listHdfsMembers } from "./views/members";
import { hdfsAddressCheck } from "./clients/own-addresses";
import { hdfsPreflight } from "./recovery/preflight";
import { createHdfsProbes } from "./reading/probes";
import { addKerberosTicketCheck } from "./recovery/admin";
import { adoptDataNodes } from "./recovery/adopt-datanodes";
import { startBalancer, stopBalancer } from "./recovery/balancer";
import { bootstrapStandby } from "./recovery/bootstrap";
import { forceNameNodeActive, makeNameNodeActive } from "./recovery/manual-failover";
import { runHdfsFsck } from "./recovery/check-files";
import { hdfsComparison } from "./verify";
import { hdfsEvaluators } from "./recovery/conditions";
import { decommissionDataNode, recommissionDataNode } from "./recovery/decommission";
import { startDiskBalancer, stopDiskBalancer } from "./recovery/disk-balancer";
import { failover } from "./recovery/failover";
import { blockUnsafeFederatedRecovery } from "./recovery/federation";
import { reformatJournalNode, rollEdits } from "./recovery/journals";
import { refreshNodes } from "./recovery/refresh-nodes";
import { restartDaemon } from "./recovery/restart";
import { restartDataNodes, rollingRestart } from "./recovery/rolling-restart";
import { leaveSafeMode } from "./recovery/safe-mode";
import { saveNamespace } from "./recovery/save-namespace";
import { promoteStandbyWithoutFencing } from "./recovery/take-over";
import { startCluster } from "./recovery/start-cluster";
import { stopCluster } from "./recovery/stop-cluster";
import { hdfsSettings } from "./settings";
import { buildHdfsSnapshot, findActiveNameNode, getActiveNameNodeStatus } from "./snapshot";
import { assessHdfsFailureImpact } from "./model/failure-impact";
import { assessHdfsFaultTolerance } from "./model/tolerance";
import { hdfsVersions } from "./reading/versions";
import { getNameNodeGroup } from "./recovery/safety/candidates";
import { hdfsFileChecks } from "./recovery/safety/start-files";
import { describeHdfsStart } from "./recovery/safety/start";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { describeOutage } from "./model/lost-name-node";
import { traits } from "./traits";
import { inspectHdfsReboot } from "./model/reboot";
import { keyMetrics } from "./views/metrics";

const messages = mergeWithSharedMessages(
  "hdfs",
  { en, "zh-CN": zhCN },
  daemonMessages,
  hadoopMessages,
  addressCheckMessages,
);

/**
 * The engine for HDFS with or without high availability. It monitors the daemons over JMX and Hadoop RPC, without
 * starting a JVM.
 */
export const hdfs = defineEngine(
  withAddressCheck(hdfsAddressCheck, {
    id: "hdfs",
    settings: hdfsSettings,
    messages,
    traits,
    discovery: hdfsDiscovery,
    reading: {
      probes: createHdfsProbes,
      snapshot: buildHdfsSnapshot,
      remember: ({ counters, events }) => ({ value: { counters, events }, digest: "" }),
      versions: hdfsVersions,
    },
    model: {
      tolerance: assessHdfsFaultTolerance,
      failureImpact: assessHdfsFailureImpact,
      peerLinks: ({ nameNodes, dataNodes }) => listLinksToActiveMaster(nameNodes, dataNodes),
      inspectReboot: inspectHdfsReboot,
    },
    views: {
      members: listHdfsMembers,
      keyMetrics,
      drawing: buildHdfsDiagram,
      balance: assessHdfsBalance,
      moves: listRunningHdfsBalancerJobs,
      consistency: assessHdfsConsistency,
    },
    health: { findings, totals, diagnostics: hdfsDiagnostics, logs: hdfsLogs },
    recovery: {
      actions: [
        startCluster,
        restartDaemon,
        restartDataNodes,
        rollingRestart,
        failover,
        makeNameNodeActive,
        forceNameNodeActive,
        promoteStandbyWithoutFencing,
        leaveSafeMode,
        saveNamespace,
        rollEdits,
        bootstrapStandby,
        reformatJournalNode,
        adoptDataNodes,
        decommissionDataNode,
        recommissionDataNode,
        refreshNodes,
        startBalancer,
        stopBalancer,
        startDiskBalancer,
        stopDiskBalancer,
        runHdfsFsck,
        stopCluster,
      ]
        .map(blockUnsafeFederatedRecovery)
        .map(hdfsFileChecks.addToRecovery)
        .map(addKerberosTicketCheck),
      evaluateCondition: createConditionEvaluator(hdfsEvaluators),
      safety: {
        listTakeoverGroups: (snapshot) => [getNameNodeGroup(snapshot)],
        // A snapshot is a single edit, and writers continue with other DataNodes or the other NameNode.
        readWorkInFlight: () => [],
        describeOutage,
        describeStart: describeHdfsStart,
        listStartChecks: hdfsFileChecks.listStartChecks,
      },
      preflight: hdfsPreflight,
    },
    clients: { listEndpoints: listNameNodePorts, canary: hdfsCanary },
    activity: { describeServers: listHdfsActivity, limits: listHdfsLimits },
    platform: {
      startRank: 30,
      dependencies: ({ settings: { zooKeepers } }) => (zooKeepers === "" ? {} : { zookeeper: zooKeepers }),
      // ZooKeeper only elects the active NameNode.
      survivesWithout: (snapshot, _service, ended) => !ended.has(findActiveNameNode(snapshot)?.member ?? ""),
      aliases: ({ settings: { nameservice } }) => (nameservice === "" ? [] : [nameservice]),
    },
    backups: {
      tools: ["hdfs-image"],
      describe: (snapshot) => compareBackupsWithCounter(getActiveNameNodeStatus(snapshot)?.transaction),
    },
    verify: hdfsComparison,
  }),
);
