import type { Reachability } from "../../../contract/model/health";
import type { Reading } from "../../remote/probe/probe";
import type { MemberProbeResults, ReplicationConnection } from "../api/member";
import { isLoopback } from "../shared/network/loopback";
import { classifyUnresponsiveMember, type UnresponsiveMemberState } from "../shared/process/member-process";
import { isCrashLooping } from "../shared/process/process-liveness";
import { hasChannelReceived, type ReplicationChannel } from "./reading/channels";
import { toGtidPosition, uniteGtids, type Gtids } from "./model/gtid";
import type { MysqlProbes, MysqlReadings } from "./reading/probes";
import { recallPrimary, type RememberedPrimary, recallRing, recallActiveMasters } from "./recovery/memory";
import { acceptsWrites, type GtidState, type ServerVariables } from "./reading/server-state";
import type { MysqlMemberConfig, mysqlSettings } from "./settings";
import { isLinkTestHarmful } from "./model/refused-logins";

/** The three readings without which a server's role is unknown. */
export interface ServerState extends ServerVariables {
  readonly gtids: GtidState;
  readonly channels: readonly ReplicationChannel[];
}

/**
 * - `primary`: accepts writes, and has no source. A channel does not count as a source if it leads to one of the server's
 *   own replicas, or if it was left stopped after a promotion.
 * - `replica`: has a source, whether or not replication runs and whether or not the server is read-only.
 * - `read-only`: has no source and refuses writes, like a primary during a switchover or after a restart.
 * - `clustered`: belongs to Group Replication or Galera, which choose their own writers.
 */
export type RunningRole = "primary" | "replica" | "read-only" | "clustered";
export type MysqlMemberState = { readonly kind: RunningRole; readonly state: ServerState } | UnresponsiveMemberState;

export type Clustering = "group" | "galera";

export interface MysqlServer extends MysqlReadings {
  readonly memberConfig: MysqlMemberConfig;
  readonly member: string;
  readonly node: string;
  readonly reachability: Reachability;
  readonly memberState: MysqlMemberState;
  /** The combination of `variables`, `channels` and `gtids`, or the first of them that has no value. */
  readonly state: Reading<ServerState>;
  /** The state in the latest earlier poll that could read it. It may be much older than one poll. */
  readonly previousState: ServerState | null;
  /** The current state, or else the last known one. Null if the server has not responded since Evenkeel started. */
  readonly lastState: ServerState | null;
  /** The latest earlier value of each reading, for rates. */
  readonly previous: MysqlReadings | undefined;
  /** Set if the server belongs to Group Replication or Galera, even while it is down. */
  readonly clustering: Clustering | null;
  /** The members that have received something from this server since the previous poll. */
  readonly receivers: readonly string[];
  /** True if this server was the only primary when Evenkeel last saw one, possibly before Evenkeel restarted. */
  readonly wasLastLeader: boolean;
  readonly remembered: RememberedPrimary | null;
  readonly keepsRestarting: boolean;
  /** True if the server replicates from one of its own replicas, as in a pair of masters. */
  readonly isInRing: boolean;
  readonly wasActiveMaster: boolean;
  /** The channels of a multi-source replica that lead to other clusters. No recovery changes them. */
  readonly foreignChannelNames: readonly string[];
}

export type RunningServer = MysqlServer & {
  readonly memberState: { readonly kind: RunningRole; readonly state: ServerState };
};

export interface MysqlSnapshot {
  readonly servers: readonly MysqlServer[];
  /** Set if any server belongs to Group Replication or Galera. No recovery for asynchronous replication may run then. */
  readonly clustering: Clustering | null;
}

/** What is needed to tell which server a channel leads to. */
type KnownServer = Pick<MysqlServer, "memberConfig" | "member" | "node" | "state" | "lastState">;

