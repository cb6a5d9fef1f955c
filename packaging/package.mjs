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
// A CI service sets a secret that does not exist to "", which electron-builder would take for a certificate's path.
const env = Object.fromEntries(Object.entries(process.env).filter(([, value]) => value !== ""));
// Without a certificate electron-builder would not sign the macOS app at all. "-" is the ad hoc identity.
const signing = env.CSC_LINK === undefined && env.CSC_NAME === undefined ? ["--config.mac.identity=-"] : [];
const args = ["node_modules/electron-builder/cli.js", "--publish=never", ...signing, ...process.argv.slice(2)];
const { status } = spawnSync(process.execPath, args, {
  stdio: "inherit",
  env: { ...env, CUSTOM_FPM_PATH: resolve("packaging/linux/fpm-substitute.mjs") },
});
process.exit(status ?? 1);
