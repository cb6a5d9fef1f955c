import type { DatabaseSyncInstance, StatementSyncInstance } from "@photostructure/sqlite";
import type { Assessment } from "../../contract/model/assessment";
import type { EvidenceDetail, EvidenceId } from "../../contract/model/figure";
import type { LogLine } from "../../contract/model/logs";
import { toldSchema, type Episode, type Past, type Stretch } from "../../contract/model/past";
import { sentence, type Sentence } from "../../contract/i18n/message";
import {
  evidenceAt,
  evidenceLayout,
  evidenceRows,
  keepEvidence,
  type EvidenceOf,
  type EvidenceRow,
} from "./past-evidence";
import { rowsOfLines, watchOn, type EpisodeRow, type Watch } from "./past-watch";
import { inTransaction, openSqlite, usedBytes } from "./sqlite-file";

/** Stores thirteen months of event history for every cluster: when each level, finding and role started and ended. */
export interface PastStore {
  /**
   * Records the states in an assessment. Returns the time of the earliest change, or null if nothing changed. Changes
   * are written about a second later, without blocking polling.
   */
  note(assessment: Assessment, evidenceOf?: EvidenceOf): number | null;
  /** Records the log lines that match a known pattern. The caller must already have redacted passwords. */
  noteLines(clusterId: string, lines: readonly LogLine[]): void;
  /**
   * Writes pending data. Never rejects: data that cannot be written stays in memory and is retried, and the next read
   * reports the error.
   */
  flush(): Promise<void>;
  read(clusterId: string, fromMs: number, untilMs: number): Promise<Past>;
  /** Returns the raw response saved at the start of a finding that was active at `atMs`, or null if there is none. */
  evidence(clusterId: string, evidenceId: EvidenceId, atMs: number): Promise<EvidenceDetail | null>;
  forget(clusterId: string): Promise<void>;
  close(): Promise<void>;
}

export interface PastParts {
  readonly path: string;
  readonly nowMs: () => number;
  readonly maxBytes: number;
}

const dayMs = 86_400_000;
/**
 * Thirteen months, counted in days that have data, so a clock that jumps years ahead deletes one day and not the whole
 * history.
 */
const keptDays = 396;
const changeAfterMs = 1_000;
/** The flush delay if nothing changed. After a crash, the last poll may appear this much older than it was. */
const seenAfterMs = 30_000;
const mostWaiting = 20_000;
const mostWaitingAnswers = 500;
const mostEpisodes = 5_000;
/** Above this fraction of the size limit, the oldest episodes of the cluster with the most episodes are deleted. */
const fullShare = 0.9;

const layout = `
  CREATE TABLE IF NOT EXISTS watch (
    cluster TEXT NOT NULL, began INTEGER NOT NULL, seen INTEGER NOT NULL, gap INTEGER NOT NULL, PRIMARY KEY (cluster, began)
  ) STRICT, WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS episode (
    cluster TEXT NOT NULL, began INTEGER NOT NULL, key TEXT NOT NULL, watch INTEGER NOT NULL, ended INTEGER, told TEXT NOT NULL,
    PRIMARY KEY (cluster, began, key)
  ) STRICT, WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS day (day INTEGER PRIMARY KEY) STRICT;${evidenceLayout}`;

interface Open {
  readonly database: DatabaseSyncInstance;
  readonly keepWatch: StatementSyncInstance;
  readonly keepEpisode: StatementSyncInstance;
  readonly keepDay: StatementSyncInstance;
}

