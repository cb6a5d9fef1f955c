import { clusterSummarySchema, type ClusterSummary } from "../../contract/model/assessment";

const keptSchema = clusterSummarySchema
  .pick({ clusterId: true, level: true, worstFinding: true, takenAt: true })
  .array();

/** Pure. What the next start shows until it has read for itself. */
export function lastKnownOf(fleet: Iterable<ClusterSummary>): string {
  return JSON.stringify(keptSchema.parse([...fleet]));
}

/**
 * Pure. Rows that were not read yet say what was known when the app last ran. They stay stale, so none is well, and they offer nothing.
 * What another version has kept otherwise is left out.
 */
export function withLastKnown(fleet: readonly ClusterSummary[], kept: string | null): readonly ClusterSummary[] {
  const last = new Map(rowsIn(kept ?? "[]").map((one) => [one.clusterId, one]));
  return fleet.map((row) => (row.takenAt === null ? { ...row, ...last.get(row.clusterId), staleAfterMs: 0 } : row));
}

function rowsIn(kept: string): ReturnType<typeof keptSchema.parse> {
  try {
    return keptSchema.safeParse(JSON.parse(kept)).data ?? [];
  } catch (error) {
    if (error instanceof SyntaxError) return [];
    throw error;
  }
}
