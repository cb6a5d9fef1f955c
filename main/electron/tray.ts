import { app, Menu, nativeImage, Tray } from "electron";
import type { EventPayload } from "../../contract/ipc/channels";
import { iconSize, trayIcon } from "./tray-icon";

type Attention = EventPayload<"attention:changed">;

/** Shows beside the desktop's clock how many clusters need a person. Where a desktop has no such place nothing happens. */
export function createTray(open: () => void): {
  readonly show: (attention: Attention) => void;
  /** Nobody looks now: what was shown may be otherwise. */
  readonly doubt: () => void;
} {
  let tray: Tray | null = null;
  let last: Attention | null = null;
  const show = (attention: Attention): void => {
    last = attention;
    const { level, count, title, open: openLabel, quit } = attention;
    const image = nativeImage.createFromBitmap(trayIcon(level, count), { width: iconSize, height: iconSize });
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
    // Many desktops show the menu alone: what is wrong is told there too.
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
