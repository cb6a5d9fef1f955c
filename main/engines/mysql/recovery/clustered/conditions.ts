import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { defineRecoveryConditions, type MemberConditionParams as Member } from "../../../shared/plans/conditions";
import { getGaleraStatus, getMembership, hasQuorum, isClusterWriter, listClusteredServers } from "../../model/groups";
import { hasReachedGtids } from "../../model/gtid";
import { joinNames } from "../history";
import { findServer, isRunning, type MysqlServer, type MysqlSnapshot } from "../../snapshot";

export function isSynced(server: MysqlServer): boolean {
  return getMembership(server)?.kind === "synced";
}

function checkServer(
  now: MysqlSnapshot,
  member: string,
  holds: (server: MysqlServer) => boolean,
  otherwise: Message,
): Message | null {
  const server = findServer(now, member);
  return server !== null && holds(server) ? null : otherwise;
}

/** A member that has founded a cluster of its own is in sync too, but does not count the others. */
function checkSynced(now: MysqlSnapshot, { member }: Member): Message | null {
  const count = now.servers.filter(hasQuorum).length;
  return checkServer(
    now,
    member,
    (server) => isSynced(server) && (getMembership(server)?.memberCount ?? 0) >= count,
    createMessage("mysql/is-not-synced", { member }),
  );
}

function hasReached(server: MysqlServer, position: string): boolean {
  const galera = getGaleraStatus(server);
  if (galera === null) return isRunning(server) && hasReachedGtids(server.memberState.state.gtids.executed, position);
  const [uuid, seqno] = position.split(":");
  return seqno === "-1" || (galera.clusterUuid === uuid && Number(galera.lastCommitted) >= Number(seqno));
}

export const {
  checks: clusterChecks,
  conditions: clusterConditions,
  evaluators: clusterConditionChecks,
} = defineRecoveryConditions<MysqlSnapshot>("mysql")({
  synced: checkSynced,
  allSynced: (now) =>
    listClusteredServers(now)
      .map((server) => checkSynced(now, server))
      .find((one) => one !== null) ?? null,
  noQuorum: ({ servers }) =>
    servers.some(hasQuorum)
      ? createMessage("outage/has-quorum", { members: joinNames(servers.filter(hasQuorum)) })
      : null,
  /** A member that leaves cleanly gives up its vote, so one other member is enough. */
  anotherSynced: ({ servers }, { member }: Member) =>
    servers.some((one) => one.member !== member && isSynced(one))
      ? null
      : createMessage("mysql/no-other-synced", { member }),
  syncedUpTo: (now, params: Member & { readonly position: string }) =>
    checkSynced(now, params) ??
    checkServer(
      now,
      params.member,
      (server) => hasReached(server, params.position),
      createMessage("mysql/position-not-reached", { ...params }),
    ),
  inCluster: (now, { member }: Member) =>
    checkServer(now, member, hasQuorum, createMessage("mysql/is-not-synced", { member })),
  outsideGroup: (now, { member }: Member) =>
    checkServer(
      now,
      member,
      (server) => getMembership(server)?.state === "OFFLINE",
      createMessage("mysql/is-in-group", { member }),
    ),
  notJoining: (now, { member }: Member) =>
    checkServer(
      now,
      member,
      ({ groupStart }) => groupStart.kind === "value" && !groupStart.value.isJoining,
      createMessage("mysql/is-joining", { member }),
    ),
  bootstrapOff: (now, { member }: Member) =>
    checkServer(
      now,
      member,
      ({ groupStart }) => groupStart.kind === "value" && !groupStart.value.isBootstrapOn,
      createMessage("mysql/bootstrap-may-be-on", { member }),
    ),
  soleWriter: ({ servers }, { member }: Member) =>
    joinNames(servers.filter(isClusterWriter)) === member
      ? null
      : createMessage("mysql/is-not-sole-primary", { member }),
  writer: (now, { member }: Member) =>
    checkServer(now, member, isClusterWriter, createMessage("mysql/refuses-clients", { member })),
});
