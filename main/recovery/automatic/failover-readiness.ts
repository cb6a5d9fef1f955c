import type { Assessment } from "../../../contract/model/assessment";
import { createMessage, type Message } from "../../../contract/i18n/message";

/**
 * Records when a failover was last predicted to lose little data. This must be known in advance, because a dead leader
 * cannot report replica lag and even the best replica may be days behind.
 */
export interface FailoverReadiness {
  readonly seenAt: number;
  /** The leader that the prediction was about. */
  readonly member: string;
  /** The leader's role, used to detect in later polls whether a leader is still running. */
  readonly role: string | null;
  /**
   * True if one later poll showed a leader with no safe failover. A single poll is tolerated, because it may have run
   * while the failure was occurring.
   */
  readonly isDoubted: boolean;
}

/**
 * The size of one WAL segment. Patroni allows 1 MiB, but Evenkeel does not query the leader and the replica at the same
 * instant.
 */
const maxLossBytes = 16 * 2 ** 20;
/**
 * The maximum time between the last poll that showed a safe failover and the first that showed the failure. In a large
 * fleet, polls can be minutes apart.
 */
const maxReadinessAgeMs = 10 * 60_000;

/** Returns the failover readiness after a new assessment. */
export function updateFailoverReadiness(
  before: FailoverReadiness | null,
  { ifGone, members, takenAt }: Assessment,
): FailoverReadiness | null {
  const roles = new Map(
    members.map(({ member, role }) => [member, role.state === "known" ? String(role.value) : null]),
  );
  const leader = ifGone.find(({ lossBytes = Infinity }) => lossBytes <= maxLossBytes);
  if (leader !== undefined)
    return { seenAt: takenAt, member: leader.member, role: roles.get(leader.member) ?? null, isDoubted: false };
  if (before === null || ![...roles.values()].includes(before.role)) return before;
  return before.isDoubted ? null : { ...before, isDoubted: true };
}

/**
 * Returns the reason that a failover needs an operator's decision, or null if it was recently
 * predicted to lose little data.
 */
export function checkFailoverReadiness(
  ready: FailoverReadiness | null,
  failedAt: number,
  { members }: Assessment,
): Message | null {
  // If that leader is now a replica, the leader changed while Evenkeel was not running.
  const role = members.find(({ member }) => member === ready?.member)?.role;
  const isFailedLeader =
    role !== undefined && (role.state !== "known" || /\/role\.(stopped|hung)$/.test(String(role.value)));
  const isReady = ready !== null && isFailedLeader && failedAt - ready.seenAt <= maxReadinessAgeMs;
  return isReady ? null : createMessage("recovery/held.loss-unknown", { bytes: maxLossBytes });
}
