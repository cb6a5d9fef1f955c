// Copying the log that a failed leader never sent to its successor, and how that changes what a failover loses.
import { createMessage, type Message } from "../../../../contract/i18n/message";
import { createWarning, toWarnings, type Warning } from "../../../../contract/model/warning";
import { mayLoseData } from "../../../../contract/logic/plan-risk";
import { isSalvageStep, listEffectsWithoutSalvage, salvagePart } from "../../../../contract/logic/salvage";
import type { PlanEffect } from "../../../../contract/model/plan-effects";
import { mergePartialRecoveryPlans, stateEffect, type PartialRecoveryPlan } from "../../api/plan-parts";
import type { PlannedSteps, Step } from "../../api/recovery";

export type LogSalvage =
  | { readonly obstacle: Message }
  | {
      /** The last step's postconditions must prove that the successor has the log. The rest of the plan must work without them. */
      readonly steps: readonly Step[];
      /** The number of transactions, if it is known. */
      readonly count?: number | undefined;
    };

export interface SalvageFacts {
  readonly leader: string;
  readonly successor: string;
  /** What the failover loses without the salvage. */
  readonly loss: PartialRecoveryPlan;
  readonly salvage: LogSalvage;
}

/** Returns the part of a failover that belongs between the fence and the promotion. It takes the place of `loss`. */
export function planLogSalvage({ leader, successor, loss, salvage }: SalvageFacts): PartialRecoveryPlan {
  if ("obstacle" in salvage) {
    const obstacle = describeObstacle(salvage.obstacle);
    // Without a measured loss, the obstacle is the reason that the loss is not known.
    const isMeasured = (loss.effects ?? []).length > 0;
    return mergePartialRecoveryPlans(
      loss,
      isMeasured ? { warnings: [obstacle] } : stateEffect("unreplicated-writes", obstacle),
    );
  }
  const { count } = salvage;
  const params = { leader, successor, ...(count !== undefined && { count }) };
  const effect: PlanEffect = {
    kind: "change",
    message: createMessage(count === undefined ? "safety/salvage.planned" : "safety/salvage.planned-count", params),
    salvage: { ifDone: createMessage("safety/salvage.done", params), ifFailed: [...(loss.effects ?? [])] },
  };
  return mergePartialRecoveryPlans(
    { steps: salvage.steps.map((step) => ({ ...step, independentPart: salvagePart })), effects: [effect] },
    { ...loss, effects: [], warnings: removeWarningsOf(loss.effects ?? [], loss.warnings ?? []) },
  );
}

/** Takes the salvage out of a plan, and states the loss instead. */
export function withdrawSalvage(plan: PlannedSteps, obstacles: readonly Message[]): PlannedSteps {
  const { effects = [] } = plan;
  return mergePartialRecoveryPlans(
    {
      ...plan,
      steps: plan.steps.filter((step) => !isSalvageStep(step) && step.followsSalvage !== true),
      effects: listEffectsWithoutSalvage(effects),
      warnings: removeWarningsOf(
        effects.filter(({ salvage }) => salvage !== undefined),
        plan.warnings,
      ),
    },
    { warnings: obstacles.map(describeObstacle) },
  );
}

/** Rates a plan by what it loses if its salvage fails. Approving that plan accepts the loss. */
export function expectSalvageFailure(plan: PlannedSteps): PlannedSteps {
  const { effects = [] } = plan;
  const risky = effects.filter(({ salvage }) => mayLoseData({ effects: salvage?.ifFailed }));
  const message = createMessage("safety/salvage.retried");
  return {
    ...plan,
    effects: effects.map((one) => (risky.includes(one) ? { ...one, kind: "possible-loss", message } : one)),
    warnings: [
      ...risky.flatMap((one) => [
        ...toWarnings(["data-lost now"], message),
        ...toWarnings(["data-lost on-failure"], ...listEffectsWithoutSalvage([one]).map((loss) => loss.message)),
      ]),
      ...removeWarningsOf(risky, plan.warnings),
    ],
  };
}

/** Returns true if a run may promote after a failed salvage. `maxLagBytes` is the loss that an automatic failover may cause. */
export function mayContinueWithoutSalvage(effects: readonly PlanEffect[], maxLagBytes = -1): boolean {
  const unapproved = effects
    .filter(({ kind }) => kind === "change")
    .flatMap(({ salvage }) => salvage?.ifFailed ?? [])
    .filter(({ lostBytes = Infinity }) => lostBytes > maxLagBytes);
  return !mayLoseData({ effects: unapproved });
}

function describeObstacle({ code, facts }: Message): Warning {
  return createWarning("safety/salvage.impossible", [], { ...facts, salvageObstacle: code });
}

function removeWarningsOf(effects: readonly PlanEffect[], warnings: readonly Warning[]): readonly Warning[] {
  return warnings.filter(({ code }) => !effects.some(({ message }) => message.code === code));
}
