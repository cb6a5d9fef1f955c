import { deflateRawSync, inflateRawSync } from "node:zlib";
import type { z } from "zod";
import type { Message } from "../../../contract/i18n/message";
import { reduceToTotals } from "../../../contract/logic/activity";
import {
  activityMarkerSchema,
  activityRetentionMs,
  activitySourceSchema,
  activitySpanSchema,
  type ActivityHistory,
  type ActivityQuery,
  type ActivityUpdate,
} from "../../../contract/model/activity";
import { stringifyRecord } from "../files/storable-json";
import type { HistoryDeps, HistoryTables } from "./history";

export interface ActivityStore extends ActivityHistory {
  /** Returns why the last write failed, or null. */
  findWriteProblem(): Message | null;
  forget(clusterId: string): Promise<void>;
  flush(): Promise<void>;
}

/** All servers' updates are written in one transaction, so another process reads them this much later. */
const flushDelayMs = 20_000;
const pruneIntervalMs = 3_600_000;
const pruneThreshold = 0.9;

export function createActivityStore(deps: HistoryDeps): ActivityStore {
  const file = deps.database.openPart("activity", (database) => database);
  let pending: ActivityUpdate[] = [];
  let timer: NodeJS.Timeout | undefined;
  let work: Promise<void> = Promise.resolve();
  let writeProblem: Message | null = null;
  let prunedAtMs = -Infinity;

  async function write(updates: readonly ActivityUpdate[]): Promise<void> {
    const isPruneDue = Math.abs(deps.nowMs() - prunedAtMs) >= pruneIntervalMs;
    if (isPruneDue) prunedAtMs = deps.nowMs();
    try {
      await file.use((database) => {
        database.transact(() => pruneIfFull(database));
        database.transact(() => insertUpdates(database, updates));
        if (isPruneDue) database.transact(() => pruneExpired(database));
      });
      writeProblem = null;
    } catch (error) {
      writeProblem = file.describeFailure(error);
    }
  }

  function flush(): Promise<void> {
    const updates = pending;
    pending = [];
    clearTimeout(timer);
    timer = undefined;
    if (updates.length > 0) work = work.then(() => write(updates));
    return work;
  }

  /** A row that was rescued from a corrupt file may be garbled, and is then left out. */
  async function select<T>(schema: z.ZodType<T>, sql: string, ...values: (string | number)[]): Promise<T[]> {
    await flush();
    if (!file.exists()) return [];
    const rows = await file.use(
      (database) => database.prepare(sql).all(...values) as { record: string | Uint8Array }[],
    );
    return rows.flatMap(({ record }) => {
      const text = typeof record === "string" ? record : inflateRawSync(record).toString();
      return schema.safeParse(JSON.parse(text)).data ?? [];
    });
  }

  function selectPeriod<T>(schema: z.ZodType<T>, table: string, column: string, query: ActivityQuery): Promise<T[]> {
    const sql = `SELECT ${column} AS record FROM ${table} WHERE cluster = ? AND member = ? AND at >= ? AND at < ? ORDER BY at`;
    return select(schema, sql, query.clusterId, query.member, query.fromMs, query.toMs);
  }

  return {
    note: (update) => {
      pending.push(update);
      timer ??= setTimeout(() => void flush(), flushDelayMs).unref();
    },
    listSources: (clusterId) =>
      select(activitySourceSchema, "SELECT source AS record FROM sources WHERE cluster = ? ORDER BY member", clusterId),
    readMinutes: (query) => selectPeriod(activitySpanSchema, "minutes", "span", query),
    readTotals: (query) => selectPeriod(activitySpanSchema, "minutes", "totals", query),
    readMarkers: (query) => selectPeriod(activityMarkerSchema, "markers", "marker", query),
    findWriteProblem: () => writeProblem,
    forget: async (clusterId) => {
      await flush();
      await file.use((database) =>
        database.transact(() => {
          for (const table of ["sources", "minutes", "markers"])
            database.prepare(`DELETE FROM ${table} WHERE cluster = ?`).run(clusterId);
        }),
      );
    },
    flush,
  };
}

function insertUpdates(database: HistoryTables, updates: readonly ActivityUpdate[]): void {
  const putSource = database.prepare("INSERT OR REPLACE INTO sources VALUES (?, ?, ?)");
  const putMinute = database.prepare("INSERT OR REPLACE INTO minutes VALUES (?, ?, ?, ?, ?)");
  const putMarker = database.prepare("INSERT INTO markers VALUES (?, ?, ?, ?)");
  const written = new Set<string>();
  const isNewest = (key: string): boolean => written.size < written.add(key).size;
  for (const { clusterId, source, minutes, markers } of updates.toReversed()) {
    const { member } = source;
    if (isNewest(`${clusterId}\0${member}`)) putSource.run(clusterId, member, stringifyRecord(source));
    for (const marker of markers) putMarker.run(clusterId, member, Math.round(marker.atMs), stringifyRecord(marker));
    for (const minute of minutes.filter(({ startMs }) => isNewest(`${clusterId}\0${member}\0${startMs}`))) {
      const totals = stringifyRecord(reduceToTotals(minute));
      putMinute.run(clusterId, member, minute.startMs, totals, deflateRawSync(stringifyRecord(minute)));
    }
  }
}

/** Age counts from the 60th newest minute instead of the clock, so that a clock that is briefly wrong deletes nothing. */
function pruneExpired(database: HistoryTables): void {
  const recent: unknown = database.prepare("SELECT DISTINCT at FROM minutes ORDER BY at DESC LIMIT 1 OFFSET 60").get();
  if (recent !== undefined) deleteUntil(database, (recent as { at: number }).at - activityRetentionMs);
}

function pruneIfFull(database: HistoryTables): void {
  if (database.measureBytes() <= pruneThreshold * database.maxBytes) return;
  const old: unknown = database
    .prepare("SELECT at FROM minutes ORDER BY at LIMIT 1 OFFSET (SELECT count(*) / 8 FROM minutes)")
    .get();
  if (old !== undefined) deleteUntil(database, (old as { at: number }).at);
}

function deleteUntil(database: HistoryTables, atMs: number): void {
  for (const table of ["minutes", "markers"]) database.prepare(`DELETE FROM ${table} WHERE at <= ?`).run(atMs);
}
