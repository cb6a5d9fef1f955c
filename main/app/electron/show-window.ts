import { app, type BrowserWindow } from "electron";

/** How long a window may stay hidden while its page has not loaded. */
const maxHiddenMs = 2_000;

/**
 * Resolves when a new window should be shown. Waiting avoids a blank first frame. Under Wayland there is no wait,
 * because a window that starts hidden may never be drawn, even after `show()`, if the GPU process restarts meanwhile.
 */
export function waitUntilShowable(window: BrowserWindow): Promise<void> {
  if (usesWayland()) return Promise.resolve();
  return new Promise((resolve) => {
    window.once("ready-to-show", resolve);
    window.webContents.once("did-finish-load", resolve);
    setTimeout(resolve, maxHiddenMs);
  });
}

/** Shows a hidden window without taking the focus, except under Wayland, where Electron does not support that. */
export function showWithoutFocus(window: BrowserWindow): void {
  if (usesWayland()) window.show();
  else window.showInactive();
}

function usesWayland(): boolean {
  if (process.platform !== "linux") return false;
  const chosen = app.commandLine.getSwitchValue("ozone-platform");
  return chosen === "" ? process.env.XDG_SESSION_TYPE === "wayland" : chosen === "wayland";
}
