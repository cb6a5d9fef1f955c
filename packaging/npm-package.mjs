// Implements the npm lifecycle scripts that build the CLI for `npm pack` and `npm install -g GIT_URL`. Requires only
// Node.
import { execFileSync } from "node:child_process";
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { join } from "node:path";

const { env } = process;
const savedManifest = "package.json.before-pack";

if (process.argv[2] === "postpack") restoreManifest();
// npm sets this variable while it prepares a temporary clone of a Git URL.
else if (env._PACOTE_NO_PREPARE_ !== undefined) prepareGitClone();
else if (["pack", "publish"].includes(env.npm_command)) prepareTarball();
// Build for `npm install -g .` and `npm link`, which run the CLI from this checkout. A plain `npm ci` or `npm install`
// needs no build.
else if (env.npm_config_global === "true" || env.npm_command === "link") build();

function prepareTarball() {
  // Restore the original package.json first, in case an interrupted `npm pack` left the trimmed one in place.
  restoreManifest();
  build();
  const manifest = readManifest();
  renameSync("package.json", savedManifest);
  writeTrimmedManifest(manifest);
}

function prepareGitClone() {
  const manifest = readManifest();
  build();
  writeTrimmedManifest(manifest);
  removeGlobalLink(manifest.name);
}

function build() {
  if (!existsSync("node_modules/electron-vite"))
    runNode(
      env.npm_execpath,
      "ci",
      "--ignore-scripts",
      "--include=dev",
      "--prefer-offline",
      "--global=false",
      "--location=project",
      "--dry-run=false",
      "--prefix=.",
    );
  runNode("node_modules/electron-vite/bin/electron-vite.js", "build", "--logLevel=warn");
}

/**
 * Runs a Node script with its output redirected to stderr, because callers of `npm pack` read the tarball's name from
 * stdout.
 */
function runNode(...args) {
  execFileSync(process.execPath, args, { stdio: ["ignore", 2, 2] });
}

function readManifest() {
  return JSON.parse(readFileSync("package.json", "utf8"));
}

/**
 * Writes a minimal package.json for distribution, without dependencies. They are already bundled
 * into out/main and would add hundreds of megabytes. For a Git URL, npm reads the original package.json, whose
 * `bundleDependencies` prevents their download.
 */
function writeTrimmedManifest(manifest) {
  const kept = [
    "name",
    "version",
    "description",
    "license",
    "author",
    "homepage",
    "private",
    "type",
    "bin",
    "files",
    "engines",
  ];
  const trimmed = Object.fromEntries(kept.map((key) => [key, manifest[key]]));
  writeFileSync("package.json", `${JSON.stringify(trimmed, null, 2)}\n`);
}

function restoreManifest() {
  if (existsSync(savedManifest)) renameSync(savedManifest, "package.json");
}

/**
 * Works around https://github.com/npm/cli/issues/6984. During a global install from Git, npm replaces the package's
 * directory with a link to a temporary clone that it later deletes. This replaces the link with an empty directory.
 */
function removeGlobalLink(name) {
  const installed = join(env.npm_config_global_prefix, process.platform === "win32" ? "" : "lib", "node_modules", name);
  const isLink = existsSync(installed) && lstatSync(installed).isSymbolicLink();
  if (!isLink || realpathSync(installed) !== realpathSync(".")) return;
  rmSync(installed);
  mkdirSync(installed);
}
