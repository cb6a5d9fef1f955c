import { sentence, type Code } from "../../../contract/i18n/message";
import type { Condition } from "../../engine/engine";
import { differenceOf, type Draft, type Drafted } from "./planning";
import type { Performer } from "../ports";
import { RecoveryError } from "../recovery-error";

/** What the person, or who stands in for one, read and typed. */
export interface Confirmed {
  readonly fingerprint: string;
  readonly typed: string;
}

export interface Kept {
  readonly draft: Draft;
  /** Plans again from fresh readings, which must still show what the plan that was read rests on. */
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

/** A node that cannot record a command refuses it: known before the first step, or the cluster would be left between two. */
export async function refuseUnrecorded(performer: Performer, { plan }: Draft): Promise<void> {
  const remembered = new Map(plan.steps.filter(({ isRemembered }) => isRemembered).map((step) => [step.node, step]));
  const reasons = await Promise.all([...remembered.values()].map((step) => performer.whyNoRecord(step)));
  const reason = reasons.find((one) => one !== null);
  if (reason !== undefined) throw new RecoveryError("refused", reason);
}

/** The same plan from fresh readings, or what has changed since it was read. */
export async function freshDraft(kept: Kept): Promise<Draft> {
  const { plan } = kept.draft;
  const fresh = await kept.again(plan.assumptions);
  if ("objections" in fresh)
    throw new RecoveryError("refused", fresh.objections[0] ?? sentence("recovery/nothing-to-do"));
  const difference = differenceOf(plan, fresh.draft.plan);
  if (difference !== null) throw new RecoveryError("refused", difference);
  return fresh.draft;
}