/** Creates the event history store. The database is opened on first use, and its errors affect nothing else. */
export function createPast(parts: PastParts): PastStore {
  const watches = new Map<string, Watch>();
  /** The latest versions of the rows that have not been written yet. */
  const waiting = { watches: new Map<string, Watch>(), episodes: new Map<string, EpisodeRow>() };
  let answers: readonly EvidenceRow[] = [];
  let opening: Promise<Open> | null = null;
  let unwritten: Sentence | null = null;
  let moved: Sentence | null = null;
  let planned: { readonly timer: NodeJS.Timeout; readonly afterMs: number } | null = null;

  const opened = (): Promise<Open> => {
    opening ??= openSqlite({ ...parts, layout }, prepare, (path) => {
      moved = sentence("store/past-damaged", { path });
    }).catch((error: unknown) => {
      opening = null;
      throw error;
    });
    return opening;
  };
  const attempt = async (work: (store: Open) => void): Promise<Sentence | null> => {
    try {
      work(await opened());
      return null;
    } catch (error) {
      return sentence("store/past-unwritable", { path: parts.path, problem: (error as Error).message });
    }
  };
  const flush = async (): Promise<void> => {
    clearTimeout(planned?.timer);
    planned = null;
    if (waiting.watches.size + waiting.episodes.size === 0) return;
    unwritten = await attempt((store) => {
      inTransaction(store.database, () =>
        writeAll(store, [...waiting.watches.values()], [...waiting.episodes.values()]),
      );
      waiting.watches.clear();
      waiting.episodes.clear();
      makeRoom(store.database, parts.maxBytes);
      inTransaction(store.database, () => keepEvidence(store.database, answers, parts.maxBytes));
      answers = [];
    });
  };
  const plan = (afterMs: number): void => {
    if (planned !== null && planned.afterMs <= afterMs) return;
    clearTimeout(planned?.timer);
    planned = { afterMs, timer: setTimeout(() => void flush(), afterMs).unref() };
  };

  return {
    note: (assessment, evidenceOf = () => null) => {
      const { watch, changed } = watchOn(watches.get(assessment.clusterId) ?? null, assessment);
      if (watch === null) return null;
      watches.set(assessment.clusterId, watch);
      waiting.watches.set(`${watch.clusterId} ${watch.fromMs}`, watch);
      for (const row of changed) waiting.episodes.set(`${row.clusterId} ${row.fromMs} ${row.key}`, row);
      // Drop the oldest pending episodes, because the disk may stay full for days and the newest matter most.
      for (const key of waiting.episodes.keys()) {
        if (waiting.episodes.size <= mostWaiting) break;
        waiting.episodes.delete(key);
      }
      answers = [...answers, ...evidenceRows(changed, evidenceOf)].slice(-mostWaitingAnswers);
      plan(changed.length > 0 ? changeAfterMs : seenAfterMs);
      return changed.length === 0 ? null : Math.min(...changed.map(({ fromMs, overMs }) => overMs ?? fromMs));
    },
    noteLines: (clusterId, lines) => {
      for (const row of rowsOfLines(clusterId, lines)) {
        const key = `${clusterId} ${row.fromMs} ${row.key}`;
        if (!waiting.episodes.has(key)) waiting.episodes.set(key, row);
        plan(changeAfterMs);
      }
    },
    flush,
    read: async (clusterId, fromMs, untilMs) => {
      await flush();
      const rows = new Map<string, EpisodeRow>();
      const known = new Map<number, Omit<Watch, "open">>();
      let missingBeforeMs: number | null = null;
      const unread = await attempt(({ database }) => {
        for (const one of watchesOf(database, clusterId)) known.set(one.fromMs, one);
        const found = episodesOf(database, clusterId, { fromMs, untilMs }, "states");
        if (found.length > mostEpisodes) missingBeforeMs = found.pop()?.fromMs ?? null;
        // Log lines are queried separately, so that they never displace the episodes that reports count.
        const lines = episodesOf(database, clusterId, { fromMs, untilMs }, "lines");
        for (const row of [...found, ...lines]) rows.set(`${row.fromMs} ${row.key}`, row);
      });
      // Include the rows that could not be written yet.
      for (const one of waiting.watches.values()) if (one.clusterId === clusterId) known.set(one.fromMs, one);
      for (const row of waiting.episodes.values())
        if (row.clusterId === clusterId) rows.set(`${row.fromMs} ${row.key}`, row);
      const current = watches.get(clusterId);
      const nowMs = parts.nowMs();
      const lasting = lastingAt([...known.values()], current ?? null, nowMs);
      const overlaps = (one: Stretch): boolean => one.untilMs >= fromMs && one.fromMs <= untilMs;
      /** An ongoing episode is assumed to last until now, because nothing is known beyond the latest poll. */
      const upToNow = (one: Episode): Stretch => (one.end === "lasts" ? { ...one, untilMs: nowMs } : one);
      return {
        fromMs,
        untilMs,
        watched: [...known.values()]
          .map((one) => ({ fromMs: one.fromMs, untilMs: one.seenMs }))
          .filter(overlaps)
          .sort(byBeginning),
        episodes: [...rows.values()]
          .map((row) => episodeOf(row, known.get(row.watchMs)?.seenMs ?? row.fromMs, row.watchMs === lasting))
          .filter((one) => overlaps(upToNow(one)))
          .sort(byBeginning),
        missingBeforeMs,
        problem: unwritten ?? unread ?? moved,
      };
    },
    evidence: async (clusterId, evidenceId, atMs) => {
      await flush();
      return evidenceAt((await opened()).database, clusterId, evidenceId, atMs);
    },
    forget: async (clusterId) => {
      answers = answers.filter((one) => one.clusterId !== clusterId);
      watches.delete(clusterId);
      for (const map of [waiting.watches, waiting.episodes])
        for (const [key, one] of map) if (one.clusterId === clusterId) map.delete(key);
      await attempt(({ database }) => {
        for (const table of ["episode", "evidence", "watch"])
          database.prepare(`DELETE FROM ${table} WHERE cluster = ?`).run(clusterId);
      });
    },
    close: async () => {
      await flush();
      const store = await opening?.catch(() => null);
      store?.database.close();
      opening = null;
    },
  };
}

