// Handles closing the window and quitting the app.
import { app, dialog, type BrowserWindow, type MessageBoxOptions } from "electron";
import type { Translate } from "./labels";
import type { WindowBoundsStore } from "./window-store";

export interface QuitHandlerDeps {
  readonly window: BrowserWindow;
  readonly store: WindowBoundsStore;
  readonly t: Translate;
  readonly open: () => void;
  readonly hasTray: () => Promise<boolean>;
  readonly quitsOnClose: () => boolean;
  readonly hasClusters: () => boolean;
  /** Returns the names of the clusters on which a recovery is being executed. */
  readonly listRecoveringClusters: () => readonly string[];
}

/**
 * Decides whether closing the window quits the app or keeps it running in the background. Returns a quit function that
 * asks for confirmation during a recovery. `app.quit()` itself does not ask, because SIGTERM and logout also call it.
 */
export function installQuitHandlers(deps: QuitHandlerDeps): () => void {
  const { window, store, t } = deps;
  let isQuitting = false;
  let isDeciding = false;

  async function showMessageBox(options: MessageBoxOptions): Promise<number> {
    deps.open();
    return (
      await dialog.showMessageBox(window, { title: "Evenkeel", defaultId: 0, cancelId: 0, noLink: true, ...options })
    ).response;
  }

  async function confirmAndQuit(): Promise<void> {
    const clusters = deps.listRecoveringClusters();
    if (clusters.length > 0) {
      const choice = await showMessageBox({
        type: "warning",
        message: t("recovering.message", { clusters: clusters.join(", ") }),
        detail: t("recovering.detail"),
        buttons: [t("recovering.stay"), t("recovering.quit")],
      });
      if (choice === 0) return;
    }
    isQuitting = true;
    app.quit();
  }

  async function closeToTray(): Promise<void> {
    if (!store.hasSeenTrayNotice()) {
      const choice = await showMessageBox({
        type: "info",
        message: t("tray.message"),
        detail: t(process.platform === "darwin" ? "tray.detail-mac" : "tray.detail"),
        buttons: [t("tray.stay"), t("quit")],
      });
      if (choice !== 0) return confirmAndQuit();
      store.noteTrayNoticeSeen();
    }
    // On macOS, leave full-screen mode before hiding the window. Otherwise the screen stays black.
    if (process.platform === "darwin" && window.isFullScreen())
      window.once("leave-full-screen", () => window.hide()).setFullScreen(false);
    else window.hide();
  }

  /**
   * Asks whether to minimise or quit when the user closes the window on a desktop without a system tray. Hiding the
   * window is not offered, because automatic recoveries could then run unnoticed.
   */
  async function closeWithoutTray(): Promise<void> {
    if (!deps.hasClusters()) return confirmAndQuit();
    const choice = await showMessageBox({
      type: "question",
      message: t("no-tray.message"),
      detail: t("no-tray.detail"),
      buttons: [t("no-tray.stay"), t("quit")],
    });
    return choice === 0 ? window.minimize() : confirmAndQuit();
  }

  async function handleClose(): Promise<void> {
    if (deps.quitsOnClose()) return confirmAndQuit();
    return (await deps.hasTray()) ? closeToTray() : closeWithoutTray();
  }

  /**
   * Runs a close or quit handler unless one is already running, so that a second click does not open a second dialog.
   */
  function runExclusively(decide: () => Promise<void>): void {
    if (isDeciding) return;
    isDeciding = true;
    // Defer the handler, because Electron ignores app.quit() during a close or quit event that was just cancelled.
    setImmediate(
      () =>
        void decide()
          .catch(console.error)
          .finally(() => (isDeciding = false)),
    );
  }

  app.on("before-quit", (event) => {
    // On macOS, ask for confirmation here if a recovery is running, because the Dock's Quit item bypasses the app menu
    // and only emits `before-quit`.
    if (process.platform === "darwin" && !isQuitting && deps.listRecoveringClusters().length > 0) {
      event.preventDefault();
      runExclusively(confirmAndQuit);
    } else isQuitting = true;
  });
  window.on("close", (event) => {
    if (isQuitting) return;
    event.preventDefault();
    runExclusively(handleClose);
  });
  return () => runExclusively(confirmAndQuit);
}
