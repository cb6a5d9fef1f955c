import type { Subject } from "../../../../contract/model/health";
import type { DoubtfulDetection } from "../../engine";
import type { PostgresqlServer } from "../../shared/postgresql-server/health";
import type { Server, ServersSnapshot } from "../snapshot";

export const clusterSubject: Subject = { kind: "cluster" };
export const memberSubject = (server: Server): Subject => ({ kind: "member", member: server.member });

/** Looks at each server alone. */
export function each<D extends DoubtfulDetection>(
  see: (server: Server, snapshot: ServersSnapshot) => readonly D[],
): (snapshot: ServersSnapshot) => readonly D[] {
  return (snapshot) => snapshot.servers.flatMap((server) => see(server, snapshot));
}

/** As it says; of one that has no connection left for the question, as its files do. */
function roleOf({ standing, liveness }: Server): PostgresqlServer["role"] {
  if (standing.kind === "primary" || standing.kind === "standby") return standing.kind;
  return standing.kind === "refusing" && liveness.kind === "value" && liveness.value.standbyMark !== null
    ? "standby"
    : null;
}

/** As the rules see it that hold for any PostgreSQL server. */
export function asJudged({ servers }: ServersSnapshot): readonly PostgresqlServer[] {
  return servers.map((server) => ({
    ...server,
    role: roleOf(server),
    work: server.state,
    archiver: null,
  }));
}
