import type { EventHistory } from "../../../contract/model/history/event-history";
import {
  isPlannedOutage,
  listIncidents,
  wasRecoveryRunningAt,
  type Incident,
} from "../../../contract/model/history/period";
import type { RunRecord } from "../../../contract/model/recovery";

/**
 * Returns the incident that was in progress at `atMs`, or null if there was none or the cluster was not being
 * monitored.
 */
export function findOutageAt(
  history: Pick<EventHistory, "episodes">,
  atMs: number,
  runs: readonly RunRecord[] = [],
): Incident | null {
  // Returns true if the incident includes `atMs`. An ongoing incident has no end time yet, so it includes any time
  // after its start.
  const coversTime = ({ fromMs, untilMs, end }: Incident): boolean =>
    fromMs <= atMs && (end === "lasts" || untilMs > atMs);
  return listIncidents(history, runs).find(coversTime) ?? null;
}

/**
 * Returns the outage that was in progress when a recovery run was approved, or else one that began during the run.
 * `isPlanned` is true if planned work, such as a switchover, caused it.
 */
export function findOutageForRun(
  history: Pick<EventHistory, "episodes">,
  run: RunRecord,
): (Incident & { readonly isPlanned: boolean }) | null {
  const outage =
    findOutageAt(history, run.approvedAt, [run]) ??
    listIncidents(history, [run]).find(({ fromMs }) => wasRecoveryRunningAt(run, fromMs));
  return outage === undefined ? null : { ...outage, isPlanned: isPlannedOutage(outage) };
}
