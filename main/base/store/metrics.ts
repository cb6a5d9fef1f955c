import { setImmediate as pause } from "node:timers/promises";
import type { StatementSyncInstance } from "@photostructure/sqlite";
import type { KeySeries } from "../../../contract/logic/statements/key-metrics";
import type { Assessment } from "../../../contract/model/assessment";
import type { TimeInterval } from "../../../contract/model/history/event-history";
import type {
  DailyMetricMean,
  MetricHistory,
  MetricMeanMaxPoint,
  MetricMinMeanMaxPoint,
  HourlyMetricRange,
} from "../../../contract/model/history/metric-history";
import type { Message } from "../../../contract/i18n/message";
import { type MetricArchive, openMetricArchive } from "./metric-archive";
import { extractMetricSamples, listKeySeries } from "./metric-samples";
import { createHourlyMetricReader } from "./metric-hours";
import { createMetricPruner } from "./metric-pruning";
import type { HistoryDeps, HistoryTables } from "./history";

/** Stores metric history in fixed-length ring buffers, so that its size is bounded. */
export interface MetricHistoryStore {
  /** Buffers an assessment's metrics in memory until the next `flush`, so that polling never waits for the disk. */
  note(assessment: Assessment): void;
  /**
   * Writes the buffered samples. Never rejects: a write error is returned in the `problem` field of the next `read`
   * result.
   */
  flush(): Promise<void>;
  /** Reads series from `fromMs` until now. `paceMs` is the expected poll interval, which is used to detect gaps. */
  read(clusterId: string, series: readonly string[], fromMs: number, paceMs: number): Promise<MetricHistory>;
  /** Returns each series' mean value for each day. Days are numbered backwards from now, starting at 0. */
  days(clusterId: string, series: readonly string[]): Promise<ReadonlyMap<string, readonly DailyMetricMean[]>>;
  /** Returns each series' hourly values for the last day, and for this time of day on each day of the last five weeks. */
  hours(clusterId: string, series: readonly string[]): Promise<ReadonlyMap<string, readonly HourlyMetricRange[]>>;
  /** Returns the hourly values of key series, which are kept for thirteen months. An hour without readings has no point. */
  readArchive(clusterId: string, series: readonly KeySeries[], interval: TimeInterval): Promise<ArchivedMetrics>;
  /** Returns why the last write failed, or null. */
  findWriteProblem(): Message | null;
  forget(clusterId: string): Promise<void>;
}

export interface ArchivedMetrics {
  /** The points of each series, in the order of the request. */
  readonly points: readonly (readonly MetricMeanMaxPoint[])[];
  readonly problem: Message | null;
}

/** The ring buffers, from the finest resolution and shortest retention to the coarsest and longest. */
const rings = [
  { stepMs: 10_000, slots: 360 },
  { stepMs: 60_000, slots: 1_440 },
  { stepMs: 600_000, slots: 1_152 },
] as const;
const [hourMs, dayMs] = [3_600_000, 86_400_000];
/** A write changes a page for each series, however many steps it adds. A read in this process writes first. */
const flushEveryMs = 3 * rings[0].stepMs;
const maxRetentionMs = Math.max(...rings.map(({ stepMs, slots }) => stepMs * slots));
/** The maximum number of expired series deleted per flush, because the deletion blocks the core process. */
const expiryBatchSize = 8;
/**
 * When the database is nearly full, the old rows of one series are deleted for every this many new samples. At this
 * ratio, more space is freed than the new samples take up.
 */
const pointsPerPrunedSeries = 8;
/** The number of series whose hourly data is read before yielding to the event loop. */
const readBatchSize = 50;
/**
 * The number of samples that are written before yielding to the event loop. A long pause of this process makes all
 * readings stale, and polling the whole fleet again would produce the next large batch.
 */
const writeBatchSize = 5_000;

/**
 * SQL that writes a sample to its slot in each ring buffer. If the slot holds the same time interval, the values are merged;
 * otherwise the old values are overwritten.
 */
