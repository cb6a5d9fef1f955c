import type { Reading } from "../../../remote/probe/probe";
import type { ProcessRunningState } from "../process/process-liveness";

/** Returns a cached value only if the running process reported it, because a restart may have changed the value. */
export function getValueReadSinceStart<T>(
  reading: Reading<T> | undefined,
  liveness: Reading<ProcessRunningState>,
): T | null {
  if (reading?.kind !== "value" || liveness.kind !== "value" || liveness.value.kind !== "running") return null;
  const { ageMs } = liveness.value;
  return ageMs !== null && liveness.evidence.takenAt - reading.evidence.takenAt < ageMs ? reading.value : null;
}
