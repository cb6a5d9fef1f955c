import { join } from "node:path";
import { z } from "zod";
import { incidentRecordSchema } from "../../../contract/model/history/incident";
import { noteSchema } from "../../../contract/model/note";
import { reportComparisonBaselineSchema } from "../../../contract/model/history/report";
import { importedHostSchema } from "../../../contract/model/hosts";
import { maintenanceSchema } from "../../../contract/model/maintenance";
import { muteSchema } from "../../../contract/model/mutes";
import { defaultPreferences, preferencesSchema, type Preferences } from "../../../contract/model/preferences";
import type { Clock } from "../../base/clock";
import type { Stores } from "../../services";
import { createActivityStore } from "../../base/store/activity";
import { createClusterStatusHistoryStore } from "../../base/store/assessments";
import { createDebugLog } from "../../base/store/debug-log";
import { findNewerFormat } from "../../base/store/directory-format";
import { createEventHistoryStore } from "../../base/store/events";
import { openHistory } from "../../base/store/history";
import { createIncidentActivityStore } from "../../base/store/incident-activity";
import { createJobRunStore } from "../../base/store/job-runs";
import { createLogMemoryStore } from "../../base/store/log-memory";
import { createMetricHistoryStore } from "../../base/store/metrics";
import type { RecordType, StoredDocument } from "../../base/store/state";
import { openInventory } from "./saved-clusters";

const debugLogMaxBytes = 5 * 2 ** 20;

const preferencesType: RecordType<Preferences> = {
  kind: "preferences",
  schema: preferencesSchema,
  afterRepair: (preferences) => ({ ...preferences, readOnly: true, automaticOff: true }),
};

export interface OpenStores extends Stores {
  /** Writes what is pending, and closes the two databases. */
  readonly closeStores: () => Promise<void>;
}

/** Opens a data directory that has been migrated. Throws NewerFormatError, before any write, if a newer version has used it. */
export function openStores(directory: string, clock: Clock, noticesChanged = (): void => undefined): OpenStores {
  const { corruptFiles, options, state, inventory } = openInventory(directory, clock, noticesChanged);
  const openList = <T>(kind: string, entry: z.ZodType<T>): StoredDocument<T[]> =>
    state.openDocument({ kind, schema: () => z.array(entry) }, []);
  const preferences = state.openDocument(preferencesType, defaultPreferences);
  const historyDeps = { database: openHistory(options), nowMs: options.nowMs };
  const buffered = {
    history: createMetricHistoryStore(historyDeps),
    past: createEventHistoryStore(historyDeps),
    statusHistory: createClusterStatusHistoryStore(historyDeps),
    activity: createActivityStore(historyDeps),
  };
  return {
    ...buffered,
    corruptFiles,
    state,
    preferences,
    inventory,
    hosts: openList("hosts", importedHostSchema),
    reported: openList("reported", reportComparisonBaselineSchema),
    incidents: openList("incidents", incidentRecordSchema),
    notes: openList("notes", noteSchema),
    mutes: openList("mutes", muteSchema),
    maintenance: openList("maintenance", maintenanceSchema),
    incidentActivity: createIncidentActivityStore(historyDeps),
    logMemory: createLogMemoryStore(historyDeps),
    jobRuns: createJobRunStore(historyDeps),
    debugLog: createDebugLog({
      path: join(directory, "debug.log"),
      isOn: () => preferences.read().debugLog === true,
      nowMs: options.nowMs,
      maxBytes: debugLogMaxBytes,
    }),
    closeStores: async () => {
      state.close();
      for (const store of Object.values(buffered)) await store.flush();
      await historyDeps.database.close();
    },
  };
}

/**
 * Returns the reason why the state of the data directory blocks recoveries, or null. "newer" means that a newer
 * Evenkeel version wrote the data, which blocks all recoveries. "fallback" means that the user has not yet acknowledged
 * damaged data, which blocks only automatic recoveries.
 */
export function findDataDirectoryBlocker(directory: string, stores: Stores): "newer" | "fallback" | null {
  // Damage is found only when a record is read.
  for (const document of [stores.inventory, stores.preferences, stores.hosts, stores.maintenance]) document.read();
  const newer = findNewerFormat(directory);
  if (newer !== null) stores.corruptFiles.noteNewer(newer);
  const kinds = stores.corruptFiles.listUnacknowledged().map(({ kind }) => kind);
  if (kinds.includes("newer")) return "newer";
  return kinds.includes("file-damaged") ? "fallback" : null;
}
