import { createConditionEvaluator } from "../api/recovery";
import { defineEngine } from "../api/engine";
import { createKerberosPreconditionWrapper } from "../shared/hadoop/command-line";
import { hadoopMessages } from "../shared/hadoop/messages";
import { mergeWithSharedMessages } from "../shared/messages";
import { addressCheckMessages, withAddressCheck } from "../shared/advertised-addresses/with-address-check";
import { daemonMessages } from "../shared/daemons/messages";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import { assessYarnBalance } from "./views/balance";
import { assessYarnConsistency } from "./views/consistency";
import { listResourceManagerPorts } from "./clients/ports";
import { yarnDiagnostics } from "./health/diagnostics";
import { yarnDiscovery } from "./discovery";
import { buildYarnDiagram } from "./views/drawing";
import { assessYarnFailureImpact } from "./model/failure-impact";
import { findYarnJobSource } from "./jobs";
import { yarnLogs } from "./health/logs";
import { listYarnMembers } from "./views/members";
import { yarnAddressCheck } from "./clients/own-addresses";
import { yarnComparison } from "./verify";
import { createYarnProbes } from "./reading/probes";
import { yarnEvaluators } from "./recovery/conditions";
import { decommissionNodeManager, recommissionNodeManager } from "./recovery/decommission";
import { describeOutage, listYarnPeerLinks } from "./model/outage";
import { takeOver } from "./recovery/take-over";
import { failover } from "./recovery/failover";
import { killApplication } from "./recovery/kill-application";
import { refreshNodes } from "./recovery/refresh-nodes";
import { restartDaemon } from "./recovery/restart";
import { rollingRestart } from "./recovery/rolling-restart";
import { startCluster } from "./recovery/start-cluster";
import { stopCluster } from "./recovery/stop-cluster";
import { yarnSettings } from "./settings";
import { buildYarnSnapshot, usesZooKeeper, type YarnSnapshot } from "./snapshot";
import { assessYarnFaultTolerance } from "./model/tolerance";
import { yarnSupportedVersions } from "./reading/versions";
import { getResourceManagerGroup } from "./recovery/safety/candidates";
import { yarnFileChecks } from "./recovery/safety/start-files";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { traits } from "./traits";
import { keyMetrics } from "./views/metrics";

const messages = mergeWithSharedMessages(
  "yarn",
  { en, "zh-CN": zhCN },
  daemonMessages,
  hadoopMessages,
  addressCheckMessages,
);

const addKerberosCheck = createKerberosPreconditionWrapper(
  "yarn",
  ({ resourceManagers }: YarnSnapshot) => resourceManagers.map(({ memberConfig }) => memberConfig),
  ({ settings }) => ["rmadmin", "-getGroups", settings.account],
);

/**
 * The engine for YARN with one or more ResourceManagers. It monitors the daemons over JMX and REST, without starting a
 * JVM.
 */
export const yarn = defineEngine(
  withAddressCheck(yarnAddressCheck, {
    id: "yarn",
    settings: yarnSettings,
    messages,
    traits,
    discovery: yarnDiscovery,
    reading: {
      probes: createYarnProbes,
      snapshot: buildYarnSnapshot,
      remember: ({ counters }) => ({ value: { counters }, digest: "" }),
      versions: yarnSupportedVersions,
    },
    model: {
      tolerance: assessYarnFaultTolerance,
      failureImpact: assessYarnFailureImpact,
      peerLinks: listYarnPeerLinks,
      inspectReboot: yarnFileChecks.inspectReboot,
    },
    views: {
      members: listYarnMembers,
      keyMetrics,
      drawing: buildYarnDiagram,
      balance: assessYarnBalance,
      consistency: assessYarnConsistency,
    },
    health: { findings, totals, diagnostics: yarnDiagnostics, logs: yarnLogs },
    recovery: {
      actions: [
        startCluster,
        restartDaemon,
        failover,
        takeOver,
        rollingRestart,
        decommissionNodeManager,
        recommissionNodeManager,
        refreshNodes,
        killApplication,
        stopCluster,
      ]
        .map(yarnFileChecks.addToRecovery)
        .map(addKerberosCheck),
      evaluateCondition: createConditionEvaluator(yarnEvaluators),
      safety: {
        listTakeoverGroups: (snapshot) => [getResourceManagerGroup(snapshot)],
        // A NodeManager is restarted only while it is idle, and the stop of the cluster speaks of its applications.
        readWorkInFlight: () => [],
        describeOutage,
        // The applications are in the state store, of which no daemon holds a copy.
        describeStart: () => null,
        listStartChecks: yarnFileChecks.listStartChecks,
      },
      preflight: {
        routine: ["yarn/restart-daemon", "yarn/failover", "yarn/rolling-restart"],
        roleBlockers: ["yarn/is-active"],
      },
    },
    clients: { listEndpoints: listResourceManagerPorts },
    platform: {
      startRank: 40,
      dependencies: () => ({ zookeeper: "", hdfs: "" }),
      survivesWithout: (snapshot, service) => service === "zookeeper" && !usesZooKeeper(snapshot),
    },
    jobs: { findSource: findYarnJobSource },
    verify: yarnComparison,
  }),
);
