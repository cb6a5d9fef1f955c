import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { listMembersInUnknownState } from "../../../shared/process/member-process";
import { doesPromotionResumeReplay } from "../../server/reading/probes";
import { findMajorityValue } from "../../../shared/majority";
import type { DcsMemberEntry } from "../reading/parsers";
import {
  getTimeline,
  type PatroniMember,
  type PatroniSnapshot,
  getWalPosition,
  listRespondingMembers,
} from "../snapshot";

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

export function haveDifferentIdentifiers(one: PatroniMember, other: PatroniMember): boolean {
  const [own, others] = [one, other].map(({ status }) =>
    status.kind === "value" ? status.value.systemIdentifier : null,
  );
  return own != null && others != null && own !== others;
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

/**
 * Passes if no responding replica has a later timeline or more WAL than the target. WAL that the target lacks would be
 * lost.
 */
export function checkMostAdvancedReplica(now: PatroniSnapshot, target: PatroniMember): Message | null {
  const own = getWalProgress(target);
  if (own === null) return createMessage("patroni/lag-unknown", { member: target.member });
  for (const other of listRespondingMembers(now)) {
    if (other.member === target.member || haveDifferentIdentifiers(target, other)) continue;
    const otherProgress = getWalProgress(other);
    if (otherProgress === null) return createMessage("patroni/lag-unknown", { member: other.member });
    const isAhead =
      otherProgress.timeline > own.timeline ||
      (otherProgress.timeline === own.timeline && otherProgress.bytes > own.bytes);
    if (isAhead)
      return createMessage("patroni/another-has-more", {
        member: target.member,
        other: other.member,
        bytes: Math.max(0, otherProgress.bytes - own.bytes),
      });
  }
  return null;
}

function getWalProgress(member: PatroniMember): { readonly timeline: number; readonly bytes: number } | null {
  if (member.status.kind !== "value") return null;
  const bytes = getWalPosition(member.status.value);
  const timeline = getTimeline(member);
  return bytes === null || timeline === null ? null : { timeline, bytes };
}
