// The operating system keeps this setting, because users also change it there.
import { app } from "electron";
import type { DesktopState } from "../../contract/model/desktop";
import { getAutostartPath, isAutostartEnabled, writeAutostartEntry } from "./autostart-entry";

const hiddenSwitch = "hidden";
const args = [`--${hiddenSwitch}`];

export function readStartAtLogin(): DesktopState["startAtLogin"] {
  if (!app.isPackaged) return "unavailable";
  if (process.platform === "linux") return isAutostartEnabled(getAutostartPath(app.getPath("appData"))) ? "on" : "off";
  const { openAtLogin, executableWillLaunchAtLogin, status } = app.getLoginItemSettings({ args });
  if (status === "requires-approval") return "needs-approval";
  // Task Manager disables an entry without removing it.
  return (process.platform === "win32" ? executableWillLaunchAtLogin : openAtLogin) ? "on" : "off";
}

export function setStartAtLogin(isOn: boolean): void {
  if (!app.isPackaged) return;
  if (process.platform !== "linux") return app.setLoginItemSettings({ openAtLogin: isOn, args });
  // An AppImage runs from a temporary mount, so the entry must name the image itself.
  const program = process.env.APPIMAGE ?? process.execPath;
  writeAutostartEntry(getAutostartPath(app.getPath("appData")), isOn ? [program, ...args] : null);
}

/** macOS passes no arguments to a login item. */
export function wasStartedAtLogin(): boolean {
  return (
    app.commandLine.hasSwitch(hiddenSwitch) ||
    (process.platform === "darwin" && app.getLoginItemSettings().wasOpenedAtLogin)
  );
}