function byBeginning(one: Stretch, other: Stretch): number {
  return one.fromMs - other.fromMs;
}

function prepare(database: DatabaseSyncInstance): Open {
  return {
    database,
    keepWatch: database.prepare(
      "INSERT INTO watch (cluster, began, seen, gap) VALUES (?, ?, ?, ?) ON CONFLICT DO UPDATE SET seen = excluded.seen, gap = excluded.gap",
    ),
    keepEpisode: database.prepare(
      "INSERT INTO episode (cluster, began, key, watch, ended, told) VALUES (?, ?, ?, ?, ?, ?) ON CONFLICT DO UPDATE SET ended = excluded.ended",
    ),
    keepDay: database.prepare("INSERT INTO day (day) VALUES (?) ON CONFLICT DO NOTHING"),
  };
}

function writeAll(store: Open, watches: readonly Watch[], rows: readonly EpisodeRow[]): void {
  let isNewDay = false;
  for (const { clusterId, fromMs, seenMs, gapMs } of watches) {
    store.keepWatch.run(clusterId, fromMs, seenMs, gapMs);
    isNewDay = store.keepDay.run(Math.floor(seenMs / dayMs)).changes > 0 || isNewDay;
  }
  for (const { clusterId, fromMs, key, watchMs, overMs, told } of rows)
    store.keepEpisode.run(clusterId, fromMs, key, watchMs, overMs, JSON.stringify(told));
  if (isNewDay) dropOld(store.database);
}

function dropOld(database: DatabaseSyncInstance): void {
  const [last] = database
    .prepare("SELECT day FROM day ORDER BY day DESC LIMIT 1 OFFSET ?")
    .all(keptDays - 1) as readonly { day: number }[];
  if (last === undefined) return;
  const fromMs = last.day * dayMs;
  database
    .prepare(
      `DELETE FROM episode WHERE coalesce(ended, (SELECT seen FROM watch WHERE watch.cluster = episode.cluster AND watch.began = episode.watch), 0) < ?`,
    )
    .run(fromMs);
  database.prepare("DELETE FROM evidence WHERE began < ?").run(fromMs);
  database.prepare("DELETE FROM watch WHERE seen < ?").run(fromMs);
  database.prepare("DELETE FROM day WHERE day < ?").run(fromMs / dayMs);
}

