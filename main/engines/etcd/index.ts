import { defineEngine } from "../api/engine";
import { createConditionEvaluator } from "../api/recovery";
import { compareBackupsWithCounter } from "../api/backups";
import { listEtcdActivity } from "./activity/record";
import { etcdCanary } from "./clients/canary";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import { computeEtcdBalance } from "./views/balance";
import { assessEtcdConsistency } from "./views/consistency";
import { etcdDiagnostics } from "./health/diagnostics";
import { etcdDiscovery } from "./discovery";
import { etcdLogs } from "./health/logs";
import { listEtcdMembers } from "./views/members";
import { listEtcdPeerLinks } from "./model/peer-links";
import { mergeWithSharedMessages } from "../shared/messages";
import { addressCheckMessages, withAddressCheck } from "../shared/advertised-addresses/with-address-check";
import { etcdAddressCheck } from "./clients/own-addresses";
import { listEtcdPositions } from "./model/data-positions";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { etcdPreflight } from "./recovery/preflight";
import { createEtcdProbes } from "./reading/probes";
import { etcdComparison } from "./verify";
import { continueWithoutLost, fenceLostMember } from "./recovery/lost-majority";
import { startCluster } from "./recovery/start-cluster";
import { clearNoSpaceAlarmRecovery } from "./recovery/clear-no-space";
import { defragmentMember } from "./recovery/defragment";
import { etcdConditionChecks } from "./recovery/conditions";
import { moveLeaderRecovery } from "./recovery/move-leader";
import { promoteLearner } from "./recovery/promote-learner";
import { replaceMember } from "./recovery/replace";
import { rollingRestart } from "./recovery/rolling-restart";
import { restartMember } from "./recovery/restart";
import { stopCluster } from "./recovery/stop-cluster";
import { etcdSettings } from "./settings";
import { buildEtcdSnapshot, findEtcdLeader } from "./snapshot";
import { assessEtcdFailureImpact } from "./model/failure-impact";
import { computeEtcdTolerance } from "./model/tolerance";
import { etcdVersions } from "./reading/versions";
import { etcdSafety } from "./recovery/safety";
import { traits } from "./traits";
import { inspectEtcdReboot } from "./model/reboot";
import { describeEtcdctl } from "./clients/program";
import { keyMetrics } from "./views/metrics";

const messages = mergeWithSharedMessages("etcd", { en, "zh-CN": zhCN }, addressCheckMessages);

/** The engine for etcd 3.4 and later, which uses the JSON gateway. */
export const etcd = defineEngine(
  withAddressCheck(etcdAddressCheck, {
    id: "etcd",
    settings: etcdSettings,
    messages,
    traits,
    discovery: etcdDiscovery,
    reading: { probes: createEtcdProbes, snapshot: buildEtcdSnapshot, versions: etcdVersions },
    model: {
      tolerance: computeEtcdTolerance,
      failureImpact: assessEtcdFailureImpact,
      peerLinks: listEtcdPeerLinks,
      listPositions: listEtcdPositions,
      inspectReboot: inspectEtcdReboot,
    },
    views: { members: listEtcdMembers, keyMetrics, balance: computeEtcdBalance, consistency: assessEtcdConsistency },
    health: { findings, totals, diagnostics: etcdDiagnostics, logs: etcdLogs },
    recovery: {
      actions: [
        startCluster,
        moveLeaderRecovery,
        restartMember,
        rollingRestart,
        defragmentMember,
        clearNoSpaceAlarmRecovery,
        replaceMember,
        promoteLearner,
        continueWithoutLost,
        fenceLostMember,
        stopCluster,
      ],
      evaluateCondition: createConditionEvaluator(etcdConditionChecks),
      safety: etcdSafety,
      preflight: etcdPreflight,
    },
    clients: { canary: etcdCanary, describeProgram: describeEtcdctl },
    activity: { describeServers: listEtcdActivity },
    platform: { startRank: 20, aliases: ({ settings: { host, peerUrl } }) => [host, peerUrl.replace(/^\w+:\/\//, "")] },
    backups: {
      tools: ["etcd-snapshot"],
      describe: (snapshot) => compareBackupsWithCounter(findEtcdLeader(snapshot)?.memberState.status.revision),
    },
    verify: etcdComparison,
  }),
);
