// Reads and writes the records of a data directory behind the back of Evenkeel, as another process would.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { writeDirectoryFormat } from "../../main/base/store/directory-format";
import { openState } from "../../main/base/store/state";
import { fillNewDatabase, putRow, stateFileName } from "../../main/base/store/state-file";

/** Returns null if there is no such record. */
export function readRecord(directory: string, kind: string, key = ""): unknown {
  const state = openState({ directory, nowMs: Date.now, noted: () => undefined });
  try {
    return state.openRecords({ kind, schema: z.unknown() }).find(key);
  } finally {
    state.close();
  }
}

/** The value is not validated. */
export function writeRecord(directory: string, kind: string, value: unknown, key = ""): void {
  const path = join(directory, stateFileName);
  const isNew = !existsSync(path);
  fillNewDatabase(path, (database) => putRow(database, kind, key, JSON.stringify(value), Date.now()));
  if (isNew) writeDirectoryFormat(directory);
}
