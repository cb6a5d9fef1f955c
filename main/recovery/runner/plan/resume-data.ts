import type { RunStep } from "../../../../contract/model/recovery";
import type { Step } from "../../../engines/api/recovery";

/**
 * A run that is interrupted before its promotion is rolled back or planned anew. Afterwards no recovery would plan the
 * remaining steps again, so their commands are stored.
 */
export function listResumeData(
  steps: readonly Step[],
): readonly Pick<RunStep, "promotes" | "effect" | "pausesWrites">[] {
  const promotionIndex = steps.findIndex(({ promotes }) => promotes !== undefined);
  return steps.map(({ promotes, effect, rollingMember, withinMs, pausesWrites }, index) => {
    const pause = pausesWrites && { pausesWrites };
    if (promotes !== undefined) return { promotes, ...pause };
    const isSelfContained =
      (effect.readResult ?? effect.operation ?? effect.usesUniqueId ?? rollingMember ?? withinMs) === undefined;
    return promotionIndex >= 0 && index > promotionIndex && isSelfContained ? { effect } : { ...pause };
  });
}
