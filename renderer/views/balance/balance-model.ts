import type { Balance } from "../../../contract/model/balance";
import { computeLimits, findOutliers, predictShares, readNumber } from "../../../contract/logic/balance-limits";
import type { ObservedMetric } from "../../../contract/model/metric";
import { compareSeverity } from "../../../contract/logic/level";
import { rateBalance } from "../../../contract/logic/verdicts";

export interface ShareBar {
  readonly member: string;
  readonly group: string | null;
  readonly amount: ObservedMetric;
  /** Null if the value could not be read. */
  readonly value: number | null;
  readonly after: number | null;
  readonly isOutside: boolean;
}

/** Above this number, the bars would be too thin, so a histogram is shown instead. */
export const maxBars = 60;

/** Builds one bar for each member to which the measure applies, grouped by rack. */
export function listBars(balance: Balance): readonly ShareBar[] {
  const { above, below } = findOutliers(balance);
  const outside = new Set([...above, ...below]);
  const predicted = predictShares(balance);
  const hasGroups = new Set(balance.shares.flatMap(({ group }) => group ?? [])).size > 1;
  return balance.shares
    .filter(({ amount }) => amount.state !== "none")
    .map(({ member, amount, group }) => ({
      member,
      group: hasGroups ? (group ?? null) : null,
      amount,
      value: readNumber(amount),
      after: predicted.get(member) ?? null,
      isOutside: outside.has(member),
    }))
    .sort((one, other) => (one.group ?? "\uffff").localeCompare(other.group ?? "\uffff", "en", { numeric: true }));
}

/** Sorts members without data first, then the others by distance from the mean. */
export function rankBars(balance: Balance, bars: readonly ShareBar[]): readonly ShareBar[] {
  const mean = computeLimits(balance)?.mean ?? 0;
  const distance = ({ value }: ShareBar): number => (value === null ? Number.MAX_VALUE : Math.abs(value - mean));
  return bars.toSorted((one, other) => distance(other) - distance(one));
}

/** Picks the measure to show first: the most skewed one, else one with a limit, else one that has values. */
export function pickMeasure(balances: readonly Balance[]): Balance | undefined {
  const skewed = balances.filter(({ verdict }) => verdict === "skewed");
  return (
    skewed.sort((one, other) => compareSeverity(rateBalance(one) ?? "ok", rateBalance(other) ?? "ok"))[0] ??
    balances.find(({ verdict }) => verdict !== "no-goal") ??
    balances.find(({ shares }) => shares.some(({ amount }) => amount.state === "known")) ??
    balances[0]
  );
}

export interface HistogramBin {
  readonly from: number;
  readonly inside: number;
  readonly outside: number;
}

/** Counts the members in each of `count` equal-width bins from zero to `top`. */
export function countBins(bars: readonly ShareBar[], top: number, count: number): readonly HistogramBin[] {
  const bins = Array.from({ length: count }, (_, at) => ({ from: (at * top) / count, inside: 0, outside: 0 }));
  for (const { value, isOutside } of bars) {
    const bin = value === null ? undefined : bins[Math.min(count - 1, Math.floor((value / top) * count))];
    if (bin !== undefined) bin[isOutside ? "outside" : "inside"] += 1;
  }
  return bins;
}
