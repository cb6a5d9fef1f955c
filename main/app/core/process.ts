import { createWindowBackend } from "./window-backend";
import { loadAllParts, loadSavedEngines } from "./load-parts";
import { migrateDataDirectory } from "../../base/migrations";
import { createMainProcessClient } from "../../base/ipc/electron-client";
import type { MessageToCore, MessageToElectron } from "../../base/ipc/process-protocol";
import type { BackendApi } from "../../base/ipc/port";
import { StoreError } from "../../base/store/store-error";

/**
 * The core runs in its own process, so that the window stays responsive while the core is busy and survives if the core
 * crashes.
 */
const port = process.parentPort;
const sendToElectron = (message: MessageToElectron): void => port.postMessage(message);

// Log unhandled promise rejections instead of crashing, which would stop the monitoring of all clusters.
process.on("unhandledRejection", (error) => console.error(error));

let core: Omit<BackendApi, "onEvent"> | null = null;
const shell = createMainProcessClient(sendToElectron);

/** The other parts are loaded once the window has its first rows, or after this long if it does not ask for them. */
const maxLoadDelayMs = 3_000;

/** The first message is "start", and every message waits for the engines of the saved clusters. */
let loaded = Promise.resolve();
port.on("message", ({ data }: { data: MessageToCore }) => {
  if (data.kind === "start") loaded = prepare(data.parts.userDataDirectory);
  void loaded.then(() => receive(data), reportFailedStart);
});

async function prepare(directory: string): Promise<void> {
  await migrateDataDirectory(directory);
  await loadSavedEngines(directory);
}

/** This fails if an upgrade has just replaced the files, and the process is then started again. */
function loadOtherParts(): void {
  loadAllParts().catch(reportFailedStart);
}

function reportFailedStart(error: unknown): void {
  const problem = error instanceof Error ? error.message : String(error);
  sendToElectron({ kind: "failed", problem, sentence: error instanceof StoreError ? error.sentence : null });
}

function receive(data: MessageToCore): void {
  switch (data.kind) {
    case "start":
      startCore(data.parts);
      setTimeout(loadOtherParts, maxLoadDelayMs);
      return;
    case "request":
      void core?.handle(data.name, data.argument as never).then((reply) => {
        sendToElectron({ kind: "reply", id: data.id, reply });
        if (data.name === "fleet:read") setImmediate(loadOtherParts);
      });
      return;
    case "power":
      core?.power(data.state);
      return;
    case "close":
      void (core?.close() ?? Promise.resolve()).finally(() => process.exit(0));
      return;
    case "shell-answer":
      shell.onResponse(data.id, data.answer);
      return;
  }
}

function startCore(deps: Extract<MessageToCore, { kind: "start" }>["parts"]): void {
  try {
    core = createWindowBackend(
      {
        ...deps,
        shell: {
          keyStorage: {
            state: () => shell.ask("key-storage", null),
            protect: async (plain) => Buffer.from(await shell.ask("protect", plain)),
            unprotect: async (sealed) => Buffer.from(await shell.ask("unprotect", sealed)),
          },
          chooseSavePath: (suggestedName) => shell.ask("choose-save-path", suggestedName),
          chooseOpenPath: (isFolder) => shell.ask("choose-open-path", { isFolder }),
          printPdf: (html) => shell.ask("print-pdf", html),
          desktop: {
            readState: () => shell.ask("read-desktop", null),
            setStartAtLogin: (isOn) => shell.ask("start-at-login", isOn),
            sendTestNotification: () => shell.ask("test-notification", null),
          },
        },
      },
      (name, payload) => sendToElectron({ kind: "event", name, payload }),
    );
    sendToElectron({ kind: "started" });
  } catch (error) {
    reportFailedStart(error);
  }
}
