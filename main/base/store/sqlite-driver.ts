// Chooses the SQLite library. Both have the same interface and write the same files.
import { createRequire } from "node:module";
import type { DatabaseSync } from "@photostructure/sqlite";
import { StoreError } from "./store-error";

interface SqliteDriver {
  readonly DatabaseSync: typeof DatabaseSync;
}

/** Node's own comes first, because it runs wherever Node does. The binding needs glibc 2.29, which RHEL 8 lacks. */
export function loadSqlite(): SqliteDriver {
  const builtIn = loadBuiltIn();
  if (builtIn !== undefined) return builtIn;
  try {
    return createRequire(import.meta.url)("@photostructure/sqlite") as SqliteDriver;
  } catch (error) {
    const [problem = ""] = (error as Error).message.split("\n");
    throw new StoreError("no-sqlite", { version: process.versions.node, problem });
  }
}

/** `location` came with `isTransaction`, in Node 22.16. */
function loadBuiltIn(): SqliteDriver | undefined {
  try {
    const driver = withoutWarnings(() => process.getBuiltinModule("node:sqlite")) as SqliteDriver | undefined;
    return driver !== undefined && "location" in driver.DatabaseSync.prototype ? driver : undefined;
  } catch {
    // Node and Electron can be built without SQLite.
    return undefined;
  }
}

/** Node 22 calls the module experimental while it loads it, on the user's terminal and in cron's mail. */
function withoutWarnings<T>(load: () => T): T {
  // oxlint-disable-next-line typescript/unbound-method -- it is only put back
  const { emitWarning } = process;
  process.emitWarning = () => undefined;
  try {
    return load();
  } finally {
    process.emitWarning = emitWarning;
  }
}
