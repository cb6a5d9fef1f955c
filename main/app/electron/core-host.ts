import { utilityProcess, ipcMain, type BrowserWindow, type IpcMainInvokeEvent, type UtilityProcess } from "electron";
import { createMessage, type Message } from "../../../contract/i18n/message";
import { ipcRequestChannelName } from "../../../contract/ipc/channel-names";
import type { RequestFailure, RequestReply, RequestName } from "../../../contract/ipc/channels";
import type { ElectronResponse, MessageToCore, MessageToElectron } from "../../base/ipc/process-protocol";
import type { CoreDeps } from "../../base/ipc/port";
import type { NativeUiController } from "./desktop";
import { createIpcFailure, validateIpcRequest, type IpcSender } from "./validate-request";
import { formatStoreMessage } from "./newer-data";

export interface CoreSupervisorDeps {
  readonly corePath: string;
  /** From `forkCore`, in the same turn of the event loop, so that none of its events is missed. */
  readonly firstProcess: UtilityProcess;
  readonly core: Omit<CoreDeps, "shell">;
  /** The URL origin of the app's own page. IPC requests from any other origin are rejected. */
  readonly origin: string;
  readonly window: BrowserWindow;
  readonly desktop: NativeUiController;
}

/**
 * The delay before the first restart of a crashed core process. It doubles with each consecutive failure, to avoid a
 * tight restart loop.
 */
const firstRestartMs = 500;
const maxRestartMs = 30_000;
/** The maximum time to wait for the core to shut down when the user quits. */
const shutdownTimeoutMs = 5_000;

/**
 * Limits heap growth. On a machine with a lot of memory, V8 otherwise lets the heap reach four times its live size
 * before collecting.
 */
const heapGrowthFlag = "--js-flags=--heap-growing-percent=30";

/** Launches a core process, which loads its code and then waits for `startCoreProcess`. */
export function forkCore(corePath: string): UtilityProcess {
  return utilityProcess.fork(corePath, [], { serviceName: "Evenkeel core", execArgv: [heapGrowthFlag] });
}

/**
 * Starts the core process and relays requests and events between it and the renderer, after validating each request.
 */
export function startCoreProcess(deps: CoreSupervisorDeps): {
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
  let startupError: Message | null = null;

  const { window, desktop } = deps;
  const postToCore = (message: MessageToCore): void => core?.postMessage(message);
  const createUnavailableFailure = (): RequestFailure => {
    const failure = createIpcFailure("unavailable", "request/core-stopped", {});
    return { ...failure, sentence: startupError ?? failure.sentence };
  };

  function sendCoreRequest(name: RequestName, argument: unknown): Promise<unknown> {
    if (core === null) return Promise.resolve(createUnavailableFailure());
    return new Promise((resolve) => {
      nextId += 1;
      waiting.set(nextId, resolve);
      postToCore({ kind: "request", id: nextId, name, argument });
    });
  }

  async function initializeDesktop(): Promise<void> {
    const preferences = (await sendCoreRequest("preferences:read", undefined)) as RequestReply<"preferences:read">;
    if (preferences.ok) desktop.applyPreferences(preferences.value);
  }

  function start(child: UtilityProcess): void {
    core = child;
    child.on("message", (message: MessageToElectron) => void handleCoreMessage(message));
    child.once("exit", () => {
      if (core === child) core = null;
      for (const [id, settle] of waiting) {
        waiting.delete(id);
        settle(createUnavailableFailure());
      }
      if (stopped) return;
      desktop.handleEvent("core:state", { state: "stopped" });
      setTimeout(() => !stopped && start(forkCore(deps.corePath)), restartMs);
      restartMs = Math.min(maxRestartMs, restartMs * 2);
    });
    child.postMessage({ kind: "start", parts: deps.core } satisfies MessageToCore);
  }

  async function handleCoreMessage(message: MessageToElectron): Promise<void> {
    switch (message.kind) {
      case "started":
        restartMs = firstRestartMs;
        startupError = null;
        // The page's first requests wait for the first process. This event would make it load everything twice.
        if (core !== deps.firstProcess) desktop.handleEvent("core:state", { state: "running" });
        return initializeDesktop();
      case "failed":
        console.error(message.problem);
        startupError =
          message.sentence === null
            ? createMessage("request/core-not-started", { problem: message.problem })
            : createMessage("request/core-blocked", { reason: formatStoreMessage(message.sentence) });
        core?.kill();
        return;
      case "reply":
        waiting.get(message.id)?.(message.reply);
        waiting.delete(message.id);
        return;
      case "event":
        desktop.handleEvent(message.name, message.payload);
        return;
      case "ask-shell":
        postToCore({ kind: "shell-answer", id: message.id, answer: await handleShellRequest(message) });
        return;
    }
  }

  async function handleShellRequest({
    ask,
    taken,
  }: Extract<MessageToElectron, { kind: "ask-shell" }>): Promise<ElectronResponse> {
    try {
      const handler: (argument: never) => Promise<unknown> = desktop.handlers[ask];
      return { ok: true, value: await handler(taken as never) };
    } catch (error) {
      return { ok: false, problem: (error as Error).message };
    }
  }

  // A destroyed frame has no URL and is treated as an unknown sender.
  const getSender = ({ senderFrame }: IpcMainInvokeEvent): IpcSender => ({
    isWindow: senderFrame !== null && !window.isDestroyed() && senderFrame === window.webContents.mainFrame,
    url: senderFrame?.url ?? "",
  });
  ipcMain.handle(ipcRequestChannelName, (event, name: unknown, argument: unknown) => {
    const rejection = validateIpcRequest(deps.origin, getSender(event), name, argument);
    if (rejection !== null) return rejection;
    return sendCoreRequest(name as RequestName, argument);
  });
  start(deps.firstProcess);
  return {
    power: (state) => postToCore({ kind: "power", state }),
    stop: async () => {
      stopped = true;
      const child = core;
      if (child === null) return;
      const ended = new Promise<void>((resolve) => child.once("exit", () => resolve()));
      const killTimer = setTimeout(() => child.kill(), shutdownTimeoutMs);
      postToCore({ kind: "close" });
      await ended;
      clearTimeout(killTimer);
    },
  };
}
