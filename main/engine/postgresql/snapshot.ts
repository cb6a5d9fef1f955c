import type { Reachability } from "../../../contract/model/health";
import { sentence, type Sentence } from "../../../contract/i18n/message";
import type { MemberReadings } from "../engine";
import type { Reading } from "../../probe/probe";
import { countStalledWrites } from "../shared/postgresql-server/stalls";
import { blocksSince, type Blocks } from "../shared/postgresql-server/blocks";
import type { Keeper } from "../shared/keeper";
import { notServing, type NotServing } from "../shared/member-process";
import { isOutOfConnections } from "../shared/postgresql-server/health";
import type { Archiving, PreparedTransaction, Slot } from "../shared/postgresql-server/probes";
import { growthOfSlots, type SlotKeeper } from "../shared/postgresql-server/slots";
import { keepsRestarting } from "../shared/process-liveness";
import { parseConnection } from "./conninfo";
import type { StoredSettings } from "./stored-settings";
import type { ControlFile, Liveness } from "./on-disk";
import type { PostgresqlProbes, Replay, Replica, ServerState } from "./probes";
import { inCommonForm, type PostgresqlSite, type postgresqlSettings } from "./settings";

/** A server's current role, or the reason why it is not serving. */
export type Standing =
  | { readonly kind: "primary"; readonly state: ServerState }
  | { readonly kind: "standby"; readonly state: ServerState }
  | NotServing;

export interface Server extends SlotKeeper, Place {
  readonly site: PostgresqlSite;
  readonly member: string;
  readonly node: string;
  readonly reachability: Reachability;
  readonly standing: Standing;
  readonly state: Reading<ServerState>;
  readonly replication: Reading<readonly Replica[]>;
  readonly prepared: Reading<readonly PreparedTransaction[]>;
  readonly sizes: Reading<{ readonly databaseBytes: number }>;
  readonly replay: Reading<Replay>;
  readonly archiving: Reading<Archiving>;
  readonly liveness: Reading<Liveness>;
  readonly keeper: Reading<Keeper>;
  readonly controlFile: Reading<ControlFile>;
  readonly latestTimeline: Reading<number>;
  readonly walTimeline: Reading<number>;
  readonly storedSettings: Reading<StoredSettings>;
  readonly rewindRoles: Reading<readonly string[]>;
  readonly tablespaces: Reading<readonly string[]>;
  readonly isLocalOnlyUser: Reading<boolean>;
  readonly missingPrograms: Reading<readonly string[]>;
  readonly unlogged: Reading<readonly string[]>;
  /** The server's current state, or its last known state. Null if it has not responded since Evenkeel started. */
  readonly lastState: ServerState | null;
  /** The server's state in the previous poll, or null if there was none. */
  readonly previousState: ServerState | null;
  readonly managers: Reading<readonly string[]>;
  /** The members that have received WAL or a keepalive from this server since the previous poll. */
  readonly receivers: readonly string[];
  /**
   * The rate of WAL written (primary) or received (standby) since the previous poll. Null until there are two readings.
   */
  readonly walBytesPerSecond: number | null;
  readonly blocks: Blocks | null;
  readonly stalledWriteCount: number;
  readonly keepsRestarting: boolean;
  /** True if WAL that had been received by the previous poll has still not been replayed. */
  readonly replayStoodStill: boolean;
  /**
   * The number of commits that were blocked in both this poll and the previous one. Null until there are two readings.
   */
  readonly hungCommits: number | null;
}

/** The addresses at which a server can be reached. */
interface Place {
  /** The server's inventory entries, one for each address under which it was added. */
  readonly sites: readonly PostgresqlSite[];
  readonly addresses: Reading<readonly string[]>;
}

export interface ServersSnapshot {
  /** The distinct servers. A server that was added under several addresses appears once. */
  readonly servers: readonly Server[];
  /** Inventory members that are a second address of another member's server. `of` names that member. */
  readonly aliases: readonly { readonly member: string; readonly node: string; readonly of: string }[];
}

type Readings = MemberReadings<typeof postgresqlSettings, PostgresqlProbes>;

export function snapshotServers(members: readonly Readings[]): ServersSnapshot {
  const all = members.map((one) => ({ ...one, site: inCommonForm(one.site) }));
  const firstOf = (one: Readings): Readings => all.find((other) => isSameServer(other, one)) ?? one;
  const distinct = all.filter((one) => firstOf(one) === one);
  const places = distinct.map((one) => ({
    member: one.site.member,
    sites: all.filter((other) => firstOf(other) === one).map(({ site }) => site),
    addresses: one.readings.addresses,
  }));
  const receivers = distinct.flatMap((one) => receivingFrom(one, places));
  return {
    servers: distinct.map((one, at) =>
      serverOf(
        one,
        receivers.filter(({ from }) => from === one.site.member).map(({ member }) => member),
        places[at]?.sites ?? [],
      ),
    ),
    aliases: all
      .filter((one) => firstOf(one) !== one)
      .map((one) => ({ member: one.site.member, node: one.site.node, of: firstOf(one).site.member })),
  };
}

