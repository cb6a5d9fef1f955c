import { defineEngine } from "../api/engine";
import { createConditionEvaluator } from "../api/recovery";
import { addressCheckMessages, withAddressCheck } from "../shared/advertised-addresses/with-address-check";
import { mergeWithSharedMessages } from "../shared/messages";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import { assessFlinkBalance } from "./views/balance";
import { assessFlinkConsistency } from "./views/consistency";
import { listFlinkDependencies } from "./platform";
import { listJobManagerPorts } from "./clients/ports";
import { flinkDiagnostics } from "./health/diagnostics";
import { flinkDiscovery } from "./discovery";
import { assessFlinkFailureImpact } from "./model/failure-impact";
import { findFlinkJobSource } from "./jobs";
import { flinkLogs } from "./health/logs";
import { buildFlinkDiagram, listFlinkMembers } from "./views/members";
import en from "./messages.en.json";
import { flinkComparison } from "./verify";
import zhCN from "./messages.zh-CN.json";
import { flinkAddressCheck } from "./clients/own-addresses";
import { createFlinkProbes } from "./reading/probes";
import { flinkEvaluators, flinkPreflight, flinkRecoveries } from "./recovery";
import recoveryEn from "./recovery/messages.en.json";
import recoveryZhCN from "./recovery/messages.zh-CN.json";
import { flinkSettings } from "./settings";
import { buildFlinkSnapshot, rememberFlinkCluster } from "./snapshot";
import { assessFlinkFaultTolerance } from "./model/tolerance";
import { flinkSupportedVersions } from "./reading/versions";
import { getJobManagerGroup } from "./recovery/safety/candidates";
import { listFlinkStartChecks } from "./recovery/safety/configuration";
import { traits } from "./traits";
import { keyMetrics } from "./views/metrics";

const messages = mergeWithSharedMessages(
  "flink",
  { en: { ...en, ...recoveryEn }, "zh-CN": { ...zhCN, ...recoveryZhCN } },
  addressCheckMessages,
);

/** The engine for Apache Flink, standalone and on YARN. It reads the jobs over REST and the leader from ZooKeeper. */
export const flink = defineEngine(
  withAddressCheck(flinkAddressCheck, {
    id: "flink",
    settings: flinkSettings,
    messages,
    traits,
    discovery: flinkDiscovery,
    reading: {
      probes: createFlinkProbes,
      snapshot: buildFlinkSnapshot,
      remember: rememberFlinkCluster,
      versions: flinkSupportedVersions,
    },
    model: { tolerance: assessFlinkFaultTolerance, failureImpact: assessFlinkFailureImpact },
    views: {
      members: listFlinkMembers,
      keyMetrics,
      drawing: buildFlinkDiagram,
      balance: assessFlinkBalance,
      consistency: assessFlinkConsistency,
    },
    health: { findings, totals, diagnostics: flinkDiagnostics, logs: flinkLogs, dismissalSetting: "dismissedJobs" },
    recovery: {
      actions: flinkRecoveries,
      evaluateCondition: createConditionEvaluator(flinkEvaluators),
      safety: {
        listTakeoverGroups: (snapshot) => [getJobManagerGroup(snapshot)],
        // The plans name the jobs themselves, with the checkpoints from which they continue.
        readWorkInFlight: () => [],
        // The jobs and their state are in ZooKeeper and the shared storage, of which no process holds a copy.
        describeStart: () => null,
        listStartChecks: listFlinkStartChecks,
      },
      preflight: flinkPreflight,
    },
    clients: { listEndpoints: listJobManagerPorts },
    platform: { startRank: 90, dependencies: listFlinkDependencies },
    jobs: {
      findSource: findFlinkJobSource,
      // The jobs of a session are not the application that YARN lists.
      sharesRuns: ({ settings }) => settings.kind === "application" && settings.mode !== "session",
    },
    verify: flinkComparison,
  }),
);
