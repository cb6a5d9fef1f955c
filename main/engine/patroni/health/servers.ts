import { createSlotRules, createWorkloadRules, type PostgresqlServer } from "../../shared/postgresql-server/health";
import type { PatroniSnapshot } from "../snapshot";
import type { PatroniHealthRule } from "./rule";

/**
 * The generic PostgreSQL health rules. They need an SQL login, except that archiver failures also show in the process
 * title. An inactive slot alone is not reported, because Patroni keeps a slot for every member, including those that
 * stream from another replica.
 */
export const serverRules: readonly PatroniHealthRule[] = [
  ...createSlotRules("patroni", toPostgresqlServers),
  ...createWorkloadRules("patroni", toPostgresqlServers),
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