const addToStep = `
  INSERT INTO step (series, ring, slot, at, low, high, total, count)
  VALUES ${rings.map(({ stepMs, slots }, ring) => `(?1, ${ring}, CAST(?2 AS INTEGER) / ${stepMs} % ${slots}, ?2 - ?2 % ${stepMs}, ?3, ?4, ?5, ?6)`).join()}
  ON CONFLICT DO UPDATE SET
    low = iif(at = excluded.at, min(low, excluded.low), excluded.low),
    high = iif(at = excluded.at, max(high, excluded.high), excluded.high),
    total = iif(at = excluded.at, total, 0) + excluded.total,
    count = iif(at = excluded.at, count, 0) + excluded.count,
    at = excluded.at`;

interface BufferedSample {
  readonly clusterId: string;
  readonly series: string;
  readonly atMs: number;
  low: number;
  high: number;
  total: number;
  count: number;
}

interface OpenDatabase {
  readonly database: HistoryTables;
  readonly addSeries: StatementSyncInstance;
  readonly findSeries: StatementSyncInstance;
  readonly seeSeries: StatementSyncInstance;
  readonly addToStep: StatementSyncInstance;
  readonly readSteps: StatementSyncInstance;
  readonly readDays: StatementSyncInstance;
  readonly readHourlyMetrics: ReturnType<typeof createHourlyMetricReader>;
  readonly pruneMetrics: ReturnType<typeof createMetricPruner>;
  readonly expiredSeries: ExpiredSeries;
  readonly archive: MetricArchive;
}

/**
 * The metric series that are due for deletion, because they received no sample for a full retention period. Age is
 * measured from the newest sample in the database at startup, so that a wrong clock or a long shutdown does not expire
 * everything.
 */
interface ExpiredSeries {
  readonly beforeMs: number;
  /** The IDs of the metric series to delete. An ID is removed if its series receives a new sample. */
  readonly ids: Set<number>;
}

