// Installs the packages of package-lock.json. Needs only Node.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";
import { buildNpmCommand } from "./package-command.mjs";

const stagingDirectory = ".cache/npm-packages";

export async function installNodePackages() {
  const installed = "node_modules/.package-lock.json";
  if (existsSync(installed) && statSync(installed).mtimeMs >= statSync("package-lock.json").mtimeMs) return;
  console.log("Installing the npm packages of package-lock.json.");
  if (!existsSync("node_modules") && (await installWithAddresses())) return;
  const status = await runCleanInstall(".");
  if (status !== 0) process.exitCode = status ?? 1;
}

/**
 * The lock file names no registry, so npm would first fetch the list of all versions of every package. A copy with the
 * archives' usual addresses avoids that. npm still checks each archive against the lock file's checksum.
 */
async function installWithAddresses() {
  const { status, stdout } = spawnSync(...buildNpmCommand(["config", "get", "registry"]), { encoding: "utf8" });
  // npm does not print an address that contains a password.
  if (status !== 0) return false;
  const registry = stdout.trim().replace(/\/$/, "");
  const lock = JSON.parse(readFileSync("package-lock.json", "utf8"));
  for (const [path, entry] of Object.entries(lock.packages).filter(([, { integrity }]) => integrity !== undefined)) {
    const name = entry.name ?? path.replace(/.*node_modules\//, "");
    entry.resolved ??= `${registry}/${name}/-/${name.split("/").at(-1)}-${entry.version}.tgz`;
  }
  mkdirSync(stagingDirectory, { recursive: true });
  writeFileSync(join(stagingDirectory, "package-lock.json"), JSON.stringify(lock));
  for (const file of ["package.json", ".npmrc"]) copyFileSync(file, join(stagingDirectory, file));
  const isInstalled = (await runCleanInstall(stagingDirectory)) === 0;
  if (isInstalled) renameSync(join(stagingDirectory, "node_modules"), "node_modules");
  else console.log("Trying again with the addresses that the registry gives.");
  rmSync(stagingDirectory, { recursive: true });
  return isInstalled;
}

async function runCleanInstall(cwd) {
  const npm = spawn(...buildNpmCommand(["ci", "--ignore-scripts", "--prefer-offline"]), { cwd, stdio: "inherit" });
  const [status] = await once(npm, "close");
  return status;
}
