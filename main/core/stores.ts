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

/** About three thousand whole series; more of them reach less far back. */
const historyMaxBytes = 512 * 2 ** 20;
/** About a million findings that came and went. */
const pastMaxBytes = 256 * 2 ** 20;
/** Eight days of some fifty clusters, and their changes; of more it is less. */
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

/** Why changes to clusters are held back: `newer` data bars all recoveries, an unconfirmed `fallback` the automatic ones. */
export function findDataHold(directory: string, stores: Stores, damage: DamageLog): "newer" | "fallback" | null {
  // A file that changed since the last read is only noticed by reading it.
  for (const document of [stores.inventory, stores.preferences, stores.hosts, stores.maintenance]) document.read();
  const newer = checkFile(directory, directoryMarker);
  if (newer !== null) damage.noteNewer(newer);
  const notices = damage.unseen();
  if (notices.some(({ isNewer }) => isNewer)) return "newer";
  return notices.length > 0 ? "fallback" : null;
}

/** What outlives the app, each in a file of its own; `at` gives the path of a name. */
export function openStores(at: (file: string) => string, clock: Clock, care: Care): Stores {
  const inventory = openDocument<Cluster[]>(at("inventory.json"), z.array(clusterSchema), [], {
    ...care,
    // The lost change may have withdrawn a permission, and nothing shows which.
    standIn: (clusters) => clusters.map(({ automatic: _withdrawn, ...cluster }) => cluster),
  });
  const preferences = openDocument(at("preferences.json"), preferencesSchema, standardPreferences, {
    ...care,
    // The lost change may have turned on either switch.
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
