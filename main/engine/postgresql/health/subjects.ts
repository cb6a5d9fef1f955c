import type { FindingSubject } from "../../../../contract/model/health";
import type { TentativeDetection } from "../../api/rules";
import type { PostgresqlServer } from "../../shared/postgresql-server/health";
import type { Server, ServersSnapshot } from "../snapshot";

export const clusterSubject: FindingSubject = { kind: "cluster" };
export const toMemberSubject = (server: Server): FindingSubject => ({ kind: "member", member: server.member });

/** Wraps a per-server health check in a function that runs it on every server in the snapshot. */
export function detectPerServer<D extends TentativeDetection>(
  detect: (server: Server, snapshot: ServersSnapshot) => readonly D[],
): (snapshot: ServersSnapshot) => readonly D[] {
  return (snapshot) => snapshot.servers.flatMap((server) => detect(server, snapshot));
}

/**
 * Returns whether the server is a primary or a standby, or null if unknown. A server that refuses connections counts as
 * a standby if it has a standby.signal file.
 */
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
