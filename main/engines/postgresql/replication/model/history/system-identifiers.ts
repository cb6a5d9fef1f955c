import { createMessage, type Message } from "../../../../../../contract/i18n/message";
import { findMajorityValue } from "../../../../shared/majority";
import {
  getReceivedWalPosition,
  findSolePrimary,
  listStandbys,
  findUpstreamServer,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../../snapshot";

/** Returns the server's system identifier, or null if the server could not be queried. */
function getSystemIdentifier({ state }: PostgresServerSnapshot): string | null {
  return state.kind === "value" ? state.value.systemIdentifier : null;
}

/**
 * Lists the servers whose system identifier differs from the majority of the responding servers. Returns null if there
 * is no majority.
 */
export function findSystemIdMismatches({ servers }: PostgresClusterSnapshot): readonly PostgresServerSnapshot[] | null {
  const respondingServers = servers.filter((server) => getSystemIdentifier(server) !== null);
  const majorityId = findMajorityValue(respondingServers.map((server) => getSystemIdentifier(server) ?? ""));
  return majorityId === null && respondingServers.length > 0
    ? null
    : respondingServers.filter((server) => getSystemIdentifier(server) !== majorityId);
}

/**
 * Blocks promoting a server, or copying data from it, unless most servers share its system identifier. This protects
 * against a primary that was reinitialized, because the standbys then hold the only copy of the old data.
 */
export function checkMajoritySystemId(
  snapshot: PostgresClusterSnapshot,
  server: PostgresServerSnapshot,
): readonly Message[] {
  const mismatchedServers = findSystemIdMismatches(snapshot);
  return mismatchedServers !== null && !mismatchedServers.includes(server)
    ? []
    : [createMessage("postgresql/cluster-not-shown", { member: server.member })];
}

/**
 * Blocks an action if the server's system identifier differs from the primary's, because it can then neither stream nor
 * be rewound.
 */
export function checkSameSystemId(primary: PostgresServerSnapshot, server: PostgresServerSnapshot): readonly Message[] {
  const [own, primaryId] = [server, primary].map(
    (one) =>
      getSystemIdentifier(one) ?? (one.controlFile.kind === "value" ? one.controlFile.value.systemIdentifier : null),
  );
  return own === null || primaryId === null || own === primaryId
    ? []
    : [createMessage("postgresql/other-cluster", { member: server.member, primary: primary.member })];
}

/**
 * How far a standby's WAL position may be ahead of the primary's before Evenkeel concludes that the standby replicates
 * from another server. A small lead is normal, because the standby and the primary are queried at slightly different
 * times.
 */
const maxAheadBytes = 64 << 20;

/**
 * Lists the standbys that stream from an unmonitored server and have more WAL than the primary has written. Their
 * upstream must be a writable clone of the primary, with the same system identifier and timeline.
 */
export function listStandbysOfClonedPrimary(snapshot: PostgresClusterSnapshot): readonly PostgresServerSnapshot[] {
  const written = findSolePrimary(snapshot)?.memberState.state.writeBytes ?? null;
  if (written === null) return [];
  return listStandbys(snapshot).filter(
    (one) =>
      findUpstreamServer(one.memberState.state, snapshot.servers) === null &&
      (getReceivedWalPosition(one) ?? 0) - written > maxAheadBytes,
  );
}
