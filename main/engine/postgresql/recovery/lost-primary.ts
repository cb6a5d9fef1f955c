import { standbysOf, upstreamOf, wasStandby, whoIsFollowed, type Server, type ServersSnapshot } from "../snapshot";
import { mayBePrimary } from "./judges";

export function isGone({ standing }: Server): boolean {
  return standing.kind === "stopped" || standing.kind === "hung";
}

/** Servers beside the lost primary of which it cannot be told whether they were promoted already. */
export function undeterminedBeside({ servers }: ServersSnapshot, lost: Server): readonly Server[] {
  return servers.filter((server) => server !== lost && mayBePrimary(server));
}

export function namesOf(servers: readonly Server[]): string {
  return servers.map(({ member }) => member).join(", ");
}

/** The server that the standbys point at and that is no longer there; null when they do not agree on one. */
export function lostPrimary(snapshot: ServersSnapshot): Server | null {
  const named = standbysOf(snapshot).map((server) => upstreamOf(server.standing.state, snapshot.servers));
  const gone = new Set(
    named.filter(
      (server) => server !== null && server.standing.kind !== "primary" && server.standing.kind !== "standby",
    ),
  );
  return gone.size === 0 ? behindMovedAddress(snapshot) : gone.size === 1 ? ([...gone][0] ?? null) : null;
}

/**
 * A virtual address may leave the host of a primary that is gone for a standby's, so that the standbys point at one of their own. Then it is the
 * one server that is gone and was none, as long as nobody feeds them from elsewhere.
 */
function behindMovedAddress(snapshot: ServersSnapshot): Server | null {
  const { servers } = snapshot;
  const hasMoved = (standby: StandbyServer): boolean => {
    const { state } = standby.standing;
    return state.activity !== null && !isFed(standby) && whoIsFollowed(state, servers)?.standing.kind === "standby";
  };
  const gone = servers.filter(
    (server) =>
      isGone(server) &&
      !wasStandby(server) &&
      server.liveness.kind === "value" &&
      !server.liveness.value.isDirectoryClosed,
  );
  return gone.length === 1 && standbysOf(snapshot).every(hasMoved) ? (gone[0] ?? null) : null;
}

type StandbyServer = ReturnType<typeof standbysOf>[number];

/** A standby that something feeds which may be the primary. One behind another standby goes on receiving when the primary is dead. */
export function stillFed(snapshot: ServersSnapshot): StandbyServer | undefined {
  return standbysOf(snapshot).find((one) => isFed(one) && !isBehindStandby(snapshot, one));
}

/** By the word of both: an address may have moved to that standby's host since the connection was made. */
function isBehindStandby({ servers }: ServersSnapshot, { standing, addresses }: StandbyServer): boolean {
  const source = upstreamOf(standing.state, servers);
  if (source?.standing.kind !== "standby" || source.replication.kind !== "value" || addresses.kind !== "value")
    return false;
  return source.replication.value.some(({ clientAddress }) => addresses.value.includes(clientAddress ?? ""));
}

function isFed({ standing }: StandbyServer): boolean {
  return standing.state.receiver?.status === "streaming";
}
