import type { FindingGroup } from "../../../api/findings";
import { declareUnmonitoredMembers } from "../../../shared/health/unmonitored";
import type { ConnectedReplica } from "../reading/probes";
import { findUpstreamServer, type PostgresServerSnapshot, type PostgresClusterSnapshot } from "../snapshot";
import { getStandbyApplicationName } from "./standby-names";

export const unmonitoredStandbyFindings = {
  "discover/MemberNotMonitored": declareUnmonitoredMembers<PostgresClusterSnapshot>(({ servers }) =>
    servers.flatMap((source) =>
      listUnmonitoredStandbys(source, servers).map(({ applicationName, clientAddress }) => {
        const address = clientAddress ?? source.node;
        return { name: `${applicationName}@${address}`, address, evidence: [source.replication.evidence.id] };
      }),
    ),
  ),
} satisfies FindingGroup<"postgresql", PostgresClusterSnapshot>;

/**
 * Lists the standbys that are connected to `source` but that Evenkeel does not monitor. These are the replication
 * connections left over after each monitored server is matched to at most one connection, preferably by both address
 * and name.
 */
function listUnmonitoredStandbys(
  source: PostgresServerSnapshot,
  servers: readonly PostgresServerSnapshot[],
): readonly ConnectedReplica[] {
  if (source.replication.kind !== "value") return [];
  // Keep only physical standbys: drop logical subscribers, and also backups and WAL archivers, which report no replay
  // position. Then remove duplicates, because a reconnected standby is listed twice until wal_sender_timeout.
  const standbys = source.replication.value.filter(isPhysicalStandby);
  const distinct = [...new Map(standbys.map((one) => [`${one.applicationName} ${one.clientAddress}`, one])).values()];
  const matched = matchStandbys(source, servers, distinct);
  return distinct.filter((one) => !matched.has(one));
}

/** Finds the server with whose host each connection would end. That includes other programs there, such as pg_receivewal. */
export function mapConnectionsToServers(
  source: PostgresServerSnapshot,
  servers: readonly PostgresServerSnapshot[],
  connections: readonly ConnectedReplica[],
): ReadonlyMap<ConnectedReplica, PostgresServerSnapshot | undefined> {
  const matched = matchStandbys(source, servers, connections.filter(isPhysicalStandby));
  const others = servers.filter((server) => server !== source);
  return new Map(connections.map((one) => [one, matched.get(one) ?? others.find((server) => hasAddress(server, one))]));
}

function isPhysicalStandby({ replayLagBytes, isLogical }: ConnectedReplica): boolean {
  return replayLagBytes !== null && !isLogical;
}

function matchStandbys(
  source: PostgresServerSnapshot,
  servers: readonly PostgresServerSnapshot[],
  standbys: readonly ConnectedReplica[],
): ReadonlyMap<ConnectedReplica, PostgresServerSnapshot> {
  const matched = new Map<ConnectedReplica, PostgresServerSnapshot>();
  const unused = new Set(servers.filter((server) => server !== source));
  const hasName = (server: PostgresServerSnapshot, { applicationName }: ConnectedReplica): boolean =>
    applicationName === server.member || applicationName === getStandbyApplicationName(server);
  const criteria = [
    (server: PostgresServerSnapshot, replica: ConnectedReplica) =>
      hasAddress(server, replica) && hasName(server, replica),
    hasAddress,
    // Fall back to matching by name, because NAT or a container bridge can hide the standby's real address.
    (server: PostgresServerSnapshot, replica: ConnectedReplica) =>
      mayStreamFrom(server, source, servers) && hasName(server, replica),
    (server: PostgresServerSnapshot) => mayStreamFrom(server, source, servers),
  ];
  for (const matches of criteria)
    for (const replica of standbys.filter((one) => !matched.has(one))) {
      const server = [...unused].find((candidate) => matches(candidate, replica));
      if (server === undefined) continue;
      unused.delete(server);
      matched.set(replica, server);
    }
  return matched;
}

function hasAddress(
  { addresses, memberConfigs }: PostgresServerSnapshot,
  { clientAddress }: ConnectedReplica,
): boolean {
  const stored = memberConfigs.flatMap(({ settings }) => [settings.host, ...settings.otherAddresses.split(",")]);
  return (
    clientAddress !== null &&
    [...stored, ...(addresses.kind === "value" ? addresses.value : [])].includes(clientAddress)
  );
}

function mayStreamFrom(
  { memberState }: PostgresServerSnapshot,
  source: PostgresServerSnapshot,
  servers: readonly PostgresServerSnapshot[],
): boolean {
  if (memberState.kind !== "standby") return memberState.kind !== "stopped" && memberState.kind !== "primary";
  return (findUpstreamServer(memberState.state, servers) ?? source) === source;
}
