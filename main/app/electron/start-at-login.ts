// Reads and changes whether the operating system starts Evenkeel at login. When started that way, the app keeps its
// window hidden.
import { app } from "electron";
import type { TrayAndAutostartStatus } from "../../../contract/model/desktop";
import { getAutostartPath, isAutostartEnabled, writeAutostartEntry } from "./autostart-entry";

const hiddenSwitch = "hidden";
const args = [`--${hiddenSwitch}`];

export function readStartAtLogin(): TrayAndAutostartStatus["startAtLogin"] {
  if (!app.isPackaged) return "unavailable";
  if (process.platform === "linux") return isAutostartEnabled(getAutostartPath(app.getPath("appData"))) ? "on" : "off";
  const { openAtLogin, executableWillLaunchAtLogin, status } = app.getLoginItemSettings({ args });
  if (status === "requires-approval") return "needs-approval";
  // On Windows, check that the app will actually launch, because Task Manager can disable a startup entry without
  // removing it.
  return (process.platform === "win32" ? executableWillLaunchAtLogin : openAtLogin) ? "on" : "off";
}

export function setStartAtLogin(isOn: boolean): void {
  if (!app.isPackaged) return;
  if (process.platform !== "linux") return app.setLoginItemSettings({ openAtLogin: isOn, args });
  // For an AppImage, use the path of the image file, because the running executable is on a temporary mount.
  const program = process.env.APPIMAGE ?? process.execPath;
  writeAutostartEntry(getAutostartPath(app.getPath("appData")), isOn ? [program, ...args] : null);
}

/**
 * Returns true if the operating system started the app at login. macOS passes no arguments to login items, so its API
 * is queried instead.
 */
export function wasStartedAtLogin(): boolean {
  return (
    app.commandLine.hasSwitch(hiddenSwitch) ||
    (process.platform === "darwin" && app.getLoginItemSettings().wasOpenedAtLogin)
  );
}
