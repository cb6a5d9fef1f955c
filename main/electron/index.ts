import { join } from "node:path";
import { app, dialog, powerMonitor, type BrowserWindow } from "electron";
import { version } from "../../package.json";
import { findCliCommand } from "../cli/commands";
import { findDataDirectory } from "../store/data-directory";
import { findNewerFormatFile } from "../store/newer-data";
import { switchToTemporaryUserData, exitOnNewerData } from "./newer-data";
import { runWithoutWindow } from "./command-line";
import { startCoreHost } from "./core-host";
import { appOrigin, createWindow, lockSession, registerScheme } from "./window";
import { openWindowStore } from "./window-store";

/** The Electron entry point. It opens one window and starts one core process, and contains no application logic. */
const buildDirectory = join(__dirname, "..");
/** In development, `npm run dev` serves the renderer. An installed app loads only its bundled files. */
const origin = (app.isPackaged ? undefined : process.env.ELECTRON_RENDERER_URL) ?? appOrigin;
let window: BrowserWindow | null = null;

// Chromium's sandbox does not work as root, so the start script passes --no-sandbox in that case. An installed app
// never passes it.
if (!app.commandLine.hasSwitch("no-sandbox")) app.enableSandbox();
registerScheme();
// Tests and the demo can override the data directory. An installed app always uses the user's default directory.
app.setPath("userData", (app.isPackaged ? undefined : process.env.EVENKEEL_USER_DATA) ?? findDataDirectory());
// A second instance only brings the existing window to the front. Its arguments are ignored.
app.on("second-instance", () => {
  if (window?.isMinimized() === true) window.restore();
  window?.focus();
});
/** An unpackaged app receives its directory (".") as the first argument, so remove that argument. */
const command = findCliCommand(
  process.argv.slice(1).filter((one) => app.isPackaged || one !== "."),
  app.isPackaged,
);
const dataDirectory = app.getPath("userData");
const newerDataError = findNewerFormatFile(dataDirectory);
if (newerDataError !== null) switchToTemporaryUserData();
if (command !== null) runWithoutWindow(join(buildDirectory, "main", "cli.cjs"), command, dataDirectory);
else if (newerDataError !== null) void exitOnNewerData(newerDataError.sentence);
else if (app.requestSingleInstanceLock()) void app.whenReady().then(startApp);
else app.quit();

function startApp(): void {
  app.on("window-all-closed", () => app.quit());
  lockSession(join(buildDirectory, "renderer"));
  const coreHost = startCoreHost({
    corePath: join(buildDirectory, "main", "core-process.cjs"),
    origin,
    window: () => window,
    chooseSavePath,
    chooseOpenPath,
    core: {
      userDataDirectory: app.getPath("userData"),
      version,
      electron: process.versions.electron,
      sshConfigPath: process.env.EVENKEEL_SSH_CONFIG ?? null,
      interactive: true,
      watch: true,
      mayRecover: true,
    },
  });
  powerMonitor.on("suspend", () => coreHost.power("suspended"));
  powerMonitor.on("resume", () => coreHost.power("resumed"));
  app.once("will-quit", (event) => {
    event.preventDefault();
    // Defer the quit: if no core is running, stop() resolves immediately, and Electron ignores app.quit() during this
    // event.
    void coreHost.stop().finally(() => setImmediate(() => app.quit()));
  });
  window = createWindow(join(buildDirectory, "preload", "index.cjs"), openWindowStore(app.getPath("userData")), origin);
  window.once("closed", () => (window = null));
}

async function chooseSavePath(suggestedName: string): Promise<string | null> {
  if (window === null) return null;
  const chosen = await dialog.showSaveDialog(window, { defaultPath: suggestedName });
  return chosen.canceled || chosen.filePath === "" ? null : chosen.filePath;
}

async function chooseOpenPath(): Promise<string | null> {
  if (window === null) return null;
  // Show hidden files and use no extension filter, because inventories often have no extension and ssh_config is in a
  // hidden directory.
  const chosen = await dialog.showOpenDialog(window, { properties: ["openFile", "showHiddenFiles"] });
  return chosen.canceled ? null : (chosen.filePaths[0] ?? null);
}
