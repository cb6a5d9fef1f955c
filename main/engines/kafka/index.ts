import { createConditionEvaluator } from "../api/recovery";
import { defineEngine } from "../api/engine";
import { mergeWithSharedMessages } from "../shared/messages";
import { listKafkaPeerLinks } from "./model/peer-links";
import { listKafkaActivity } from "./activity/record";
import { kafkaCanary } from "./clients/canary";
import { findings } from "./health/findings";
import { totals } from "./health/totals";
import { assessKafkaBalance, listRunningKafkaReassignments } from "./views/balance";
import { assessKafkaConsistency } from "./views/consistency";
import { kafkaDiagnostics } from "./health/diagnostics";
import { kafkaDiscovery } from "./discovery";
import { buildKafkaDiagram } from "./views/drawing";
import { kafkaLogs } from "./health/logs";
import { readGroup } from "./activity/consumers/read-group";
import { listMoves, planReset, resetConditionChecks } from "./activity/consumers/reset-offsets";
import { readKafkaLoad } from "./activity/load";
import { listKafkaMembers } from "./views/members";
import { addressCheckMessages, withAddressCheck } from "../shared/advertised-addresses/with-address-check";
import { kafkaAddressCheck } from "./clients/own-addresses";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { createKafkaProbes } from "./reading/probes";
import { abortTransaction } from "./recovery/abort-transaction";
import { demoteBroker } from "./recovery/demote";
import { kafkaComparison } from "./verify";
import { startCluster } from "./recovery/start-cluster";
import { continueWithoutLost } from "./recovery/lost-majority";
import { electPreferredLeaders } from "./recovery/elect-preferred";
import { electUncleanLeaders } from "./recovery/elect-unclean";
import { killHungServer } from "./recovery/kill-hung";
import { kafkaEvaluators } from "./recovery/conditions";
import { drainBroker, moveDataOffBroker, rebalancePartitions } from "./recovery/move-partitions";
import { removeThrottle } from "./recovery/remove-throttle";
import { restoreLogDirectories } from "./recovery/restore-directories";
import { restartServer } from "./recovery/restart";
import { rollingRestart, rollingRestartByRack } from "./recovery/rolling-restart";
import { addZooKeeperModeBlockers } from "./recovery/zookeeper-mode";
import { stopCluster } from "./recovery/stop-cluster";
import { kafkaSettings } from "./settings";
import { buildKafkaSnapshot } from "./snapshot";
import { assessKafkaFailureImpact } from "./model/failure-impact";
import { mayBeginLoop } from "./model/rejoins";
import { kafkaVersions } from "./reading/supported-versions";
import { assessKafkaTolerance } from "./model/tolerance";
import { kafkaSafety } from "./recovery/safety";
import { listUnreadMessages } from "./model/unread";
import { traits } from "./traits";
import { inspectKafkaReboot } from "./model/reboot";
import { keyMetrics } from "./views/metrics";

const messages = mergeWithSharedMessages("kafka", { en, "zh-CN": zhCN }, addressCheckMessages);

/** The engine for Kafka in KRaft or ZooKeeper mode. It uses the Kafka wire protocol. */
export const kafka = defineEngine(
  withAddressCheck(kafkaAddressCheck, {
    id: "kafka",
    settings: kafkaSettings,
    messages,
    traits,
    discovery: kafkaDiscovery,
    reading: {
      probes: createKafkaProbes,
      snapshot: buildKafkaSnapshot,
      remember: ({ rejoins }) => ({ value: { rejoins: [...rejoins.values()] }, digest: "" }),
      versions: kafkaVersions,
      mayOscillate: ({ groups }) => groups.some(mayBeginLoop),
    },
    model: {
      tolerance: assessKafkaTolerance,
      failureImpact: assessKafkaFailureImpact,
      peerLinks: listKafkaPeerLinks,
      listUnreadData: listUnreadMessages,
      inspectReboot: inspectKafkaReboot,
    },
    views: {
      members: listKafkaMembers,
      keyMetrics,
      drawing: buildKafkaDiagram,
      balance: assessKafkaBalance,
      moves: listRunningKafkaReassignments,
      consistency: assessKafkaConsistency,
    },
    health: { findings, totals, diagnostics: kafkaDiagnostics, logs: kafkaLogs },
    recovery: {
      actions: [
        startCluster,
        restartServer,
        killHungServer,
        rollingRestart,
        rollingRestartByRack,
        electPreferredLeaders,
        demoteBroker,
        electUncleanLeaders,
        abortTransaction,
        restoreLogDirectories,
        continueWithoutLost,
        drainBroker,
        rebalancePartitions,
        moveDataOffBroker,
        removeThrottle,
        stopCluster,
      ].map(addZooKeeperModeBlockers),
      evaluateCondition: createConditionEvaluator({ ...kafkaEvaluators, ...resetConditionChecks }),
      safety: kafkaSafety,
      preflight: { routine: ["kafka/restart-server", "kafka/rolling-restart"] },
    },
    clients: { canary: kafkaCanary },
    activity: {
      describeServers: listKafkaActivity,
      readLoad: readKafkaLoad,
      consumers: { readGroup, listMoves, planReset },
    },
    platform: {
      startRank: 50,
      dependencies: ({ settings }) => (settings.usesZooKeeper ? { zookeeper: settings.zooKeepers } : {}),
      // Without ZooKeeper the brokers keep their partitions, but nothing replaces one that fails.
      survivesWithout: (_snapshot, _service, ended) => ended.size === 0,
    },
    verify: kafkaComparison,
  }),
);
