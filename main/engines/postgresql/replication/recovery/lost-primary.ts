import {
  listStandbys,
  findUpstreamServer,
  hasStandbySignalFile,
  findServerAtUpstreamAddress,
  type PostgresServerSnapshot,
  type PostgresClusterSnapshot,
} from "../snapshot";
import { isSilenceProved } from "../../../shared/canary/silence";
import { findTimeline } from "../model/history/timelines";
import { isMajorVersionBelow } from "../reading/versions";
import { mayBePrimary } from "./role-checks";

export function isServerDown({ memberState }: PostgresServerSnapshot): boolean {
  return memberState.kind === "stopped" || memberState.kind === "hung";
}

/** Lists the servers, other than the failed primary, that may already have been promoted. */
export function listOtherPossiblePrimaries(
  { servers }: PostgresClusterSnapshot,
  lost: PostgresServerSnapshot,
): readonly PostgresServerSnapshot[] {
  return servers.filter((server) => server !== lost && mayBePrimary(server));
}

export function joinServerNames(servers: readonly PostgresServerSnapshot[]): string {
  return servers.map(({ member }) => member).join(", ");
}

/**
 * Returns whether the server would start as a primary, according to its files or, if they are unreadable, its last
 * known state.
 */
export function wouldStartAsPrimary(server: PostgresServerSnapshot): boolean {
  const { liveness, lastState, ledLast } = server;
  if (liveness.kind === "value" && !liveness.value.isDirectoryClosed) return !hasStandbySignalFile(server);
  return lastState === null ? ledLast !== null : !lastState.isInRecovery;
}

/**
 * Finds the server that was the primary before the outage, or returns null if that is unknown. It prefers the down
 * server that would start as a primary and has the latest timeline. If there is no single such server, it uses the
 * upstream that the standbys are configured with, although a standby that missed a failover may name the wrong server.
 */
export function findFailedPrimary(snapshot: PostgresClusterSnapshot): PostgresServerSnapshot | null {
  const downUpstreams = listDownUpstreams(snapshot);
  const down = snapshot.servers.filter(
    ({ memberState }) => memberState.kind !== "primary" && memberState.kind !== "standby",
  );
  const newest = Math.max(...snapshot.servers.map((server) => findTimeline(server) ?? 0));
  const latest = down.filter((server) => wouldStartAsPrimary(server) && findTimeline(server) === newest);
  // Before PostgreSQL 12, a standby that is not streaming does not show its upstream address. If that is true of all
  // standbys, an unknown upstream is no sign of an unmonitored primary, as a visible but unrecognized address would be.
  const isAddressHidden = listStandbys(snapshot).every(
    (one) => isMajorVersionBelow(one, 12) && one.memberState.state.receiver === null,
  );
  if (downUpstreams.length === 0 && !(isAddressHidden && listStandbys(snapshot).length > 0))
    return findPrimaryAfterVipMove(snapshot);
  // An unreachable upstream may be the source of a cascading standby. It is not taken for the primary if Evenkeel last
  // saw it as a standby, or last saw another server lead.
  const isFollowedUnread =
    !latest.some(({ ledLast }) => ledLast?.timeline === newest) &&
    downUpstreams.some((server) => findTimeline(server) === null && server.lastState?.isInRecovery !== true);
  const hasStandbyOnNewest = listStandbys(snapshot).some((standby) => findTimeline(standby) === newest);
  // If all standbys point at the same down server and its timeline is unknown, take that server as the failed primary.
  // Trust the standbys only if one of them is on the newest timeline, which shows that it has not missed a failover.
  if (isFollowedUnread && hasStandbyOnNewest && downUpstreams.length === 1) return downUpstreams[0] ?? null;
  if (latest.length === 1) return latest[0] ?? null;
  const isOutdated = (server: PostgresServerSnapshot): boolean => (findTimeline(server) ?? newest) < newest;
  const current = downUpstreams.filter(
    (server) => !isOutdated(server) && (latest.length === 0 || latest.includes(server)),
  );
  if (current.length > 0 || latest.length > 0) return current.length === 1 ? (current[0] ?? null) : null;
  // At this point, every server with a known timeline has been ruled out as the failed primary. If exactly one down
  // server has an unknown timeline, choose that server.
  const unknown = down.filter((server) => findTimeline(server) === null);
  return unknown.length === 1 ? (unknown[0] ?? null) : null;
}

/** Lists the down servers that standbys are configured to stream from. */
function listDownUpstreams(snapshot: PostgresClusterSnapshot): readonly PostgresServerSnapshot[] {
  const named = listStandbys(snapshot).map((server) => findUpstreamServer(server.memberState.state, snapshot.servers));
  return [...new Set(named)]
    .filter((server) => server !== null)
    .filter(({ memberState }) => memberState.kind !== "primary" && memberState.kind !== "standby");
}

