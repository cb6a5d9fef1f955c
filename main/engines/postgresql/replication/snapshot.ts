import type { Reachability } from "../../../../contract/model/health";
import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { CanaryEvidence, MemberProbeResults, ReplicationConnection } from "../../api/member";
import type { Reading } from "../../../remote/probe/probe";
import { isExhausted } from "../server/health/common";
import { countStalledWrites } from "../server/model/stalls";
import { computeBufferCacheDelta, type BufferCacheAccessDelta } from "../server/reading/blocks";
import type { ServiceManagerState } from "../../shared/control/service-manager";
import { classifyUnresponsiveMember, type UnresponsiveMemberState } from "../../shared/process/member-process";
import type { ArchivingStatus, PreparedTransaction, UnarchivedFile } from "../server/reading/probes";
import type { StaleLogin } from "../server/reading/replication-login";
import { computeSlotGrowth, type ReplicationSlotDiskUsage } from "../server/model/slots";
import { isCrashLooping } from "../../shared/process/process-liveness";
import { parseConninfo } from "./reading/conninfo";
import type { ConfigFileReplicationSettings } from "./reading/stored-settings";
import type { TimelineSwitch } from "./model/history/timeline-switches";
import type { PgControlData, PostmasterLiveness } from "./reading/on-disk";
import type { PostgresqlProbes, WalReplayState, ConnectedReplica, ServerState } from "./reading/probes";
import type { PostgresqlMemberConfig, postgresqlSettings } from "./settings";
import type { DataFiles } from "../server/reading/data-files";
import type { RepmgrState } from "./recovery/repmgr/probes";
import type { HbaRule } from "../server/reading/hba-rules";
import type { LockQueue } from "../server/reading/lock-queues";
import type { ServerParameters } from "../server/reading/parameters";
import { type ServerSetup, buildServerSetup } from "../server/model/successor";
import { type LastLeader, recallIfLedLast } from "../../shared/safety/last-leader";
import { measureTransactionRate } from "../server/reading/transaction-rate";
import type { ObservedMetric } from "../../../../contract/model/metric";
import type { ActivityReadings } from "../server/activity/record";
import { hasReplayStalled } from "../server/model/replay-lag";

/** A server's current role, or the reason why it is not serving. */
export type PostgresqlMemberState =
  | { readonly kind: "primary"; readonly state: ServerState }
  | { readonly kind: "standby"; readonly state: ServerState }
  | UnresponsiveMemberState;

