import type { Reachability } from "../../../contract/model/health";
import type { ProcessActivityStats } from "../shared/process/process-activity";
import { computeQuantileBetweenScrapes, type HistogramBucket } from "../../remote/probe/parse/metrics";
import type { Reading } from "../../remote/probe/probe";
import type { MemberProbeResults } from "../api/member";
import { type WorkIncrease, compareReadings, sumOver } from "../shared/load/increases";
import { compareCalls } from "./reading/calls";
import {
  classifyUnresponsiveMember,
  listMembersInUnknownState,
  type UnresponsiveMemberState,
} from "../shared/process/member-process";
import { isCrashLooping, type ProcessRunningState } from "../shared/process/process-liveness";
import { findMostReportedValue } from "../shared/majority";
import type { QuorumAdapter } from "../shared/quorum/voting";
import { measureLeaderStallMs } from "./model/stalled-writes";
import type { DataDirectory, DataDirectoryRenamePermission, DataDirectorySpace } from "./reading/directory";
import {
  leaderChangeSampleIntervalMs,
  type LeaderChangeSample,
  type EtcdProbes,
  type KeyValueStoreHash,
  type EtcdMemberListEntry,
  type MemberMetrics,
  type MemberStatus,
} from "./reading/probes";
import type { EtcdMemberConfig, etcdSettings } from "./settings";

/**
 * A member's current state. `leaderless` responds but has no leader; `elsewhere` responds with a different cluster ID
 * than the majority.
 */
export type EtcdMemberState =
  | { readonly kind: "leader" | "follower" | "learner" | "leaderless"; readonly status: MemberStatus }
  | { readonly kind: "elsewhere"; readonly clusterId: string }
  | UnresponsiveMemberState;

export interface EtcdMember {
  readonly memberConfig: EtcdMemberConfig;
  readonly member: string;
  readonly node: string;
  readonly reachability: Reachability;
  readonly memberState: EtcdMemberState;
  /**
   * The member's etcd ID. If the member does not respond, the ID is taken from the member list that the other members
   * report. Null if unknown.
   */
  readonly id: string | null;
  /**
   * The member ID to use when counting voters. Unlike `id`, it may have been guessed from the member's name alone, so
   * it must not be used to remove a member.
   */
  readonly countedId: string | null;
  readonly status: Reading<MemberStatus>;
  readonly members: Reading<readonly EtcdMemberListEntry[]>;
  readonly membersBefore: Reading<readonly EtcdMemberListEntry[]> | undefined;
  readonly quorumRead: Reading<true>;
  readonly metrics: Reading<MemberMetrics>;
  readonly hash: Reading<KeyValueStoreHash>;
  /**
   * The hash of the member's whole backend database in the previous poll, kept because differing hashes count only if
   * they are seen twice in a row. Null if the member provides the more reliable hash of its keys.
   */
  readonly backendHashBefore: Reading<KeyValueStoreHash> | undefined | null;
  readonly liveness: Reading<ProcessRunningState>;
  readonly directory: Reading<DataDirectory>;
  /** Read as etcd's account during a recovery, if the login cannot see the directory. */
  readonly ownerDirectory: Reading<DataDirectory>;
  readonly room: Reading<DataDirectorySpace>;
  readonly rights: Reading<DataDirectoryRenamePermission>;
  /** Rates and latencies since the previous poll. Null until the same etcd process has been polled twice. */
  readonly since: EtcdStatsSinceLastPoll | null;
  readonly work: Reading<WorkIncrease>;
  /**
   * Leader election statistics for the last 15 minutes at most. Null until the same etcd process has been polled twice.
   */
  readonly elections: ElectionStats | null;
  /** How long the member has claimed to lead without making progress; null if it is not stalled. */
  readonly stalledMs: number | null;
  readonly keepsRestarting: boolean;
}

