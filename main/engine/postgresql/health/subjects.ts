import type { FindingSubject } from "../../../../contract/model/health";
import type { TentativeDetection } from "../../api/rules";
import type { PostgresqlServer } from "../../shared/postgresql-server/health";
import type { Server, ServersSnapshot } from "../snapshot";

export const clusterSubject: FindingSubject = { kind: "cluster" };
export const toMemberSubject = (server: Server): FindingSubject => ({ kind: "member", member: server.member });

/** Creates a detector that evaluates each server separately. */
export function detectPerServer<D extends TentativeDetection>(
  detect: (server: Server, snapshot: ServersSnapshot) => readonly D[],
): (snapshot: ServersSnapshot) => readonly D[] {
  return (snapshot) => snapshot.servers.flatMap((server) => detect(server, snapshot));
}

/** Returns the role that the server reports. If it refuses connections, standby.signal still identifies a standby. */
function getServerRole({ memberState, liveness }: Server): PostgresqlServer["role"] {
  if (memberState.kind === "primary" || memberState.kind === "standby") return memberState.kind;
  return memberState.kind === "refusing" && liveness.kind === "value" && liveness.value.standbyMark !== null
    ? "standby"
    : null;
}

/** Converts the snapshot to the input of the health rules that are shared with the Patroni engine. */
export function toPostgresqlServers({ servers }: ServersSnapshot): readonly PostgresqlServer[] {
  return servers.map((server) => ({
    ...server,
    role: getServerRole(server),
    work: server.state,
    archiver: null,
  }));
}
