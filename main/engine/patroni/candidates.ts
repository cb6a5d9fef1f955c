import { createMessage, type Message } from "../../../contract/i18n/message";
import { listMembersInUnknownState } from "../shared/process/member-process";
import { doesPromotionResumeReplay } from "../shared/postgresql-server/probes";
import { findMajorityValue } from "../shared/majority";
import type { DcsMemberEntry } from "./parsers";
import { getLagBytes, findSoleLeader, getTimeline, type PatroniMember, type PatroniSnapshot } from "./snapshot";

/**
 * Lists the reasons why the target member cannot be promoted; empty if it is a valid candidate. Evenkeel checks in
 * advance, because Patroni 3.0 first accepts the request and checks only just before the leader steps down. Patroni
 * also measures lag against a leader position up to `loop_wait` seconds old, so it may accept a replica that is far
 * behind.
 */
export function listPromotionBlockers(snapshot: PatroniSnapshot, target: PatroniMember): readonly Message[] {
  const { member, memberState, listed } = target;
  if (memberState.kind !== "replica") return [createMessage("patroni/is-not-replica", { member })];
  const reasons: Message[] = [];
  if (listed === null) reasons.push(createMessage("patroni/not-listed", { member }));
  if (listed?.isNoFailover === true) reasons.push(createMessage("patroni/tagged-nofailover", { member }));
  if (memberState.status.hasWatchdogFailed) reasons.push(createMessage("patroni/watchdog-failed", { member }));
  const pauseBlocker = findPausedReplayBlocker(target);
  if (pauseBlocker !== null) reasons.push(pauseBlocker);
  const lag = findLagBlocker(snapshot, target);
  if (lag !== null) reasons.push(lag);
  if (hasOtherSystemIdentifier(snapshot, target)) reasons.push(createMessage("patroni/other-cluster", { member }));
  const timeline = findTimelineBlocker(snapshot, target);
  if (timeline !== null) reasons.push(timeline);
  if (snapshot.settings?.isSynchronous === true && !isSynchronousStandby(target))
    reasons.push(createMessage("patroni/is-not-synchronous", { member }));
  return reasons;
}

/**
 * Returns an error message if the replica's WAL replay is paused and it runs PostgreSQL 12 or older, where a pause
 * prevents promotion. From PostgreSQL 13, promotion resumes replay. From PostgreSQL 14, Patroni 3.0 also resumes replay
 * automatically.
 */
export function findPausedReplayBlocker({ member, memberState }: PatroniMember): Message | null {
  if (memberState.kind !== "replica") return null;
  const { isReplayPaused, serverVersion } = memberState.status;
  return isReplayPaused && serverVersion !== null && !doesPromotionResumeReplay(serverVersion)
    ? createMessage("patroni/replay-paused-holds", { member })
    : null;
}

const synchronousRoles: ReadonlySet<string> = new Set(["sync_standby", "quorum_standby"]);

/**
 * Returns the synchronous standbys in Patroni's member list, which may include members that Evenkeel does not monitor.
 */
export function listSynchronousStandbys({ view }: PatroniSnapshot): readonly DcsMemberEntry[] {
  return (view?.members ?? []).filter(({ role }) => synchronousRoles.has(role));
}

export function isSynchronousStandby({ listed }: PatroniMember): boolean {
  return listed !== null && synchronousRoles.has(listed.role);
}

function findLagBlocker(snapshot: PatroniSnapshot, target: PatroniMember): Message | null {
  const { member } = target;
  const allowedBytes = snapshot.settings?.allowedLagBytes;
  const bytes = getLagBytes(snapshot, target);
  if (bytes === null || allowedBytes === undefined) return createMessage("patroni/lag-unknown", { member });
  return bytes > allowedBytes ? createMessage("patroni/too-far-behind", { member, bytes, allowedBytes }) : null;
}

function findTimelineBlocker(snapshot: PatroniSnapshot, target: PatroniMember): Message | null {
  const leader = findSoleLeader(snapshot);
  const expectedTimeline = leader === null ? null : getTimeline(leader);
  const timeline = getTimeline(target);
  if (expectedTimeline === null || timeline === null)
    return createMessage("patroni/timeline-unknown", { member: target.member });
  return timeline === expectedTimeline
    ? null
    : createMessage("patroni/other-timeline", { member: target.member, timeline, leaderTimeline: expectedTimeline });
}

