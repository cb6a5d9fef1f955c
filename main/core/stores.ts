import { z } from "zod";
import { importedHostSchema, type ImportedHost } from "../../contract/hosts";
import { clusterSchema, type Cluster } from "../../contract/inventory";
import { muteSchema, type Mute } from "../../contract/mutes";
import { maintenanceSchema, type Maintenance } from "../../contract/maintenance";
import { preferencesSchema, standardPreferences } from "../../contract/preferences";
import { reportedSchema, type Reported } from "../../contract/report";
import { createDebugLog } from "../store/debug-log";
import { createHistory } from "../store/history";
import { createKnownThen } from "../store/known-then";
import { createPast } from "../store/past";
import { openDocument } from "../store/durable-file";
import type { Clock } from "../clock";
import type { DamageCare } from "../store/durable-file";
import type { HandlerParts } from "./handler-parts";

/** About three thousand whole series; more of them reach less far back. */
const historyMaxBytes = 512 * 2 ** 20;
/** About a million findings that came and went. */
const pastMaxBytes = 256 * 2 ** 20;
/** Eight days of some fifty clusters, and their changes; of more it is less. */
const knownThenMaxBytes = 512 * 2 ** 20;

const debugLogMaxBytes = 5 * 2 ** 20;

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

/** What outlives the app, each in a file of its own; `at` gives the path of a name. */
export function openStores(
  at: (file: string) => string,
  clock: Clock,
  care: Omit<DamageCare<never>, "standIn">,
): Stores {
  const inventory = openDocument<Cluster[]>(at("inventory.json"), z.array(clusterSchema), [], care);
  const preferences = openDocument(at("preferences.json"), preferencesSchema, standardPreferences, {
    ...care,
    // Whether it was read only is what may have been lost.
    standIn: (one) => ({ ...one, readOnly: true }),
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