export interface ElectionStats {
  readonly changes: number;
  readonly withinMs: number;
  /**
   * The 90th percentile of peer round-trip time; null if none was measured. There are too few samples for the maximum
   * to be meaningful.
   */
  readonly roundTripMs: number | null;
}

/**
 * Statistics for the time between two polls. Each duration is the upper bound of a histogram bucket, or null if no
 * operation of that kind occurred.
 */
export interface EtcdStatsSinceLastPoll {
  readonly seconds: number;
  readonly fsyncMs: number | null;
  readonly commitMs: number | null;
  readonly proposalsFailed: number;
  readonly requestsPerSecond: number | null;
  readonly clientSentBytesPerSecond: number | null;
}

export interface EtcdSnapshot {
  readonly members: readonly EtcdMember[];
  /**
   * etcd's list of cluster members, in the version that most members report. Reports from members that have a leader
   * are preferred. Null if no member responded.
   */
  readonly listed: readonly EtcdMemberListEntry[] | null;
}

type EtcdMemberReadings = MemberProbeResults<typeof etcdSettings, EtcdProbes>;

export function buildEtcdSnapshot(all: readonly EtcdMemberReadings[]): EtcdSnapshot {
  const clusterId = findMajorityClusterId(all);
  const inCluster = all.filter(({ readings: { status } }) => !isInOtherCluster(status, clusterId));
  const listed = findMajorityMemberList(inCluster);
  // Collect the IDs of the responding members, leaving out any that has started a separate cluster. Such a member may
  // still report its old ID, because etcd derives the ID from the peer address.
  const respondingIds = new Set(
    inCluster.flatMap(({ readings: { status } }) => (status.kind === "value" ? [status.value.memberId] : [])),
  );
  const memberConfigs = all.map(({ memberConfig }) => memberConfig);
  return {
    listed,
    members: all.map(({ memberConfig, reachability, readings, previous }) => {
      const { status } = readings;
      const work = compareReadings(previous?.metrics, readings.metrics, compareWork);
      const listedId = findListedId(listed, memberConfig, respondingIds);
      const id = status.kind === "value" ? status.value.memberId : listedId;
      return {
        memberConfig,
        member: memberConfig.member,
        node: memberConfig.node,
        reachability,
        memberState: isInOtherCluster(status, clusterId)
          ? { kind: "elsewhere", clusterId: status.value.clusterId }
          : getMemberState(memberConfig.member, readings, previous?.activity, listFollowers(all, id)),
        id,
        countedId:
          (isInOtherCluster(status, clusterId) ? listedId : id) ??
          findIdByName(listed, memberConfig, memberConfigs, respondingIds),
        ...readings,
        directory: readings.ownerDirectory.kind === "value" ? readings.ownerDirectory : readings.directory,
        room: readings.ownerRoom.kind === "value" ? readings.ownerRoom : readings.room,
        hash: readings.keyHash.kind === "value" ? readings.keyHash : readings.hash,
        membersBefore: previous?.members,
        backendHashBefore: readings.keyHash.kind === "value" ? null : previous?.hash,
        elections: computeElectionStats(readings.metrics, [previous?.electionCount, readings.electionCount]),
        work,
        since: previous === undefined ? null : computeIntervalStats(previous.metrics, readings.metrics, work),
        stalledMs: measureLeaderStallMs(readings, previous),
        keepsRestarting: isCrashLooping(previous?.liveness, readings.liveness),
      };
    }),
  };
}

/**
 * Returns the cluster ID that most members report, because a member that lost its data may bootstrap its own cluster.
 * In a tie, the cluster with the longer member list wins.
 */
function findMajorityClusterId(all: readonly EtcdMemberReadings[]): string | null {
  return findMostReportedValue(
    all.flatMap(({ readings: { status, members } }) => {
      if (status.kind !== "value") return [];
      const { clusterId } = status.value;
      return [{ says: clusterId, text: clusterId, epoch: members.kind === "value" ? members.value.length : 0 }];
    }),
  );
}

