import type { IfGone } from "../../../contract/model/tolerance";
import { sentence } from "../../../contract/i18n/message";
import { successionIfGone } from "../shared/succession";
import { waitedFor } from "./commits";
import { failoverForetold } from "./readiness";
import { findLowLimit, rankStandbys } from "./recovery/candidates";
import { heldByPause, mayBePrimary } from "./recovery/judges";
import { isStreamingFrom, solePrimary, type Server, type ServersSnapshot } from "./snapshot";
import { followersOfClones } from "./strangers";
import { hasNoPrimary } from "./tolerance";

/**
 * Predicts the impact of losing each server. PostgreSQL has no built-in failover, so an operator or an external tool
 * must promote a standby.
 */
export function postgresqlIfGone(snapshot: ServersSnapshot, ended: ReadonlySet<string>): readonly IfGone[] {
  const primary = solePrimary(snapshot);
  const standbys = rankStandbys(snapshot);
  const left = standbys.filter(({ member }) => !ended.has(member));
  if (hasNoPrimary(snapshot)) return standbys.map((one) => withoutPrimary(one, left));
  if (primary === null || standbys.some(({ standing }) => standing.state.activity === null)) return [];
  const clones = followersOfClones(snapshot);
  const heirs = left
    .filter((one) => !clones.includes(one))
    .filter(
      (one) =>
        isStreamingFrom(one.standing.state, primary.standing.state) &&
        heldByPause(one) === null &&
        findLowLimit(snapshot, one) === null,
    )
    .map(({ member }) => member);
  const succession = {
    leader: primary.member,
    copies: standbys.map(({ member }) => member),
    heirs,
    mayMiss: snapshot.servers.some((one) => one !== primary && mayBePrimary(one)),
  };
  const told = successionIfGone("postgresql", succession, failoverForetold(snapshot, primary, ended));
  const isEachNeeded = areAllNeeded(snapshot, standbys.length - left.length);
  if (isEachNeeded === false) return told;
  const ofPrimary = told.filter(({ member }) => member === primary.member);
  const outcome = sentence("postgresql/gone.commits-wait");
  return isEachNeeded === null
    ? ofPrimary
    : [...ofPrimary, ...standbys.map(({ member }): IfGone => ({ member, level: "critical", outcome }))];
}

/**
 * Predicts the impact of losing a standby while there is no primary, based on whether another standby could still be
 * promoted.
 */
function withoutPrimary({ member }: Server, standbys: readonly Server[]): IfGone {
  const heir = standbys.find((one) => one.member !== member);
  return heir === undefined
    ? { member, level: "critical", outcome: sentence("postgresql/gone.nobody-left") }
    : { member, level: "ok", outcome: sentence("postgresql/gone.still", { heir: heir.member }) };
}

/**
 * Returns whether commits need every remaining standby. Returns null if they need only some, and it is unknown which
 * ones.
 */
function areAllNeeded(snapshot: ServersSnapshot, endedCount: number): boolean | null {
  const primary = solePrimary(snapshot);
  const awaited = primary === null ? null : waitedFor(primary.standing.state);
  if (awaited === null) return false;
  if (primary?.replication.kind !== "value") return null;
  const streaming = primary.replication.value.filter(({ state }) => state === "streaming");
  const synchronous = streaming.filter(({ syncState }) => syncState !== "async").length;
  // `endedCount` includes the member being assessed, so subtract only the others.
  if (synchronous - Math.max(0, endedCount - 1) > awaited.needs) return false;
  return synchronous === streaming.length ? true : null;
}
