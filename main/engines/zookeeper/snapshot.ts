import type { Reachability } from "../../../contract/model/health";
import type { ProcessActivityStats } from "../shared/process/process-activity";
import { createMessage, type Message } from "../../../contract/i18n/message";
import type { Reading } from "../../remote/probe/probe";
import type { MemberProbeResults } from "../api/member";
import {
  classifyUnresponsiveMember,
  listMembersInUnknownState,
  type UnresponsiveMemberState,
} from "../shared/process/member-process";
import { isCrashLooping, type ProcessRunningState } from "../shared/process/process-liveness";
import { findMostReportedValue } from "../shared/majority";
import type { QuorumAdapter } from "../shared/quorum/voting";
import type {
  LatestSnapshotFileInfo,
  ServerMetrics,
  ZookeeperOnDiskState,
  SrvrCommandOutput,
  ZookeeperProbes,
} from "./reading/probes";
import {
  formatServerListsForComparison,
  type EnsembleServerEntry,
  type EnsembleMembership,
} from "./reading/server-lines";
import type { ZookeeperMemberConfig, zookeeperSettings } from "./settings";
import { findStandaloneStall, type StandaloneStall } from "./model/standalone-stall";

/**
 * A server's current state. A `waiting` server is running and answers `ruok`, but serves no clients because it is
 * looking for a leader.
 */
export type ServerState =
  | {
      readonly kind: "leader" | "follower" | "observer" | "standalone" | "read-only";
      readonly served: SrvrCommandOutput | null;
    }
  | { readonly kind: "waiting" }
  | UnresponsiveMemberState;

export interface ZookeeperServer {
  readonly memberConfig: ZookeeperMemberConfig;
  readonly member: string;
  readonly node: string;
  readonly reachability: Reachability;
  readonly memberState: ServerState;
  readonly serverId: number;
  /** Metrics from `mntr`. If that command is not whitelisted, they come from the AdminServer, or else from `srvr`. */
  readonly measured: Reading<ServerMetrics>;
  /**
   * The server list that the running server uses, from `conf`, or from the AdminServer if `conf` is not whitelisted.
   */
  readonly list: Reading<EnsembleMembership>;
  readonly mntr: Reading<ServerMetrics>;
  readonly srvr: Reading<SrvrCommandOutput>;
  readonly ruok: Reading<true>;
  readonly hostAddresses?: Reading<readonly string[]> | undefined;
  readonly leader: Reading<number>;
  readonly lastSnapshot: Reading<LatestSnapshotFileInfo>;
  /** Read as the server's account during a recovery, if the login cannot read it. */
  readonly disk: Reading<ZookeeperOnDiskState>;
  readonly ownerDisk: Reading<ZookeeperOnDiskState>;
  readonly liveness: Reading<ProcessRunningState>;
  readonly since: CounterIncreasesBetweenPolls | null;
  readonly standaloneStall: StandaloneStall | null;
  readonly keepsRestarting: boolean;
}

/** How much a server's counters grew between two polls, with no restart in between. */
export interface CounterIncreasesBetweenPolls {
  readonly seconds: number;
  grown(name: string): number | null;
}

export interface EnsembleSnapshot {
  readonly servers: readonly ZookeeperServer[];
  /**
   * The server list that most running servers use, or else the one in most configuration files; null if none could be
   * read.
   */
  readonly listed: EnsembleMembership | null;
  /** Servers that are running with a different server list from the majority. */
  readonly serversWithOtherList: readonly string[];
}

type Readings = MemberProbeResults<typeof zookeeperSettings, ZookeeperProbes>;

export function buildEnsembleSnapshot(members: readonly Readings[]): EnsembleSnapshot {
  const servers = members.map((one) => buildServer(one, listFollowers(members, findServerId(one))));
  const reported = servers.flatMap((server) =>
    server.list.kind === "value" ? [{ server, list: server.list.value }] : [],
  );
  const running = findMajorityList(reported);
  return {
    servers,
    listed: running?.list ?? findMajorityList(listConfiguredLists(servers))?.list ?? null,
    serversWithOtherList: running?.others.map(({ member }) => member) ?? [],
  };
}

interface ReportedServerList {
  readonly server: ZookeeperServer;
  readonly list: EnsembleMembership;
}

