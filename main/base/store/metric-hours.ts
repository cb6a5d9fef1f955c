import type { HistoryTables } from "./history";
import type { HourlyMetricRange } from "../../../contract/model/history/metric-history";

const [minuteMs, hourMs] = [60_000, 3_600_000];
/**
 * The value of the `ring` column for hourly aggregates. The metric history is stored in ring buffers of different
 * resolutions; numbers 0 to 2 are defined in metrics.ts.
 */
const ring = 3;
/**
 * The number of slots in the hourly ring buffer. It covers five weeks, so that a day can be compared with the same
 * weekday in earlier weeks. It must be a multiple of 24, so that each slot keeps its time of day.
 */
const slots = 5 * 7 * 24;
/** The number of slots in the per-minute ring buffer, which holds one day of data. */
const minuteSlots = 24 * 60;
/** An hour with fewer minutes of data than this is not stored. */
const minMinutesPerHour = 30;

const aggregateHourSql = `
  INSERT INTO step (series, ring, slot, at, low, high, total, count)
  SELECT ?1, ${ring}, ?2, ?3, min(mean), max(mean), sum(total), sum(count)
  FROM (
    SELECT iif(count > 2, (total - high) / (count - 1), total / count) AS mean, total, count FROM step
    WHERE series = ?1 AND ring = 1 AND slot BETWEEN ?4 AND ?4 + 59 AND at BETWEEN ?3 AND ?3 + ${hourMs - 1}
  )
  HAVING count(*) >= ${minMinutesPerHour}
  ON CONFLICT DO UPDATE SET
    at = excluded.at, low = excluded.low, high = excluded.high, total = excluded.total, count = excluded.count`;

/**
 * Creates a function that returns a metric's hourly values for the last day and for this time of day on previous days. The
 * hourly values are computed from per-minute data when they are read.
 */
export function createHourlyMetricReader(
  database: HistoryTables,
): (id: number, nowMs: number) => readonly HourlyMetricRange[] {
  const make = database.prepare(aggregateHourSql);
  const isMade = database.prepare(`SELECT 1 FROM step WHERE series = ? AND ring = ${ring} AND slot = ? AND at = ?`);
  const read = database.prepare(
    `SELECT at AS atMs, low, high, total / count AS mean FROM step
     WHERE series = ? AND ring = ${ring} AND slot IN (SELECT value FROM json_each(?)) AND at BETWEEN ? AND ? ORDER BY at`,
  );
  const getSlot = (hour: number): number => hour % slots;
  return (id, nowMs) => {
    const thisHour = Math.floor(nowMs / hourMs);
    for (let hour = thisHour - 1; hour > thisHour - 24; hour -= 1) {
      const atMs = hour * hourMs;
      if (isMade.get(id, getSlot(hour), atMs) !== undefined) break;
      make.run(id, getSlot(hour), atMs, (atMs / minuteMs) % minuteSlots);
    }
    const around = Array.from({ length: slots / 24 }, (_, day) =>
      [-1, 0, 1].map((by) => getSlot(thisHour + by + 24 * day)),
    );
    const lastDay = Array.from({ length: 23 }, (_, ago) => getSlot(thisHour - 1 - ago));
    return read.all(
      id,
      JSON.stringify([...around.flat(), ...lastDay]),
      (thisHour - slots) * hourMs,
      (thisHour - 1) * hourMs,
    ) as readonly HourlyMetricRange[];
  };
}
