import { computeImbalanceThresholds } from "../../../../contract/logic/balance-limits";
import type { ClusterLoadDistribution, BalancePlan } from "../../../../contract/model/balance";
import type { ObservedMetric, MetricUnit } from "../../../../contract/model/metric";
import { createMessage } from "../../../../contract/i18n/message";
import { measure, type Metric } from "./metric-table";
import {
  createMetricWithValue,
  createMissingMetric,
  createNotApplicableMetric,
  getMetricNumber,
} from "./metric-values";

interface BalanceGoal {
  /**
   * How uneven the distribution may be: the maximum ratio of the most loaded member's amount to the mean of all
   * members. Null if there is no limit.
   */
  readonly tolerance: number | null;
  readonly plan?: BalancePlan | null;
}

/**
 * Evaluates how evenly a resource is distributed among members. If `tolerance` is null, the distribution is only
 * displayed and never flagged as unbalanced.
 */
export function computeDistributionAcrossMembers<M extends { readonly member: string }>(
  title: string,
  unit: MetricUnit,
  members: readonly M[],
  getAmount: (member: M) => ObservedMetric,
  { tolerance, plan = null }: BalanceGoal = { tolerance: null },
): ClusterLoadDistribution {
  const shares = members.map((one) => ({ member: one.member, amount: getAmount(one) }));
  const skew = computeSkew(shares.map(({ amount }) => amount));
  const ratio = getMetricNumber(skew);
  const low = computeImbalanceThresholds({ shares, tolerance, unit })?.low ?? 0;
  const hasLightMember = shares.some(({ amount }) => (getMetricNumber(amount) ?? low) < low);
  const verdict =
    tolerance === null
      ? "no-goal"
      : skew.state === "missing"
        ? "unknown"
        : (ratio ?? 0) > tolerance || hasLightMember
          ? "skewed"
          : "balanced";
  const goal = tolerance === null ? "shown" : "better";
  return { measure: title, unit, goal, tolerance, shares, skew, verdict, plan };
}

/** Compares the members by one row of their table of metrics. */
export function distributeMetric<M extends { readonly member: string }, S>(
  title: string,
  metric: Metric<M, S>,
  members: readonly M[],
  snapshot: S,
  goal?: BalanceGoal,
): ClusterLoadDistribution {
  const getAmount = (member: M): ObservedMetric => measure(metric, member, snapshot);
  return computeDistributionAcrossMembers(title, metric.unit, members, getAmount, goal);
}

/**
 * Returns the ratio of the largest amount to the mean. The result is missing if any amount is missing, and not
 * applicable if the total is zero.
 */
export function computeSkew(amounts: readonly ObservedMetric[]): ObservedMetric {
  const gap = amounts.find((amount) => amount.state === "missing");
  if (gap !== undefined) return createMissingMetric(createMessage("assess/share-missing"), gap.evidence);
  const first = amounts.find((amount) => amount.state === "known");
  if (first === undefined) return createMissingMetric(createMessage("assess/nothing-to-share"), null);
  const numbers = amounts.map(getMetricNumber).filter((number) => number !== null);
  const sum = numbers.reduce((total, number) => total + number, 0);
  if (sum === 0) return createNotApplicableMetric(createMessage("assess/nothing-to-share"), first.evidence);
  return createMetricWithValue((Math.max(...numbers) * numbers.length) / sum, "count", first.evidence);
}