export function buildMysqlSnapshot(
  members: readonly MemberProbeResults<typeof mysqlSettings, MysqlProbes>[],
): MysqlSnapshot {
  const known = members.map(({ memberConfig, reachability, readings, previous, memory }) => {
    const state = combineState(readings);
    const before = previous === undefined ? null : combineState(previous);
    const previousState = before?.kind === "value" ? before.value : null;
    const lastState = state.kind === "value" ? state.value : previousState;
    const { member, node } = memberConfig;
    const remembered = recallPrimary(memory, member);
    return {
      ...readings,
      ...(readings.ownBootOptions.kind === "value" && { bootOptions: readings.ownBootOptions }),
      memberConfig,
      member,
      node,
      reachability,
      previous,
      state,
      previousState,
      lastState,
      remembered,
      wasLastLeader: remembered !== null,
    };
  });
  const isGroupInUse = detectGroup(known);
  const rememberedRing = recallRing(members[0]?.memory);
  const servers = known.map((server): MysqlServer => {
    const { member, state, liveness, activity, previous } = server;
    const receivers = known.filter((other) => hasReceivedFrom(known, other, server)).map((other) => other.member);
    const clustering = detectClustering(server, isGroupInUse);
    const isInRing = detectRing(known, server, rememberedRing);
    const signals = { liveness, activity, activityBefore: previous?.activity, receivers };
    const memberState: MysqlMemberState =
      state.kind === "value"
        ? {
            kind: clustering === null ? classifyRole(known, server, state.value, isInRing) : "clustered",
            state: state.value,
          }
        : classifyUnresponsiveMember("mysql", member, state.reason, signals);
    return {
      ...server,
      memberState,
      clustering,
      receivers,
      isInRing,
      wasActiveMaster: isInRing && recallActiveMasters(members[0]?.memory).includes(member),
      foreignChannelNames: listForeignChannelNames(known, server),
      keepsRestarting: isCrashLooping(previous?.liveness, liveness),
    };
  });
  return { servers, clustering: servers.find(({ clustering }) => clustering !== null)?.clustering ?? null };
}

function combineState({ variables, channels, gtids }: MysqlReadings): Reading<ServerState> {
  if (variables.kind !== "value") return variables;
  if (channels.kind !== "value") return channels;
  if (gtids.kind !== "value") return gtids;
  return { ...variables, value: { ...variables.value, channels: channels.value, gtids: gtids.value } };
}

function isInGroup({ state }: { readonly state: string }): boolean {
  return state !== "OFFLINE";
}

/** A group's name can be left over in a server that now runs alone or replicates asynchronously. */
function detectGroup(servers: readonly (KnownServer & Pick<MysqlServer, "groupMembers">)[]): boolean {
  if (servers.some(({ groupMembers }) => groupMembers.kind === "value" && groupMembers.value.some(isInGroup)))
    return true;
  const withoutSource = servers.filter(({ lastState }) => (lastState?.channels.length ?? 0) === 0);
  // Members that are all offline are still a group, also if they have asynchronous replicas.
  if (withoutSource.filter(({ memberConfig }) => memberConfig.settings.clustering === "group").length > 1) return true;
  const isStandalone =
    servers.length === 1 && servers.every(({ lastState }) => lastState !== null && acceptsWrites(lastState));
  return !isStandalone && withoutSource.length === servers.length;
}

/** The sources of a server that is down are unknown after Evenkeel has restarted, so the memory stands in for them. */
function detectRing(servers: readonly KnownServer[], server: KnownServer, remembered: readonly string[]): boolean {
  const upstream = listUpstreamServers(servers, server);
  return (
    upstream.includes(server) ||
    (remembered.includes(server.member) &&
      [server, ...upstream].some(({ member, lastState }) => lastState === null && remembered.includes(member)))
  );
}

function listForeignChannelNames(servers: readonly KnownServer[], server: KnownServer): readonly string[] {
  const channels = server.lastState?.channels ?? [];
  if (channels.length < 2) return [];
  const foreign = channels.filter((channel) => findChannelSource(servers, server, channel) === null);
  return foreign.length === channels.length ? [] : foreign.map(({ name }) => name);
}

/** Lists a server's channels without those that lead to other clusters. */
export function listClusterChannels({
  memberState,
  foreignChannelNames,
}: RunningServer): readonly ReplicationChannel[] {
  return memberState.state.channels.filter(({ name }) => !foreignChannelNames.includes(name));
}

