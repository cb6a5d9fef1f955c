import { createMessage, type Message } from "../../../../contract/i18n/message";
import type { RecoveryOptionValues } from "../../../../contract/model/recovery";
import { mergePartialRecoveryPlans, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlanLookup, RecoveryAction, RecoveryTarget } from "../../api/recovery";

export interface MemberActionDefinition<S, M> extends Omit<RecoveryAction<S>, "targets" | "plan" | "blockers"> {
  /** Lists what blocks the recovery for every member. */
  readonly blockers?: (snapshot: S, options?: RecoveryOptionValues) => readonly (Message | null)[];
  /** Lists the members that the recovery can act on, best first. */
  readonly listMembers: (snapshot: S) => readonly M[];
  readonly listMemberBlockers?: (snapshot: S, member: M) => readonly (Message | null)[];
  readonly describeTarget?: (snapshot: S, member: M) => Omit<RecoveryTarget, "target" | "blockers">;
  readonly plan: (snapshot: S, member: M, options?: RecoveryOptionValues, lookUp?: PlanLookup) => PartialRecoveryPlan;
}

/** Defines a recovery whose targets are members. `plan` receives the member instead of its name. */
export function defineMemberAction<S, M extends { readonly member: string }>({
  listMembers,
  listMemberBlockers,
  describeTarget,
  plan,
  blockers = () => [],
  ...action
}: MemberActionDefinition<S, M>): RecoveryAction<S> {
  return {
    ...action,
    blockers: (snapshot, options) => blockers(snapshot, options).filter((blocker) => blocker !== null),
    targets: (snapshot) =>
      listMembers(snapshot).map((member) => ({
        target: member.member,
        blockers: (listMemberBlockers?.(snapshot, member) ?? []).filter((blocker) => blocker !== null),
        ...describeTarget?.(snapshot, member),
      })),
    plan: (snapshot, target, options, lookUp) => {
      const member = listMembers(snapshot).find((one) => one.member === target);
      return mergePartialRecoveryPlans(
        member === undefined
          ? { blockers: [createMessage("recovery/target-unknown", { target })] }
          : plan(snapshot, member, options, lookUp),
      );
    },
  };
}
