import { mkdirSync, readdirSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import type { Damage } from "../../contract/model/damage";
import { sentence, type Code } from "../../contract/i18n/message";
import type { NewerFormatError } from "./store-error";

/**
 * What replaces an unusable file: its backup (`copy-before`) or the defaults (`nothing`). `missing` means that the file
 * did not exist and its backup is used.
 */
const standIns = ["copy-before", "nothing", "missing"] as const;
type StandIn = (typeof standIns)[number];

/** Describes a corrupt file that was moved to the `damaged` folder. */
export interface Found {
  readonly path: string;
  readonly aside: string;
  readonly standIn: StandIn;
}

/**
 * Records corrupt files until the user acknowledges them. The records survive restarts and are shared by all of the
 * user's processes.
 */
export interface DamageLog {
  note(found: Found): void;
  /**
   * Records a file written by a newer version. The notice cannot be acknowledged and lasts until this process exits.
   */
  noteNewer(newer: NewerFormatError): void;
  /** Returns the unacknowledged notices, oldest first. */
  unseen(): readonly Damage[];
  acknowledge(damageId: string): void;
}

const damagedFolder = "damaged";

/**
 * Creates the corruption log. Each notice is an empty marker file named after the moved file, so that it can be saved
 * even on a nearly full disk:
 * ```
 * damaged/inventory.json.1790000000000
 * damaged/inventory.json.1790000000000.copy-before
 * ```
 */
export function createDamageLog(directory: string, changed: () => void): DamageLog {
  const folder = join(directory, damagedFolder);
  /** Notices that could not be written to disk are kept in memory until this process exits. */
  const unkept = new Set<string>();
  const newerFiles = new Map<string, Damage>();
  const names = (): readonly string[] =>
    [...new Set([...namesIn(folder), ...unkept])].filter((name) => standInOf(name) !== undefined);
  return {
    note: ({ aside, standIn }) => {
      const name = `${basename(aside)}.${standIn}`;
      try {
        mkdirSync(folder, { recursive: true, mode: 0o700 });
        writeFileSync(join(folder, name), "", { mode: 0o600 });
      } catch {
        // Report the notice from memory. The disk error itself is reported by any other write that fails.
        unkept.add(name);
      }
      changed();
    },
    noteNewer: ({ path, sentence: reason }) => {
      const file = basename(path);
      if (newerFiles.has(file)) return;
      newerFiles.set(file, { damageId: `${file}.newer`, file, sentence: reason, isNewer: true });
      changed();
    },
    unseen: () => [
      ...names()
        .toSorted(byTime)
        .map((name) => told(directory, folder, name)),
      ...newerFiles.values(),
    ],
    acknowledge: (damageId) => {
      if (!names().includes(damageId)) return;
      unkept.delete(damageId);
      rmSync(join(folder, damageId), { force: true });
      changed();
    },
  };
}

/** Moves a corrupt file to the `damaged` folder under a timestamped name, and returns its new path. */
export function moveAside(path: string, nowMs: number): string {
  const aside = join(dirname(path), damagedFolder, `${basename(path)}.${nowMs}`);
  mkdirSync(dirname(aside), { recursive: true, mode: 0o700 });
  renameSync(path, aside);
  return aside;
}

/** Returns true if the file has ever been moved to the `damaged` folder. */
export function wasMovedAside(path: string): boolean {
  return namesIn(join(dirname(path), damagedFolder)).some((name) => name.startsWith(`${basename(path)}.`));
}

function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
}

function standInOf(name: string): StandIn | undefined {
  return standIns.find((one) => name.endsWith(`.${one}`));
}

function byTime(one: string, other: string): number {
  return timeOf(one) - timeOf(other);
}

function timeOf(name: string): number {
  return Number(/\.(\d+)\.[a-z-]+$/.exec(name)?.[1] ?? 0);
}

/**
 * Builds the notice for a marker file. If the preferences were corrupt, recoveries stay disabled until the user enables
 * them again, whatever the earlier setting was.
 */
function told(directory: string, folder: string, name: string): Damage {
  const standIn = standInOf(name) ?? "nothing";
  const movedName = name.slice(0, -standIn.length - 1);
  const file = movedName.replace(/(?:\.bak)?\.\d+$/, "");
  const facts = { path: join(directory, file), aside: join(folder, movedName) };
  const about = file === "preferences.json" ? "settings-damaged" : "damaged";
  return {
    damageId: name,
    file,
    sentence: sentence(`store/${about}.${standIn}`, { ...facts, paused: describePause(file) }),
  };
}

function describePause(file: string): Code {
  if (file === "preferences.json") return "store/automatic-switched-off";
  return file === "inventory.json" ? "store/automatic-withdrawn" : "store/automatic-paused";
}
