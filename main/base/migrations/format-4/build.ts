// Format 4 keeps the state in state.sqlite and the history in history.sqlite. It reads formats 1, 2 and 3 directly.
import { existsSync, rmSync } from "node:fs";
import { join } from "node:path";
import { renameWithRetry } from "../../files/file-in-use";
import { stringifyRecord } from "../../files/storable-json";
import { createCorruptFileTracker, locateQuarantine } from "../../store/corruption-log";
import { readFileOrNull } from "../../store/local-system";
import { parseVault } from "../../store/secrets";
import { fillNewDatabase, putRow, repairKind, stateCopyFileName, stateFileName } from "../../store/state-file";
import { importHistory } from "./history";
import { readJournalledRuns } from "./journal-runs";
import { openJsonFiles, type ImportedRecord } from "./json-files";
import { importOperations } from "./operations";
import { importRecords } from "./records";
import { importSettings } from "./settings";
import { addFindingTraits } from "./traits";

export async function buildDatabases(directory: string, target: string): Promise<void> {
  const notices = createCorruptFileTracker(directory, () => undefined);
  const files = openJsonFiles(directory, notices.note);
  const runs = readJournalledRuns(directory);
  const { clusters, records: settings } = importSettings(files);
  const records = [...settings, ...importRecords(files), ...importOperations(files, clusters, runs)];
  const isDamaged = notices.listUnacknowledged().some(({ kind }) => kind === "file-damaged");
  const distrusted = isDamaged ? records.map((one) => ({ ...one, isRestored: true })) : records;
  const repair = { kind: repairKind, key: "", value: Date.now(), changedMs: Date.now(), isRestored: false };
  const all = isDamaged || files.wasLost("preferences.json") ? [...distrusted, repair] : distrusted;
  for (const name of [stateFileName, stateCopyFileName]) writeState(join(target, name), all);
  await importHistory({ directory, target, files, noted: notices.note, runs: runs.map(({ run }) => run) });
  removeVaultBackup(join(directory, "secrets.json"));
}

function writeState(path: string, records: readonly ImportedRecord[]): void {
  fillNewDatabase(path, (database) => {
    const markRestored = database.prepare("UPDATE record SET restored = 1 WHERE kind = ? AND key = ?");
    for (const { kind, key, value, changedMs, isRestored } of records) {
      if (value === null || value === undefined) continue;
      putRow(database, kind, key, stringifyRecord(addFindingTraits(value)), changedMs);
      if (isRestored) markRestored.run(kind, key);
    }
  });
}

/** The secrets stay in their file, and never reach the backup folder, where a deleted one would live on. */
function removeVaultBackup(path: string): void {
  const isSound = (file: string): boolean => parseVault(file, readFileOrNull(file) ?? "") !== null;
  if (isSound(path) || !isSound(`${path}.bak`)) rmSync(`${path}.bak`, { force: true });
  else {
    if (existsSync(path)) renameWithRetry(path, locateQuarantine(path, Date.now()));
    renameWithRetry(`${path}.bak`, path);
  }
  rmSync(`${path}.bak.in-use`, { force: true });
}
