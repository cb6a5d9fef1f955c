import type { Subject } from "../../../../contract/model/health";
import type { DoubtfulDetection } from "../../engine";
import type { PostgresqlServer } from "../../shared/postgresql-server/health";
import type { Server, ServersSnapshot } from "../snapshot";

export const clusterSubject: Subject = { kind: "cluster" };
export const memberSubject = (server: Server): Subject => ({ kind: "member", member: server.member });

/** Creates a detector that evaluates each server separately. */
export function each<D extends DoubtfulDetection>(
  see: (server: Server, snapshot: ServersSnapshot) => readonly D[],
): (snapshot: ServersSnapshot) => readonly D[] {
  return (snapshot) => snapshot.servers.flatMap((server) => see(server, snapshot));
}

/** Returns the role that the server reports. If it refuses connections, standby.signal still identifies a standby. */
function roleOf({ standing, liveness }: Server): PostgresqlServer["role"] {
  if (standing.kind === "primary" || standing.kind === "standby") return standing.kind;
  return standing.kind === "refusing" && liveness.kind === "value" && liveness.value.standbyMark !== null
    ? "standby"
    : null;
}

/** Converts the snapshot to the input of the health rules that are shared with the Patroni engine. */
export function asJudged({ servers }: ServersSnapshot): readonly PostgresqlServer[] {
  return servers.map((server) => ({
    ...server,
    role: roleOf(server),
    work: server.state,
    archiver: null,
  }));
}
