import type { Reachability } from "../../../../contract/model/health";
import { createMessage } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";
import type { MemberProbeResults } from "../../api/member";
import { classifyUnresponsiveMember, type UnresponsiveMemberState } from "../../shared/process/member-process";
import { countStalledWrites } from "../server/model/stalls";
import { countHungCommits } from "./model/hung-commits";
import { computeBufferCacheDelta, type BufferCacheAccessDelta } from "../server/reading/blocks";
import type { ArchivingStatus, PreparedTransaction, UnarchivedFile } from "../server/reading/probes";
import type { StaleLogin } from "../server/reading/replication-login";
import { computeSlotGrowth, type ReplicationSlotDiskUsage } from "../server/model/slots";
import { isCrashLooping, type ProcessRunningState } from "../../shared/process/process-liveness";
import { findMajorityValue, findMostReportedValue } from "../../shared/majority";
import type {
  ClusterSettings,
  PatroniClusterView,
  DcsMemberEntry,
  MemberStatus,
  LeaderChangeRecord,
} from "./reading/parsers";
import type { PatroniProbes, DcsHealth } from "./reading/probes";
import type { PostmasterState, ServerState } from "./reading/server";
import type { PatroniMemberConfig, patroniSettings } from "./settings";
import type { DataFiles } from "../server/reading/data-files";
import type { HbaRule } from "../server/reading/hba-rules";
import type { LockQueue } from "../server/reading/lock-queues";
import type { ServerParameters } from "../server/reading/parameters";
import { type ServerSetup, buildServerSetup } from "../server/model/successor";
import { measureTransactionRate } from "../server/reading/transaction-rate";
import type { ObservedMetric } from "../../../../contract/model/metric";
import type { ActivityReadings } from "../server/activity/record";
import { hasReplayStalled, measureOverdueReplayMs } from "../server/model/replay-lag";

/**
 * The state of a Patroni member. `leader`: accepts writes and reports itself as the leader. `keyless`: accepts writes
 * without holding Patroni's leader lock. `serverless`: Patroni runs but PostgreSQL does not. In an
 * `UnresponsiveMemberState`, Patroni is down or unreachable, but PostgreSQL may still accept writes.
 */
export type PatroniMemberState =
  | { readonly kind: "leader" | "keyless" | "standby-leader" | "replica" | "serverless"; readonly status: MemberStatus }
  | UnresponsiveMemberState;

export interface PatroniMember extends ReplicationSlotDiskUsage {
  readonly memberConfig: PatroniMemberConfig;
  readonly member: string;
  readonly node: string;
  /** The member's name in Patroni. */
  readonly name: string;
  readonly reachability: Reachability;
  readonly memberState: PatroniMemberState;
  readonly status: Reading<MemberStatus>;
  readonly cluster: Reading<PatroniClusterView>;
  readonly settings: Reading<ClusterSettings>;
  readonly history: Reading<readonly LeaderChangeRecord[]>;
  readonly server: Reading<ServerState>;
  /** The state of the server in the previous poll, or null if it was not read. */
  readonly previousServer: ServerState | null;
  /** How far replay is known to be behind, beyond any apply delay. It takes two polls and a PostgreSQL login. */
  readonly overdueReplayMs: number;
  readonly unlogged: Reading<readonly string[]>;
  readonly parameters: Reading<ServerParameters>;
  readonly hbaRules: Reading<readonly HbaRule[]>;
  readonly configurationErrors: Reading<readonly string[]>;
  readonly sessions: ActivityReadings["sessions"];
  readonly catalogue: ActivityReadings["catalogue"];
  readonly lockQueues: Reading<readonly LockQueue[]>;
  readonly dataFiles: Reading<DataFiles>;
  readonly setup: ServerSetup;
  readonly postmaster: Reading<PostmasterState>;
  readonly prepared: Reading<readonly PreparedTransaction[]>;
  readonly archiving: Reading<ArchivingStatus>;
  readonly unarchived: Reading<UnarchivedFile | null>;
  readonly staleLogin: Reading<StaleLogin | null>;
  readonly liveness: Reading<ProcessRunningState>;
  readonly store: Reading<DcsHealth>;
  /**
   * Whether the server accepts writes, or null if unknown. The value comes from SQL if possible, otherwise from
   * Patroni, and otherwise from the process list.
   */
  readonly takesWrites: boolean | null;
  /** The member's entry in the DCS. Null if the member is not listed or the list could not be read. */
  readonly listed: DcsMemberEntry | null;
  /**
   * True if the member has not contacted the DCS (Patroni's configuration store, such as etcd) since the previous poll.
   */
  readonly isDcsStalled: boolean;
  readonly blocks: BufferCacheAccessDelta | null;
  readonly transactionRate: ObservedMetric;
  readonly stalledWriteCount: number;
  /** The number of commits that have waited for a synchronous replica since the previous poll. */
  readonly hungCommitCount: number;
  readonly keepsRestarting: boolean;
}

