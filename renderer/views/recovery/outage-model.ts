import type { EventHistory } from "../../../contract/model/event-history";
import { findPlannedRun, listIncidents, wasRunningAt, type Incident } from "../../../contract/model/period";
import type { RunRecord } from "../../../contract/model/recovery";

/**
 * Returns the incident in progress at `atMs`, as reports define it, or null if there was none or the cluster was not
 * monitored.
 */
export function findOutageAt(past: Pick<EventHistory, "episodes">, atMs: number): Incident | null {
  // An ongoing incident extends beyond its last reading.
  const coversTime = ({ fromMs, untilMs, end }: Incident): boolean =>
    fromMs <= atMs && (end === "lasts" || untilMs > atMs);
  return listIncidents(past, []).find(coversTime) ?? null;
}

/** Returns the outage that a run ended or caused, and whether reports count it as planned. */
export function findOutage(
  past: Pick<EventHistory, "episodes">,
  run: RunRecord,
): (Incident & { readonly isPlanned: boolean }) | null {
  const outage =
    findOutageAt(past, run.approvedAt) ?? listIncidents(past, [run]).find(({ fromMs }) => wasRunningAt(run, fromMs));
  return outage === undefined ? null : { ...outage, isPlanned: findPlannedRun(past, outage) !== undefined };
}