function findMajorityList(
  reported: readonly ReportedServerList[],
): { readonly list: EnsembleMembership; readonly others: readonly ZookeeperServer[] } | null {
  const texts = formatServerListsForComparison(reported.map(({ list }) => list));
  const votes = reported.map(({ server, list }, at) => ({
    says: { list, text: texts[at] },
    text: texts[at] ?? "",
    epoch: getCurrentEpoch(server) ?? -1,
  }));
  // Find the server list that most servers report. Sort complete lists (`isComplete`: with observers, groups and weights)
  // first, so that a complete list is chosen over an equivalent partial one.
  const majority = findMostReportedValue(
    [...votes].sort((one, other) => Number(other.says.list.isComplete) - Number(one.says.list.isComplete)),
  );
  return majority === null
    ? null
    : {
        list: majority.list,
        others: reported.filter((_, at) => texts[at] !== majority.text).map(({ server }) => server),
      };
}

/**
 * Lists the servers that report `serverId` as their leader. Any such follower proves that the leader responded
 * recently, because a follower drops its leader after `syncLimit` ticks without contact.
 */
function listFollowers(members: readonly Readings[], serverId: number): readonly string[] {
  return members.flatMap((one) => {
    const { leader } = one.readings;
    return leader.kind === "value" && leader.value === serverId && findServerId(one) !== serverId
      ? [one.memberConfig.member]
      : [];
  });
}

/**
 * Returns the saved ID of a server, or else the ID that this poll read. A saved 0 is checked too, because older
 * inventories have it for an ID that could not be read.
 */
function findServerId({ memberConfig, readings: { conf, disk } }: Pick<Readings, "memberConfig" | "readings">): number {
  const saved = memberConfig.settings.serverId;
  if (saved > 0) return saved;
  const running = conf.kind === "value" ? conf.value.ownId : undefined;
  return running ?? (disk.kind === "value" ? disk.value.serverId : null) ?? saved;
}

function buildServer(
  { memberConfig, reachability, readings, previous }: Readings,
  receivers: readonly string[],
): ZookeeperServer {
  const measured = chooseMetrics(readings);
  return {
    memberConfig,
    member: memberConfig.member,
    node: memberConfig.node,
    reachability,
    memberState: getServerState(memberConfig.member, readings, previous?.activity, measured, receivers),
    serverId: findServerId({ memberConfig, readings }),
    measured,
    list: withFallback(readings.conf, readings.votingView),
    ...readings,
    disk: readings.ownerDisk.kind === "value" ? readings.ownerDisk : readings.disk,
    since: previous === undefined ? null : computeCounterDeltas(chooseMetrics(previous), measured),
    standaloneStall:
      findStandaloneStall(previous?.mntrSample, readings.mntrSample) ??
      findStandaloneStall(previous?.monitorSample, readings.monitorSample),
    keepsRestarting: isCrashLooping(previous?.liveness, readings.liveness),
  };
}

function isCommandRefused(reading: Reading<unknown>): boolean {
  return reading.kind === "not-there" && reading.reason.code === "zookeeper/word-refused";
}

/**
 * Returns the server's metrics from `mntr`, else from the AdminServer, else from `srvr`. The fallbacks are needed
 * because only `srvr` is whitelisted by default since ZooKeeper 3.5.3, and the AdminServer is often disabled.
 */
function chooseMetrics({ mntr, monitor, srvr }: Readings["readings"]): Reading<ServerMetrics> {
  const full = withFallback(mntr, monitor);
  return isCommandRefused(full) && srvr.kind === "value" ? { ...srvr, value: srvr.value.metrics } : full;
}

/** Returns the first probe result, unless it has no value and the second one does. */
function withFallback<T>(first: Reading<T>, second: Reading<T>): Reading<T> {
  return first.kind !== "value" && second.kind === "value" ? second : first;
}

const states = ["leader", "follower", "observer", "standalone", "read-only"] as const;

function getServerState(
  member: string,
  { srvr, conf, ruok, liveness, activity }: Readings["readings"],
  activityBefore: Reading<ProcessActivityStats> | undefined,
  measured: Reading<ServerMetrics>,
  receivers: readonly string[],
): ServerState {
  const served = srvr.kind === "value" ? srvr.value : null;
  const reportedState = measured.kind === "value" ? measured.value.state : served?.mode;
  const kind = states.find((state) => state === reportedState);
  if (kind !== undefined) return { kind, served };
  // A server that the leader keeps turning away closes all connections at each attempt, so any one command may fail.
  const isWaiting = [srvr, measured, conf].some(
    (reading) => reading.kind === "not-there" && reading.reason.code === "zookeeper/not-serving",
  );
  if (isWaiting) return { kind: "waiting" };
  const reason =
    getFailureReason(srvr) ??
    getFailureReason(measured) ??
    getFailureReason(ruok) ??
    createMessage("zookeeper/not-serving");
  return classifyUnresponsiveMember("zookeeper", member, reason, { liveness, activity, activityBefore, receivers });
}