export interface PatroniSnapshot {
  readonly members: readonly PatroniMember[];
  /** The member list as reported by the leader, or otherwise by any member. Null if no member responded. */
  readonly view: PatroniClusterView | null;
  readonly settings: ClusterSettings | null;
}

type Readings = MemberProbeResults<typeof patroniSettings, PatroniProbes>;

export function buildPatroniSnapshot(all: readonly Readings[]): PatroniSnapshot {
  const view = chooseClusterView(all);
  return {
    view,
    settings: findMajoritySettings(all),
    members: all.map(({ memberConfig, reachability, readings, previous }) => ({
      memberConfig,
      member: memberConfig.member,
      node: memberConfig.node,
      name: memberConfig.settings.name,
      reachability,
      memberState: computeMemberState(memberConfig, readings, previous),
      ...readings,
      setup: buildServerSetup(
        memberConfig.member,
        [memberConfig.node, memberConfig.settings.postgresHost],
        readings,
        previous,
      ),
      previousServer: previous?.server.kind === "value" ? previous.server.value : null,
      takesWrites: isAcceptingWrites(readings),
      listed: view?.members.find(({ name }) => name === memberConfig.settings.name) ?? null,
      isDcsStalled: previous === undefined || hasSameDcsLastSeen(previous.status, readings.status),
      blocks: previous === undefined ? null : computeBufferCacheDelta(previous.server, readings.server),
      transactionRate: measureTransactionRate(previous?.server, readings.server),
      stalledWriteCount: countStalledWrites(
        previous?.server,
        readings.server,
        previous?.blockedSessions,
        readings.blockedSessions,
      ),
      overdueReplayMs: previous === undefined ? 0 : measureOverdueMs(previous, readings),
      hungCommitCount: previous === undefined ? 0 : countHungCommits(previous, readings),
      slotGrowth: previous === undefined ? new Map() : computeSlotGrowth(previous.slotsEachMinute, readings.slots),
      keepsRestarting: isCrashLooping(previous?.liveness, readings.liveness),
    })),
  };
}

/**
 * Returns the settings that most members report, because a member that uses a different DCS or has lost its connection
 * may report other values. In a tie, the member that accepts writes wins.
 */
function findMajoritySettings(all: readonly Readings[]): ClusterSettings | null {
  return findMostReportedValue(
    all.flatMap(({ readings }) =>
      readings.settings.kind === "value"
        ? [
            {
              says: readings.settings.value,
              text: JSON.stringify(readings.settings.value),
              epoch: Number(isAcceptingWrites(readings) === true),
            },
          ]
        : [],
    ),
  );
}

/**
 * Chooses which member's GET /cluster response to use. The leader's is preferred, because a member that has lost its
 * DCS connection returns stale data. If two members claim to be the leader, the leader named by the most members wins.
 */
