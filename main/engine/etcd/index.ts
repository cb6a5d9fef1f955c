import { defineEngine, checkBy } from "../engine";
import { etcdBalance } from "./balance";
import { etcdConsistency } from "./consistency";
import { etcdDiscovery } from "./discovery";
import { etcdHealth } from "./health";
import { etcdLogs } from "./logs";
import { etcdMembers } from "./members";
import { withSharedMessages } from "../shared/messages";
import en from "./messages.en.json";
import zhCN from "./messages.zh-CN.json";
import { etcdPreflight } from "./preflight";
import { etcdProbes } from "./probes";
import { clearNoSpace } from "./recovery/clear-no-space";
import { defragmentMember } from "./recovery/defragment";
import { etcdJudges } from "./recovery/judges";
import { moveLeaderTo } from "./recovery/move-leader";
import { promoteLearner } from "./recovery/promote-learner";
import { replaceMember } from "./recovery/replace";
import { rollingRestart } from "./recovery/rolling-restart";
import { restartMember } from "./recovery/restart";
import { etcdSettings } from "./settings";
import { snapshotMembers } from "./snapshot";
import { etcdIfGone } from "./if-gone";
import { etcdTolerance } from "./tolerance";
import { etcdVersions } from "./versions";

/** The engine for etcd 3.4 and later, which uses the JSON gateway. */
export const etcd = defineEngine({
  id: "etcd",
  settings: etcdSettings,
  messages: withSharedMessages("etcd", { en, "zh-CN": zhCN }),
  discovery: etcdDiscovery,
  versions: etcdVersions,
  probes: etcdProbes,
  snapshot: snapshotMembers,
  members: etcdMembers,
  health: etcdHealth,
  balance: etcdBalance,
  consistency: etcdConsistency,
  tolerance: etcdTolerance,
  ifGone: etcdIfGone,
  logs: etcdLogs,
  recoveries: [
    moveLeaderTo,
    restartMember,
    rollingRestart,
    defragmentMember,
    clearNoSpace,
    replaceMember,
    promoteLearner,
  ],
  preflight: etcdPreflight,
  judge: checkBy(etcdJudges),
});
