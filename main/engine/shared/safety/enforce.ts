// `defineEngine` passes every recovery through these functions, so no engine can leave a rule out.
import { createMessage } from "../../../../contract/i18n/message";
import { mayLoseData } from "../../../../contract/logic/plan-risk";
import type { FailureImpact, FaultTolerance } from "../../../../contract/model/tolerance";
import { mergePartialRecoveryPlans, removeDuplicates, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlanLookup, PlannedSteps, RecoveryAction, RoleChange, Step } from "../../api/recovery";
import type { EngineSafetyFacts, TakeoverGroup } from "../../api/safety";
import { assessStart } from "../start/rules";
import { assessElection, assessPromotion, listSuccessors, listTakeoverObstacles, mayMissSuccessor } from "./takeover";

/** Applies the rules to the role changes that a recovery's targets and steps declare. Applying them twice changes nothing. */
export function enforceSafetyRules<S>(facts: EngineSafetyFacts<S>, recovery: RecoveryAction<S>): RecoveryAction<S> {
  const assess = (
    snapshot: S,
    { promotes, replacesByElection, starts }: RoleChange,
    lookUp?: PlanLookup,
  ): readonly PartialRecoveryPlan[] => {
    const groups = (promotes ?? replacesByElection) === undefined ? [] : facts.listTakeoverGroups(snapshot);
    const start =
      starts === undefined || recovery.preparesMembers || recovery.ordersStarts
        ? null
        : facts.describeStart(snapshot, starts, lookUp);
    return [
      ...groups.flatMap((group) =>
        group.candidates
          .filter(({ member }) => member === promotes)
          .map(({ member }) => assessPromotion(group, member)),
      ),
      ...groups.filter(({ leader }) => leader === replacesByElection).map(assessElection),
      ...(start === null ? [] : [assessStart(start)]),
      ...(starts === undefined || lookUp === undefined
        ? []
        : [facts.inspectConfiguration?.(snapshot, starts, lookUp) ?? {}]),
    ];
  };
  const addStartChecks = (snapshot: S, step: Step): Step => {
    const checks = step.starts === undefined ? [] : facts.listStartChecks(snapshot, step.starts);
    if (checks.length === 0) return step;
    return {
      ...step,
      effect: { ...step.effect, prerequisites: removeDuplicates([...(step.effect.prerequisites ?? []), ...checks]) },
    };
  };
  return {
    ...recovery,
    targets: (snapshot) =>
      recovery.targets(snapshot).map((target) => {
        const found = assess(snapshot, target).flatMap(({ blockers = [] }) => blockers);
        return found.length === 0 ? target : { ...target, blockers: removeDuplicates([...target.blockers, ...found]) };
      }),
    plan: (snapshot, target, options, lookUp) => {
      const plan = recovery.plan(snapshot, target, options, lookUp);
      const changes = [...recovery.targets(snapshot).filter((one) => one.target === target), ...plan.steps];
      const found = changes.flatMap((change) => assess(snapshot, change, lookUp));
      const merged = mergePartialRecoveryPlans(
        { ...plan, steps: plan.steps.map((step) => addStartChecks(snapshot, step)) },
        ...found,
      );
      return found.some(mayLoseData) ? requireOperator(merged) : merged;
    },
  };
}

/** Withdraws the claim that powering off a host removes the plan's only risk. */
function requireOperator(plan: PlannedSteps): PlannedSteps {
  const copy = { ...plan };
  delete copy.attestedNode;
  delete copy.powersOff;
  return copy;
}

/** Gives the reasons beside the impact of losing a leader that no candidate could replace, and withdraws any promise of a failover. */
export function enforceTakeoverRule(groups: readonly TakeoverGroup[], impact: FailureImpact): FailureImpact {
  const reasons = groups
    .filter(({ leader }) => leader === impact.member)
    .flatMap(listTakeoverObstacles)
    .map(({ message }) => message);
  if (reasons.length === 0) return impact;
  return impact.level === "critical"
    ? { ...impact, notes: [...removeDuplicates([...(impact.notes ?? []), ...reasons])] }
    : { member: impact.member, level: "critical", outcome: createMessage("safety/no-successor"), notes: reasons };
}

/** An engine counts its successors without the results of verifications, so a copy that is known to differ gets an entry of its own. */
export function listVerifiedTolerances(groups: readonly TakeoverGroup[]): readonly FaultTolerance[] {
  return groups
    .filter(
      ({ leader, candidates }) =>
        leader !== null && candidates.some(({ shortfalls }) => shortfalls.some(({ kind }) => kind === "data-differs")),
    )
    .map((group) => {
      const tolerates = mayMissSuccessor(group) ? null : listSuccessors(group).length;
      return {
        object: createMessage("verify/tolerance", { member: group.leader ?? "" }),
        needs: 1,
        has: tolerates === null ? null : tolerates + 1,
        tolerates,
        limitingDomain: null,
        evidence: [...group.evidence],
      };
    });
}

/** Computes the groups once per snapshot, because each rule and each target of a poll asks for them. */
export function cacheTakeoverGroups<S>(facts: EngineSafetyFacts<S>): EngineSafetyFacts<S> {
  const cache = new WeakMap<object, readonly TakeoverGroup[]>();
  return {
    ...facts,
    listTakeoverGroups: (snapshot) => {
      if (typeof snapshot !== "object" || snapshot === null) return facts.listTakeoverGroups(snapshot);
      const groups = cache.get(snapshot) ?? facts.listTakeoverGroups(snapshot);
      cache.set(snapshot, groups);
      return groups;
    },
  };
}
