import { createMessage, type Message } from "../../../contract/i18n/message";
import { listMembersInUnknownState } from "../shared/member-process";
import { doesPromotionResumeReplay } from "../shared/postgresql-server/probes";
import { findMajorityValue } from "../shared/majority";
import type { DcsMemberEntry } from "./parsers";
import { getLagBytes, findSoleLeader, getTimeline, type PatroniMember, type PatroniSnapshot } from "./snapshot";

/**
 * Lists the reasons why Patroni would not promote the target member; empty if it is a valid candidate. Evenkeel checks
 * this itself, because Patroni 3.0 checks only just before the leader steps down, after its API has already accepted
 * the request. Patroni also compares against the leader's previous WAL position, so for up to `loop_wait` seconds it
 * accepts a replica that is far behind.
 */
export function listPromotionBlockers(snapshot: PatroniSnapshot, target: PatroniMember): readonly Message[] {
  const { member, memberState, listed } = target;
  if (memberState.kind !== "replica") return [createMessage("patroni/is-not-replica", { member })];
  const reasons: Message[] = [];
  if (listed === null) reasons.push(createMessage("patroni/not-listed", { member }));
  if (listed?.isKeptFromLeading === true) reasons.push(createMessage("patroni/tagged-nofailover", { member }));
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
 * Returns an error message if the replica's WAL replay is paused and that would prevent its promotion, which is the
 * case before PostgreSQL 13. From version 13, promotion resumes replay. From version 14, Patroni 3.0 also resumes
 * replay automatically.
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
export function listUnverifiedCandidates(snapshot: PatroniSnapshot): readonly string[] {
  const { members, view, settings } = snapshot;
  const unmonitoredMembers = (view?.members ?? []).filter(
    ({ name, role, isKeptFromLeading }) =>
      !members.some((member) => member.name === name) &&
      !isKeptFromLeading &&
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
export function countConfirmingStandbys(snapshot: PatroniSnapshot): number {
  const listed = listSynchronousStandbys(snapshot);
  const isQuorum = listed.some(({ role }) => role === "quorum_standby");
  return isQuorum ? Math.min(listed.length, snapshot.settings?.synchronousCount ?? 1) : listed.length;
}

/**
 * Returns true if, in quorum commit mode, even the most advanced responding replica may lack an acknowledged commit.
 * This is possible when the unresponsive standbys are numerous enough to have formed the commit quorum by themselves.
 */
export function mayMissQuorumCommits(snapshot: PatroniSnapshot): boolean {
  const listed = listSynchronousStandbys(snapshot);
  if (!listed.some(({ role }) => role === "quorum_standby")) return false;
  const isCompared = (name: string): boolean =>
    snapshot.members.some((one) => one.name === name && one.memberState.kind === "replica");
  // Count the standbys whose WAL position cannot be compared: all members not running as replicas, minus one for the
  // former leader. Patroni drops a stopped member from its list, so the members that Evenkeel monitors are added.
  const names = new Set([...listed, ...snapshot.members].map(({ name }) => name));
  return [...names].filter((name) => !isCompared(name)).length - 1 >= countConfirmingStandbys(snapshot);
}
