import { spawn } from "node:child_process";
import { randomInt } from "node:crypto";
import { dirname } from "node:path";
import { findUnpacked } from "./unpacked-tools.mjs";

/** Starts a virtual display if there is no display, and returns a function that stops it. */
export async function ensureDisplay(): Promise<(() => void) | undefined> {
  if (process.platform !== "linux" || (process.env.DISPLAY ?? "") !== "") return undefined;
  const xvfb = findUnpacked("/usr/bin/Xvfb");
  const keymaps = findUnpacked("/usr/share/X11/xkb/rules");
  // By default, Xvfb picks display :0 in every network namespace, and the servers then remove each other's socket in
  // /tmp.
  const display = `:${randomInt(100, 1_000_000)}`;
  // Without -noreset, the server restarts whenever its last client leaves and drops a client that connects at that moment.
  const args = [display, "-displayfd", "3", "-noreset", "-screen", "0", "1440x900x24", "-nolisten", "tcp"];
  const server = spawn(xvfb ?? "Xvfb", [...args, ...(keymaps === null ? [] : ["-xkbdir", dirname(keymaps)])], {
    // An unpacked Xvfb looks for xkbcomp in its working directory.
    cwd: xvfb === null ? undefined : dirname(xvfb),
    stdio: ["ignore", "ignore", "ignore", "pipe"],
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.once("exit", (code) => reject(new Error(`Xvfb exited with ${String(code)}`)));
    server.stdio[3]?.once("data", () => resolve());
  });
  process.env.DISPLAY = display;
  return () => {
    server.removeAllListeners("exit");
    server.kill();
    delete process.env.DISPLAY;
  };
}

// Playwright requires its global setup to be the default export.
export { ensureDisplay as default };
