import { defineEngine } from "../api/engine";
import { createConditionEvaluator } from "../api/recovery";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import { mysqlBackups } from "./backups";
import { addressCheckMessages, withAddressCheck } from "../shared/advertised-addresses/with-address-check";
import { clientRoutingMessages, withClientRouting } from "../shared/client-routing/with-client-routing";
import { listHaManagers } from "../shared/safety/other-managers";
import { mergeWithSharedMessages } from "../shared/messages";
import { mysqlAddressCheck } from "./clients/own-addresses";
import { computeMysqlBalance } from "./views/balance";
import { isRoutingLeader, mysqlClientRoutingAdapter } from "./clients/routing";
import { checkMysqlConsistency } from "./views/consistency";
import { mysqlDiagnostics } from "./health/diagnostics";
import { mysqlDiscovery } from "./discovery";
import { assessMysqlFailureImpact } from "./model/failure-impact";
import { mysqlLogs } from "./health/logs";
import { mysqlSessions } from "./activity/live-sessions";
import { readMysqlLoad } from "./activity/load";
import { listMysqlMembers } from "./views/members";
import { createMysqlProbes } from "./reading/probes";
import { mysqlComparison } from "./verify";
import { clusterConditionChecks } from "./recovery/clustered/conditions";
import { mysqlCanary } from "./clients/canary";
import canaryEn from "./clients/canary/messages.en.json";
import canaryZhCN from "./clients/canary/messages.zh-CN.json";
import clusteredEn from "./recovery/clustered/messages.en.json";
import clusteredZhCN from "./recovery/clustered/messages.zh-CN.json";
import { mysqlConditionChecks } from "./recovery/conditions";
import { rememberPrimary } from "./recovery/history";
import { mysqlPreflight } from "./recovery/preflight";
import { mysqlSettings } from "./settings";
import { willStartReadOnly } from "./recovery/saved-role";
import { buildMysqlSnapshot, listReplicationLinks } from "./snapshot";
import { computeMysqlTolerance } from "./model/tolerance";
import { mysqlVersions } from "./reading/versions";
import { mysqlRecoveries } from "./recovery";
import { mysqlSafety } from "./recovery/safety/facts";
import { listMysqlReplicaPositions } from "./model/replica-positions";
import { listMysqlPositions } from "./model/data-positions";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import recoveryEn from "./recovery/messages.en.json";
import recoveryZhCN from "./recovery/messages.zh-CN.json";
import { traits } from "./traits";
import { inspectMysqlReboot } from "./model/reboot";
import { cancelConditionChecks } from "./activity/cancel-statements";
import { describeMysqlActivity, listMysqlLimits } from "./activity/record";
import { describeMysqlClient } from "./clients/program";
import { keyMetrics } from "./views/metrics";

const messages = mergeWithSharedMessages(
  "mysql",
  {
    en: { ...en, ...recoveryEn, ...clusteredEn, ...canaryEn },
    "zh-CN": { ...zhCN, ...recoveryZhCN, ...clusteredZhCN, ...canaryZhCN },
  },
  addressCheckMessages,
  clientRoutingMessages,
);

/** The engine for MySQL, Percona Server and MariaDB. */
export const mysql = defineEngine(
  withAddressCheck(
    mysqlAddressCheck,
    withClientRouting(
      mysqlClientRoutingAdapter,
      {
        id: "mysql",
        settings: mysqlSettings,
        messages,
        traits,
        discovery: mysqlDiscovery,
        reading: {
          probes: createMysqlProbes,
          snapshot: buildMysqlSnapshot,
          remember: rememberPrimary,
          versions: mysqlVersions,
          hasShapes: true,
        },
        model: {
          tolerance: computeMysqlTolerance,
          failureImpact: assessMysqlFailureImpact,
          peerLinks: listReplicationLinks,
          listPositions: listMysqlPositions,
          listReplicaPositions: listMysqlReplicaPositions,
          inspectReboot: inspectMysqlReboot,
          listStartingReadOnly: ({ servers }) =>
            servers.filter((server) => willStartReadOnly(server) === true).map(({ member }) => member),
          listFailoverTools: ({ servers }) => listHaManagers(servers),
        },
        views: {
          members: listMysqlMembers,
          keyMetrics,
          balance: computeMysqlBalance,
          consistency: checkMysqlConsistency,
        },
        health: { findings, totals, diagnostics: mysqlDiagnostics, logs: mysqlLogs },
        recovery: {
          actions: mysqlRecoveries,
          evaluateCondition: createConditionEvaluator({
            ...mysqlConditionChecks,
            ...clusterConditionChecks,
            ...cancelConditionChecks,
          }),
          safety: mysqlSafety,
          preflight: mysqlPreflight,
        },
        clients: { greeting: "mysql", canary: mysqlCanary, describeProgram: describeMysqlClient },
        activity: {
          describeServers: describeMysqlActivity,
          limits: listMysqlLimits,
          readLoad: readMysqlLoad,
          sessions: { ...mysqlSessions, listServers: ({ servers }) => servers },
        },
        backups: mysqlBackups,
        verify: mysqlComparison,
      },
      isRoutingLeader,
    ),
  ),
);
