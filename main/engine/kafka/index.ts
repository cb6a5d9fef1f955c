import { checkBy, defineEngine } from "../engine";
import { withSharedMessages } from "../shared/messages";
import { kafkaBalance } from "./balance";
import { kafkaConsistency } from "./consistency";
import { kafkaDiscovery } from "./discovery";
import { kafkaDrawing } from "./drawing";
import { kafkaHealth } from "./health";
import { kafkaLogs } from "./logs";
import { kafkaMembers } from "./members";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { kafkaProbes } from "./probes";
import { abortTransaction } from "./recovery/abort-transaction";
import { demoteBroker } from "./recovery/demote";
import { electPreferred } from "./recovery/elect-preferred";
import { electUnclean } from "./recovery/elect-unclean";
import { endHungServer } from "./recovery/end-hung";
import { kafkaJudges } from "./recovery/judges";
import { emptyBroker, relieveBroker, spreadPartitions } from "./recovery/move-partitions";
import { removeThrottle } from "./recovery/remove-throttle";
import { renewDirectories } from "./recovery/renew-directories";
import { restartServer } from "./recovery/restart";
import { rollingRestart, rollingRestartByRack } from "./recovery/rolling-restart";
import { limitInZooKeeperMode } from "./recovery/zookeeper-mode";
import { kafkaSettings } from "./settings";
import { snapshotKafka } from "./snapshot";
import { kafkaIfGone } from "./if-gone";
import { kafkaVersions } from "./supported-versions";
import { kafkaTolerance } from "./tolerance";

/** The engine for Kafka in KRaft or ZooKeeper mode. It uses the Kafka wire protocol. */
export const kafka = defineEngine({
  id: "kafka",
  settings: kafkaSettings,
  messages: withSharedMessages("kafka", { en, "zh-CN": zhCN }),
  discovery: kafkaDiscovery,
  versions: kafkaVersions,
  probes: kafkaProbes,
  snapshot: snapshotKafka,
  members: kafkaMembers,
  drawing: kafkaDrawing,
  health: kafkaHealth,
  balance: kafkaBalance,
  consistency: kafkaConsistency,
  tolerance: kafkaTolerance,
  ifGone: kafkaIfGone,
  logs: kafkaLogs,
  recoveries: [
    restartServer,
    endHungServer,
    rollingRestart,
    rollingRestartByRack,
    electPreferred,
    demoteBroker,
    electUnclean,
    abortTransaction,
    renewDirectories,
    emptyBroker,
    spreadPartitions,
    relieveBroker,
    removeThrottle,
  ].map(limitInZooKeeperMode),
  preflight: { routine: ["kafka/restart-server", "kafka/rolling-restart"] },
  judge: checkBy(kafkaJudges),
});