/**
 * Frees space by pruning the cluster with the most episodes, so that one flapping cluster cannot displace the history
 * of the others.
 */
function makeRoom(database: DatabaseSyncInstance, maxBytes: number): void {
  if (usedBytes(database) <= fullShare * maxBytes) return;
  const fullest = database
    .prepare("SELECT cluster, count(*) AS count FROM episode GROUP BY cluster ORDER BY count DESC LIMIT 1")
    .get() as { cluster: string; count: number } | undefined;
  if (fullest === undefined) return;
  const { cluster, count } = fullest;
  database
    .prepare(
      `DELETE FROM episode WHERE cluster = ?1
        AND (ended IS NOT NULL OR watch <> (SELECT max(began) FROM watch WHERE cluster = ?1))
        AND began <= (SELECT began FROM episode WHERE cluster = ?1 ORDER BY began LIMIT 1 OFFSET ?2)`,
    )
    .run(cluster, Math.floor(count / 4));
}

function watchesOf(database: DatabaseSyncInstance, clusterId: string): readonly Omit<Watch, "open">[] {
  const rows = database.prepare("SELECT began, seen, gap FROM watch WHERE cluster = ?").all(clusterId) as readonly {
    began: number;
    seen: number;
    gap: number;
  }[];
  return rows.map(({ began, seen, gap }) => ({ clusterId, fromMs: began, seenMs: seen, gapMs: gap }));
}

/** Reads episodes, newest first. Returns one row more than the limit, so that the caller can detect truncation. */
function episodesOf(
  database: DatabaseSyncInstance,
  clusterId: string,
  { fromMs, untilMs }: Stretch,
  of: "states" | "lines",
): EpisodeRow[] {
  const rows = database
    .prepare(
      `SELECT episode.began, key, watch, ended, told FROM episode
        LEFT JOIN watch ON watch.cluster = episode.cluster AND watch.began = episode.watch
        WHERE episode.cluster = ? AND episode.began <= ? AND coalesce(ended, watch.seen, episode.began) >= ?
          AND (key LIKE 'log %') = ?
        ORDER BY episode.began DESC LIMIT ?`,
    )
    .all(clusterId, untilMs, fromMs, Number(of === "lines"), mostEpisodes + 1) as readonly {
    began: number;
    key: string;
    watch: number;
    ended: number | null;
    told: string;
  }[];
  return rows.flatMap(({ began, key, watch, ended, told }) => {
    // Skip rows that a newer version wrote in an unrecognized shape.
    const read = toldSchema.safeParse(JSON.parse(told));
    return read.success ? [{ clusterId, watchMs: watch, key, fromMs: began, overMs: ended, told: read.data }] : [];
  });
}

/**
 * Returns the start of the ongoing monitoring period, or null if the cluster is not being monitored. If the clock was
 * set back, the ongoing period may not have the latest timestamps.
 */
function lastingAt(known: readonly Omit<Watch, "open">[], current: Watch | null, nowMs: number): number | null {
  const last =
    current ?? known.toSorted((one, other) => other.seenMs - one.seenMs).find(({ seenMs }) => seenMs <= nowMs);
  return last !== undefined && nowMs - last.seenMs <= last.gapMs ? last.fromMs : null;
}

function episodeOf({ fromMs, overMs, told }: EpisodeRow, seenMs: number, lasts: boolean): Episode {
  if (overMs !== null) return { fromMs, untilMs: overMs, end: "over", told };
  return { fromMs, untilMs: Math.max(fromMs, seenMs), end: lasts ? "lasts" : "unwatched", told };
}
