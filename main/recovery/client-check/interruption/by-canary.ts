// Measures the interruption of a run by the canary's writes, which come five times as often meanwhile.
import type { WritePause } from "../../../../contract/model/client-check";
import type { Interruption } from "../../../../contract/model/leader-change";
import type { Canary, HurriedWrites } from "../canary/run";
import { uniteIntervals } from "../../../../contract/logic/history/intervals";

/** Ends the measurement. Returns null if the canary did not cover the whole run. */
export type CanaryMeasurement = () => Promise<Interruption | null>;

/** A write that is a little late has not been interrupted. */
const minGapIntervals = 3;

export async function startMeasuring(canary: Canary): Promise<CanaryMeasurement> {
  const finish = canary.hurry();
  await canary.tryNow();
  const before = canary.getStatus();
  return async () => {
    await canary.tryNow();
    const { state, address, pauses } = canary.getStatus();
    const writes = finish();
    if (before.state !== "writing" || state !== "writing") return null;
    if (!writes.hasDoubt) return sumGaps(writes, address);
    const isNew = ({ fromMs }: WritePause): boolean => !before.pauses.some((one) => one.fromMs === fromMs);
    return sumPauses(pauses.filter(isNew), address);
  };
}

/** Some gaps are in doubt, but a recorded pause is not. The servers' reports would miss it if commits only waited. */
function sumPauses(pauses: readonly WritePause[], clientAddress: string | null): Interruption | null {
  if (pauses.length === 0) return null;
  const united = uniteIntervals(pauses.map(({ fromMs, untilMs }) => ({ fromMs, untilMs, end: "over" })));
  const durationMs = united.reduce((sum, { fromMs, untilMs }) => sum + untilMs - fromMs, 0);
  return { state: "measured", durationMs, isBelowResolution: false, clientAddress, isByCanary: true };
}

export function sumGaps({ acknowledgedAtMs, intervalMs }: HurriedWrites, clientAddress: string | null): Interruption {
  const gaps = acknowledgedAtMs.flatMap((times) =>
    times.slice(1).map((untilMs, at) => ({ fromMs: times[at] ?? untilMs, untilMs, end: "over" as const })),
  );
  const long = uniteIntervals(gaps.filter(({ fromMs, untilMs }) => untilMs - fromMs >= minGapIntervals * intervalMs));
  const durationMs =
    long.length === 0
      ? gaps.reduce((longest, { fromMs, untilMs }) => Math.max(longest, untilMs - fromMs), intervalMs)
      : long.reduce((sum, { fromMs, untilMs }) => sum + untilMs - fromMs - intervalMs, 0);
  return { state: "measured", durationMs, isBelowResolution: long.length === 0, clientAddress, isByCanary: true };
}