export interface PostgresServerSnapshot extends ReplicationSlotDiskUsage, ServerAddresses {
  readonly memberConfig: PostgresqlMemberConfig;
  readonly member: string;
  readonly node: string;
  readonly reachability: Reachability;
  readonly memberState: PostgresqlMemberState;
  readonly state: Reading<ServerState>;
  readonly replication: Reading<readonly ConnectedReplica[]>;
  readonly prepared: Reading<readonly PreparedTransaction[]>;
  readonly sizes: Reading<{ readonly databaseBytes: number }>;
  readonly replay: Reading<WalReplayState>;
  readonly archiving: Reading<ArchivingStatus>;
  readonly unarchived: Reading<UnarchivedFile | null>;
  readonly staleLogin: Reading<StaleLogin | null>;
  readonly liveness: Reading<PostmasterLiveness>;
  readonly serviceManager: Reading<ServiceManagerState>;
  readonly controlFile: Reading<PgControlData>;
  readonly latestTimeline: Reading<number>;
  readonly walTimeline: Reading<number>;
  readonly timelineSwitches: Reading<readonly TimelineSwitch[]>;
  readonly storedSettings: Reading<ConfigFileReplicationSettings>;
  readonly rewindRoles: Reading<readonly string[]>;
  readonly tablespaces: Reading<readonly string[]>;
  readonly isLocalOnlyUser: Reading<boolean>;
  readonly missingPrograms: Reading<readonly string[]>;
  readonly unlogged: Reading<readonly string[]>;
  readonly parameters: Reading<ServerParameters>;
  readonly hbaRules: Reading<readonly HbaRule[]>;
  readonly configurationErrors: Reading<readonly string[]>;
  readonly sessions: ActivityReadings["sessions"];
  readonly catalogue: ActivityReadings["catalogue"];
  readonly lockQueues: Reading<readonly LockQueue[]>;
  readonly dataFiles: Reading<DataFiles>;
  readonly setup: ServerSetup;
  /** The server's current state, or its last known state. Null if it has not responded since Evenkeel started. */
  readonly lastState: ServerState | null;
  /** Set if this server was the only primary when Evenkeel last saw one. */
  readonly ledLast: LastLeader | null;
  /** The server's state in the previous poll, or null if there was none. */
  readonly previousState: ServerState | null;
  readonly managers: Reading<readonly string[]>;
  readonly repmgr: Reading<RepmgrState | null>;
  readonly repmgrd: Reading<readonly string[]>;
  /** The members that have received WAL or a keepalive from this server since the previous poll. */
  readonly receivers: readonly string[];
  readonly canary?: CanaryEvidence | undefined;
  /**
   * The rate at which a primary wrote WAL, or a standby received it, since the previous poll. Null until the server has
   * been polled twice.
   */
  readonly walBytesPerSecond: number | null;
  readonly blocks: BufferCacheAccessDelta | null;
  readonly transactionRate: ObservedMetric;
  readonly stalledWriteCount: number;
  readonly keepsRestarting: boolean;
  /** True if WAL that had been received by the previous poll has still not been replayed. */
  readonly isReplayStalled: boolean;
  /**
   * The number of commits that were blocked in both this poll and the previous one. Null until the server has been
   * polled twice.
   */
  readonly hungCommits: number | null;
}

/** The addresses at which a server can be reached. */
interface ServerAddresses {
  /** The server's saved configurations, one for each address under which it was added to Evenkeel. */
  readonly memberConfigs: readonly PostgresqlMemberConfig[];
  readonly addresses: Reading<readonly string[]>;
}

export interface PostgresClusterSnapshot {
  /** The distinct servers. A server that was added under several addresses appears once. */
  readonly servers: readonly PostgresServerSnapshot[];
  /**
   * Duplicate entries, which arise when the same server is added to Evenkeel under a second address. `of` is the name
   * of the original entry.
   */
  readonly aliases: readonly { readonly member: string; readonly node: string; readonly of: string }[];
}

type Readings = MemberProbeResults<typeof postgresqlSettings, PostgresqlProbes>;

export function buildPostgresClusterSnapshot(all: readonly Readings[]): PostgresClusterSnapshot {
  const findFirstEntry = (one: Readings): Readings => all.find((other) => isSameServer(other, one)) ?? one;
  const distinct = all.filter((one) => findFirstEntry(one) === one);
  const serverAddresses = distinct.map((one) => ({
    member: one.memberConfig.member,
    memberConfigs: all.filter((other) => findFirstEntry(other) === one).map(({ memberConfig }) => memberConfig),
    addresses: one.readings.addresses,
  }));
  const receivers = distinct.flatMap((one) => findActiveSender(one, serverAddresses));
  return {
    servers: distinct.map((one, at) =>
      buildServer(
        one,
        receivers.filter(({ from }) => from === one.memberConfig.member).map(({ member }) => member),
        serverAddresses[at]?.memberConfigs ?? [],
      ),
    ),
    aliases: all
      .filter((one) => findFirstEntry(one) !== one)
      .map((one) => ({
        member: one.memberConfig.member,
        node: one.memberConfig.node,
        of: findFirstEntry(one).memberConfig.member,
      })),
  };
}

/**
 * Returns whether two members are the same server. A server can have several addresses, so this compares the system
 * identifier, data directory, start time and PID. Cloned hosts that boot together can start their servers in the same
 * millisecond and with the same PID, so the start time is compared to the microsecond.
 */
