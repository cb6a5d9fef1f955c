import type { Past } from "../../../contract/past";
import { incidentsOf, type Incident } from "../../../contract/period";

/** Pure. The incident that a cluster was in at a moment, as the report counts it; null where it was in none, or nobody looked. */
export function outageAt(past: Pick<Past, "episodes">, atMs: number): Incident | null {
  // One that lasts reaches beyond its last reading.
  const holds = ({ fromMs, untilMs, end }: Incident): boolean => fromMs <= atMs && (end === "lasts" || untilMs > atMs);
  return incidentsOf(past, []).find(holds) ?? null;
}
