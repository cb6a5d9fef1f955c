#!/usr/bin/env node
// Runs the app from source. UI changes are hot-reloaded, and the app restarts when the core or the Electron main
// process changes.
import { spawn } from "node:child_process";
import { chooseRealUseSandboxSwitches } from "./chromium-sandbox.mjs";
import { chooseElectronForRealUse } from "./electron-runtime.mjs";
import { reportFailuresPlainly } from "./failure.mjs";
import { chooseDisplaySwitches } from "./open-window.mjs";
import { buildPackageCommand } from "./package-command.mjs";

reportFailuresPlainly();
// Call this first, because it can modify the environment variables.
const { program: electron, args } = chooseElectronForRealUse(process.argv.slice(2));
const sandboxSwitches = chooseRealUseSandboxSwitches(electron, args, "npm run dev");
const switches = [...sandboxSwitches, ...chooseDisplaySwitches()];
const viteArgs = args.filter((one) => !sandboxSwitches.includes(one));
// electron-vite passes to Electron what follows "--".
const command = ["dev", "--watch", ...viteArgs, ...(viteArgs.includes("--") ? [] : ["--"]), ...switches];
const child = spawn(...buildPackageCommand("electron-vite", command), {
  stdio: "inherit",
  env: { ...process.env, ELECTRON_EXEC_PATH: electron },
});
child.once("exit", (code) => process.exit(code ?? 1));
