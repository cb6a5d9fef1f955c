import type { FindingRule } from "../../../api/rules";
import { createWorkloadHealthRules } from "../../server/health";
import { replicationHealthRules } from "./replication";
import { serverStateHealthRules } from "./servers";
import { replicationSlotHealthRules } from "./slots";
import { stalledReplicationRules } from "./stalls";
import { repmgrRules } from "../repmgr/health";
import { unmonitoredStandbyRule } from "../unmonitored";
import { listServersForHealthRules } from "./subjects";
import type { PostgresClusterSnapshot } from "../snapshot";

export const postgresqlHealthRules: readonly FindingRule<PostgresClusterSnapshot>[] = [
  ...serverStateHealthRules,
  ...replicationHealthRules,
  ...stalledReplicationRules,
  unmonitoredStandbyRule,
  ...replicationSlotHealthRules,
  ...repmgrRules,
  ...createWorkloadHealthRules("postgresql", listServersForHealthRules),
];
