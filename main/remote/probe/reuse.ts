// Decides which readings a routine poll may keep. See `Probe.reuse`.
import type { Message } from "../../../contract/i18n/message";
import { isTimeoutMessage, type Probe, type Probes, type Reading, type Readings } from "./probe";

/** Returns true if the earlier reading is young enough to be reused, and the other readings show no sign of a change. */
export function isReusable(
  { reuse }: Probe<unknown>,
  earlier: Reading<unknown> | undefined,
  nowMs: number,
  others: Readings<Probes>,
  othersBefore: Readings<Probes>,
): boolean {
  if (reuse === undefined || earlier?.kind !== "value") return false;
  // A negative age means that this computer's clock was set back.
  const ageMs = nowMs - earlier.evidence.takenAt;
  return ageMs >= 0 && ageMs < reuse.forMs && reuse.isUnchanged(earlier, others, othersBefore);
}

/** Returns the timeout of an earlier request to the same service. Asking it again would delay the poll by as much. */
export function findServiceTimeout(probe: Probe<unknown>, probes: Probes, others: Readings<Probes>): Message | null {
  for (const [name, reading] of Object.entries(others)) {
    const isSameService = probes[name]?.ask.kind === probe.ask.kind;
    if (isSameService && reading.kind === "failed" && isTimeoutMessage(reading.reason)) return reading.reason;
  }
  return null;
}

/** Returns true if this poll has received a value from the same service. */
export function hasServiceAnswered(
  probe: Probe<unknown>,
  probes: Probes,
  others: Readings<Probes>,
  othersBefore: Readings<Probes>,
): boolean {
  return Object.entries(others).some(
    ([name, reading]) =>
      probes[name]?.ask.kind === probe.ask.kind && reading.kind === "value" && reading !== othersBefore[name],
  );
}
