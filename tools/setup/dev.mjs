#!/usr/bin/env node
// Runs the app from source. UI changes are hot-reloaded, and the app restarts when the core or the Electron main
// process changes.
import { spawn } from "node:child_process";
import { chooseElectronForRealUse } from "./electron-runtime.mjs";
import { buildPackageCommand } from "./package-command.mjs";

// Call this first, because it can modify the environment variables.
const { program: electron, args } = chooseElectronForRealUse(process.argv.slice(2));
const root = process.getuid?.() === 0;
const child = spawn(...buildPackageCommand("electron-vite", ["dev", "--watch", ...args]), {
  stdio: "inherit",
  env: { ...process.env, ELECTRON_EXEC_PATH: electron, ...(root && { NO_SANDBOX: "1" }) },
});
child.once("exit", (code) => process.exit(code ?? 1));
