// Reads the JSON files of formats 1 to 3 as their releases did: a corrupt or missing file gives way to its `.bak` copy.
import { copyFileSync, existsSync, readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import type { z } from "zod";
import { currentFormatVersion, isRecord, readFormatVersion } from "../../files/format-version";
import { findQuarantinedSince, locateQuarantine, type CorruptFileReport } from "../../store/corruption-log";
import { NewerFormatError } from "../../store/store-error";

export interface ImportedFile<T> {
  readonly value: T;
  readonly changedMs: number;
  /** Set if the value is the `.bak` copy's, which may lack the last change. */
  readonly isRestored: boolean;
}

export interface ImportedRecord extends ImportedFile<unknown> {
  readonly kind: string;
  readonly key: string;
}

export interface JsonFiles {
  /** Leaves a notice if the file is damaged. */
  read<T>(name: string, schema: z.ZodType<T>): ImportedFile<T> | null;
  /** For what can be computed again, whose damage needs no notice. */
  readDerived<T>(name: string, schema: z.ZodType<T>): ImportedFile<T> | null;
  /** Lists the JSON files in a folder and below it, including those of which only the copy is left. */
  listFolder(folder: string): readonly string[];
  /** Returns true if an earlier release has found the file corrupt, and it has not been written since. */
  wasLost(name: string): boolean;
}

export function openJsonFiles(directory: string, noted: (found: CorruptFileReport) => void): JsonFiles {
  function readDerived<T>(name: string, schema: z.ZodType<T>): ImportedFile<T> | null {
    const path = join(directory, name);
    return parseFile(path, schema, false) ?? parseFile(`${path}.bak`, schema, true);
  }

  /** The notice is named after the file's time, so that a repeated migration leaves only one. */
  function noteDamage(path: string, hasCopy: boolean): void {
    const source = [path, `${path}.bak`].find((one) => existsSync(one));
    const wasNoted = source !== path && existsSync(`${path}.bak.in-use`);
    if (source === undefined || wasNoted) return;
    const aside = locateQuarantine(path, Math.round(statSync(source).mtimeMs));
    if (source !== path && hasCopy) return noted({ aside, fallback: "missing" });
    copyFileSync(source, aside);
    noted({ aside, fallback: hasCopy ? "copy-before" : "nothing" });
  }

  return {
    readDerived,
    read: (name, schema) => {
      const file = readDerived(name, schema);
      if (file === null || file.isRestored) noteDamage(join(directory, name), file !== null);
      return file;
    },
    listFolder: (folder) => {
      const path = join(directory, folder);
      const names = existsSync(path) ? readdirSync(path, { recursive: true, encoding: "utf8" }) : [];
      const documents = names.map((name) => name.replace(/\.bak$/, "")).filter((name) => name.endsWith(".json"));
      return [...new Set(documents)].map((name) => join(folder, name));
    },
    wasLost: (name) => !existsSync(join(directory, name)) && findQuarantinedSince(join(directory, name), 0) !== null,
  };
}

/** Returns the key that a file in one of the folders is named after. */
export function parseFileKey(name: string): string {
  return decodeURIComponent(basename(name).replace(/(?:\.data|\.settings)?\.json$/, ""));
}

function parseFile<T>(path: string, schema: z.ZodType<T>, isRestored: boolean): ImportedFile<T> | null {
  if (!existsSync(path)) return null;
  try {
    const stored: unknown = JSON.parse(readFileSync(path, "utf8"));
    const bare = Array.isArray(stored) ? stored.map((entry) => omitFormat(path, entry)) : omitFormat(path, stored);
    const parsed = schema.safeParse(bare);
    return parsed.success ? { value: parsed.data, changedMs: statSync(path).mtimeMs, isRestored } : null;
  } catch (error) {
    if (error instanceof SyntaxError) return null;
    throw error;
  }
}

/** Format 3 put its number into each object, or each entry of a list. */
function omitFormat(path: string, stored: unknown): unknown {
  const format = readFormatVersion(stored);
  if (format > currentFormatVersion) throw new NewerFormatError(path, format, currentFormatVersion);
  if (!isRecord(stored) || format === 0) return stored;
  const { format: _format, ...rest } = stored;
  return rest;
}