/**
 * Returns whether two members are the same server. A server can have several addresses, so this compares the system
 * identifier, data directory, start time and PID. The start time alone is not enough, because a script can start two
 * servers in the same millisecond.
 */
function isSameServer(one: Readings, other: Readings): boolean {
  if (one === other) return true;
  const [own, its] = [one.readings.state, other.readings.state];
  if (own.kind !== "value" || its.kind !== "value") return false;
  const [ownProcess, itsProcess] = [pidIn(one), pidIn(other)];
  return (
    own.value.systemIdentifier === its.value.systemIdentifier &&
    own.value.startedAt === its.value.startedAt &&
    one.site.settings.dataDirectory === other.site.settings.dataDirectory &&
    (ownProcess === null || itsProcess === null || ownProcess === itsProcess)
  );
}

function pidIn({ readings: { liveness } }: Readings): number | null {
  return liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.pid : null;
}

/** Finds the member from which a standby has received WAL or a keepalive since the previous poll. */
function receivingFrom(
  { site, readings, previous }: Readings,
  places: readonly (Place & { readonly member: string })[],
): readonly { readonly member: string; readonly from: string }[] {
  const { state, replay } = readings;
  if (state.kind !== "value" || state.value.receiver === null || previous === undefined) return [];
  const others = places.filter(({ member }) => member !== site.member);
  const from = findAt(others, upstreamAddress(state.value))?.member;
  const hasHeard = isLater(previous.replay, replay, ({ heardAt }) => heardAt);
  const hasReceived = isLater(previous.state, state, ({ receiveBytes }) => receiveBytes);
  return from !== undefined && (hasHeard || hasReceived) ? [{ member: site.member, from }] : [];
}

function isLater<T>(before: Reading<T>, now: Reading<T>, of: (value: T) => number | null): boolean {
  if (before.kind !== "value" || now.kind !== "value") return false;
  const [from, to] = [of(before.value), of(now.value)];
  return from !== null && to !== null && to > from;
}

function serverOf(
  { site, reachability, readings, previous }: Readings,
  receivers: readonly string[],
  sites: readonly PostgresqlSite[],
): Server {
  const previousState = previous?.state.kind === "value" ? previous.state.value : null;
  return {
    site,
    sites,
    member: site.member,
    node: site.node,
    reachability,
    standing: standingOf(site.member, readings, previous, receivers),
    ...readings,
    lastState: readings.state.kind === "value" ? readings.state.value : previousState,
    previousState,
    receivers,
    walBytesPerSecond: previous === undefined ? null : walRate(previous.state, readings.state),
    blocks: previous === undefined ? null : blocksSince(previous.state, readings.state),
    stalledWriteCount: countStalledWrites(previous?.state, readings.state),
    slotGrowth: previous === undefined ? new Map() : growthOfSlots(previous.slotsEachMinute, readings.slots),
    keepsRestarting: keepsRestarting(previous?.liveness, readings.liveness),
    hungCommits: previous === undefined ? null : hungCommits(previous.state, readings.state),
    replayStoodStill: previous !== undefined && hasStoodStill(previous.state, readings.state),
  };
}

function standingOf(
  member: string,
  { state, liveness, activity }: Readings["readings"],
  previous: Readings["previous"],
  receivers: readonly string[],
): Standing {
  if (state.kind === "value") return { kind: state.value.isInRecovery ? "standby" : "primary", state: state.value };
  const witnesses = { liveness, activity, activityBefore: previous?.activity, receivers };
  return notServing("postgresql", member, state.reason, witnesses);
}

/** Returns true if WAL that had been received by the previous poll has still not been replayed. */
function hasStoodStill(before: Reading<ServerState>, now: Reading<ServerState>): boolean {
  if (before.kind !== "value" || now.kind !== "value") return false;
  const [had, replayed] = [before.value.receiveBytes, now.value.replayBytes];
  return had !== null && replayed !== null && replayed < had;
}

function hungCommits(before: Reading<ServerState>, now: Reading<ServerState>): number | null {
  const [had, has] = [before, now].map((one) => (one.kind === "value" ? one.value.activity?.commitWaitCount : null));
  return had == null || has == null ? null : Math.min(had, has);
}

export function isReplayPaused({ replay }: Server): boolean {
  return replay.kind === "value" && replay.value.isPaused === true;
}