function detectClustering(
  { lastState, memberConfig, groupMembers }: KnownServer & Pick<MysqlServer, "groupMembers">,
  isGroupInUse: boolean,
): Clustering | null {
  if (lastState === null)
    return (["group", "galera"] as const).find((one) => one === memberConfig.settings.clustering) ?? null;
  if (lastState.galera !== null) return "galera";
  const isFormerMember =
    lastState.channels.length > 0 &&
    memberConfig.settings.clustering === "" &&
    groupMembers.kind === "value" &&
    !groupMembers.value.some(isInGroup);
  return lastState.group !== null && isGroupInUse && !isFormerMember ? "group" : null;
}

function classifyRole(
  servers: readonly KnownServer[],
  server: KnownServer,
  state: ServerState,
  isInRing: boolean,
): RunningRole {
  if (!acceptsWrites(state)) return state.channels.length === 0 ? "read-only" : "replica";
  const isHarmless = (channel: ReplicationChannel): boolean => {
    const source = findChannelSource(servers, server, channel);
    if (source !== null && isDownstreamOf(servers, source, server)) return true;
    if (isInRing && source?.lastState === null) return true;
    const isStopped = channel.receiver === "stopped" && channel.applier === "stopped";
    const isSourceWritable = source?.state.kind === "value" && acceptsWrites(source.state.value);
    return isStopped && !isSourceWritable && servers.some((other) => isDownstreamOf(servers, other, server));
  };
  return state.channels.every(isHarmless) ? "primary" : "replica";
}

function hasReceivedFrom(
  servers: readonly KnownServer[],
  replica: KnownServer & Pick<MysqlServer, "previousState">,
  source: KnownServer,
): boolean {
  if (replica.state.kind !== "value") return false;
  return replica.state.value.channels.some((channel) => {
    const before = replica.previousState?.channels.find(({ name }) => name === channel.name);
    if (before === undefined || channel.receiver !== "running") return false;
    const hasMoved = hasChannelReceived(channel, before);
    const hasHeartbeat = (channel.heartbeatCount ?? 0) > (before.heartbeatCount ?? 0);
    return (hasMoved || hasHeartbeat) && findChannelSource(servers, replica, channel) === source;
  });
}

/** Finds the server at an address. A loopback address is interpreted on the host `fromNode`. */
export function findServerByAddress<S extends KnownServer>(
  servers: readonly S[],
  fromNode: string,
  host: string,
  port: number | null,
): S | null {
  const matches = servers.filter(({ node, memberConfig: { settings }, lastState }) => {
    if (port !== null && ![settings.peerPort, settings.port, lastState?.reportPort].includes(port)) return false;
    if (isLoopback(host)) return node === fromNode;
    const names = [
      settings.peerHost,
      node,
      ...settings.otherAddresses.split(" "),
      lastState?.hostname,
      lastState?.reportHost,
    ];
    return host !== "" && names.some((name) => name?.toLowerCase() === host.toLowerCase());
  });
  // Container addresses repeat on every host.
  const nearest = matches.length > 1 ? matches.filter(({ node }) => node === fromNode) : matches;
  return nearest.length === 1 ? (nearest[0] ?? null) : null;
}

/**
 * Returns the monitored server that a channel leads to. A connected receiver knows its source's identity, which holds
 * behind a virtual address or a proxy. The identity is out of date while the receiver is not connected, so the address
 * then comes first.
 */
export function findChannelSource<S extends KnownServer>(
  servers: readonly S[],
  replica: Pick<KnownServer, "member" | "node">,
  channel: ReplicationChannel,
): S | null {
  const others = servers.filter(({ member }) => member !== replica.member);
  const byAddress = findServerByAddress(others, replica.node, channel.sourceHost, channel.sourcePort);
  const hasIdentity = ({ lastState }: S): boolean =>
    lastState !== null &&
    (channel.sourceUuid === null
      ? lastState.serverId === channel.sourceServerId
      : lastState.serverUuid === channel.sourceUuid);
  const [byIdentity, ...twins] = others.filter(hasIdentity);
  if (byIdentity === undefined || twins.length > 0) return byAddress;
  return channel.receiver === "running" ? byIdentity : (byAddress ?? byIdentity);
}