function isInOtherCluster(
  status: Reading<MemberStatus>,
  clusterId: string | null,
): status is Extract<Reading<MemberStatus>, { readonly kind: "value" }> {
  return status.kind === "value" && status.value.clusterId !== clusterId;
}

/**
 * Returns the member list that most members report. Members without a leader count only as a fallback, because they may
 * have missed membership changes.
 */
function findMajorityMemberList(all: readonly EtcdMemberReadings[]): readonly EtcdMemberListEntry[] | null {
  const reports = all.flatMap(({ readings: { status, members } }) => {
    if (members.kind !== "value") return [];
    const { leaderId = null, term = 0 } = status.kind === "value" ? status.value : {};
    const text = members.value.map(({ id, isLearner }) => `${id} ${isLearner}`).join();
    return [{ says: members.value, text, epoch: term, hasLeader: leaderId !== null }];
  });
  const withLeader = reports.filter(({ hasLeader }) => hasLeader);
  return findMostReportedValue(withLeader.length > 0 ? withLeader : reports);
}

/**
 * Lists the members that report `id` as their leader. This proves that they receive the leader's heartbeats, because a
 * follower abandons a silent leader within a second.
 */
function listFollowers(all: readonly EtcdMemberReadings[], id: string | null): readonly string[] {
  return all.flatMap(({ memberConfig, readings: { status } }) =>
    id !== null && status.kind === "value" && status.value.leaderId === id ? [memberConfig.member] : [],
  );
}

function getMemberState(
  member: string,
  { status, liveness, activity }: EtcdMemberReadings["readings"],
  activityBefore: Reading<ProcessActivityStats> | undefined,
  receivers: readonly string[],
): EtcdMemberState {
  if (status.kind === "value") {
    const { leaderId, memberId, isLearner } = status.value;
    if (leaderId === null) return { kind: "leaderless", status: status.value };
    const kind = leaderId === memberId ? "leader" : isLearner ? "learner" : "follower";
    return { kind, status: status.value };
  }
  return classifyUnresponsiveMember("etcd", member, status.reason, { liveness, activity, activityBefore, receivers });
}

/**
 * Finds an unresponsive member's ID in etcd's member list. Both name and peer URL must match, because the name may have
 * been reused on another host. A member that never started is listed without a name.
 */
function findListedId(
  listed: readonly EtcdMemberListEntry[] | null,
  { settings: { name, peerUrl } }: EtcdMemberConfig,
  respondingIds: ReadonlySet<string>,
): string | null {
  const own = listed?.find((one) =>
    peerUrl === "" ? one.name === name : (one.name === name || one.name === "") && one.peerUrls.includes(peerUrl),
  );
  return own === undefined || respondingIds.has(own.id) ? null : own.id;
}

/**
 * Matches an unresponsive member by name alone, for example after its address has changed. The name must be unique in
 * both the member list and the inventory.
 */
function findIdByName(
  listed: readonly EtcdMemberListEntry[] | null,
  { settings: { name } }: EtcdMemberConfig,
  memberConfigs: readonly EtcdMemberConfig[],
  respondingIds: ReadonlySet<string>,
): string | null {
  const [own, ...others] = (listed ?? []).filter((one) => one.name === name);
  const isOne =
    name !== "" && others.length === 0 && memberConfigs.filter(({ settings }) => settings.name === name).length === 1;
  return own === undefined || !isOne || respondingIds.has(own.id) ? null : own.id;
}

/**
 * Computes the number of leader changes and the peer round-trip time by comparing the current metrics with the oldest
 * usable sample from the same etcd process.
 */
