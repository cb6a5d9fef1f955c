import { clusterHealthRules } from "./cluster";
import { leadershipHealthRules } from "./leadership";
import { memberHealthRules } from "./members";
import type { PatroniHealthRule } from "./rule";
import { postgresServerHealthRules } from "./servers";
import { stalledReplicationRules } from "./stalls";

export const patroniHealthRules: readonly PatroniHealthRule[] = [
  ...leadershipHealthRules,
  ...memberHealthRules,
  ...stalledReplicationRules,
  ...clusterHealthRules,
  ...postgresServerHealthRules,
];
