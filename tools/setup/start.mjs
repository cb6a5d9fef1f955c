#!/usr/bin/env node
// Starts the built app. The host list comes from EVENKEEL_SSH_CONFIG if set, otherwise from the labs that `npm run lab
// up` started in this checkout, and otherwise from the user's ~/.ssh/config.
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { chooseRealUseSandboxSwitches } from "./chromium-sandbox.mjs";
import { chooseElectronForRealUse } from "./electron-runtime.mjs";
import { reportFailuresPlainly } from "./failure.mjs";
import { runElectron } from "./open-window.mjs";

const directoryOfLabs = "/run/evenkeel-lab";

reportFailuresPlainly();
// Call this first, because it can modify the environment variables.
const { program: electron, args } = chooseElectronForRealUse(process.argv.slice(2));
const environment = { ...process.env };
const labs = environment.EVENKEEL_SSH_CONFIG === undefined ? labsOfThisCheckout() : [];
if (labs.length > 0) {
  environment.EVENKEEL_SSH_CONFIG = joinedConfig(labs);
  const clusters = labs.flatMap((lab) => lab.clusters).join(", ");
  console.log(
    `The hosts of the running lab (${clusters}) are in the host list: EVENKEEL_SSH_CONFIG=${environment.EVENKEEL_SSH_CONFIG}`,
  );
}

const sandboxSwitches = chooseRealUseSandboxSwitches(electron, args, "npm start");
process.exitCode = await runElectron(electron, [".", ...sandboxSwitches, ...args], environment);

function labsOfThisCheckout() {
  if (!existsSync(directoryOfLabs)) return [];
  return readdirSync(directoryOfLabs).flatMap((name) => {
    const record = join(directoryOfLabs, name, "lab.json");
    if (!existsSync(record)) return [];
    const lab = JSON.parse(readFileSync(record, "utf8"));
    const runs = existsSync(`/proc/${lab.inside.pid}`);
    return lab.stays && runs && lab.checkout === resolve(".") ? [lab] : [];
  });
}

/**
 * Merges the ssh_config files of several labs and returns the path of the result. The labs' host names must be
 * distinct.
 */
function joinedConfig(labs) {
  const paths = labs.map((lab) => join(lab.directory, "ssh_config"));
  if (paths.length === 1) return paths[0];
  const joined = resolve(".cache", "lab-ssh-config");
  mkdirSync(resolve(".cache"), { recursive: true });
  writeFileSync(joined, paths.map((path) => readFileSync(path, "utf8")).join("\n"));
  return joined;
}