function isSameServer(one: Readings, other: Readings): boolean {
  if (one === other) return true;
  const [own, otherState] = [one.readings.state, other.readings.state];
  if (own.kind !== "value" || otherState.kind !== "value") return false;
  const [ownProcess, otherProcess] = [getPostmasterPid(one), getPostmasterPid(other)];
  return (
    own.value.systemIdentifier === otherState.value.systemIdentifier &&
    own.value.startedAt === otherState.value.startedAt &&
    own.value.startMicroseconds === otherState.value.startMicroseconds &&
    one.memberConfig.settings.dataDirectory === other.memberConfig.settings.dataDirectory &&
    (ownProcess === null || otherProcess === null || ownProcess === otherProcess)
  );
}

function getPostmasterPid({ readings: { liveness } }: Readings): number | null {
  return liveness.kind === "value" && liveness.value.kind === "running" ? liveness.value.pid : null;
}

/**
 * Returns a list with the name of the standby's upstream if that server has sent WAL or a keepalive since the previous
 * poll. Otherwise returns an empty list.
 */
function findActiveSender(
  { memberConfig, readings, previous }: Readings,
  serverAddresses: readonly (ServerAddresses & { readonly member: string })[],
): readonly { readonly member: string; readonly from: string }[] {
  const { state, replay } = readings;
  if (state.kind !== "value" || state.value.receiver === null || previous === undefined) return [];
  const others = serverAddresses.filter(({ member }) => member !== memberConfig.member);
  const from = findServerByAddress(others, getUpstreamAddress(state.value))?.member;
  const hasNewMessage = hasIncreased(previous.replay, replay, ({ lastContactAt }) => lastContactAt);
  const hasReceived = hasIncreased(previous.state, state, ({ receiveBytes }) => receiveBytes);
  return from !== undefined && (hasNewMessage || hasReceived) ? [{ member: memberConfig.member, from }] : [];
}

function hasIncreased<T>(before: Reading<T>, now: Reading<T>, of: (value: T) => number | null): boolean {
  if (before.kind !== "value" || now.kind !== "value") return false;
  const [from, to] = [of(before.value), of(now.value)];
  return from !== null && to !== null && to > from;
}

function buildServer(
  { memberConfig, reachability, readings, previous, memory, canary }: Readings,
  receivers: readonly string[],
  memberConfigs: readonly PostgresqlMemberConfig[],
): PostgresServerSnapshot {
  const previousState = previous?.state.kind === "value" ? previous.state.value : null;
  const { host, otherAddresses } = memberConfig.settings;
  const addresses = readings.addresses.kind === "value" ? readings.addresses.value : otherAddresses.split(",");
  return {
    setup: buildServerSetup(memberConfig.member, [memberConfig.node, host, ...addresses], readings, previous),
    memberConfig,
    memberConfigs,
    member: memberConfig.member,
    node: memberConfig.node,
    reachability,
    memberState: computeMemberState(memberConfig.member, readings, previous, receivers),
    ...readings,
    lastState: readings.state.kind === "value" ? readings.state.value : previousState,
    ledLast: recallIfLedLast(memory, memberConfig.member),
    previousState,
    receivers,
    canary,
    walBytesPerSecond: previous === undefined ? null : computeWalRate(previous.state, readings.state),
    blocks: previous === undefined ? null : computeBufferCacheDelta(previous.state, readings.state),
    transactionRate: measureTransactionRate(previous?.state, readings.state),
    stalledWriteCount: countStalledWrites(
      previous?.state,
      readings.state,
      previous?.blockedSessions,
      readings.blockedSessions,
    ),
    slotGrowth: previous === undefined ? new Map() : computeSlotGrowth(previous.slotsEachMinute, readings.slots),
    keepsRestarting: isCrashLooping(previous?.liveness, readings.liveness),
    hungCommits: previous === undefined ? null : countHungCommits(previous.state, readings.state),
    isReplayStalled: previous !== undefined && isReplayStalled(previous.state, readings.state),
  };
}

