// npm's lifecycle scripts, which make `npm pack` and `npm install -g GIT_URL` produce the command line. Needs only Node.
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
/** The only library that the build does not bundle, because it loads a native binary. */
const sqlite = "@photostructure/sqlite";

if (process.argv[2] === "postpack") restoreManifest();
// npm sets this variable while it prepares a temporary clone of a Git URL.
else if (env._PACOTE_NO_PREPARE_ !== undefined) prepareGitClone();
else if (["pack", "publish"].includes(env.npm_command)) prepareTarball();
// A global installation of the checkout links to it, so it needs a build. `npm ci` and `npm install` do not.
else if (env.npm_config_global === "true" || env.npm_command === "link") build();

function prepareTarball() {
  // An interrupted `npm pack` leaves the trimmed manifest behind.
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

/** Sends the output to standard error, because scripts read the tarball's name from the output of `npm pack`. */
function runNode(...args) {
  execFileSync(process.execPath, args, { stdio: ["ignore", 2, 2] });
}

function readManifest() {
  return JSON.parse(readFileSync("package.json", "utf8"));
}

/**
 * Writes the manifest of the installed package. Its other dependencies are already inside out/main, and would add
 * hundreds of megabytes that nothing loads. For a Git URL npm reads the untrimmed manifest, where `bundleDependencies`
 * keeps it from downloading them.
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
  const trimmed = {
    ...Object.fromEntries(kept.map((key) => [key, manifest[key]])),
    dependencies: { [sqlite]: manifest.dependencies[sqlite] },
    bundleDependencies: [sqlite],
  };
  writeFileSync("package.json", `${JSON.stringify(trimmed, null, 2)}\n`);
}

function restoreManifest() {
  if (existsSync(savedManifest)) renameSync(savedManifest, "package.json");
}

/**
 * npm prepares the clone with a second `npm install`, which inherits --global. That replaces the package's directory
 * with a link to the clone, which npm then deletes (https://github.com/npm/cli/issues/6984). This puts the directory
 * back.
 */
function removeGlobalLink(name) {
  const installed = join(env.npm_config_global_prefix, process.platform === "win32" ? "" : "lib", "node_modules", name);
  const isLink = existsSync(installed) && lstatSync(installed).isSymbolicLink();
  if (!isLink || realpathSync(installed) !== realpathSync(".")) return;
  rmSync(installed);
  mkdirSync(installed);
}