function chooseClusterView(all: readonly Readings[]): PatroniClusterView | null {
  const views = all.flatMap(({ memberConfig, readings }) =>
    readings.cluster.kind === "value"
      ? [
          {
            view: readings.cluster.value,
            isOwn:
              getLeaderName(readings.cluster.value) === memberConfig.settings.name &&
              isAcceptingWrites(readings) === true,
          },
        ]
      : [],
  );
  const majorityLeader = findMajorityValue(views.map(({ view }) => getLeaderName(view) ?? ""));
  const best =
    views.find(({ isOwn, view }) => isOwn && getLeaderName(view) === majorityLeader) ??
    views.find(({ isOwn }) => isOwn) ??
    views.find(({ view }) => getLeaderName(view) !== null) ??
    views[0];
  return best?.view ?? null;
}

export function getLeaderName(view: PatroniClusterView): string | null {
  return view.members.find(({ role }) => role === "leader" || role === "standby_leader")?.name ?? null;
}

function measureOverdueMs(before: Readings["readings"], { status, server }: Readings["readings"]): number {
  if (before.status.kind !== "value" || status.kind !== "value" || server.kind !== "value") return 0;
  const isStalled = hasReplayStalled(before.status.value.receivedBytes, status.value.replayedBytes);
  return measureOverdueReplayMs(server.value, isStalled);
}

function isAcceptingWrites({ server, status, postmaster }: Readings["readings"]): boolean | null {
  if (server.kind === "value") return !server.value.isInRecovery;
  if (status.kind === "value" && status.value.state === "running") return status.value.role === "primary";
  if (postmaster.kind !== "value") return null;
  return postmaster.value.kind === "running" ? postmaster.value.takesWrites : false;
}

function computeMemberState(
  { member, settings }: PatroniMemberConfig,
  { status, cluster, liveness, activity, postmaster }: Readings["readings"],
  previous: Readings["previous"],
): PatroniMemberState {
  if (status.kind === "value") {
    const { state, role } = status.value;
    if (state === "unknown") return resolveUnknownState(member, status.value, postmaster);
    // Since Patroni 4.0, a replica that is replicating reports `streaming`.
    if (state !== "running" && state !== "streaming") return { kind: "serverless", status: status.value };
    if (role === "standby-leader") return { kind: "standby-leader", status: status.value };
    if (role !== "primary") return { kind: "replica", status: status.value };
    const isNamed = cluster.kind !== "value" || getLeaderName(cluster.value) === settings.name;
    return { kind: isNamed ? "leader" : "keyless", status: status.value };
  }
  // Collect the signs that show whether the Patroni process is stopped or hung. Streaming replicas (`receivers`) are no
  // such sign and are left out, because PostgreSQL keeps streaming without Patroni.
  const livenessSignals = { liveness, activity, activityBefore: previous?.activity, receivers: [] };
  return classifyUnresponsiveMember("patroni", member, status.reason, livenessSignals);
}

/**
 * Determines the member's state if Patroni reports `unknown`, which means that PostgreSQL did not respond to Patroni.
 * PostgreSQL counts as down only if its process no longer exists.
 */
function resolveUnknownState(
  member: string,
  status: MemberStatus,
  postmaster: Reading<PostmasterState>,
): PatroniMemberState {
  const reason = createMessage("patroni/server-silent", { member });
  if (postmaster.kind !== "value") return { kind: "refusing", reason };
  return postmaster.value.kind === "running"
    ? { kind: "silent", pid: postmaster.value.pid, reason }
    : { kind: "serverless", status };
}

function hasSameDcsLastSeen(before: Reading<MemberStatus>, now: Reading<MemberStatus>): boolean {
  return before.kind === "value" && now.kind === "value" && before.value.storeSeenAt === now.value.storeSeenAt;
}

/** A member whose Patroni REST API responds. */
export type RespondingMember = PatroniMember & {
  readonly memberState: Extract<PatroniMemberState, { readonly status: MemberStatus }>;
};

export function listRespondingMembers({ members }: PatroniSnapshot): readonly RespondingMember[] {
  return members.filter((member): member is RespondingMember => "status" in member.memberState);
}

