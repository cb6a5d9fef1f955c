import { hasRecoveryTrait } from "../../../../contract/logic/traits";
import type { Plan } from "../../../../contract/model/recovery";
import type { PlannedSteps } from "../../../engines/api/recovery";
import type { OffClaim } from "../../../fleet/inventory/signs-of-life";

/** What the operator says of some hosts. */
/** Says which hosts a plan takes to be off on the operator's word. A host that it powers off itself is tried after that step. */
export function describeOffClaim(
  recovery: Pick<Plan, "action" | "traits">,
  { steps, effects = [], deferredFences = [] }: Pick<PlannedSteps, "steps" | "effects" | "deferredFences">,
): OffClaim {
  const poweredOff = steps.flatMap(({ effect }) => effect.powersOff?.node ?? []);
  const attested = [...effects.flatMap(({ unlessOff }) => unlessOff ?? []), ...deferredFences.map(({ node }) => node)];
  return {
    nodes: [...new Set(attested)].filter((node) => !poweredOff.includes(node)),
    givesUpData: hasRecoveryTrait(recovery, "rebuilds-from-backup"),
  };
}