export function createMetricHistoryStore(deps: HistoryDeps): MetricHistoryStore {
  let buffered = new Map<string, BufferedSample>();
  const file = deps.database.openPart("metrics", (database) => prepare(database, deps));
  let problem: Message | null = null;
  let timer: NodeJS.Timeout | null = null;
  let writing = Promise.resolve();
  /** The hour in which each cluster was last queued for the archive. All but the first attempt of a day only check. */
  const archivedHours = new Map<string, number>();
  const dueForArchive = new Map<string, readonly KeySeries[]>();

  /**
   * Runs `work` on the metrics database. An error is saved for display with the history instead of being thrown, so
   * that monitoring continues.
   */
  const withDatabase = async (work: (store: OpenDatabase) => void): Promise<void> => {
    try {
      await file.use(work);
    } catch (error) {
      problem = file.describeFailure(error);
    }
  };
  /** Returns false if a cluster's days could not be saved. They stay in the ten-minute buffer for the next attempt. */
  const archiveFinishedDays = async (): Promise<boolean> => {
    let unsavedCount = 0;
    for (const [clusterId, series] of dueForArchive) {
      dueForArchive.delete(clusterId);
      unsavedCount += 1;
      await withDatabase(({ archive }) => {
        archive.save(clusterId, series, deps.nowMs());
        unsavedCount -= 1;
      });
      await pause();
    }
    return unsavedCount === 0;
  };
  const writeInBatches = async (samples: readonly BufferedSample[]): Promise<void> => {
    // This comes first, because after a long shutdown the new samples overwrite days that are not archived yet.
    let hasFailed = !(await archiveFinishedDays());
    for (let from = 0; from < samples.length; from += writeBatchSize) {
      if (from > 0) await pause();
      const batch = samples.slice(from, from + writeBatchSize);
      await withDatabase((store) => {
        store.pruneMetrics(Math.ceil(batch.length / pointsPerPrunedSeries), deps.nowMs());
        writeAll(store, batch);
        if (!hasFailed) problem = null;
      });
      hasFailed = problem !== null;
    }
  };
  const flush = (): Promise<void> => {
    if (timer !== null) clearTimeout(timer);
    timer = null;
    const samples = [...buffered.values()];
    buffered = new Map();
    writing = writing.then(() => writeInBatches(samples));
    return writing;
  };

  return {
    note: (assessment) => {
      const atMs = floorToStep(assessment.takenAt, rings[0].stepMs);
      for (const [series, value] of extractMetricSamples(assessment))
        bufferSample(buffered, assessment.clusterId, series, atMs, value);
      const hour = Math.floor(atMs / hourMs);
      if (archivedHours.get(assessment.clusterId) !== hour)
        dueForArchive.set(assessment.clusterId, listKeySeries(assessment));
      archivedHours.set(assessment.clusterId, hour);
      timer ??= setTimeout(() => void flush(), flushEveryMs).unref();
    },
    flush,
    read: async (clusterId, series, fromMs, paceMs) => {
      await flush();
      const untilMs = deps.nowMs();
      let ring = selectRing(untilMs - fromMs);
      let found: MetricHistory["series"] = series.map((name) => ({ series: name, points: [] }));
      await withDatabase((store) => {
        if (ring === 1 && series.some((name) => lacksMinutes(store, clusterId, name, fromMs))) ring = 2;
        found = series.map((name) => ({ series: name, points: readPoints(store, clusterId, name, ring, fromMs) }));
      });
      const { stepMs } = rings[ring];
      return {
        stepMs,
        gapMs: 2.5 * Math.max(stepMs, paceMs),
        untilMs,
        series: found,
        problem: problem ?? file.describeDamageSince(fromMs),
      };
    },
    days: async (clusterId, series) => {
      await flush();
      let found: ReadonlyMap<string, readonly DailyMetricMean[]> = new Map();
      await withDatabase((store) => {
        found = new Map(series.map((name) => [name, readDailyMeans(store, clusterId, name, deps.nowMs())]));
      });
      return found;
    },
    hours: async (clusterId, series) => {
      await flush();
      const found = new Map<string, readonly HourlyMetricRange[]>();
      const nowMs = deps.nowMs();
      for (let from = 0; from < series.length; from += readBatchSize) {
        await withDatabase((store) =>
          store.database.transact(() => {
            for (const name of series.slice(from, from + readBatchSize)) {
              const known = store.findSeries.get(clusterId, name) as { id: number } | undefined;
              if (known !== undefined) found.set(name, store.readHourlyMetrics(known.id, nowMs));
            }
          }),
        );
        await pause();
      }
      return found;
    },
    readArchive: async (clusterId, series, interval) => {
      await flush();
      let points: ArchivedMetrics["points"] = series.map(() => []);
      await withDatabase(({ archive }) => {
        points = series.map((one) => archive.read(clusterId, one, interval));
      });
      return { points, problem: problem ?? file.describeDamageSince(interval.fromMs) };
    },
    findWriteProblem: () => problem,
    forget: async (clusterId) => {
      for (const [key, one] of buffered) if (one.clusterId === clusterId) buffered.delete(key);
      dueForArchive.delete(clusterId);
      archivedHours.delete(clusterId);
      await writing;
      await withDatabase(({ database }) =>
        database.transact(() => {
          database.prepare("DELETE FROM step WHERE series IN (SELECT id FROM series WHERE cluster = ?)").run(clusterId);
          database.prepare("DELETE FROM series WHERE cluster = ?").run(clusterId);
          database.prepare("DELETE FROM archive WHERE cluster = ?").run(clusterId);
        }),
      );
    },
  };
}

function floorToStep(atMs: number, stepMs: number): number {
  return Math.floor(atMs / stepMs) * stepMs;
}

/**
 * A request for the last hour spans slightly more than an hour by the time it arrives. This tolerance lets it still be
 * answered from the one-hour buffer, which has the highest resolution.
 */
const requestLatencyMs = 30_000;

/** Returns the index of the highest-resolution ring buffer that holds enough history for the requested time span. */
function selectRing(spanMs: number): 0 | 1 | 2 {
  if (spanMs - requestLatencyMs <= rings[0].stepMs * rings[0].slots) return 0;
  return spanMs - requestLatencyMs <= rings[1].stepMs * rings[1].slots ? 1 : 2;
}

