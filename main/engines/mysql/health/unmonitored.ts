import type { FindingGroup } from "../../api/findings";
import { type UnmonitoredMember, declareUnmonitoredMembers } from "../../shared/health/unmonitored";
import { findGroupMemberServer, getGaleraStatus, getGroupView, listClusteredServers } from "../model/groups";
import { listLinks } from "../model/lag";
import { removePort } from "../reading/server-state";
import {
  findServerByAddress,
  formatSourceName,
  listDirectReplicas,
  type MysqlServer,
  type MysqlSnapshot,
  listClusterChannels,
} from "../snapshot";

/**
 * Lists the addresses of a server's replicas that are not monitored. Behind NAT, a monitored replica appears under an
 * unknown address, so nothing is listed unless the replicas outnumber the monitored servers that they could be.
 */
function listUnmonitoredReplicas(snapshot: MysqlSnapshot, source: MysqlServer): readonly string[] {
  const { servers } = snapshot;
  const { sessions, registeredReplicas } = source;
  if (sessions.kind !== "value") return [];
  const unknownHosts = sessions.value.binlogReaderHosts.filter(
    (host) => !servers.some((server) => findServerByAddress([server], source.node, host, null) !== null),
  );
  const possibleCount =
    listDirectReplicas(snapshot, source).length + servers.filter(({ state }) => state.kind !== "value").length;
  if (sessions.value.binlogReaderHosts.length <= possibleCount) return [];
  // Backup and change-capture programs read the binary log too, but most of them do not register as replicas.
  if (registeredReplicas.kind !== "value") return unknownHosts;
  const unknown = registeredReplicas.value.filter(
    ({ serverId }) => !servers.some(({ lastState }) => lastState?.serverId === serverId),
  );
  if (unknown.length <= servers.filter(({ lastState }) => lastState === null).length) return [];
  return unknown.map(
    ({ host, port, serverId }, at) => `${host || (unknownHosts[at] ?? `server-id-${serverId}`)}:${port}`,
  );
}

export function listUnmonitoredClusterMembers(snapshot: MysqlSnapshot, viewer: MysqlServer): readonly string[] {
  const galera = getGaleraStatus(viewer);
  if (galera !== null && galera.clusterSize - galera.arbitratorCount > listClusteredServers(snapshot).length) {
    // Some members report `AUTO` as their address.
    const hosts = [...galera.memberAddresses.map(removePort), ...(viewer.lastState?.galera?.addresses ?? [])];
    return hosts.filter((host) => findServerByAddress(snapshot.servers, viewer.node, host, null) === null);
  }
  return (getGroupView(viewer) ?? [])
    .filter((one) => one.state !== "OFFLINE" && findGroupMemberServer(snapshot, viewer, one) === null)
    .map(({ host, port }) => `${host}:${port ?? ""}`);
}

export const unmonitoredMemberFindings = {
  "discover/MemberNotMonitored": declareUnmonitoredMembers<MysqlSnapshot>((snapshot) => {
    const found = new Map<string, UnmonitoredMember>();
    const add = (addresses: readonly string[], evidence: string): void => {
      for (const address of addresses) found.set(address, { name: address, address, evidence: [evidence] });
    };
    for (const { replica, channel, source } of listLinks(snapshot))
      if (source === null && replica.memberState.kind === "replica" && listClusterChannels(replica).includes(channel))
        add([formatSourceName(snapshot, replica, channel)], replica.channels.evidence.id);
    for (const server of snapshot.servers) {
      add(listUnmonitoredReplicas(snapshot, server), server.sessions.evidence.id);
      add(
        listUnmonitoredClusterMembers(snapshot, server),
        (server.clustering === "group" ? server.groupMembers : server.status).evidence.id,
      );
    }
    return [...found.values()];
  }),
} satisfies FindingGroup<"mysql", MysqlSnapshot>;
