// Reads what the engines declared.
import type { Assessment } from "../model/assessment";
import type { Finding, FindingKind, MemberHealthAndMetrics } from "../model/health";
import type { RecoveryActionAvailability } from "../model/recovery";
import {
  engineTabs,
  type EngineTab,
  type FindingTrait,
  type RecoveryTrait,
  type RoleTrait,
  type Trait,
  type TraitTable,
} from "../model/traits";

/** For the code of a metric, table, column, compared value or tolerance. `table` is an assessment's `traits`. */
export function hasTrait(table: TraitTable | undefined, code: string, trait: Trait): boolean {
  return table !== undefined && Object.hasOwn(table, code) && table[code]?.includes(trait) === true;
}

export function listEngineTabs({ traits = {} }: Pick<Assessment, "traits">): EngineTab[] {
  return engineTabs.filter((tab) => Object.values(traits).some((own) => own.includes(tab)));
}

export function getFindingKind({ kind = "other" }: Pick<Finding, "kind">): FindingKind {
  return kind;
}

export function hasFindingTrait({ traits = [] }: Pick<Finding, "traits">, trait: FindingTrait): boolean {
  return traits.includes(trait);
}

/** For a member, or for a role in the event history. A role that could not be read has no traits. */
export function hasRoleTrait(
  holder: {
    readonly role: MemberHealthAndMetrics["role"] | string;
    readonly roleTraits?: readonly string[] | undefined;
  },
  trait: RoleTrait,
): boolean {
  const { role, roleTraits = [] } = holder;
  return (typeof role === "string" || role.state === "known") && roleTraits.includes(trait);
}

/** An offer or a run. */
interface Recovery {
  readonly action: string;
  readonly traits?: readonly string[] | undefined;
}

/** Returns true if the recovery has any of the traits. */
export function hasRecoveryTrait({ traits = [] }: Recovery, ...wanted: readonly RecoveryTrait[]): boolean {
  return wanted.some((trait) => traits.includes(trait));
}

/**
 * Such a run changes no server's role, process or data. However it goes, no recovery waits for it. A task counts too,
 * because a backup that takes hours must not hold back a failover.
 */
export function isHarmless(recovery: Recovery): boolean {
  return hasRecoveryTrait(recovery, "installs-canary", "removes-canary", "start-check", "removes-start-check", "task");
}

export function isLeaderChange(recovery: Recovery): boolean {
  return hasRecoveryTrait(recovery, "failover", "switchover");
}

export function findOffer(
  { recoveries }: Pick<Assessment, "recoveries">,
  trait: RecoveryTrait,
): RecoveryActionAvailability | undefined {
  return recoveries.find((offer) => hasRecoveryTrait(offer, trait));
}

/** The messages that shared code raises under each engine's prefix, and that other parts act on. */
type SharedMessageName =
  | "KeepsRestarting"
  | "holds.clients-reach-leader"
  | "holds.ended"
  | "holds.kept-down"
  | "holds.manager-paused"
  | "holds.stopped"
  | "needs-two-readings"
  | "silent.once"
  | "step.after-promotion"
  | "warning.starts-when-switched-on"
  | "tolerance.hosts"
  | "warning.address-not-moved"
  | "warning.clients-not-moved"
  | "warning.logical-slots-stay"
  | "warning.manager-kept"
  | "warning.other-managers";

export function isSharedMessage({ code }: { readonly code: string }, name: SharedMessageName): boolean {
  return code.endsWith(`/${name}`);
}
