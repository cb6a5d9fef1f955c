import type { HealthRule } from "../api/rules";
import { createWorkloadRules } from "../shared/postgresql-server/health";
import { replicationRules } from "./health/replication";
import { serverRules } from "./health/servers";
import { slotRules } from "./health/slots";
import { stallRules } from "./health/stalls";
import { unmonitoredStandbyRule } from "./unmonitored";
import { toPostgresqlServers } from "./health/subjects";
import type { ServersSnapshot } from "./snapshot";

export const postgresqlHealthRules: readonly HealthRule<ServersSnapshot>[] = [
  ...serverRules,
  ...replicationRules,
  ...stallRules,
  unmonitoredStandbyRule,
  ...slotRules,
  ...createWorkloadRules("postgresql", toPostgresqlServers),
];
