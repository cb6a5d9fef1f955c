import { rmSync } from "node:fs";
import { join } from "node:path";
import Store from "electron-store";
import { currentFormatVersion, isRecord, readFormatVersion } from "../files/format-version";
import type { WindowBounds } from "./window-bounds";

/** Persists the window's size and position across restarts. */
export interface WindowStore {
  read(): unknown;
  write(place: WindowBounds): void;
}

/**
 * Opens the store for the window bounds. electron-store 11.0.2 throws on an unreadable file and ignores a full disk, so
 * it is used only for this expendable data. Important data must use a `Document`.
 */
export function openWindowStore(directory: string): WindowStore {
  const open = (): Store<{ format: number; place: unknown }> =>
    new Store({ cwd: directory, name: "window", clearInvalidConfig: true });
  return {
    read: () => {
      try {
        return open().get("place");
      } catch (error) {
        console.error(`The window's place is forgotten: ${(error as Error).message}`);
        rmSync(join(directory, "window.json"), { force: true, recursive: true });
        return null;
      }
    },
    write: (place) => {
      try {
        const store = open();
        const stored = store.store;
        if (readFormatVersion(stored) > currentFormatVersion) return;
        const { place: before } = stored;
        store.set({ format: currentFormatVersion, place: { ...(isRecord(before) && before), ...place } });
      } catch (error) {
        console.error(`The window's place is not kept: ${(error as Error).message}`);
      }
    },
  };
}
