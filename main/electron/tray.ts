import { app, Menu, nativeImage, Tray } from "electron";
import type { EventPayload } from "../../contract/ipc/channels";
import { iconSize, drawTrayIcon } from "./tray-icon";

type TrayStatus = EventPayload<"attention:changed">;

/** Creates the tray icon, which shows how many clusters need attention. Does nothing if the system has no tray. */
export function createTray(open: () => void): {
  readonly show: (attention: TrayStatus) => void;
  /** Shows the state as unknown, because monitoring has stopped and the last state may be out of date. */
  readonly doubt: () => void;
} {
  let tray: Tray | null = null;
  let last: TrayStatus | null = null;
  const show = (attention: TrayStatus): void => {
    last = attention;
    const { level, count, title, open: openLabel, quit } = attention;
    const image = nativeImage.createFromBitmap(drawTrayIcon(level, count), { width: iconSize, height: iconSize });
    try {
      if (tray === null) {
        tray = new Tray(image);
        tray.on("click", open);
      } else tray.setImage(image);
    } catch (error) {
      console.error(`There is no place for an icon: ${(error as Error).message}`);
      return;
    }
    tray.setToolTip(title);
    // Repeat the status in the menu, because many desktop environments show no tooltip.
    tray.setContextMenu(
      Menu.buildFromTemplate([
        { label: title, enabled: false },
        { type: "separator" },
        { label: openLabel, click: open },
        { label: quit, click: () => app.quit() },
      ]),
    );
  };
  return { show, doubt: () => last && show({ ...last, level: "unknown", count: 0, title: "Evenkeel: ?" }) };
}
