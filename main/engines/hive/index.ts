import { findings } from "./health/findings";
import { totals } from "./health/totals";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { defineEngine } from "../api/engine";
import { createConditionEvaluator } from "../api/recovery";
import { groupDaemonsByKind } from "../shared/daemons/daemon-groups";
import { daemonMessages } from "../shared/daemons/messages";
import { mergeWithSharedMessages } from "../shared/messages";
import { listHivePorts } from "./clients/ports";
import { hiveDiagnostics } from "./health/diagnostics";
import { hiveDiscovery } from "./discovery";
import { hiveComparison } from "./verify";
import { hiveLogs } from "./health/logs";
import { createHiveProbes, getValue } from "./reading/probes";
import { hiveEvaluators, restartDaemon, rollingRestart, startCluster, stopCluster } from "./recovery";
import { hiveSafetyFacts } from "./recovery/safety";
import { hiveSettings, listHiveDependencies, serviceNames } from "./settings";
import { buildHiveSnapshot } from "./snapshot";
import { assessHiveFailureImpact, assessHiveTolerance } from "./model/tolerance";
import { assessHiveBalance } from "./views/balance";
import { assessHiveConsistency } from "./views/consistency";
import { listHiveMembers } from "./views/members";
import { traits } from "./traits";
import { describeBeeline } from "./clients/program";
import { keyMetrics } from "./views/metrics";

/** The engine for Apache Hive's metastore and HiveServer2. */
export const hive = defineEngine({
  id: "hive",
  settings: hiveSettings,
  messages: mergeWithSharedMessages("hive", { en, "zh-CN": zhCN }, daemonMessages),
  traits,
  discovery: hiveDiscovery,
  reading: {
    probes: createHiveProbes,
    snapshot: buildHiveSnapshot,
    remember: ({ memory }) => memory,
    versions: {
      products: { Hive: { reads: ["2.3", "4"], recovers: ["2.3", "4"] } },
      reported: ({ daemons }) =>
        daemons.flatMap(({ member, readings, answer }) => {
          const version = getValue(readings.request)?.version;
          return version == null ? [] : [{ member, product: "Hive", version, evidence: answer.evidence.id }];
        }),
      // Every recovery only stops and starts processes.
      isVersionIndependent: () => true,
    },
  },
  model: { tolerance: assessHiveTolerance, failureImpact: assessHiveFailureImpact },
  views: {
    members: listHiveMembers,
    keyMetrics,
    drawing: ({ daemons }) => ({
      figures: ["hive/figure.responseTime", "hive/figure.connections"],
      parts: groupDaemonsByKind(serviceNames, daemons).filter((part) => part.members.length > 0),
    }),
    balance: assessHiveBalance,
    consistency: assessHiveConsistency,
  },
  health: { findings, totals, diagnostics: hiveDiagnostics, logs: hiveLogs, dismissalSetting: "dismissedFindings" },
  recovery: {
    actions: [startCluster, restartDaemon, rollingRestart, stopCluster],
    evaluateCondition: createConditionEvaluator(hiveEvaluators),
    safety: hiveSafetyFacts,
    preflight: { routine: [rollingRestart.action] },
  },
  clients: { listEndpoints: listHivePorts, describeProgram: describeBeeline },
  platform: { startRank: 70, dependencies: listHiveDependencies },
  verify: hiveComparison,
});
