import { checkBy, defineEngine } from "../engine";
import { withTickets } from "../shared/hadoop/command-line";
import { hadoopMessages } from "../shared/hadoop/messages";
import { withSharedMessages } from "../shared/messages";
import { yarnBalance } from "./balance";
import { yarnConsistency } from "./consistency";
import { yarnDiscovery } from "./discovery";
import { yarnDrawing } from "./drawing";
import { yarnHealth } from "./health";
import { yarnIfGone } from "./if-gone";
import { yarnLogs } from "./logs";
import { yarnMembers } from "./members";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { yarnProbes } from "./probes";
import { yarnJudges } from "./recovery/conditions";
import { emptyNodeManager, returnNodeManager } from "./recovery/decommission";
import { failover } from "./recovery/failover";
import { refreshNodes } from "./recovery/refresh-nodes";
import { restartDaemon } from "./recovery/restart";
import { rollingRestart } from "./recovery/rolling-restart";
import { yarnSettings } from "./settings";
import { snapshotYarn, type YarnSnapshot } from "./snapshot";
import { yarnTolerance } from "./tolerance";
import { yarnVersions } from "./versions";

const ticketsFirst = withTickets(
  "yarn",
  ({ resourceManagers }: YarnSnapshot) => resourceManagers.map(({ site }) => site),
  ({ settings }) => ["rmadmin", "-getGroups", settings.account],
);

/**
 * The engine for YARN with one or more ResourceManagers. It monitors the daemons over JMX and REST, without starting a
 * JVM.
 */
export const yarn = defineEngine({
  id: "yarn",
  settings: yarnSettings,
  messages: withSharedMessages("yarn", { en, "zh-CN": zhCN }, hadoopMessages),
  discovery: yarnDiscovery,
  versions: yarnVersions,
  probes: yarnProbes,
  snapshot: snapshotYarn,
  members: yarnMembers,
  drawing: yarnDrawing,
  health: yarnHealth,
  balance: yarnBalance,
  consistency: yarnConsistency,
  tolerance: yarnTolerance,
  ifGone: yarnIfGone,
  logs: yarnLogs,
  recoveries: [restartDaemon, failover, rollingRestart, emptyNodeManager, returnNodeManager, refreshNodes].map(
    ticketsFirst,
  ),
  preflight: {
    routine: ["yarn/restart-daemon", "yarn/failover", "yarn/rolling-restart"],
    roleObjections: ["yarn/is-active"],
  },
  judge: checkBy(yarnJudges),
});
