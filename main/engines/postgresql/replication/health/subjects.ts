import type { AffectedResource } from "../../../../../contract/model/health";
import type { ConfirmedOrSuspectedProblem } from "../../../api/rules";
import { memoizeByObject } from "../../../shared/memoize";
import type { PostgresqlServer } from "../../server/health/common";
import type { PostgresServerSnapshot, PostgresClusterSnapshot } from "../snapshot";

export const wholeClusterResource: AffectedResource = { kind: "cluster" };
export const toAffectedMember = (server: PostgresServerSnapshot): AffectedResource => ({
  kind: "member",
  member: server.member,
});

/** Wraps a per-server health check in a function that runs it on every server in the snapshot. */
export function applyCheckToEveryServer<D extends ConfirmedOrSuspectedProblem>(
  detect: (server: PostgresServerSnapshot, snapshot: PostgresClusterSnapshot) => readonly D[],
): (snapshot: PostgresClusterSnapshot) => readonly D[] {
  return (snapshot) => snapshot.servers.flatMap((server) => detect(server, snapshot));
}

/**
 * Returns whether the server is a primary or a standby, or null if unknown. A server that refuses connections counts as
 * a standby if it has a standby.signal file.
 */
function getServerRole({ memberState, liveness }: PostgresServerSnapshot): PostgresqlServer["role"] {
  if (memberState.kind === "primary" || memberState.kind === "standby") return memberState.kind;
  return memberState.kind === "refusing" && liveness.kind === "value" && liveness.value.standbyMark !== null
    ? "standby"
    : null;
}

/** Converts the snapshot to the input of the health rules that are shared with the Patroni engine. */
export const listServersForHealthRules = memoizeByObject(
  ({ servers }: PostgresClusterSnapshot): readonly PostgresqlServer[] =>
    servers.map((server) => ({ ...server, role: getServerRole(server), work: server.state, archiver: null })),
);
