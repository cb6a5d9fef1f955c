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

/** What a server is now. */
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
  /** What the server reports now, or else what it reported last; null if it has not answered since Evenkeel started. */
  readonly lastState: ServerState | null;
  /** The state of the poll before this one; null if there was none. */
  readonly previousState: ServerState | null;
  readonly managers: Reading<readonly string[]>;
  /** Members that have received something from it since the look before. */
  readonly receivers: readonly string[];
  /** WAL written (primary) or received (standby) since the cycle before; null until there are two readings. */
  readonly walBytesPerSecond: number | null;
  readonly blocks: Blocks | null;
  readonly stalledWriteCount: number;
  readonly keepsRestarting: boolean;
  /** What it had received by the look before is not replayed yet. */
  readonly replayStoodStill: boolean;
  /** Commits that hung in this look and in the one before; null until there are two that tell. */
  readonly hungCommits: number | null;
}

/** What a server is reached at. */
interface Place {
  /** As it is kept, under each address that it is kept under. */
  readonly sites: readonly PostgresqlSite[];
  readonly addresses: Reading<readonly string[]>;
}

export interface ServersSnapshot {
  /** Each once, however many addresses it is kept under. */
  readonly servers: readonly Server[];
  /** Members that are another one's server under a second address, with that one's name. */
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
 * By what it is and never by where it was reached, for a server may have several addresses: one data directory, one start of one process.
 * The start alone tells two servers apart, but for those that a script started in the same millisecond.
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

/** Whom a standby has heard from since the look before, WAL or a sign of life. */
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

/** What it had received by the look before is not replayed yet. */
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
  // A position that steps back is another history, not negative traffic.
  return from === null || to === null || seconds <= 0 || to < from ? null : (to - from) / seconds;
}

/** Why a standby shows no receiver: to a login that does not see the sessions of others it is hidden. */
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

/** It serves those who are connected, and nobody else: its files show whether it is a standby. */
export function isFullPrimary({ state, liveness }: Server): boolean {
  return (
    isOutOfConnections(state) &&
    liveness.kind === "value" &&
    !liveness.value.isDirectoryClosed &&
    liveness.value.standbyMark === null
  );
}

/** It says itself that it takes no connection yet, or no more, and no file of its makes it a standby: the primary is recovering or ending. */
export function isPrimaryInRecovery({ standing, liveness }: Server): boolean {
  return (
    standing.kind === "refusing" &&
    (standing.reason.code === "wire/starting-up" || standing.reason.code === "wire/shutting-down") &&
    liveness.kind === "value" &&
    !liveness.value.isDirectoryClosed &&
    liveness.value.standbyMark === null
  );
}

/** The one primary there is, or null when there is none or more than one. */
export function solePrimary(snapshot: ServersSnapshot): (Server & { standing: Standing & { kind: "primary" } }) | null {
  const primaries = primariesOf(snapshot);
  return primaries.length === 1 ? (primaries[0] ?? null) : null;
}

/** Log shipping: it is told of no primary, and takes WAL from an archive. How far it is behind is told all the same. */
export function followsArchive({ primaryConnection, hasArchive }: ServerState): boolean {
  return primaryConnection === "" && hasArchive;
}

/** What its files say that it was started as. */
export function wasStandby({ liveness }: Server): boolean {
  return liveness.kind === "value" && liveness.value.standbyMark !== null;
}

/**
 * Why the primary may be a server that is not kept here; null where it may not. None of these can have been it: they are standbys or were, and
 * one receives from elsewhere, or is gone and tells no more whom it followed.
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
 * What a standby has is the further of the two: one that was started without its primary has received nothing since, and one that asked
 * for WAL since its start is said to have received up to the beginning of that segment, however far it has replayed.
 */
export function receivedBytes({ standing }: Server): number | null {
  if (standing.kind !== "standby") return null;
  const { receiveBytes, replayBytes } = standing.state;
  return receiveBytes === null || replayBytes === null
    ? (receiveBytes ?? replayBytes)
    : Math.max(receiveBytes, replayBytes);
}

/** Streaming, from this primary's timeline. */
export function isStreamingFrom(standby: ServerState, primary: ServerState): boolean {
  return (
    standby.receiver?.status === "streaming" &&
    standby.timeline === primary.timeline &&
    standby.systemIdentifier === primary.systemIdentifier
  );
}

/** Seen not to, for to a login that does not see the sessions of others a receiver is hidden. */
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
 * Where an address is now counts first, for a virtual one moves from host to host. What was known of a host when the server was found counts
 * where it does not tell.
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

/** The member a standby's connection string points at, or null when it names none that is known. Nobody receives from itself. */
export function upstreamOf(state: ServerState, servers: readonly Server[]): Server | null {
  const others = servers.filter((server) => server.state.kind !== "value" || server.state.value !== state);
  const listed = listUpstreamAddresses(state).map((address) => findAt(others, address));
  // From a list of hosts libpq takes the primary, so the entry that matters is the one that is or was no standby.
  const isOrWasPrimary = (server: Server | null): boolean =>
    server !== null && server.standing.kind !== "standby" && !wasStandby(server);
  return (listed.length === 1 ? listed[0] : listed.find(isOrWasPrimary)) ?? null;
}

/** The receiver's sender, or else each host in `primary_conninfo`. One port applies to all hosts. */
function listUpstreamAddresses(state: ServerState): readonly Address[] {
  const address = upstreamAddress(state);
  if (address.host?.includes(",") !== true) return [address];
  const ports = parseConnection(state.primaryConnection).get("port")?.split(",") ?? [];
  return address.host
    .split(",")
    .map((host, at) => ({ host, port: Number(ports[ports.length === 1 ? 0 : at]) || 5432 }));
}

/** Who is at the address that a standby is set to follow now: another server, itself, or nobody that is known. */
export function whoIsFollowed(state: ServerState, servers: readonly Server[]): Server | null {
  return findAt(servers, upstreamAddress(state));
}

/** The same for people: an address where no member is known by it. */
export function upstreamName(state: ServerState, servers: readonly Server[]): string {
  const { host, port } = upstreamAddress(state);
  return upstreamOf(state, servers)?.member ?? (host === null ? "?" : `${host}:${port}`);
}

/** The slot a server is set to use, empty for none; null where neither it nor its files could tell. */
export function usedSlot({ standing, liveness }: Server): string | null {
  if (standing.kind === "primary") return "";
  if (standing.kind === "standby") return standing.state.primarySlotName;
  return liveness.kind === "value" && liveness.value.kind === "not-running" ? liveness.value.slotName : null;
}

/**
 * A slot of a standby that nobody reads, nor is about to: it is left from the time when that was the primary. One that is kept in step with
 * the primary's (17 and newer) waits there for a failover.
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
