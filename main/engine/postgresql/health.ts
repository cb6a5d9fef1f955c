import type { HealthRule } from "../engine";
import { workRules } from "../shared/postgresql-server/health";
import { replicationRules } from "./health/replication";
import { serverRules } from "./health/servers";
import { slotRules } from "./health/slots";
import { stallRules } from "./health/stalls";
import { unmonitoredRule } from "./unmonitored";
import { asJudged } from "./health/subjects";
import type { ServersSnapshot } from "./snapshot";

export const postgresqlHealth: readonly HealthRule<ServersSnapshot>[] = [
  ...serverRules,
  ...replicationRules,
  ...stallRules,
  unmonitoredRule,
  ...slotRules,
  ...workRules("postgresql", asJudged),
];
