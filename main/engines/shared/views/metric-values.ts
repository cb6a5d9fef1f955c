import type { EvidenceId, ObservedMetric, MetricUnit } from "../../../../contract/model/metric";
import type { Message } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";

export type MetricScalarValue = string | number | boolean;

/**
 * Marks a metric that does not apply to a member even though its probe succeeded, such as replication lag on a primary.
 */
export interface NotApplicable {
  readonly none: Message;
}

/**
 * Extracts a metric from a probe result by calling `pick`. If the probe failed, the metric is marked as missing, with
 * the failure as the reason. Instead of a value, `pick` can return a message that explains why there is none, or the
 * result of `createNotApplicableValue`.
 */
export function extractMetric<T>(
  reading: Reading<T>,
  unit: MetricUnit,
  pick: (value: T) => MetricScalarValue | Message | NotApplicable,
): ObservedMetric {
  const { id } = reading.evidence;
  if (reading.kind !== "value") return createMissingMetric(reading.reason, id);
  const picked = pick(reading.value);
  if (typeof picked !== "object") return createMetricWithValue(picked, unit, id);
  return "none" in picked ? { state: "none", reason: picked.none, evidence: id } : createMissingMetric(picked, id);
}

export function createNotApplicableValue(reason: Message): NotApplicable {
  return { none: reason };
}

export function createMetricWithValue(
  value: MetricScalarValue,
  unit: MetricUnit,
  evidence: EvidenceId,
): ObservedMetric {
  return { state: "known", value, unit, evidence };
}

export function createMissingMetric(reason: Message, evidence: EvidenceId | null): ObservedMetric {
  return { state: "missing", reason, evidence };
}

/** Creates a metric for a value that does not apply. */
export function createNotApplicableMetric(reason: Message, evidence: EvidenceId): ObservedMetric {
  return { state: "none", reason, evidence };
}

/**
 * Returns a metric's numeric value, or null. Use it for calculations only, because it drops the reason for a missing
 * value.
 */
export function getMetricNumber(metric: ObservedMetric): number | null {
  return metric.state === "known" && typeof metric.value === "number" ? metric.value : null;
}
