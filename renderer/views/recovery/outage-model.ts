import type { Past } from "../../../contract/model/past";
import { findPlannedRun, incidentsOf, wasRunningAt, type Incident } from "../../../contract/model/period";
import type { RunRecord } from "../../../contract/model/recovery";

/** Pure. The incident that a cluster was in at a moment, as the report counts it; null where it was in none, or nobody looked. */
export function outageAt(past: Pick<Past, "episodes">, atMs: number): Incident | null {
  // One that lasts reaches beyond its last reading.
  const holds = ({ fromMs, untilMs, end }: Incident): boolean => fromMs <= atMs && (end === "lasts" || untilMs > atMs);
  return incidentsOf(past, []).find(holds) ?? null;
}

/** The outage that a run ended or caused, and whether the report counts it as planned. */
export function findOutage(
  past: Pick<Past, "episodes">,
  run: RunRecord,
): (Incident & { readonly isPlanned: boolean }) | null {
  const outage =
    outageAt(past, run.approvedAt) ?? incidentsOf(past, [run]).find(({ fromMs }) => wasRunningAt(run, fromMs));
  return outage === undefined ? null : { ...outage, isPlanned: findPlannedRun(past, outage) !== undefined };
}