function getFailureReason(reading: Reading<unknown>): Message | null {
  return reading.kind === "value" ? null : reading.reason;
}

function computeCounterDeltas(
  before: Reading<ServerMetrics>,
  now: Reading<ServerMetrics>,
): CounterIncreasesBetweenPolls | null {
  if (before.kind !== "value" || now.kind !== "value") return null;
  const seconds = (now.evidence.takenAt - before.evidence.takenAt) / 1000;
  const [earlier, later] = [before.value.number("uptime"), now.value.number("uptime")];
  // Returns null if no time has passed or the server restarted between the two polls, because a restart resets its
  // counters.
  if (seconds <= 0 || (earlier !== null && later !== null && later < earlier)) return null;
  return {
    seconds,
    grown: (name) => {
      const [from, to] = [before.value.number(name), now.value.number(name)];
      return from === null || to === null || to < from ? null : to - from;
    },
  };
}

/**
 * Returns the number of requests served since the previous reading and their total latency; null if this version lacks
 * the counters.
 */
export function computeRequestCountAndDuration(
  since: CounterIncreasesBetweenPolls,
): { readonly count: number; readonly tookMs: number } | null {
  const [reads, updates] = [since.grown("cnt_readlatency"), since.grown("cnt_updatelatency")];
  const [readMs, updateMs] = [since.grown("sum_readlatency"), since.grown("sum_updatelatency")];
  if (reads === null || updates === null || readMs === null || updateMs === null) return null;
  return { count: reads + updates, tookMs: readMs + updateMs };
}

/**
 * Returns the server's current epoch from its `currentEpoch` file. If the file is unreadable, falls back to the epoch
 * in the server's last zxid. That fallback lags behind after an election until the next write (ZooKeeper 3.8).
 */
export function getCurrentEpoch({ disk, srvr }: ZookeeperServer): number | null {
  if (disk.kind === "value" && disk.value.currentEpoch !== null) return disk.value.currentEpoch;
  return srvr.kind === "value" ? srvr.value.epoch : null;
}

/** Reads the server lists from the configuration files, which are available even if no server is serving. */
function listConfiguredLists(servers: readonly ZookeeperServer[]): readonly ReportedServerList[] {
  return servers.flatMap((server) => {
    const list = getConfiguredServerList(server);
    return list === null || list.servers.length === 0 ? [] : [{ server, list }];
  });
}

/**
 * Returns true if the server cannot report its running server list, so the list must be read from its configuration
 * file. ZooKeeper 3.4 never reports the list. Later versions need either a whitelisted `conf` command or an AdminServer
 * of version 3.6 or newer.
 */
export function needsServerListFromConfigFile(server: ZookeeperServer): boolean {
  const { list } = server;
  const isUnsupported = list.kind === "not-there" && list.reason.code === "zookeeper/list-not-told";
  return (isUnsupported || isCommandRefused(list)) && getConfiguredServerList(server) !== null;
}

/**
 * Lists the servers whose myid files contain the same ID. After their next start they would conflict with each other.
 */
export function findDuplicateIdServers({ servers }: EnsembleSnapshot): readonly ZookeeperServer[] {
  const ids = servers.map(({ disk, serverId }) =>
    disk.kind === "value" ? (disk.value.serverId ?? serverId) : serverId,
  );
  return servers.filter((_, at) => (ids[at] ?? 0) > 0 && ids.indexOf(ids[at] ?? 0) !== ids.lastIndexOf(ids[at] ?? 0));
}

/**
 * Returns the server list that takes effect at the next start. It is empty for a standalone server, and null if the
 * configuration could not be read.
 */
export function getConfiguredServerList({ disk }: ZookeeperServer): EnsembleMembership | null {
  if (disk.kind !== "value" || disk.value.closed.includes("configuration")) return null;
  return { servers: disk.value.servers, isComplete: true, version: disk.value.listVersion };
}

export type ServerServingClients = ZookeeperServer & {
  readonly memberState: Extract<ServerState, { readonly served: SrvrCommandOutput | null }>;
};

/** Lists the servers that are serving clients, in any role. */
export function listServersServingClients({ servers }: EnsembleSnapshot): readonly ServerServingClients[] {
  return servers.filter((server): server is ServerServingClients => "served" in server.memberState);
}

export function listLeaders(snapshot: EnsembleSnapshot): readonly ServerServingClients[] {
  return listServersServingClients(snapshot).filter(({ memberState }) => memberState.kind === "leader");
}

/**
 * Returns the leader. If several servers claim to lead, the one with the newest epoch wins. Servers whose server list
 * differs from the majority's are ignored.
 */