/**
 * Finds the failed primary when its virtual IP has moved to a standby's host, so that the standbys' upstream address no
 * longer identifies it. If no standby is streaming, returns the only down server that was not a standby.
 */
function findPrimaryAfterVipMove(snapshot: PostgresClusterSnapshot): PostgresServerSnapshot | null {
  const { servers } = snapshot;
  const hasMoved = (standby: StandbyServer): boolean => {
    const { state } = standby.memberState;
    return (
      state.activity !== null &&
      !isStreaming(standby) &&
      findServerAtUpstreamAddress(state, servers)?.memberState.kind === "standby"
    );
  };
  const downServers = servers.filter(
    (server) =>
      isServerDown(server) &&
      !hasStandbySignalFile(server) &&
      server.liveness.kind === "value" &&
      !server.liveness.value.isDirectoryClosed,
  );
  return downServers.length === 1 && listStandbys(snapshot).every(hasMoved) ? (downServers[0] ?? null) : null;
}

type StandbyServer = ReturnType<typeof listStandbys>[number];

/**
 * Finds a standby that is still streaming from `source`, or from an unknown server. Cascading standbys are ignored,
 * because they keep streaming after the primary fails.
 */
export function findStreamingStandby(
  snapshot: PostgresClusterSnapshot,
  source: PostgresServerSnapshot,
): StandbyServer | undefined {
  return listStandbys(snapshot).find((one) => mayStreamFrom(snapshot, one, source));
}

/**
 * A standby whose address leads to another possible primary is a witness of that server, and not of this one. Any other
 * address may be a virtual IP that has moved since the connection was opened.
 */
function mayStreamFrom(
  snapshot: PostgresClusterSnapshot,
  standby: StandbyServer,
  source: PostgresServerSnapshot,
): boolean {
  if (!isStreaming(standby) || isStreamingFromStandby(snapshot, standby)) return false;
  const upstream = findUpstreamServer(standby.memberState.state, snapshot.servers);
  if (upstream === null || upstream === source) return true;
  return upstream !== findFailedPrimary(snapshot) && !mayBePrimary(upstream);
}

/**
 * The longest expected gap between replication messages from a busy primary, which sends WAL continuously. An idle
 * primary has a longer limit, `idleSilenceMs`, because it may send nothing for half of wal_receiver_timeout.
 */
const busySilenceMs = 10_000;
const idleSilenceMs = 35_000;

/**
 * Finds a standby that recently received a message from the unreachable primary, which shows that the primary is still
 * running. "Recently" means within 10 seconds, or within 35 seconds if the message arrived after Evenkeel lost contact
 * with the primary's host. A canary shortens that. The `streaming` status alone proves nothing, because it persists for a minute after a power
 * failure.
 */
export function findRecentlyStreamingStandby(
  snapshot: PostgresClusterSnapshot,
  source: PostgresServerSnapshot,
): StandbyServer | undefined {
  const { reachability } = source;
  return listStandbys(snapshot).find((one) => {
    if (!mayStreamFrom(snapshot, one, source)) return false;
    const lastContactMs = one.memberState.state.receiverIdleMs ?? 0;
    if (isSilenceProved(one.canary, source.node, lastContactMs)) return false;
    const isMessageAfterOutage =
      reachability.state !== "unreachable" || one.state.evidence.takenAt - lastContactMs > reachability.since;
    return lastContactMs < (isMessageAfterOutage ? idleSilenceMs : busySilenceMs);
  });
}

/**
 * Returns true if the server is a cascading standby: it streams from another running standby, and `isSource` returns
 * true for that upstream.
 */
export function isCascadingStandby(
  snapshot: PostgresClusterSnapshot,
  server: StandbyServer,
  isSource: (source: PostgresServerSnapshot) => boolean,
): boolean {
  const source = findUpstreamServer(server.memberState.state, snapshot.servers);
  return source !== null && isSource(source) && isStreaming(server) && isStreamingFromStandby(snapshot, server);
}

/**
 * Returns true if this standby streams from another standby and that upstream lists it in pg_stat_replication. The
 * configured address alone is not enough, because a virtual IP may have moved since the connection was opened.
 */
function isStreamingFromStandby(
  { servers }: PostgresClusterSnapshot,
  { memberState, addresses }: StandbyServer,
): boolean {
  const source = findUpstreamServer(memberState.state, servers);
  if (source?.memberState.kind !== "standby" || source.replication.kind !== "value" || addresses.kind !== "value")
    return false;
  return source.replication.value.some(({ clientAddress }) => addresses.value.includes(clientAddress ?? ""));
}

function isStreaming({ memberState }: StandbyServer): boolean {
  return memberState.state.receiver?.status === "streaming";
}
