// Opens the saved clusters without the other stores, whose schemas take longer to load than `evenkeel list` takes to run.
import { z } from "zod";
import { clusterSchema, type Cluster } from "../../../contract/model/inventory";
import type { Clock } from "../../base/clock";
import { createCorruptFileTracker } from "../../base/store/corruption-log";
import { findNewerFormat } from "../../base/store/directory-format";
import { openState, type RecordType } from "../../base/store/state";

const inventoryType: RecordType<Cluster[]> = {
  kind: "inventory",
  schema: () => z.array(clusterSchema),
  afterRepair: (clusters) => clusters.map(({ automatic: _withdrawn, canary: _removed, ...cluster }) => cluster),
};

/** Throws StoreError if a newer Evenkeel has written the data. The caller closes `state`. */
export function openInventory(directory: string, clock: Clock, noticesChanged = (): void => undefined) {
  const newer = findNewerFormat(directory);
  if (newer !== null) throw newer;
  const corruptFiles = createCorruptFileTracker(directory, noticesChanged);
  const options = { directory, nowMs: () => clock.nowMs(), noted: corruptFiles.note };
  const state = openState({ ...options, notedNewer: corruptFiles.noteNewer });
  return { corruptFiles, options, state, inventory: state.openDocument(inventoryType, []) };
}

/** Reads the saved clusters for a caller that opens no core. */
export function readSavedClusters(directory: string, clock: Clock): readonly Cluster[] {
  const { inventory, state } = openInventory(directory, clock);
  try {
    return inventory.read();
  } finally {
    state.close();
  }
}
