// The two plans that switch a canary on and off. An engine supplies their steps.
import { createMessage } from "../../../contract/i18n/message";
import { mergePartialRecoveryPlans } from "../../engine/api/plan-parts";
import type { ComposedRecovery } from "../../recovery/plan/composed";

function compose(action: string, trait: "installs-canary" | "removes-canary"): ComposedRecovery {
  return {
    action,
    traits: [trait],
    baseEffect: "change",
    plan: ({ canary }, snapshot, lookUp = () => null) => {
      if (canary === undefined) return mergePartialRecoveryPlans({ blockers: [createMessage("access/canary.none")] });
      const isInstalling = trait === "installs-canary";
      return mergePartialRecoveryPlans(
        isInstalling ? canary.planInstallation(snapshot, lookUp) : canary.planRemoval(snapshot, lookUp),
      );
    },
  };
}

export const canaryInstallation = compose("access/install-canary", "installs-canary");
export const canaryRemoval = compose("access/remove-canary", "removes-canary");
