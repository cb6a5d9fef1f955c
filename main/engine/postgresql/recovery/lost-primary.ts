import { standbysOf, upstreamOf, wasStandby, whoIsFollowed, type Server, type ServersSnapshot } from "../snapshot";
import { findTimeline } from "../timelines";
import { isOlderThan } from "../versions";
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

/** Its files, or else its last answer, show that it would start as a primary. */
export function wouldStartAsPrimary(server: Server): boolean {
  const { liveness, lastState } = server;
  if (liveness.kind === "value" && !liveness.value.isDirectoryClosed) return !wasStandby(server);
  return lastState?.isInRecovery === false;
}

/**
 * The last primary, which no longer serves; null if it cannot be determined. Only a promotion begins a timeline, so the former primary with
 * the latest one led last. Where the standbys point decides only if the timelines do not, because a standby may have missed a failover.
 */
export function lostPrimary(snapshot: ServersSnapshot): Server | null {
  const followed = listFollowed(snapshot);
  const down = snapshot.servers.filter(({ standing }) => standing.kind !== "primary" && standing.kind !== "standby");
  const newest = Math.max(...snapshot.servers.map((server) => findTimeline(server) ?? 0));
  const latest = down.filter((server) => wouldStartAsPrimary(server) && findTimeline(server) === newest);
  // Standbys that follow an unknown address may have a primary that is not monitored. Before 12 an idle standby shows no address at all.
  const isAddressHidden = standbysOf(snapshot).every(
    (one) => isOlderThan(one, 12) && one.standing.state.receiver === null,
  );
  if (followed.length === 0 && !(isAddressHidden && standbysOf(snapshot).length > 0))
    return behindMovedAddress(snapshot);
  const isFollowedUnread = followed.some((server) => findTimeline(server) === null);
  const hasStandbyOnNewest = standbysOf(snapshot).some((standby) => findTimeline(standby) === newest);
  // The unreadable server may be on that timeline too, and the standbys have missed nothing that is known.
  if (isFollowedUnread && hasStandbyOnNewest && followed.length === 1) return followed[0] ?? null;
  if (latest.length === 1) return latest[0] ?? null;
  const isOutdated = (server: Server): boolean => (findTimeline(server) ?? newest) < newest;
  const current = followed.filter((server) => !isOutdated(server) && (latest.length === 0 || latest.includes(server)));
  if (current.length > 0 || latest.length > 0) return current.length === 1 ? (current[0] ?? null) : null;
  // A later timeline exists and no readable server began it.
  const unread = down.filter((server) => findTimeline(server) === null);
  return unread.length === 1 ? (unread[0] ?? null) : null;
}

/** The servers that standbys point at and that do not serve. */
function listFollowed(snapshot: ServersSnapshot): readonly Server[] {
  const named = standbysOf(snapshot).map((server) => upstreamOf(server.standing.state, snapshot.servers));
  return [...new Set(named)]
    .filter((server) => server !== null)
    .filter(({ standing }) => standing.kind !== "primary" && standing.kind !== "standby");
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

/** A busy primary sends all the time. An idle one is silent until the standby asks, after half of wal_receiver_timeout. */
const busySilenceMs = 10_000;
const idleSilenceMs = 35_000;

/**
 * A standby that has recently heard from a primary which does not answer Evenkeel. The receiver's status alone proves nothing: it stays
 * `streaming` for a minute after a power cut. A message that came after the host became unreachable counts for longer.
 */
export function findLiveReceiver(snapshot: ServersSnapshot, { reachability }: Server): StandbyServer | undefined {
  return standbysOf(snapshot).find((one) => {
    if (!isFed(one) || isBehindStandby(snapshot, one)) return false;
    const silentMs = one.standing.state.receiverSilentMs ?? 0;
    const wasHeardSince =
      reachability.state !== "unreachable" || one.state.evidence.takenAt - silentMs > reachability.since;
    return silentMs < (wasHeardSince ? idleSilenceMs : busySilenceMs);
  });
}

/** Whether a server streams from a running standby that `isSource` accepts. */
export function isCascading(
  snapshot: ServersSnapshot,
  server: StandbyServer,
  isSource: (source: Server) => boolean,
): boolean {
  const source = upstreamOf(server.standing.state, snapshot.servers);
  return source !== null && isSource(source) && isFed(server) && isBehindStandby(snapshot, server);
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
