// Keeps hourly values of each cluster's key metrics for thirteen months, for monthly and yearly reports.
import type { KeySeries } from "../../../contract/logic/statements/key-metrics";
import type { TimeInterval } from "../../../contract/model/history/event-history";
import type { MetricMeanMaxPoint } from "../../../contract/model/history/metric-history";
import type { HistoryTables } from "./history";

const [hourMs, dayMs] = [3_600_000, 86_400_000];
/** Each series is a ring of this many days, so a clock that jumps overwrites one day at a time and nothing else. */
const slots = 400;
/** The number of the ten-minute ring buffer in metrics.ts. */
const sourceRing = 2;
/** A day is 24 pairs of 32-bit floats: the hour's mean and maximum, or NaN if it has no reading. */
const hourBytes = 8;

export interface MetricArchive {
  /** Copies the finished days that the ten-minute buffer still holds. A day that is stored already is left as it is. */
  save(clusterId: string, series: readonly KeySeries[], nowMs: number): void;
  /** Returns the hours that overlap the interval, oldest first, including those that are not saved yet. */
  read(clusterId: string, series: KeySeries, interval: TimeInterval): readonly MetricMeanMaxPoint[];
}

export function openMetricArchive(database: HistoryTables): MetricArchive {
  const selectSteps = database.prepare(
    `SELECT at AS atMs, total / count AS mean, high FROM step
     WHERE series = (SELECT id FROM series WHERE cluster = ? AND name = ?) AND ring = ${sourceRing}`,
  );
  const selectDays = database.prepare(
    "SELECT day, hours FROM archive WHERE cluster = ? AND name = ? AND day BETWEEN ? AND ?",
  );
  const selectDay = database.prepare("SELECT 1 FROM archive WHERE cluster = ? AND name = ? AND slot = ? AND day = ?");
  // A stored day that lies in the future was written under a wrong clock.
  const insertDay = database.prepare(
    `INSERT INTO archive (cluster, name, slot, day, hours) VALUES (?1, ?2, ?3, ?4, ?5)
     ON CONFLICT DO UPDATE SET day = excluded.day, hours = excluded.hours WHERE day < excluded.day OR day >= ?6`,
  );

  function readRecentHours(clusterId: string, { series }: KeySeries): readonly MetricMeanMaxPoint[] {
    return averageByHour(selectSteps.all(clusterId, series) as readonly MetricMeanMaxPoint[]);
  }

  return {
    save: (clusterId, all, nowMs) => {
      const today = Math.floor(nowMs / dayMs);
      const isSaved = ({ series }: KeySeries): boolean =>
        selectDay.get(clusterId, series, (today - 1) % slots, today - 1) !== undefined;
      const rows = all
        .filter((one) => !isSaved(one))
        .flatMap((one) =>
          [...groupPoints(readRecentHours(clusterId, one), dayMs)]
            .map(([atMs, hours]) => ({ name: one.series, day: atMs / dayMs, hours }))
            .filter(({ day }) => day < today),
        );
      if (rows.length === 0) return;
      database.transact(() => {
        for (const { name, day, hours } of rows)
          insertDay.run(clusterId, name, day % slots, day, encodeDay(hours), today);
      });
    },
    read: (clusterId, one, { fromMs, untilMs }) => {
      const days = selectDays.all(
        clusterId,
        one.series,
        Math.floor(fromMs / dayMs),
        Math.floor(untilMs / dayMs),
      ) as readonly { day: number; hours: Uint8Array }[];
      // The saved value of an hour wins, because the buffer may have lost a part of that hour since.
      const hours = [...readRecentHours(clusterId, one), ...days.flatMap(({ day, hours }) => decodeDay(day, hours))];
      return [...new Map(hours.map((hour) => [hour.atMs, hour])).values()]
        .filter(({ atMs }) => atMs + hourMs > fromMs && atMs < untilMs)
        .sort((earlier, later) => earlier.atMs - later.atMs);
    },
  };
}

function groupPoints(points: readonly MetricMeanMaxPoint[], stepMs: number): Map<number, MetricMeanMaxPoint[]> {
  const groups = new Map<number, MetricMeanMaxPoint[]>();
  for (const point of points) {
    const atMs = point.atMs - (point.atMs % stepMs);
    const group = groups.get(atMs);
    if (group === undefined) groups.set(atMs, [point]);
    else group.push(point);
  }
  return groups;
}

function sumMeans(points: readonly MetricMeanMaxPoint[]): number {
  return points.reduce((sum, { mean }) => sum + mean, 0);
}

function findHigh(points: readonly MetricMeanMaxPoint[]): number {
  return Math.max(...points.map(({ high }) => high));
}

function averageByHour(steps: readonly MetricMeanMaxPoint[]): readonly MetricMeanMaxPoint[] {
  return [...groupPoints(steps, hourMs)].map(([atMs, own]) => ({
    atMs,
    mean: sumMeans(own) / own.length,
    high: findHigh(own),
  }));
}

function encodeDay(hours: readonly MetricMeanMaxPoint[]): Uint8Array {
  const bytes = Buffer.alloc(24 * hourBytes);
  for (let offset = 0; offset < bytes.length; offset += 4) bytes.writeFloatLE(Number.NaN, offset);
  for (const { atMs, mean, high } of hours) {
    const offset = ((atMs % dayMs) / hourMs) * hourBytes;
    bytes.writeFloatLE(mean, offset);
    bytes.writeFloatLE(high, offset + 4);
  }
  return bytes;
}

/** A row that was rescued from a corrupt file may have any length, and is then a gap. */
function decodeDay(day: number, stored: Uint8Array): readonly MetricMeanMaxPoint[] {
  if (stored.length !== 24 * hourBytes) return [];
  const bytes = Buffer.from(stored);
  return Array.from({ length: 24 }, (_, hour) => ({
    atMs: day * dayMs + hour * hourMs,
    mean: bytes.readFloatLE(hour * hourBytes),
    high: bytes.readFloatLE(hour * hourBytes + 4),
  })).filter(({ mean, high }) => Number.isFinite(mean) && Number.isFinite(high));
}
