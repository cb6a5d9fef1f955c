import { clusterSummarySchema, type ClusterSummary } from "../../contract/model/assessment";

const lastKnownSchema = clusterSummarySchema
  .pick({ clusterId: true, level: true, worstFinding: true, takenAt: true })
  .array();

/** Serialises the clusters' current states. The next launch of the app displays them until its first poll completes. */
export function serializeClusterStates(fleet: Iterable<ClusterSummary>): string {
  return JSON.stringify(lastKnownSchema.parse([...fleet]));
}

/**
 * Gives each cluster that has not been polled yet the state saved by the previous session. These states are marked
 * stale, so they are never shown as healthy and offer no actions. Saved data in an incompatible format is ignored.
 */
export function applySavedClusterStates(
  fleet: readonly ClusterSummary[],
  saved: string | null,
): readonly ClusterSummary[] {
  const last = new Map(parseLastKnown(saved ?? "[]").map((one) => [one.clusterId, one]));
  return fleet.map((row) => (row.takenAt === null ? { ...row, ...last.get(row.clusterId), staleAfterMs: 0 } : row));
}

function parseLastKnown(saved: string): ReturnType<typeof lastKnownSchema.parse> {
  try {
    return lastKnownSchema.safeParse(JSON.parse(saved)).data ?? [];
  } catch (error) {
    if (error instanceof SyntaxError) return [];
    throw error;
  }
}
