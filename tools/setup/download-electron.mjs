#!/usr/bin/env node
// Downloads the Electron version named in package.json into the cache that its installer reads, showing progress and
// without a time limit. Exits with 2 if the download is refused, and with 1 if it fails after starting.
import { createRequire } from "node:module";
import { downloadArtifact, initializeProxy } from "@electron/get";

const require = createRequire(import.meta.url);
const { version } = require("electron/package.json");
const stepBytes = 5_000_000;
let shownSteps = -1;

// npm passes its own proxy settings to scripts under these names.
const npmNames = {
  HTTP_PROXY: "npm_config_proxy",
  HTTPS_PROXY: "npm_config_https_proxy",
  NO_PROXY: "npm_config_noproxy",
};
for (const [name, npmName] of Object.entries(npmNames))
  if (process.env[npmName]) process.env[name] ??= process.env[npmName];
initializeProxy();

try {
  await downloadArtifact({
    version,
    artifactName: "electron",
    cacheRoot: process.env.electron_config_cache,
    checksums: require("electron/checksums.json"),
    downloadOptions: { quiet: true, getProgressCallback: showProgress },
  });
} catch (error) {
  console.error(`Electron ${version} could not be downloaded: ${findFirstCause(error).message}`);
  process.exitCode = shownSteps < 0 ? 2 : 1;
}

function findFirstCause(error) {
  return error.cause instanceof Error ? findFirstCause(error.cause) : error;
}

function showProgress({ transferred, total }) {
  const steps = Math.floor(transferred / stepBytes);
  if (steps === shownSteps) return;
  shownSteps = steps;
  const ofTotal = total === null ? "" : ` of ${Math.round(total / 1e6)}`;
  console.error(`Downloading Electron ${version}: ${Math.round(transferred / 1e6)}${ofTotal} MB`);
}