function computeMemberState(
  member: string,
  { state, liveness, activity }: Readings["readings"],
  previous: Readings["previous"],
  receivers: readonly string[],
): PostgresqlMemberState {
  if (state.kind === "value") return { kind: state.value.isInRecovery ? "standby" : "primary", state: state.value };
  const livenessSignals = { liveness, activity, activityBefore: previous?.activity, receivers };
  return classifyUnresponsiveMember("postgresql", member, state.reason, livenessSignals);
}

function isReplayStalled(before: Reading<ServerState>, now: Reading<ServerState>): boolean {
  if (before.kind !== "value" || now.kind !== "value") return false;
  return hasReplayStalled(before.value.receiveBytes, now.value.replayBytes);
}

function countHungCommits(before: Reading<ServerState>, now: Reading<ServerState>): number | null {
  const [had, has] = [before, now].map((one) => (one.kind === "value" ? one.value.activity?.commitWaitCount : null));
  return had == null || has == null ? null : Math.min(had, has);
}

export function isReplayPaused({ replay }: PostgresServerSnapshot): boolean {
  return replay.kind === "value" && replay.value.isPaused === true;
}

export function isDelayedStandby({ replay, storedSettings }: PostgresServerSnapshot): boolean {
  if (replay.kind === "value") return replay.value.delayMs > 0;
  return storedSettings.kind === "value" && storedSettings.value.applyDelay !== null;
}

function computeWalRate(before: Reading<ServerState>, now: Reading<ServerState>): number | null {
  if (before.kind !== "value" || now.kind !== "value") return null;
  const seconds = (now.evidence.takenAt - before.evidence.takenAt) / 1000;
  const from = before.value.writeBytes ?? before.value.receiveBytes;
  const to = now.value.writeBytes ?? now.value.receiveBytes;
  // Return null if the WAL position moved backwards, because the server's WAL history has then changed.
  return from === null || to === null || seconds <= 0 || to < from ? null : (to - from) / seconds;
}

/**
 * Explains why no WAL receiver is visible on a standby: either none is running, or Evenkeel's database role lacks the
 * privilege to see it.
 */
export function explainMissingWalReceiver({ activity }: ServerState): Message {
  return createMessage(activity === null ? "postgresql/sessions-not-seen" : "postgresql/no-receiver");
}

export function listPrimaries({ servers }: PostgresClusterSnapshot): readonly (PostgresServerSnapshot & {
  memberState: PostgresqlMemberState & { kind: "primary" };
})[] {
  return servers.filter(
    (server): server is PostgresServerSnapshot & { memberState: PostgresqlMemberState & { kind: "primary" } } =>
      server.memberState.kind === "primary",
  );
}

export function listStandbys({ servers }: PostgresClusterSnapshot): readonly (PostgresServerSnapshot & {
  memberState: PostgresqlMemberState & { kind: "standby" };
})[] {
  return servers.filter(
    (server): server is PostgresServerSnapshot & { memberState: PostgresqlMemberState & { kind: "standby" } } =>
      server.memberState.kind === "standby",
  );
}

/**
 * Returns true for a primary that has run out of connections or locks. Such a server cannot be queried, so its data
 * directory is used to tell that it is a primary.
 */
export function isExhaustedPrimary({ state, liveness }: PostgresServerSnapshot): boolean {
  return (
    isExhausted(state) &&
    liveness.kind === "value" &&
    !liveness.value.isDirectoryClosed &&
    liveness.value.standbyMark === null
  );
}

/**
 * Returns true for a primary that is starting up or shutting down: it rejects connections for that reason and has no
 * standby.signal.
 */
