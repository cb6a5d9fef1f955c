// Brings a data directory to the current format. This folder is the only code that knows an earlier one.
import { existsSync, readdirSync } from "node:fs";
import { findNewerFormat, readDirectoryFormat } from "../store/directory-format";
import { hasEarlierFiles, isReplaced } from "./format-4/file-names";
import type { Migration } from "./replace-files";

/** Oldest first. A migration's code is loaded only if it has work to do. */
const migrations: readonly Migration[] = [
  {
    format: 4,
    hasEarlierFiles,
    isReplaced,
    build: async (directory, target) => (await import("./format-4/build")).buildDatabases(directory, target),
  },
];

/** Throws StoreError if the data is newer, or cannot be upgraded now. It is then as it was. */
export async function migrateDataDirectory(directory: string): Promise<void> {
  for (const migration of migrations) {
    if (!isDue(directory, migration)) continue;
    const { runMigration } = await import("./replace-files");
    await runMigration(directory, migration, () => isDue(directory, migration));
  }
}

/** Formats 1 and 2 have no `format.json`, and are known by their files. */
function isDue(directory: string, migration: Migration): boolean {
  const newer = findNewerFormat(directory);
  if (newer !== null) throw newer;
  const { format, backup } = readDirectoryFormat(directory);
  if (backup !== undefined) return format === migration.format;
  if (format > 0) return format < migration.format;
  return existsSync(directory) && migration.hasEarlierFiles(readdirSync(directory));
}