/** Returns true if the DCS or any member reports that Patroni is paused. */
export function isPaused(snapshot: PatroniSnapshot): boolean {
  return (
    snapshot.view?.isPaused === true ||
    listRespondingMembers(snapshot).some(({ memberState }) => memberState.status.isPaused)
  );
}

/** Lists the members that may be accepting writes because their write status is unknown. */
export function listPossiblyWritableMembers({ members }: PatroniSnapshot): readonly PatroniMember[] {
  return members.filter(({ takesWrites: acceptsWrites }) => acceptsWrites === null);
}

export function listWritableMembers({ members }: PatroniSnapshot): readonly PatroniMember[] {
  return members.filter(({ takesWrites: acceptsWrites }) => acceptsWrites === true);
}

/** Lists the distinct leader names that the responding members report. */
export function listReportedLeaderNames({ members }: PatroniSnapshot): readonly (string | null)[] {
  return [
    ...new Set(members.flatMap(({ cluster }) => (cluster.kind === "value" ? [getLeaderName(cluster.value)] : []))),
  ];
}

/**
 * Returns the leader if all responding members agree on it and it is the only server that accepts writes. Otherwise
 * returns null.
 */
export function findSoleLeader(snapshot: PatroniSnapshot): RespondingMember | null {
  const named = listReportedLeaderNames(snapshot);
  const writableMembers = listWritableMembers(snapshot);
  const leader = listRespondingMembers(snapshot).find(({ memberState }) => memberState.kind === "leader");
  return leader !== undefined &&
    named.length === 1 &&
    named[0] === leader.name &&
    writableMembers.length === 1 &&
    writableMembers[0]?.member === leader.member
    ? leader
    : null;
}

/** Returns the leader of a standby cluster if all responding members agree on it. Otherwise returns null. */
export function findStandbyLeader(snapshot: PatroniSnapshot): RespondingMember | null {
  const [leader, ...others] = listRespondingMembers(snapshot).filter(
    ({ memberState }) => memberState.kind === "standby-leader",
  );
  const named = listReportedLeaderNames(snapshot);
  return leader !== undefined && others.length === 0 && named.length === 1 && named[0] === leader.name ? leader : null;
}

/**
 * Returns whether the member streams WAL from an upstream server, or null if that is unknown. Patroni's state `in
 * archive recovery` does not count as receiving WAL, because Patroni reports it for any non-streaming server with a
 * restore_command, even if the archive is empty.
 */
export function isReceivingWal({ status, server, postmaster }: PatroniMember): boolean | null {
  if (status.kind === "value" && status.value.replicationState === "streaming") return true;
  // A standby's timeline is read from its WAL receiver, so a known timeline proves that the receiver is running. A null
  // timeline proves nothing, because the database role may lack permission to see the receiver.
  if (server.kind === "value" && server.value.timeline !== null) return true;
  return postmaster.kind === "value" && postmaster.value.kind === "running" ? postmaster.value.isReceiving : null;
}

/** Returns the PID of the member's postmaster, or null if none was found on the host. */
export function getPostmasterPid({ postmaster }: PatroniMember): number | null {
  return postmaster.kind === "value" && postmaster.value.kind === "running" ? postmaster.value.pid : null;
}

export function findMember(snapshot: PatroniSnapshot, name: string): PatroniMember | null {
  return snapshot.members.find(({ member }) => member === name) ?? null;
}

/** Converts the name that Patroni uses for a member to the name that Evenkeel uses for it. */
export function mapPatroniNameToMember(snapshot: PatroniSnapshot, name: string): string {
  return snapshot.members.find((member) => member.name === name)?.member ?? name;
}

/**
 * Returns the member's timeline. PostgreSQL's value is preferred over Patroni's, because Patroni may report the
 * leader's timeline for a replica.
 */
export function getTimeline({ server, status, listed }: PatroniMember): number | null {
  if (server.kind === "value" && server.value.timeline !== null) return server.value.timeline;
  const listedTimeline = listed?.timeline ?? null;
  return status.kind === "value" ? (status.value.timeline ?? listedTimeline) : listedTimeline;
}

