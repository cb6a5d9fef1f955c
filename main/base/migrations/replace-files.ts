// Runs a migration so that a crash at any moment leaves either the old files or the complete new ones.
//
// The new files are built in `upgrade.new`. Renaming that folder to `upgrade.ready` is the commit. The old files then
// move to the backup folder, the folder is renamed to `upgrade.install`, and the new files move out of it. The next
// start repeats an unfinished build, and continues from either of the other two names.
import { randomUUID } from "node:crypto";
import { copyFileSync, existsSync, mkdirSync, readdirSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { syncDirectory } from "../files/durable-write";
import { renameWithRetry } from "../files/file-in-use";
import { locateFormatFile, readDirectoryFormat, writeDirectoryFormat } from "../store/directory-format";
import { readDiskSpace } from "../store/disk-space";
import { tryAcquireLock, waitForLock } from "../store/lock";
import { stateLockFileName } from "../store/state-file";
import { StoreError } from "../store/store-error";

export interface Migration {
  /** The format that it writes. */
  readonly format: number;
  /** Recognizes a directory of an earlier format that has no `format.json`. */
  hasEarlierFiles(names: readonly string[]): boolean;
  /** Returns true for a file or folder that moves to the backup. */
  isReplaced(name: string): boolean;
  /** Writes the new files to `target`, and flushes them. */
  build(directory: string, target: string): Promise<void>;
}

const stages = { building: "upgrade.new", ready: "upgrade.ready", installing: "upgrade.install" } as const;
/** For the empty databases, and their journals. */
const spareBytes = 4 * 2 ** 20;

export async function runMigration(directory: string, migration: Migration, isDue: () => boolean): Promise<void> {
  const releases: (() => void)[] = [];
  try {
    if (readDirectoryFormat(directory).backup === undefined) requireSpace(directory, migration);
    releases.push(waitForLock(join(directory, stateLockFileName)));
    // Another process may have done it while this one waited.
    if (!isDue()) return;
    releases.push(lockJournal(directory));
    await replaceFiles(directory, migration);
  } catch (error) {
    if (error instanceof StoreError && error.kind !== "unwritable") throw error;
    const problem = error instanceof StoreError ? String(error.facts["problem"]) : (error as Error).message;
    throw new StoreError("upgrade-failed", { directory, problem });
  } finally {
    for (const release of releases.toReversed()) release();
  }
}

function requireSpace(directory: string, migration: Migration): void {
  const names = readdirSync(directory).filter((name) => migration.isReplaced(name) || isChainedLog(name));
  const needed = names.reduce((sum, name) => sum + measureBytes(join(directory, name)), spareBytes);
  const free = readDiskSpace(directory)?.freeBytes ?? Infinity;
  if (free < needed) throw new StoreError("upgrade-no-space", { directory, needed, free });
}

function measureBytes(path: string): number {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat?.isDirectory() !== true) return stat?.size ?? 0;
  return readdirSync(path).reduce((sum, name) => sum + measureBytes(join(path, name)), 0);
}

/** Every release holds this lock while its app or `watch` runs, and would go on writing the old files. */
function lockJournal(directory: string): () => void {
  const path = join(directory, "journal.lock");
  const lock = tryAcquireLock(path, randomUUID());
  if (lock.kind === "held") return lock.release;
  throw new StoreError("upgrade-blocked", {
    directory,
    lock: path,
    pid: String(lock.by?.pid ?? "?"),
    host: lock.by?.host ?? "?",
  });
}

async function replaceFiles(directory: string, migration: Migration): Promise<void> {
  const [ready, installing] = [join(directory, stages.ready), join(directory, stages.installing)];
  const backup = join(directory, readDirectoryFormat(directory).backup ?? begin(directory));
  if (!existsSync(ready) && !existsSync(installing)) await buildOrUndo(directory, backup, migration);
  if (existsSync(ready)) {
    const replaced = readdirSync(directory).filter((name) => migration.isReplaced(name));
    moveAll(replaced, directory, backup);
    renameWithRetry(ready, installing);
    syncDirectory(directory);
  }
  moveAll(readdirSync(installing), installing, directory);
  writeDirectoryFormat(directory);
  rmSync(installing, { recursive: true });
}

/** Raises the format first, so that an earlier release that starts meanwhile refuses the directory. Returns the backup's name. */
function begin(directory: string): string {
  const time = new Date().toISOString().replace(/[-:]|\.\d+/g, "");
  const name = `backup-${time}-${randomUUID().slice(0, 4)}`;
  for (const stage of Object.values(stages)) rmSync(join(directory, stage), { recursive: true, force: true });
  mkdirSync(join(directory, name), { mode: 0o700 });
  if (existsSync(locateFormatFile(directory)))
    copyFileSync(locateFormatFile(directory), locateFormatFile(join(directory, name)));
  writeDirectoryFormat(directory, name);
  return name;
}

async function buildOrUndo(directory: string, backup: string, migration: Migration): Promise<void> {
  const building = join(directory, stages.building);
  try {
    rmSync(building, { recursive: true, force: true });
    mkdirSync(building, { mode: 0o700 });
    await migration.build(directory, building);
    // The logs stay in use, and an earlier release refuses one that has lines of a later format.
    for (const name of readdirSync(directory).filter(isChainedLog))
      copyFileSync(join(directory, name), join(backup, name));
    syncDirectory(building);
    renameWithRetry(building, join(directory, stages.ready));
  } catch (error) {
    rmSync(building, { recursive: true, force: true });
    if (existsSync(locateFormatFile(backup))) renameWithRetry(locateFormatFile(backup), locateFormatFile(directory));
    else rmSync(locateFormatFile(directory));
    rmSync(backup, { recursive: true, force: true });
    throw error;
  }
  syncDirectory(directory);
}

function isChainedLog(name: string): boolean {
  return name.endsWith(".log") && name !== "debug.log";
}

function moveAll(names: readonly string[], from: string, to: string): void {
  for (const name of names) renameWithRetry(join(from, name), join(to, name));
  syncDirectory(to);
  syncDirectory(from);
}