export function isDelayed({ replay, storedSettings }: Server): boolean {
  if (replay.kind === "value") return replay.value.delayMs > 0;
  return storedSettings.kind === "value" && storedSettings.value.applyDelay !== null;
}

function walRate(before: Reading<ServerState>, now: Reading<ServerState>): number | null {
  if (before.kind !== "value" || now.kind !== "value") return null;
  const seconds = (now.evidence.takenAt - before.evidence.takenAt) / 1000;
  const from = before.value.writeBytes ?? before.value.receiveBytes;
  const to = now.value.writeBytes ?? now.value.receiveBytes;
  // A position that moves backwards means a different WAL history, so no rate can be computed.
  return from === null || to === null || seconds <= 0 || to < from ? null : (to - from) / seconds;
}

/** Explains why a standby shows no WAL receiver: it has none, or the role lacks the privilege to see it. */
export function whyNoReceiver({ activity }: ServerState): Sentence {
  return sentence(activity === null ? "postgresql/sessions-not-seen" : "postgresql/no-receiver");
}

export function primariesOf({
  servers,
}: ServersSnapshot): readonly (Server & { standing: Standing & { kind: "primary" } })[] {
  return servers.filter(
    (server): server is Server & { standing: Standing & { kind: "primary" } } => server.standing.kind === "primary",
  );
}

export function standbysOf({
  servers,
}: ServersSnapshot): readonly (Server & { standing: Standing & { kind: "standby" } })[] {
  return servers.filter(
    (server): server is Server & { standing: Standing & { kind: "standby" } } => server.standing.kind === "standby",
  );
}

/**
 * Returns true for a primary that has reached its connection limit. It cannot be queried, so its role comes from its
 * files.
 */
export function isFullPrimary({ state, liveness }: Server): boolean {
  return (
    isOutOfConnections(state) &&
    liveness.kind === "value" &&
    !liveness.value.isDirectoryClosed &&
    liveness.value.standbyMark === null
  );
}

/**
 * Returns true for a primary that is starting up or shutting down: it rejects connections for that reason and has no
 * standby.signal.
 */
export function isPrimaryInRecovery({ standing, liveness }: Server): boolean {
  return (
    standing.kind === "refusing" &&
    (standing.reason.code === "wire/starting-up" || standing.reason.code === "wire/shutting-down") &&
    liveness.kind === "value" &&
    !liveness.value.isDirectoryClosed &&
    liveness.value.standbyMark === null
  );
}

/** Returns the primary, or null if there is none or more than one. */
export function solePrimary(snapshot: ServersSnapshot): (Server & { standing: Standing & { kind: "primary" } }) | null {
  const primaries = primariesOf(snapshot);
  return primaries.length === 1 ? (primaries[0] ?? null) : null;
}

/**
 * Returns true for a log-shipping standby, which has no `primary_conninfo` and restores WAL from an archive. Its lag is
 * still reported.
 */
export function followsArchive({ primaryConnection, hasArchive }: ServerState): boolean {
  return primaryConnection === "" && hasArchive;
}

/** Returns whether the server's files mark it as a standby. */
export function wasStandby({ liveness }: Server): boolean {
  return liveness.kind === "value" && liveness.value.standbyMark !== null;
}

/**
 * Returns evidence that the primary may be an unmonitored server, or null if there is none. This applies if all
 * monitored servers are or were standbys, and one of them streams from an unknown server or is down, so that its
 * upstream is unknown.
 */
export function whyPrimaryElsewhere(snapshot: ServersSnapshot): Sentence | null {
  const { servers } = snapshot;
  const gone = servers.filter(({ standing }) => standing.kind === "stopped" || standing.kind === "hung");
  if (servers.some(({ standing }) => standing.kind === "primary") || gone.some((one) => !wasStandby(one))) return null;
  const fed = standbysOf(snapshot).find(
    ({ standing: { state } }) => state.receiver?.status === "streaming" && upstreamOf(state, servers) === null,
  );
  if (fed !== undefined) {
    const upstream = upstreamName(fed.standing.state, servers);
    return sentence("postgresql/fed-from-elsewhere", { member: fed.member, upstream });
  }
  return gone[0] === undefined ? null : sentence("postgresql/was-standby", { member: gone[0].member });
}

/**
 * Returns the end of a standby's WAL, which is the greater of the received and replayed positions. After a restart, the
 * received position is null until the standby connects, and can then be the start of a segment that was already partly
 * replayed.
 */
export function receivedBytes({ standing }: Server): number | null {
  if (standing.kind !== "standby") return null;
  const { receiveBytes, replayBytes } = standing.state;
  return receiveBytes === null || replayBytes === null
    ? (receiveBytes ?? replayBytes)
    : Math.max(receiveBytes, replayBytes);
}

