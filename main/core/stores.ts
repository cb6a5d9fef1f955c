import { z } from "zod";
import { importedHostSchema, type ImportedHost } from "../../contract/model/hosts";
import { clusterSchema, type Cluster } from "../../contract/model/inventory";
import { muteSchema, type Mute } from "../../contract/model/mutes";
import { maintenanceSchema, type Maintenance } from "../../contract/model/maintenance";
import { preferencesSchema, standardPreferences } from "../../contract/model/preferences";
import { reportedSchema, type Reported } from "../../contract/model/report";
import { createDamageLog, type DamageLog } from "../store/damage-log";
import { markDirectory } from "../store/directory-format";
import { checkFile, directoryMarker, findNewerData } from "../store/newer-data";
import { createDebugLog } from "../store/debug-log";
import { createHistory } from "../store/history";
import { createKnownThen } from "../store/known-then";
import { createPast } from "../store/past";
import { openDocument } from "../store/durable-file";
import type { Clock } from "../clock";
import type { DamageCare } from "../store/durable-file";
import type { HandlerParts } from "./handlers/handler-parts";

/** Enough for about 3,000 metric series at full retention. With more series, retention is shorter. */
const historyMaxBytes = 512 * 2 ** 20;
/** Enough for about a million resolved findings. */
const pastMaxBytes = 256 * 2 ** 20;
/**
 * Enough for eight days of assessments and state changes for about 50 clusters. With more clusters, retention is
 * shorter.
 */
const knownThenMaxBytes = 512 * 2 ** 20;

const debugLogMaxBytes = 5 * 2 ** 20;

type Care = Omit<DamageCare<never>, "standIn">;

type Stores = Pick<
  HandlerParts,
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
): { readonly damage: DamageLog; readonly care: Care } {
  const newer = findNewerData(directory);
  if (newer !== null) throw newer;
  const damage = createDamageLog(directory, noticesChanged);
  return {
    damage,
    care: {
      nowMs: () => clock.nowMs(),
      noted: damage.note,
      notedNewer: damage.noteNewer,
      beforeWrite: () => {
        const appeared = findNewerData(directory, { skipDatabases: true });
        if (appeared !== null) throw appeared;
        markDirectory(directory);
      },
    },
  };
}

/**
 * Returns the reason that recoveries are blocked, if any. `newer` (data written by a newer version) blocks all
 * recoveries. `fallback` (a corrupt file that the user has not acknowledged) blocks the automatic ones.
 */
export function findDataHold(directory: string, stores: Stores, damage: DamageLog): "newer" | "fallback" | null {
  // Read each document, because that is the only way to detect that its file has changed.
  for (const document of [stores.inventory, stores.preferences, stores.hosts, stores.maintenance]) document.read();
  const newer = checkFile(directory, directoryMarker);
  if (newer !== null) damage.noteNewer(newer);
  const notices = damage.unseen();
  if (notices.some(({ isNewer }) => isNewer)) return "newer";
  return notices.length > 0 ? "fallback" : null;
}

/** Opens the persistent stores, each in its own file. `at` returns the path for a file name. */
export function openStores(at: (file: string) => string, clock: Clock, care: Care): Stores {
  const inventory = openDocument<Cluster[]>(at("inventory.json"), z.array(clusterSchema), [], {
    ...care,
    // When restoring from a backup, disable automatic recovery, because the lost change may have disabled it for any
    // cluster.
    standIn: (clusters) => clusters.map(({ automatic: _withdrawn, ...cluster }) => cluster),
  });
  const preferences = openDocument(at("preferences.json"), preferencesSchema, standardPreferences, {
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
  const history = createHistory({ path: at("history.sqlite"), nowMs: () => clock.nowMs(), maxBytes: historyMaxBytes });
  const past = createPast({ path: at("past.sqlite"), nowMs: () => clock.nowMs(), maxBytes: pastMaxBytes });
  const knownThen = createKnownThen({
    path: at("known.sqlite"),
    nowMs: () => clock.nowMs(),
    maxBytes: knownThenMaxBytes,
  });
  const hosts = openDocument<ImportedHost[]>(at("hosts.json"), z.array(importedHostSchema), [], care);
  const reported = openDocument<Reported[]>(at("reported.json"), z.array(reportedSchema), [], care);
  const mutes = openDocument<Mute[]>(at("mutes.json"), z.array(muteSchema), [], care);
  const maintenance = openDocument<Maintenance[]>(at("maintenance.json"), z.array(maintenanceSchema), [], care);
  return { inventory, preferences, debugLog, history, past, knownThen, hosts, reported, mutes, maintenance };
}
