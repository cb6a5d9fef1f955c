import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { isatty } from "node:tty";
import { app, utilityProcess } from "electron";
import type { ToCore, ToShell } from "../core/ipc/link";
import { printPdf } from "./print";

/** Without this Chromium ends where there is no display, as under cron; it is read before any line of ours runs. */
const withoutDisplay = ["--ozone-platform=headless", "--disable-gpu", "--log-level=3"];

const terminalSignals = ["SIGINT", "SIGHUP"] as const;
const ignore = (): void => undefined;

/** Carries out one command without a window and ends with its code. */
export function runWithoutWindow(cliPath: string, command: readonly string[], dataDirectory: string): void {
  if (process.platform === "linux" && app.commandLine.getSwitchValue("ozone-platform") !== "headless") {
    // A terminal signals the whole process group. This process only waits for the one that decides what a signal means.
    for (const signal of terminalSignals) process.on(signal, ignore);
    const { status } = spawnSync(process.execPath, [...withoutDisplay, ...process.argv.slice(1)], { stdio: "inherit" });
    process.exit(status ?? 3);
  }
  // The open app has the other one in use.
  const ofChromium = mkdtempSync(join(tmpdir(), "evenkeel-"));
  app.setPath("sessionData", ofChromium);
  // The page that was printed is no last window.
  app.on("window-all-closed", () => undefined);
  void app.whenReady().then(() => {
    const child = utilityProcess.fork(cliPath, [...command], {
      serviceName: "Evenkeel command",
      env: { ...process.env, EVENKEEL_USER_DATA: dataDirectory, EVENKEEL_STDERR: isatty(2) ? "terminal" : "" },
    });
    // On a signal Electron would quit with 0 and take a running recovery along, so the command decides instead.
    // Removing the listeners first makes Node install its handler again, over Chromium's.
    for (const signal of terminalSignals) process.removeAllListeners(signal).on(signal, ignore);
    process.removeAllListeners("SIGTERM").on("SIGTERM", () => {
      if (child.pid === undefined) app.exit(3);
      else process.kill(child.pid, "SIGTERM");
    });
    child.on("message", (message: ToShell) => {
      if (message.kind !== "ask-shell" || message.ask !== "print-pdf") return;
      const tell = (answer: Extract<ToCore, { kind: "shell-answer" }>["answer"]): void =>
        child.postMessage({ kind: "shell-answer", id: message.id, answer } satisfies ToCore);
      printPdf(message.taken as string).then(
        (value) => tell({ ok: true, value }),
        (error: unknown) => tell({ ok: false, problem: (error as Error).message }),
      );
    });
    child.once("exit", (code) => {
      // Chromium may still write there; what is left is nobody's and lies among temporary files.
      try {
        rmSync(ofChromium, { recursive: true, force: true });
      } finally {
        app.exit(code);
      }
    });
  });
}
