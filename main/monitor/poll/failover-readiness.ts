import type { Assessment } from "../../../contract/model/assessment";
import { defaultMaxLagBytes, type AutoRecoveryPolicy } from "../../../contract/model/automatic";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { hasRoleTrait } from "../../../contract/logic/traits";

/**
 * Records the last poll at which a failover would have lost little or no data. Automatic failover relies on this
 * record, because replica lag cannot be measured once the leader is down.
 */
export interface FailoverReadiness {
  readonly seenAt: number;
  /** The name of the server that was the leader at the last poll that showed low replica lag. */
  readonly member: string;
  /**
   * The name of the leader role in this database engine, such as primary. Later polls look for a server with this role
   * to tell whether a leader is still running.
   */
  readonly role: string | null;
  /**
   * True if a later poll found the leader running but could not confirm low replica lag. One such poll is tolerated,
   * because it may have run just as the leader failed. A second one discards this record.
   */
  readonly isDoubted: boolean;
}

/**
 * The maximum time between the last poll that showed low replica lag and the leader's failure. After a longer gap,
 * automatic failover is refused. The limit is generous because polls can be minutes apart in a large fleet.
 */
const maxReadinessAgeMs = 10 * 60_000;

/**
 * Returns the longest interval between polls that keeps a cluster's readiness record valid, even if one poll cannot
 * confirm it. There is no limit for a cluster that never fails over automatically.
 */
export function getMaxPollIntervalMs(allowed: AutoRecoveryPolicy = {}): number {
  return allowed["fail-over"] === undefined && allowed["power-off"] === undefined ? Infinity : 0.4 * maxReadinessAgeMs;
}

/**
 * Updates the record of the last poll at which a failover would have lost little or no data, using the latest poll's
 * assessment.
 */
export function updateFailoverReadiness(
  before: FailoverReadiness | null,
  { ifGone, members, takenAt }: Assessment,
  maxLagBytes = defaultMaxLagBytes,
): FailoverReadiness | null {
  const roles = new Map(
    members.map(({ member, role }) => [member, role.state === "known" ? String(role.value) : null]),
  );
  const leader = ifGone.find(({ lossBytes = Infinity }) => lossBytes <= maxLagBytes);
  if (leader !== undefined)
    return { seenAt: takenAt, member: leader.member, role: roles.get(leader.member) ?? null, isDoubted: false };
  if (before === null || ![...roles.values()].includes(before.role)) return before;
  return before.isDoubted ? null : { ...before, isDoubted: true };
}

/**
 * Returns null if a recent poll showed that a failover would lose little data. Otherwise returns the reason that an
 * operator must decide on the failover.
 */
export function checkFailoverReadiness(
  ready: FailoverReadiness | null,
  failedAt: number,
  { members }: Assessment,
  maxLagBytes = defaultMaxLagBytes,
): Message | null {
  // The recorded replica lag applies only if the recorded leader is the server that failed. If that server is now
  // running as a replica, the leader changed while Evenkeel was not running.
  const leader = members.find(({ member }) => member === ready?.member);
  const isFailedLeader =
    leader !== undefined &&
    (leader.role.state !== "known" || hasRoleTrait(leader, "stopped") || hasRoleTrait(leader, "hung"));
  const isReady = ready !== null && isFailedLeader && failedAt - ready.seenAt <= maxReadinessAgeMs;
  return isReady ? null : createMessage("recovery/held.loss-unknown", { bytes: maxLagBytes });
}
