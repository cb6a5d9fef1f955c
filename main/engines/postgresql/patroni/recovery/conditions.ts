import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { createWarning, type Warning } from "../../../../../contract/model/warning";
import type { Condition } from "../../../api/recovery";
import {
  defineRecoveryConditions,
  type MemberConditionParams,
  type ProcessConditionParams,
} from "../../../shared/plans/conditions";
import {
  buildRolesUnchangedConditions,
  createProcessStateConditionChecks,
} from "../../../shared/process/member-process";
import { isSynchronousStandby, listSynchronousStandbys, checkMostAdvancedReplica } from "../model/candidates";
import { assessDcsAvailability } from "../model/dcs";
import {
  listRespondingMembers,
  isReplicaBeingCreated,
  isPaused,
  getLagBytes,
  getLeaderName,
  findMember,
  mapPatroniNameToMember,
  listReportedLeaderNames,
  connectsAfterDelay,
  getPostmasterPid,
  findSoleLeader,
  isStreaming,
  isStreamingFrom,
  getTimeline,
  listWritableMembers,
  type PatroniMember,
  type PatroniSnapshot,
} from "../snapshot";
import { createUnreadBlocker, hasReadingFailed } from "../../../shared/health/failed-readings";
import { findReplicaSilence } from "../model/silent-replica";
import { checkHasReceived } from "./replication-test";
import { listPromotionBlockers } from "../../../shared/safety/takeover";
import { patroniSafety } from "./safety";
import { describeOutage, describeRivalry } from "./safety/leader-key";
import { checkLockIsFree, checkReplacedByLockHolder } from "../../../shared/safety/leader-lock";
import { checkDataFiles } from "../../server/reading/data-files";
import { checkBlocksNobody } from "../../server/recovery/end-session";
import { checkNoLongStatement, type ClientConditionParams } from "../../server/activity/cancel-statements";

