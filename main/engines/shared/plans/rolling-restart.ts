import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { Condition, PlanLookup, PlannedSteps, RecoveryAction, Step } from "../../api/recovery";
import { emptyRecoveryPlan } from "../process/member-process";
import { mergePartialRecoveryPlans, removeDuplicates, type PartialRecoveryPlan } from "../../api/plan-parts";

/**
 * The target name for a rolling operation, such as a rolling restart. The operation covers the whole cluster, so it has
 * no single member as its target.
 */
export const allMembersTarget = "all";

/**
 * The plan for one server (member) in an operation that handles the servers one at a time, such as a rolling restart.
 * `blockers` lists the reasons that block this server's turn, and `plan` builds its steps.
 */
export interface MemberRollingRestartPlan {
  readonly member: string;
  readonly blockers: readonly Message[];
  plan(lookUp?: PlanLookup): PlannedSteps;
}

export interface RollingRestartDefinition<S> extends Partial<
  Pick<RecoveryAction<S>, "traits" | "answers" | "verifyWithinMs" | "targets">
> {
  readonly action: string;
  /** Returns each member's part of the rolling operation, in order, with the leader last. */
  readonly turns: (snapshot: S, target: string) => readonly MemberRollingRestartPlan[];
  /**
   * The condition for a healthy cluster, which is checked before and after each member is processed. If omitted, the
   * success conditions (`goal`) of all members' plans are checked instead. It is required if the operation changes any
   * member's role. If `check` fails, its message is the only blocker.
   */
  readonly between?: { readonly holds: () => Condition; readonly check?: (snapshot: S) => Message | null };
  /** Lists the blockers that belong to no single turn. */
  readonly blockers?: (snapshot: S) => readonly (Message | null)[];
  /** Returns the parts of the plan that belong to no single turn. Its steps come last. */
  readonly describeWhole?: (snapshot: S, target: string, lookUp?: PlanLookup) => PartialRecoveryPlan;
}

/** Builds a member's turn from its steps, for an engine whose recovery for a single member checks less. */
export function planTurn(
  { member }: { readonly member: string },
  blockers: readonly (Message | null)[],
  buildSteps: () => readonly Step[],
): MemberRollingRestartPlan {
  return {
    member,
    blockers: blockers.filter((blocker) => blocker !== null),
    plan: () => ({ ...emptyRecoveryPlan, steps: buildSteps() }),
  };
}

/**
 * Tags the steps of a rolling operation with the member that they act on. The tags let the operation be stopped between
 * members and resumed later with the remaining members.
 */
function tagStepsWithMember(member: string, steps: readonly Step[]): readonly Step[] {
  return steps.map((step) => ({ ...step, rollingMember: member }));
}

/** Builds the per-member parts of a rolling operation by applying a single-member recovery to each target. */
export function planRollingRestartPerMember<S>(
  one: RecoveryAction<S>,
  snapshot: S,
  targets: readonly { readonly member: string }[],
): readonly MemberRollingRestartPlan[] {
  const general = one.blockers(snapshot);
  const own = new Map(one.targets(snapshot).map(({ target, blockers }) => [target, blockers]));
  return targets.map(({ member }) => ({
    member,
    blockers: [...general, ...(own.get(member) ?? [createMessage("recovery/target-unknown", { target: member })])],
    plan: (lookUp) => one.plan(snapshot, member, undefined, lookUp),
  }));
}

/** Builds the possible transfers of leadership from a recovery to which the safety rules are applied, best first. */
export function planHandovers<S>(switchover: RecoveryAction<S>, snapshot: S): readonly MemberRollingRestartPlan[] {
  const targets = switchover.targets(snapshot).map(({ target }) => ({ member: target }));
  return planRollingRestartPerMember(switchover, snapshot, targets);
}

/**
 * Plans the leader's part of a rolling restart: transfer leadership to another member, then restart. `handovers` lists
 * the possible transfers, and the first one that is not blocked is used.
 */
export function planLeaderHandoverAndRestart(
  member: string,
  handovers: readonly MemberRollingRestartPlan[],
  blockers: readonly Message[],
  buildSteps: (handOver: PlannedSteps) => readonly Step[],
): MemberRollingRestartPlan {
  const chosen = handovers.find((one) => one.blockers.length === 0) ?? handovers[0];
  return {
    member,
    blockers: [...(chosen?.blockers ?? [createMessage("recovery/nobody-takes-over", { member })]), ...blockers],
    plan: (lookUp) => {
      const handOver = chosen?.plan(lookUp) ?? emptyRecoveryPlan;
      return { ...handOver, steps: buildSteps(handOver) };
    },
  };
}

/**
 * Creates a recovery action that processes the members one at a time. The cluster must be healthy before each member is
 * processed, so the run stops if a member fails to come back.
 */
export function createRollingRestartAction<S>({
  turns,
  between,
  blockers,
  describeWhole,
  ...action
}: RollingRestartDefinition<S>): RecoveryAction<S> {
  return {
    baseEffect: "interruption",
    answers: [],
    verifyWithinMs: 120_000,
    targets: () => [{ target: allMembersTarget, blockers: [] }],
    ...action,
    traits: ["rolling-restart", ...(action.traits ?? [])],
    listSyncConditions: () => (between === undefined ? [] : [between.holds()]),
    blockers: (snapshot) => {
      const healthBlocker = between?.check?.(snapshot) ?? null;
      if (healthBlocker !== null) return [healthBlocker];
      const general = (blockers?.(snapshot) ?? []).filter((blocker) => blocker !== null);
      return [...general, ...removeDuplicates(turns(snapshot, allMembersTarget).flatMap((turn) => turn.blockers))];
    },
    plan: (snapshot, target, _options, lookUp) => {
      const plans = turns(snapshot, target).map(({ member, plan }) => ({ member, ...plan(lookUp) }));
      const goal = between === undefined ? removeDuplicates(plans.flatMap((plan) => plan.goal)) : [between.holds()];
      return mergePartialRecoveryPlans(
        // A member's own goal may not hold at the end, after the leader has changed.
        ...plans.map(({ member, steps, ...plan }) => ({
          ...plan,
          steps: tagStepsWithMember(member, addHealthGates(steps, goal)),
          goal: [],
        })),
        { assumptions: goal, goal },
        describeWhole?.(snapshot, target, lookUp) ?? {},
      );
    },
  };
}

function addHealthGates(steps: readonly Step[], healthy: readonly Condition[]): readonly Step[] {
  return steps.map((step, at) => ({
    ...step,
    ...(at === 0 && { preconditions: removeDuplicates([...healthy, ...step.preconditions]) }),
    ...(at === steps.length - 1 && { postconditions: removeDuplicates([...step.postconditions, ...healthy]) }),
  }));
}
