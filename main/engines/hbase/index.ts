import { listHbaseActivity } from "./activity/record";
import { listHbaseEndpoints } from "./clients/ports";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { defineEngine } from "../api/engine";
import { createConditionEvaluator } from "../api/recovery";
import { groupDaemonsByKind } from "../shared/daemons/daemon-groups";
import { daemonMessages } from "../shared/daemons/messages";
import { mergeWithSharedMessages } from "../shared/messages";
import { hbaseDiagnostics } from "./health/diagnostics";
import { hbaseDiscovery } from "./discovery";
import { hbaseComparison } from "./verify";
import { assessHbaseFailureImpact } from "./model/failure-impact";
import { hbaseLogs } from "./health/logs";
import { createHbaseProbes } from "./reading/probes";
import { hbaseEvaluators } from "./recovery/conditions";
import { assignRegions, recoverUnknownServers, returnServer, runBalancer } from "./recovery/regions";
import { failoverMaster, restartDaemon, rollingRestart } from "./recovery/restart";
import { startCluster, stopCluster } from "./recovery/whole-cluster";
import { hbaseSafetyFacts } from "./recovery/safety";
import { hbaseSettings, listHbaseDependencies, serviceNames } from "./settings";
import { buildHbaseSnapshot, findDaemon } from "./snapshot";
import { assessHbaseTolerance } from "./model/tolerance";
import { traits } from "./traits";
import { assessHbaseBalance } from "./views/balance";
import { assessHbaseConsistency } from "./views/consistency";
import { listHbaseMembers } from "./views/members";
import { describeHbaseShell } from "./clients/program";
import { keyMetrics } from "./views/metrics";

/** The engine for Apache HBase in distributed mode. */
export const hbase = defineEngine({
  id: "hbase",
  settings: hbaseSettings,
  messages: mergeWithSharedMessages("hbase", { en, "zh-CN": zhCN }, daemonMessages),
  traits,
  discovery: hbaseDiscovery,
  reading: {
    probes: createHbaseProbes,
    snapshot: buildHbaseSnapshot,
    remember: ({ memory }) => memory,
    versions: {
      products: { HBase: { reads: ["2.2", "2.6"], recovers: ["2.2", "2.6"] } },
      reported: ({ leader, starting }) => {
        const { member = "", readings } = leader ?? starting?.master ?? {};
        const status = readings?.status;
        return status?.kind === "value"
          ? [{ member, product: "HBase", version: status.value.version, evidence: status.evidence.id }]
          : [];
      },
      // Only the active Master tells the version, so a daemon that is down must be startable without it.
      isVersionIndependent: (action, target, snapshot) =>
        action === restartDaemon.action
          ? ["stopped", "hung"].includes(findDaemon(snapshot, target)?.memberState.kind ?? "")
          : [startCluster, stopCluster].some((one) => one.action === action),
    },
  },
  model: { tolerance: assessHbaseTolerance, failureImpact: assessHbaseFailureImpact },
  views: {
    members: listHbaseMembers,
    keyMetrics,
    drawing: ({ daemons }) => ({
      figures: ["hbase/figure.regions"],
      parts: groupDaemonsByKind(serviceNames, daemons).filter((part) => part.members.length > 0),
    }),
    balance: assessHbaseBalance,
    consistency: assessHbaseConsistency,
  },
  health: { findings, totals, diagnostics: hbaseDiagnostics, logs: hbaseLogs },
  recovery: {
    actions: [
      startCluster,
      restartDaemon,
      failoverMaster,
      rollingRestart,
      runBalancer,
      returnServer,
      assignRegions,
      recoverUnknownServers,
      stopCluster,
    ],
    evaluateCondition: createConditionEvaluator(hbaseEvaluators),
    safety: hbaseSafetyFacts,
    // It includes every restart, and the failover if there is a backup Master.
    preflight: { routine: [rollingRestart.action] },
  },
  clients: { listEndpoints: listHbaseEndpoints, describeProgram: describeHbaseShell },
  activity: { describeServers: listHbaseActivity },
  platform: { startRank: 60, dependencies: listHbaseDependencies },
  verify: hbaseComparison,
});
