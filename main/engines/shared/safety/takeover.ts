// The one definition of "can take over". Recoveries, tolerance, failure impact and findings all ask these functions.
import type { Consequence, Harm } from "../../../../contract/model/consequence";
import type { PlanEffectKind } from "../../../../contract/model/plan-effects";
import type { Message } from "../../../../contract/i18n/message";
import { toWarnings } from "../../../../contract/model/warning";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlannedSteps } from "../../api/recovery";
import type { Shortfall, ShortfallKind, TakeoverGroup } from "../../api/safety";

type Handling = "refuse" | "warn" | "ignore" | PlanEffectKind;

interface ShortfallPolicy {
  /** While the leader serves, the operator has time to correct the cause. */
  readonly planned: Handling;
  readonly outage: Handling;
  /** Whether the candidate still counts towards the failures that the cluster tolerates. */
  readonly counts: boolean;
}

const policies: Readonly<Record<ShortfallKind, ShortfallPolicy>> = {
  "other-cluster": { planned: "refuse", outage: "refuse", counts: false },
  "cannot-lead": { planned: "refuse", outage: "refuse", counts: false },
  // The old leader of a switchover needs a source. After a failover, no server is left that would.
  "cannot-feed": { planned: "refuse", outage: "warn", counts: true },
  excluded: { planned: "refuse", outage: "refuse", counts: false },
  down: { planned: "refuse", outage: "refuse", counts: false },
  unread: { planned: "refuse", outage: "refuse", counts: false },
  delayed: { planned: "refuse", outage: "possible-loss", counts: false },
  // No replica replicates from a dead leader. Positions then decide what is lost.
  "not-replicating": { planned: "refuse", outage: "ignore", counts: false },
  // A switchover waits until the candidate has caught up.
  "behind-peer": { planned: "ignore", outage: "refuse", counts: true },
  diverged: { planned: "refuse", outage: "possible-loss", counts: false },
  "missing-data": { planned: "missing-data", outage: "missing-data", counts: false },
  "may-miss-writes": { planned: "warn", outage: "warn", counts: true },
  "data-differs": { planned: "possible-loss", outage: "possible-loss", counts: false },
  "leader-data-differs": { planned: "possible-loss", outage: "possible-loss", counts: true },
  "refuses-writes": { planned: "refuse", outage: "warn", counts: false },
  "needs-old-leader": { planned: "warn", outage: "warn", counts: false },
  "refuses-clients": { planned: "warn", outage: "warn", counts: true },
  "refuses-replicas": { planned: "warn", outage: "warn", counts: true },
  differs: { planned: "warn", outage: "warn", counts: true },
  busy: { planned: "refuse", outage: "warn", counts: true },
};

/** What promoting such a candidate does. Null if it does no harm, or is never done. */
export const harmByShortfall: Readonly<Record<ShortfallKind, Harm | null>> = {
  "other-cluster": "data-lost",
  "cannot-lead": "clients-refused",
  "cannot-feed": "replication-stops",
  excluded: null,
  down: null,
  unread: null,
  delayed: "data-lost",
  "not-replicating": "data-lost",
  "behind-peer": "data-lost",
  diverged: "data-lost",
  "missing-data": "data-lost",
  "may-miss-writes": "data-lost",
  "data-differs": "data-lost",
  "leader-data-differs": "data-lost",
  "refuses-writes": "clients-refused",
  "needs-old-leader": "clients-refused",
  "refuses-clients": "some-clients-refused",
  "refuses-replicas": "replication-stops",
  differs: null,
  busy: null,
};

function listPromotionConsequences(kind: ShortfallKind, { leader }: TakeoverGroup): readonly Consequence[] {
  const harm = harmByShortfall[kind];
  if (harm === null) return [];
  if (kind === "may-miss-writes") return [`${harm} unchecked`];
  if (kind === "needs-old-leader" && leader !== null) return [`${harm} on-failure`];
  return [`${harm} now`];
}

export function listShortfalls({ candidates, shortfalls = [] }: TakeoverGroup, member: string): readonly Shortfall[] {
  return [...shortfalls, ...(candidates.find((one) => one.member === member)?.shortfalls ?? [])];
}

export function isDisqualifying({ kind }: Shortfall): boolean {
  return !policies[kind].counts;
}

/** Returns the blockers, warnings and effects of making this member the leader now. */
export function assessPromotion(group: TakeoverGroup, member: string): PlannedSteps {
  return mergePartialRecoveryPlans(
    ...listShortfalls(group, member).map(({ kind, message }): PartialRecoveryPlan => {
      const handling = policies[kind][group.leader === null ? "outage" : "planned"];
      if (handling === "ignore") return {};
      if (handling === "refuse") return { blockers: [message] };
      return handling === "warn"
        ? { warnings: toWarnings(listPromotionConsequences(kind, group), message) }
        : stateEffect(handling, message);
    }),
  );
}

export function listPromotionBlockers(group: TakeoverGroup, member: string): readonly Message[] {
  return assessPromotion(group, member).blockers ?? [];
}

/**
 * Assesses a leader change in which the cluster picks the successor. It is refused only if no candidate is acceptable,
 * and otherwise states what any acceptable candidate would bring.
 */
export function assessElection(group: TakeoverGroup): PlannedSteps {
  const all = group.candidates.map(({ member }) => assessPromotion(group, member));
  const acceptable = all.filter(({ blockers = [] }) => blockers.length === 0);
  return mergePartialRecoveryPlans(...(acceptable.length > 0 ? acceptable : all));
}

/** Lists the members that could take over, with all data, if the leader failed now. */
export function listSuccessors(group: TakeoverGroup): readonly string[] {
  return group.candidates
    .map(({ member }) => member)
    .filter((member) => !listShortfalls(group, member).some(isDisqualifying));
}

/** Returns true if some candidate is left out of the successors only because it could not be read. */
export function mayMissSuccessor(group: TakeoverGroup): boolean {
  return group.candidates.some(({ member }) => {
    const reasons = listShortfalls(group, member).filter(isDisqualifying);
    return reasons.length > 0 && reasons.every(({ kind }) => kind === "unread");
  });
}

/** Lists why no candidate could take over. The list is empty if one could, or might. */
export function listTakeoverObstacles(group: TakeoverGroup): readonly Shortfall[] {
  if (listSuccessors(group).length > 0 || mayMissSuccessor(group)) return [];
  return [...new Set(group.candidates.flatMap(({ member }) => listShortfalls(group, member)))].filter(isDisqualifying);
}

/** Classifies the results of an engine's checks, of which null means that the check passed. */
export function toShortfalls(kind: ShortfallKind, ...messages: readonly (Message | null)[]): readonly Shortfall[] {
  return messages.flatMap((message) => (message === null ? [] : [{ kind, message }]));
}
