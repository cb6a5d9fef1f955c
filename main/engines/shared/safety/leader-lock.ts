// Replacing and fencing a leader where a coordinator's lock, such as Patroni's leader key, says who leads.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";

export interface LockFacts {
  /** The distinct holders that the members report. Null stands for a report of no holder. */
  readonly holders: readonly (string | null)[];
  /** For each responding member, whether it sees the lock as free. */
  readonly seesFreeLock: readonly boolean[];
  /** How many members report on the holder. */
  readonly witnessCount: number;
  readonly memberCount: number;
  /** The members that accept writes, whoever holds the lock. */
  readonly writers: readonly string[];
  readonly possibleWriters: readonly string[];
}

export interface LockOutage {
  readonly lock: LockFacts;
  /** The possible writers whose hosts do not respond. */
  readonly unreachable?: readonly string[];
  /** The replicas that still receive from a server that cannot be read. */
  readonly receivers?: readonly string[];
  readonly wording: LockWording;
}

interface LockWording {
  takesWrites(members: readonly string[]): Message;
  isLocked(holders: readonly string[]): Message;
  mayTakeWrites(member: string): Message;
}

/** Passes if no member is known to accept writes, and every member that responds sees the lock as free. */
export function checkLockIsFree({ lock, wording }: LockOutage): Message | null {
  const { writers, holders, seesFreeLock } = lock;
  if (writers.length > 0) return wording.takesWrites(writers);
  const named = holders.filter((holder) => holder !== null);
  return named.length === 0 && seesFreeLock.length > 0 && seesFreeLock.every(Boolean) ? null : wording.isLocked(named);
}

/**
 * A free lock does not prove that its last holder has stopped, so every possible writer blocks the replacement too. The
 * operator's attestation stands in for that proof only where the host is unreachable and no replica hears from it.
 */
export function listLockReplacementBlockers(outage: LockOutage, isAttested = false): readonly Message[] {
  const { lock, unreachable = [], receivers = [], wording } = outage;
  const attested = isAttested ? unreachable : [];
  const unproven = lock.possibleWriters.filter((member) => !attested.includes(member));
  // A replica shows that it receives, but not from which of several unread servers.
  const receiversCode = attested.length === 1 ? "safety/still-receives" : "safety/still-receives-one-of";
  return [
    checkLockIsFree(outage),
    ...unproven.map((member) => wording.mayTakeWrites(member)),
    attested.length > 0 && receivers.length > 0
      ? createMessage(receiversCode, { receivers: receivers.join(", "), members: attested.join(", ") })
      : null,
  ].filter((one) => one !== null);
}

/** Two writers, of which the survivor holds the lock. Terms start at 1, and null means unread. */
export interface LockRivalry {
  readonly lock: LockFacts;
  readonly targetTerm: number | null;
  readonly survivorTerm: number | null;
  readonly isTargetFrozen: boolean;
  readonly wording: Readonly<Record<"refused" | "fewWitnesses" | "termUnread", Message>>;
}

/**
 * Most other members must agree on the holder, whose term must be newer. That rules out what only looks like a failover:
 * a leader in another coordinator, a new empty cluster, or a manual promotion.
 */
export function checkReplacedByLockHolder({ lock, targetTerm, survivorTerm, wording }: LockRivalry): Message | null {
  const isAgreed = lock.holders.length === 1 && lock.witnessCount * 2 > lock.memberCount - 1;
  return isAgreed && (survivorTerm ?? 0) > (targetTerm ?? 1) ? null : wording.refused;
}

/** A doubt makes the fence "May lose data". A frozen server serves no clients, so its unread term is no doubt. */
export function assessLockFence(rivalry: LockRivalry): PartialRecoveryPlan {
  const { lock, targetTerm, isTargetFrozen, wording } = rivalry;
  const blocker = checkReplacedByLockHolder(rivalry);
  if (blocker !== null) return { blockers: [blocker] };
  return stateEffect(
    "possible-loss",
    lock.witnessCount * 2 > lock.memberCount ? null : wording.fewWitnesses,
    isTargetFrozen || targetTerm !== null ? null : wording.termUnread,
  );
}
