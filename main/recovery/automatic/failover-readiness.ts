import type { Assessment } from "../../../contract/model/assessment";
import { createMessage, type Message } from "../../../contract/i18n/message";

/**
 * Records the last poll at which a failover would have lost little or no data. Automatic failover relies on this
 * record, because replica lag cannot be measured once the leader is down.
 */
export interface FailoverReadiness {
  readonly seenAt: number;
  /** The name of the member that was the leader at that poll. */
  readonly member: string;
  /** The leader's role, used to detect in later polls whether a leader is still running. */
  readonly role: string | null;
  /**
   * True if a later poll found a running leader but no safe failover. One such poll is tolerated, because it may have
   * run just as the leader failed; a second one discards this record.
   */
  readonly isDoubted: boolean;
}

/**
 * The maximum replica lag at which automatic failover is allowed: one WAL segment. This is more than Patroni's 1 MiB,
 * because Evenkeel does not query the leader and the replica at the same instant.
 */
const maxLossBytes = 16 * 2 ** 20;
/**
 * Automatic failover requires that a poll showed low replica lag at most this long before the leader failed. The limit
 * is generous because polls can be minutes apart in a large fleet.
 */
const maxReadinessAgeMs = 10 * 60_000;

/** Updates, from a new assessment, the record of when a failover was last known to lose little data. */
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
  // Check that the recorded leader is the member that failed. If it is running as a replica, the leader changed while
  // Evenkeel was not running and the record no longer applies.
  const role = members.find(({ member }) => member === ready?.member)?.role;
  const isFailedLeader =
    role !== undefined && (role.state !== "known" || /\/role\.(stopped|hung)$/.test(String(role.value)));
  const isReady = ready !== null && isFailedLeader && failedAt - ready.seenAt <= maxReadinessAgeMs;
  return isReady ? null : createMessage("recovery/held.loss-unknown", { bytes: maxLossBytes });
}
