import { createConditionEvaluator } from "../api/recovery";
import { defineEngine } from "../api/engine";
import { mergeWithSharedMessages } from "../shared/messages";
import { listCassandraActivity } from "./activity";
import { listCassandraLimits } from "./limits";
import { cassandraCanary } from "./canary";
import { findings } from "./findings";
import { totals } from "./totals";
import { assessCassandraBalance } from "./views/balance";
import { assessCassandraConsistency } from "./views/consistency";
import { cassandraDiagnostics } from "./diagnostics";
import { cassandraDiscovery } from "./discovery";
import { buildCassandraDiagram } from "./views/drawing";
import { cassandraLogs } from "./logs";
import { readCassandraLoad } from "./views/load";
import { listCassandraMembers } from "./views/members";
import { addressCheckMessages, withAddressCheck } from "../shared/advertised-addresses/with-address-check";
import { cassandraAddressCheck } from "./own-addresses";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { cassandraPreflight } from "./preflight";
import { createCassandraProbes } from "./readings/probes";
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
import { assessCassandraFailureImpact } from "./failure-impact";
import { assessCassandraTolerance } from "./tolerance";
import { cassandraVersions } from "./versions";
import { cassandraSafety } from "./safety";
import { traits } from "./traits";
import { inspectCassandraReboot } from "./reboot";
import { describeCqlsh } from "./client-program";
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
    findings,
    totals,
    discovery: cassandraDiscovery,
    keyMetrics,
    versions: cassandraVersions,
    probes: createCassandraProbes,
    snapshot: buildCassandraSnapshot,
    activity: listCassandraActivity,
    limits: listCassandraLimits,
    members: listCassandraMembers,
    drawing: buildCassandraDiagram,
    readLoad: readCassandraLoad,
    balance: assessCassandraBalance,
    consistency: assessCassandraConsistency,
    comparison: () => cassandraComparison,
    tolerance: assessCassandraTolerance,
    inspectReboot: inspectCassandraReboot,
    failureImpact: assessCassandraFailureImpact,
    logs: cassandraLogs,
    client: describeCqlsh,
    canary: cassandraCanary,
    diagnostics: cassandraDiagnostics,
    backups: { tools: ["medusa"] },
    recoveries: [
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
    safety: cassandraSafety,
    preflight: cassandraPreflight,
    evaluateCondition: createConditionEvaluator(cassandraEvaluators),
  }),
);
