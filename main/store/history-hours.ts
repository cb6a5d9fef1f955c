import type { DatabaseSyncInstance } from "@photostructure/sqlite";
import type { HourRange } from "../../contract/model/history";

const [minuteMs, hourMs] = [60_000, 3_600_000];
/** Beside the rings of `history.ts`, in the same table. */
const ring = 3;
/** Five weeks, so that a weekday has others to be compared with; in whole days, so that a time of day keeps its slots. */
const slots = 5 * 7 * 24;
/** The minutes are kept for a day. */
const minuteSlots = 24 * 60;
/** An hour of which less was read is none. */
const leastMinutes = 30;

const makeHour = `
  INSERT INTO step (series, ring, slot, at, low, high, total, count)
  SELECT ?1, ${ring}, ?2, ?3, min(mean), max(mean), sum(total), sum(count)
  FROM (
    SELECT iif(count > 2, (total - high) / (count - 1), total / count) AS mean, total, count FROM step
    WHERE series = ?1 AND ring = 1 AND slot BETWEEN ?4 AND ?4 + 59 AND at BETWEEN ?3 AND ?3 + ${hourMs - 1}
  )
  HAVING count(*) >= ${leastMinutes}
  ON CONFLICT DO UPDATE SET
    at = excluded.at, low = excluded.low, high = excluded.high, total = excluded.total, count = excluded.count`;

/**
 * Gives the hours of a series, by its id, around this time of day. They are made from its minutes when somebody asks, so that a cycle writes
 * nothing for them.
 */
export function hoursIn(database: DatabaseSyncInstance): (id: number, nowMs: number) => readonly HourRange[] {
  const make = database.prepare(makeHour);
  const isMade = database.prepare(`SELECT 1 FROM step WHERE series = ? AND ring = ${ring} AND slot = ? AND at = ?`);
  const read = database.prepare(
    `SELECT at AS atMs, low, high FROM step
     WHERE series = ? AND ring = ${ring} AND slot IN (SELECT value FROM json_each(?)) AND at BETWEEN ? AND ? ORDER BY at`,
  );
  const slotOf = (hour: number): number => hour % slots;
  return (id, nowMs) => {
    const thisHour = Math.floor(nowMs / hourMs);
    for (let hour = thisHour - 1; hour > thisHour - 24; hour -= 1) {
      const atMs = hour * hourMs;
      if (isMade.get(id, slotOf(hour), atMs) !== undefined) break;
      make.run(id, slotOf(hour), atMs, (atMs / minuteMs) % minuteSlots);
    }
    const around = Array.from({ length: slots / 24 }, (_, day) =>
      [-1, 0, 1].map((by) => slotOf(thisHour + by + 24 * day)),
    );
    return read.all(
      id,
      JSON.stringify(around.flat()),
      (thisHour - slots) * hourMs,
      (thisHour - 1) * hourMs,
    ) as readonly HourRange[];
  };
}