function bufferSample(
  buffered: Map<string, BufferedSample>,
  clusterId: string,
  series: string,
  atMs: number,
  value: number,
): void {
  // SQLite refuses NaN, and an infinity would spoil every mean that it is part of.
  if (!Number.isFinite(value)) return;
  const key = `${atMs} ${clusterId} ${series}`;
  const bufferedEntry = buffered.get(key);
  if (bufferedEntry === undefined) {
    buffered.set(key, { clusterId, series, atMs, low: value, high: value, total: value, count: 1 });
    return;
  }
  bufferedEntry.low = Math.min(bufferedEntry.low, value);
  bufferedEntry.high = Math.max(bufferedEntry.high, value);
  bufferedEntry.total += value;
  bufferedEntry.count += 1;
}

function prepare(database: HistoryTables, { nowMs }: HistoryDeps): OpenDatabase {
  return {
    database,
    addSeries: database.prepare("INSERT INTO series (cluster, name) VALUES (?, ?) ON CONFLICT DO NOTHING"),
    findSeries: database.prepare("SELECT id, newest FROM series WHERE cluster = ? AND name = ?"),
    seeSeries: database.prepare("UPDATE series SET newest = ? WHERE id = ?"),
    addToStep: database.prepare(addToStep),
    readSteps: database.prepare(
      "SELECT at, low, high, total / count AS mean FROM step WHERE series = ? AND ring = ? AND at >= ? ORDER BY at",
    ),
    readDays: database.prepare(
      `SELECT CAST((?1 - at) / ${dayMs} AS INTEGER) AS daysAgo, avg(total / count) AS mean, count(*) AS steps
       FROM step WHERE series = ?2 AND ring = 2 AND at <= ?1 GROUP BY daysAgo`,
    ),
    readHourlyMetrics: createHourlyMetricReader(database),
    pruneMetrics: createMetricPruner(database),
    expiredSeries: findExpiredSeries(database, nowMs()),
    archive: openMetricArchive(database),
  };
}

function findExpiredSeries(database: HistoryTables, nowMs: number): ExpiredSeries {
  // Ignore timestamps in the future, which were recorded with a wrong clock.
  const lastSeen = database.prepare("SELECT max(newest) AS atMs FROM series WHERE newest <= ?");
  const { atMs } = lastSeen.get(nowMs) as { atMs: number | null };
  const beforeMs = (atMs ?? 0) - maxRetentionMs;
  const rows = database.prepare("SELECT id FROM series WHERE newest < ?").all(beforeMs) as readonly { id: number }[];
  return { beforeMs, ids: new Set(rows.map(({ id }) => id)) };
}

/**
 * Writes buffered samples in one transaction per cluster. Existing series are written first, so that new series cannot
 * use up the last free space. If a transaction fails, each series is retried in its own transaction, and the last error
 * is thrown at the end. Savepoints would not work, because a full database aborts the whole transaction.
 */
function writeAll(store: OpenDatabase, batch: readonly BufferedSample[]): void {
  const problems: unknown[] = [];
  const tryOrElse = (work: () => void, otherwise: (error: unknown) => void): void => {
    try {
      work();
    } catch (error) {
      otherwise(error);
    }
  };
  const recordError = (error: unknown): void => void problems.push(error);
  const writeSeparately = (): void => {
    const isKnown = ({ clusterId, series }: BufferedSample): boolean =>
      store.findSeries.get(clusterId, series) !== undefined;
    const known = new Set(batch.filter(isKnown));
    for (const part of [batch.filter((one) => known.has(one)), batch.filter((one) => !known.has(one))])
      for (const ofCluster of groupSamples(part, ({ clusterId }) => clusterId))
        tryOrElse(
          () => writeSamples(store, ofCluster),
          () => {
            for (const ofSeries of groupSamples(ofCluster, ({ series }) => series))
              tryOrElse(() => writeSamples(store, ofSeries), recordError);
          },
        );
  };
  // One transaction costs least. Only if it fails is the batch divided, to save what can be saved.
  tryOrElse(() => writeSamples(store, batch), writeSeparately);
  // Delete expired series last, because the writes above may have made some of them current again.
  tryOrElse(() => deleteExpiredSeries(store), recordError);
  if (problems.length > 0) throw problems.at(-1);
}

