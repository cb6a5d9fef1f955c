import { defineEngine, checkBy } from "../engine";
import { zookeeperBalance } from "./balance";
import { zookeeperConsistency } from "./consistency";
import { zookeeperDiscovery } from "./discovery";
import { zookeeperHealth } from "./health";
import { zookeeperLogs } from "./logs";
import { zookeeperMembers } from "./members";
import { withSharedMessages } from "../shared/messages";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { zookeeperProbes } from "./probes";
import { zookeeperJudges } from "./recovery/judges";
import { moveLeadership } from "./recovery/move-leadership";
import { restartServer } from "./recovery/restart";
import { resyncServer } from "./recovery/resync";
import { rollingRestart } from "./recovery/rolling-restart";
import { zookeeperSettings } from "./settings";
import { snapshotEnsemble } from "./snapshot";
import { zookeeperIfGone } from "./if-gone";
import { zookeeperTolerance } from "./tolerance";
import { zookeeperVersions } from "./versions";

/** The engine for ZooKeeper. It monitors servers through the four-letter commands and the AdminServer. */
export const zookeeper = defineEngine({
  id: "zookeeper",
  settings: zookeeperSettings,
  messages: withSharedMessages("zookeeper", { en, "zh-CN": zhCN }),
  discovery: zookeeperDiscovery,
  versions: zookeeperVersions,
  probes: zookeeperProbes,
  snapshot: snapshotEnsemble,
  members: zookeeperMembers,
  health: zookeeperHealth,
  balance: zookeeperBalance,
  consistency: zookeeperConsistency,
  tolerance: zookeeperTolerance,
  ifGone: zookeeperIfGone,
  logs: zookeeperLogs,
  recoveries: [restartServer, moveLeadership, rollingRestart, resyncServer],
  preflight: {
    routine: [
      "zookeeper/restart-server",
      "zookeeper/move-leadership",
      "zookeeper/rolling-restart",
      "zookeeper/resync-server",
    ],
    roleObjections: ["zookeeper/is-the-leader"],
  },
  judge: checkBy(zookeeperJudges),
});
