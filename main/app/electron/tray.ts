import { execFile } from "node:child_process";
import { Menu, nativeImage, Tray } from "electron";
import type { EventPayload } from "../../../contract/ipc/channels";
import { trayIconSizePx, drawTrayIcon } from "./tray-icon";

export type TrayStatus = EventPayload<"attention:changed">;

export interface AppTray {
  show(status: TrayStatus): void;
  /** Resolves to true if the user can see the icon. */
  isVisible(): Promise<boolean>;
}

/** Creates the tray icon, which shows how many clusters need attention. */
export function createTray(open: () => void, quit: () => void): AppTray {
  let tray: Tray | null = null;
  return {
    show: ({ level, count, title, ...labels }) => {
      // On macOS, show the 32-pixel icon at half size, because the menu bar does not scale images and is less than 32
      // points high.
      const scaleFactor = process.platform === "darwin" ? 2 : 1;
      const image = nativeImage.createFromBitmap(drawTrayIcon(level, count), {
        width: trayIconSizePx,
        height: trayIconSizePx,
        scaleFactor,
      });
      try {
        if (tray === null) {
          tray = new Tray(image);
          // Open the window on a click, except on macOS, where a click opens the tray menu.
          if (process.platform !== "darwin") tray.on("click", open);
        } else tray.setImage(image);
      } catch (error) {
        console.error(`The tray icon could not be created: ${(error as Error).message}`);
        return;
      }
      tray.setToolTip(title);
      // Repeat the status in the menu, because many desktop environments show no tooltip.
      tray.setContextMenu(
        Menu.buildFromTemplate([
          { label: title, enabled: false },
          { type: "separator" },
          { label: labels.open, click: open },
          { label: labels.quit, click: quit },
        ]),
      );
    },
    isVisible: async () => tray !== null && (process.platform !== "linux" || (await hasStatusNotifierWatcher())),
  };
}

/**
 * Returns true if the Linux desktop can display tray icons, by looking for a StatusNotifierWatcher on D-Bus. Creating
 * an icon succeeds even without a tray, as on plain GNOME. Returns false if D-Bus cannot be queried, so that the window
 * is never hidden with no way to reopen it.
 */
function hasStatusNotifierWatcher(): Promise<boolean> {
  const bus = ["--session", "--print-reply", "--dest=org.freedesktop.DBus", "/org/freedesktop/DBus"];
  const call = ["org.freedesktop.DBus.NameHasOwner", "string:org.kde.StatusNotifierWatcher"];
  return new Promise((resolve) => {
    execFile("dbus-send", [...bus, ...call], { timeout: 5_000 }, (error, reply) =>
      resolve(error === null && reply.includes("boolean true")),
    );
  });
}
