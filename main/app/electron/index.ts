import { join } from "node:path";
import { app, powerMonitor } from "electron";
import { version } from "../../../package.json";
import { findCliCommand } from "../cli/commands";
import { findDataDirectory } from "../../base/store/data-directory";
import { findNewerFormat } from "../../base/store/directory-format";
import { switchToTemporaryUserData, exitOnNewerDataFormat } from "./newer-data";
import { runWithoutWindow } from "./command-line";
import { forkCore, startCoreProcess } from "./core-host";
import { createNativeUiController } from "./desktop";
import { readLoginShellEnvironment } from "./login-shell";
import { appOrigin, createWindow, restrictRendererSession, registerAppUrlScheme } from "./window";
import { openWindowStore } from "./window-store";

/** The Electron entry point. It opens one window and starts one core process, and contains no application logic. */
const buildDirectory = join(__dirname, "..");
/** In development, `npm run dev` serves the renderer. An installed app loads only its bundled files. */
const origin = (app.isPackaged ? undefined : process.env.ELECTRON_RENDERER_URL) ?? appOrigin;

// Chromium's sandbox does not work as root, so the start script passes --no-sandbox in that case. An installed app
// never passes it.
if (!app.commandLine.hasSwitch("no-sandbox")) app.enableSandbox();
registerAppUrlScheme();
// Tests and the demo can override the data directory. An installed app always uses the user's default directory.
if (!app.isPackaged && process.env.EVENKEEL_USER_DATA !== undefined)
  app.setPath("userData", process.env.EVENKEEL_USER_DATA);
else if (process.platform !== "linux") app.setPath("userData", findDataDirectory());
/** An unpackaged app receives its directory (".") as the first argument, so remove that argument. */
const command = findCliCommand(
  process.argv.slice(1).filter((one) => app.isPackaged || one !== "."),
  app.isPackaged,
);
const dataDirectory = app.getPath("userData");
const newerDataError = findNewerFormat(dataDirectory);
if (newerDataError !== null) switchToTemporaryUserData();
if (command !== null) runWithoutWindow(join(buildDirectory, "main", "cli.cjs"), command, dataDirectory);
else if (newerDataError !== null) void exitOnNewerDataFormat(newerDataError.sentence);
else if (app.requestSingleInstanceLock())
  void Promise.all([app.whenReady(), importLoginShellEnvironment()]).then(startApp);
else app.quit();

function startApp(): void {
  // The first rows wait for the core, which takes longer to load than the window.
  const corePath = join(buildDirectory, "main", "core-process.cjs");
  const firstProcess = forkCore(corePath);
  app.on("window-all-closed", () => app.quit());
  restrictRendererSession(join(buildDirectory, "renderer"));
  // Windows attributes notifications by this ID. It must be the installer's `appId`.
  if (process.platform === "win32") app.setAppUserModelId("org.evenkeel.Evenkeel");
  const store = openWindowStore(dataDirectory);
  const window = createWindow(join(buildDirectory, "preload", "index.cjs"), store, origin);
  const desktop = createNativeUiController(window, store);
  // If the user starts the app again or clicks its Dock icon, show the existing window. The arguments of the second
  // start are ignored.
  app.on("second-instance", desktop.open).on("activate", desktop.open);
  const coreHost = startCoreProcess({
    corePath,
    firstProcess,
    origin,
    window,
    desktop,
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
    // Stop the core process, then quit. app.quit() is deferred with setImmediate, because Electron ignores it inside
    // the `will-quit` event, and stop() resolves immediately if no core process is running.
    void coreHost.stop().finally(() => setImmediate(() => app.quit()));
  });
}

/**
 * On macOS, copies PATH and SSH_AUTH_SOCK from the user's login shell. Skipped if `TERM` is set, because an app started
 * from a terminal already has them.
 */
async function importLoginShellEnvironment(): Promise<void> {
  if (process.platform !== "darwin" || process.env.TERM !== undefined) return;
  try {
    Object.assign(process.env, await readLoginShellEnvironment(process.env.SHELL ?? "/bin/zsh", process.env, 10_000));
  } catch (error) {
    console.error(`The login shell's PATH and SSH agent are not used: ${(error as Error).message}`);
  }
}