function computeElectionStats(
  now: Reading<MemberMetrics>,
  earlierReadings: readonly (Reading<LeaderChangeSample> | undefined)[],
): ElectionStats | null {
  if (now.kind !== "value" || now.value.leaderChanges === null) return null;
  for (const earlier of earlierReadings) {
    if (earlier?.kind !== "value" || earlier.value.leaderChanges === null) continue;
    const changes = now.value.leaderChanges - earlier.value.leaderChanges;
    const withinMs = now.evidence.takenAt - earlier.evidence.takenAt;
    const isOfThisRun = earlier.value.startedAt === now.value.startedAt && changes >= 0;
    // Skip a metrics sample that was taken before etcd restarted or is too old, for example because the computer
    // running Evenkeel was asleep.
    if (!isOfThisRun || withinMs <= 0 || withinMs > 2.5 * leaderChangeSampleIntervalMs) continue;
    const upTo = computeQuantileBetweenScrapes(earlier.value.roundTrip, now.value.roundTrip, 0.9);
    return { changes, withinMs, roundTripMs: upTo === null ? null : upTo * 1000 };
  }
  return null;
}

function computeIntervalStats(
  before: Reading<MemberMetrics>,
  now: Reading<MemberMetrics>,
  work: Reading<WorkIncrease>,
): EtcdStatsSinceLastPoll | null {
  if (before.kind !== "value" || now.kind !== "value") return null;
  const seconds = (now.evidence.takenAt - before.evidence.takenAt) / 1000;
  // Counters cannot be compared across a process restart.
  if (seconds <= 0 || before.value.startedAt !== now.value.startedAt) return null;
  const getIncrease = (pick: (metrics: MemberMetrics) => number | null): number | null => {
    const [from, to] = [pick(before.value), pick(now.value)];
    return from === null || to === null || to < from ? null : to - from;
  };
  const rate = (pick: (metrics: MemberMetrics) => number | null): number | null => {
    const difference = getIncrease(pick);
    return difference === null ? null : difference / seconds;
  };
  const getP99Ms = (pick: (metrics: MemberMetrics) => readonly HistogramBucket[]): number | null => {
    const upTo = computeQuantileBetweenScrapes(pick(before.value), pick(now.value), 0.99);
    return upTo === null ? null : upTo * 1000;
  };
  return {
    seconds,
    fsyncMs: getP99Ms((metrics) => metrics.fsync),
    commitMs: getP99Ms((metrics) => metrics.commit),
    proposalsFailed: getIncrease((metrics) => metrics.proposalsFailed) ?? 0,
    requestsPerSecond: work.kind === "value" ? sumOver(work.value.rows, ({ requests }) => requests) / seconds : null,
    clientSentBytesPerSecond: rate((metrics) => metrics.clientSentBytes),
  };
}

function compareWork(before: MemberMetrics, now: MemberMetrics): WorkIncrease | null {
  if (before.startedAt !== now.startedAt || before.calls === null || now.calls === null) return null;
  return compareCalls(before.calls, now.calls);
}

/** A member that returned its status, in any role. */
export type RespondingMember = EtcdMember & {
  readonly memberState: Extract<EtcdMemberState, { readonly status: MemberStatus }>;
};

export function listRespondingMembers({ members }: EtcdSnapshot): readonly RespondingMember[] {
  return members.filter((member): member is RespondingMember => "status" in member.memberState);
}

export function listVoters({ listed }: EtcdSnapshot): readonly EtcdMemberListEntry[] {
  return (listed ?? []).filter(({ isLearner }) => !isLearner);
}

/** Lists the monitored members that vote. Without a member list, as after a power cut, all are assumed to. */
export function listVotingMembers({ members, listed }: EtcdSnapshot): readonly EtcdMember[] {
  return members.filter(({ countedId }) => listed?.some(({ id, isLearner }) => id === countedId && !isLearner) ?? true);
}

/**
 * Returns the number of votes needed for a quorum, counting voters that are down. Returns null if the member list is
 * unknown.
 */
export function getQuorumSize(snapshot: EtcdSnapshot): number | null {
  const voters = listVoters(snapshot).length;
  return voters === 0 ? null : Math.floor(voters / 2) + 1;
}

