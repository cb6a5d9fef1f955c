import { clusterRules } from "./health/clusters";
import { replicationRules } from "./health/replication";
import type { Rule } from "./health/rules";
import { serverRules } from "./health/servers";
import { settingRules } from "./health/settings";
import { staleLoginRule } from "./health/stale-login";
import { unmonitoredMemberRule } from "./health/unmonitored";
import { writeRules } from "./health/writes";
import { lockQueueRule } from "./health/lock-queue";

export const mysqlHealthRules: readonly Rule[] = [
  ...serverRules,
  ...writeRules,
  lockQueueRule,
  ...replicationRules,
  staleLoginRule,
  ...clusterRules,
  ...settingRules,
  unmonitoredMemberRule,
];
