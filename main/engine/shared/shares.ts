import type { Balance, BalancePlan } from "../../../contract/model/balance";
import type { Figure, Unit } from "../../../contract/model/figure";
import { sentence } from "../../../contract/i18n/message";
import { known, missing, none, numberOf } from "./figure-of";

interface Goal {
  /** The largest allowed ratio of the largest share to the mean; null if there is no limit. */
  readonly tolerance: number | null;
  readonly plan?: BalancePlan | null;
}

/** Evaluates how evenly a resource is distributed among members. Without a tolerance, the result is informational. */
export function shareOut<M extends { readonly member: string }>(
  measure: string,
  unit: Unit,
  members: readonly M[],
  amountOf: (member: M) => Figure,
  { tolerance, plan = null }: Goal = { tolerance: null },
): Balance {
  const shares = members.map((one) => ({ member: one.member, amount: amountOf(one) }));
  const skew = skewOf(shares.map(({ amount }) => amount));
  const ratio = numberOf(skew);
  const verdict =
    tolerance === null
      ? "no-goal"
      : skew.state === "missing"
        ? "unknown"
        : (ratio ?? 0) > tolerance
          ? "skewed"
          : "balanced";
  return { measure, unit, goal: tolerance === null ? "shown" : "better", tolerance, shares, skew, verdict, plan };
}

/**
 * Returns the ratio of the largest share to the mean. If any share is missing, the skew is missing, because that share
 * could be the largest. If the total is zero, the skew does not apply.
 */
export function skewOf(amounts: readonly Figure[]): Figure {
  const gap = amounts.find((amount) => amount.state === "missing");
  if (gap !== undefined) return missing(sentence("assess/share-missing"), gap.evidence);
  const first = amounts.find((amount) => amount.state === "known");
  if (first === undefined) return missing(sentence("assess/nothing-to-share"), null);
  const numbers = amounts.map(numberOf).filter((number) => number !== null);
  const sum = numbers.reduce((total, number) => total + number, 0);
  if (sum === 0) return none(sentence("assess/nothing-to-share"), first.evidence);
  return known((Math.max(...numbers) * numbers.length) / sum, "count", first.evidence);
}