export function findLeader(snapshot: EnsembleSnapshot): ServerServingClients | null {
  const leaders = listLeaders(snapshot).filter(({ member }) => !snapshot.serversWithOtherList.includes(member));
  return [...leaders].sort(compareNewestEpochFirst)[0] ?? null;
}

function compareNewestEpochFirst(one: ZookeeperServer, other: ZookeeperServer): number {
  return (getCurrentEpoch(other) ?? -1) - (getCurrentEpoch(one) ?? -1);
}

export function listVoters({ listed }: EnsembleSnapshot): readonly EnsembleServerEntry[] {
  return (listed?.servers ?? []).filter(({ role }) => role === "participant");
}

/**
 * Returns the number of voters needed for a quorum: a majority of all configured voters, including those that are down.
 * Returns null if no voters are known or the quorum uses groups or weights.
 */
export function getQuorumSize(snapshot: EnsembleSnapshot): number | null {
  const voters = listVoters(snapshot).length;
  return voters === 0 || hasHierarchicalQuorum(snapshot) ? null : Math.floor(voters / 2) + 1;
}

/**
 * Returns true if the ensemble uses groups or weights. Configuration files are checked as well as the running server
 * list, because the AdminServer's list omits both.
 */
export function hasHierarchicalQuorum({ listed, servers }: EnsembleSnapshot): boolean {
  const reported = [listed, ...servers.map(getConfiguredServerList)].flatMap((list) => list?.servers ?? []);
  return reported.some(({ group, weight }) => group !== null || weight !== null);
}

export const maxInSyncZxidLag = 1_000;

/**
 * Lists the voting servers that are confirmed in sync: the leader and the followers that have caught up with it. No
 * more followers are included than the leader's `synced_followers` count.
 */
export function listInSyncVoters(snapshot: EnsembleSnapshot): readonly ZookeeperServer[] {
  const leader = findLeader(snapshot);
  if (leader === null || leader.measured.kind !== "value") return [];
  const voters = new Set(listVoters(snapshot).map(({ id }) => id));
  const synced = leader.measured.value.number("synced_followers");
  const followers = listServersServingClients(snapshot).filter(
    (server) => server.memberState.kind === "follower" && voters.has(server.serverId) && isCaughtUp(server, leader),
  );
  // If only `srvr` is available, there is no `synced_followers` count, so all caught-up followers are included. That is
  // safe because a server reports follower mode only after it has synced with a leader.
  if (synced === null && isCommandRefused(leader.mntr) && leader.measured.evidence.id === leader.srvr.evidence.id)
    return [leader, ...followers];
  return synced === null ? [] : [leader, ...followers.slice(0, synced)];
}

/**
 * Returns true if the follower is only a few transactions behind this leader and does not report following a different
 * one.
 */
function isCaughtUp(follower: ZookeeperServer, leader: ZookeeperServer): boolean {
  if (follower.leader.kind === "value" && follower.leader.value !== leader.serverId) return false;
  if (follower.srvr.kind !== "value" || leader.srvr.kind !== "value") return false;
  const behind = countTransactionsBehind(follower.srvr.value, leader.srvr.value);
  return behind !== null && behind <= maxInSyncZxidLag;
}

interface Zxid {
  readonly epoch: number;
  readonly counter: number;
}

/**
 * A serving follower has all of the earlier epochs, but its zxid enters the new one only with the first write. The
 * servers are not read at the same instant, so a follower may also appear to be ahead. Null if its epoch is newer.
 */
export function countTransactionsBehind(own: Zxid, leader: Zxid): number | null {
  if (own.epoch > leader.epoch) return null;
  return own.epoch === leader.epoch ? Math.max(0, leader.counter - own.counter) : leader.counter;
}

/** Describes ZooKeeper's quorum for the rules and conditions shared by all majority-based engines. */
export const zookeeperQuorumAdapter: QuorumAdapter<EnsembleSnapshot> = {
  voters: (now) => listVoters(now).length,
  quorum: getQuorumSize,
  inSync: listInSyncVoters,
  leaders: listLeaders,
  mayMiss: ({ servers }) => listMembersInUnknownState(servers).length > 0,
};

export function findServer(snapshot: EnsembleSnapshot, member: string): ZookeeperServer | null {
  return snapshot.servers.find((server) => server.member === member) ?? null;
}

/**
 * Returns the display name for a ZooKeeper server ID: the member name if the server is monitored, else its host in the
 * server list, else the ID itself.
 */
export function getServerName(snapshot: EnsembleSnapshot, id: number): string {
  const own = snapshot.servers.find(({ serverId }) => serverId === id)?.member;
  return own ?? snapshot.listed?.servers.find((server) => server.id === id)?.host ?? String(id);
}
