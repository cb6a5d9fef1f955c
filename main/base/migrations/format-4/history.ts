// Copies the six history databases and the incidents' activity into history.sqlite.
import { copyFileSync, existsSync, statSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { z } from "zod";
import type { RunRecord } from "../../../../contract/model/recovery";
import { currentFormatVersion } from "../../files/format-version";
import { locateQuarantine, type CorruptFileReport } from "../../store/corruption-log";
import { historyFileName, openTables, rescuePart } from "../../store/history";
import { historyLayout, historyPartNames, historyParts, type HistoryPartName } from "../../store/history-layout";
import { insertActivityCopy } from "../../store/incident-activity";
import { createTables, isCorruptionError, openDatabase, type Database } from "../../store/sqlite-file";
import { listColumns } from "../../store/sqlite-rescue";
import { NewerFormatError } from "../../store/store-error";
import { upgradeAssessments } from "./assessments";
import { judgeEpisodes } from "./episodes";
import { parseFileKey, type JsonFiles } from "./json-files";

interface HistoryImport {
  readonly directory: string;
  readonly target: string;
  readonly files: JsonFiles;
  readonly runs: readonly RunRecord[];
  readonly noted: (found: CorruptFileReport) => void;
}

const sourceNames: Readonly<Record<HistoryPartName, string>> = {
  metrics: historyFileName,
  events: "past.sqlite",
  assessments: "known.sqlite",
  activity: "activity.sqlite",
  incidents: historyFileName,
  logs: "logs.sqlite",
  jobs: "jobs.sqlite",
};

/** Format 1 did not record when a series was last written. */
const fillNewestSql = `
  UPDATE series SET newest = (SELECT max(at) FROM step WHERE step.series = series.id AND ring = 2) WHERE newest IS NULL`;

export async function importHistory(from: HistoryImport): Promise<void> {
  const sources = historyPartNames.flatMap((part) => {
    const path = [sourceNames[part], historyFileName].map((name) => join(from.directory, name)).find(existsSync);
    return path === undefined ? [] : { part, path };
  });
  if (sources.length === 0) return;
  // An unfinished file is deleted, so only its last commit must be flushed.
  const database = openDatabase(join(from.target, historyFileName), "PRAGMA synchronous = OFF");
  try {
    createTables(database, historyLayout);
    for (const { part, path } of sources) await copyOrRescue(database, part, path, from.noted);
    importActivityCopies(database, from.files);
    openTables(database, "metrics", Infinity).transact(() => database.exec(fillNewestSql));
    upgradeAssessments(database);
    judgeEpisodes(openTables(database, "events", Infinity), from.runs);
    database.exec("PRAGMA synchronous = FULL; PRAGMA journal_mode = WAL");
  } finally {
    database.close();
  }
}

async function copyOrRescue(
  database: Database,
  part: HistoryPartName,
  path: string,
  noted: HistoryImport["noted"],
): Promise<void> {
  try {
    copyPart(database, part, path);
  } catch (error) {
    if (!isCorruptionError(error) && !/constraint failed|cannot store/.test((error as Error).message)) throw error;
    const aside = locateQuarantine(join(dirname(path), historyFileName), Math.round(statSync(path).mtimeMs));
    copyFileSync(path, aside);
    noted({ aside, fallback: "rescued" });
    await rescuePart(path, database, part);
  }
}

/** A table or column that a release did not have yet stays empty. */
function copyPart(database: Database, part: HistoryPartName, path: string): void {
  const tables = openTables(database, part, Infinity);
  database.prepare("ATTACH ? AS earlier").run(path);
  try {
    const format = (database.prepare("PRAGMA earlier.user_version").get() as { user_version: number }).user_version;
    if (format > currentFormatVersion) throw new NewerFormatError(path, format, currentFormatVersion);
    tables.transact(() => {
      for (const table of historyParts[part].tables) {
        const columns = listColumns(database, table, "earlier").join();
        if (columns !== "") database.exec(`INSERT INTO main.${table} (${columns}) SELECT * FROM earlier.${table}`);
      }
    });
  } finally {
    database.exec("DETACH earlier");
  }
}

/** The files are `incident-activity/CLUSTER/INCIDENT.json`, with the cluster's ID in hexadecimal. */
function importActivityCopies(database: Database, files: JsonFiles): void {
  const tables = openTables(database, "incidents", Infinity);
  tables.transact(() => {
    for (const name of files.listFolder("incident-activity")) {
      const report = files.readDerived(name, z.object({ report: z.unknown() }))?.value.report ?? null;
      const incidentId = parseFileKey(name);
      const clusterId = Buffer.from(basename(dirname(name)), "hex").toString();
      const fromMs = Date.parse(incidentId.replace(/^(\d{4})(\d\d)(\d\d)-(\d\d)(\d\d)(\d\d)-.*/, "$1-$2-$3T$4:$5:$6Z"));
      if (report !== null && !Number.isNaN(fromMs))
        insertActivityCopy(tables, { clusterId, incidentId, fromMs, report });
    }
  });
}
