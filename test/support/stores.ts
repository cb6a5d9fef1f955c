// Opens the two databases as a core does, for tests of single stores.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { openHistory } from "../../main/base/store/history";
import { openState } from "../../main/base/store/state";

/** `path` is that of history.sqlite. Each call stands for another process. */
export function openHistoryStore(create, { path, ...options }) {
  const database = openHistory({ ...options, directory: dirname(path) });
  const store = create({ database, nowMs: options.nowMs });
  const close = async () => {
    await store.flush?.();
    await database.close();
  };
  return { ...store, close };
}

export function openStateIn(directory: string, noted = (_found) => undefined) {
  return openState({ directory, nowMs: Date.now, noted });
}

let temporaryRoot: string | undefined;

/** A state database of its own, which is deleted when the process exits. */
export function openTemporaryState() {
  if (temporaryRoot === undefined) {
    const root = (temporaryRoot = mkdtempSync(join(tmpdir(), "evenkeel-state-")));
    process.once("exit", () => rmSync(root, { recursive: true, force: true }));
  }
  return openStateIn(mkdtempSync(join(temporaryRoot, "case-")));
}

/** Keeps the records in memory, for the models that run thousands of operations. Each is validated, and copied as JSON. */
export function createMemoryState(kinds = new Map()) {
  const openRecords = ({ kind, schema }) => {
    const rows = kinds.get(kind) ?? kinds.set(kind, new Map()).get(kind);
    const find = (key) => rows.get(key) ?? null;
    const put = (key, value) =>
      value === null ? rows.delete(key) : rows.set(key, schema.parse(JSON.parse(JSON.stringify(value))));
    const update = (key, change) => Promise.resolve(put(key, change(find(key))) && find(key));
    return { find, listKeys: () => [...rows.keys()], update, putNow: put, putSoon: put, renew: put };
  };
  return { openRecords, kinds };
}