/** Lists the database system identifier that each member reports. */
export function listSystemIdentifiers({
  members,
}: PatroniSnapshot): readonly { readonly member: string; readonly id: string }[] {
  return members.flatMap(({ member, status }) =>
    status.kind === "value" && status.value.systemIdentifier !== null
      ? [{ member, id: status.value.systemIdentifier }]
      : [],
  );
}

/**
 * Refuses to rebuild a replica from the leader if the leader's system identifier differs from that of most members. A
 * different identifier means that the leader's database was reinitialized, for example after its key was removed from
 * the DCS. The replicas then hold the only copy of the old data.
 */
export function listCloneSourceBlockers(snapshot: PatroniSnapshot, leader: string): readonly Message[] {
  const identifiers = listSystemIdentifiers(snapshot);
  const majorityId = findMajorityValue(identifiers.map(({ id }) => id));
  const own = identifiers.find(({ member }) => member === leader)?.id;
  return own === undefined || own === majorityId
    ? []
    : [createMessage("patroni/cluster-not-shown", { member: leader })];
}

function hasOtherSystemIdentifier(snapshot: PatroniSnapshot, { status }: PatroniMember): boolean {
  const leader = findSoleLeader(snapshot)?.status;
  const [own, leaderSystemId] = [status, leader].map((one) =>
    one?.kind === "value" ? one.value.systemIdentifier : null,
  );
  return own != null && leaderSystemId != null && own !== leaderSystemId;
}

/**
 * Lists the members that Patroni might promote but that Evenkeel cannot assess, because they could not be read or are
 * not monitored.
 */
export function listCandidatesWithUnknownState(snapshot: PatroniSnapshot): readonly string[] {
  const { members, view, settings } = snapshot;
  const unmonitoredMembers = (view?.members ?? []).filter(
    ({ name, role, isNoFailover }) =>
      !members.some((member) => member.name === name) &&
      !isNoFailover &&
      (settings?.isSynchronous !== true || synchronousRoles.has(role)),
  );
  return [
    ...listMembersInUnknownState(members).map(({ member }) => member),
    ...unmonitoredMembers.map(({ name }) => name),
  ];
}

/** Members that Patroni would promote now if the leader were lost. */
export function listFailoverCandidates(snapshot: PatroniSnapshot): readonly PatroniMember[] {
  return snapshot.members.filter((member) => listPromotionBlockers(snapshot, member).length === 0);
}

/**
 * Counts the synchronous standbys that are guaranteed to have each acknowledged commit. In quorum mode this is at most
 * synchronous_node_count, although Patroni lists all eligible standbys.
 */
export function countStandbysAcknowledgingEachCommit(snapshot: PatroniSnapshot): number {
  const listed = listSynchronousStandbys(snapshot);
  const isQuorum = listed.some(({ role }) => role === "quorum_standby");
  return isQuorum ? Math.min(listed.length, snapshot.settings?.synchronousCount ?? 1) : listed.length;
}

/**
 * Returns true if, in quorum commit mode, an acknowledged commit may be missing from every responding replica. That can
 * happen if enough standbys are unresponsive to have confirmed a commit without any of the responding ones.
 */
export function mayLoseQuorumAcknowledgedCommits(snapshot: PatroniSnapshot): boolean {
  const listed = listSynchronousStandbys(snapshot);
  if (!listed.some(({ role }) => role === "quorum_standby")) return false;
  const isCompared = (name: string): boolean =>
    snapshot.members.some((one) => one.name === name && one.memberState.kind === "replica");
  // Count the standbys whose WAL position is unknown: the members that are not running as replicas, except the former
  // leader. Combine Patroni's member list with Evenkeel's, because Patroni drops stopped members from its list.
  const names = new Set([...listed, ...snapshot.members].map(({ name }) => name));
  return [...names].filter((name) => !isCompared(name)).length - 1 >= countStandbysAcknowledgingEachCommit(snapshot);
}
