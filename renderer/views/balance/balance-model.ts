import { findCell } from "../../../contract/logic/build-topology";
import type { Assessment } from "../../../contract/model/assessment";
import type { ClusterLoadDistribution, BalancePlan, RunningTransferProgress } from "../../../contract/model/balance";
import {
  computeImbalanceThresholds,
  findImbalancedMembers,
  predictMemberLoadAfterRebalance,
  getNumericMetricValue,
} from "../../../contract/logic/balance-limits";
import type { ConsistencyDetailsTable } from "../../../contract/model/consistency";
import type { ObservedMetric } from "../../../contract/model/metric";
import { compareSeverity } from "../../../contract/logic/level";
import { getBalanceHealthLevel } from "../../../contract/logic/verdicts";
import type { TraitTable } from "../../../contract/model/traits";

export interface BalanceBar {
  readonly member: string;
  readonly group: string | null;
  readonly amount: ObservedMetric;
  /** Null if the value could not be read. */
  readonly value: number | null;
  readonly after: number | null;
  readonly isOutside: boolean;
}

/**
 * The maximum number of bars in the balance chart. With more servers the bars would be too thin, so a histogram is
 * shown instead.
 */
export const maxBalanceBars = 60;

/** Builds the bars of the balance chart: one per server that the metric applies to, sorted by rack and name. */
export function buildBalanceBars(balance: ClusterLoadDistribution): readonly BalanceBar[] {
  const { above, below } = findImbalancedMembers(balance);
  const outside = new Set([...above, ...below]);
  const predicted = predictMemberLoadAfterRebalance(balance);
  const hasGroups = new Set(balance.shares.flatMap(({ group }) => group ?? [])).size > 1;
  return balance.shares
    .filter(({ amount }) => amount.state !== "none")
    .map(({ member, amount, group }) => ({
      member,
      group: hasGroups ? (group ?? null) : null,
      amount,
      value: getNumericMetricValue(amount),
      after: predicted.get(member) ?? null,
      isOutside: outside.has(member),
    }))
    .sort(
      (one, other) =>
        nameOrder.compare(one.group ?? "\uffff", other.group ?? "\uffff") ||
        nameOrder.compare(one.member, other.member),
    );
}

const nameOrder = new Intl.Collator("en", { numeric: true });

export interface QueueUsage {
  readonly queue: string;
  readonly usedBytes: number;
  readonly guaranteedBytes: number;
  /** Above 1 if the queue has borrowed capacity from other queues. */
  readonly share: number;
}

/** Lists the YARN queues that have a guaranteed capacity, ordered by the share of it that they use. */
export function listQueueUsage(traits: TraitTable | undefined, table: ConsistencyDetailsTable): readonly QueueUsage[] {
  return table.rows
    .flatMap((row) => {
      const usedBytes = getNumericMetricValue(findCell(traits, table, row, "queue-used") ?? undefined);
      const guaranteedBytes = getNumericMetricValue(findCell(traits, table, row, "queue-share") ?? undefined);
      if (usedBytes === null || guaranteedBytes === null || guaranteedBytes === 0) return [];
      return [{ queue: row.subject, usedBytes, guaranteedBytes, share: usedBytes / guaranteedBytes }];
    })
    .sort((one, other) => other.share - one.share);
}

/** Sorts the bars: servers without data first, then the others by their distance from the mean. */
export function sortBarsByDeviation(
  balance: ClusterLoadDistribution,
  bars: readonly BalanceBar[],
): readonly BalanceBar[] {
  const mean = computeImbalanceThresholds(balance)?.mean ?? 0;
  const distance = ({ value }: BalanceBar): number => (value === null ? Number.MAX_VALUE : Math.abs(value - mean));
  return bars.toSorted((one, other) => distance(other) - distance(one));
}

/**
 * Picks the balance metric that the Balance tab shows first. Prefers the most severely imbalanced metric, then one that
 * has a limit, then one with a value above zero, then any that has values.
 */