/** Returns the leader. If several members claim to lead, the one with the highest term is the real leader. */
export function findEtcdLeader(snapshot: EtcdSnapshot): RespondingMember | null {
  const leaders = listRespondingMembers(snapshot).filter(({ memberState }) => memberState.kind === "leader");
  return [...leaders].sort((one, other) => other.memberState.status.term - one.memberState.status.term)[0] ?? null;
}

const maxInSyncLagEntries = 1_000;

/** Lists the leader and the voters that have caught up with it; empty if there is no leader. */
export function listInSyncVoters(snapshot: EtcdSnapshot): readonly RespondingMember[] {
  const leader = findEtcdLeader(snapshot);
  if (leader === null) return [];
  const { memberId, term, index } = leader.memberState.status;
  const voters = new Set(listVoters(snapshot).map(({ id }) => id));
  return listRespondingMembers(snapshot).filter(
    ({ memberState: { status } }) =>
      voters.has(status.memberId) &&
      status.leaderId === memberId &&
      status.term === term &&
      index - status.appliedIndex <= maxInSyncLagEntries,
  );
}

/** Adapts etcd to the shared rules and conditions for quorum-based clusters. */
export const etcdQuorumAdapter: QuorumAdapter<EtcdSnapshot> = {
  voters: (now) => listVoters(now).length,
  quorum: getQuorumSize,
  inSync: listInSyncVoters,
  leaders: (now) => listRespondingMembers(now).filter(({ memberState }) => memberState.kind === "leader"),
  mayMiss: ({ members }) => listMembersInUnknownState(members).length > 0,
};

export function findEtcdMember(snapshot: EtcdSnapshot, name: string): EtcdMember | null {
  return snapshot.members.find(({ member }) => member === name) ?? null;
}

/** Finds an entry in etcd's member list that has the given member's name or peer URL but a different ID. */
export function findMemberWithConflictingId(
  { listed }: EtcdSnapshot,
  { id, memberConfig: { settings } }: EtcdMember,
): EtcdMemberListEntry | null {
  const isAlike = ({ name, peerUrls }: EtcdMemberListEntry): boolean =>
    (name !== "" && name === settings.name) || peerUrls.includes(settings.peerUrl);
  return listed?.find((one) => one.id !== id && isAlike(one)) ?? null;
}

export function isMemberRemoved(snapshot: EtcdSnapshot, member: EtcdMember): boolean {
  const { listed } = snapshot;
  if (member.memberState.kind === "elsewhere") return false;
  if (listed === null || listed.some(({ id }) => id === member.id)) return false;
  const conflicting = findMemberWithConflictingId(snapshot, member);
  const mayBeSameMember = conflicting !== null && !snapshot.members.some(({ id }) => id === conflicting.id);
  return member.id !== null || !mayBeSameMember;
}

/** Returns a member's name in the inventory, falling back to its name in etcd's member list and then to the ID. */
export function getMemberNameById(snapshot: EtcdSnapshot, id: string): string {
  const own = snapshot.members.find((member) => member.id === id)?.member;
  const listed = snapshot.listed?.find((member) => member.id === id)?.name;
  return own ?? (listed === undefined || listed === "" ? id : listed);
}

/** Returns the member's backend quota, or null if the member does not report it. */
export function getQuotaBytes(member: EtcdMember): number | null {
  return member.metrics.kind === "value" ? member.metrics.value.quotaBytes : null;
}

/** Lists the alarms reported by any member, without duplicates. */
export function listAlarms(snapshot: EtcdSnapshot): readonly { readonly memberId: string; readonly kind: string }[] {
  const seen = new Map(
    listRespondingMembers(snapshot)
      .flatMap(({ memberState }) => memberState.status.alarms)
      .map((alarm) => [`${alarm.kind} ${alarm.memberId}`, alarm]),
  );
  return [...seen.values()].sort((one, other) => one.memberId.localeCompare(other.memberId));
}