/** The preconditions and postconditions used by Patroni recovery plans. */
export const {
  conditions,
  checks,
  evaluators: patroniConditionChecks,
} = defineRecoveryConditions<PatroniSnapshot>("patroni")({
  ...createProcessStateConditionChecks("patroni", findMember),
  noLongStatement: (now, params: ClientConditionParams) =>
    checkNoLongStatement("patroni", params, findMember(now, params.member)),
  blocksNobody: (now, params: MemberConditionParams & { readonly pid: number }) => {
    const found = findMember(now, params.member);
    return checkBlocksNobody("patroni", params, found?.server, found?.lockQueues);
  },
  leads: (now, { member }: MemberConditionParams) => checkIsLeader(now, member),
  timeline: (now, { member, timeline: expected }: MemberConditionParams & { readonly timeline: number }) => {
    const target = findMember(now, member);
    const timeline = target === null ? null : getTimeline(target);
    return timeline === expected
      ? null
      : createMessage("patroni/timeline-moved", { member, timeline: String(timeline ?? "?") });
  },
  timelineAfter: (now, { timeline: before }: { readonly timeline: number }) => {
    const leader = findSoleLeader(now);
    const timeline = leader === null ? null : getTimeline(leader);
    if (timeline === null) return createMessage("patroni/no-sole-leader");
    return timeline > before ? null : createMessage("patroni/timeline-as-before", { timeline });
  },
  ledByOneOf: (now, { members }: { readonly members: string }) =>
    members.split(", ").some((member) => checkIsLeader(now, member) === null)
      ? null
      : createMessage("outage/not-led", { members }),
  dataAbsent: (now, { member }: MemberConditionParams) =>
    checkDataFiles(member, findMember(now, member)?.dataFiles, "empty"),
  dataPresent: (now, { member }: MemberConditionParams) =>
    checkDataFiles(member, findMember(now, member)?.dataFiles, "present"),
  serverRuns: (now, { member }: MemberConditionParams) =>
    ["leader", "standby-leader", "replica"].includes(findMember(now, member)?.memberState.kind ?? "")
      ? null
      : createMessage("patroni/server-not-up", { member }),
  replayRuns: (now, { member }: MemberConditionParams) => {
    const status = findMember(now, member)?.status;
    return status?.kind === "value" && status.value.replayedBytes !== null && !status.value.isReplayPaused
      ? null
      : createMessage("patroni/replay.not-resumed", { member });
  },
  noLeader: (now) => checkLockIsFree(describeOutage(now)),
  candidate: (now, { member }: MemberConditionParams): Message | null => {
    const [group] = patroniSafety.listTakeoverGroups(now);
    if (findMember(now, member)?.memberState.kind !== "replica")
      return createMessage("patroni/is-not-replica", { member });
    return group?.leader == null
      ? createMessage("patroni/no-sole-leader")
      : (listPromotionBlockers(group, member)[0] ?? null);
  },
  streamsFromLeader: (now, { member }: MemberConditionParams) => {
    const target = findMember(now, member);
    return target === null ? createMessage("patroni/is-not-replica", { member }) : checkStreamsFromLeader(now, target);
  },
  hasReceived: (now, { member, position }: MemberConditionParams & { readonly position: string }) =>
    checkHasReceived(now, member, position),
  mostAdvanced: (now, { member }: MemberConditionParams) => {
    const target = findMember(now, member);
    return target === null
      ? createMessage("patroni/is-not-replica", { member })
      : checkMostAdvancedReplica(now, target);
  },
  follows: (now, { member }: MemberConditionParams) => checkFollowsLeader(now, member),
  /**
   * Passes if there is one leader, all other members stream from it, and Patroni is not paused. The pause matters
   * because stopping a paused Patroni does not stop PostgreSQL.
   */
  allFollow: (now): Message | null => {
    const leader = findSoleLeader(now)?.member;
    if (leader === undefined) return createMessage("patroni/no-sole-leader");
    const reasons = now.members.map(({ member }) =>
      (member === leader ? checkIsLeader : checkFollowsLeader)(now, member),
    );
    return reasons.find((one) => one !== null) ?? checkPauseState(now, false);
  },
  paused: (now) => checkPauseState(now, true),
  notPaused: (now) => checkPauseState(now, false),
  /** Requires both that synchronous mode is enabled and that a synchronous replica exists. */
  synchronous: (now) =>
    now.settings?.isSynchronous === true && listSynchronousStandbys(now).length > 0
      ? null
      : createMessage("patroni/not-synchronous-yet"),
  synchronousModeOn: (now) =>
    now.settings?.isSynchronous === true
      ? null
      : createMessage(now.settings === null ? "patroni/settings-unread" : "patroni/synchronous-is-off"),
  asynchronous: (now) => (now.settings?.isSynchronous === false ? null : createMessage("patroni/synchronous-is-on")),
  startedAfter: (now, { member, startedAt: before }: MemberConditionParams & { readonly startedAt: number }) => {
    const status = findMember(now, member)?.status;
    const startedAt = status?.kind === "value" ? status.value.startedAt : null;
    return startedAt !== null && startedAt > before ? null : createMessage("patroni/not-started-anew", { member });
  },
  takesWrites: (now, { member }: MemberConditionParams) =>
    findMember(now, member)?.takesWrites === true ? null : createMessage("patroni/does-not-take-writes", { member }),
  takesNoWrites: (now, { member }: MemberConditionParams) =>
    findMember(now, member)?.takesWrites === false ? null : createMessage("patroni/may-take-writes", { member }),
  anotherTakesWrites: (now, { member }: MemberConditionParams) => checkAnotherLeaderAcceptsWrites(now, member),
  writesAs: (now, { member, pid }: ProcessConditionParams) =>
    listWritableMembers(now).some((one) => one.member === member && getPostmasterPid(one) === pid)
      ? null
      : createMessage("patroni/does-not-take-writes", { member }),
  replaced: (now, { member }: MemberConditionParams) =>
    checkAnotherLeaderAcceptsWrites(now, member) ?? checkWasReplaced(now, member),
  answers: (now, { member }: MemberConditionParams) =>
    findMember(now, member)?.status.kind === "value" ? null : createMessage("patroni/does-not-answer", { member }),
});

/**
 * Returns a blocker unless the member streams directly from the leader. At shutdown PostgreSQL waits only for directly
 * connected replicas (tested on 15), so a cascading replica could miss acknowledged commits.
 */
