import { checkBy, defineEngine } from "../engine";
import { withSharedMessages } from "../shared/messages";
import { cassandraBalance } from "./balance";
import { cassandraConsistency } from "./consistency";
import { cassandraDiscovery } from "./discovery";
import { cassandraDrawing } from "./drawing";
import { cassandraHealth } from "./health";
import { cassandraLogs } from "./logs";
import { cassandraMembers } from "./members";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { cassandraPreflight } from "./preflight";
import { cassandraProbes } from "./probes";
import { cleanUp } from "./recovery/clean-up";
import { decommissionNode } from "./recovery/decommission";
import { endHungNode } from "./recovery/end-hung";
import { cassandraJudges } from "./recovery/judges";
import { removeNode } from "./recovery/remove-node";
import { repairKeyspace } from "./recovery/repair";
import { replaceNode } from "./recovery/replace-node";
import { restartNode } from "./recovery/restart";
import { rollingRestart, rollingRestartByRack } from "./recovery/rolling-restart";
import { cassandraSettings } from "./settings";
import { snapshotCassandra } from "./snapshot";
import { cassandraIfGone } from "./if-gone";
import { cassandraTolerance } from "./tolerance";
import { cassandraVersions } from "./versions";

/**
 * The engine for Cassandra 4.1 and 5.0. It reads each node's system and virtual tables, and uses JMX for values that
 * those tables lack.
 */
export const cassandra = defineEngine({
  id: "cassandra",
  settings: cassandraSettings,
  messages: withSharedMessages("cassandra", { en, "zh-CN": zhCN }),
  discovery: cassandraDiscovery,
  versions: cassandraVersions,
  probes: cassandraProbes,
  snapshot: snapshotCassandra,
  members: cassandraMembers,
  drawing: cassandraDrawing,
  health: cassandraHealth,
  balance: cassandraBalance,
  consistency: cassandraConsistency,
  tolerance: cassandraTolerance,
  ifGone: cassandraIfGone,
  logs: cassandraLogs,
  recoveries: [
    restartNode,
    endHungNode,
    rollingRestart,
    rollingRestartByRack,
    repairKeyspace,
    replaceNode,
    removeNode,
    decommissionNode,
    cleanUp,
  ],
  preflight: cassandraPreflight,
  judge: checkBy(cassandraJudges),
});
