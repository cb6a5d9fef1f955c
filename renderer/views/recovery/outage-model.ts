import { listIncidents, wasRecoveryRunningAt } from "../../../contract/logic/history/incidents";
import { buildServiceRecord } from "../../../contract/logic/history/service-record";
import type { EventHistory } from "../../../contract/model/history/event-history";
import type { Incident } from "../../../contract/model/history/period";
import type { RunRecord } from "../../../contract/model/recovery";

/**
 * Returns the outage that was in progress when a run was approved, or else one that began during the run, or else the slow
 * period in which it was approved. Returns null if there was none, or if the cluster was not being monitored.
 */
export function findOutageForRun(history: Pick<EventHistory, "episodes">, run: RunRecord): Incident | null {
  const all = listIncidents(buildServiceRecord(history, [run]), { isComplete: true });
  const outages = all.filter((one) => one.downMs > 0 || (one.criticalMs > 0 && one.slowMs === 0));
  const wasInProgress = ({ fromMs, untilMs, end }: Incident): boolean =>
    fromMs <= run.approvedAt && (end === "lasts" || untilMs > run.approvedAt);
  return (
    outages.find(wasInProgress) ??
    outages.find(({ fromMs }) => wasRecoveryRunningAt(run, fromMs)) ??
    all.find((one) => one.slowMs > 0 && wasInProgress(one)) ??
    null
  );
}
