import type { EvidenceId, ObservedMetric, MetricUnit } from "../../../../contract/model/metric";
import { type Message, createMessage } from "../../../../contract/i18n/message";
import type { Reading } from "../../../remote/probe/probe";

export type MetricScalarValue = string | number | boolean;

/**
 * Marks a metric that does not apply to a member even though its probe succeeded, such as replication lag on a primary.
 */
export interface NotApplicable {
  readonly none: Message;
}

/** A value, or why there is none. Null and undefined mean that the server did not report it. */
export type Selected = MetricScalarValue | Message | NotApplicable | null | undefined;

/** Selects a metric from a reading. If the reading failed, the metric is missing for the same reason. */
export function extractMetric<T>(
  reading: Reading<T>,
  unit: MetricUnit,
  select: (value: T) => Selected,
): ObservedMetric {
  return toMetric(reading.kind === "value" ? select(reading.value) : reading.reason, unit, reading.evidence.id);
}

export function toMetric(selected: Selected, unit: MetricUnit, evidence: EvidenceId): ObservedMetric {
  if (selected == null) return createMissingMetric(createMessage("probe/not-told"), evidence);
  if (typeof selected !== "object") return createMetricWithValue(selected, unit, evidence);
  if ("none" in selected) return createNotApplicableMetric(selected.none, evidence);
  return createMissingMetric(selected, evidence);
}

export function notApplicable(...reason: Parameters<typeof createMessage>): NotApplicable {
  return { none: createMessage(...reason) };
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
