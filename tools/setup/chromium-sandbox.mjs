// Decides whether Electron starts with Chromium's sandbox. On Linux the sandbox needs an ordinary account, and either
// user namespaces or a setuid helper. Ubuntu 24.04 denies the first, and a downloaded Electron lacks the second.
import { spawnSync } from "node:child_process";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { SetupError } from "./failure.mjs";

const noSandbox = "--no-sandbox";
const rootReason = "it does not work for root";
const namespaceReason = "this system denies user namespaces to your account";

/** Returns why this Electron cannot start with its sandbox, or null if it can. */
export function findSandboxObstacle(electron) {
  if (process.platform !== "linux") return null;
  if (process.getuid() === 0) return rootReason;
  if (spawnSync("unshare", ["--user", "--map-root-user", "true"]).status === 0) return null;
  // Electron may still have a setuid helper or an AppArmor profile of its own. Without either, it aborts at once.
  const trial = spawnSync(electron, ["--ozone-platform=headless", "--version"], {
    cwd: tmpdir(),
    encoding: "utf8",
    timeout: 30_000,
  });
  return trial.signal !== null && /FATAL.*(sandbox|zygote|credentials)/i.test(trial.stderr) ? namespaceReason : null;
}

/** The demo shows only its own data, so it goes on without the sandbox and says so. */
export function chooseDemoSandboxSwitches(electron) {
  const obstacle = findSandboxObstacle(electron);
  if (obstacle === null) return [];
  console.log(`The demo runs without Chromium's sandbox, because ${obstacle}. It uses none of your keys or clusters.`);
  return [noSandbox];
}

/** For commands that use real keys. Throws if the sandbox could be repaired and `args` does not give it up. */
export function chooseRealUseSandboxSwitches(electron, args, command) {
  const obstacle = args.includes(noSandbox) ? `you passed ${noSandbox}` : findSandboxObstacle(electron);
  if (obstacle === null) return [];
  if (obstacle === namespaceReason) throw new SetupError(describeSandboxRepair(electron, command));
  console.error(`Warning: Evenkeel runs without Chromium's sandbox, because ${obstacle}.`);
  return [noSandbox];
}

function describeSandboxRepair(electron, command) {
  const helper = `'${join(dirname(electron), "chrome-sandbox").replaceAll("'", String.raw`'\''`)}'`;
  return [
    `Evenkeel was not started: Chromium's sandbox does not work, because ${namespaceReason}.`,
    "Make the sandbox's helper setuid, then run the command again:",
    `  sudo chown root ${helper} && sudo chmod 4755 ${helper}`,
    "If the clone is on a file system mounted with nosuid, install the .deb or .rpm instead (docs/install.md).",
    `To use your keys without the sandbox: ${command} -- ${noSandbox}`,
  ].join("\n");
}
