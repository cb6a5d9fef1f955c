import { createSlotHealthRules, createWorkloadHealthRules, type PostgresqlServer } from "../../server/health";
import type { PatroniSnapshot } from "../snapshot";
import type { PatroniHealthRule } from "./rule";

/**
 * Applies the general PostgreSQL health rules for replication slots and workload to a Patroni cluster. The rules need
 * an SQL login, except for archiver failures, which also show in the archiver's process title. A slot is not reported
 * merely for being inactive, because Patroni keeps a slot for every member, even a cascading replica.
 */
export const postgresServerHealthRules: readonly PatroniHealthRule[] = [
  ...createSlotHealthRules("patroni", toPostgresqlServers),
  ...createWorkloadHealthRules("patroni", toPostgresqlServers),
];

export function toPostgresqlServers({ members }: PatroniSnapshot): readonly PostgresqlServer[] {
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
