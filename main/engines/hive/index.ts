import { findings } from "./findings";
import { totals } from "./totals";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { defineEngine } from "../api/engine";
import { createConditionEvaluator } from "../api/recovery";
import { groupDaemonsByKind } from "../shared/daemons/daemon-groups";
import { daemonMessages } from "../shared/daemons/messages";
import { mergeWithSharedMessages } from "../shared/messages";
import { listHivePorts } from "./client-ports";
import { hiveDiagnostics } from "./diagnostics";
import { hiveDiscovery } from "./discovery";
import { hiveComparison } from "./drift";
import { hiveLogs } from "./logs";
import { createHiveProbes, getValue } from "./probes";
import { hiveEvaluators, restartDaemon, rollingRestart, startCluster, stopCluster } from "./recoveries";
import { hiveSafetyFacts } from "./safety";
import { hiveSettings, listHiveDependencies, serviceNames } from "./settings";
import { buildHiveSnapshot } from "./snapshot";
import { assessHiveFailureImpact, assessHiveTolerance } from "./tolerance";
import { assessHiveBalance } from "./balance";
import { assessHiveConsistency } from "./consistency";
import { listHiveMembers } from "./members";
import { traits } from "./traits";
import { describeBeeline } from "./client-program";
import { keyMetrics } from "./metrics";

/** The engine for Apache Hive's metastore and HiveServer2. */
export const hive = defineEngine({
  id: "hive",
  settings: hiveSettings,
  messages: mergeWithSharedMessages("hive", { en, "zh-CN": zhCN }, daemonMessages),
  traits,
  findings,
  totals,
  startRank: 70,
  discovery: hiveDiscovery,
  keyMetrics,
  probes: createHiveProbes,
  snapshot: buildHiveSnapshot,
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
  remember: ({ memory }) => memory,
  members: listHiveMembers,
  drawing: ({ daemons }) => ({
    figures: ["hive/figure.responseTime", "hive/figure.connections"],
    parts: groupDaemonsByKind(serviceNames, daemons).filter((part) => part.members.length > 0),
  }),
  dependencies: listHiveDependencies,
  dismissalSetting: "dismissedFindings",
  balance: assessHiveBalance,
  consistency: assessHiveConsistency,
  comparison: () => hiveComparison,
  tolerance: assessHiveTolerance,
  failureImpact: assessHiveFailureImpact,
  logs: hiveLogs,
  client: describeBeeline,
  listEndpoints: listHivePorts,
  diagnostics: hiveDiagnostics,
  recoveries: [startCluster, restartDaemon, rollingRestart, stopCluster],
  safety: hiveSafetyFacts,
  preflight: { routine: [rollingRestart.action] },
  evaluateCondition: createConditionEvaluator(hiveEvaluators),
});