/** Lists the monitored servers that a server replicates from, directly or through others, as last seen. */
export function listUpstreamServers<S extends KnownServer>(servers: readonly S[], replica: S): readonly S[] {
  const found = new Set<S>();
  const addSources = (server: S): void => {
    for (const channel of server.lastState?.channels ?? []) {
      const source = findChannelSource(servers, server, channel);
      if (source !== null) found.add(source);
    }
  };
  addSources(replica);
  for (const server of found) addSources(server);
  return [...found];
}

export function isDownstreamOf<S extends KnownServer>(servers: readonly S[], replica: S, source: S): boolean {
  return listUpstreamServers(servers, replica).includes(source);
}

export function findServer({ servers }: MysqlSnapshot, member: string): MysqlServer | null {
  return servers.find((server) => server.member === member) ?? null;
}

export function isRunning(server: MysqlServer): server is RunningServer {
  return "state" in server.memberState;
}

export function isDown({ memberState }: MysqlServer): boolean {
  return memberState.kind === "stopped" || memberState.kind === "hung";
}

export function listRunningServers({ servers }: MysqlSnapshot, role?: RunningRole): readonly RunningServer[] {
  return servers.filter(isRunning).filter(({ memberState }) => role === undefined || memberState.kind === role);
}

export function listPrimaries(snapshot: MysqlSnapshot): readonly RunningServer[] {
  return listRunningServers(snapshot, "primary");
}

/** Returns the primary, or null if there is none or more than one. */
export function findSolePrimary(snapshot: MysqlSnapshot): RunningServer | null {
  const [primary, ...others] = listPrimaries(snapshot);
  return primary === undefined || others.length > 0 ? null : primary;
}

export function listReplicas(snapshot: MysqlSnapshot): readonly RunningServer[] {
  return listRunningServers(snapshot, "replica");
}

/** Lists the running servers that have a channel to `source`. */
export function listDirectReplicas(snapshot: MysqlSnapshot, source: MysqlServer): readonly RunningServer[] {
  return listRunningServers(snapshot).filter((server) =>
    server.memberState.state.channels.some(
      (channel) => findChannelSource(snapshot.servers, server, channel) === source,
    ),
  );
}

/** Returns the member name of a channel's source, or its address if it is not monitored. */
export function formatSourceName(
  { servers }: MysqlSnapshot,
  replica: MysqlServer,
  channel: ReplicationChannel,
): string {
  return findChannelSource(servers, replica, channel)?.member ?? `${channel.sourceHost}:${channel.sourcePort}`;
}

/** Returns what a server has committed or holds in its relay logs. */
export function getReceivedGtids({ gtids, channels }: ServerState): Gtids {
  return toGtidPosition(uniteGtids(gtids.executed, ...channels.map(({ retrieved }) => retrieved)));
}

/** Returns true if the server assigns a GTID to every transaction. */
export function assignsGtids({ gtidMode }: ServerVariables): boolean {
  return gtidMode === null || gtidMode === "ON";
}

/** Returns the name under which a server appears in GTIDs, as `filterGtidsByServer` passes it. */
export function getGtidOrigin({ serverUuid, serverId }: ServerVariables): string {
  return serverUuid ?? serverId;
}

export function listReplicationLinks(snapshot: MysqlSnapshot): readonly ReplicationConnection[] {
  return listReplicas(snapshot).flatMap((replica) =>
    replica.memberState.state.channels.flatMap((channel): readonly ReplicationConnection[] => {
      const source = findChannelSource(snapshot.servers, replica, channel);
      if (source === null) return [];
      const target = { kind: "tcp", host: channel.sourceHost, port: channel.sourcePort } as const;
      const isTestHarmful = isLinkTestHarmful({ replica, channel, source });
      return [
        { from: replica.node, to: source.node, target, protocol: "mysql", ...(isTestHarmful && { isTestHarmful }) },
      ];
    }),
  );
}
