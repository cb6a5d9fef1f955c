import { existsSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import Store from "electron-store";
import { isRecord } from "../../base/files/format-version";
import type { WindowBounds } from "./window-bounds";

/** Persists the window's size and position across restarts. */
export interface WindowBoundsStore {
  read(): unknown;
  write(bounds: WindowBounds): void;
  /** Returns true if the user was told that closing the window leaves the app running. */
  hasSeenTrayNotice(): boolean;
  noteTrayNoticeSeen(): void;
}

type StoredWindow = Partial<Record<"place" | "hasSeenTrayNotice", unknown>>;

/**
 * Opens window.json, which stores the window's size and position. The file is written with electron-store, which (as of
 * 11.0.2) throws on an unreadable file and ignores a full disk. Important data belongs in the state database.
 */
export function openWindowStore(directory: string): WindowBoundsStore {
  const open = (): Store<StoredWindow> =>
    new Store({ cwd: directory, name: "window", clearInvalidConfig: true, configFileMode: 0o600 });
  function read(): StoredWindow {
    try {
      // The library is left for writing, because loading it would delay the window.
      const path = join(directory, "window.json");
      const stored: unknown = existsSync(path) ? JSON.parse(readFileSync(path, "utf8")) : {};
      return isRecord(stored) ? stored : {};
    } catch (error) {
      console.error(`The saved window position could not be read and was reset: ${(error as Error).message}`);
      rmSync(join(directory, "window.json"), { force: true, recursive: true });
      return {};
    }
  }
  function update(change: StoredWindow): void {
    try {
      open().set(change);
    } catch (error) {
      console.error(`The window position could not be saved: ${(error as Error).message}`);
    }
  }
  return {
    read: () => read().place,
    write: (bounds) => update({ place: bounds }),
    hasSeenTrayNotice: () => read().hasSeenTrayNotice === true,
    noteTrayNoticeSeen: () => update({ hasSeenTrayNotice: true }),
  };
}
