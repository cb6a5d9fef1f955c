import { findings } from "./health/findings";
import { totals } from "./health/totals";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { defineEngine } from "../api/engine";
import { createConditionEvaluator } from "../api/recovery";
import { groupDaemonsByKind } from "../shared/daemons/daemon-groups";
import { daemonMessages } from "../shared/daemons/messages";
import { mergeWithSharedMessages } from "../shared/messages";
import { listMasterPorts } from "./clients/ports";
import { sparkDiagnostics } from "./health/diagnostics";
import { sparkDiscovery } from "./discovery";
import { sparkComparison } from "./verify";
import { findHistoryArchive } from "./jobs/history";
import { findSparkJobSource } from "./jobs/source";
import { sparkLogs } from "./health/logs";
import { createSparkProbes } from "./reading/probes";
import { sparkEvaluators } from "./recovery/conditions";
import { decommissionWorker } from "./recovery/decommission";
import { killApplication } from "./recovery/kill-application";
import { failoverMaster, restartDaemon, rollingRestart } from "./recovery/restart";
import { startCluster, stopCluster } from "./recovery/whole-cluster";
import { sparkSafetyFacts } from "./recovery/safety";
import { getMemberKind, listSparkDependencies, serviceNames, sparkSettings } from "./settings";
import { buildSparkSnapshot } from "./snapshot";
import { assessSparkBalance } from "./views/balance";
import { assessSparkConsistency } from "./views/consistency";
import { listSparkMembers } from "./views/members";
import { assessSparkFailureImpact, assessSparkTolerance } from "./model/redundancy";
import { traits } from "./traits";
import { keyMetrics } from "./views/metrics";

const messages = mergeWithSharedMessages("spark", { en, "zh-CN": zhCN }, daemonMessages);

/** The engine for Apache Spark: standalone clusters, applications on YARN and the history server. */
export const spark = defineEngine({
  id: "spark",
  settings: sparkSettings,
  messages,
  traits,
  discovery: sparkDiscovery,
  reading: {
    probes: createSparkProbes,
    snapshot: buildSparkSnapshot,
    remember: ({ memory }) => memory,
    versions: {
      products: { Spark: { reads: ["2.4", "4"], recovers: ["2.4", "4"] } },
      reported: ({ daemons }) =>
        daemons.flatMap(({ member, version, answer }) =>
          version === null ? [] : [{ member, product: "Spark", version, evidence: answer.evidence.id }],
        ),
      isVersionIndependent: (action) =>
        [restartDaemon, killApplication, stopCluster].some((one) => one.action === action),
    },
  },
  model: { tolerance: assessSparkTolerance, failureImpact: assessSparkFailureImpact },
  views: {
    members: listSparkMembers,
    keyMetrics,
    drawing: ({ members }) => ({
      figures: ["spark/figure.running", "spark/figure.usedCores"],
      parts: groupDaemonsByKind(serviceNames, members).filter((part) => part.members.length > 0),
    }),
    balance: assessSparkBalance,
    consistency: assessSparkConsistency,
  },
  health: { findings, totals, diagnostics: sparkDiagnostics, logs: sparkLogs },
  recovery: {
    actions: [
      startCluster,
      restartDaemon,
      failoverMaster,
      rollingRestart,
      decommissionWorker,
      killApplication,
      stopCluster,
    ],
    evaluateCondition: createConditionEvaluator(sparkEvaluators),
    safety: sparkSafetyFacts,
    preflight: {
      // It includes every restart, and the failover if there is a standby.
      routine: [rollingRestart.action],
      roleBlockers: ["spark/not-standalone"],
    },
  },
  clients: { listEndpoints: listMasterPorts },
  platform: { startRank: 80, dependencies: listSparkDependencies },
  jobs: {
    findSource: findSparkJobSource,
    findArchive: findHistoryArchive,
    sharesRuns: (memberConfig) => getMemberKind(memberConfig) === "yarn",
  },
  verify: sparkComparison,
});
