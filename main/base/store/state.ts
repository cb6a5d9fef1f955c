// state.sqlite holds the settings, and what decisions rest on. Each record is JSON that its schema validates.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { z } from "zod";
import { stringifyRecord } from "../files/storable-json";
import { locateQuarantine } from "./corruption-log";
import { createPendingWrites } from "./pending-writes";
import { putRow, repairKind, type StateRow } from "./state-file";
import { identifyRow, openStateRows, selectDigest, selectRow, type StateOptions } from "./state-rows";
import { logStoreFailure } from "./store-error";

export interface RecordType<T> {
  /** The name under which the records are stored. */
  readonly kind: string;
  /** A schema that is given as a function is built only if there is a record, which shortens the start of a command. */
  readonly schema: z.ZodType<T> | (() => z.ZodType<T>);
  /** A repaired file may lack the last change, such as a withdrawn permission. This returns what is safe to believe. */
  readonly afterRepair?: (value: T) => T | null;
  /** Set if the records can be computed again, so that an invalid one raises no fault. */
  readonly isDerived?: true;
  /** Set if a fleet's records are too large to keep in memory. */
  readonly isLarge?: true;
}

/** Records by key, which is a cluster's ID unless the type says otherwise. A null value stands for no record. */
export interface StoredRecords<T> {
  /** Returns the same object until the record changes. */
  find(key: string): T | null;
  listKeys(): readonly string[];
  /** Applies `change` to the latest value, and resolves once the result is on disk. Rejects with StoreError if it is not. */
  update(key: string, change: (now: T | null) => T | null): Promise<T | null>;
  /** For work that must go on although the disk is full. The value holds in this process until the disk takes it. */
  putNow(key: string, value: T | null): void;
  /** The same for what a poll has found, which is written within a second. */
  putSoon(key: string, value: T | null): void;
  /** The same for a routine change. It is written within a minute, unless another process changes the record first. */
  renew(key: string, value: T): void;
}

/** A single record with a default. A write rejects with StoreError if it fails, and then changes nothing. */
export interface StoredDocument<T> {
  /** Returns the same object until the record changes. */
  read(): T;
  write(value: T): Promise<void>;
  update(change: (now: T) => T): Promise<T>;
}

export interface StateStore {
  openRecords<T>(type: RecordType<T>): StoredRecords<T>;
  openDocument<T>(type: RecordType<T>, defaultValue: T, key?: string): StoredDocument<T>;
  /** Returns when a record of these kinds was last written, or 0. */
  findLastChangeMs(kinds: readonly string[]): number;
  /** Deletes the records of every kind that have this key. */
  forgetCluster(clusterId: string): void;
  /** Writes what is pending. A later read or write opens the file again. */
  close(): void;
}

interface Loaded<T> {
  readonly version: number;
  readonly digest: string | null;
  readonly value: T | null;
}

export function openState(options: StateOptions): StateStore {
  const rows = openStateRows(options);
  const pending = createPendingWrites(rows, options.nowMs);

  function openRecords<T>(type: RecordType<T>): StoredRecords<T> {
    const { kind } = type;
    const cache = new Map<string, Loaded<T>>();
    let schema: z.ZodType<T> | undefined;
    const getSchema = (): z.ZodType<T> => (schema ??= typeof type.schema === "function" ? type.schema() : type.schema);

    function parse(row: StateRow): T | null {
      const parsed = getSchema().safeParse(JSON.parse(row.value));
      if (!parsed.success) return setAside(row, parsed.error.message);
      return row.restored === 1 && type.afterRepair ? type.afterRepair(parsed.data) : parsed.data;
    }

    /** Every write is validated, so such a record was edited by hand before it was migrated. */
    function setAside({ key, value, changed }: StateRow, problem: string): null {
      if (type.isDerived) logStoreFailure(kind, problem);
      else {
        const aside = locateQuarantine(join(options.directory, `${kind}.json`), changed);
        writeFileSync(aside, value, { mode: 0o600 });
        options.noted({ aside, fallback: "unreadable" });
      }
      pending.put({ kind, key, value: null, baseDigest: selectOwnDigest(key), isRoutine: false });
      return null;
    }

    const selectOwnDigest = (key: string): string | null => rows.read((database) => selectDigest(database, kind, key));

    function load(key: string): Loaded<T> {
      const version = rows.readVersion();
      const cached = cache.get(key);
      if (cached?.version === version) return cached;
      const isSame = cached !== undefined && cached.digest === selectOwnDigest(key);
      const row = isSame ? null : rows.read((database) => selectRow(database, kind, key));
      const loaded = isSame
        ? { ...cached, version }
        : { version, digest: row && identifyRow(row), value: row && parse(row) };
      if (!type.isLarge) cache.set(key, loaded);
      return loaded;
    }

    function find(key: string): T | null {
      const { digest, value } = load(key);
      const write = pending.find(kind, key, digest);
      // The cast is safe because only values of this type are put under its kind.
      return write === null ? value : (write.value as T | null);
    }

    function update(key: string, change: (now: T | null) => T | null): T | null {
      const saved = rows.write((database): Loaded<T> => {
        const changed = change(find(key));
        const value = changed === null ? null : getSchema().parse(changed);
        putRow(database, kind, key, value === null ? null : stringifyRecord(value), options.nowMs());
        return { version: -1, digest: selectDigest(database, kind, key), value };
      });
      if (!type.isLarge) cache.set(key, saved);
      pending.noteWritten(kind, key);
      return saved.value;
    }

    function listKeys(): readonly string[] {
      const sql = "SELECT key FROM record WHERE kind = ?";
      const stored = rows.read((database) => database.prepare(sql).all(kind) as { key: string }[]) ?? [];
      return [...new Set([...stored.map(({ key }) => key), ...pending.listKeys(kind)])];
    }

    return {
      find,
      listKeys,
      update: (key, change) => new Promise((resolve) => resolve(update(key, change))),
      putNow: (key, value) => {
        pending.put({ kind, key, value, isRoutine: false });
        pending.flush();
      },
      putSoon: (key, value) => pending.put({ kind, key, value, isRoutine: false }),
      renew: (key, value) => pending.put({ kind, key, value, baseDigest: load(key).digest, isRoutine: true }),
    };
  }

  function openDocument<T>(type: RecordType<T>, defaultValue: T, key = ""): StoredDocument<T> {
    const records = openRecords(type);
    const distrusted = type.afterRepair?.(defaultValue) ?? defaultValue;
    const getDefault = (): T => (type.afterRepair && repairs.find("") !== null ? distrusted : defaultValue);
    const update = async (change: (now: T) => T): Promise<T> =>
      (await records.update(key, (now) => change(now ?? getDefault()))) ?? defaultValue;
    return {
      read: () => records.find(key) ?? getDefault(),
      update,
      write: async (value) => void (await update(() => value)),
    };
  }

  const repairs = openRecords({ kind: repairKind, schema: () => z.number() });

  return {
    openRecords,
    openDocument,
    findLastChangeMs: (kinds) => {
      const sql = "SELECT max(changed) AS atMs FROM record WHERE kind IN (SELECT value FROM json_each(?))";
      const row = rows.read((database) => database.prepare(sql).get(JSON.stringify(kinds)) as { atMs: number | null });
      return row?.atMs ?? 0;
    },
    forgetCluster: (clusterId) => {
      rows.write((database) => database.prepare("DELETE FROM record WHERE key = ?").run(clusterId));
      pending.noteWritten(null, clusterId);
    },
    close: () => {
      pending.flush();
      rows.close();
    },
  };
}
