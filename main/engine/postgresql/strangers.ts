import { sentence, type Sentence } from "../../../contract/i18n/message";
import { toldByMajority } from "../shared/told-by-most";
import { receivedBytes, solePrimary, standbysOf, upstreamOf, type Server, type ServersSnapshot } from "./snapshot";

/** Returns the server's system identifier, or null if the server could not be queried. */
function identifierOf({ state }: Server): string | null {
  return state.kind === "value" ? state.value.systemIdentifier : null;
}

/**
 * Lists the servers whose system identifier differs from the majority of the responding servers. Returns null if there
 * is no majority.
 */
export function strangersIn({ servers }: ServersSnapshot): readonly Server[] | null {
  const telling = servers.filter((server) => identifierOf(server) !== null);
  const most = toldByMajority(telling.map((server) => identifierOf(server) ?? ""));
  return most === null && telling.length > 0 ? null : telling.filter((server) => identifierOf(server) !== most);
}

/**
 * Blocks using a server as a data source or promoting it unless it has the majority's system identifier. If the primary
 * was reinitialized or replaced, the standbys hold the only copy of the old data.
 */
export function objectionsToModel(snapshot: ServersSnapshot, server: Server): readonly Sentence[] {
  const strangers = strangersIn(snapshot);
  return strangers !== null && !strangers.includes(server)
    ? []
    : [sentence("postgresql/cluster-not-shown", { member: server.member })];
}

/**
 * Blocks an action if the server's system identifier differs from the primary's, because it can then neither stream nor
 * be rewound.
 */
export function objectionsToHistory(primary: Server, server: Server): readonly Sentence[] {
  const [own, its] = [identifierOf(server), identifierOf(primary)];
  return own === null || its === null || own === its
    ? []
    : [sentence("postgresql/other-cluster", { member: server.member, primary: primary.member })];
}

/**
 * How far a standby may appear to be ahead of the primary. It is more than a busy primary writes between the readings
 * of two servers.
 */
const aheadBytes = 64 << 20;

/**
 * Lists the standbys that stream from an unmonitored server and have more WAL than the primary ever wrote. Their source
 * must be a writable clone of the primary, with the same identifier and timeline.
 */
export function followersOfClones(snapshot: ServersSnapshot): readonly Server[] {
  const written = solePrimary(snapshot)?.standing.state.writeBytes ?? null;
  if (written === null) return [];
  return standbysOf(snapshot).filter(
    (one) =>
      upstreamOf(one.standing.state, snapshot.servers) === null && (receivedBytes(one) ?? 0) - written > aheadBytes,
  );
}
