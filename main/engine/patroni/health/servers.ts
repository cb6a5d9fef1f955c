import {
  createSlotHealthRules,
  createWorkloadHealthRules,
  type PostgresqlServer,
} from "../../shared/postgresql-server/health";
import type { PatroniSnapshot } from "../snapshot";
import type { PatroniHealthRule } from "./rule";

/**
 * Generic PostgreSQL health rules for replication slots and workload. They need an SQL login, except that archiver
 * failures can also be read from the archiver's process title. An inactive slot is not in itself a problem, because
 * Patroni keeps a slot for every member, even one that streams from another replica.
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
