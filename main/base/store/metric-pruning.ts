import type { HistoryTables } from "./history";

const pruneThreshold = 0.8;
const minRetentionMs = 3_600_000;

/**
 * Creates a function that frees space when the metrics database is nearly full. Each call picks the next `count`
 * per-server or per-host series, round-robin, and deletes a quarter of their rows. Old high-resolution rows go first,
 * because forecasts need the coarse data. Cluster-wide series and the last hour of data are always kept.
 */
export function createMetricPruner(database: HistoryTables): (count: number, nowMs: number) => void {
  const next = database.prepare(
    "SELECT id FROM series WHERE id > ? AND (name LIKE 'member/%' OR name LIKE 'node/%' OR name LIKE 'limit/%') ORDER BY id LIMIT ?",
  );
  const shorten = database.prepare(
    `DELETE FROM step WHERE series = ?1 AND (ring, slot) IN (
       SELECT ring, slot FROM (SELECT ring, slot, ntile(4) OVER (ORDER BY ring, at) AS quarter FROM step WHERE series = ?1 AND at < ?2)
       WHERE quarter = 1
     )`,
  );
  let lastId = 0;
  return (count, nowMs) => {
    if (database.measureBytes() <= pruneThreshold * database.maxBytes) return;
    const due = next.all(lastId, count) as readonly { id: number }[];
    database.transact(() => due.forEach(({ id }) => shorten.run(id, nowMs - minRetentionMs)));
    lastId = due[count - 1]?.id ?? 0;
  };
}
