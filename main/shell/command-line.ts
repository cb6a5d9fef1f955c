import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { app, utilityProcess } from "electron";
import type { ToCore, ToShell } from "../core/link";
import { printPdf } from "./print";

/** Without this Chromium ends where there is no display, as under cron; it is read before any line of ours runs. */
const withoutDisplay = ["--ozone-platform=headless", "--disable-gpu", "--log-level=3"];

/** Carries out one command without a window and ends with its code. */
export function runWithoutWindow(cliPath: string, command: readonly string[], dataDirectory: string): void {
  if (process.platform === "linux" && app.commandLine.getSwitchValue("ozone-platform") !== "headless") {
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
      env: { ...process.env, EVENKEEL_USER_DATA: dataDirectory },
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