export function isPrimaryStartingOrStopping({ memberState, liveness }: PostgresServerSnapshot): boolean {
  return (
    memberState.kind === "refusing" &&
    (memberState.reason.code === "wire/starting-up" || memberState.reason.code === "wire/shutting-down") &&
    liveness.kind === "value" &&
    !liveness.value.isDirectoryClosed &&
    liveness.value.standbyMark === null
  );
}

/** Returns the primary, or null if there is none or more than one. */
export function findSolePrimary(
  snapshot: PostgresClusterSnapshot,
): (PostgresServerSnapshot & { memberState: PostgresqlMemberState & { kind: "primary" } }) | null {
  const primaries = listPrimaries(snapshot);
  return primaries.length === 1 ? (primaries[0] ?? null) : null;
}

/** Returns true for a log-shipping standby, which has no `primary_conninfo` and restores WAL from an archive. */
export function isLogShippingStandby({ primaryConnection, hasArchive }: ServerState): boolean {
  return primaryConnection === "" && hasArchive;
}

/** Returns whether the server's files mark it as a standby. */
export function hasStandbySignalFile({ liveness }: PostgresServerSnapshot): boolean {
  return liveness.kind === "value" && liveness.value.standbyMark !== null;
}

/**
 * Returns a message if the cluster's primary may be a server that Evenkeel does not monitor, and otherwise null. That
 * is suspected if no monitored server is a primary (running or stopped), and some standby is down, streams from an
 * unknown server or hides its WAL receiver from the database user.
 */
export function detectUnmonitoredPrimary(snapshot: PostgresClusterSnapshot): Message | null {
  const { servers } = snapshot;
  const downServers = servers.filter(
    ({ memberState }) => memberState.kind === "stopped" || memberState.kind === "hung",
  );
  if (
    servers.some(({ memberState }) => memberState.kind === "primary") ||
    downServers.some((one) => !hasStandbySignalFile(one))
  )
    return null;
  const streamingStandby = listStandbys(snapshot).find(
    ({ memberState: { state } }) =>
      state.receiver?.status === "streaming" && findUpstreamServer(state, servers) === null,
  );
  if (streamingStandby !== undefined) {
    const upstream = formatUpstreamName(streamingStandby.memberState.state, servers);
    return createMessage("postgresql/fed-from-elsewhere", { member: streamingStandby.member, upstream });
  }
  if (downServers[0] !== undefined && !followsUnreachablePrimary(snapshot))
    return createMessage("postgresql/was-standby", { member: downServers[0].member });
  const standbys = listStandbys(snapshot);
  const isReceiverHidden = standbys.some(({ memberState }) => memberState.state.activity === null);
  return isReceiverHidden && standbys.length === servers.length ? createMessage("postgresql/sessions-not-seen") : null;
}

/** If a running standby names a monitored primary whose host is lost, a stopped standby is no sign of another primary. */
function followsUnreachablePrimary(snapshot: PostgresClusterSnapshot): boolean {
  return listStandbys(snapshot).some(({ memberState }) => {
    const upstream = findUpstreamServer(memberState.state, snapshot.servers);
    return upstream?.memberState.kind === "unseen" && upstream.lastState?.isInRecovery !== true;
  });
}

/**
 * Returns the end of a standby's WAL: the greater of the received and replayed positions. Both are needed, because
 * after a restart the received position can be null or behind the replayed one.
 */
