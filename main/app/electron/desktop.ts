// The app's integration with the operating system: menus, tray icon, notifications and native dialogs.
import { app, dialog, Menu, safeStorage, type BrowserWindow } from "electron";
import { ipcEventChannelName } from "../../../contract/ipc/channel-names";
import type { EventName, EventPayload } from "../../../contract/ipc/channels";
import type { TrayAndAutostartStatus, NotificationResult } from "../../../contract/model/desktop";
import { defaultPreferences } from "../../../contract/model/preferences";
import type { RunState } from "../../../contract/model/recovery";
import { currentBuild, formatBuild } from "../../base/ipc/build";
import type { ElectronHandlers } from "../../base/ipc/process-protocol";
import { createFileDialogs } from "./file-dialogs";
import { createKeyStorageHandlers } from "./key-storage";
import { createLabelTranslator } from "./labels";
import { installQuitHandlers } from "./lifetime";
import { buildMenu } from "./menu";
import { showNotification } from "./notify";
import { printPdf } from "./print";
import { showWithoutFocus, waitUntilShowable } from "./show-window";
import { readStartAtLogin, setStartAtLogin, wasStartedAtLogin } from "./start-at-login";
import { createTray } from "./tray";
import type { WindowBoundsStore } from "./window-store";

export interface NativeUiController {
  readonly handlers: ElectronHandlers;
  /** Shows the window and gives it the focus. */
  readonly open: () => void;
  /**
   * Updates the menus, tray icon or notifications for an event from the core process, then forwards the event to the
   * renderer.
   */
  readonly handleEvent: (name: EventName, payload: unknown) => void;
  readonly applyPreferences: (preferences: EventPayload<"preferences:changed">) => void;
}

/** The states of a recovery run that is still executing. Quitting in these states requires confirmation. */
const executingStates: readonly RunState[] = ["approved", "running", "verifying", "undoing"];

export function createNativeUiController(window: BrowserWindow, store: WindowBoundsStore): NativeUiController {
  let preferences = defaultPreferences;
  let hasClusters = false;
  let isAttached = false;
  let hasTrayStatus = false;
  const clusterNameByRun = new Map<string, string>();
  const t = createLabelTranslator(() => preferences.language);

  function send(name: EventName, payload: unknown): void {
    if (!window.isDestroyed()) window.webContents.send(ipcEventChannelName, name, payload);
  }
  function open(): void {
    if (window.isDestroyed()) return;
    if (window.isMinimized()) window.restore();
    window.show();
    window.focus();
  }
  /**
   * Shows the window and flashes its taskbar entry. Does not take the focus, because the user may be typing elsewhere.
   */
  function requestUserAttention(): void {
    if (window.isDestroyed() || window.isFocused()) return;
    if (!window.isVisible()) showWithoutFocus(window);
    window.flashFrame(true);
  }

  const quit = installQuitHandlers({
    window,
    store,
    t,
    open,
    hasTray: () => tray.isVisible(),
    // Demo mode passes --quit-on-close so that the demo exits when its window closes.
    quitsOnClose: () => preferences.quitsOnClose === true || app.commandLine.hasSwitch("quit-on-close"),
    hasClusters: () => hasClusters && !isAttached,
    listRecoveringClusters: () => (isAttached ? [] : [...new Set(clusterNameByRun.values())]),
  });
  const tray = createTray(open, quit);

  function showUnknownStatus(): void {
    tray.show({ level: "unknown", count: 0, title: t("tray.unknown"), open: t("open"), quit: t("quit") });
  }
  function showAbout(): void {
    open();
    const params = { electron: process.versions.electron, directory: app.getPath("userData") };
    const about = {
      title: t("about"),
      message: `Evenkeel ${formatBuild(currentBuild)}`,
      detail: t("about.detail", params),
    };
    void dialog.showMessageBox(window, { type: "info", ...about, buttons: [t("about.close")] });
  }
  function choose(item: EventPayload<"menu:chosen">["item"]): void {
    if (!window.isVisible()) open();
    send("menu:chosen", { item });
  }
  function applyPreferences(changed: typeof preferences): void {
    preferences = changed;
    Menu.setApplicationMenu(Menu.buildFromTemplate(buildMenu(process.platform, t, { choose, showAbout, quit })));
    if (!hasTrayStatus) showUnknownStatus();
  }

  function reportNotification(result: NotificationResult): void {
    send("notification:settled", result);
    if (!result.isShown) requestUserAttention();
  }
  /** Shows a notification even if the window has focus, because the user may be away or viewing another cluster. */
  function notifyUser(alarm: EventPayload<"alarm:raised">): void {
    const openCluster = (): void => {
      open();
      if (alarm.clusterId !== "") send("cluster:wanted", { clusterId: alarm.clusterId });
    };
    showNotification(alarm, openCluster, reportNotification);
  }

  const listeners: { readonly [N in EventName]?: (payload: EventPayload<N>) => void } = {
    "alarm:raised": notifyUser,
    // A server goes on monitoring and recovering after the window quits.
    "server:changed": (link) => (isAttached = link !== null),
    "preferences:changed": applyPreferences,
    "fleet:changed": (fleet) => (hasClusters = fleet.length > 0),
    "cluster:changed": () => (hasClusters = true),
    // Show the window when a passphrase or host key prompt opens. Otherwise the prompt could time out while the window
    // is hidden.
    "question:raised": requestUserAttention,
    "attention:changed": (status) => {
      hasTrayStatus = true;
      tray.show(status);
    },
    "run:changed": ({ runId, state, clusterName }) => {
      if (executingStates.includes(state)) clusterNameByRun.set(runId, clusterName);
      else clusterNameByRun.delete(runId);
    },
    "core:state": ({ state }) => {
      if (state === "running") return;
      clusterNameByRun.clear();
      hasTrayStatus = false;
      showUnknownStatus();
    },
  };
  const readState = async (): Promise<TrayAndAutostartStatus> => ({
    hasTray: await tray.isVisible(),
    startAtLogin: readStartAtLogin(),
  });

  async function showUnlessStartedInTray(): Promise<void> {
    await waitUntilShowable(window);
    const staysInTray = wasStartedAtLogin() && (await tray.isVisible());
    if (!staysInTray && !window.isDestroyed()) window.show();
  }

  applyPreferences(preferences);
  window.on("focus", () => window.flashFrame(false));
  void showUnlessStartedInTray();
  return {
    open,
    applyPreferences,
    handleEvent: (name, payload) => {
      const listener: ((argument: never) => void) | undefined = listeners[name];
      listener?.(payload as never);
      send(name, payload);
    },
    handlers: {
      ...createKeyStorageHandlers(safeStorage, process.platform),
      ...createFileDialogs(window),
      "print-pdf": printPdf,
      ping: () => Promise.resolve(null),
      "read-desktop": readState,
      "start-at-login": (isOn) => {
        setStartAtLogin(isOn);
        return readState();
      },
      "test-notification": () => {
        showNotification({ title: "Evenkeel", body: t("test-notification") }, open, reportNotification);
        return Promise.resolve(undefined);
      },
    },
  };
}
