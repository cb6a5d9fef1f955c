import { spawnSync } from "node:child_process";
import { createReadStream, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable } from "node:stream";
import { isatty } from "node:tty";
import { app, utilityProcess, type UtilityProcess } from "electron";
import {
  watchStreamErrors,
  type OutputRelayRequest,
  type OutputFlushResponse,
  type RelayedInput,
} from "../cli/output-relay";
import type { MessageToCore, MessageToElectron } from "../../base/ipc/process-protocol";
import { printPdf } from "./print";

/**
 * The Chromium switches needed to run without a display, for example under cron. Chromium reads them before any
 * application code runs, so packaging/launcher/evenkeel also passes them.
 */
const headlessSwitches = ["--ozone-platform=headless", "--disable-gpu", "--log-level=3"];

/**
 * The signals that a terminal sends to the whole process group. They reach the CLI command's process directly, so they
 * need not be forwarded.
 */
const terminalSignals = ["SIGINT", "SIGHUP"] as const;
const ignore = (): void => undefined;
const parentCheckIntervalMs = 500;

/** Runs one CLI command without a window and exits with the command's exit code. */
export function runWithoutWindow(cliPath: string, command: readonly string[], dataDirectory: string): void {
  if (process.platform === "linux" && app.commandLine.getSwitchValue("ozone-platform") !== "headless")
    restartHeadless(command);
  // Use a temporary Chromium session directory, because a running app may have locked the default one.
  const sessionDirectory = mkdtempSync(join(tmpdir(), "evenkeel-"));
  app.setPath("sessionData", sessionDirectory);
  // Do not quit when the hidden window used for PDF printing closes.
  app.on("window-all-closed", ignore);
  void app.whenReady().then(() => {
    app.dock?.hide();
    const isRelayed = process.platform === "win32" || app.commandLine.hasSwitch("relay-output");
    const child = utilityProcess.fork(cliPath, [...command], {
      serviceName: "Evenkeel command",
      env: {
        ...process.env,
        EVENKEEL_USER_DATA: dataDirectory,
        EVENKEEL_APP_PID: String(process.pid),
        EVENKEEL_STDERR: isatty(2) ? "terminal" : "",
        EVENKEEL_RELAY: isRelayed ? (isatty(1) ? "terminal" : "pipe") : "",
      },
    });
    forwardSignals(child);
    stopWithParent(child);
    servePdfRequests(child);
    relayInput(child);
    if (isRelayed) writeRelayedOutput(child);
    child.once("exit", (code) => {
      // Exit even if the cleanup fails because Chromium is still writing. Leftover temporary files are harmless.
      try {
        rmSync(sessionDirectory, { recursive: true, force: true });
      } finally {
        app.exit(code);
      }
    });
  });
}

/**
 * Restarts Evenkeel with Chromium's headless switches and exits with the new process's exit code. This is needed if
 * Evenkeel was started without its launcher script, for example as an AppImage. The call blocks, because Chromium would
 * look for a display as soon as the startup code returned.
 */
function restartHeadless(command: readonly string[]): never {
  for (const signal of terminalSignals) process.on(signal, ignore);
  const args = [
    ...headlessSwitches,
    ...(app.commandLine.hasSwitch("no-sandbox") ? ["--no-sandbox"] : []),
    `--evenkeel-parent=${process.pid}`,
    ...(app.isPackaged ? [] : [app.getAppPath()]),
    ...["--evenkeel-command", "--", ...command],
  ];
  process.exit(spawnSync(process.execPath, args, { stdio: "inherit" }).status ?? 3);
}

/**
 * In a headless relaunch (see `restartHeadless`), terminates the CLI command when the original Evenkeel process exits.
 * The original process cannot forward signals, because it is blocked in spawnSync.
 */
function stopWithParent(child: UtilityProcess): void {
  const parent = app.commandLine.getSwitchValue("evenkeel-parent");
  if (parent === "") return;
  const timer = setInterval(() => {
    if (process.ppid === Number(parent)) return;
    clearInterval(timer);
    terminateCommand(child);
  }, parentCheckIntervalMs);
}

/**
 * Forwards SIGTERM to the CLI process and ignores SIGINT and SIGHUP. By default, Electron would exit with code 0 on
 * these signals and abort a running recovery. Existing listeners are removed first, which makes Node reinstall its
 * signal handler in place of Chromium's.
 */
function forwardSignals(child: UtilityProcess): void {
  for (const signal of terminalSignals) process.removeAllListeners(signal).on(signal, ignore);
  process.removeAllListeners("SIGTERM").on("SIGTERM", () => terminateCommand(child));
}

function terminateCommand({ pid }: UtilityProcess): void {
  if (pid === undefined) app.exit(3);
  else process.kill(pid, "SIGTERM");
}

function servePdfRequests(child: UtilityProcess): void {
  child.on("message", (message: MessageToElectron | OutputRelayRequest) => {
    if (message.kind !== "ask-shell") return;
    const sendResponse = (response: Extract<MessageToCore, { kind: "shell-answer" }>["answer"]): void =>
      child.postMessage({ kind: "shell-answer", id: message.id, answer: response } satisfies MessageToCore);
    if (message.ask === "ping") sendResponse({ ok: true, value: null });
    if (message.ask !== "print-pdf") return;
    printPdf(message.taken as string).then(
      (value) => sendResponse({ ok: true, value }),
      (error: unknown) => sendResponse({ ok: false, problem: (error as Error).message }),
    );
  });
}

/** Input is read only on request, because a command in a shell loop must leave it to the loop. */
function relayInput(child: UtilityProcess): void {
  const send = (bytes: Uint8Array | null): void => child.postMessage({ kind: "input", bytes } satisfies RelayedInput);
  child.on("message", (message: MessageToElectron | OutputRelayRequest) => {
    if (message.kind !== "open-input") return;
    // On Windows, Electron replaces `process.stdin` with an empty stream.
    const input: Readable = process.platform === "win32" ? createReadStream("", { fd: 0 }) : process.stdin;
    input.on("data", (chunk: Buffer) => send(new Uint8Array(chunk)));
    for (const event of ["end", "error"]) input.once(event, () => send(null));
  });
}

function writeRelayedOutput(child: UtilityProcess): void {
  const streams = watchStreamErrors(process.stdout, process.stderr);
  child.on("message", (message: MessageToElectron | OutputRelayRequest) => {
    if (message.kind === "output") streams[message.stream].write(message.bytes);
    if (message.kind === "flush")
      void streams
        .flush()
        .then((isWritten) =>
          child.postMessage({ kind: "flushed", isOutputLost: !isWritten } satisfies OutputFlushResponse),
        );
  });
}
