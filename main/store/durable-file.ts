import {
  existsSync,
  linkSync,
  lstatSync,
  readlinkSync,
  realpathSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { randomUUID } from "node:crypto";
import { dirname, resolve } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import type { z } from "zod";
import { currentFormat, readFormat, stampFormat } from "../files/format-version";
import { syncDirectory, writeSynced } from "../files/synced";
import { parseKnown, restoreUnknownKeys } from "../files/unknown-keys";
import { moveAside, wasMovedAside, type Found } from "./damage-log";
import { takeLock, type Lock } from "./lock";
import { NewerFormatError, StoreError } from "./store-error";

export { StoreError };

/** One JSON document on disk, checked against its schema whenever it is read or written. */
export interface Document<T> {
  /** The same object until what is on the disk is another. */
  read(): T;
  /** What was asked for, whatever was there. Rejects with StoreError, as `update` does; what was there is still there then. */
  write(value: T): Promise<void>;
  /** From what is on the disk now, which another process may have written since; no other can come in between. */
  update(change: (now: T) => T): Promise<T>;
}

/** What is done about a file that is not what was written there. */
export interface DamageCare<T> {
  readonly nowMs: () => number;
  readonly noted: (found: Found) => void;
  /** What stands in for a damaged file, made of the copy before it or of the standard, until a value is written again. */
  readonly standIn?: (value: T) => T;
  /** A newer version replaced the file while this one runs. The last value is still served, and writes are refused. */
  readonly notedNewer?: (newer: NewerFormatError) => void;
  /** Called before anything is written; throws StoreError to refuse the write. */
  readonly beforeWrite?: () => void;
  /** The format of this file, if it does not follow `currentFormat`. */
  readonly format?: number;
}

/**
 * Opens a document. General settings libraries replace their file with a truncated one on a full disk and report success, so this writes
 * aside, reads back and compares before it takes the place of the old file, and keeps the copy before as `.bak`.
 * Throws NewerFormatError if a newer version wrote the file.
 */
export function openDocument<T>(path: string, schema: z.ZodType<T>, standard: T, care: DamageCare<T>): Document<T> {
  mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
  let loaded = load(path, schema, standard, care);
  let seen = stampOf(path);
  let newer: NewerFormatError | null = null;
  const read = (): T => {
    if (stampOf(path) === seen) return loaded.value;
    try {
      loaded = load(path, schema, standard, care);
      newer = null;
    } catch (error) {
      if (!(error instanceof NewerFormatError)) throw error;
      newer = error;
    }
    seen = stampOf(path);
    if (newer !== null) care.notedNewer?.(newer);
    return loaded.value;
  };
  const readForUpdate = (): T => {
    const value = read();
    if (newer !== null) throw newer;
    return value;
  };
  const update = async (change: (now: T) => T): Promise<T> => {
    readForUpdate();
    care.beforeWrite?.();
    const release = await lockFor(path);
    try {
      const next = schema.parse(change(readForUpdate()));
      const stored = stampFormat(restoreUnknownKeys(loaded.stored, loaded.known, next), care.format ?? currentFormat);
      replace(path, `${JSON.stringify(stored, null, 2)}\n`);
      rmSync(backupInUse(path), { force: true });
      loaded = { stored, known: next, value: next };
      seen = stampOf(path);
      return next;
    } finally {
      release();
    }
  };
  return { read, update, write: async (next) => void (await update(() => next)) };
}

function tryLock(path: string): Lock {
  try {
    return takeLock(`${path}.lock`, randomUUID());
  } catch (error) {
    throw new StoreError("unwritable", { path, problem: (error as Error).message });
  }
}

/** Changes whenever another file took the path's place. */
function stampOf(path: string): string {
  const stat = statSync(path, { throwIfNoEntry: false, bigint: true });
  return stat === undefined ? "" : `${stat.ino} ${stat.size} ${stat.mtimeNs}`;
}

const lockTries = 40;
const lockPauseMs = 25;

/** A write takes a few milliseconds, so another process's lock is waited out; everything else goes on meanwhile. */
async function lockFor(path: string): Promise<() => void> {
  for (let left = lockTries; ; left -= 1) {
    const lock = tryLock(path);
    if (lock.kind === "held") return lock.release;
    if (left === 0)
      throw new StoreError("in-use", {
        path,
        lock: `${path}.lock`,
        pid: lock.by?.pid ?? "?",
        host: lock.by?.host ?? "?",
      });
    await pause(lockPauseMs);
  }
}

interface Parsed<T> {
  /** The JSON as it is on disk, with the keys that this version does not know. */
  readonly stored: unknown;
  readonly known: T;
}

/** An empty file that exists while the backup stands in for the file, so that the fallback is reported once. */
function backupInUse(path: string): string {
  return `${path}.bak.in-use`;
}

/** The file, else its backup, else the default. A corrupt file is moved aside, never overwritten, and every fallback is reported. */
function load<T>(
  path: string,
  schema: z.ZodType<T>,
  standard: T,
  care: DamageCare<T>,
): Parsed<T> & { readonly value: T } {
  const parse = (file: string): Parsed<T> | null => parseFile(file, schema, care.format ?? currentFormat);
  const current = parse(path);
  if (current !== null) {
    if (existsSync(backupInUse(path))) rmSync(backupInUse(path), { force: true });
    return { ...current, value: current.known };
  }
  const backup = parse(`${path}.bak`);
  const corrupt = (backup === null ? [path, `${path}.bak`] : [path]).filter((file) => existsSync(file));
  const [aside] = corrupt.map((file) => moveAside(file, care.nowMs()));
  if (aside !== undefined) care.noted({ path, aside, standIn: backup === null ? "nothing" : "copy-before" });
  if (backup !== null && !existsSync(backupInUse(path))) {
    if (aside === undefined) care.noted({ path, aside: `${path}.${care.nowMs()}`, standIn: "missing" });
    markBackupInUse(path);
  }
  const found = backup ?? { stored: undefined, known: standard };
  const isFallback = backup !== null || wasMovedAside(path);
  return { ...found, value: isFallback && care.standIn !== undefined ? care.standIn(found.known) : found.known };
}

function markBackupInUse(path: string): void {
  try {
    writeFileSync(backupInUse(path), "", { mode: 0o600 });
  } catch (error) {
    // On a full or read-only disk the fallback is reported again at the next start, which is safe.
    if (!(error instanceof Error && "syscall" in error)) throw error;
  }
}

/** Null if the file is missing or corrupt. Throws NewerFormatError. */
function parseFile<T>(path: string, schema: z.ZodType<T>, supported: number): Parsed<T> | null {
  if (!existsSync(path)) return null;
  try {
    const stored: unknown = JSON.parse(readFileSync(path, "utf8"));
    const format = readFormat(stored);
    if (format > supported) throw new NewerFormatError(path, format, supported);
    const parsed = parseKnown(schema, stored);
    return parsed === null ? null : { stored, known: parsed.value };
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

/** Puts a text in the place of one of Evenkeel's own files and keeps the copy before as `.bak`; either the old or the new one is there whole. */
export function replace(path: string, text: string): void {
  place(path, `${path}.new`, Buffer.from(text), true);
}

/**
 * The same for a user's file: nothing beside it is touched and no copy is left. A symbolic link stays, and its target is written.
 * A device or a pipe, such as /dev/stdout, is written to and not replaced.
 */
export function writeWhole(path: string, content: string | Uint8Array): void {
  try {
    const stat = statSync(path, { throwIfNoEntry: false });
    if (stat?.isDirectory() === true) throw new Error("files/directory");
    if (stat !== undefined && !stat.isFile()) return writeFileSync(path, content);
    const target = followLinks(path);
    place(target, `${target}.${randomUUID()}.new`, Buffer.from(content), false);
  } catch (error) {
    throw error instanceof StoreError
      ? error
      : new StoreError("unwritable", { path, problem: (error as Error).message });
  }
}

/** Unlike realpath, this also follows a link whose target does not exist yet. */
function followLinks(path: string): string {
  if (lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return path;
  return followLinks(resolve(realpathSync(dirname(path)), readlinkSync(path)));
}

function place(path: string, temporary: string, bytes: Buffer, keepsCopy: boolean): void {
  try {
    rmSync(temporary, { force: true });
    writeSynced(temporary, bytes);
    if (!readFileSync(temporary).equals(bytes)) throw new Error("what was read back is not what was written");
    if (keepsCopy && existsSync(path)) {
      rmSync(`${path}.bak`, { force: true });
      linkSync(path, `${path}.bak`);
    }
    renameSync(temporary, path);
    syncDirectory(dirname(path));
  } catch (error) {
    rmSync(temporary, { force: true });
    throw new StoreError("unwritable", { path, problem: (error as Error).message });
  }
}
