import { z } from "zod";
import { importedHostSchema, type ImportedHost } from "../../contract/model/hosts";
import { clusterSchema, type Cluster } from "../../contract/model/inventory";
import { muteSchema, type Mute } from "../../contract/model/mutes";
import { maintenanceSchema, type Maintenance } from "../../contract/model/maintenance";
import { preferencesSchema, defaultPreferences } from "../../contract/model/preferences";
import { reportBaselineSchema, type ReportBaseline } from "../../contract/model/report";
import { createCorruptionLog, type CorruptionLog } from "../store/corruption-log";
import { writeDirectoryFormat } from "../store/directory-format";
import { checkFileFormat, formatMarkerFileName, findNewerFormatFile } from "../store/newer-data";
import { createDebugLog } from "../store/debug-log";
import { createMetricHistoryStore } from "../store/metrics";
import { createAssessmentHistoryStore } from "../store/assessments";
import { createEventHistoryStore } from "../store/events";
import { openDocument } from "../store/durable-file";
import type { Clock } from "../clock";
import type { DocumentOptions } from "../store/durable-file";
import type { HandlerDeps } from "./handlers/handler-deps";

/** Enough for about 3,000 metric series at full retention. With more series, retention is shorter. */
const metricHistoryMaxBytes = 512 * 2 ** 20;
/** Enough for about a million resolved findings. */
const eventHistoryMaxBytes = 256 * 2 ** 20;
/**
 * Enough for eight days of assessments and state changes for about 50 clusters. With more clusters, retention is
 * shorter.
 */
const assessmentHistoryMaxBytes = 512 * 2 ** 20;

const debugLogMaxBytes = 5 * 2 ** 20;

type CorruptionHandling = Omit<DocumentOptions<never>, "standIn">;

type Stores = Pick<
  HandlerDeps,
  | "inventory"
  | "preferences"
  | "debugLog"
  | "history"
  | "past"
  | "knownThen"
  | "hosts"
  | "reported"
  | "mutes"
  | "maintenance"
>;

/** Opens the data directory. Throws NewerFormatError, before anything is written, if a newer version has used it. */
export function openDataDirectory(
  directory: string,
  clock: Clock,
  noticesChanged: () => void,
): { readonly damage: CorruptionLog; readonly care: CorruptionHandling } {
  const newer = findNewerFormatFile(directory);
  if (newer !== null) throw newer;
  const damage = createCorruptionLog(directory, noticesChanged);
  return {
    damage,
    care: {
      nowMs: () => clock.nowMs(),
      noted: damage.note,
      notedNewer: damage.noteNewer,
      beforeWrite: () => {
        const appeared = findNewerFormatFile(directory, { skipDatabases: true });
        if (appeared !== null) throw appeared;
        writeDirectoryFormat(directory);
      },
    },
  };
}

/**
 * Returns the reason that recoveries are blocked, if any. `newer` (data written by a newer version) blocks all
 * recoveries. `fallback` (a corrupt file that the user has not acknowledged) blocks the automatic ones.
 */
export function findDataBlocker(directory: string, stores: Stores, damage: CorruptionLog): "newer" | "fallback" | null {
  // Read each document, because that is the only way to detect that its file has changed.
  for (const document of [stores.inventory, stores.preferences, stores.hosts, stores.maintenance]) document.read();
  const newer = checkFileFormat(directory, formatMarkerFileName);
  if (newer !== null) damage.noteNewer(newer);
  const notices = damage.unseen();
  if (notices.some(({ isNewer }) => isNewer)) return "newer";
  return notices.length > 0 ? "fallback" : null;
}

/** Opens the persistent stores, each in its own file. `at` returns the path for a file name. */
export function openStores(at: (file: string) => string, clock: Clock, care: CorruptionHandling): Stores {
  const inventory = openDocument<Cluster[]>(at("inventory.json"), z.array(clusterSchema), [], {
    ...care,
    // When restoring from a backup, disable automatic recovery, because the lost change may have disabled it for any
    // cluster.
    standIn: (clusters) => clusters.map(({ automatic: _withdrawn, ...cluster }) => cluster),
  });
  const preferences = openDocument(at("preferences.json"), preferencesSchema, defaultPreferences, {
    ...care,
    // When restoring from a backup, turn on read-only mode and disable automatic recovery, because the lost change may
    // have done either.
    standIn: (one) => ({ ...one, readOnly: true, automaticOff: true }),
  });
  const debugLog = createDebugLog({
    path: at("debug.log"),
    isOn: () => preferences.read().debugLog === true,
    nowMs: () => clock.nowMs(),
    maxBytes: debugLogMaxBytes,
  });
  const history = createMetricHistoryStore({
    path: at("history.sqlite"),
    nowMs: () => clock.nowMs(),
    maxBytes: metricHistoryMaxBytes,
  });
  const past = createEventHistoryStore({
    path: at("past.sqlite"),
    nowMs: () => clock.nowMs(),
    maxBytes: eventHistoryMaxBytes,
  });
  const knownThen = createAssessmentHistoryStore({
    path: at("known.sqlite"),
    nowMs: () => clock.nowMs(),
    maxBytes: assessmentHistoryMaxBytes,
  });
  const hosts = openDocument<ImportedHost[]>(at("hosts.json"), z.array(importedHostSchema), [], care);
  const reported = openDocument<ReportBaseline[]>(at("reported.json"), z.array(reportBaselineSchema), [], care);
  const mutes = openDocument<Mute[]>(at("mutes.json"), z.array(muteSchema), [], care);
  const maintenance = openDocument<Maintenance[]>(at("maintenance.json"), z.array(maintenanceSchema), [], care);
  return { inventory, preferences, debugLog, history, past, knownThen, hosts, reported, mutes, maintenance };
}