export function pickDefaultBalanceMetric(
  balances: readonly ClusterLoadDistribution[],
): ClusterLoadDistribution | undefined {
  const skewed = balances.filter(({ verdict }) => verdict === "skewed");
  return (
    skewed.sort((one, other) =>
      compareSeverity(getBalanceHealthLevel(one) ?? "ok", getBalanceHealthLevel(other) ?? "ok"),
    )[0] ??
    balances.find(({ verdict }) => verdict !== "no-goal") ??
    balances.find(({ shares }) => shares.some(({ amount }) => (getNumericMetricValue(amount) ?? 0) > 0)) ??
    balances.find(({ shares }) => shares.some(({ amount }) => amount.state === "known")) ??
    balances[0]
  );
}

export interface HistogramBin {
  readonly from: number;
  readonly inside: number;
  readonly outside: number;
}

/**
 * Builds a histogram by counting the servers whose value falls in each of `count` equal-width bins from zero to `top`.
 */
export function buildHistogramBins(bars: readonly BalanceBar[], top: number, count: number): readonly HistogramBin[] {
  const bins = Array.from({ length: count }, (_, at) => ({ from: (at * top) / count, inside: 0, outside: 0 }));
  for (const { value, isOutside } of bars) {
    const bin = value === null ? undefined : bins[Math.min(count - 1, Math.floor((value / top) * count))];
    if (bin !== undefined) bin[isOutside ? "outside" : "inside"] += 1;
  }
  return bins;
}

/**
 * Estimates the minimum duration of a rebalance from the server that sends or receives the most bytes. Returns null if
 * the size of any move is unknown.
 */
export function estimateRebalanceDurationMs({ moves }: BalancePlan, bytesPerSecond: number): number | null {
  const transferred = new Map<string, number>();
  for (const { from, to, bytes } of moves) {
    const size = getNumericMetricValue(bytes);
    if (size === null) return null;
    for (const key of [`from ${from}`, `to ${to}`]) transferred.set(key, (transferred.get(key) ?? 0) + size);
  }
  return 1_000 * Math.max(1, Math.ceil(Math.max(0, ...transferred.values()) / bytesPerSecond));
}

/** Returns the fraction of a data transfer that has completed, from 0 to 1, or null if its progress is unknown. */
export function computeTransferProgress({ leftBytes, totalBytes, first }: RunningTransferProgress): number | null {
  const capacityBytes = totalBytes ?? first?.leftBytes ?? 0;
  return leftBytes === null || capacityBytes === 0 ? null : Math.max(0, 1 - leftBytes / capacityBytes);
}

/** Returns the total bytes that a rebalancing plan moves, or null if the size of any move is unknown. */
export function sumBytesToMove({ moves }: BalancePlan): number | null {
  const sizes = moves.map(({ bytes }) => getNumericMetricValue(bytes));
  return sizes.includes(null) ? null : sizes.reduce<number>((sum, size) => sum + (size ?? 0), 0);
}

/**
 * Finds the most complete estimate of how much data a rebalancing action moves. Each balance metric makes its own
 * estimate and some are partial; for example, the Kafka leader metric omits follower replicas. The estimate with the
 * most bytes is returned.
 */
export function findLargestRebalancePlan(plan: BalancePlan, balances: readonly ClusterLoadDistribution[]): BalancePlan {
  return balances
    .flatMap((one) => (one.plan?.action === plan.action && one.plan.target === plan.target ? [one.plan] : []))
    .reduce(
      (largest, one) => ((sumBytesToMove(one) ?? 0) > (sumBytesToMove(largest) ?? Infinity) ? one : largest),
      plan,
    );
}

/** Removes the trailing directories that all paths share, so that `/data/1/hdfs` and `/data/2/hdfs` fit narrow columns. */
export function shortenPaths(paths: readonly string[]): readonly string[] {
  const ends = new Set(paths.map((path) => path.slice(path.lastIndexOf("/"))));
  const canShorten = paths.length > 1 && ends.size === 1 && paths.every((path) => path.lastIndexOf("/") > 0);
  return canShorten ? shortenPaths(paths.map((path) => path.slice(0, path.lastIndexOf("/")))) : paths;
}

/** Finds the server that a bar stands for, also that of a directory such as `k1:/data/1`. A rack has none. */
export function findBarServer({ members }: Pick<Assessment, "members">, name: string): string | undefined {
  return members.find(({ member }) => member === name || name.startsWith(`${member}:/`))?.member;
}
