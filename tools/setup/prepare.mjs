#!/usr/bin/env node
// Installs the npm packages and the named groups of Debian packages, if they are missing. Needs only Node.
//   prepare.mjs [GROUP...]
import { execFileSync } from "node:child_process";
import { existsSync, statSync } from "node:fs";
import { delimiter, join } from "node:path";
import { formatInstallLine, installPackages, isDebian, isInstalled } from "./debian.mjs";
import { unpackTools } from "./unpacked-tools.mjs";

/** Debian packages by what they are for. */
const packages = {
  app: [
    "libgtk-3-0",
    "libsecret-1-0",
    "libnss3",
    "libasound2",
    "libgbm1",
    "libdrm2",
    "libcups2",
    "libatk-bridge2.0-0",
    "libxkbcommon0",
    "libxcomposite1",
    "libxdamage1",
    "libxrandr2",
    "xvfb",
    "fonts-dejavu-core",
    "fonts-noto-cjk",
  ],
  // The demo has an SSH server of its own for a machine without sshd.
  ssh: ["openssh-client", "procps", "util-linux"],
  tests: ["openssh-server", "openssh-client", "putty-tools", "libpam-oath", "procps", "util-linux"],
  // Only CI installs these. Elsewhere a test that lacks one is skipped and says why.
  ci: [
    ...["postgresql", "ansible-core", "sudo", "zsh", "mksh", "fish", "tcsh", "busybox", "gnome-keyring", "dbus"],
    ...["redis-server", "krb5-kdc", "krb5-admin-server", "krb5-user"],
  ],
  // The hosts have their own packages, in a root file system that the lab builds; these are what builds and runs it.
  // What Debian has no package for (Kafka, for one) comes from Maven Central.
  layers: [...(hasProgram("mvn") ? [] : ["maven"]), ...(hasProgram("pip") ? [] : ["python3-pip"])],
  lab: ["openssh-client", "mmdebstrap", "lxcfs", "nftables", "iproute2", "e2fsprogs", "mount", "util-linux"],
};

installNodePackages();
installSystemPackages([...new Set(process.argv.slice(2).flatMap(listPackages))]);

function listPackages(group) {
  if (!Object.hasOwn(packages, group)) throw new Error(`There is no package group "${group}".`);
  return packages[group];
}

function installNodePackages() {
  const installed = "node_modules/.package-lock.json";
  if (existsSync(installed) && statSync(installed).mtimeMs >= statSync("package-lock.json").mtimeMs) return;
  console.log("Installing the npm packages of package-lock.json.");
  execFileSync("npm", ["ci", "--ignore-scripts"], { stdio: "inherit" });
}

function installSystemPackages(wanted) {
  if (!isDebian()) return;
  const missing = wanted.filter((name) => !isInstalled(name));
  if (missing.length === 0) return;
  if (process.getuid?.() === 0) return installPackages(missing);
  // The window and sshd also run from unpacked packages. Both groups are unpacked together, so that one directory serves every command.
  const unpackable = [...packages.app, ...packages.tests].filter((name) => !isInstalled(name));
  const isUnpacked = missing.some((name) => unpackable.includes(name)) && tryToUnpack(unpackable);
  const left = missing.filter((name) => !isUnpacked || !unpackable.includes(name));
  if (left.length > 0) console.log(`Some system packages are missing. Install them with: ${formatInstallLine(left)}`);
}

function tryToUnpack(names) {
  try {
    unpackTools(names);
    return true;
  } catch (error) {
    console.error(`The packages could not be unpacked: ${error.message}`);
    return false;
  }
}

function hasProgram(name) {
  return (process.env.PATH ?? "").split(delimiter).some((directory) => existsSync(join(directory, name)));
}
