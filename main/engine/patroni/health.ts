import { clusterRules } from "./health/cluster";
import { leadershipRules } from "./health/leadership";
import { memberRules } from "./health/members";
import type { PatroniHealthRule } from "./health/rule";
import { serverRules } from "./health/servers";

export const patroniHealthRules: readonly PatroniHealthRule[] = [
  ...leadershipRules,
  ...memberRules,
  ...clusterRules,
  ...serverRules,
];
