import type { EvidenceId, Figure, Unit } from "../../../contract/model/figure";
import type { Sentence } from "../../../contract/i18n/message";
import type { Reading } from "../../probe/probe";

export type Shown = string | number | boolean;

/** Marks a value that does not apply although the reading succeeded, such as the replication lag of a primary. */
export interface NothingOfTheKind {
  readonly none: Sentence;
}

/**
 * Extracts a metric from a reading. A failed reading gives a missing metric with the same reason. `pick` can return a
 * message to explain a missing value, or the result of `nothing` if the value does not apply.
 */
export function figureOf<T>(
  reading: Reading<T>,
  unit: Unit,
  pick: (value: T) => Shown | Sentence | NothingOfTheKind,
): Figure {
  const { id } = reading.evidence;
  if (reading.kind !== "value") return missing(reading.reason, id);
  const picked = pick(reading.value);
  if (typeof picked !== "object") return known(picked, unit, id);
  return "none" in picked ? { state: "none", reason: picked.none, evidence: id } : missing(picked, id);
}

export function nothing(reason: Sentence): NothingOfTheKind {
  return { none: reason };
}

export function known(value: Shown, unit: Unit, evidence: EvidenceId): Figure {
  return { state: "known", value, unit, evidence };
}

export function missing(reason: Sentence, evidence: EvidenceId | null): Figure {
  return { state: "missing", reason, evidence };
}

/** Creates a metric for a value that does not apply. */
export function none(reason: Sentence, evidence: EvidenceId): Figure {
  return { state: "none", reason, evidence };
}

/**
 * Returns a metric's numeric value, or null. Use it for calculations only, because it drops the reason for a missing
 * value.
 */
export function numberOf(figure: Figure): number | null {
  return figure.state === "known" && typeof figure.value === "number" ? figure.value : null;
}