export function checkStreamsFromLeader(now: PatroniSnapshot, target: PatroniMember): Message | null {
  const leader = findSoleLeader(now);
  if (leader === null) return createMessage("patroni/no-sole-leader");
  return isStreamingFrom(leader, target)
    ? checkReceivesWal(now, target)
    : createMessage("patroni/does-not-stream", { member: target.member, leader: leader.member });
}

/**
 * Patroni lists a replica with a stalled connection as streaming. The leader would shut down, and the replica would
 * then not be promoted, or be promoted without the last commits.
 */
function checkReceivesWal(snapshot: PatroniSnapshot, target: PatroniMember): Message | null {
  const blocksCommits = isSynchronousStandby(target) && (findSoleLeader(snapshot)?.hungCommitCount ?? 0) > 0;
  return blocksCommits || findReplicaSilence(snapshot, target) !== null
    ? createMessage("patroni/replication-stalled", { member: target.member })
    : null;
}

/**
 * Passes if the given member is the only leader. A successful switchover response is not proof, because Patroni returns
 * 200 even if it promoted a different member.
 */
function checkIsLeader(now: PatroniSnapshot, member: string): Message | null {
  const leader = findSoleLeader(now);
  if (leader?.member === member) return null;
  if (leader === null)
    return createMessage("patroni/leads-not-yet", {
      member,
      named: formatReportedLeaders(now),
      writing: formatWritableMembers(now),
    });
  return createMessage("patroni/another-leads", { member, leader: leader.member });
}

function formatReportedLeaders(now: PatroniSnapshot): string {
  return listReportedLeaderNames(now)
    .map((name) => (name === null ? "-" : mapPatroniNameToMember(now, name)))
    .join(", ");
}

function formatWritableMembers(now: PatroniSnapshot): string {
  return listWritableMembers(now)
    .map(({ member }) => member)
    .join(", ");
}

function checkFollowsLeader(now: PatroniSnapshot, member: string): Message | null {
  const target = findMember(now, member);
  const leader = findSoleLeader(now);
  if (leader === null) return createMessage("patroni/no-sole-leader");
  if (target?.memberState.kind !== "replica") return createMessage("patroni/is-not-replica", { member });
  if (connectsAfterDelay(now, target)) return null;
  if (!isStreaming(now, target)) return createMessage("patroni/does-not-stream", { member, leader: leader.member });
  const [timeline, expected] = [getTimeline(target), getTimeline(leader)];
  const listed = target.listed?.timeline ?? timeline;
  return timeline === expected && listed === expected
    ? null
    : createMessage("patroni/other-timeline", { member, timeline: listed ?? 0, leaderTimeline: expected ?? 0 });
}

/**
 * Passes if Patroni's pause flag equals `expected`, both in the DCS and in each member's own status. Members are
 * checked too, because each applies a change only in its next HA loop.
 */
function checkPauseState(now: PatroniSnapshot, expected: boolean): Message | null {
  const pauseFlags = now.members.flatMap(({ cluster, status }) =>
    [cluster, status].flatMap((reading) => (reading.kind === "value" ? [reading.value.isPaused] : [])),
  );
  if (pauseFlags.length === 0) return createMessage("patroni/nobody-answers");
  return pauseFlags.every((isPaused) => isPaused === expected)
    ? null
    : createMessage(expected ? "patroni/is-not-paused" : "patroni/is-paused");
}

export function checkAnotherLeaderAcceptsWrites(now: PatroniSnapshot, member: string): Message | null {
  const others = listWritableMembers(now).filter((writer) => writer.member !== member);
  const [other] = others;
  const isNamed =
    other !== undefined &&
    listRespondingMembers(now).some(
      ({ cluster }) => cluster.kind === "value" && getLeaderName(cluster.value) === other.name,
    );
  return others.length === 1 && isNamed ? null : createMessage("patroni/no-other-leader", { member });
}

/** While Patroni is paused, the change of leader may be an operator's work in progress. */
function checkWasReplaced(now: PatroniSnapshot, member: string): Message | null {
  return checkReplacedByLockHolder(describeRivalry(now, member)) ?? checkPauseState(now, false);
}

