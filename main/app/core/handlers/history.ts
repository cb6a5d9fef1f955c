import type { ClusterSummary } from "../../../../contract/model/assessment";
import type { RequestOutput } from "../../../../contract/ipc/channels";
import type { Cluster } from "../../../../contract/model/inventory";
import { getClusterStateAtTime } from "../../../../contract/logic/historical-state";
import type { Mute } from "../../../../contract/model/mutes";
import type { StoredDocument } from "../../../base/store/state";
import type { ClusterStatusHistoryStore } from "../../../base/store/assessments";
import type { EventHistoryStore } from "../../../base/store/events";
import { findActiveMute } from "../../../reporting/alerts/mutes";
import { buildClusterSummary } from "../../../fleet/inventory/summary";

interface HistoricalStateDeps {
  readonly inventory: Pick<StoredDocument<Cluster[]>, "read">;
  readonly mutes: Pick<StoredDocument<Mute[]>, "read">;
  readonly past: Pick<EventHistoryStore, "read">;
  readonly statusHistory: Pick<ClusterStatusHistoryStore, "read">;
}

/**
 * The maximum interval between stored assessments while no finding or role changes. The metrics in a historical
 * assessment can be this old.
 */
const maxMetricAgeMs = 15 * 60_000;

/**
 * Returns a cluster's assessment as of a past time. If the cluster was not being monitored then, the assessment is
 * null, because an earlier one may no longer have been accurate.
 */
export async function readHistoricalAssessment(
  { past, statusHistory }: HistoricalStateDeps,
  clusterId: string,
  atMs: number,
): Promise<RequestOutput<"cluster:then">> {
  const was = await past.read(clusterId, atMs, atMs);
  if (getClusterStateAtTime(was, atMs).level === null) return { assessment: null, problem: was.problem };
  const { assessment, problem } = await statusHistory.read(clusterId, atMs);
  if (assessment === null) return { assessment, problem: problem ?? was.problem };
  const { takenAt, staleAfterMs } = assessment;
  return {
    // Never return an assessment dated after the requested time. That could otherwise happen for a critical state,
    // which is filed under the first poll that showed it but stored with the data of the next poll.
    assessment: {
      ...assessment,
      takenAt: Math.min(takenAt, atMs),
      staleAfterMs: Math.max(maxMetricAgeMs, staleAfterMs),
    },
    problem: problem ?? was.problem,
  };
}

/**
 * Returns the summary row of each cluster as it was at a past time. Recoveries in progress, and clusters added after
 * that time, are left out.
 */
export async function readHistoricalFleet(deps: HistoricalStateDeps, atMs: number): Promise<ClusterSummary[]> {
  const clusters = deps.inventory.read().filter(({ addedAt }) => addedAt <= atMs);
  const rows: ClusterSummary[] = [];
  for (const cluster of clusters) {
    const { assessment } = await readHistoricalAssessment(deps, cluster.clusterId, atMs);
    rows.push(
      buildClusterSummary(cluster, assessment, null, findActiveMute(deps.mutes.read(), cluster.clusterId, atMs)),
    );
  }
  return rows;
}
