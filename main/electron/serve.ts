import { utilityProcess, ipcMain, type BrowserWindow, type IpcMainInvokeEvent, type UtilityProcess } from "electron";
import { eventChannel, requestChannel } from "../../contract/ipc/channel-names";
import type { EventName, EventPayload, Failure, Reply, RequestName } from "../../contract/ipc/channels";
import type { Language } from "../../contract/i18n/message";
import type { ShellActs, ShellAnswer, ToCore, ToShell } from "../core/ipc/link";
import type { CoreParts } from "../core/ipc/port";
import { keyStorageActs } from "./key-storage";
import { showMenu } from "./menu";
import { notify } from "./notify";
import { printPdf } from "./print";
import { createTray } from "./tray";
import { failure, refuse, type Sender } from "./refuse";

export interface ServeParts {
  readonly corePath: string;
  readonly core: Omit<CoreParts, "shell">;
  /** The only origin from which requests are accepted. */
  readonly origin: string;
  readonly window: () => BrowserWindow | null;
  readonly chooseSavePath: (suggestedName: string) => Promise<string | null>;
  readonly chooseOpenPath: () => Promise<string | null>;
}

/** A crashed core is restarted with exponential backoff, to avoid a tight restart loop. */
const firstRestartMs = 500;
const longestRestartMs = 30_000;
/** The maximum time to wait for the core to shut down when the user quits. */
const closeWithinMs = 5_000;

/**
 * Limits heap growth. On a machine with a lot of memory, V8 otherwise lets the heap reach four times its live size
 * before collecting.
 */
const frugalHeap = "--js-flags=--heap-growing-percent=30";

/**
 * Starts the core process and relays requests and events between it and the renderer, after validating each request.
 */
export function serve(parts: ServeParts): {
  readonly power: (state: "suspended" | "resumed") => void;
  /**
   * Resolves when the core has exited. The core normally flushes its data and releases its lock, but is killed if that
   * takes too long.
   */
  readonly stop: () => Promise<void>;
} {
  const waiting = new Map<number, (reply: unknown) => void>();
  let core: UtilityProcess | null = null;
  let nextId = 0;
  let restartMs = firstRestartMs;
  let stopped = false;
  /** The error that prevented the core from starting. Null after a successful start. */
  let notStarted: string | null = null;

  const send = (name: EventName, payload: unknown): void =>
    parts.window()?.webContents.send(eventChannel, name, payload);
  const toCore = (message: ToCore): void => core?.postMessage(message);
  const unavailable = (): Failure =>
    notStarted === null
      ? failure("unavailable", "request/core-stopped", {})
      : failure("unavailable", "request/core-not-started", { problem: notStarted });

  function askCore(name: RequestName, argument: unknown): Promise<unknown> {
    if (core === null) return Promise.resolve(unavailable());
    return new Promise((resolve) => {
      nextId += 1;
      waiting.set(nextId, resolve);
      toCore({ kind: "request", id: nextId, name, argument });
    });
  }

  const menuIn = (language: Language): void => showMenu(language, (item) => send("menu:chosen", { item }));
  async function translateMenu(): Promise<void> {
    const reply = (await askCore("preferences:read", undefined)) as Reply<"preferences:read">;
    if (reply.ok) menuIn(reply.value.language);
  }

  function start(): void {
    const child = utilityProcess.fork(parts.corePath, [], { serviceName: "Evenkeel core", execArgv: [frugalHeap] });
    core = child;
    child.on("message", (message: ToShell) => void hear(message));
    child.once("exit", () => {
      if (core === child) core = null;
      for (const [id, settle] of waiting) {
        waiting.delete(id);
        settle(unavailable());
      }
      if (stopped) return;
      tray.doubt();
      send("core:state", { state: "stopped" });
      setTimeout(() => !stopped && start(), restartMs);
      restartMs = Math.min(longestRestartMs, restartMs * 2);
    });
    child.postMessage({ kind: "start", parts: parts.core } satisfies ToCore);
  }

  const open = (): void => {
    if (parts.window()?.isMinimized() === true) parts.window()?.restore();
    parts.window()?.show();
    parts.window()?.focus();
  };
  const tray = createTray(open);

  /** Shows a notification even if the window has focus, because the user may be away or viewing another cluster. */
  function call(alarm: EventPayload<"alarm:raised">): void {
    notify(alarm, () => {
      open();
      send("cluster:wanted", { clusterId: alarm.clusterId });
    });
  }

  async function hear(message: ToShell): Promise<void> {
    switch (message.kind) {
      case "started":
        restartMs = firstRestartMs;
        notStarted = null;
        send("core:state", { state: "running" });
        return translateMenu();
      case "failed":
        console.error(message.problem);
        notStarted = message.problem;
        core?.kill();
        return;
      case "reply":
        waiting.get(message.id)?.(message.reply);
        waiting.delete(message.id);
        return;
      case "event":
        if (message.name === "alarm:raised") call(message.payload as EventPayload<"alarm:raised">);
        if (message.name === "attention:changed") tray.show(message.payload as EventPayload<"attention:changed">);
        if (message.name === "preferences:changed")
          menuIn((message.payload as EventPayload<"preferences:changed">).language);
        send(message.name, message.payload);
        return;
      case "ask-shell":
        toCore({ kind: "shell-answer", id: message.id, answer: await actFor(message) });
        return;
    }
  }

  const acts: ShellActs = {
    ...keyStorageActs,
    "choose-save-path": parts.chooseSavePath,
    "choose-open-path": parts.chooseOpenPath,
    "print-pdf": printPdf,
  };
  async function actFor({ ask, taken }: Extract<ToShell, { kind: "ask-shell" }>): Promise<ShellAnswer> {
    try {
      const act: (given: never) => Promise<unknown> = acts[ask];
      return { ok: true, value: await act(taken as never) };
    } catch (error) {
      return { ok: false, problem: (error as Error).message };
    }
  }

  // A destroyed frame has no URL and is treated as an unknown sender.
  const senderOf = ({ senderFrame }: IpcMainInvokeEvent): Sender => ({
    isWindow: senderFrame !== null && senderFrame === parts.window()?.webContents.mainFrame,
    url: senderFrame?.url ?? "",
  });
  ipcMain.handle(requestChannel, (event, name: unknown, argument: unknown) => {
    const refused = refuse(parts.origin, senderOf(event), name, argument);
    if (refused !== null) return refused;
    return askCore(name as RequestName, argument);
  });
  start();
  menuIn("en");
  return {
    power: (state) => toCore({ kind: "power", state }),
    stop: async () => {
      stopped = true;
      const child = core;
      if (child === null) return;
      const ended = new Promise<void>((resolve) => child.once("exit", () => resolve()));
      const tooLong = setTimeout(() => child.kill(), closeWithinMs);
      toCore({ kind: "close" });
      await ended;
      clearTimeout(tooLong);
    },
  };
}
