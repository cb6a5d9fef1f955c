import { defineEngine } from "../api/engine";
import { createConditionEvaluator } from "../api/recovery";
import { listZookeeperActivity } from "./activity/record";
import { listZookeeperLimits } from "./activity/limits";
import { listClientPorts } from "./clients/ports";
import { zookeeperCanary } from "./clients/canary";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import { assessZookeeperBalance } from "./views/balance";
import { assessZookeeperConsistency } from "./views/consistency";
import { zookeeperDiagnostics } from "./health/diagnostics";
import { zookeeperDiscovery } from "./discovery";
import { zookeeperLogs } from "./health/logs";
import { listZookeeperMembers } from "./views/members";
import { listZookeeperPeerLinks } from "./model/peer-links";
import { mergeWithSharedMessages } from "../shared/messages";
import { addressCheckMessages, withAddressCheck } from "../shared/advertised-addresses/with-address-check";
import { zookeeperAddressCheck } from "./clients/own-addresses";
import { listZookeeperPositions } from "./model/data-positions";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { zookeeperComparison } from "./verify";
import { continueWithoutLost, fenceLostMember } from "./recovery/lost-majority";
import { startCluster } from "./recovery/start-cluster";
import { createZookeeperProbes } from "./reading/probes";
import { zookeeperEvaluators } from "./recovery/conditions";
import { transferZookeeperLeadershipAction } from "./recovery/move-leadership";
import { restartServer } from "./recovery/restart";
import { resyncServer } from "./recovery/resync";
import { rollingRestart } from "./recovery/rolling-restart";
import { stopCluster } from "./recovery/stop-cluster";
import { zookeeperSettings } from "./settings";
import { buildEnsembleSnapshot } from "./snapshot";
import { assessZookeeperFailureImpact } from "./model/failure-impact";
import { assessZookeeperFaultTolerance } from "./model/tolerance";
import { zookeeperSupportedVersions } from "./reading/versions";
import { zookeeperSafety } from "./recovery/safety";
import { traits } from "./traits";
import { inspectZookeeperReboot } from "./model/reboot";
import { describeZkCli } from "./clients/program";
import { keyMetrics } from "./views/metrics";

const messages = mergeWithSharedMessages("zookeeper", { en, "zh-CN": zhCN }, addressCheckMessages);

/** The engine for ZooKeeper. It monitors servers through the four-letter commands and the AdminServer. */
export const zookeeper = defineEngine(
  withAddressCheck(zookeeperAddressCheck, {
    id: "zookeeper",
    settings: zookeeperSettings,
    messages,
    traits,
    discovery: zookeeperDiscovery,
    reading: { probes: createZookeeperProbes, snapshot: buildEnsembleSnapshot, versions: zookeeperSupportedVersions },
    model: {
      tolerance: assessZookeeperFaultTolerance,
      failureImpact: assessZookeeperFailureImpact,
      peerLinks: listZookeeperPeerLinks,
      listPositions: listZookeeperPositions,
      inspectReboot: inspectZookeeperReboot,
    },
    views: {
      members: listZookeeperMembers,
      keyMetrics,
      balance: assessZookeeperBalance,
      consistency: assessZookeeperConsistency,
    },
    health: { findings, totals, diagnostics: zookeeperDiagnostics, logs: zookeeperLogs },
    recovery: {
      actions: [
        startCluster,
        restartServer,
        transferZookeeperLeadershipAction,
        rollingRestart,
        resyncServer,
        continueWithoutLost,
        fenceLostMember,
        stopCluster,
      ],
      evaluateCondition: createConditionEvaluator(zookeeperEvaluators),
      safety: zookeeperSafety,
      preflight: {
        routine: [
          "zookeeper/restart-server",
          "zookeeper/move-leadership",
          "zookeeper/rolling-restart",
          "zookeeper/resync-server",
        ],
        roleBlockers: ["zookeeper/is-the-leader"],
      },
    },
    clients: { listEndpoints: listClientPorts, canary: zookeeperCanary, describeProgram: describeZkCli },
    activity: { describeServers: listZookeeperActivity, limits: listZookeeperLimits },
    platform: { startRank: 10, aliases: ({ settings: { host, quorumAddress } }) => [host, quorumAddress] },
    verify: zookeeperComparison,
  }),
);
