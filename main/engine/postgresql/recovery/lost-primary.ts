import {
  listStandbys,
  findUpstreamServer,
  wasStandby,
  findUpstreamAddressOwner,
  type Server,
  type ServersSnapshot,
} from "../snapshot";
import { findTimeline } from "../timelines";
import { isOlderThan } from "../versions";
import { mayBePrimary } from "./conditions";

export function isDown({ memberState }: Server): boolean {
  return memberState.kind === "stopped" || memberState.kind === "hung";
}

/** Lists the servers, other than the failed primary, that may already have been promoted. */
export function listOtherPossiblePrimaries({ servers }: ServersSnapshot, lost: Server): readonly Server[] {
  return servers.filter((server) => server !== lost && mayBePrimary(server));
}

export function joinServerNames(servers: readonly Server[]): string {
  return servers.map(({ member }) => member).join(", ");
}

/**
 * Returns whether the server would start as a primary, according to its files or, if they are unreadable, its last
 * known state.
 */
export function wouldStartAsPrimary(server: Server): boolean {
  const { liveness, lastState, ledTimeline } = server;
  if (liveness.kind === "value" && !liveness.value.isDirectoryClosed) return !wasStandby(server);
  return lastState === null ? ledTimeline !== null : !lastState.isInRecovery;
}

/**
 * Finds the most recent primary, which is no longer serving, or returns null if it cannot be determined. Only a
 * promotion creates a timeline, so the former primary with the latest timeline is the most recent. The standbys'
 * upstream is used only if the timelines are inconclusive, because a standby may have missed a failover.
 */
export function findFailedPrimary(snapshot: ServersSnapshot): Server | null {
  const followed = listDownUpstreams(snapshot);
  const down = snapshot.servers.filter(
    ({ memberState }) => memberState.kind !== "primary" && memberState.kind !== "standby",
  );
  const newest = Math.max(...snapshot.servers.map((server) => findTimeline(server) ?? 0));
  const latest = down.filter((server) => wouldStartAsPrimary(server) && findTimeline(server) === newest);
  // Standbys that follow an unknown address may have a primary that is not monitored. Before 12 an idle standby shows no address at all.
  const isAddressHidden = listStandbys(snapshot).every(
    (one) => isOlderThan(one, 12) && one.memberState.state.receiver === null,
  );
  if (followed.length === 0 && !(isAddressHidden && listStandbys(snapshot).length > 0))
    return findPrimaryAfterVipMove(snapshot);
  const isFollowedUnread = followed.some((server) => findTimeline(server) === null);
  const hasStandbyOnNewest = listStandbys(snapshot).some((standby) => findTimeline(standby) === newest);
  // The unreadable server may also be on the newest timeline, and nothing indicates that the standbys missed a
  // failover.
  if (isFollowedUnread && hasStandbyOnNewest && followed.length === 1) return followed[0] ?? null;
  if (latest.length === 1) return latest[0] ?? null;
  const isOutdated = (server: Server): boolean => (findTimeline(server) ?? newest) < newest;
  const current = followed.filter((server) => !isOutdated(server) && (latest.length === 0 || latest.includes(server)));
  if (current.length > 0 || latest.length > 0) return current.length === 1 ? (current[0] ?? null) : null;
  // A later timeline exists that no readable server created, so an unreadable server must have created it.
  const unread = down.filter((server) => findTimeline(server) === null);
  return unread.length === 1 ? (unread[0] ?? null) : null;
}

/** Lists the servers that standbys are configured to stream from but that are not serving. */
function listDownUpstreams(snapshot: ServersSnapshot): readonly Server[] {
  const named = listStandbys(snapshot).map((server) => findUpstreamServer(server.memberState.state, snapshot.servers));
  return [...new Set(named)]
    .filter((server) => server !== null)
    .filter(({ memberState }) => memberState.kind !== "primary" && memberState.kind !== "standby");
}

/**
 * Finds the failed primary when its virtual IP has moved to a standby's host, so that the standbys appear to point at a
 * standby. If none of them is streaming, the primary is the only down server that was not a standby.
 */
function findPrimaryAfterVipMove(snapshot: ServersSnapshot): Server | null {
  const { servers } = snapshot;
  const hasMoved = (standby: StandbyServer): boolean => {
    const { state } = standby.memberState;
    return (
      state.activity !== null &&
      !isStreaming(standby) &&
      findUpstreamAddressOwner(state, servers)?.memberState.kind === "standby"
    );
  };
  const downServers = servers.filter(
    (server) =>
      isDown(server) &&
      !wasStandby(server) &&
      server.liveness.kind === "value" &&
      !server.liveness.value.isDirectoryClosed,
  );
  return downServers.length === 1 && listStandbys(snapshot).every(hasMoved) ? (downServers[0] ?? null) : null;
}

type StandbyServer = ReturnType<typeof listStandbys>[number];

/**
 * Finds a standby that is still streaming from a server that may be the primary. Cascading standbys are ignored,
 * because they keep streaming after the primary fails.
 */
export function findStreamingStandby(snapshot: ServersSnapshot): StandbyServer | undefined {
  return listStandbys(snapshot).find((one) => isStreaming(one) && !isStreamingFromStandby(snapshot, one));
}

/**
 * A busy primary sends WAL continuously. An idle one sends nothing until the standby pings it, after half of
 * wal_receiver_timeout.
 */
const busySilenceMs = 10_000;
const idleSilenceMs = 35_000;

/**
 * Finds a standby that recently received a message from a primary that Evenkeel cannot reach. The receiver's status
 * alone proves nothing, because it stays `streaming` for a minute after a power failure. A message received after the
 * host became unreachable counts as evidence for longer.
 */
export function findLiveReceiver(snapshot: ServersSnapshot, { reachability }: Server): StandbyServer | undefined {
  return listStandbys(snapshot).find((one) => {
    if (!isStreaming(one) || isStreamingFromStandby(snapshot, one)) return false;
    const silentMs = one.memberState.state.receiverSilentMs ?? 0;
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
  const source = findUpstreamServer(server.memberState.state, snapshot.servers);
  return source !== null && isSource(source) && isStreaming(server) && isStreamingFromStandby(snapshot, server);
}

/**
 * Returns true only if both standbys confirm the connection, because a virtual IP may have moved to the source's host
 * after the connection was opened.
 */
function isStreamingFromStandby({ servers }: ServersSnapshot, { memberState, addresses }: StandbyServer): boolean {
  const source = findUpstreamServer(memberState.state, servers);
  if (source?.memberState.kind !== "standby" || source.replication.kind !== "value" || addresses.kind !== "value")
    return false;
  return source.replication.value.some(({ clientAddress }) => addresses.value.includes(clientAddress ?? ""));
}

function isStreaming({ memberState }: StandbyServer): boolean {
  return memberState.state.receiver?.status === "streaming";
}