/**
 * Returns the WAL position that Patroni 3.0 uses to compare members. For a replica, it is the greater of the received
 * and replayed positions.
 */
export function getWalPosition({ writtenBytes, receivedBytes, replayedBytes }: MemberStatus): number | null {
  if (writtenBytes !== null) return writtenBytes;
  // Use the greater position, because Patroni reports a received position of 0 right after startup.
  return receivedBytes === null && replayedBytes === null ? null : Math.max(receivedBytes ?? 0, replayedBytes ?? 0);
}

/** Returns how much WAL a replica has received but not replayed. A backlog makes reads stale and promotion slower. */
export function getReplayLagBytes({ receivedBytes, replayedBytes }: MemberStatus): number | null {
  return receivedBytes === null || replayedBytes === null ? null : Math.max(0, receivedBytes - replayedBytes);
}

/**
 * Returns how many bytes a replica is behind the leader, or behind the standby leader in a standby cluster. Like
 * Patroni's promotion check, it compares received WAL and not replayed WAL. The positions come from each member's REST
 * API, which is more current than the DCS.
 */
export function getLagBytes(snapshot: PatroniSnapshot, member: PatroniMember): number | null {
  const leader = findSoleLeader(snapshot) ?? findStandbyLeader(snapshot);
  if (member.memberState.kind !== "replica" || leader === null) return null;
  const own = getWalPosition(member.memberState.status);
  const leaderPosition = getWalPosition(leader.memberState.status);
  // The leader and the replica are read at slightly different times, so the difference can be negative.
  return own === null || leaderPosition === null ? null : Math.max(0, leaderPosition - own);
}

/** Returns true if `member` streams from any responding member, whether the leader or another replica. */
export function isStreaming(snapshot: PatroniSnapshot, member: PatroniMember): boolean {
  return listRespondingMembers(snapshot).some((other) => isStreamingFrom(other, member));
}

/** Returns null if the server does not tell. */
export function isDelayed({ server }: PatroniMember): boolean | null {
  return server.kind === "value" ? server.value.isDelayed : null;
}

/** After a restart or a change of leader, a replica first replays the WAL that it holds, which takes up to its apply delay. */
export function connectsAfterDelay(snapshot: PatroniSnapshot, member: PatroniMember): boolean {
  return member.server.kind === "value" && member.server.value.awaitsDelay && isCutOff(snapshot, member);
}

/** Returns true for a replica that should stream, and is known not to. */
export function isCutOff(snapshot: PatroniSnapshot, member: PatroniMember): boolean {
  if (member.memberState.kind !== "replica" || isStreaming(snapshot, member)) return false;
  // A member tagged nostream deliberately fetches WAL from the archive (Patroni 3.3 and newer).
  return !mayHaveUnreachableUpstream(snapshot, member) && member.listed?.tags.includes("nostream") !== true;
}

/**
 * Returns true if the replica may be streaming from a member that Evenkeel cannot query. That is the case if the
 * replica is receiving WAL while some member in Patroni's list is unmonitored or does not respond.
 */
export function mayHaveUnreachableUpstream(snapshot: PatroniSnapshot, member: PatroniMember): boolean {
  const respondingNames = new Set(listRespondingMembers(snapshot).map(({ name }) => name));
  return (
    isReceivingWal(member) === true && (snapshot.view?.members ?? []).some(({ name }) => !respondingNames.has(name))
  );
}

/** Returns true while Patroni is creating this replica from a base backup or running a custom bootstrap. */
export function isReplicaBeingCreated({ memberState }: PatroniMember): boolean {
  return (
    memberState.kind === "serverless" && /^(?:creating replica|running custom bootstrap)/.test(memberState.status.state)
  );
}

/** Returns true if the member streams directly from `sender`. */
export function isStreamingFrom(sender: RespondingMember, { name, memberState }: PatroniMember): boolean {
  return (
    memberState.kind === "replica" &&
    sender.memberState.status.replication.some((receiver) => receiver.name === name && receiver.state === "streaming")
  );
}
