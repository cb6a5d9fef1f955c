import { existsSync, mkdirSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { renameWithRetry } from "../files/file-in-use";
import type { CorruptFile } from "../../../contract/model/corrupt-file";
import { createMessage } from "../../../contract/i18n/message";
import { databaseFileEndings } from "./sqlite-file";
import type { NewerFormatError } from "./store-error";

/**
 * What replaces damaged data. `copy-before`: the state was corrupt, and its copy fills the gaps. `nothing`: it had no copy.
 * `missing`: only the copy was left. `unreadable`: one kind of record was invalid, and is empty now. `rescued`: the readable
 * rows of the history were kept.
 */
const fallbackKinds = ["copy-before", "nothing", "missing", "unreadable", "rescued"] as const;
type FallbackKind = (typeof fallbackKinds)[number];

export interface CorruptFileReport {
  /** Where the damaged data is kept, in the `damaged` folder. */
  readonly aside: string;
  readonly fallback: FallbackKind;
}

/**
 * Records corrupt files until the user acknowledges them. The records survive restarts and are shared by all of the
 * user's processes.
 */
export interface CorruptFileTracker {
  note(found: CorruptFileReport): void;
  /**
   * Adds a user-facing notice that a newer version of Evenkeel wrote one of the data files. The user cannot dismiss
   * this notice; it stays until this process exits.
   */
  noteNewer(newer: NewerFormatError): void;
  /** Returns the notices about unusable data files that the user has not acknowledged yet, oldest first. */
  listUnacknowledged(): readonly CorruptFile[];
  acknowledge(damageId: string): void;
}

const quarantineFolderName = "damaged";

/**
 * Creates the tracker of corrupt data files. Each notice is saved as an empty marker file, so that saving works even on
 * a nearly full disk. For example, a corrupt file that was moved aside, and its marker:
 * ```
 * damaged/state.sqlite.1790000000000
 * damaged/state.sqlite.1790000000000.copy-before
 * ```
 */
export function createCorruptFileTracker(directory: string, onChange: () => void): CorruptFileTracker {
  const folder = join(directory, quarantineFolderName);
  /** Notices that could not be written to disk are kept in memory until this process exits. */
  const unsavedMarkers = new Set<string>();
  const newerFiles = new Map<string, CorruptFile>();
  const listMarkers = (): readonly string[] =>
    [...new Set([...listDirectory(folder), ...unsavedMarkers])].filter((name) => parseFallbackKind(name) !== undefined);
  return {
    note: ({ aside, fallback }) => {
      const name = `${basename(aside)}.${fallback}`;
      try {
        mkdirSync(folder, { recursive: true, mode: 0o700 });
        writeFileSync(join(folder, name), "", { mode: 0o600 });
      } catch {
        // The marker file could not be written, so keep the corruption notice in memory.
        unsavedMarkers.add(name);
      }
      onChange();
    },
    noteNewer: ({ path, sentence: reason }) => {
      const file = basename(path);
      if (newerFiles.has(file)) return;
      newerFiles.set(file, { damageId: `${file}.newer`, file, kind: "newer", sentence: reason });
      onChange();
    },
    listUnacknowledged: () => [
      ...listMarkers()
        .toSorted(compareByTime)
        .map((name) => buildCorruptionNotice(directory, folder, name)),
      ...newerFiles.values(),
    ],
    acknowledge: (damageId) => {
      if (!listMarkers().includes(damageId)) return;
      unsavedMarkers.delete(damageId);
      rmSync(join(folder, damageId), { force: true });
      onChange();
    },
  };
}

/** Returns the path under which a damaged file is kept, and creates its folder. */
export function locateQuarantine(path: string, nowMs: number): string {
  const folder = join(dirname(path), quarantineFolderName);
  mkdirSync(folder, { recursive: true, mode: 0o700 });
  return join(folder, `${basename(path)}.${nowMs}`);
}

/** Moves a corrupt database to the `damaged` folder, and returns its new path. */
export function quarantineDatabase(path: string, nowMs: number): string {
  const aside = locateQuarantine(path, nowMs);
  for (const ending of databaseFileEndings)
    if (existsSync(path + ending)) renameWithRetry(path + ending, aside + ending);
  return aside;
}

/** Returns the newest corrupt copy of a file that was moved aside at or after `sinceMs`, or null. */
export function findQuarantinedSince(path: string, sinceMs: number): string | null {
  const [folder, prefix] = [join(dirname(path), quarantineFolderName), `${basename(path)}.`];
  const timesMs = listDirectory(folder)
    .filter((name) => name.startsWith(prefix))
    .map((name) => Number(name.slice(prefix.length)))
    .filter((atMs) => atMs >= sinceMs);
  return timesMs.length === 0 ? null : join(folder, `${prefix}${Math.max(...timesMs)}`);
}

function listDirectory(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
}

function parseFallbackKind(name: string): FallbackKind | undefined {
  return fallbackKinds.find((one) => name.endsWith(`.${one}`));
}

function compareByTime(one: string, other: string): number {
  return parseMarkerTime(one) - parseMarkerTime(other);
}

function parseMarkerTime(name: string): number {
  return Number(/\.(\d+)\.[a-z-]+$/.exec(name)?.[1] ?? 0);
}

/** Builds the notice about a damaged file from the name of its marker. */
function buildCorruptionNotice(directory: string, folder: string, name: string): CorruptFile {
  const fallback = parseFallbackKind(name) ?? "nothing";
  const movedName = name.slice(0, -fallback.length - 1);
  const file = movedName.replace(/\.\d+$/, "");
  const params = { path: join(directory, file), aside: join(folder, movedName) };
  const kind = fallback === "rescued" ? "history-damaged" : "file-damaged";
  return { damageId: name, file, kind, sentence: createMessage(`store/damaged.${fallback}`, params) };
}