/** Returns whether the standby is streaming and has the primary's timeline and system identifier. */
export function isStreamingFrom(standby: ServerState, primary: ServerState): boolean {
  return (
    standby.receiver?.status === "streaming" &&
    standby.timeline === primary.timeline &&
    standby.systemIdentifier === primary.systemIdentifier
  );
}

/**
 * Returns true only if the standby is confirmed not to stream from the primary. A role without pg_read_all_stats cannot
 * see the WAL receiver, so the result is then false.
 */
export function isLeftOutOf(standby: ServerState, primary: ServerState): boolean {
  return standby.activity !== null && !isStreamingFrom(standby, primary);
}

interface Address {
  readonly host: string | null;
  readonly port: number;
}

function upstreamAddress({ receiver, primaryConnection }: ServerState): Address {
  const configured = parseConnection(primaryConnection);
  return {
    host: receiver?.senderHost ?? configured.get("host") ?? configured.get("hostaddr") ?? null,
    port: receiver?.senderPort ?? Number(configured.get("port") ?? 5432),
  };
}

/**
 * Finds the server at an address. Current host addresses take priority, because a virtual IP moves between hosts.
 * Addresses saved at discovery are the fallback.
 */
function findAt<P extends Place>(places: readonly P[], { host, port }: Address): P | null {
  if (host === null) return null;
  const listening = places.filter(({ sites }) => sites.some(({ settings }) => settings.port === port));
  return (
    listening.find(({ addresses }) => addresses.kind === "value" && addresses.value.includes(host)) ??
    listening.find(({ sites }) => sites.some(({ node, settings }) => [settings.host, node].includes(host))) ??
    listening.find(
      ({ addresses, sites }) =>
        addresses.kind !== "value" && sites.some(({ settings }) => settings.otherAddresses.split(",").includes(host)),
    ) ??
    null
  );
}

/**
 * Returns the monitored server that a standby's connection string points at, or null if there is none. The standby
 * itself is excluded.
 */
export function upstreamOf(state: ServerState, servers: readonly Server[]): Server | null {
  const others = servers.filter((server) => server.state.kind !== "value" || server.state.value !== state);
  const listed = listUpstreamAddresses(state).map((address) => findAt(others, address));
  // With several hosts, libpq connects to the primary, so choose the entry that is not and was not a standby.
  const isOrWasPrimary = (server: Server | null): boolean =>
    server !== null && server.standing.kind !== "standby" && !wasStandby(server);
  return (listed.length === 1 ? listed[0] : listed.find(isOrWasPrimary)) ?? null;
}

/**
 * Lists the WAL receiver's sender, or otherwise each host in `primary_conninfo`. A single port applies to all hosts.
 */
function listUpstreamAddresses(state: ServerState): readonly Address[] {
  const address = upstreamAddress(state);
  if (address.host?.includes(",") !== true) return [address];
  const ports = parseConnection(state.primaryConnection).get("port")?.split(",") ?? [];
  return address.host
    .split(",")
    .map((host, at) => ({ host, port: Number(ports[ports.length === 1 ? 0 : at]) || 5432 }));
}

/**
 * Returns the server that currently has the standby's upstream address. It can be the standby itself, or null if the
 * address is unknown.
 */
export function whoIsFollowed(state: ServerState, servers: readonly Server[]): Server | null {
  return findAt(servers, upstreamAddress(state));
}

/** Returns the upstream's member name for display, or its address if it is not a monitored server. */
export function upstreamName(state: ServerState, servers: readonly Server[]): string {
  const { host, port } = upstreamAddress(state);
  return upstreamOf(state, servers)?.member ?? (host === null ? "?" : `${host}:${port}`);
}

/**
 * Returns the slot that a server is configured to use. The result is empty if it uses none, and null if that is
 * unknown.
 */
export function usedSlot({ standing, liveness }: Server): string | null {
  if (standing.kind === "primary") return "";
  if (standing.kind === "standby") return standing.state.primarySlotName;
  return liveness.kind === "value" && liveness.value.kind === "not-running" ? liveness.value.slotName : null;
}

/**
 * Returns true for an inactive slot on a standby that no other standby is configured to use, which is left over from
 * when it was the primary. Synchronized failover slots (PostgreSQL 17 and newer) are excluded.
 */
export function isLeftOver({ servers }: ServersSnapshot, standby: Server, slot: Slot): boolean {
  if (slot.isActive || slot.isSynced || slot.walStatus === null || slot.walStatus === "lost") return false;
  return !servers.some(
    (other) =>
      other.standing.kind === "standby" &&
      other.standing.state.primarySlotName === slot.name &&
      upstreamOf(other.standing.state, servers) === standby,
  );
}
