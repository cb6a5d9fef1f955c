import type { FailureImpact } from "../../../../../contract/model/tolerance";
import { createMessage } from "../../../../../contract/i18n/message";
import { assessFailoverImpact } from "../../../shared/safety/failover-impact";
import { getSyncStandbyCommitRequirement } from "./commits";
import { predictFailoverImpact } from "./readiness";
import { findSolePrimary, listStandbys, type PostgresServerSnapshot, type PostgresClusterSnapshot } from "../snapshot";
import { hasNoPrimary, findCommitConfirmers } from "./tolerance";
import { listSuccessorNames, postgresqlSafety } from "../recovery/safety";
import { mayMissSuccessor } from "../../../shared/safety/takeover";
import type { TakeoverCandidate } from "../../../api/safety";
import { applyWriteQuorum } from "../../../shared/prediction/write-quorum";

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
  const awaited = getSyncStandbyCommitRequirement(primary.memberState.state);
  if (awaited === null) return impacts;
  const confirming = findCommitConfirmers(snapshot);
  if (confirming === null) return impacts.filter(({ member }) => member === primary.member);
  const shortage = { level: "critical", outcome: createMessage("postgresql/gone.commits-wait") } as const;
  return applyWriteQuorum(
    impacts,
    { ...confirming, leader: primary.member, needs: awaited.needs, shortage },
    failedMembers,
  );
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
