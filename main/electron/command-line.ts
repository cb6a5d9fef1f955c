import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isatty } from "node:tty";
import { app, utilityProcess } from "electron";
import type { MessageToCore, MessageToElectron } from "../core/ipc/process-protocol";
import { printPdf } from "./print";

/**
 * Without these switches Chromium exits if there is no display, as under cron. Chromium reads them before any
 * application code runs.
 */
const headlessSwitches = ["--ozone-platform=headless", "--disable-gpu", "--log-level=3"];

const terminalSignals = ["SIGINT", "SIGHUP"] as const;
const ignore = (): void => undefined;

/** Runs one CLI command without a window and exits with the command's exit code. */
export function runWithoutWindow(cliPath: string, command: readonly string[], dataDirectory: string): void {
  if (process.platform === "linux" && app.commandLine.getSwitchValue("ozone-platform") !== "headless") {
    // Ignore terminal signals here. The terminal sends them to the whole process group, and the child process handles
    // them.
    for (const signal of terminalSignals) process.on(signal, ignore);
    const { status } = spawnSync(process.execPath, [...headlessSwitches, ...process.argv.slice(1)], {
      stdio: "inherit",
    });
    process.exit(status ?? 3);
  }
  // Use a temporary Chromium session directory, because a running app may have locked the default one.
  const sessionDirectory = mkdtempSync(join(tmpdir(), "evenkeel-"));
  app.setPath("sessionData", sessionDirectory);
  // Do not quit when the hidden window used for PDF printing closes.
  app.on("window-all-closed", () => undefined);
  void app.whenReady().then(() => {
    const child = utilityProcess.fork(cliPath, [...command], {
      serviceName: "Evenkeel command",
      env: { ...process.env, EVENKEEL_USER_DATA: dataDirectory, EVENKEEL_STDERR: isatty(2) ? "terminal" : "" },
    });
    // Leave signal handling to the command, because Electron would exit with 0 and abort a running recovery. Removing
    // the listeners first makes Node reinstall its handler over Chromium's.
    for (const signal of terminalSignals) process.removeAllListeners(signal).on(signal, ignore);
    process.removeAllListeners("SIGTERM").on("SIGTERM", () => {
      if (child.pid === undefined) app.exit(3);
      else process.kill(child.pid, "SIGTERM");
    });
    child.on("message", (message: MessageToElectron) => {
      if (message.kind !== "ask-shell" || message.ask !== "print-pdf") return;
      const sendResponse = (answer: Extract<MessageToCore, { kind: "shell-answer" }>["answer"]): void =>
        child.postMessage({ kind: "shell-answer", id: message.id, answer } satisfies MessageToCore);
      printPdf(message.taken as string).then(
        (value) => sendResponse({ ok: true, value }),
        (error: unknown) => sendResponse({ ok: false, problem: (error as Error).message }),
      );
    });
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
