import type { LossComparison } from "../../../contract/model/plan-effects";
import type { FailedComparison, StrandedWrites } from "./safety";

/** Returns a comparison in the form in which plans, runs and incidents store it. */
export function summarizeComparison(
  member: string,
  found: StrandedWrites | FailedComparison,
): Omit<LossComparison, "measuredMs"> {
  if ("problem" in found) {
    const { problem, ...unsent } = found;
    return { member, successor: "", count: null, unit: "transactions", doubts: [problem], ...unsent };
  }
  const { successor, lostCount, unit, doubts, crashDoubt } = found;
  return { member, successor, count: lostCount, unit, doubts: [...doubts], ...(crashDoubt && { crashDoubt }) };
}
