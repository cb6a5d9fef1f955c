import type { FailureImpact } from "../../../contract/model/tolerance";
import { createMessage } from "../../../contract/i18n/message";
import { assessFailoverImpact } from "../shared/safety/failover-impact";
import { getSyncStandbyCommitRequirement } from "./commits";
import { predictFailoverImpact } from "./readiness";
import { findSolePrimary, listStandbys, type PostgresServerSnapshot, type PostgresClusterSnapshot } from "./snapshot";
import { hasNoPrimary } from "./tolerance";
import { listSuccessorNames, postgresqlSafety } from "./safety/index";
import { mayMissSuccessor } from "../shared/safety/takeover";
import type { TakeoverCandidate } from "../api/safety";

/**
 * Predicts the impact of losing each server. PostgreSQL has no built-in failover, so an operator or an external tool
 * must promote a standby.
 */
export function assessPostgresqlFailureImpact(
  snapshot: PostgresClusterSnapshot,
  failedMembers: ReadonlySet<string>,
): readonly FailureImpact[] {
  const primary = findSolePrimary(snapshot);
  const standbys = listStandbys(snapshot);
  const survivors = standbys.filter(({ member }) => !failedMembers.has(member));
  if (hasNoPrimary(snapshot)) {
    const ranked = postgresqlSafety.listTakeoverGroups(snapshot).flatMap(({ candidates }) => candidates);
    const left = ranked.filter(({ member }) => survivors.some((one) => one.member === member));
    return standbys.map((one) => assessLossWithoutPrimary(one, left));
  }
  if (primary === null || standbys.some(({ memberState }) => memberState.state.activity === null)) return [];
  const candidates = listSuccessorNames(snapshot).filter((member) => !failedMembers.has(member));
  const succession = {
    leader: primary.member,
    copies: standbys.map(({ member }) => member),
    candidates,
    mayMiss: postgresqlSafety.listTakeoverGroups(snapshot).some(mayMissSuccessor),
  };
  const impacts = assessFailoverImpact(
    "postgresql",
    succession,
    predictFailoverImpact(snapshot, primary, failedMembers),
  );
  const isEachNeeded = areAllStandbysRequired(snapshot, standbys.length - survivors.length);
  if (isEachNeeded === false) return impacts;
  const primaryImpacts = impacts.filter(({ member }) => member === primary.member);
  const outcome = createMessage("postgresql/gone.commits-wait");
  return isEachNeeded === null
    ? primaryImpacts
    : [...primaryImpacts, ...standbys.map(({ member }): FailureImpact => ({ member, level: "critical", outcome }))];
}

/**
 * Predicts the impact of losing a standby while there is no primary, based on whether another standby could still be
 * promoted.
 */
function assessLossWithoutPrimary(
  { member }: PostgresServerSnapshot,
  standbys: readonly TakeoverCandidate[],
): FailureImpact {
  const nextCandidate = standbys.find((one) => one.member !== member);
  return nextCandidate === undefined
    ? { member, level: "critical", outcome: createMessage("postgresql/gone.nobody-left") }
    : { member, level: "ok", outcome: createMessage("postgresql/gone.still", { heir: nextCandidate.member }) };
}

/**
 * Returns true if the loss of any further standby would block commits under synchronous replication. Returns null if
 * the answer is unknown or depends on which standby is lost.
 */
function areAllStandbysRequired(snapshot: PostgresClusterSnapshot, failedCount: number): boolean | null {
  const primary = findSolePrimary(snapshot);
  const awaited = primary === null ? null : getSyncStandbyCommitRequirement(primary.memberState.state);
  if (awaited === null) return false;
  if (primary?.replication.kind !== "value") return null;
  const streaming = primary.replication.value.filter(({ state }) => state === "streaming");
  const synchronous = streaming.filter(({ syncState }) => syncState !== "async").length;
  // Commits would not block if enough synchronous standbys remain after the other assumed failures. `failedCount`
  // includes the standby being assessed, hence the `- 1`.
  if (synchronous - Math.max(0, failedCount - 1) > awaited.needs) return false;
  return synchronous === streaming.length ? true : null;
}
