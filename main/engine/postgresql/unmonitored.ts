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

/** Each monitored server accounts for one replication connection. The strongest evidence is matched first. */
function listUnmonitoredStandbys(source: Server, servers: readonly Server[]): readonly Replica[] {
  if (source.replication.kind !== "value") return [];
  // Backups and WAL archivers replay nothing. After a broken link a standby is listed twice until wal_sender_timeout.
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
    // Behind NAT or a container's bridge the address is not the standby's own.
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
