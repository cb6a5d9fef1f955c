import { createMessage, type Message } from "../../../../../contract/i18n/message";
import { findSoleLeader, getTimeline, isStreaming, type PatroniSnapshot, type RespondingMember } from "../snapshot";

const defaultLoopWaitMs = 10_000;
/** Covers PostgreSQL's own retry, every five seconds by default, and the start of a server. */
const reconnectMs = 10_000;

/**
 * Blocks discarding the data of a replica that may still recover unaided, because the leader or the replica's own
 * Patroni has just started. Patroni needs one loop to repoint a replica and another to publish the replica's timeline.
 */
export function listJustStartedBlockers(snapshot: PatroniSnapshot, replica: RespondingMember): readonly Message[] {
  const leader = findSoleLeader(snapshot);
  if (leader === null) return [];
  const timeline = replica.listed?.timeline ?? getTimeline(replica);
  if (isStreaming(snapshot, replica) && (timeline === null || timeline === getTimeline(leader))) return [];
  const waitMs = 2 * (snapshot.settings?.loopWaitMs ?? defaultLoopWaitMs) + reconnectMs;
  const { member } = replica;
  if (getLeadingMs(leader) < waitMs)
    return [createMessage("patroni/leader-just-started", { member, leader: leader.member, waitMs })];
  return getPatroniAgeMs(replica) < waitMs ? [createMessage("patroni/replica-just-started", { member, waitMs })] : [];
}

/** Returns the time since the leader's server was started or promoted, by the clock of its host if that is known. */
function getLeadingMs({ memberState, status, history }: RespondingMember): number {
  const { startedAt, storeSeenAt } = memberState.status;
  const promotedAt = history.kind === "value" ? history.value.at(-1)?.at : null;
  return (storeSeenAt ?? status.evidence.takenAt) - Math.max(startedAt ?? -Infinity, promotedAt ?? -Infinity);
}

/** A Patroni that keeps restarting is always young, so its age does not count. */
function getPatroniAgeMs({ liveness, keepsRestarting }: RespondingMember): number {
  const isRunning = liveness.kind === "value" && liveness.value.kind === "running";
  return (isRunning && !keepsRestarting ? liveness.value.ageMs : null) ?? Infinity;
}
