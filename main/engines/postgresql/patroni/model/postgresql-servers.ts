import type { PostgresqlServer } from "../../server/health/common";
import type { PatroniSnapshot } from "../snapshot";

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
