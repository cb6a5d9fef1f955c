import type { DatabaseSyncInstance } from "@photostructure/sqlite";
import { inTransaction, usedBytes } from "./sqlite-file";

const fullShare = 0.8;
const alwaysKeptMs = 3_600_000;

/**
 * The rings of a large fleet do not all fit, and a full file takes no step of now. So near its end the figures of members and hosts give a
 * quarter away, `count` series in turn: the finest steps first, since forecasts need the coarse ones, and of those the oldest.
 * The last hour stays, and so does what is kept of a cluster as a whole, such as its level.
 */
export function roomIn(database: DatabaseSyncInstance, maxBytes: number): (count: number, nowMs: number) => void {
  const next = database.prepare(
    "SELECT id FROM series WHERE id > ? AND (name LIKE 'member/%' OR name LIKE 'node/%') ORDER BY id LIMIT ?",
  );
  const shorten = database.prepare(
    `DELETE FROM step WHERE series = ?1 AND (ring, slot) IN (
       SELECT ring, slot FROM (SELECT ring, slot, ntile(4) OVER (ORDER BY ring, at) AS quarter FROM step WHERE series = ?1 AND at < ?2)
       WHERE quarter = 1
     )`,
  );
  let lastId = 0;
  return (count, nowMs) => {
    if (usedBytes(database) <= fullShare * maxBytes) return;
    const due = next.all(lastId, count) as readonly { id: number }[];
    inTransaction(database, () => due.forEach(({ id }) => shorten.run(id, nowMs - alwaysKeptMs)));
    lastId = due[count - 1]?.id ?? 0;
  };
}
