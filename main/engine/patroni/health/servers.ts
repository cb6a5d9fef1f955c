import {
  createSlotHealthRules,
  createWorkloadHealthRules,
  type PostgresqlServer,
} from "../../shared/postgresql-server/health";
import type { PatroniSnapshot } from "../snapshot";
import type { PatroniHealthRule } from "./rule";

/**
 * The generic PostgreSQL health rules for replication slots and workload. All of them need an SQL login, except the
 * rule for archiver failures, which can also use the process title. A slot is not reported only for being inactive,
 * because Patroni keeps a slot even for members that stream from another replica.
 */
export const postgresServerHealthRules: readonly PatroniHealthRule[] = [
  ...createSlotHealthRules("patroni", toPostgresqlServers),
  ...createWorkloadHealthRules("patroni", toPostgresqlServers),
];

function toPostgresqlServers({ members }: PatroniSnapshot): readonly PostgresqlServer[] {
  return members.map((member) => {
    const { takesWrites, server, postmaster } = member;
    const failedFile =
      postmaster.kind === "value" && "unarchivedFile" in postmaster.value ? postmaster.value.unarchivedFile : null;
    return {
      ...member,
      role: takesWrites === null ? null : takesWrites ? "primary" : "standby",
      work: server,
      archiver: failedFile === null ? null : { failedFile, evidence: postmaster.evidence },
    };
  });
}
