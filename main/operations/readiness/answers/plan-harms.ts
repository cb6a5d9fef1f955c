// Reads from the warnings of the dry runs which recoveries would run, but end badly.
import type { Message } from "../../../../contract/i18n/message";
import { doesHarm, leadsTo } from "../../../../contract/logic/consequences";
import { groupBy, removeDuplicates } from "../../../../contract/logic/lists";
import { hasRecoveryTrait, isSharedMessage } from "../../../../contract/logic/traits";
import { harms, type Harm } from "../../../../contract/model/consequence";
import type { RecoveryActionPreflightResult } from "../../../../contract/model/preflight";
import type { ReadinessFacts } from "../facts";
import { createHarmFix, describeHarm, type FoundRisk } from "./parts";

export interface HarmfulWarning {
  readonly harm: Harm;
  readonly occasion: "on-leader-change" | "on-restart";
  readonly warning: Message;
}

const maxQuotedWarnings = 6;

/**
 * Running work does not count, because it ends in any case. After a simulated failure, the failure itself may lose data and
 * leaves a server behind, so only what keeps the service down counts.
 */
function countsAgainstRecovery(harm: Harm, isAfterFailure: boolean): boolean {
  if (harm === "work-ended") return false;
  return !isAfterFailure || (harm !== "data-lost" && harm !== "replication-stops");
}

export function listHarmfulWarnings(
  { assessment }: ReadinessFacts,
  { action, checks }: RecoveryActionPreflightResult,
): readonly HarmfulWarning[] {
  const changesLeader = assessment.recoveries.some(
    (offer) => offer.action === action && hasRecoveryTrait(offer, "failover", "switchover"),
  );
  const occasion = changesLeader ? "on-leader-change" : "on-restart";
  return checks.flatMap(({ scenario, warnings }) =>
    warnings.flatMap((warning) => {
      const harm = harms.find((one) => leadsTo(warning, `${one} now`) && countsAgainstRecovery(one, scenario !== null));
      return harm === undefined ? [] : { harm, occasion, warning };
    }),
  );
}

/** Leaves out the harms that a finding predicts too, because that finding is a risk of its own. */
export function listHarmRisks(
  { cluster, assessment }: ReadinessFacts,
  harmful: readonly HarmfulWarning[],
): readonly FoundRisk[] {
  const confirmed = assessment.findings.filter(({ level }) => level !== "unknown");
  const unreported = harmful.filter(
    ({ harm, occasion }) => !confirmed.some((one) => leadsTo(one, `${harm} ${occasion}`)),
  );
  return groupBy(unreported, ({ harm }) => harm).map((group) => ({
    identity: [...new Set(group.map(({ warning }) => warning.code))].sort(),
    level: "watch",
    problem: describeHarm(group[0]),
    reasons: removeDuplicates(group.map(({ warning }) => warning)).slice(0, maxQuotedWarnings),
    fix: createHarmFix(cluster, group[0].harm),
  }));
}

/** Names what the plans for the cluster as it is could not check. Whether clients would follow is a question of its own. */
export function listUncheckedParts(recoveries: readonly RecoveryActionPreflightResult[]): readonly Message[] {
  const checks = recoveries.flatMap((one) => one.checks).filter(({ scenario }) => scenario === null);
  const unchecked = checks.flatMap(({ warnings }) => warnings.filter((one) => doesHarm(one, "unchecked")));
  const isAboutClients = (one: Message): boolean =>
    isSharedMessage(one, "warning.clients-not-moved") || isSharedMessage(one, "warning.address-not-moved");
  return removeDuplicates(unchecked.filter((one) => !isAboutClients(one))).slice(0, maxQuotedWarnings);
}
