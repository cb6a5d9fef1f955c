import { execFile } from "node:child_process";
import { Menu, nativeImage, Tray } from "electron";
import type { EventPayload } from "../../contract/ipc/channels";
import { iconSize, drawTrayIcon } from "./tray-icon";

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
      // The menu bar of macOS shows an image at its own size, and is too low for 32 points.
      const scaleFactor = process.platform === "darwin" ? 2 : 1;
      const image = nativeImage.createFromBitmap(drawTrayIcon(level, count), {
        width: iconSize,
        height: iconSize,
        scaleFactor,
      });
      try {
        if (tray === null) {
          tray = new Tray(image);
          // On macOS a click opens the icon's menu.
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
 * On Linux, creating the icon succeeds even where nothing displays it, as on plain GNOME. A panel that displays icons
 * owns this name on the session bus. If the bus cannot be asked, no tray is assumed, so the window is never lost.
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