function groupSamples(
  points: readonly BufferedSample[],
  getKey: (one: BufferedSample) => string,
): Iterable<readonly BufferedSample[]> {
  const groups = new Map<string, BufferedSample[]>();
  for (const one of points) {
    const group = groups.get(getKey(one));
    if (group === undefined) groups.set(getKey(one), [one]);
    else group.push(one);
  }
  return groups.values();
}

function writeSamples(store: OpenDatabase, points: readonly BufferedSample[]): void {
  store.database.transact(() => {
    for (const one of points)
      store.addToStep.run(touchSeries(store, one), one.atMs, one.low, one.high, one.total, one.count);
  });
}

/**
 * Frees space by deleting a batch of expired series. A series expires when it gets no samples for a full retention
 * period, as happens when its server or metric no longer exists.
 */
function deleteExpiredSeries({ database, expiredSeries }: OpenDatabase): void {
  const ids = [...expiredSeries.ids].slice(0, expiryBatchSize);
  if (ids.length === 0) return;
  database.transact(() => {
    // Check the timestamp again, because another process may have updated the series.
    const dropSeries = database.prepare("DELETE FROM series WHERE id = ? AND newest < ?");
    const dropSteps = database.prepare("DELETE FROM step WHERE series = ?");
    for (const id of ids) if (dropSeries.run(id, expiredSeries.beforeMs).changes > 0) dropSteps.run(id);
  });
  for (const id of ids) expiredSeries.ids.delete(id);
}

/** Returns the ID of a series, creating the series if necessary, and updates the time at which it was last seen. */
function touchSeries(store: OpenDatabase, { clusterId, series, atMs }: BufferedSample): number {
  const found = store.findSeries.get(clusterId, series) as { id: number; newest: number | null } | undefined;
  const id = found?.id ?? Number(store.addSeries.run(clusterId, series).lastInsertRowid);
  const newest = floorToStep(atMs, rings[2].stepMs);
  if (newest > (found?.newest ?? -Infinity)) store.seeSeries.run(newest, id);
  store.expiredSeries.ids.delete(id);
  return id;
}

function readPoints(
  store: OpenDatabase,
  clusterId: string,
  series: string,
  ring: number,
  fromMs: number,
): MetricMinMeanMaxPoint[] {
  const found = store.findSeries.get(clusterId, series) as { id: number } | undefined;
  if (found === undefined) return [];
  const rows = store.readSteps.all(found.id, ring, fromMs) as readonly (Omit<MetricMinMeanMaxPoint, "atMs"> & {
    at: number;
  })[];
  return rows.map(({ at, low, mean, high }) => ({ atMs: at, low, mean, high }));
}

/**
 * Returns true if the series' per-minute data starts later than its ten-minute data, which means that the per-minute
 * data was pruned.
 */
function lacksMinutes(store: OpenDatabase, clusterId: string, series: string, fromMs: number): boolean {
  const getFirstTimestamp = (ring: number): number =>
    readPoints(store, clusterId, series, ring, fromMs)[0]?.atMs ?? Infinity;
  return getFirstTimestamp(1) - getFirstTimestamp(2) > 2 * rings[2].stepMs;
}

function readDailyMeans(
  store: OpenDatabase,
  clusterId: string,
  series: string,
  nowMs: number,
): readonly DailyMetricMean[] {
  const found = store.findSeries.get(clusterId, series) as { id: number } | undefined;
  if (found === undefined) return [];
  const rows = store.readDays.all(nowMs, found.id) as readonly { daysAgo: number; mean: number; steps: number }[];
  return rows.map(({ daysAgo, mean, steps }) => ({ daysAgo, mean, coverage: (steps * rings[2].stepMs) / dayMs }));
}
