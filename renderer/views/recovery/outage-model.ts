import type { Past } from "../../../contract/model/past";
import { findPlannedRun, incidentsOf, wasRunningAt, type Incident } from "../../../contract/model/period";
import type { RunRecord } from "../../../contract/model/recovery";

/**
 * Returns the incident in progress at `atMs`, as reports define it, or null if there was none or the cluster was not
 * monitored.
 */
export function outageAt(past: Pick<Past, "episodes">, atMs: number): Incident | null {
  // An ongoing incident extends beyond its last reading.
  const holds = ({ fromMs, untilMs, end }: Incident): boolean => fromMs <= atMs && (end === "lasts" || untilMs > atMs);
  return incidentsOf(past, []).find(holds) ?? null;
}

/** Returns the outage that a run ended or caused, and whether reports count it as planned. */
export function findOutage(
  past: Pick<Past, "episodes">,
  run: RunRecord,
): (Incident & { readonly isPlanned: boolean }) | null {
  const outage =
    outageAt(past, run.approvedAt) ?? incidentsOf(past, [run]).find(({ fromMs }) => wasRunningAt(run, fromMs));
  return outage === undefined ? null : { ...outage, isPlanned: findPlannedRun(past, outage) !== undefined };
}
