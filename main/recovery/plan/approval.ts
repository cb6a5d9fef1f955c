import { sentence, type Code } from "../../../contract/i18n/message";
import type { Condition } from "../../engine/engine";
import { differenceOf, type Draft, type Drafted } from "./planning";
import type { Performer } from "../ports";
import { RecoveryError } from "../recovery-error";

/**
 * The fingerprint of the plan that was reviewed and the confirmation text, supplied by the user or by automatic
 * recovery.
 */
export interface Confirmed {
  readonly fingerprint: string;
  readonly typed: string;
}

export interface Kept {
  readonly draft: Draft;
  /** Plans again from fresh readings. The assumptions of the reviewed plan must still be true. */
  readonly again: (restsOn: readonly Condition[]) => Promise<Drafted>;
}

export function refuseUnconfirmed({ plan }: Draft, { fingerprint, typed }: Confirmed, nowMs: number): void {
  const refuse = (code: Code): never => {
    throw new RecoveryError("refused", sentence(code));
  };
  if (plan.fingerprint !== fingerprint) refuse("recovery/not-this-plan");
  if (nowMs > plan.expiresAt || nowMs < plan.madeAt) refuse("recovery/plan-expired");
  if (plan.confirmation.kind === "type" && typed !== plan.confirmation.text) refuse("recovery/not-confirmed");
}

/**
 * Throws if a node cannot record commands, because that node would refuse to run them. This is checked before the first
 * step, so that the run does not stop halfway.
 */
export async function refuseUnrecorded(performer: Performer, { plan }: Draft): Promise<void> {
  const remembered = new Map(plan.steps.filter(({ isRemembered }) => isRemembered).map((step) => [step.node, step]));
  const reasons = await Promise.all([...remembered.values()].map((step) => performer.whyNoRecord(step)));
  const reason = reasons.find((one) => one !== null);
  if (reason !== undefined) throw new RecoveryError("refused", reason);
}

/**
 * Rebuilds the plan from fresh readings. Throws RecoveryError, describing the difference, if it no longer matches the
 * reviewed plan.
 */
export async function freshDraft(kept: Kept): Promise<Draft> {
  const { plan } = kept.draft;
  const fresh = await kept.again(plan.assumptions);
  if ("objections" in fresh)
    throw new RecoveryError("refused", fresh.objections[0] ?? sentence("recovery/nothing-to-do"));
  const difference = differenceOf(plan, fresh.draft.plan);
  if (difference !== null) throw new RecoveryError("refused", difference);
  return fresh.draft;
}