/**
 * Lists conditions that verify that the cluster has not changed since the recovery was planned. Each member must still
 * have the same role, and the leader must be on the same timeline. Every Patroni recovery checks them when it starts.
 */
export function listUnchangedTopologyPreconditions(snapshot: PatroniSnapshot): readonly Condition[] {
  const leader = findSoleLeader(snapshot);
  const timeline = leader === null ? null : getTimeline(leader);
  return [
    ...buildRolesUnchangedConditions("patroni", snapshot.members),
    ...(leader === null ? [] : [conditions.leads(leader.member)]),
    ...(leader === null || timeline === null ? [] : [conditions.timeline({ member: leader.member, timeline })]),
  ];
}

/** Lists the reasons why the member's REST API would not accept a change. */
export function listRestApiBlockers({ memberConfig, member, status }: PatroniMember): readonly Message[] {
  return [
    ...(status.kind === "value" ? [] : [createMessage("patroni/does-not-answer", { member })]),
    ...(memberConfig.settings.changesNeedLogin && !memberConfig.settings.restUser
      ? [createMessage("patroni/changes-need-login", { member })]
      : []),
  ];
}

/**
 * Blocks an action on a replica that Patroni is still creating, because the action would start a second base backup
 * into the same data directory.
 */
export function listReplicaCreationBlockers(target: PatroniMember): readonly Message[] {
  return isReplicaBeingCreated(target) ? [createMessage("patroni/being-created", { member: target.member })] : [];
}

/** Blocks an action if the DCS is down, because no request to Patroni can take effect then. */
export function listDcsOutageBlockers(snapshot: PatroniSnapshot): readonly Message[] {
  return assessDcsAvailability(snapshot).isLost ? [createMessage("patroni/store-has-no-majority")] : [];
}

/**
 * Warns if the target is the only synchronous replica. While it is stopped, commits block in strict mode and are
 * asynchronous otherwise.
 */
export function listLastSyncStandbyWarnings(snapshot: PatroniSnapshot, target: PatroniMember): readonly Warning[] {
  const isOnlyOne =
    isSynchronousStandby(target) && listSynchronousStandbys(snapshot).every(({ name }) => name === target.name);
  if (snapshot.settings?.isSynchronous !== true || !isOnlyOne) return [];
  const code = snapshot.settings.isStrict
    ? "patroni/warning.commits-wait"
    : "patroni/warning.not-synchronous-meanwhile";
  return [createWarning(code, ["clients-refused during-run"], { member: target.member })];
}

/**
 * Warns about lagging replicas, because they can delay the leader's shutdown during a switchover. PostgreSQL 15 waits
 * for each replica until it has received all WAL or has been silent for wal_sender_timeout.
 */
export function listSlowShutdownWarnings(snapshot: PatroniSnapshot, target: string): readonly Warning[] {
  const allowedBytes = snapshot.settings?.allowedLagBytes ?? 0;
  const behind = snapshot.members.filter(
    (other) =>
      other.member !== target && isStreaming(snapshot, other) && (getLagBytes(snapshot, other) ?? 0) > allowedBytes,
  );
  return behind.length === 0
    ? []
    : [
        createWarning("patroni/warning.stop-waits", ["clients-refused during-run"], {
          members: behind.map(({ member }) => member).join(", "),
        }),
      ];
}

/**
 * Returns a warning if Patroni is paused. If the target then fails to become leader, Patroni does not promote another
 * member instead.
 */
export function listPatroniPausedWarnings(snapshot: PatroniSnapshot, target: string): readonly Warning[] {
  return isPaused(snapshot)
    ? [createWarning("patroni/warning.paused-meanwhile", ["clients-refused on-failure"], { member: target })]
    : [];
}

/**
 * Returns a blocker for each reachable member that may be a second primary: neither Patroni nor SQL shows whether its
 * server accepts writes, and the reading of its PostgreSQL process failed.
 */
export function listUnreadServerBlockers({ members }: PatroniSnapshot): readonly Message[] {
  return members
    .filter(
      ({ takesWrites, memberState, postmaster }) =>
        takesWrites === null && memberState.kind !== "unseen" && hasReadingFailed(postmaster),
    )
    .map(({ member }) => createUnreadBlocker("patroni", member, "process"));
}
