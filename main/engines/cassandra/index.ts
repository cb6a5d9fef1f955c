import { createConditionEvaluator } from "../api/recovery";
import { defineEngine } from "../api/engine";
import { mergeWithSharedMessages } from "../shared/messages";
import { listCassandraActivity } from "./activity/record";
import { listCassandraLimits } from "./activity/limits";
import { cassandraCanary } from "./clients/canary";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import { assessCassandraBalance } from "./views/balance";
import { assessCassandraConsistency } from "./views/consistency";
import { cassandraDiagnostics } from "./health/diagnostics";
import { cassandraDiscovery } from "./discovery";
import { buildCassandraDiagram } from "./views/drawing";
import { cassandraLogs } from "./health/logs";
import { readCassandraLoad } from "./activity/load";
import { listCassandraMembers } from "./views/members";
import { addressCheckMessages, withAddressCheck } from "../shared/advertised-addresses/with-address-check";
import { cassandraAddressCheck } from "./clients/own-addresses";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { cassandraPreflight } from "./recovery/preflight";
import { createCassandraProbes } from "./reading/probes";
import { cassandraComparison } from "./verify";
import { startCluster } from "./recovery/start-cluster";
import { nodetoolCleanupAction } from "./recovery/clean-up";
import { decommissionNode } from "./recovery/decommission";
import { killHungNode } from "./recovery/kill-hung";
import { cassandraEvaluators } from "./recovery/conditions";
import { removeNode } from "./recovery/remove-node";
import { repairKeyspace } from "./recovery/repair";
import { replaceNode } from "./recovery/replace-node";
import { restartNode } from "./recovery/restart";
import { rollingRestart, rollingRestartByRack } from "./recovery/rolling-restart";
import { cassandraSettings } from "./settings";
import { buildCassandraSnapshot } from "./snapshot";
import { assessCassandraFailureImpact } from "./model/failure-impact";
import { assessCassandraTolerance } from "./model/tolerance";
import { cassandraVersions } from "./reading/versions";
import { cassandraSafety } from "./recovery/safety";
import { traits } from "./traits";
import { inspectCassandraReboot } from "./model/reboot";
import { describeCqlsh } from "./clients/program";
import { keyMetrics } from "./views/metrics";

const messages = mergeWithSharedMessages("cassandra", { en, "zh-CN": zhCN }, addressCheckMessages);

/**
 * The engine for Cassandra 3.11 to 5.0. It reads each node's system and virtual tables, and uses JMX for values that
 * those tables lack.
 */
export const cassandra = defineEngine(
  withAddressCheck(cassandraAddressCheck, {
    id: "cassandra",
    settings: cassandraSettings,
    messages,
    traits,
    discovery: cassandraDiscovery,
    reading: { probes: createCassandraProbes, snapshot: buildCassandraSnapshot, versions: cassandraVersions },
    model: {
      tolerance: assessCassandraTolerance,
      failureImpact: assessCassandraFailureImpact,
      inspectReboot: inspectCassandraReboot,
    },
    views: {
      members: listCassandraMembers,
      keyMetrics,
      drawing: buildCassandraDiagram,
      balance: assessCassandraBalance,
      consistency: assessCassandraConsistency,
    },
    health: { findings, totals, diagnostics: cassandraDiagnostics, logs: cassandraLogs },
    recovery: {
      actions: [
        startCluster,
        restartNode,
        killHungNode,
        rollingRestart,
        rollingRestartByRack,
        repairKeyspace,
        replaceNode,
        removeNode,
        decommissionNode,
        nodetoolCleanupAction,
      ],
      evaluateCondition: createConditionEvaluator(cassandraEvaluators),
      safety: cassandraSafety,
      preflight: cassandraPreflight,
    },
    clients: { canary: cassandraCanary, describeProgram: describeCqlsh },
    activity: { describeServers: listCassandraActivity, limits: listCassandraLimits, readLoad: readCassandraLoad },
    backups: { tools: ["medusa"] },
    verify: cassandraComparison,
  }),
);
