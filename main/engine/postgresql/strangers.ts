import { sentence, type Sentence } from "../../../contract/i18n/message";
import { toldByMajority } from "../shared/told-by-most";
import { receivedBytes, solePrimary, standbysOf, upstreamOf, type Server, type ServersSnapshot } from "./snapshot";

/** What a server says of the database cluster it holds; null where it tells nothing. */
function identifierOf({ state }: Server): string | null {
  return state.kind === "value" ? state.value.systemIdentifier : null;
}

/** Servers that hold another database cluster than more than half of those that tell; null where no such half agrees. */
export function strangersIn({ servers }: ServersSnapshot): readonly Server[] | null {
  const telling = servers.filter((server) => identifierOf(server) !== null);
  const most = toldByMajority(telling.map((server) => identifierOf(server) ?? ""));
  return most === null && telling.length > 0 ? null : telling.filter((server) => identifierOf(server) !== most);
}

/**
 * A primary that was created anew, or that came from elsewhere, has standbys that hold the only copy of the old data: nothing is made after
 * its model, and no stranger takes its place.
 */
export function objectionsToModel(snapshot: ServersSnapshot, server: Server): readonly Sentence[] {
  const strangers = strangersIn(snapshot);
  return strangers !== null && !strangers.includes(server)
    ? []
    : [sentence("postgresql/cluster-not-shown", { member: server.member })];
}

/** What holds another database cluster can neither stream from the primary nor be rewound to it. */
export function objectionsToHistory(primary: Server, server: Server): readonly Sentence[] {
  const [own, its] = [identifierOf(server), identifierOf(primary)];
  return own === null || its === null || own === its
    ? []
    : [sentence("postgresql/other-cluster", { member: server.member, primary: primary.member })];
}

/** More than a busy primary writes between the reading of one server and the next. */
const aheadBytes = 64 << 20;

/**
 * Standbys that have more than the one primary ever wrote, from a server that is not kept here: of a clone of it, which has its identifier and
 * timeline and writes on its own.
 */
export function followersOfClones(snapshot: ServersSnapshot): readonly Server[] {
  const written = solePrimary(snapshot)?.standing.state.writeBytes ?? null;
  if (written === null) return [];
  return standbysOf(snapshot).filter(
    (one) =>
      upstreamOf(one.standing.state, snapshot.servers) === null && (receivedBytes(one) ?? 0) - written > aheadBytes,
  );
}
