// The tables of history.sqlite. Each part has a size limit of its own, so that a busy one never displaces another.

const mebibyte = 2 ** 20;

export const historyParts = {
  /** About 3,000 series at full retention; more series shorten the retention. */
  metrics: { tables: ["series", "step", "archive"], maxBytes: 512 * mebibyte },
  /** About a million resolved findings. */
  events: { tables: ["watch", "episode", "day", "evidence"], maxBytes: 256 * mebibyte },
  /** Eight days of about 50 clusters; more clusters shorten the retention. */
  assessments: { tables: ["known"], maxBytes: 512 * mebibyte },
  /** When it is full, its oldest minutes are deleted before their eight days are over. */
  activity: { tables: ["sources", "minutes", "markers"], maxBytes: 1_024 * mebibyte },
  /** An incident's copy of the activity takes up to 100 KiB. */
  incidents: { tables: ["incident_activity"], maxBytes: 256 * mebibyte },
  /** A server's memory takes about 10 KiB, and at most 150 KiB. */
  logs: { tables: ["memories"], maxBytes: 512 * mebibyte },
  /** A cluster keeps at most 30,000 runs, which take about 15 MiB. */
  jobs: { tables: ["runs"], maxBytes: 512 * mebibyte },
} as const;

export type HistoryPartName = keyof typeof historyParts;

export const historyPartNames = Object.keys(historyParts) as readonly HistoryPartName[];

/** A row of `archive` names its series, because `series` forgets one after eight days without a sample. */
export const historyLayout = `
  CREATE TABLE IF NOT EXISTS usage (part TEXT PRIMARY KEY, bytes INTEGER NOT NULL) STRICT, WITHOUT ROWID;

  CREATE TABLE IF NOT EXISTS series (
    id INTEGER PRIMARY KEY, cluster TEXT NOT NULL, name TEXT NOT NULL, newest INTEGER, UNIQUE (cluster, name)
  ) STRICT;
  CREATE TABLE IF NOT EXISTS step (
    series INTEGER NOT NULL, ring INTEGER NOT NULL, slot INTEGER NOT NULL,
    at INTEGER NOT NULL, low REAL NOT NULL, high REAL NOT NULL, total REAL NOT NULL, count INTEGER NOT NULL,
    PRIMARY KEY (series, ring, slot)
  ) STRICT, WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS archive (
    cluster TEXT NOT NULL, name TEXT NOT NULL, slot INTEGER NOT NULL, day INTEGER NOT NULL, hours BLOB NOT NULL,
    PRIMARY KEY (cluster, name, slot)
  ) STRICT, WITHOUT ROWID;

  CREATE TABLE IF NOT EXISTS watch (
    cluster TEXT NOT NULL, began INTEGER NOT NULL, seen INTEGER NOT NULL, gap INTEGER NOT NULL, PRIMARY KEY (cluster, began)
  ) STRICT, WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS episode (
    cluster TEXT NOT NULL, began INTEGER NOT NULL, key TEXT NOT NULL, watch INTEGER NOT NULL, ended INTEGER, told TEXT NOT NULL,
    PRIMARY KEY (cluster, began, key)
  ) STRICT, WITHOUT ROWID;
  CREATE TABLE IF NOT EXISTS day (day INTEGER PRIMARY KEY) STRICT;
  CREATE TABLE IF NOT EXISTS evidence (
    cluster TEXT NOT NULL, id TEXT NOT NULL, began INTEGER NOT NULL, critical INTEGER NOT NULL, told TEXT NOT NULL, raw BLOB,
    PRIMARY KEY (cluster, id, began)
  ) STRICT;

  CREATE TABLE IF NOT EXISTS known (
    cluster TEXT NOT NULL, taken INTEGER NOT NULL, kind TEXT NOT NULL, told BLOB NOT NULL, PRIMARY KEY (cluster, taken)
  ) STRICT, WITHOUT ROWID;

  CREATE TABLE IF NOT EXISTS sources (
    cluster TEXT NOT NULL, member TEXT NOT NULL, source TEXT NOT NULL, PRIMARY KEY (cluster, member)
  ) STRICT;
  CREATE TABLE IF NOT EXISTS minutes (
    cluster TEXT NOT NULL, member TEXT NOT NULL, at INTEGER NOT NULL, totals TEXT NOT NULL, span BLOB NOT NULL,
    PRIMARY KEY (cluster, member, at)
  ) STRICT;
  CREATE INDEX IF NOT EXISTS minutes_by_time ON minutes (at);
  CREATE TABLE IF NOT EXISTS markers (
    cluster TEXT NOT NULL, member TEXT NOT NULL, at INTEGER NOT NULL, marker TEXT NOT NULL
  ) STRICT;
  CREATE INDEX IF NOT EXISTS markers_by_time ON markers (cluster, member, at);

  CREATE TABLE IF NOT EXISTS incident_activity (
    cluster TEXT NOT NULL, id TEXT NOT NULL, began INTEGER NOT NULL, report BLOB NOT NULL, PRIMARY KEY (cluster, id)
  ) STRICT;

  CREATE TABLE IF NOT EXISTS memories (
    cluster TEXT NOT NULL, member TEXT NOT NULL, memory TEXT NOT NULL, PRIMARY KEY (cluster, member)
  ) STRICT;

  CREATE TABLE IF NOT EXISTS runs (
    cluster TEXT NOT NULL, id TEXT NOT NULL, run TEXT NOT NULL, PRIMARY KEY (cluster, id)
  ) STRICT`;