export function getReceivedWalPosition({ memberState }: PostgresServerSnapshot): number | null {
  if (memberState.kind !== "standby") return null;
  const { receiveBytes, replayBytes } = memberState.state;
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
export function isConfirmedNotStreaming(standby: ServerState, primary: ServerState): boolean {
  return standby.activity !== null && !isStreamingFrom(standby, primary);
}

interface Address {
  readonly host: string | null;
  readonly port: number;
}

function getUpstreamAddress({ receiver, primaryConnection }: ServerState): Address {
  const configured = parseConninfo(primaryConnection);
  return {
    host: receiver?.senderHost ?? configured.get("host") ?? configured.get("hostaddr") ?? null,
    port: receiver?.senderPort ?? Number(configured.get("port") ?? 5432),
  };
}

/**
 * Finds the monitored server at a host and port. Each host's current IP addresses are checked first, because a virtual
 * IP can move between hosts. The addresses saved at discovery are the fallback.
 */
export function findServerByAddress<P extends ServerAddresses>(
  serverAddresses: readonly P[],
  { host, port }: Address,
): P | null {
  if (host === null) return null;
  const listening = serverAddresses.filter(({ memberConfigs }) =>
    memberConfigs.some(({ settings }) => settings.port === port),
  );
  return (
    listening.find(({ addresses }) => addresses.kind === "value" && addresses.value.includes(host)) ??
    listening.find(({ memberConfigs }) =>
      memberConfigs.some(({ node, settings }) => [settings.host, node].includes(host)),
    ) ??
    listening.find(
      ({ addresses, memberConfigs }) =>
        addresses.kind !== "value" &&
        memberConfigs.some(({ settings }) => settings.otherAddresses.split(",").includes(host)),
    ) ??
    null
  );
}

/**
 * Returns the monitored server that a standby's connection string points at, or null if there is none. The standby
 * itself is excluded.
 */
export function findUpstreamServer(
  state: ServerState,
  servers: readonly PostgresServerSnapshot[],
): PostgresServerSnapshot | null {
  const others = servers.filter((server) => server.state.kind !== "value" || server.state.value !== state);
  const listed = listUpstreamAddresses(state).map((address) => findServerByAddress(others, address));
  // If the connection string lists several hosts, prefer the server that is or was the primary, because libpq connects
  // to that one.
  const isOrWasPrimary = (server: PostgresServerSnapshot | null): boolean =>
    server !== null && server.memberState.kind !== "standby" && !hasStandbySignalFile(server);
  return (listed.length === 1 ? listed[0] : listed.find(isOrWasPrimary)) ?? null;
}

/**
 * Lists the addresses that a standby may stream from: the one that its WAL receiver reports, or else every host in
 * `primary_conninfo`. As in libpq, a single port applies to all hosts.
 */
function listUpstreamAddresses(state: ServerState): readonly Address[] {
  const address = getUpstreamAddress(state);
  if (address.host?.includes(",") !== true) return [address];
  const ports = parseConninfo(state.primaryConnection).get("port")?.split(",") ?? [];
  return address.host
    .split(",")
    .map((host, at) => ({ host, port: Number(ports[ports.length === 1 ? 0 : at]) || 5432 }));
}

/**
 * Returns the server whose host currently holds the address that the standby connects to, or null if no monitored
 * server does. After a virtual IP has moved, this can be the standby itself.
 */
export function findServerAtUpstreamAddress(
  state: ServerState,
  servers: readonly PostgresServerSnapshot[],
): PostgresServerSnapshot | null {
  return findServerByAddress(servers, getUpstreamAddress(state));
}

export function listReplicationLinks(snapshot: PostgresClusterSnapshot): readonly ReplicationConnection[] {
  return listStandbys(snapshot).flatMap(({ node, memberState: { state } }): readonly ReplicationConnection[] => {
    const upstream = findUpstreamServer(state, snapshot.servers);
    const { host = null, port = 0 } =
      listUpstreamAddresses(state).find((address) => findServerByAddress(snapshot.servers, address) === upstream) ?? {};
    return upstream === null || host === null
      ? []
      : [{ from: node, to: upstream.node, target: { kind: "tcp", host, port } }];
  });
}

/** Returns the upstream's member name for display, or its address if it is not a monitored server. */
export function formatUpstreamName(state: ServerState, servers: readonly PostgresServerSnapshot[]): string {
  const { host, port } = getUpstreamAddress(state);
  return findUpstreamServer(state, servers)?.member ?? (host === null ? "?" : `${host}:${port}`);
}
