import type { AutoRecoveryRecord } from "../../../contract/model/automatic";
import type { RunRecord } from "../../../contract/model/recovery";

/** Says what automatic recovery decided and did after the fault, which shows where the time of an outage went. */
export function describeTimeline(
  records: readonly AutoRecoveryRecord[],
  runs: readonly RunRecord[],
  faultAt: number,
): string {
  const steps = runs.filter(({ isAutomatic }) => isAutomatic === true).flatMap((run) => run.steps);
  return [
    ...records.map(({ at, what, reason }) => ({ at, event: reason === null ? what : `${what} (${reason.code})` })),
    ...steps.flatMap(({ step, state, startedAt, endedAt }) => [
      { at: startedAt, event: step.title.code },
      { at: endedAt, event: state },
    ]),
  ]
    .flatMap(({ at, event }) => (at === null ? [] : [{ afterMs: at - faultAt, event }]))
    .sort((one, other) => one.afterMs - other.afterMs)
    .map(({ afterMs, event }) => `${(afterMs / 1000).toFixed(1)} s ${event}`)
    .join(", ");
}
