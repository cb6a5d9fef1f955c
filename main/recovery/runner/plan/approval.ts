import { createMessage, type MessageCode } from "../../../../contract/i18n/message";
import type { Condition } from "../../../engines/api/recovery";
import { describePlanChange } from "./fingerprint";
import type { PlanDraft, PlanDraftResult } from "./planning";
import type { RecoveryStepExecutor } from "../ports";
import { RecoveryError } from "../recovery-error";

/** The input that approves a recovery plan: the fingerprint of the reviewed plan and the typed confirmation text. */
export interface PlanConfirmation {
  readonly fingerprint: string;
  readonly typed: string;
}

export interface PendingPlan {
  readonly draft: PlanDraft;
  /**
   * Polls the cluster again and rebuilds the recovery plan. `assumptions` lists the assumptions of the plan that the
   * operator reviewed, which must still be true.
   */
  readonly again: (assumptions: readonly Condition[]) => Promise<PlanDraftResult>;
}

export function assertPlanConfirmed(
  { plan }: PlanDraft,
  { fingerprint, typed }: PlanConfirmation,
  nowMs: number,
): void {
  const refuse = (code: MessageCode): never => {
    throw new RecoveryError("refused", createMessage(code));
  };
  if (plan.fingerprint !== fingerprint) refuse("recovery/not-this-plan");
  if (nowMs > plan.expiresAt || nowMs < plan.madeAt) refuse("recovery/plan-expired");
  if (plan.confirmation.kind === "type" && typed !== plan.confirmation.text) refuse("recovery/not-confirmed");
}

/**
 * Throws RecoveryError if a host in the plan cannot write the files that track each recovery command, because that host
 * would refuse the commands. Checking before the first step avoids stopping halfway.
 */
export async function assertCommandRecordsWritable(
  performer: RecoveryStepExecutor,
  { plan }: PlanDraft,
): Promise<void> {
  const recordedSteps = new Map(plan.steps.filter(({ isRemembered }) => isRemembered).map((step) => [step.node, step]));
  const reasons = await Promise.all([...recordedSteps.values()].map((step) => performer.whyNoRecord(step)));
  const reason = reasons.find((one) => one !== null);
  if (reason !== undefined) throw new RecoveryError("refused", reason);
}

/**
 * Polls the cluster again and rebuilds the plan. If the result differs from the plan that the operator reviewed, throws
 * a RecoveryError that describes the difference.
 */
export async function revalidatePlan(pending: PendingPlan): Promise<PlanDraft> {
  const { plan } = pending.draft;
  const fresh = await pending.again(plan.assumptions);
  if ("objections" in fresh)
    throw new RecoveryError("refused", fresh.objections[0] ?? createMessage("recovery/nothing-to-do"));
  const difference = describePlanChange(plan, fresh.draft.plan);
  if (difference !== null) throw new RecoveryError("refused", difference);
  return fresh.draft;
}
