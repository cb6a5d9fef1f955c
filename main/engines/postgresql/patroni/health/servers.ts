import { type FindingGroup, prefixFindings } from "../../../api/findings";
import { declareSlotFindings } from "../../server/health/slots";
import { declareWorkloadFindings } from "../../server/health/workload";
import { topology } from "./diagnostics";
import { toPostgresqlServers } from "../model/postgresql-servers";
import type { PatroniSnapshot } from "../snapshot";

/**
 * Applies the general PostgreSQL health rules for replication slots and workload to a Patroni cluster. The rules need
 * an SQL login, except for archiver failures, which also show in the archiver's process title. A slot is not reported
 * merely for being inactive, because Patroni keeps a slot for every member, even a cascading replica.
 */
export const postgresServerFindings = {
  ...prefixFindings("patroni", declareSlotFindings(topology, toPostgresqlServers)),
  ...prefixFindings("patroni", declareWorkloadFindings(topology, toPostgresqlServers)),
} satisfies FindingGroup<"patroni", PatroniSnapshot>;
