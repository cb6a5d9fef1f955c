// Runs Electron from a clone, and explains why it failed.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { SetupError } from "./failure.mjs";

/** The exit code of a program whose libraries cannot be loaded. */
const loaderExitCode = 127;

export function hasDisplay() {
  return process.platform !== "linux" || Boolean(process.env.DISPLAY || process.env.WAYLAND_DISPLAY);
}

/** Electron before 38 always looks for X11, and later versions do so unless XDG_SESSION_TYPE names Wayland. */
export function chooseDisplaySwitches() {
  const hasOnlyWayland = process.platform === "linux" && !process.env.DISPLAY && process.env.WAYLAND_DISPLAY;
  return hasOnlyWayland ? ["--ozone-platform=wayland"] : [];
}

/** Returns the cause and the remedy if Electron lacks libraries, or else null. */
export function describeMissingLibraries(electron) {
  if (process.platform !== "linux") return null;
  const { stdout } = spawnSync("ldd", [electron], { encoding: "utf8" });
  const missing = [...(stdout ?? "").matchAll(/(\S+) => not found/g)].map(([, library]) => library);
  if (missing.length === 0) return null;
  return `Electron needs ${missing.join(", ")}; install your distribution's packages of GTK 3, NSS, ALSA and GBM`;
}

/** Runs Electron until it exits, and returns its exit code. Throws if it cannot start or crashes. */
export async function runElectron(electron, [appDirectory, ...args], env, input = "inherit") {
  // The terminals of some editors set this variable, which makes Electron behave as plain Node.
  const { ELECTRON_RUN_AS_NODE: _runAsNode, ...ownEnvironment } = env;
  const child = spawn(electron, [".", ...chooseDisplaySwitches(), ...args], {
    cwd: appDirectory,
    stdio: [input, "inherit", "inherit"],
    env: ownEnvironment,
  });
  const stop = () => child.kill();
  process.on("SIGINT", stop).on("SIGTERM", stop);
  const [code, signal] = await once(child, "exit").finally(() => process.off("SIGINT", stop).off("SIGTERM", stop));
  if (child.killed) return code ?? 0;
  if (code === null || code === loaderExitCode) throw new SetupError(describeCrash(electron, signal ?? `code ${code}`));
  return code;
}

export function describeCrash(electron, ending) {
  const missingLibraries = describeMissingLibraries(electron);
  if (missingLibraries !== null) return `The window cannot open: ${missingLibraries}.`;
  if (!hasDisplay())
    return "The window cannot open: neither DISPLAY nor WAYLAND_DISPLAY is set. Run this command on a desktop, or use the command line (docs/cli.md).";
  const advice =
    process.platform === "linux"
      ? `Check that other programs can open a window on ${process.env.DISPLAY || process.env.WAYLAND_DISPLAY}. If they can, try again with: -- --disable-gpu`
      : "Try again with: -- --disable-gpu";
  return `Electron ended with ${ending}; its own messages are above. ${advice}`;
}
