import { createMessage } from "../../../../../contract/i18n/message";
import type { ObservedMetric } from "../../../../../contract/model/metric";
import type { Reading } from "../../../../remote/probe/probe";
import { extractMetric } from "../../../shared/views/metric-values";

export interface TransactionCounter {
  readonly startedAt: number;
  /** Commits and rollbacks in all databases since the last statistics reset. Null in older recordings. */
  readonly transactionCount: number | null;
}

/** A session adds its transactions to the counter once a second, so a shorter interval may see none of them. */
const minSeconds = 1;

/** Returns the transactions per second between two readings. A restart or a statistics reset leaves it unknown. */
export function measureTransactionRate(
  before: Reading<TransactionCounter> | undefined,
  now: Reading<TransactionCounter>,
): ObservedMetric {
  return extractMetric(now, "per-second", ({ transactionCount, startedAt }) => {
    if (transactionCount === null) return createMessage("probe/not-told");
    const needsTwoReadings = createMessage("probe/needs-two-readings");
    if (before?.kind !== "value" || before.value.startedAt !== startedAt) return needsTwoReadings;
    const countBefore = before.value.transactionCount;
    const seconds = (now.evidence.takenAt - before.evidence.takenAt) / 1_000;
    if (countBefore === null || countBefore > transactionCount || seconds < minSeconds) return needsTwoReadings;
    return (transactionCount - countBefore) / seconds;
  });
}
