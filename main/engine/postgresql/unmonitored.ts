import { createUnmonitoredRule } from "../shared/unmonitored";
import type { Replica } from "./probes";
import { findUpstreamServer, type Server, type ServersSnapshot } from "./snapshot";
import { findStandbyName } from "./standby-names";

export const unmonitoredStandbyRule = createUnmonitoredRule<ServersSnapshot>(({ servers }) =>
  servers.flatMap((source) =>
    listUnmonitoredStandbys(source, servers).map(({ applicationName, clientAddress }) => {
      const address = clientAddress ?? source.node;
      return { name: `${applicationName}@${address}`, address, evidence: [source.replication.evidence.id] };
    }),
  ),
);

/**
 * Lists the standbys that are connected to `source` but are not monitored. Each monitored server is matched to at most
 * one connection, preferably by both address and name. The connections that remain are returned.
 */
function listUnmonitoredStandbys(source: Server, servers: readonly Server[]): readonly Replica[] {
  if (source.replication.kind !== "value") return [];
  // Ignore backups and WAL archivers, which report no replay position, and logical subscribers. Also remove duplicates,
  // because a reconnected standby is listed twice until wal_sender_timeout.
  const standbys = source.replication.value.filter((one) => one.replayLagBytes !== null && !one.isLogical);
  const unmatched = new Set(
    new Map(standbys.map((one) => [`${one.applicationName} ${one.clientAddress}`, one])).values(),
  );
  const unused = new Set(servers.filter((server) => server !== source));
  const hasName = (server: Server, { applicationName }: Replica): boolean =>
    applicationName === server.member || applicationName === findStandbyName(server);
  const criteria = [
    (server: Server, replica: Replica) => hasAddress(server, replica) && hasName(server, replica),
    hasAddress,
    // Fall back to matching by name, because NAT or a container bridge can hide the standby's real address.
    (server: Server, replica: Replica) => mayStreamFrom(server, source, servers) && hasName(server, replica),
    (server: Server) => mayStreamFrom(server, source, servers),
  ];
  for (const matches of criteria)
    for (const replica of unmatched) {
      const server = [...unused].find((candidate) => matches(candidate, replica));
      if (server === undefined) continue;
      unused.delete(server);
      unmatched.delete(replica);
    }
  return [...unmatched];
}

function hasAddress({ addresses, sites }: Server, { clientAddress }: Replica): boolean {
  const stored = sites.flatMap(({ settings }) => [settings.host, ...settings.otherAddresses.split(",")]);
  return (
    clientAddress !== null &&
    [...stored, ...(addresses.kind === "value" ? addresses.value : [])].includes(clientAddress)
  );
}

function mayStreamFrom({ memberState }: Server, source: Server, servers: readonly Server[]): boolean {
  if (memberState.kind !== "standby") return memberState.kind !== "stopped" && memberState.kind !== "primary";
  return (findUpstreamServer(memberState.state, servers) ?? source) === source;
}
