import { createRequire } from "node:module";
import type { DatabaseSync } from "@photostructure/sqlite";

interface SqliteDriver {
  readonly DatabaseSync: typeof DatabaseSync;
}

/** The Electron that the tests run has no SQLite, so the desktop app includes a binding with the same interface. */
export function loadSqlite(): SqliteDriver {
  const name = process.versions.sqlite === undefined ? "@photostructure/sqlite" : "node:sqlite";
  return createRequire(import.meta.url)(name) as SqliteDriver;
}
