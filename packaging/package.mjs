#!/usr/bin/env node
// Packages the built app for this platform into dist/, using only the Electron version that the project declares.
import { spawnSync } from "node:child_process";
import { resolve } from "node:path";
import { declaredProgram } from "../tools/setup/electron-runtime.mjs";

if (declaredProgram() === null) {
  console.error(
    "Nothing was packaged, because a release needs the declared Electron. Set ELECTRON_MIRROR or try another network.",
  );
  process.exit(1);
}
// Drop empty environment variables. CI sets a missing secret to "", which electron-builder would treat as the path of a
// signing certificate.
const env = Object.fromEntries(Object.entries(process.env).filter(([, value]) => value !== ""));
// If no certificate is configured, sign the macOS app ad hoc (identity "-"). Otherwise electron-builder would leave it
// unsigned.
const signing = env.CSC_LINK === undefined && env.CSC_NAME === undefined ? ["--config.mac.identity=-"] : [];
const args = ["node_modules/electron-builder/cli.js", "--publish=never", ...signing, ...process.argv.slice(2)];
const { status } = spawnSync(process.execPath, args, {
  stdio: "inherit",
  env: { ...env, CUSTOM_FPM_PATH: resolve("packaging/linux/fpm-substitute.mjs") },
});
process.exit(status ?? 1);
